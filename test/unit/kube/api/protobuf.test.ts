import assert from 'node:assert/strict';
import { test } from 'node:test';
import { decodeList, decodeStatus } from '../../../../src/kube/api/protobuf.ts';

const malformed = {
  'a negative length': '0af5ffffffffffffffff01',
  'a length beyond the end': '12ffffffffffff01',
  'a number without an end': `12${'80'.repeat(200)}`,
  'an unknown wire type': '1500',
};

for (const [problem, hex] of Object.entries(malformed)) {
  test(`rejects protobuf with ${problem}`, () => {
    const response = Buffer.concat([Buffer.from('k8s\0'), Buffer.from(hex, 'hex')]);
    assert.throws(() => decodeList(response, {}), { code: 'server' });
    assert.throws(() => decodeStatus(response), { code: 'server' });
  });
}

/** Encodes a field of fewer than 128 bytes. */
const field = (number: number, content: string): string =>
  String.fromCharCode((number << 3) | 2, content.length) + content;

test('decodes the nested messages of each item', () => {
  const names = ['abc', 'abc', 'xbc', 'xyc', 'xyz', 'xy', 'abc'];
  const list = names.map((name) => field(2, field(1, field(1, name)))).join('');
  const { items } = decodeList(Buffer.from(`k8s\0${field(2, list)}`), {
    1: ['owner', { 1: ['name', 'string'] }],
  });
  const owners = Array.from(items as Iterable<{ owner: object }>, ({ owner }) => owner);
  assert.deepEqual(
    owners,
    names.map((name) => ({ name })),
  );
});
