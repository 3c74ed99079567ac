import assert from 'node:assert/strict';
import { after, describe, test } from 'node:test';
import { sharedCluster } from '../../../dev/cluster/cluster.ts';
import { eventually } from '../../../dev/lib/waiting.ts';
import { dialogText } from '../../../src/plans/dialog/dialogText.ts';
import type { SavedSet } from '../../../src/plans/model/savedSet.ts';
import type { SetRef } from '../../../src/state/objects/refs.ts';
import { expandableClass, fakeResizer } from '../../support/fakeResizer.ts';
import { TestWorker } from '../../support/worker.ts';
import { clientOf } from '../support.ts';
import { performWith } from './clientSupport.ts';
import { perform, planOf } from './commandSupport.ts';
import { codesOf, ordered, type Pod, Scenario, withImage } from './scenarioSupport.ts';

// Below the partition, the controller creates pods from status.currentRevision, whatever they ran before.

const cluster = await sharedCluster();
await cluster.apply(expandableClass);
const here = await Scenario.start(cluster, 'hold');
const { namespace } = here;
const worker = new TestWorker({ kubeconfig: [cluster.kubeconfig], namespaces: [namespace] });
const resizer = fakeResizer(cluster, namespace);
after(async () => {
  worker.dispose();
  await resizer[Symbol.asyncDispose]();
  await here[Symbol.asyncDispose]();
  await cluster.stop();
});

const partition = (partition: number) => ({ updateStrategy: { rollingUpdate: { partition } } });
const partitionOf = (name: string) =>
  cluster.must(['-n', namespace, 'get', 'sts', name, '-o=jsonpath={.spec..rollingUpdate.partition}']);
const holdText = async (set: SetRef) =>
  (await planOf(worker, { type: 'hold', set })).risks.map(({ message }) => message).join('\n');

async function has(name: string, ...images: readonly string[]): Promise<void> {
  await eventually(`${name} has ${images.join()}`, async () => {
    const pods = await here.pods(name);
    return pods.map(({ spec }) => spec?.containers?.[0]?.image).join() === images.join();
  });
}

/** Returns a set whose rollout to db:2 waits for its last pod, which finds no node. */
async function stuck(name: string, spec = {}): Promise<SetRef> {
  const set = await here.create(name, { replicas: 3, spec });
  const template = { spec: { nodeSelector: { no: 'node' }, containers: [{ name: 'main', image: 'db:2' }] } };
  await here.change(name, { template });
  await has(name, 'db:1', 'db:1', 'db:2');
  return set;
}

async function replace(name: string): Promise<void> {
  const uid = await here.uid('pod', name);
  await cluster.delete('pod', name, namespace);
  await here.gone('pod', name, uid);
}

/** Keeps a pod terminating, and returns a function that releases it. */
async function linger(name: string): Promise<() => Promise<unknown>> {
  const setFinalizers = (finalizers: readonly string[]) =>
    cluster.patch('pod', name, namespace, { metadata: { finalizers } });
  await setFinalizers(['example.com/linger']);
  return () => setFinalizers([]);
}

