import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { commands } from '../../../../../src/commands.ts';
import {
  placementLens,
  podSpecOf,
} from '../../../../../src/features/editor/lensesAndActions/placementLens.ts';
import {
  fileLenses,
  createSetLenses,
  setsIn,
  type SetFacts,
} from '../../../../../src/features/editor/lensesAndActions/setLenses.ui.ts';
import { parse } from '../../../../../src/manifests/yaml/parse.ts';
import type { PlacementPreview } from '../../../../../src/state/objects/lookups.ts';
import type { DaemonSetRow, StatefulSetRow } from '../../../../../src/views/rows/rows.ts';

const manifest = `# The namespace.
apiVersion: v1
kind: Namespace
metadata: { name: db }
---
# A database.
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: mongodb, namespace: db }
spec: { ordinals: { start: 2 } }
---
apiVersion: v1
kind: List
items:
  - apiVersion: apps/v1
    kind: DaemonSet
    metadata: { name: fluentd }
`;

const row: StatefulSetRow = {
  type: 'statefulset',
  key: 'k',
  expandable: true,
  set: { kind: 'StatefulSet', context: 'test', namespace: 'db', name: 'mongodb', uid: 'u' },
  ready: 2,
  replicas: 3,
  updated: 3,
  rolling: false,
  held: false,
  deleting: false,
  unready: {
    member: 'mongodb-2',
    isProblem: true,
    state: 'pending',
    reason: { type: 'unschedulable', message: '0/6 nodes are available: 6 Insufficient cpu.' },
  },
  ports: [],
};

const set = (index: number) => {
  const found = setsIn(parse(manifest))[index];
  assert.ok(found);
  return found;
};

describe('setsIn', () => {
  it('returns the offset of each set, including those in a List', () => {
    const starts = setsIn(parse(manifest)).map(({ target, offset }) => [
      `${target.kind} ${target.namespace ?? '-'}/${target.name}`,
      manifest.slice(offset, offset + 20),
    ]);
    assert.deepEqual(starts, [
      ['StatefulSet db/mongodb', 'apiVersion: apps/v1\n'],
      ['DaemonSet -/fluentd', 'apiVersion: apps/v1\n'],
    ]);
  });

  it('ignores other objects and templates', () => {
    for (const text of [
      '',
      'services:\n  web: { image: x }\n',
      'apiVersion: apps/v1\nkind: StatefulSet\n',
      'apiVersion: kruise.io/v1\nkind: StatefulSet\nmetadata: { name: a }\n',
      'apiVersion: apps/v1\nkind: Deployment\nmetadata: { name: a }\n',
      'apiVersion: apps/v1\nkind: StatefulSet\nmetadata:\n  name: {{ .Values.name }}\n',
    ])
      assert.deepEqual(setsIn(parse(text)), [], text);
  });
});

