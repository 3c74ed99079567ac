import assert from 'node:assert/strict';
import { test } from 'node:test';
import { liveObjects, withPlacement } from '../../../../src/features/scaffold/scaffoldFacts.ui.ts';
import type { KindRef, PlacementPreview, Listing } from '../../../../src/state/objects/lookups.ts';
import { placementPreview, typedPlacement } from '../../../../src/state/members/placementPreview.ts';
import { trimNode } from '../../../../src/state/objects/trim.ts';
import { catalogue } from '../../../../src/manifests/scaffold/catalogue.ts';
import { nameConflictWarning, suggestions } from '../../../../src/manifests/scaffold/existingObjects.ts';

const node = (name: string, taints: readonly object[] = []): ReturnType<typeof trimNode> =>
  trimNode({ metadata: { name, uid: name, labels: { 'kubernetes.io/os': 'linux' } }, spec: { taints } });
const nodes = [
  node('worker-1'),
  node('worker-2'),
  node('control-plane-1', [{ key: 'node-role.kubernetes.io/control-plane', effect: 'NoSchedule' }]),
  node('database-1', [{ key: 'dedicated', value: 'db', effect: 'NoSchedule' }]),
];

const existing: Readonly<Record<string, readonly string[]>> = {
  Namespace: ['a', 'b'],
  'StatefulSet data': ['mongodb'],
  'Secret data': ['login'],
};

/** Returns a fake cluster, which is disconnected if `isGone` is true. */
const cluster = (isGone = false) => ({
  live: isGone ? undefined : { context: 'prod', server: 's', namespace: 'default' },
  names: ({ kind }: KindRef, namespace = ''): Promise<Listing<string> | undefined> => {
    const items = isGone ? undefined : existing[`${kind} ${namespace}`.trim()];
    return Promise.resolve(items && { items, complete: true });
  },
  placementPreview: (podSpec: unknown): Promise<PlacementPreview | undefined> => {
    const spec = typedPlacement(podSpec);
    return Promise.resolve(isGone || !spec ? undefined : placementPreview(spec, nodes));
  },
});

test("shows how many of the cluster's nodes each option includes", async () => {
  let questionCount = 0;
  for (const system of catalogue('DaemonSet')) {
    for (const question of system.questions) {
      if (question.type !== 'choice' || question.id !== 'nodes') continue;
      questionCount++;
      const options = await withPlacement(cluster(), system, {}, question);
      const details = Object.fromEntries(options.map(({ value, detail }) => [value, detail]));
      assert.match(
        details['ordinary'] ?? '',
        /^2 of 4 nodes · 2 excluded: Taint .*NoSchedule not tolerated; Taint/,
      );
      assert.match(
        details['controlPlane'] ?? '',
        /^3 of 4 nodes · 1 excluded: Taint dedicated=db:NoSchedule not tolerated — Tolerates/,
      );
      assert.match(details['every'] ?? '', /^4 of 4 nodes — Tolerates all taints/);
      assert.deepEqual(await withPlacement(cluster(true), system, {}, question), question.options);
    }
  }
  assert.ok(questionCount >= 4, `${questionCount}`);
});

test('suggests objects of the cluster, and warns if an object already exists', async () => {
  const objects = await liveObjects(cluster(), 'data');
  const suggested = (kind: 'Namespace' | 'Secret', namespace = 'data'): string[] =>
    suggestions(kind, namespace, objects).map(({ value, detail }) => `${value} ${detail}`);
  assert.deepEqual(suggested('Namespace'), ['a context prod', 'b context prod']);
  assert.deepEqual(suggested('Secret'), ['login context prod']);
  assert.deepEqual(suggested('Secret', 'other'), []);
  const mongodb = catalogue('StatefulSet').find(({ id }) => id === 'mongodb');
  assert.ok(mongodb);
  assert.equal(
    nameConflictWarning(mongodb, { name: 'mongodb', namespace: 'data' }, objects),
    'StatefulSet mongodb already exists in context prod.',
  );
  assert.equal(nameConflictWarning(mongodb, { name: 'other', namespace: 'data' }, objects), undefined);
  assert.equal(nameConflictWarning(mongodb, { name: 'mongodb', namespace: 'other' }, objects), undefined);
  assert.deepEqual(await liveObjects(cluster(true), 'data'), []);
});
