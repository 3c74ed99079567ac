import type { Node, Pod, SetObject, Warning } from '../../../src/state/objects/objects.ts';
import type { ResourceName, WatchedObject } from '../../../src/state/store/resources.ts';
import { fc } from '../../support/fastCheck.ts';
import { NO_NETWORK, pluginSpec } from '../../support/networkPlugin.ts';
import { claim, daemonSet, node, orphaned, pod, statefulSet, warning } from '../state/support.ts';

// Small clusters with few distinct names and times, so that ties and leftovers are common.

export type ClusterObjects = Readonly<Record<ResourceName, readonly WatchedObject[]>>;

/** The sets have the same name. Each can be deleted and applied again, with the UID `<UID>-again`. */
export const SETS = [statefulSet(), daemonSet()] as const;

const NODES = ['node-2', 'node-3', 'node-10'];
const CLAIMS = ['data-web-0', 'data-web-1', 'data-web-2', 'data-old-0', 'data-old-1', 'shared'];

const one = fc.constantFrom;
const rarely = one(false, false, false, true);

function uidOf({ meta }: SetObject): fc.Arbitrary<string> {
  return one(meta.uid, meta.uid, meta.uid, `${meta.uid}-again`);
}

const statefulSets = fc
  .record({
    uid: uidOf(SETS[0]),
    deleting: rarely,
    spec: fc.record({
      replicas: one(0, 2, 3),
      minReadySeconds: one(0, 40),
      podManagementPolicy: one('OrderedReady', 'Parallel'),
      volumeClaimTemplates: one([{ metadata: { name: 'data' } }], []),
    }),
    status: fc.record({ readyReplicas: one(0, 3), updateRevision: one('web-1', 'web-2') }),
  })
  .map(statefulSet);

const daemonSets = fc
  .record({
    uid: uidOf(SETS[1]),
    spec: fc.record({ minReadySeconds: one(0, 40) }),
    template: one({}, { nodeSelector: { disk: 'ssd' } }, pluginSpec(), {
      ...pluginSpec(),
      nodeSelector: { disk: 'ssd' },
    }),
  })
  .map(daemonSet);

const CRASHED = { containerStatuses: [{ name: 'main', state: { waiting: { reason: 'CrashLoopBackOff' } } }] };

function pods(name: string, set: SetObject, claims: readonly string[]): fc.Arbitrary<Pod> {
  return fc
    .record({
      uid: one(`${name}/a`, `${name}/b`),
      owner: uidOf(set),
      isOrphan: rarely,
      isUnscheduled: rarely,
      node: one(...NODES),
      ready: fc.boolean(),
      hostNetwork: rarely,
      deleting: rarely,
      created: one(60, 60, 600),
      claims: fc.subarray([...claims]),
      status: one({}, CRASHED, CRASHED, { phase: 'Pending', containerStatuses: [] }),
      labels: fc.record({ 'controller-revision-hash': one('web-1', 'web-2') }),
    })
    .map(({ owner, isOrphan, isUnscheduled, ...options }) => {
      const parent = { ...set, meta: { ...set.meta, uid: owner } };
      const created = pod(name, parent, isUnscheduled ? { ...options, node: '' } : options);
      // The DaemonSet controller selects the node before the pod is scheduled.
      const placed = set.kind === 'DaemonSet' ? { ...created, targetNode: options.node } : created;
      return isOrphan ? orphaned(placed) : placed;
    });
}

function nodes(name: string): fc.Arbitrary<Node> {
  const taint = (key: string) => [{ key, effect: 'NoSchedule' }];
  const options = fc.record({
    ready: one(true, true, false),
    conditions: one<(object[] | undefined)[]>(
      undefined,
      undefined,
      undefined,
      [NO_NETWORK],
      [
        { type: 'Ready', status: 'True' },
        { type: 'NetworkUnavailable', status: 'True' },
      ],
    ),
    labels: one<Record<string, string>[]>({}, { disk: 'ssd' }, { 'topology.kubernetes.io/zone': 'a' }),
    taints: one([], [], taint('maintenance'), taint('node.kubernetes.io/not-ready')),
  });
  return fc.tuple(options, one('a', 'b')).map(([chosen, suffix]) => {
    const created = node(name, chosen);
    return { ...created, meta: { ...created.meta, uid: `${name}/${suffix}` } };
  });
}

function warnings(involved: string): readonly fc.Arbitrary<Warning>[] {
  return ['quota', 'webhook'].map((cause) =>
    one(10, 10, 20).map((age) => {
      const created = warning(involved, 'FailedCreate', cause, age);
      const name = `${involved}.${cause}`;
      return { ...created, meta: { ...created.meta, name, uid: name } };
    }),
  );
}

/** For each resource, the objects that may exist. */
const CANDIDATES: Readonly<Record<ResourceName, readonly fc.Arbitrary<WatchedObject>[]>> = {
  statefulsets: [statefulSets],
  daemonsets: [daemonSets],
  pods: [
    // The controller parses both 1 and 01 as ordinal 1.
    ...['0', '1', '01', '2'].map((ordinal) =>
      pods(`web-${ordinal}`, SETS[0], [`data-web-${ordinal}`, 'shared']),
    ),
    ...['v', 'w', 'x', 'y'].map((suffix) => pods(`web-${suffix}`, SETS[1], ['shared'])),
  ],
  nodes: NODES.map(nodes),
  persistentvolumeclaims: CLAIMS.map((name) =>
    fc.record({ phase: one('Bound', 'Pending'), deleting: rarely }).map((options) => claim(name, options)),
  ),
  statefulsetWarnings: warnings(SETS[0].meta.uid),
  daemonsetWarnings: warnings(SETS[1].meta.uid),
  claimWarnings: [...warnings('claim-data-web-0'), ...warnings('claim-shared')],
};

function atVersion<T extends WatchedObject>(object: T, version: number): T {
  const meta = { ...object.meta, resourceVersion: String(version) };
  if (!('generation' in object)) return { ...object, meta };
  return { ...object, meta, generation: version, status: { ...object.status, observedGeneration: version } };
}

const STATES = 5;

/**
 * The versions of one object in successive states. It is undefined while it doesn't exist, and often stays
 * the same.
 */
function lifetime(
  objects: fc.Arbitrary<WatchedObject>,
): fc.Arbitrary<readonly (WatchedObject | undefined)[]> {
  const change = fc.record({ isChanged: rarely, isAbsent: rarely, object: objects });
  return fc.array(change, { minLength: STATES, maxLength: STATES }).map((changes) => {
    let current: WatchedObject | undefined;
    return changes.map(({ isChanged, isAbsent, object }, state) => {
      if (isChanged || state === 0) current = isAbsent ? undefined : atVersion(object, state);
      return current;
    });
  });
}

/** Successive states of a cluster. */
export const clusters: fc.Arbitrary<readonly [ClusterObjects, ...ClusterObjects[]]> = fc.noBias(
  fc
    .tuple(...Object.values(CANDIDATES).map((candidates) => fc.tuple(...candidates.map(lifetime))))
    .map((lifetimes) => {
      const stateAt = (state: number) =>
        Object.fromEntries(
          Object.keys(CANDIDATES).map((resource, i) => [
            resource,
            lifetimes[i]?.flatMap((versions) => versions[state] ?? []),
          ]),
        ) as unknown as ClusterObjects;
      return [stateAt(0), ...Array.from({ length: STATES - 1 }, (_, state) => stateAt(state + 1))];
    }),
);
