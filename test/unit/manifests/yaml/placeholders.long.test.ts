import { test } from 'node:test';
import { hasPlaceholder } from '../../../../src/manifests/yaml/placeholders.ts';
import { growsLinearly } from '../../../support/growth.ts';

const starts = ['{{', '${', '${{a}', '{%', '<a', '<%', '((', '$(', '_', '__A-', 'ENC[a,', 'ref+', '%', '@'];

test('takes linear time for placeholders that never end', async () => {
  for (const start of starts) {
    const text = { 1: start.repeat(10_000), 4: start.repeat(40_000) };
    await growsLinearly(start, (times) => hasPlaceholder(text[times]));
  }
});
