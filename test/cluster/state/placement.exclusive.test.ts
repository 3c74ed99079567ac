import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { nodeMembers } from '../../../src/state/members/nodeMembers.ts';
import type { DaemonSet, Node, Pod } from '../../../src/state/objects/objects.ts';
import { placementOn } from '../../../src/state/needs/placement.ts';
import { trimDaemonSet, trimNode, trimPod } from '../../../src/state/objects/trim.ts';
import { exclusiveCluster, type Cluster } from '../../../dev/cluster/cluster.ts';
import { notReadyLabel } from '../../../dev/cluster/kwok.ts';
import { nodeObject, type Taint } from '../../../dev/cluster/nodes.ts';
import { workload } from '../../../dev/cluster/workload.ts';
import { eventually } from '../../../dev/lib/waiting.ts';
import { fc } from '../../support/fastCheck.ts';
import { rounds, seed } from '../../support/seed.ts';

// Tests whether the predicted placement agrees with the real DaemonSet controller, for random nodes and
// DaemonSets. Then changes the nodes while pods are running. This shows which nodes get a new pod, and which
// only keep an existing one.

const NODES = rounds(10, 16);
const SETS = rounds(14, 24);
const NAMESPACE = `placement-${crypto.randomUUID().slice(0, 6)}`;

const PRESSURES = ['MemoryPressure', 'DiskPressure', 'PIDPressure', 'NetworkUnavailable'] as const;

const taintOf = {
  MemoryPressure: 'memory-pressure',
  DiskPressure: 'disk-pressure',
  PIDPressure: 'pid-pressure',
  NetworkUnavailable: 'network-unavailable',
};

const OUTAGE_TAINTS = ['node.kubernetes.io/not-ready', 'node.kubernetes.io/network-unavailable'];

const nodeName = (i: number): string => `n${i}`;

const labels = fc.record(
  {
    zone: fc.constantFrom('a', 'b', 'c'),
    disk: fc.constantFrom('ssd', 'hdd', ''),
    cpu: fc.constantFrom('4', '8', '16', 'many'),
  },
  { requiredKeys: [] },
);

const taintKeys = ['dedicated', 'spot', 'node.kubernetes.io/out-of-service'] as const;
const isOwn = (key: string): boolean => taintKeys.some((own) => own === key);
const taint = fc.record({
  key: fc.constantFrom(...taintKeys),
  value: fc.constantFrom('', 'db', 'web'),
  effect: fc.constantFrom('NoSchedule' as const, 'NoExecute' as const, 'PreferNoSchedule' as const),
});

/** Properties that users and platforms set on nodes. Most nodes have no taint, so that pods can run. */
const nodeArbitrary = fc.record({
  labels,
  taints: fc.oneof(
    { weight: 3, arbitrary: fc.constant([]) },
    {
      weight: 2,
      arbitrary: fc.uniqueArray(taint, { minLength: 1, maxLength: 2, selector: (t) => t.key + t.effect }),
    },
  ),
  unschedulable: fc.oneof(
    { weight: 4, arbitrary: fc.constant(false) },
    { weight: 1, arbitrary: fc.constant(true) },
  ),
  notReady: fc.oneof(
    { weight: 6, arbitrary: fc.constant(false) },
    { weight: 1, arbitrary: fc.constant(true) },
  ),
  /** A condition that the node lifecycle controller converts to a taint. */
  pressure: fc.oneof(
    { weight: 4, arbitrary: fc.constant(undefined) },
    {
      weight: 1,
      arbitrary: fc.constantFrom(...PRESSURES),
    },
  ),
});

