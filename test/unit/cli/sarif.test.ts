import assert from 'node:assert/strict';
import { test } from 'node:test';
import { sarifLog } from '../../../src/cli/sarif.ts';

test("links to the repository in both of package.json's forms", () => {
  const address = 'https://github.com/example/kube-sets';
  for (const repository of [address, { url: address }, { url: `git+${address}.git` }]) {
    const log = JSON.stringify(sarifLog([], [], new Map(), { version: '1.0.0', repository }));
    assert.ok(log.includes(`"informationUri":"${address}"`), log);
  }
});
