import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { present } from '../../../src/views/text/present.ts';
import { sharedCluster, testNamespace } from '../../../dev/cluster/cluster.ts';
import { eventually } from '../../../dev/lib/waiting.ts';
import { TestWorker } from '../../support/worker.ts';
import { RecordingProxy } from '../../support/recordingProxy.ts';
import { statefulSet, targetOf } from '../support.ts';
import {
  type FollowedSet,
  followedSetsChanged,
  followSets,
} from '../../../src/features/editor/lensesAndActions/protocol.ts';
import { connectionChanged, lookups } from '../../../src/state/protocol.ts';

const cluster = await sharedCluster();
after(() => cluster.stop());

test('sends the rows of followed sets, and their changes, while a cluster is connected', async () => {
  await using ns = await testNamespace(cluster, 'followed');
  const worker = new TestWorker({ kubeconfig: [cluster.kubeconfig], namespaces: [ns.name] });
  try {
    const updates: { readonly sets: readonly FollowedSet[] }[] = [];
    worker.client.on(followedSetsChanged, (sets) => updates.push({ sets }));
    const db = { kind: 'StatefulSet', namespace: ns.name, name: 'db' } as const;
    const unnamed = { ...db, namespace: undefined };
    worker.client.publish(followSets, [db, unnamed, { ...db, name: 'none' }]);
    assert.equal(worker.client.running, false, "doesn't start a worker");

    await cluster.api.apply(`/apis/apps/v1/namespaces/${ns.name}/statefulsets/db`, statefulSet('db', 2));
    await worker.client.show('sets', true);
    const descriptions = (): readonly (string | undefined)[] | undefined =>
      updates.at(-1)?.sets.map(({ row }) => row && present(row).description);
    // The description comes from the pods, and the set's status can follow later.
    await eventually('2 of 2 are ready and updated', () => {
      const row = updates.at(-1)?.sets[0]?.row;
      return descriptions()?.[0] === '2/2 ready' && row?.updated === 2;
    });
    // Objects without a namespace default to the selected namespace.
    assert.deepEqual(descriptions(), ['2/2 ready', '2/2 ready', undefined]);
    const wanted = [db, unnamed, { ...db, name: 'none' }, { ...db, namespace: 'not-watched' }];
    const answers = await Promise.all(wanted.map((set) => worker.client.request(lookups.hasSet, set)));
    assert.deepEqual(answers, [true, true, false, null]);
    const [namespace] = await worker.children('sets');
    assert.ok(namespace);
    const rows = await worker.children('sets', namespace.key);
    assert.deepEqual(
      { ...updates.at(-1)?.sets[0]?.row, remark: undefined },
      { ...rows[0], remark: undefined },
    );

    const [sent, began] = [updates.length, performance.now()];
    await cluster.patch('statefulset', 'db', ns.name, { spec: { replicas: 8 } });
    await eventually('8 of 8 are ready', () => descriptions()?.[0] === '8/8 ready');
    const [count, ms] = [updates.length - sent, performance.now() - began];
    assert.ok(count <= 2 + ms / 100, `at most ten per second: ${count} in ${ms} ms`);

    const before = updates.length;
    worker.client.publish(followSets, []);
    await eventually(
      'nothing is followed',
      () => updates.length > before && updates.at(-1)?.sets.length === 0,
    );
    const silent = updates.length;
    await cluster.must(['-n', ns.name, 'scale', 'statefulset', 'db', '--replicas=1']);
    await eventually('the tree is updated', async () => {
      const [set] = await worker.children('sets', namespace.key);
      return set?.type === 'statefulset' && set.replicas === 1;
    });
    assert.equal(updates.length, silent);
  } finally {
    worker.dispose();
  }
});

test("follows an overlay's set in a namespace that isn't selected, without showing its pods", async (t) => {
  await using selected = await testNamespace(cluster, 'followed-staging');
  await using other = await testNamespace(cluster, 'followed-prod');
  await using proxy = new RecordingProxy(await targetOf(cluster.kubeconfig));
  await cluster.api.apply(`/apis/apps/v1/namespaces/${other.name}/statefulsets/db`, statefulSet('db', 1));
  const worker = new TestWorker({
    kubeconfig: [await proxy.start(selected.name)],
    namespaces: [selected.name],
  });
  t.after(() => worker.dispose());
  let followed: readonly FollowedSet[] = [];
  worker.client.on(followedSetsChanged, (sets) => (followed = sets));
  const states: string[] = [];
  worker.client.on(connectionChanged, ({ watch }) => states.push(watch.type));
  await worker.client.show('sets', true);
  const db = { kind: 'StatefulSet', namespace: other.name, name: 'db' } as const;
  worker.client.publish(followSets, [{ ...db, namespace: 'only-in-a-file' }, db]);
  await eventually('its row', () => followed[1]?.row?.ready === 1);
  assert.equal(followed[1]?.isUnlisted, true);

  assert.deepEqual(
    (await worker.all('nodes')).filter(({ type }) => type !== 'node'),
    [],
  );
  assert.deepEqual(new Set(states.slice(states.indexOf('live'))), new Set(['live']));
  assert.doesNotMatch(proxy.requests.join('\n'), /only-in-a-file/);
  worker.client.publish(followSets, []);
  await eventually('its watches end', async () => (await worker.client.request(lookups.hasSet, db)) === null);
});