const expression = fc.oneof(
  fc.record({
    key: fc.constantFrom('zone', 'disk'),
    operator: fc.constantFrom('In', 'NotIn'),
    values: fc.uniqueArray(fc.constantFrom('a', 'b', 'ssd', 'hdd', ''), { minLength: 1, maxLength: 3 }),
  }),
  fc.record({
    key: fc.constantFrom('zone', 'disk', 'gpu'),
    operator: fc.constantFrom('Exists', 'DoesNotExist'),
  }),
  fc.record({
    key: fc.constantFrom('cpu', 'zone'),
    operator: fc.constantFrom('Gt', 'Lt'),
    // The API server accepts Gt and Lt with text instead of a number. The controller then ignores the term.
    values: fc.tuple(fc.constantFrom('5', '8', '10', 'x')),
  }),
);
const field = fc.record({
  key: fc.constant('metadata.name'),
  operator: fc.constantFrom('In', 'NotIn'),
  values: fc.tuple(fc.nat(NODES - 1).map(nodeName)),
});
const term = fc.oneof(
  {
    weight: 6,
    arbitrary: fc.record({ matchExpressions: fc.array(expression, { minLength: 1, maxLength: 2 }) }),
  },
  { weight: 2, arbitrary: fc.record({ matchFields: fc.tuple(field) }) },
  {
    weight: 1,
    arbitrary: fc.record({ matchExpressions: fc.tuple(expression), matchFields: fc.tuple(field) }),
  },
  { weight: 1, arbitrary: fc.constant({}) },
);
const effect = fc.constantFrom('', 'NoSchedule', 'NoExecute');
const toleration = fc.oneof(
  fc.record({ key: fc.constantFrom(...taintKeys), operator: fc.constant('Exists'), effect }),
  fc.record({ key: fc.constantFrom(...taintKeys), value: fc.constantFrom('', 'db', 'web'), effect }),
  fc.record({ operator: fc.constant('Exists'), effect }),
  fc.record({ key: fc.constant('node.kubernetes.io/not-ready'), operator: fc.constant('Exists') }),
);
const sometimes = <T>(arbitrary: fc.Arbitrary<T>): fc.Arbitrary<T | undefined> =>
  fc.option(arbitrary, { nil: undefined, freq: 2 });

const templateArbitrary = fc.record({
  nodeName: fc.nat(9).chain((n) => (n === 0 ? fc.nat(NODES - 1).map(nodeName) : fc.constant(undefined))),
  hostNetwork: fc.constantFrom(undefined, undefined, true),
  nodeSelector: sometimes(labels),
  terms: sometimes(fc.array(term, { minLength: 1, maxLength: 3 })),
  tolerations: fc.array(toleration, { maxLength: 3 }),
});

type NodeFacts = typeof nodeArbitrary extends fc.Arbitrary<infer T> ? T : never;
type Template = typeof templateArbitrary extends fc.Arbitrary<infer T> ? T : never;

function nodeManifest(facts: NodeFacts, i: number): object {
  const own = {
    ...(facts.labels as Record<string, string>),
    ...(facts.notReady ? { [notReadyLabel]: 'true' } : {}),
  };
  return nodeObject(nodeName(i), { labels: own, taints: facts.taints, unschedulable: facts.unschedulable });
}

function setManifest(template: Template, i: number): object {
  const { terms, ...rest } = template;
  return workload('DaemonSet', `d${i}`, {
    namespace: NAMESPACE,
    podSpec: {
      ...rest,
      ...(terms
        ? {
            affinity: {
              nodeAffinity: {
                requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: terms },
              },
            },
          }
        : {}),
      terminationGracePeriodSeconds: 0,
      containers: [{ name: 'main', image: 'agent:1' }],
    },
  });
}

interface World {
  readonly nodes: readonly Node[];
  readonly sets: readonly DaemonSet[];
  /** The pods, keyed by DaemonSet UID and then by node name. */
  readonly pods: ReadonlyMap<string, ReadonlyMap<string, Pod>>;
}

interface LiveNode {
  readonly metadata: { readonly labels: object };
  readonly spec: { readonly unschedulable?: boolean; readonly taints?: readonly Taint[] };
  readonly status: { readonly conditions?: readonly { readonly type: string; readonly status: string }[] };
}

