import assert from 'node:assert/strict';
import { after, test, type TestContext } from 'node:test';
import { exclusiveCluster, testNamespace } from '../../../../dev/cluster/cluster.ts';
import { workload } from '../../../../dev/cluster/workload.ts';
import { eventually, untilPasses } from '../../../../dev/lib/waiting.ts';
import { isMember, isSetRow } from '../../../../src/views/rows/rows.ts';
import { present } from '../../../../src/views/text/present.ts';
import { statuses } from '../../../support/causeCases.ts';
import { RecordingProxy } from '../../../support/recordingProxy.ts';
import { TestWorker } from '../../../support/worker.ts';
import { commandDeps } from '../../operations/commandSupport.ts';
import { answering } from '../../operations/scenarioSupport.ts';
import { targetOf } from '../../support.ts';
import { isSettled, readSets } from '../../walk/setOnServer.ts';

const { deletePod } = await import('../../../../src/operations/pods/deletePod.ui.ts');
const { rollBack } = await import('../../../../src/operations/rollout/revisions.ui.ts');

// Updates of a DaemonSet on two nodes that fail or are undone, with the real controller and scheduler.

const cluster = await exclusiveCluster();
const NODES = ['agents-1', 'agents-2'];
for (const node of NODES) await cluster.addNode(node, { labels: { pool: 'agents' } });
after(async () => {
  for (const node of NODES) await cluster.removeNode(node);
  await cluster.stop();
});

const ON_DELETE = { type: 'OnDelete' };
const SURGE = { rollingUpdate: { maxSurge: 1, maxUnavailable: 0 } };

async function setUp(t: TestContext, updateStrategy: object, ports: readonly object[] = []) {
  const space = await testNamespace(cluster, 'updates');
  const namespace = space.name;
  const proxy = new RecordingProxy(await targetOf(cluster.kubeconfig));
  const kubeconfig = await proxy.start(namespace);
  const worker = new TestWorker({ kubeconfig: [kubeconfig], namespaces: [namespace] });
  t.after(async () => {
    worker.dispose();
    await proxy[Symbol.asyncDispose]();
    await space.remove();
  });
  await worker.client.show('sets', true);
  const settledPods = () =>
    eventually('the controller has finished', async () => {
      const set = (await readSets(cluster, namespace)).get('shipper');
      return set && isSettled(set) && set.pods.length >= NODES.length && set.pods;
    });
  /** Sets the template. With 1000 CPUs, a pod stays pending. */
  async function update(image: string, cpu = '10m'): Promise<void> {
    const containers = [{ name: 'main', image, ports, resources: { requests: { cpu } } }];
    const podSpec = { nodeSelector: { pool: 'agents' }, containers };
    await cluster.apply(workload('DaemonSet', 'shipper', { namespace, spec: { updateStrategy }, podSpec }));
    await settledPods();
  }
  await update('app:1');
  const podRows = async () => (await worker.all('sets')).filter(isMember).filter(({ pod }) => pod);
  return {
    namespace,
    kubeconfig,
    proxy,
    worker,
    update,
    podRows,
    setRow: () => eventually('the set', async () => (await worker.all('sets')).find(isSetRow)),
    revisionLists: () => proxy.reads.filter((path) => path.includes('/controllerrevisions?')).length,
    replacePod: async (node: string): Promise<void> => {
      const pod = (await settledPods()).find((one) => one.node === node) ?? assert.fail();
      await cluster.must(['-n', namespace, 'delete', 'pod', pod.name]);
      await settledPods();
    },
    /** Waits until the rows of the set and its pods have these descriptions. */
    untilRows: (ofSet: RegExp, ...ofPods: readonly string[]) =>
      untilPasses(async () => {
        const set = (await worker.all('sets')).find(isSetRow) ?? assert.fail();
        const texts = (await podRows()).map((row) => present(row).description.replace(/ · re-created.*/, ''));
        assert.deepEqual(texts, ofPods);
        assert.match(present(set).description, ofSet);
        t.diagnostic([present(set).description, ...texts].join(' | '));
      }),
  };
}

