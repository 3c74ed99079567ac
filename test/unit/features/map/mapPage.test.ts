import assert from 'node:assert/strict';
import { test } from 'node:test';
import { mapPage } from '../../../../src/features/map/mapPage.ts';

const page = (title: string): string => {
  const addresses = { script: 'https://host/map.js', style: 'https://host/map.css' };
  return mapPage({ nonce: 'abc', ...addresses, start: { title } });
};

test('the page of a map runs only its own script and connects to nothing', () => {
  const policy = /http-equiv="Content-Security-Policy" content="([^"]+)"/.exec(page('Map'))?.[1];
  assert.equal(policy, "default-src 'none'; script-src 'nonce-abc'; style-src 'nonce-abc'");
  assert.equal(page('Map').match(/nonce="abc"/g)?.length, 2);
  assert.doesNotMatch(page('Map'), / style=| on\w+=/);
});

test("a name can't add elements to the page of a map", () => {
  const title = '</script><script nonce="abc">alert(1)</script><!--';
  const start = /<script type="application\/json" id="start">(.*?)<\/script>/s.exec(page(title))?.[1] ?? '';
  assert.deepEqual(JSON.parse(start), { title });
  assert.equal(page(title).match(/<script/g)?.length, 2);
});
