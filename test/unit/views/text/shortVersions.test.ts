import assert from 'node:assert/strict';
import { test } from 'node:test';
import { shortVersions } from '../../../../src/views/text/shortVersions.ts';

const short = (...all: readonly string[]) => [...shortVersions(all).values()];

test('keeps only the parts of a version that differ from the others', () => {
  const eks = ['6.1.141-165.249.amzn2023.x86_64', '6.1.141-155.222.amzn2023.x86_64'];
  assert.deepEqual(short(...eks), ['…165.249', '…155.222']);
  assert.deepEqual(short(...eks, '5.15.0-1051-azure'), ['…165.249', '…155.222', '5.15.0']);
  assert.deepEqual(short('v1.34.1-eks-113cf36', 'v1.33.5-eks-ecaa3a6'), ['v1.34.1', 'v1.33.5']);
  assert.deepEqual(short('v1.34.1-eks-113cf36', 'v1.34.1-eks-113aaaa'), ['…113cf36', '…113aaaa']);
  assert.deepEqual(short('6.1.9.amzn2023.x86_64', '6.1.9.amzn2023.aarch64'), ['…x86_64', '…aarch64']);
});

test('keeps a version whole if no part tells it from all others', () => {
  const crossed = ['6.1-1', '6.1-2', '6.8-1', '6.8-2'];
  assert.deepEqual(short(...crossed), crossed);
  assert.deepEqual(short('v1.34.1', 'v1.34.1+k3s1'), ['v1.34.1', '…k3s1']);
  assert.deepEqual(short('6.6.56', '6.6.56+'), ['6.6.56', '6.6.56+']);
});
