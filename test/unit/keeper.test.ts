import assert from 'node:assert/strict';
import { mkdir, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { Keeper } from '../../dev/cluster/keeper.ts';
import { pidsFile, readJson } from '../../dev/cluster/state.ts';
import { linux } from '../support/skips.ts';

test("the local cluster's supervisor records processes that start together", linux, async (t) => {
  const folder = await mkdtemp(join(tmpdir(), 'kube-sets-keeper-'));
  await mkdir(join(folder, 'log'));
  const keeper = new Keeper(folder);
  t.after(async () => {
    await keeper.end();
    await rm(folder, { recursive: true });
  });
  const names = Array.from({ length: 10 }, (_, ordinal) => `mongodb-${ordinal}`);
  await Promise.all(names.map(async (name) => keeper.start({ name, command: 'sleep', args: ['600'] })));
  const pids = await readJson<readonly number[]>(pidsFile(folder));
  assert.equal(pids?.length, names.length + 1);
});
