import assert from 'node:assert/strict';
import { existsSync, globSync } from 'node:fs';
import { basename } from 'node:path';
import { test } from 'node:test';
import { startCluster } from '../../../dev/cluster/cluster.ts';
import { pause } from '../../../dev/cluster/realNode/images/pause/image.ts';
import { skip } from '../realNodeSupport.ts';

test('removes the files and control groups of a real node with a running pod', { skip }, async () => {
  await using cluster = await startCluster({ nodes: 0, realNode: true });
  await cluster.must(['run', 'idle', `--image=${pause.name}`]);
  await cluster.must(['wait', '--for=condition=Ready', 'pod/idle', '--timeout=120s']);
  // Don't descend into the groups of other nodes, which can disappear at any moment.
  const groups = (): readonly string[] => globSync(`/sys/fs/cgroup/{,*/}*${basename(cluster.dir)}*`);
  assert.notDeepEqual(groups(), []);
  await cluster.stop();
  assert.equal(existsSync(cluster.dir), false);
  assert.deepEqual(groups(), []);
});