describe('Hold Rollout', { concurrency: 4 }, () => {
  test('is refused if pod 0 is updated, or if all pods are', async () => {
    const set = await stuck('last');
    await replace('last-0');
    await has('last', 'db:2', 'db:1', 'db:2');
    assert.match(await holdText(set), /^A hold would move last-0 back/);
    await replace('last-1');
    await has('last', 'db:2', 'db:2', 'db:2');
    assert.match(await holdText(set), /^A hold would move last-0 back/);
  });

  test('is refused while the last outdated pod terminates', async (t) => {
    const set = await here.create('ending', { replicas: 2 });
    t.after(await linger('ending-0'));
    await here.change('ending', withImage('db:2'));
    await eventually(
      'ending-0 terminates',
      async () => (await here.get<Pod>('pod', 'ending-0'))?.metadata.deletionTimestamp,
    );
    assert.match(await holdText(set), /^A hold would move ending-1 back/);
  });

  test('stops below a pod with a third revision', async () => {
    const set = await stuck('three', ordered);
    await here.change('three', { template: { metadata: { labels: { third: 'yes' } } } });
    const plan = await perform(worker, { type: 'hold', set });
    assert.equal(await partitionOf('three'), '2');
    assert.match(dialogText(plan).join('\n'), /: three-0, three-1\. three-2 can't be held/);
  });

  test('says that a held pod gets the revision of a rollback', async () => {
    const set = await stuck('back', ordered);
    const template = { spec: { nodeSelector: null, containers: [{ name: 'main', image: 'db:1' }] } };
    await here.change('back', { template });
    assert.match(await holdText(set), /If back-2 is re-created, it still gets another revision/);
    await perform(worker, { type: 'hold', set });
    await replace('back-2');
    await has('back', 'db:1', 'db:1', 'db:1');
  });

  test('keeps the old revision after Grow Volumes in a stuck rollout', async () => {
    const set = await stuck('grown', ordered);
    const uids = async () => (await here.pods('grown')).map(({ metadata }) => metadata.uid);
    const before = await uids();
    const plan = await perform(worker, { type: 'grow', set, template: 'data', size: '2Mi' });
    assert.ok(!codesOf(plan).includes('revision-forgotten'));
    await here.change('grown', partition(0));
    await perform(worker, { type: 'hold', set: { ...set, uid: await here.uid('sts', 'grown') } });
    assert.deepEqual(await uids(), before);
    await replace('grown-0');
    await has('grown', 'db:1', 'db:1', 'db:2');
  });

  test("says so if a re-creation can't keep the old revision", async (t) => {
    const set = await stuck('lost', ordered);
    t.after(await linger('lost-2'));
    await cluster.must(['-n', namespace, 'delete', 'pod', 'lost-2', '--wait=false']);
    const plan = await perform(worker, { type: 'grow', set, template: 'data', size: '2Mi' });
    assert.match(
      plan.risks.map(({ message }) => message).join(),
      /forgets the old revision of lost-0, lost-1/,
    );
    await here.change('lost', partition(0));
    const text = await holdText({ ...set, uid: await here.uid('sts', 'lost') });
    assert.match(text, /If lost-0, lost-1 are re-created, they still get another revision/);
  });
});

test("Resume doesn't create a missing pod from the old revision", async (t) => {
  const set = await stuck('gap', ordered);
  const client = await clientOf(cluster.kubeconfig);
  t.after(() => client.dispose());
  const stored: SavedSet[] = [];
  const save = (saved: SavedSet) => Promise.reject(new Error(`Stopped after ${stored.push(saved)} sets`));
  const grow = { type: 'grow', set, template: 'data', size: '2Mi' } as const;
  await assert.rejects(performWith(client, grow, { savedSets: { save, forget: save } }), /Stopped/);
  await cluster.must(['-n', namespace, 'delete', 'sts', 'gap', '--cascade=orphan']);
  await replace('gap-2');
  const plan = await perform(worker, { type: 'resume', saved: stored[0] ?? assert.fail() });
  await has('gap', 'db:1', 'db:1', 'db:2');
  // The generation grows if the set starts with the old template.
  assert.equal((await here.set('gap')).metadata.generation, 1);
  assert.match(plan.risks.map(({ message }) => message).join(), /forgets the old revision of gap-0, gap-1/);
});

test("Hold Rollout doesn't cover a pod that is updated just before the patch", async (t) => {
  const set = await stuck('race');
  const client = await clientOf(cluster.kubeconfig);
  t.after(() => client.dispose());
  const send = client.request.bind(client);
  let isReplaced = false;
  t.mock.method(client, 'request', async (request: Parameters<typeof send>[0]) => {
    if (request.method === 'PATCH' && !request.query?.['dryRun'] && !isReplaced) {
      isReplaced = true;
      await replace('race-1');
      await has('race', 'db:1', 'db:2', 'db:2');
    }
    return send(request);
  });
  await assert.rejects(performWith(client, { type: 'hold', set }), /race-1 was updated in the meantime/);
  assert.equal(await partitionOf('race'), '1');
});