test('after Roll Back, the pod that was never replaced is current', async (t) => {
  const { worker, update, setRow, podRows, untilRows } = await setUp(t, {});
  await update('app:1', '1000');
  await eventually('an old pod', async () => (await podRows()).some(({ pod }) => pod?.updated === false));
  const row = await setRow();
  const deps = commandDeps(worker);
  const [ofRollBack] = await answering(['Revision 1', 'Roll Back'], () => rollBack(deps, { row }));
  await untilRows(/^2\/2 ready/, 'Ready', 'Ready');
  const [pod] = await podRows();
  const [ofDeletion] = await answering([], () => deletePod(deps, { row: pod }));
  assert.doesNotMatch(ofDeletion.text, /revision|rollout/);
  for (const { text } of [ofRollBack, ofDeletion]) t.diagnostic(text);
});

test('with OnDelete, neither an update nor its rollback needs the revisions or a restart', async (t) => {
  const { namespace, kubeconfig, update, untilRows, revisionLists } = await setUp(t, ON_DELETE);
  await update('app:2');
  await untilRows(/0\/2 updated/, 'Ready · old revision', 'Ready · old revision');
  await update('app:1');
  await untilRows(/^2\/2 ready/, 'Ready', 'Ready');
  assert.equal((await statuses(kubeconfig, '-n', namespace))[0]?.severity, 'ok');
  assert.equal(revisionLists(), 0);
});

/** Leaves each pod with another template, and returns to the first. The status fits both. */
async function makeAmbiguous({ update, replacePod }: Awaited<ReturnType<typeof setUp>>): Promise<void> {
  await update('app:2');
  await replacePod('agents-2');
  await update('app:3');
  await update('app:1');
}

test('reads the revisions for each rollback that the status leaves open', async (t) => {
  const here = await setUp(t, ON_DELETE);
  await makeAmbiguous(here);
  await here.untilRows(/1\/2 updated/, 'Ready', 'Ready · old revision');
  assert.equal(here.revisionLists(), 1);
  await here.update('app:2');
  await here.untilRows(/1\/2 updated/, 'Ready · old revision', 'Ready');
  assert.equal(here.revisionLists(), 2);
});

test("counts the old pods, and shows no error, if revisions can't be listed", async (t) => {
  const here = await setUp(t, ON_DELETE);
  here.proxy.fails = (request) => (request.includes('/controllerrevisions') ? 403 : undefined);
  await makeAmbiguous(here);
  await eventually('the denial', async () => {
    const { needsCurrentHash } = await here.setRow();
    return (
      !needsCurrentHash && here.proxy.requests.some((request) => request.includes('/controllerrevisions'))
    );
  });
  await here.untilRows(/1\/2 updated/, 'Ready', 'Ready');
  assert.ok((await here.worker.all('sets')).every(({ type }) => type !== 'problem'));
  const errors = here.worker.log.filter((line) => line.startsWith('error'));
  assert.deepEqual(errors, []);
});

/** Returns the dialogs of Delete Pod for the old and the new pod of a node. */
async function deleteDialogs(t: TestContext, { worker, podRows }: Awaited<ReturnType<typeof setUp>>) {
  const pair = await eventually('a second pod', async () => {
    const rows = await podRows();
    const at = rows.findIndex(({ state }) => state === 'pending');
    return at > 0 && rows.slice(at - 1, at + 1);
  });
  const texts: string[] = [];
  for (const row of pair) {
    const [{ text }] = await answering([], () => deletePod(commandDeps(worker), { row }));
    texts.push(text);
    t.diagnostic(`${present(row).label} | ${present(row).description} | ${text}`);
  }
  return texts;
}

test('with maxSurge, Delete Pod says whether the node loses its working pod', async (t) => {
  const here = await setUp(t, SURGE);
  await here.update('app:1', '1000');
  const [ofOld = '', ofNew = ''] = await deleteDialogs(t, here);
  assert.match(ofOld, /^shipper on agents-\d probably won't come back/);
  assert.match(ofNew, /^The new pod of shipper on agents-\d probably won't come back/);
});

test('with maxSurge, Delete Pod expects the new pod to start if it only waits for the port of the old one', async (t) => {
  const here = await setUp(t, SURGE, [{ containerPort: 9100, hostPort: 9100 }]);
  await here.update('app:2');
  const [ofOld = ''] = await deleteDialogs(t, here);
  assert.doesNotMatch(ofOld, /already fails this way/);
});
