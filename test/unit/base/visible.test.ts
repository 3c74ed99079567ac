import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  visible,
  visibleLine,
  withoutControls,
  withoutIcons,
  withoutLinks,
} from '../../../src/base/visible.ts';

// The regular expressions that VS Code uses in linkedText.ts and iconLabels.ts.
const link = /\[([^\]]+)\]\(((?:https?:\/\/|command:|file:)[^)\s]+)(?: (["'])(.+?)(\3))?\)/i;
const icon = /(?<!\\)\$\([A-Za-z0-9-]+(?:~[A-Za-z]+)?\)/;

test('replaces control and bidirectional characters, and joins lines', () => {
  assert.equal(visible('a\u0007b'), 'a\u2407b');
  assert.equal(visible('web\u202egnp.exe'), 'web\ufffdgnp.exe');
  assert.equal(visible('first \r\n\n  second\u2028third\n'), 'first second third');
  assert.equal(visible('prod\u200buction'), 'production');
  assert.equal(visible('  indented'), '  indented');
});

test('shortens text that is too long for a dialog', () => {
  assert.equal(visibleLine('x'.repeat(1_000)), 'x'.repeat(1_000));
  assert.equal(visibleLine('x'.repeat(100_000)), `${'x'.repeat(1_000)}…`);
});

test('disables links that VS Code would make clickable', () => {
  for (const text of [
    '[Click here](command:workbench.action.quit)',
    '[a](https://example.com "title")',
    '[a\n](command:x)',
    '[a]\n(command:x)',
    '[a]\u200b(command:x)',
    '[a]\u0000(command:x)',
    '[a](\ncommand:x)',
    '[[a](command:x)](command:y)',
  ]) {
    assert.doesNotMatch(withoutLinks(text), link, JSON.stringify(text));
  }
  assert.equal(withoutLinks('containers[0].image (see docs)'), 'containers[0].image (see docs)');
});

test('disables icons that VS Code would draw', () => {
  assert.match('$(pass) All checks passed', icon);
  for (const text of ['$(pass) All checks passed', 'a$(sync~spin)', '$(a)$(b)', '$\u200b(pass)']) {
    assert.doesNotMatch(withoutIcons(text), icon, text);
  }
  assert.equal(withoutIcons('costs $5 (or less)'), 'costs $5 (or less)');
});

test('removes colors from a log line, and replaces other control characters', () => {
  assert.equal(
    withoutControls('\u001b[1;31mERROR\u001b[0m\tdisk \u001b]8;;http://x\u0007full\u001b]8;;\u0007\r'),
    'ERROR\tdisk full',
  );
  assert.equal(withoutControls('10%\r20%\u2028\u0007'), '10%␍20%\ufffd␇');
  assert.equal(withoutControls('Grüße 👋 \u001b['), 'Grüße 👋 ␛[');
});
