import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import { cleanUp } from '../../../dev/cluster/cleanUp.ts';
import { joinCluster } from '../../../dev/cluster/cluster.ts';
import { commandLine, signal } from '../../../dev/cluster/processes.ts';
import { pidsFile } from '../../../dev/cluster/state.ts';
import { eventually } from '../../../dev/lib/waiting.ts';

/** Starts a cluster in a separate process. */
async function ownerProcess(): Promise<{ pid: number; dir: string; pids: readonly number[] }> {
  const code = `
    import { startCluster } from ${JSON.stringify(join(import.meta.dirname, '../../../dev/cluster/cluster.ts'))};
    const cluster = await startCluster({ nodes: 1, log() {} });
    console.log(cluster.dir);
    setInterval(() => {}, 1000);`;
  const child = spawn(process.execPath, ['--input-type=module', '-e', code], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  let output = '';
  child.stdout.on('data', (data: Buffer) => (output += data.toString()));
  await eventually("the owner's cluster", () => output.includes('\n'), 120_000);
  const dir = output.trim();
  const pids = JSON.parse(await readFile(pidsFile(dir), 'utf8')) as number[];
  return { pid: child.pid as number, dir, pids };
}

const alive = async (pids: readonly number[], dir: string): Promise<readonly string[]> =>
  (await Promise.all(pids.map((pid) => commandLine(pid)))).filter(
    (line): line is string => line?.includes(dir) ?? false,
  );

describe('cleaning up', { concurrency: false }, () => {
  for (const reason of ['SIGKILL', 'SIGINT'] as const) {
    test(`removes all processes and files after the owner ends with ${reason}`, async () => {
      const { pid, dir, pids } = await ownerProcess();
      assert.ok(
        pids.length >= 6,
        `supervisor, etcd, API server, controllers, scheduler and KWOK run: ${pids.join(' ')}`,
      );
      assert.equal((await alive(pids, dir)).length, pids.length);
      process.kill(pid, reason);
      await eventually('all processes to end', async () => (await alive(pids, dir)).length === 0, 30_000);
      await eventually('the folder to be removed', () => !existsSync(dir), 30_000);
    });
  }

  test('cleans up after a killed supervisor, without affecting other clusters', async () => {
    const dead = await ownerProcess();
    process.kill(dead.pid, 'SIGKILL');
    signal(dead.pids[0] as number, 'SIGKILL');
    await eventually(
      'the supervisor to end',
      async () => !(await commandLine(dead.pids[0] as number)),
      30_000,
    );
    const living = await ownerProcess();
    assert.deepEqual(await alive(dead.pids, dead.dir), []);
    assert.equal(existsSync(dead.dir), false);
    // `startCluster` calls `cleanUp`, which must not affect running clusters.
    assert.ok(!(await cleanUp()).includes(living.dir));
    assert.equal((await alive(living.pids, living.dir)).length, living.pids.length);
    assert.ok(await joinCluster(join(living.dir, 'state.json')));
    process.kill(living.pid, 'SIGTERM');
    const { pids, dir } = living;
    await eventually('all processes to end', async () => (await alive(pids, dir)).length === 0, 30_000);
    await eventually('the folder to be removed', () => !existsSync(dir), 30_000);
  });
});
