import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { exclusiveCluster } from '../../../dev/cluster/cluster.ts';
import { workload } from '../../../dev/cluster/workload.ts';
import { eventually } from '../../../dev/lib/waiting.ts';
import type { Operation } from '../../../src/operations/operation.ts';
import { alarms, dialogText, dialogTitle } from '../../../src/plans/dialog/dialogText.ts';
import type { Plan } from '../../../src/plans/plan.ts';
import { stateRequests } from '../../../src/state/protocol.ts';
import { expandableClass } from '../../support/fakeResizer.ts';
import { TestWorker } from '../../support/worker.ts';
import { commandDeps, planOf } from './commandSupport.ts';
import { answering, claimSpec, file, isReady, Scenario } from './scenarioSupport.ts';

// Compares an administrator's dialogs with those of a developer who has the role `edit` in one namespace.

const { applyManifest } = await import('../../../src/operations/apply/applyManifest.ui.ts');

const NODE = 'only-1';
const cluster = await exclusiveCluster();
await cluster.apply(expandableClass);
await cluster.addNode(NODE, { taints: [{ key: NODE, effect: 'NoSchedule' }] });
const here = await Scenario.start(cluster, 'one-namespace');
const { namespace } = here;
await cluster.must(['-n', namespace, 'create', 'rolebinding', 'dev', '--clusterrole=edit', '--user=dev']);
const admin = new TestWorker({ kubeconfig: [cluster.kubeconfig], namespaces: [namespace] });
const developer = new TestWorker({ kubeconfig: [await cluster.user('dev', [], namespace)] });
after(async () => {
  admin.dispose();
  developer.dispose();
  await cluster.removeNode(NODE);
  await here[Symbol.asyncDispose]();
  await cluster.stop();
});

const onNode = { nodeSelector: { 'kubernetes.io/hostname': NODE }, tolerations: [{ key: NODE }] };
const textOf = (plan: Plan): string => [dialogTitle('Go on?', plan), ...dialogText(plan)].join('\n');
const deleting = (name: string): Operation => ({ type: 'deletePods', pods: [{ namespace, name }] });

test("promises no successor on nodes that it can't read, and adds no warning", async (t) => {
  const set = await here.create('db', { replicas: 2, pod: onNode });
  await cluster.must(['cordon', NODE]);
  t.after(() => cluster.must(['uncordon', NODE]));
  assert.match(textOf(await planOf(admin, deleting('db-1'))), /db-1 won't come back/);
  const plan = await planOf(developer, deleting('db-1'));
  assert.equal(textOf(plan).split('\n')[0], 'Go on?');
  assert.match(textOf(plan), /Deletes pod db-1 for re-creation\..*\nKeeps volume claim data-db-1\./);
  assert.ok(!alarms(plan));
  for (const operation of [
    { type: 'restart', sets: [set] },
    { type: 'drill', set },
  ] as const) {
    const text = textOf(await planOf(developer, operation));
    assert.match(text, /for re-creation/);
    assert.doesNotMatch(text, /re-creates|Couldn't check/i);
  }
});

test("promises no successor of a DaemonSet's pod, whose node may be excluded by now", async (t) => {
  const podSpec = { ...onNode, containers: [{ name: 'main', image: 'agent:1' }] };
  await cluster.create(namespace, workload('DaemonSet', 'agent', { namespace, podSpec }));
  const pod = await eventually('the pod is ready', async () => (await here.pods('agent')).find(isReady));
  await cluster.must(['taint', 'node', NODE, 'other:NoSchedule']);
  t.after(() => cluster.must(['taint', 'node', NODE, 'other-']));
  const operation = deleting(pod.metadata.name);
  assert.match(textOf(await planOf(admin, operation)), /Won't return: agent on /);
  assert.doesNotMatch(textOf(await planOf(developer, operation)), /re-creates|Couldn't check/i);
});

test("says that it couldn't check the nodes only if a StatefulSet selects other ones", async () => {
  const applying = async (worker: TestWorker, manifest: object): Promise<string> => {
    const [dialog] = await answering([], () => applyManifest(commandDeps(worker), file(manifest)));
    return dialog.text;
  };
  await here.create('moved', { replicas: 2 });
  for (const name of ['moved', 'new']) {
    const manifest = here.manifest(name, { replicas: 2, pod: { nodeSelector: { disk: 'none' } } });
    assert.match(await applying(admin, manifest), /won't (?:come back|start)/);
    assert.match(await applying(developer, manifest), /Couldn't check nodes: no permission\./);
    const routine = here.manifest(name, { replicas: 2, image: 'db:2' });
    assert.doesNotMatch(await applying(developer, routine), /Couldn't check/);
  }
});

test("Replace Volume doesn't take the old claim's class for the default class", async () => {
  const { storageClassName: _, ...spec } = claimSpec;
  const volumeClaimTemplates = [{ metadata: { name: 'data' }, spec }];
  const set = await here.create('plain', { replicas: 2, spec: { volumeClaimTemplates } });
  const claims = [{ namespace, name: 'data-plain-1' }];
  const text = textOf(await planOf(developer, { type: 'replaceVolume', set, ordinal: 1, claims }));
  assert.match(text, /The storage class of the new claim data-plain-1 is unknown/);
  assert.doesNotMatch(text, /standard/);
});

test("Replace Volume names Force Delete Pod if it can't read the node, and doesn't force", async () => {
  const set = await here.create('lost', { replicas: 2, pod: onNode });
  await cluster.setNodeReady(NODE, false);
  const claims = [{ namespace, name: 'data-lost-1' }];
  const operation = { type: 'replaceVolume', set, ordinal: 1, claims } as const;
  const isForced = ({ kubectl }: Plan): boolean => kubectl.flat().includes('--force');
  assert.ok(isForced(await planOf(admin, operation)));
  const plan = await planOf(developer, operation);
  assert.ok(!isForced(plan));
  assert.match(textOf(plan), /If node only-1 is down, lost-1 stays until you run Force Delete Pod\./);
  assert.doesNotMatch(textOf(plan), /re-creates/i);
});

test('knows whether the user may create namespaces, but only once it is connected', async (t) => {
  const access = (worker: TestWorker) => worker.client.request(stateRequests.namespaceAccess);
  const unconnected = new TestWorker({ kubeconfig: [await cluster.user('dev', [], namespace)] });
  t.after(() => unconnected.dispose());
  assert.deepEqual(await access(unconnected), { preferred: [namespace] });
  for (const worker of [admin, developer]) await worker.client.request(stateRequests.sets);
  await eventually('both are live', () =>
    [admin, developer].every((one) => one.state?.watch.type === 'live'),
  );
  assert.deepEqual(await access(developer), { preferred: [namespace], mayCreate: false });
  assert.deepEqual(await access(admin), { preferred: [namespace], mayCreate: true });
});