describe('placement agrees with the DaemonSet controller', { concurrency: false }, async () => {
  let cluster: Cluster;
  before(async () => {
    cluster = await exclusiveCluster();
    await cluster.must(['create', 'namespace', NAMESPACE]);
  });
  after(async () => {
    await cluster.removeNamespace(NAMESPACE);
    for (let i = 0; i < NODES; i++) await cluster.delete('node', nodeName(i));
    await cluster.stop();
  });

  async function look(): Promise<World> {
    const [nodes, sets, pods] = await Promise.all(
      ['nodes', 'daemonsets', 'pods'].map((kind) => cluster.list<object>(kind, NAMESPACE)),
    );
    const byOwner = new Map<string, Map<string, Pod>>();
    for (const pod of (pods ?? []).map(trimPod)) {
      const owner = pod.meta.owner?.uid ?? '';
      const members = byOwner.get(owner) ?? new Map<string, Pod>();
      byOwner.set(owner, members.set(pod.targetNode ?? '', pod));
    }
    return { nodes: (nodes ?? []).map(trimNode), sets: (sets ?? []).map(trimDaemonSet), pods: byOwner };
  }

  /**
   * Waits until KWOK and the node lifecycle controller have converted the labels and conditions of all nodes
   * to taints.
   */
  async function tainted(): Promise<void> {
    await eventually(
      'the taints of the nodes',
      async () =>
        (await cluster.list<LiveNode>('nodes')).every(({ metadata, spec, status }) => {
          const is = (type: string): string | undefined =>
            status.conditions?.find((c) => c.type === type)?.status;
          const has = (name: string): boolean =>
            (spec.taints ?? []).some(
              (t) => t.key === `node.kubernetes.io/${name}` && t.effect === 'NoSchedule',
            );
          const notReady = notReadyLabel in metadata.labels;
          return (
            is('Ready') === (notReady ? 'False' : 'True') &&
            has('not-ready') === notReady &&
            has('unschedulable') === (spec.unschedulable ?? false) &&
            PRESSURES.every((type) => has(taintOf[type]) === (is(type) === 'True'))
          );
        }),
      60_000,
    );
  }

  /** Waits until the controller has processed each DaemonSet, and its results agree with the predictions. */
  async function agreed(earlier: World | undefined): Promise<[World, Record<string, number>]> {
    for (const deadline = Date.now() + 120_000; ; await sleep(500)) {
      const world = await look();
      const { seen, wrong } = compare(world, earlier);
      if (wrong.length === 0) return [world, seen];
      if (Date.now() > deadline) assert.deepEqual(wrong, [], `seed ${seed}`);
    }
  }

  const patch = (i: number, change: object): Promise<void> =>
    cluster.patch('node', nodeName(i), undefined, change);

  /**
   * Sets a pressure condition on a node and clears the others. The node lifecycle controller converts the
   * condition to a taint.
   */
  async function press(i: number, { pressure }: NodeFacts): Promise<void> {
    const conditions = PRESSURES.map((type) => ({
      type,
      status: type === pressure ? 'True' : 'False',
      reason: 'Test',
      message: '',
    }));
    await cluster.api.apply(`/api/v1/nodes/${nodeName(i)}/status`, {
      apiVersion: 'v1',
      kind: 'Node',
      metadata: { name: nodeName(i) },
      status: { conditions },
    });
  }

  /**
   * Changes a node in a single request, so that the DaemonSet controller sees no intermediate state. Keeps
   * any taints added by the node lifecycle controller, which would otherwise add them again.
   */
  async function change(i: number, facet: number, facts: NodeFacts, node: Node): Promise<void> {
    if (facet === 0) {
      const managed = node.taints.filter((t) => t.key.startsWith('node.kubernetes.io/') && !isOwn(t.key));
      const labels = { zone: null, disk: null, cpu: null, ...facts.labels };
      const taints = [...managed, ...facts.taints];
      await patch(i, { metadata: { labels }, spec: { taints } });
    } else if (facet === 1) await press(i, facts);
    else if (facet === 2) {
      await patch(i, { spec: { unschedulable: facts.unschedulable } });
    } else if (facet === 3) {
      const labels = { [notReadyLabel]: facts.notReady ? 'true' : null };
      await patch(i, { metadata: { labels } });
    }
  }

  /**
   * Compares the expected and actual pods of each DaemonSet on each node. `earlier` is the state before the
   * nodes changed. Returns how often each outcome occurred, and the differences.
   */
  function compare(
    world: World,
    earlier: World | undefined,
  ): { seen: Record<string, number>; wrong: string[] } {
    const seen: Record<string, number> = { run: 0, kept: 0, removed: 0, excluded: 0 };
    const wrong: string[] = [];
    for (const set of world.sets) {
      const there = world.pods.get(set.meta.uid) ?? new Map<string, Pod>();
      const were = earlier?.pods.get(set.meta.uid);
      if (set.status.observedGeneration !== set.generation) wrong.push(`${set.meta.name} wasn't processed`);
      let wanted = 0;
      let strays = 0;
      for (const node of world.nodes) {
        const { shouldRun, keep, reasons } = placementOn(set.placement, node);
        const name = node.meta.name;
        const was = were?.get(name)?.meta.uid;
        const is = there.get(name)?.meta.uid;
        if (there.get(name)?.meta.deleting !== undefined)
          wrong.push(`${set.meta.name} on ${name} is terminating`);
        const expected = shouldRun || (keep && was !== undefined);
        const kind = shouldRun ? 'run' : was === undefined ? 'excluded' : keep ? 'kept' : 'removed';
        seen[kind] = (seen[kind] ?? 0) + 1;
        if (shouldRun) wanted += 1;
        else if (is !== undefined) strays += 1;
        // If the prediction is `kept`, the pod must be the same one as before.
        const right = (is !== undefined) === expected && (kind !== 'kept' || is === was);
        if (right && (reasons.length === 0) === shouldRun) continue;
        wrong.push(
          `${set.meta.name} on ${name}: expected ${kind}, pod ${is ?? 'none'}, before ${was ?? 'none'}; ` +
            JSON.stringify({ spec: set.placement, labels: node.meta.labels, taints: node.taints, reasons }),
        );
      }
      if (wanted !== set.status.desired)
        wrong.push(`${set.meta.name}: desired ${set.status.desired}, model ${wanted}`);
      if (strays !== set.status.misscheduled) {
        wrong.push(`${set.meta.name}: misscheduled ${set.status.misscheduled}, model ${strays}`);
      }
      const { counts, eligible } = nodeMembers(
        set,
        { nodes: world.nodes, pods: [...there.values()], warningsOf: () => [], claim: () => undefined },
        Date.now(),
      );
      // Unlike the controller, rows still count a failed node if its pod belongs there after it recovers.
      const failed = world.nodes.filter((node) => {
        if (!there.has(node.meta.name) || placementOn(set.placement, node).shouldRun) return false;
        const taints = node.taints.filter(({ key }) => !OUTAGE_TAINTS.includes(key));
        return placementOn(set.placement, { ...node, taints }).shouldRun;
      }).length;
      if (eligible !== wanted + failed || counts.misscheduled !== strays - failed || counts.missing !== 0) {
        wrong.push(`${set.meta.name}: nodeMembers returns ${JSON.stringify({ eligible, ...counts })}`);
      }
    }
    return { seen, wrong };
  }

  const states = await fc.sample(fc.array(nodeArbitrary, { minLength: NODES, maxLength: NODES }), {
    seed,
    numRuns: 3,
  });
  const templates = await fc.sample(templateArbitrary, { seed, numRuns: SETS });
  // With every seed, the first round of changes keeps one pod and removes another.
  templates[0] = {
    nodeName: undefined,
    hostNetwork: undefined,
    nodeSelector: undefined,
    terms: undefined,
    tolerations: [],
  };
  for (const [i, effect] of [
    [4, 'NoSchedule'],
    [9, 'NoExecute'],
  ] as const) {
    const plain = { labels: {}, taints: [], unschedulable: false, notReady: false, pressure: undefined };
    states[0]?.splice(i, 1, plain);
    states[1]?.splice(i, 1, { ...plain, taints: [{ key: 'dedicated', value: 'db', effect }] });
  }
  let world: World | undefined;

  test(`${SETS} DaemonSets on ${NODES} nodes`, async (t) => {
    const facts = states[0] as NodeFacts[];
    await cluster.apply(...facts.map(nodeManifest));
    await tainted();
    for (const [i, fact] of facts.entries()) if (fact.pressure) await press(i, fact);
    // Create the DaemonSets last. Otherwise, the controller would create pods before the nodes have taints.
    await tainted();
    await cluster.apply(...templates.map(setManifest));
    const [first, seen] = await agreed(undefined);
    world = first;
    assert.equal(world.sets.length, SETS);
    t.diagnostic(JSON.stringify(seen));
    assert.ok((seen['run'] ?? 0) >= 20 && (seen['excluded'] ?? 0) >= 20, 'enough results of each kind');
  });

  for (const round of [1, 2]) {
    test(`after changes to the nodes, round ${round}`, async (t) => {
      assert.ok(world, 'the first comparison is complete');
      const earlier = world;
      const nodes = new Map(earlier.nodes.map((node) => [node.meta.name, node]));
      for (const [i, facts] of (states[round] as NodeFacts[]).entries()) {
        await change(i, (i + round) % 5, facts, nodes.get(nodeName(i)) as Node);
      }
      await tainted();
      // When a node becomes excluded but keeps its pod, the controller doesn't update the DaemonSet's status
      // (syncNodeUpdate in daemon_controller.go). Change the DaemonSets to force an update.
      for (const { meta } of earlier.sets)
        await cluster.patch('daemonset', meta.name, NAMESPACE, { spec: { revisionHistoryLimit: round } });
      const [later, seen] = await agreed(earlier);
      world = later;
      t.diagnostic(JSON.stringify(seen));
      if (round === 1) assert.ok(seen['kept'] && seen['removed'], 'some pods were kept and some removed');
    });
  }
});
