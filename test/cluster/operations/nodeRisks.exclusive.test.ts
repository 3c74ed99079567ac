import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { dirname } from 'node:path';
import { after, test } from 'node:test';
import { promisify } from 'node:util';
import { exclusiveCluster } from '../../../dev/cluster/cluster.ts';
import { delays } from '../../../dev/cluster/kwok.ts';
import { workload } from '../../../dev/cluster/workload.ts';
import { eventually } from '../../../dev/lib/waiting.ts';
import { present } from '../../../src/views/text/present.ts';
import { TestWorker } from '../../support/worker.ts';
import { commandDeps, perform, planOf, shownCommands } from './commandSupport.ts';
import {
  answering,
  assertDangerous,
  claimSpec,
  codesOf,
  noClaims,
  ordered,
  Scenario,
  type Pod,
} from './scenarioSupport.ts';

const { previewDrain } = await import('../../../src/operations/nodes/drain.ui.ts');
const { cordonNode, uncordonNode } = await import('../../../src/operations/nodes/cordon.ui.ts');
const { deletePod, forceDeletePod } = await import('../../../src/operations/pods/deletePod.ui.ts');
const { failoverDrill } = await import('../../../src/operations/pods/failoverDrill.ui.ts');

// Risks that depend on the state of a node.

const NODE = 'risky-1';
const cluster = await exclusiveCluster();
await cluster.addNode(NODE);
const here = await Scenario.start(cluster, 'node-risks');
const { namespace, context } = here;
const settings = { kubeconfig: [cluster.kubeconfig], namespaces: [namespace] };
const worker = new TestWorker(settings);
after(async () => {
  worker.dispose();
  await here[Symbol.asyncDispose]();
  await cluster.removeNode(NODE);
  await cluster.stop();
});

const onNode = { spec: noClaims, pod: { nodeSelector: { 'kubernetes.io/hostname': NODE } } };
const node = { row: { type: 'node', context, name: NODE } };