describe('lensesOf', () => {
  const lenses = (index: number, facts: SetFacts = {}) =>
    createSetLenses(commands, set(index), facts).map(({ title, command, arguments: args }) => [
      title,
      command,
      ...args,
    ]);
  const placementPreview: PlacementPreview = {
    nodes: 7,
    reaches: 5,
    reached: { items: ['a', 'b', 'c', 'd', 'e'], complete: true },
    excluded: { items: [], complete: true },
  };

  const titles = (index: number, facts: SetFacts): unknown[] => lenses(index, facts).map(([title]) => title);

  it('offers a port forward only if the set exists', () => {
    assert.deepEqual([lenses(0), lenses(1)], [[], []]);
    const manifest = { kind: 'StatefulSet', namespace: 'db', name: 'mongodb' };
    assert.deepEqual(lenses(0, { row })[0], ['Port Forward', 'kubesets.portForward', { manifest }]);
  });

  it("starts with the name and namespace of an overlay's set, and offers no commands for one of several", () => {
    const ofOverlay = (hasSiblings: boolean) =>
      createSetLenses(commands, { ...set(0), overlay: { hasSiblings } }, { row }).map(({ title }) => title);
    const state = '$(warning)\u00a0mongodb in db: 2/3 ready';
    assert.deepEqual(ofOverlay(false).slice(0, 2), [state, 'Port Forward']);
    assert.deepEqual(ofOverlay(true), [state]);
  });

  it('opens the page of a set that the Sets view lacks', () => {
    assert.deepEqual(lenses(0, { row, isUnlisted: true })[0], [
      '$(warning)\u00a0mongodb in db: 2/3 ready',
      'kubesets.showDetails',
      { row },
    ]);
  });

  it('offers the most useful commands for the state of the set', () => {
    const usual = ['Port Forward', 'Show Pod Logs'];
    const state = '$(warning)\u00a02/3 ready';
    assert.deepEqual(titles(0, { row }), [...usual, 'Scale', 'Restart', 'More…', state]);
    assert.deepEqual(lenses(0, { row }).at(-2), ['More…', 'kubesets.showMoreActions', { row }]);
    const blocked = { by: 'outdated', pod: 'mongodb-2', starting: false } as const;
    assert.deepEqual(titles(0, { row: { ...row, blocked } }), ['Unblock Rollout', ...usual, 'More…', state]);
    assert.deepEqual(titles(0, { row: { ...row, held: true } }), [
      'Continue Rollout',
      ...usual,
      'More…',
      state,
    ]);
    const manifest = { kind: 'StatefulSet', namespace: 'db', name: 'mongodb' };
    assert.deepEqual(lenses(0, { row })[2], ['Scale', 'kubesets.scaleSet', { manifest }]);
  });

  it('hides commands that are blocked by a read-only context or by missing permissions', () => {
    const live = { context: 'test', server: 's', namespace: 'default' };
    const file = (facts: SetFacts): unknown[] =>
      fileLenses(commands, 'file', facts.live).map(({ title }) => title);
    assert.deepEqual(file({ live }), ['Diff Manifest with Cluster']);
    const readOnly = { live: { ...live, readOnly: true } } as const;
    assert.deepEqual(file(readOnly), ['Diff Manifest with Cluster']);
    assert.deepEqual(titles(0, { row, ...readOnly }), [
      'Port Forward',
      'Show Pod Logs',
      'More…',
      '$(warning)\u00a02/3 ready',
    ]);
    const denied = {
      db: ['patch statefulsets.apps/scale', 'get pods/log'],
      default: ['patch statefulsets.apps'],
    } as const;
    assert.deepEqual(titles(0, { row, live: { ...live, denied } }), [
      'Port Forward',
      'Restart',
      'More…',
      '$(warning)\u00a02/3 ready',
    ]);
  });

  it('offers the resource of an operator instead of commands that the operator would undo', () => {
    const managed = {
      row: { ...row, manager: { type: 'operator', kind: 'MongoDBCommunity', name: 'db' } },
    } as const;
    assert.deepEqual(titles(0, managed).slice(0, -1), [
      'Show Managing Resource',
      'Port Forward',
      'Show Pod Logs',
      'Restart',
      'More…',
    ]);
  });

  it('adds a short state after the commands, with the details in its tooltip', () => {
    assert.deepEqual(lenses(0, { row }).at(-1), ['$(warning)\u00a02/3 ready', 'kubesets.revealSet', row.set]);
    const state = createSetLenses(commands, set(0), { row }).at(-1);
    assert.match(state?.tooltip ?? '', /^mongodb-2: 0\/6 nodes are available: 6 Insufficient cpu\.$/m);
    const { unready, ...healthy } = row;
    assert.ok(unready);
    assert.equal(lenses(0, { row: healthy }).at(-1)?.[0], '2/3 ready');
  });

  it('uses the singular in a cluster with one node', () => {
    const title = (reaches: number, notReady = 0) =>
      placementLens('fluentd', { ...placementPreview, nodes: 1, reaches, notReady }).title;
    assert.equal(title(1), 'Will run on the only node');
    assert.equal(title(0), 'Will run on 0 of 1 node');
    assert.equal(title(0, 1), 'Will run on 1 of 1 node (1 not ready)');
  });

  it('shows on how many nodes a new DaemonSet will run', () => {
    assert.deepEqual(lenses(1, { placementPreview }), [
      ['Will run on 5 of 7 nodes', 'kubesets.showPlacement', 'fluentd', placementPreview],
    ]);
    assert.equal(
      placementLens('fluentd', { ...placementPreview, nodes: 5 }).title,
      'Will run on all 5 nodes',
    );
  });

  it('shows the nodes of an existing DaemonSet only if the manifest changes them', () => {
    const { replicas, ...common } = row;
    const daemonSet: DaemonSetRow = {
      ...common,
      type: 'daemonset',
      set: { ...row.set, kind: 'DaemonSet', name: 'fluentd' },
      ready: 5,
      eligible: 5,
      desired: 5,
      excluded: 2,
    };
    assert.equal(replicas, 3);
    const { unready, ...healthy } = daemonSet;
    assert.ok(unready);
    const usual = ['fluentd in db (assumed): 5/5 ready', 'Port Forward', 'Show Pod Logs', 'Restart', 'More…'];
    const shown = (reaches: number, notReady = 0): unknown[] =>
      titles(1, { row: healthy, placementPreview: { ...placementPreview, reaches, notReady } });
    assert.deepEqual(shown(5), usual);
    assert.deepEqual(shown(3), [...usual, 'Will run on 3 of 7 nodes']);
    assert.equal(shown(6).at(-1), 'Will run on 6 of 7 nodes');
    // Failed nodes, with and without pods.
    assert.deepEqual(shown(3, 2), shown(5));
    assert.deepEqual(shown(4, 2), shown(5));
    assert.deepEqual(shown(5, 2), shown(5));
    assert.equal(shown(2, 1).at(-1), 'Will run on 3 of 7 nodes (1 not ready)');
  });
});

describe('podSpecOf', () => {
  it('returns the pod spec of DaemonSets only', () => {
    const specs = (kind: string, spec: string) =>
      setsIn(parse(`apiVersion: apps/v1\nkind: ${kind}\nmetadata: { name: a }\nspec: ${spec}\n`)).map(
        ({ object }) => podSpecOf(object),
      );
    const template = '{ template: { spec: { nodeSelector: { disk: ssd } } } }';
    assert.deepEqual(specs('DaemonSet', template), [{ nodeSelector: { disk: 'ssd' } }]);
    assert.deepEqual(specs('DaemonSet', '{ template: { spec: } }'), [undefined]);
    assert.deepEqual(specs('StatefulSet', template), [undefined]);
  });
});
