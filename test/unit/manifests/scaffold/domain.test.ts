import assert from 'node:assert/strict';
import { test } from 'node:test';
import { catalogue } from '../../../../src/manifests/scaffold/catalogue.ts';
import { scaffold } from '../../../../src/manifests/scaffold/scaffold.ts';

const zeroes = (count: number): Uint8Array => new Uint8Array(count);

test("uses the cluster's domain in all host names", () => {
  for (const system of catalogue()) {
    assert.equal(
      scaffold(system, { domain: 'Corp.example.' }, zeroes).text,
      scaffold(system, {}, zeroes).text.replaceAll('cluster.local', 'corp.example'),
      system.id,
    );
  }
});
