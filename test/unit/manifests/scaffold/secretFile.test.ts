import assert from 'node:assert/strict';
import { test } from 'node:test';
import { withEarlierValues } from '../../../../src/manifests/scaffold/secretFile.ts';

const secret = (rest: string, name = 'db') =>
  `apiVersion: v1\nkind: Secret\nmetadata: {name: ${name}}\n${rest}\n`;
const generated = secret('stringData:\n  password: "new"\n  keyfile: "key"');

test('keeps an earlier password, plain or encoded, and generates the other keys', () => {
  for (const earlier of ['stringData: {password: old}', `data: {password: ${btoa('old')}}`])
    assert.equal(withEarlierValues(generated, secret(earlier)), generated.replace('new', 'old'));
});

test('takes nothing from another Secret or an encrypted one', () => {
  for (const earlier of [
    secret('stringData: {password: old}', 'other'),
    secret('stringData: {password: ENC}\nsops: {}'),
  ])
    assert.equal(withEarlierValues(generated, earlier), generated);
});
