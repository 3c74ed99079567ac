import assert from 'node:assert/strict';
import { test } from 'node:test';
import { pageHtml } from '../../../../src/features/page/html.ts';

const html = (language: string): string =>
  pageHtml({
    nonce: 'abc',
    folder: 'https://host/dist',
    source: 'https://host',
    start: { language, isMap: false },
  });

test('a webview runs only its own script and connects to nothing', () => {
  const policy = /http-equiv="Content-Security-Policy" content="([^"]+)"/.exec(html('en'))?.[1];
  assert.deepEqual(policy?.split('; '), [
    "default-src 'none'",
    "script-src 'nonce-abc'",
    "style-src 'nonce-abc'",
    'font-src https://host',
    "base-uri 'none'",
    "form-action 'none'",
  ]);
  assert.equal(html('en').match(/nonce="abc"/g)?.length, 2);
  assert.doesNotMatch(html('en'), / style=| on\w+=/);
});

test("embedded data can't add elements to a webview", () => {
  const language = '</script><script nonce="abc">alert(1)</script><!--';
  const start =
    /<script type="application\/json" id="start">(.*?)<\/script>/s.exec(html(language))?.[1] ?? '';
  assert.deepEqual(JSON.parse(start), { language, isMap: false });
  assert.equal(html(language).match(/<script/g)?.length, 2);
});
