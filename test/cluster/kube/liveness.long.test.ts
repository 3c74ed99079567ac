import assert from 'node:assert/strict';
import { readFile, writeFile, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { sharedCluster, startCluster } from '../../../dev/cluster/cluster.ts';
import { eventually } from '../../../dev/lib/waiting.ts';
import { TestWorker } from '../../support/worker.ts';
import { proxied } from '../../support/proxiedCluster.ts';
import { connectionChanged } from '../../../src/state/protocol.ts';

/** How long to observe the idle cluster, in ms. */
const QUIET = 100_000;

test('detects a silent network failure, and reconnects afterwards', async () => {
  await using cluster = await sharedCluster();
  await using proxy = await proxied(cluster);
  const { kubeconfig, network } = proxy;
  const worker = new TestWorker({ kubeconfig: [kubeconfig] });
  try {
    await worker.client.show('sets', true);
    await eventually('it is live', () => worker.state?.watch.type === 'live');
    network.lose('all');
    const silentSince = performance.now();
    await eventually('it is no longer live', () => worker.state?.watch.type === 'retrying', 30_000);
    const noticed = (performance.now() - silentSince) / 1000;
    console.log(`Noticed after ${noticed.toFixed(1)} s`);
    assert.ok(noticed < 20, `noticed after ${noticed} s`);
    network.release();
    await eventually('it is live again', () => worker.state?.watch.type === 'live', 30_000);
  } finally {
    worker.dispose();
  }
});

test('stays connected to an idle cluster, and sends few requests', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'kube-sets-quiet-'));
  const policy = join(folder, 'policy.json');
  const audit = join(folder, 'audit.log');
  await writeFile(
    policy,
    JSON.stringify({ apiVersion: 'audit.k8s.io/v1', kind: 'Policy', rules: [{ level: 'Metadata' }] }),
  );
  const apiServerFlags = [`--audit-policy-file=${policy}`, `--audit-log-path=${audit}`];
  const cluster = await startCluster({ nodes: 3, apiServerFlags });
  const worker = new TestWorker({ kubeconfig: [cluster.kubeconfig] });
  try {
    await worker.client.show('sets', true);
    await eventually('it is live', () => worker.state?.watch.type === 'live');
    await sleep(2_000);
    const states: string[] = [];
    worker.client.on(connectionChanged, ({ watch }) => states.push(watch.type));
    const before = await requestsIn(audit);
    assert.ok(before > 10, 'the audit log names the product');
    await sleep(QUIET);
    const sent = (await requestsIn(audit)) - before;
    console.log(`${sent} requests in ${QUIET / 1000} s`);
    assert.deepEqual(
      states.filter((is) => is !== 'live'),
      [],
    );
    assert.ok(sent <= 2 + (QUIET / 1000 / 240) * 20, `${sent} requests`);
  } finally {
    worker.dispose();
    await cluster.stop();
    await rm(folder, { recursive: true });
  }
});

/** Counts the worker's requests in the API server's audit log. */
async function requestsIn(audit: string): Promise<number> {
  const events = (await readFile(audit, 'utf8'))
    .split('\n')
    .filter((line) => line.includes('"userAgent":"kube-sets"'));
  return events.filter((line) => line.includes('"stage":"RequestReceived"')).length;
}
