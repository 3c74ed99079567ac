import assert from 'node:assert/strict';
import { test } from 'node:test';
import { shortVersion } from '../../../../src/views/text/shortVersions.ts';

const short = (...all: readonly string[]) => all.map((version) => shortVersion(version, new Set(all)));

test('keeps only the parts of a version that differ from the others', () => {
  const eks = ['6.1.141-165.249.amzn2023.x86_64', '6.1.141-155.222.amzn2023.x86_64'];
  assert.deepEqual(short(...eks), ['…165.249', '…155.222']);
  assert.deepEqual(short(...eks, '5.15.0-1051-azure'), ['6.1.141…165.249', '6.1.141…155.222', '5.15.0']);
  assert.deepEqual(short('v1.34.1-eks-113cf36', 'v1.33.5-eks-ecaa3a6'), ['v1.34.1', 'v1.33.5']);
  assert.deepEqual(short('v1.34.1-eks-113cf36', 'v1.34.1-eks-113aaaa'), ['…113cf36', '…113aaaa']);
  assert.deepEqual(short('6.1.9.amzn2023.x86_64', '6.1.9.amzn2023.aarch64'), ['…x86_64', '…aarch64']);
});

test('keeps a version whole if another one only has more', () => {
  assert.deepEqual(short('v1.34.1', 'v1.34.1+k3s1'), ['v1.34.1', '…k3s1']);
  assert.deepEqual(short('6.6.56', '6.6.56+'), ['6.6.56', '6.6.56+']);
});
