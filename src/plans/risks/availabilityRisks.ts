import { detectRole } from '../../domain/podLabels.ts';
import { votingSystem } from '../../systems/members.ts';
import type { Risk } from '../dialog/riskTypes.ts';
import { isCovered, requiredPods } from '../model/budgets.ts';
import {
  controllerOf,
  hasType,
  isPod,
  isSet,
  type PodItem,
  type SetItem,
  type SimulatedObject,
  types,
} from '../model/item.ts';
import type { Model } from '../model/model.ts';
import { stepObjects } from '../model/refs.ts';
import { offsetIn, revisionOf } from '../model/sets.ts';
import { readyPods } from '../simulation/availability.ts';
import { isDeletion } from './futures.ts';
import type { Forecast } from './prediction.ts';

// Which pods stop serving, and whether enough stay.

/**
 * Finds the deleted pods that return only after another deleted pod is ready again. The simulation assumes
 * that it will be, but many systems need their peers for that.
 */
export function* orderedReturns({ steps, rollouts, effects }: Forecast): Iterable<Risk> {
  const deleted = new Set(stepObjects(steps, 'deletePod').map(({ uid }) => uid));
  const returning = new Set(effects.filter(({ action }) => action === 'recreate').map(({ uid }) => uid));
  for (const { set, initialPods } of rollouts) {
    if (set.kind !== 'StatefulSet' || set.raw.spec?.podManagementPolicy === 'Parallel') continue;
    const [first, ...later] = initialPods
      .filter(({ uid }) => deleted.has(uid) && returning.has(uid))
      .sort((a, b) => offsetIn(set, a) - offsetIn(set, b));
    if (first && later.length > 0) yield { code: 'ordered-return', first: first.name, objects: later };
  }
}

export function* readiness({ availability, rollouts, model, steps }: Forecast): Iterable<Risk> {
  const takesTurns = steps.some(({ type }) => type === 'evictPod');
  for (const { set, pods } of rollouts) {
    const { now = 0, fewest: ready = 0 } = availability.find((entry) => entry.set.uid === set.uid) ?? {};
    if (ready >= now) continue;
    const members = model.original(set)?.raw.spec?.replicas ?? 0;
    if (ready > 0) {
      yield* lostMajority(model, set, { ready, members }, takesTurns);
      continue;
    }
    const isTemporary = pods.some(({ isReady }) => isReady);
    if (takesTurns && isTemporary && isSpareArbiter(model, set)) continue;
    const { kind, name, namespace } = set;
    const isQuorum = members > 1 && votingSystemOf(set) !== undefined;
    yield { code: 'no-ready-pod', kind, set: name, namespace, isTemporary, isQuorum };
  }
}

function* lostMajority(
  model: Model,
  set: SetItem,
  { ready, members }: Record<'ready' | 'members', number>,
  takesTurns: boolean,
): Iterable<Risk> {
  if (ready * 2 > members || votingSystemOf(set) === undefined) return;
  const peers = readyPeers(model, set, takesTurns ? ready : undefined).map(({ name }) => name);
  const code = peers.length > 0 && ready * 2 === members ? 'half-ready' : 'majority';
  yield { code, set: set.name, namespace: set.namespace, ready, members, peers };
}

function votingSystemOf({ raw }: SetItem): string | undefined {
  return votingSystem(raw.spec?.template?.spec?.containers);
}

/**
 * Returns the voting peers that keep a ready pod. If the members take turns, that must only hold while the
 * set has its `fewest` pods.
 */
function readyPeers(model: Model, set: SetItem, fewest: number | undefined): readonly SetItem[] {
  return votingPeers(model, set).filter((other) => {
    const counted = fewest === undefined ? [other.uid] : [other.uid, set.uid];
    return readyPods(model, (pod) => counted.includes(controllerOf(pod)?.uid ?? '')).fewest > (fewest ?? 0);
  });
}

/** No client needs a single voter without a volume, while the others have the majority. */
function isSpareArbiter(model: Model, set: SetItem): boolean {
  if (set.raw.spec?.replicas !== 1 || set.raw.spec.volumeClaimTemplates?.length) return false;
  const sets = [set, ...votingPeers(model, set)];
  const members = sets.reduce((sum, { raw }) => sum + (raw.spec?.replicas ?? 1), 0);
  const { fewest } = readyPods(model, (pod) => sets.some(({ uid }) => uid === controllerOf(pod)?.uid));
  return fewest * 2 > members;
}