test("Preview Drain warns about a set's only pod, and about its budget", async (t) => {
  await here.create('single', onNode);
  const spec = { minAvailable: 1, selector: { matchLabels: { app: 'single' } } };
  await cluster.create(namespace, here.object('policy/v1', 'PodDisruptionBudget', 'single', { spec }));
  // The budget would block kubectl's dry run in the next test.
  t.after(() => cluster.delete('pdb', 'single', namespace));
  const [{ text }] = await answering([], () => previewDrain(commandDeps(worker), node));
  assert.match(text, /^The drain can't finish\. Drain preview for node risky-1 in /);
  assert.match(text, /If the change goes on: .*single will have no ready pod/);
  assert.match(text, /PodDisruptionBudget single doesn't allow the eviction of single-0/);
});

test('Preview Drain shows only a dry run, also in a read-only context', async (t) => {
  await here.create('drained', onNode);
  const uid = await here.uid('pod', 'drained-0');
  const readOnly = new TestWorker({ ...settings, readOnlyContexts: ['*'] });
  t.after(() => readOnly.dispose());
  for (const one of [worker, readOnly]) {
    const [{ buttons }] = await answering(['Show Plan'], () => previewDrain(commandDeps(one), node));
    assert.deepEqual(buttons, ['Show Plan']);
    const env = { PATH: dirname(cluster.kubectlPath), HOME: cluster.dir };
    const { stdout } = await promisify(execFile)('/bin/sh', ['-c', shownCommands()], {
      env,
      timeout: 60_000,
    });
    assert.match(stdout, /drained-0 \(server dry run\)/);
  }
  assert.equal(await here.uid('pod', 'drained-0'), uid);
  assert.equal(
    (await here.get<{ spec: { unschedulable?: true } }>('node', NODE))?.spec.unschedulable,
    undefined,
  );
});

test('Uncordon warns of the claims that a waiting scale-down then deletes', async () => {
  await using other = await Scenario.start(cluster, 'stalled');
  await other.create('db', {
    ...onNode,
    replicas: 2,
    whenScaled: 'Delete',
    spec: {
      ...ordered,
      volumeClaimTemplates: [
        { metadata: { name: 'data' }, spec: { ...claimSpec, storageClassName: 'standard' } },
      ],
    },
  });
  await cluster.must(['cordon', NODE]);
  await cluster.delete('pod', 'db-0', other.namespace);
  await eventually("db-0 can't be scheduled", async () =>
    JSON.stringify(await other.pods('db')).includes('Unschedulable'),
  );
  await other.change('db', { replicas: 1 });
  const plan = await perform(worker, { type: 'cordon', nodes: [{ name: NODE }], unschedulable: false });
  assert.deepEqual(codesOf(plan), ['claims-at-risk']);
  await other.gone('pvc', 'data-db-1');
});

test("Failover Drill refuses only the pod that wouldn't return to its tainted node", async (t) => {
  const podSpec = { containers: [{ name: 'main', image: 'agent:1' }] };
  await cluster.create(namespace, workload('DaemonSet', 'drilled', { namespace, podSpec }));
  t.after(() => cluster.delete('ds', 'drilled', namespace));
  await cluster.must(['-n', namespace, 'rollout', 'status', 'ds/drilled']);
  // The command tries the pod of the last node before it asks.
  await cluster.must(['taint', 'node', 'worker-1', 'maintenance:NoSchedule']);
  t.after(() => cluster.must(['taint', 'node', 'worker-1', 'maintenance-']));
  const pods = await here.pods('drilled');
  const podOn = (name: string) => pods.find(({ spec }) => spec?.nodeName === name)?.metadata.name ?? '';
  const set = {
    kind: 'DaemonSet',
    context,
    namespace,
    name: 'drilled',
    uid: await here.uid('ds', 'drilled'),
  } as const;
  const drill = () => failoverDrill(commandDeps(worker), { row: { type: 'daemonset', set } });

  await assert.rejects(answering([podOn('worker-1')], drill), /DaemonSet drilled wouldn't re-create pod/);
  const [{ text }] = await answering([podOn(NODE)], drill);
  assert.ok(text.startsWith(`Delete pod ${podOn(NODE)} to test the failover`), text);
  await perform(worker, { type: 'drill', set });
  await here.gone('pod', podOn(NODE));
  await here.uid('pod', podOn('worker-1'));
});

/** Waits until the node's row has a matching description. */
async function nodeRowShows(description: RegExp): Promise<void> {
  await worker.client.show('nodes', true);
  await eventually(String(description), async () =>
    (await worker.children('nodes'))
      .map((row) => present(row))
      .some((row) => row.label === NODE && description.test(row.description)),
  );
}

test('Cordon changes a node, and Uncordon reverts that', async () => {
  const [first] = await answering(['Cordon'], () => cordonNode(commandDeps(worker), node));
  assert.match(first.text, /^Cordon node risky-1 in \S+\?\n/);
  await nodeRowShows(/cordoned/);
  await answering(['Uncordon'], () => uncordonNode(commandDeps(worker), node));
  assert.equal(
    (await here.get<{ spec: { unschedulable?: true } }>('node', NODE))?.spec.unschedulable,
    undefined,
  );
});

test('Force Delete asks again if the node becomes ready while the dialog is open', async () => {
  await here.create('lost', onNode);
  const [row, uid] = [await here.podRow('lost-0'), await here.uid('pod', 'lost-0')];
  await cluster.patch('pod', 'lost-0', namespace, {
    metadata: { annotations: { [delays.terminate]: '1h' } },
  });
  await cluster.setNodeReady(NODE, false);
  await cluster.delete('pod', 'lost-0', namespace);
  const recover = () => cluster.setNodeReady(NODE, true);
  const [first, second] = await answering([recover, 'Force Delete'], () =>
    forceDeletePod(commandDeps(worker), row),
  );
  assert.match(first.text, /Node risky-1 is not ready/);
  assert.match(second?.text ?? '', /^New: Node risky-1 is ready/m);
  // A normal deletion is already under way, so it isn't offered.
  const [third] = await answering([], () => forceDeletePod(commandDeps(worker), row));
  assert.match(third.text, /\. Force delete pod lost-0 in .*Node risky-1 is ready/s);
  assert.equal((await here.get<Pod>('pod', 'lost-0'))?.metadata.uid, uid);
});

test('Force Delete offers a normal deletion for a running pod on a ready node', async () => {
  await here.create('running', onNode);
  const row = await here.podRow('running-0');
  const [{ text }] = await answering(['Delete Normally'], () => forceDeletePod(commandDeps(worker), row));
  assert.match(text, /\. Delete pod running-0 in /);
});

test('Force Delete removes the pod of a lost node after a warning', async (t) => {
  const spec = { ...claimSpec, storageClassName: 'standard' };
  await here.create('forced', {
    ...onNode,
    spec: { volumeClaimTemplates: [{ metadata: { name: 'data' }, spec }] },
  });
  const [row, uid] = [await here.podRow('forced-0'), await here.uid('pod', 'forced-0')];
  await cluster.setNodeReady(NODE, false);
  t.after(() => cluster.setNodeReady(NODE, true));
  await nodeRowShows(/not ready/i);
  const [normal] = await answering([], () => deletePod(commandDeps(worker), row));
  assertDangerous(normal, /won't come back/);
  const [{ text }] = await answering(['Force Delete'], () => forceDeletePod(commandDeps(worker), row));
  assert.match(text, /Node risky-1 is not ready\. Make sure that it is shut down/);
  assert.match(text, /Two pods may then write to one volume/);
  await here.gone('pod', 'forced-0', uid);
});

test("warns that a pod can't leave the node of its local volume", async (t) => {
  const storage = { accessModes: ['ReadWriteOnce'], storageClassName: 'local' };
  const matchExpressions = [{ key: 'kubernetes.io/hostname', operator: 'In', values: [NODE] }];
  const volume = {
    ...storage,
    capacity: { storage: '1Mi' },
    local: { path: '/mnt/disk' },
    nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions }] } },
  };
  await cluster.apply({
    apiVersion: 'v1',
    kind: 'PersistentVolume',
    metadata: { name: namespace },
    spec: volume,
  });
  t.after(() => cluster.delete('pv', namespace));
  const spec = { ...storage, resources: { requests: { storage: '1Mi' } } };
  const set = await here.create('local', {
    spec: { volumeClaimTemplates: [{ metadata: { name: 'data' }, spec }] },
  });
  const restart = { type: 'restart', sets: [set] } as const;
  assert.ok(!codesOf(await planOf(worker, restart)).includes('obstacle'));
  assert.ok(codesOf(await planOf(worker, { type: 'drain', node: NODE })).includes('obstacle'));
  await cluster.patch('node', NODE, undefined, { spec: { unschedulable: true } });
  assert.ok(codesOf(await perform(worker, restart)).includes('obstacle'));
  await eventually("the new pod can't be scheduled", async () =>
    JSON.stringify(await here.pods('local')).includes('Unschedulable'),
  );
});
