import { test } from 'node:test';
import { maskCredentials } from '../../../src/base/mask.ts';
import { credentialFormats } from '../../support/credentialTexts.ts';
import { growsLinearly } from '../../support/growth.ts';

test('masking takes linear time for texts that repeat the start of a format', async () => {
  const starts = credentialFormats.map((format) => format.slice(0, format.indexOf('§')));
  const pieces = [...starts, ...starts.map((start) => start.replaceAll(' ', '')), ...'a -\\"@:\n'.split('')];
  for (const piece of [...pieces, 'a:', '://a:', 'token:', 'password: no ', '-----BEGIN PRIVATE KEY-----']) {
    await growsLinearly(JSON.stringify(piece), (times) =>
      maskCredentials(`password=${piece.repeat((times * 30_000) / piece.length)}`),
    );
  }
});
