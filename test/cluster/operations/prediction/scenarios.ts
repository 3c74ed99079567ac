import { fc } from '../../../support/fastCheck.ts';

/** Generates `undefined`, except in `percent` of the cases. */
const sometimes = <T>(percent: number, arbitrary: fc.Arbitrary<T>): fc.Arbitrary<T | undefined> =>
  fc.oneof({ weight: 100 - percent, arbitrary: fc.constant(undefined) }, { weight: percent, arbitrary });
const chance = (percent: number) => sometimes(percent, fc.constant(true));

/** Selects a pod, claim or other object. It is taken modulo their number. */
const index = fc.nat(11);
const policy = fc.constantFrom('Retain', 'Delete');

/** `Recreate` isn't sampled, so that a seed has the same worlds in each version, apart from this strategy. */
type Strategy = 'rolling' | 'bare' | 'OnDelete' | 'Recreate';

const setArbitrary = fc.record({
  kind: fc.constantFrom('StatefulSet', 'StatefulSet', 'StatefulSet', 'DaemonSet'),
  replicas: fc.constantFrom(1, 2, 3, 3, 4),
  start: fc.constantFrom(0, 0, 8),
  podManagementPolicy: fc.constantFrom('OrderedReady', 'Parallel'),
  // `bare` is RollingUpdate without the field `rollingUpdate`, as in many charts.
  strategy: fc.constantFrom<Strategy>('rolling', 'rolling', 'rolling', 'bare', 'OnDelete'),
  maxUnavailable: fc.constantFrom<number | string>(1, 1, 2, '50%'),
  surges: chance(25),
  whenDeleted: policy,
  whenScaled: policy,
  hasTemplate: chance(80),
  hasEphemeral: chance(15),
  hasShared: chance(20),
  gracePeriod: fc.constantFrom(30, 30, 0),
});

/** What happens to the set before the operation, in this order. */
const historyArbitrary = fc.record({
  wasUpdated: chance(40),
  partition: sometimes(35, fc.integer({ min: 1, max: 3 })),
  retainedVolume: sometimes(25, index),
  foreignPod: sometimes(15, index),
  hasOwners: chance(35),
  budget: sometimes(
    35,
    fc.constantFrom<object>(
      { minAvailable: 1 },
      { minAvailable: 2 },
      { maxUnavailable: 1 },
      { minAvailable: '60%' },
    ),
  ),
  unready: sometimes(35, fc.array(index, { minLength: 1, maxLength: 2 })),
  /** How many of the pods that aren't ready keep crashing. */
  crashing: fc.nat(2),
  failedNode: sometimes(12, index),
  finalizer: sometimes(12, index),
  wasScaledDown: chance(25),
  hasPendingRevision: chance(40),
  terminatingClaim: sometimes(20, index),
});

const changeArbitrary = fc.oneof(
  { weight: 3, arbitrary: fc.record({ type: fc.constant('scale'), replicas: fc.nat(5) }) },
  { weight: 3, arbitrary: fc.record({ type: fc.constant('restart') }) },
  { weight: 3, arbitrary: fc.record({ type: fc.constant('rollBack') }) },
  { weight: 1, arbitrary: fc.record({ type: fc.constant('hold') }) },
  {
    weight: 3,
    arbitrary: fc.record({ type: fc.constant('continue'), pods: fc.constantFrom('next', 'all') }),
  },
  { weight: 5, arbitrary: fc.record({ type: fc.constant('unblock') }) },
  { weight: 2, arbitrary: fc.record({ type: fc.constant('drill'), pod: sometimes(50, index) }) },
  { weight: 2, arbitrary: fc.record({ type: fc.constant('grow') }) },
  { weight: 3, arbitrary: fc.record({ type: fc.constant('replaceVolume'), pod: index }) },
  {
    weight: 3,
    arbitrary: fc.record({
      type: fc.constant('deletePods'),
      pods: fc.array(index, { minLength: 1, maxLength: 2 }),
      force: chance(30),
    }),
  },
  {
    weight: 8,
    arbitrary: fc.record({
      type: fc.constant('apply'),
      /** Makes the same change with Edit Workload. */
      isEdit: chance(50),
      reversed: sometimes(45, fc.constantFrom('env', 'initContainers', 'tolerations')),
      mount: sometimes(40, fc.constantFrom('moved', 'subPath', 'removed', 'added')),
      replicas: sometimes(50, fc.nat(4)),
      start: sometimes(10, fc.constant(1)),
      hasNewImage: chance(35),
      policy: sometimes(40, policy),
      isImmutable: chance(20),
    }),
  },
  {
    weight: 5,
    arbitrary: fc.record({
      type: fc.constant('delete'),
      keep: fc.constantFrom('data', 'data', 'nothing', 'pods'),
      hasSet: chance(80),
      others: fc.subarray(['Secret', 'ConfigMap', 'Service', 'PersistentVolumeClaim', 'Pod']),
      container: sometimes(25, fc.constantFrom('Namespace', 'ClusterRole')),
    }),
  },
);

