import assert from 'node:assert/strict';
import { test } from 'node:test';
import { placementPreview, typedPlacement } from '../../../../src/state/members/placementPreview.ts';
import { trimNode } from '../../../../src/state/objects/trim.ts';
import { fc } from '../../../support/fastCheck.ts';

const node = (i: number, labels: Record<string, string> = {}): ReturnType<typeof trimNode> =>
  trimNode({ metadata: { name: `n${i}`, uid: `u${i}`, labels: { hostname: `n${i}`, ...labels } }, spec: {} });

test('groups nodes by reason, counts all of them, and lists only some', () => {
  const nodes = Array.from({ length: 1200 }, (_, i) => node(i, i < 500 ? { zone: 'a' } : {}));
  const spec = typedPlacement({ nodeSelector: { zone: 'a' } });
  assert.ok(spec);
  const { nodes: all, reaches, reached, excluded } = placementPreview(spec, nodes);
  assert.deepEqual([all, reaches, reached.items.length, reached.complete], [1200, 500, 500, true]);
  const [group, ...more] = excluded.items;
  assert.deepEqual([more.length, group?.count, group?.nodes.items.length], [0, 700, 500]);
  assert.equal(group?.nodes.complete, false);
  // Each node has a different reason.
  const one = typedPlacement({ nodeSelector: { hostname: 'n7' } });
  assert.ok(one);
  const alone = placementPreview(one, nodes);
  assert.deepEqual([alone.reaches, alone.excluded.items.length, alone.excluded.complete], [1, 100, false]);
});

test('returns undefined for an invalid pod spec', async () => {
  for (const wrong of [
    undefined,
    null,
    'x',
    [],
    { nodeName: 5 },
    { nodeSelector: 'a' },
    { nodeSelector: { a: 1 } },
    { tolerations: { key: 'a' } },
    { tolerations: ['a'] },
    { affinity: [] },
    {
      affinity: {
        nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: {} } },
      },
    },
  ]) {
    assert.equal(typedPlacement(wrong), undefined, JSON.stringify(wrong));
  }
  assert.ok(typedPlacement({ nodeSelector: null, tolerations: null, affinity: null, containers: 7 }));
  const key = fc.constantFrom('nodeName', 'nodeSelector', 'tolerations', 'affinity', 'nodeAffinity', 'key');
  const deep = fc.letrec((tie) => ({
    value: fc.oneof(
      { maxDepth: 6 },
      fc.constantFrom(null, true, 1, 'a'),
      fc.array(tie('value'), { maxLength: 2 }),
      fc.dictionary(key, tie('value'), { maxKeys: 3 }),
    ),
  })).value;
  await fc.assert(
    fc.property(fc.dictionary(key, deep), (json) => {
      const spec = typedPlacement(json);
      if (spec) placementPreview(spec, [node(1)]);
    }),
  );
});

test('counts the nodes that are excluded only because they have failed', () => {
  const taints = [{ key: 'node.kubernetes.io/unreachable', value: '', effect: 'NoSchedule' }];
  const nodes = [node(0, { zone: 'a' }), { ...node(1, { zone: 'a' }), taints }, { ...node(2), taints }];
  const { reaches, notReady } = placementPreview(
    typedPlacement({ nodeSelector: { zone: 'a' } }) ?? assert.fail(),
    nodes,
  );
  assert.deepEqual([reaches, notReady], [1, 1]);
});
