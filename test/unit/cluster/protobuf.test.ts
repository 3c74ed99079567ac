import assert from 'node:assert/strict';
import { test } from 'node:test';
import { decodeList, decodeStatus } from '../../../src/cluster/protobuf.ts';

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