const scenarioArbitrary = fc.record({
  set: setArbitrary,
  history: historyArbitrary,
  /** The first of these changes that is possible is made. */
  changes: fc.array(changeArbitrary, { minLength: 4, maxLength: 4 }),
  retainsVolumes: chance(15),
  /** What a second user does between the plan and the confirmation. */
  colleague: sometimes(
    30,
    fc.record({
      does: fc.constantFrom('scaleUp', 'deleteClaim', 'breakPod', 'setPolicy', 'useClaim', 'update'),
      index,
    }),
  ),
  /** The pod that gets a debug container instead of a change, if that is possible. */
  debugged: sometimes(5, index),
});

const policyArbitrary = fc.oneof(
  {
    weight: 4,
    arbitrary: fc.record({
      type: fc.constant('mutate'),
      field: fc.constantFrom('image', 'image', 'whenScaled', 'sidecar', 'size'),
    }),
  },
  {
    weight: 5,
    arbitrary: fc.record({
      type: fc.constant('deny'),
      write: fc.constantFrom(
        ...['CREATE', 'UPDATE', 'DELETE'].flatMap((verb) => [`${verb} set`, `${verb} claim`]),
        'UPDATE scale',
        'CREATE pod',
        'DELETE pod',
      ),
    }),
  },
  { weight: 1, arbitrary: fc.record({ type: fc.constant('fail'), write: fc.constant('CREATE pod') }) },
);

/**
 * What appears after the history. If the world has a colleague, it appears only between the plan and the
 * confirmation.
 */
const obstaclesArbitrary = fc.record({
  quota: sometimes(
    30,
    fc.record({
      resource: fc.constantFrom(
        'pods',
        'count/pods',
        'requests.cpu',
        'limits.memory',
        'persistentvolumeclaims',
        'requests.storage',
      ),
      /** How many more pods or claims fit. A quota can also be lower than what is used. */
      room: fc.constantFrom(-1, 0, 0, 1, 2),
    }),
  ),
  podSecurity: sometimes(10, fc.constantFrom('baseline', 'restricted')),
  policy: sometimes(35, policyArbitrary),
  missing: sometimes(
    12,
    fc.record({ kind: fc.constantFrom('ServiceAccount', 'Secret', 'ConfigMap'), isOptional: chance(25) }),
  ),
  taint: sometimes(12, fc.record({ nodes: fc.constantFrom('all', 'one', 'withLocalVolumes'), pod: index })),
  /** The range of an autoscaler, relative to the number of replicas. */
  autoscaler: sometimes(20, fc.record({ below: fc.nat(1), above: fc.nat(1) })),
});

type Generated<A> = A extends fc.Arbitrary<infer T> ? T : never;

export type Policy = Generated<typeof policyArbitrary>;
export type Scenario = Generated<typeof scenarioArbitrary> & {
  readonly obstacles: Generated<typeof obstaclesArbitrary>;
};

/**
 * The obstacles come from their own sample, so that a change of them leaves the rest of each scenario as it
 * is.
 */
export async function sampleScenarios(
  seed: number,
  count: number,
  hasRecreate: boolean,
): Promise<readonly Scenario[]> {
  const options = { numRuns: count, unbiased: true };
  const obstacles = await fc.sample(obstaclesArbitrary, { ...options, seed: seed ^ 0x5bd1e995 });
  return (await fc.sample(scenarioArbitrary, { ...options, seed }))
    .map((scenario, at) => ({ ...scenario, obstacles: obstacles[at] as Scenario['obstacles'] }))
    .map((scenario, at) => (at % 2 === 0 ? beyondAutoscaler(scenario) : scenario))
    .map((scenario, at) => (hasRecreate && at % 5 === 0 ? withRecreate(scenario) : scenario));
}

function withRecreate(scenario: Scenario): Scenario {
  const { set } = scenario;
  return set.kind === 'StatefulSet' ? { ...scenario, set: { ...set, strategy: 'Recreate' } } : scenario;
}

/**
 * Begins with scaling beyond the range of the autoscaler, if there is one. A random change hardly ever does
 * that.
 */
function beyondAutoscaler(scenario: Scenario): Scenario {
  const { set, obstacles, changes } = scenario;
  if (!obstacles.autoscaler) return scenario;
  const replicas = set.replicas + obstacles.autoscaler.above + 1;
  return { ...scenario, changes: [{ type: 'scale', replicas }, ...changes] };
}
