import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { sharedCluster } from '../../../dev/cluster/cluster.ts';
import { eventually } from '../../../dev/lib/waiting.ts';
import { present } from '../../../src/views/text/present.ts';
import type { Row } from '../../../src/views/rows/rows.ts';
import { statuses } from '../../support/causeCases.ts';
import { TestWorker } from '../../support/worker.ts';
import { commandDeps } from '../operations/commandSupport.ts';
import { answering, claimSpec, noClaims, Scenario } from '../operations/scenarioSupport.ts';

const { showYaml } = await import('../../../src/features/yaml/showYaml.ui.ts');
const { uncordonNode } = await import('../../../src/operations/nodes/cordon.ui.ts');

const cluster = await sharedCluster();
const here = await Scenario.start(cluster, 'incidents');
const worker = new TestWorker({ kubeconfig: [cluster.kubeconfig], namespaces: [here.namespace] });
after(async () => {
  worker.dispose();
  await here[Symbol.asyncDispose]();
  await cluster.stop();
});

const spec = { ...claimSpec, storageClassName: 'fast' };
const withoutClass = { spec: { volumeClaimTemplates: [{ metadata: { name: 'data' }, spec }] } };
const onCordonedNode = { spec: noClaims, pod: { nodeSelector: { 'kubernetes.io/hostname': 'cordoned-1' } } };
await cluster.create(
  here.namespace,
  ...['kafka', 'search'].map((name) => here.manifest(name, withoutClass)),
  ...['cache', 'queue'].map((name) => here.manifest(name, onCordonedNode)),
);
await here.create('web', { spec: noClaims });
await worker.client.show('sets', true);

/** Waits until an incident has two sets, and returns its row followed by theirs. */
function incident(label: string): Promise<readonly Row[]> {
  return eventually(label, async () => {
    const row = (await worker.children('sets')).find((one) => present(one).label === label);
    const sets = row ? await worker.children('sets', row.key) : [];
    return row && sets.length === 2 && [row, ...sets];
  });
}

test('shows a missing storage class as one incident, whose sets have their usual commands', async () => {
  const [, ...sets] = await incident('Storage class "fast" not found');
  assert.deepEqual(
    sets.map((row) => present(row).label),
    ['kafka', 'search'],
  );
  let text = '';
  const open = async (_name: string, _key: string, read: (isRefresh: boolean) => Promise<string>) =>
    void (text = await read(false));
  await showYaml({ worker: worker.client, yaml: { open } as never }, { row: sets[0] });
  assert.match(text, /^kind: StatefulSet$[^]*^ {2}name: kafka$/m);
  assert.doesNotMatch(text, /managedFields/);
});

test('the incident of a cordoned node leads to Uncordon', async () => {
  const [row] = await incident('Node cordoned-1 is cordoned');
  const [{ text }] = await answering([], () => uncordonNode(commandDeps(worker), { row }));
  assert.match(text, /^Uncordon node cordoned-1 in \S+\?\n/);
});

test('the icons of sets show the severity that cli status reports', async () => {
  for (const label of ['Storage class "fast" not found', 'Node cordoned-1 is cordoned'])
    await incident(label);
  const shown = (await worker.all('sets'))
    .filter(({ type }) => type === 'statefulset')
    .map((row) => present(row))
    .map(({ label, icon }) => `${label} ${/error|warning/.exec(icon)?.[0] ?? 'ok'}`);
  const reported = await statuses(cluster.kubeconfig, '-n', here.namespace);
  assert.equal(reported.length, 5);
  assert.deepEqual(shown.sort(), reported.map(({ name, severity }) => `${name} ${severity}`).sort());
});