/** Returns the other sets that may vote with this one, such as an arbiter. */
export function votingPeers(model: Model, set: SetItem): readonly SetItem[] {
  if (votingSystemOf(set) === undefined) return [];
  const instanceOf = ({ labels }: SetItem) => labels['app.kubernetes.io/instance'];
  // A peer's name must appear in the set's spec, unless the member list can be elsewhere: in MongoDB's
  // data, or in the configuration files of a release.
  const mayBeMember = ({ name }: SetItem) =>
    votingSystemOf(set) === 'mongodb' || instanceOf(set) || JSON.stringify(set.raw.spec).includes(`${name}-`);
  return model.sets
    .filter((other) => other.uid !== set.uid && other.namespace === set.namespace && mayBeMember(other))
    .filter(
      (other) => instanceOf(other) === instanceOf(set) && votingSystemOf(other) === votingSystemOf(set),
    );
}

/** Follows `getExpectedPodCount` in pkg/controller/disruption. */
export function* budgets({ model, steps }: Forecast): Iterable<Risk> {
  const { pods } = model;
  for (const budget of model.items.values()) {
    if (!hasType(budget, types.Budget) || budget.isTerminating) continue;
    const isSelected = (pod: PodItem): boolean => isCovered(pod, budget);
    // Controllers work in parallel, so add up each workload's lowest number of ready pods. Pods that are
    // replaced one at a time count as a single group.
    const isOneAtATime = steps.every(({ type }) => type === 'replacePod');
    const groupOf = (pod: PodItem): string | undefined => (isOneAtATime ? '' : controllerOf(pod)?.uid);
    const all = [...model.state.items.values(), ...pods].filter(isPod).filter(isSelected);
    let [now, fewest] = [0, 0];
    for (const group of new Set(all.map(groupOf))) {
      const ready = readyPods(model, (pod) => isSelected(pod) && groupOf(pod) === group);
      now += ready.now;
      fewest += ready.fewest;
    }
    const needed = requiredPods(budget, expectedPods(model, all));
    if (fewest >= now || fewest >= needed) continue;
    yield { code: 'budget', budget: budget.name, needed, ready: fewest };
  }
}

/** Counts the pods that should exist after the change, including those that the server rejects. */
function expectedPods(model: Model, pods: readonly PodItem[]): number {
  let count = 0;
  for (const [uid, own] of Map.groupBy(pods, (pod) => controllerOf(model.find(pod) ?? pod)?.uid)) {
    const set = model.items.get(uid ?? '');
    const remaining = new Set(own.flatMap((pod) => model.find(pod) ?? []));
    count += set && isSet(set) ? (set.raw.spec?.replicas ?? remaining.size) : remaining.size;
  }
  return count;
}

export function* primaries({ model, steps, rollouts }: Forecast): Iterable<Risk> {
  if (isDeletion({ steps })) return;
  const templates = new Map(
    rollouts.flatMap((rollout) =>
      rollout.initialPods.map((pod) => [pod.uid, rollout.templateOf(revisionOf(pod)) ?? rollout.template]),
    ),
  );
  const isPrimary = ({ uid, labels }: SimulatedObject) =>
    detectRole(labels, templates.get(uid)?.metadata?.labels) === 'primary';
  const pods = model.deleted().filter(isPod).filter(isPrimary);
  if (pods.length > 0) yield { code: 'primary', objects: pods };
}

/** Finds the nodes that lose a working DaemonSet pod for good, for example because of a newer taint. */
export function* vacatedNodes({ model, rollouts }: Forecast): Iterable<Risk> {
  for (const { set, initialPods, pods, uncreated } of rollouts) {
    if (set.kind !== 'DaemonSet' || set.isTerminating) continue;
    const wanted = new Set([...pods.map(({ node }) => node), ...uncreated.keys()]);
    const vacated = initialPods.filter((pod) => model.wasServing(pod) && !wanted.has(pod.node));
    const nodes = [...new Set(vacated.map(({ node = '' }) => node))];
    if (nodes.length > 0) yield { code: 'excluded', set: set.name, nodes };
  }
}
