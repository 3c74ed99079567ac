import { isSameJson } from '../../base/json.ts';
import { isRefusal, type Risk } from '../../plans/dialog/riskTypes.ts';
import { combined, type Draft } from '../../plans/draft.worker.ts';
import { isFailing } from '../../plans/model/failingPod.ts';
import type { AnySet, PodItem, SetItem, SimulatedObject } from '../../plans/model/item.ts';
import { hasType, isClaim, isOwnedBy, nameKey, refOf, stepObject, types } from '../../plans/model/item.ts';
import { merged } from '../../plans/model/mergePatch.ts';
import { Model, volumeOf } from '../../plans/model/model.ts';
import { isTemplateClaim, offsetIn, revisionOf } from '../../plans/model/sets.ts';
import { predict } from '../../plans/preflight/predict.worker.ts';
import type { Snapshot } from '../../plans/preflight/snapshot.worker.ts';
import { trySteps } from '../../plans/preflight/trySteps.worker.ts';
import type { Rollout } from '../../plans/simulation/rollout.ts';
import type { Step } from '../../plans/steps/table.worker.ts';
import { repairSince } from '../../state/objects/repair.ts';
import { trimStatefulSet } from '../../state/objects/trim.ts';

/**
 * Adds the steps that delete what would keep a change of StatefulSets from taking effect: claims that wait
 * for a volume of the old storage class, and for each set at most one pod that keeps crashing or can't start.
 * With OrderedReady, a second pod would return only after the first is ready, which may need that peer.
 */
export async function withUnblocking(snapshot: Snapshot, draft: Draft): Promise<Draft> {
  const changes = draft.steps.filter(({ object }) => hasType(object, types.StatefulSet));
  const sets = changes.flatMap(({ object }) => snapshot.items.get(object.uid ?? '') ?? []);
  await Promise.all(sets.map(({ namespace = '' }) => snapshot.loadNamespace(namespace)));
  if (!sets.some((set) => snapshot.podsOf(set).some((pod) => isStuck(pod) || isBroken(snapshot, pod))))
    return draft;
  const { steps } = await trySteps(snapshot, draft.steps);
  const drafts = [draft];
  for (const rollout of (await predict(snapshot, steps)).healed.rollouts) {
    const change = changes.findLast(({ object }) => nameKey(object) === nameKey(rollout.set));
    if (change) drafts.push(await unblock(snapshot, rollout, steps, change));
  }
  return { ...draft, ...combined(drafts) };
}

async function unblock(
  snapshot: Snapshot,
  rollout: Rollout,
  earlier: readonly Step[],
  { type, object, group }: Step,
): Promise<Draft> {
  const { set } = rollout;
  // The UID of a new set is unknown.
  const after = type === 'recreateSet' ? { ...object, uid: undefined } : object;
  const model = new Model(snapshot);
  const own = new Set(snapshot.podsOf(set).map(({ uid }) => uid));
  const claims = claimsOfOldClass(snapshot, set).filter((claim) =>
    model.usersOf(claim).every(({ uid, isScheduled }) => own.has(uid) && !isScheduled),
  );
  const steps = claims.map((claim): Step => ({
    type: 'deleteClaim',
    extra: 'deleteClaims',
    object: stepObject(claim),
    set: refOf(set),
    group,
  }));
  // The controller re-creates the claims of the other pending pods, too.
  const users = new Set(claims.flatMap((claim) => model.usersOf(claim)).map(({ uid }) => uid));
  const outdated = awaitedPods(snapshot, rollout).filter(({ uid }) => !users.has(uid));
  const lowestBroken = outdated.filter((pod) => isBroken(snapshot, pod)).slice(0, 1);
  const [failing] = await findReplaceable(snapshot, lowestBroken, [...earlier, ...steps]);
  const replaced = podsInRange(snapshot, set).find(({ uid }) => uid === failing?.uid || users.has(uid));
  if (replaced) {
    const deletion = {
      type: 'deletePod',
      extra: 'replacePods',
      object: stepObject(replaced),
      after,
      group,
    } as const;
    steps.push(users.has(replaced.uid) ? deletion : { ...deletion, onlyIfFailing: true });
  }
  if ((await trySteps(snapshot, steps)).risks?.some(isRefusal))
    return { steps: [], risks: [{ code: 'not-unblocked', objects: steps.map(({ object }) => object) }] };
  const risks: Risk[] = claims.length > 0 ? [{ code: 'unbound-claims' }] : [];
  if (!replaced && lowestBroken.some((pod) => returnsOutdated(snapshot, rollout, pod)))
    return { steps, risks: [...risks, { code: 'returns-outdated', objects: lowestBroken }] };
  if (!replaced) return combined([{ steps, risks }, recoveryHint(snapshot, outdated, 'unblock')]);
  const blockers = outdated.filter((pod) => pod.uid !== replaced.uid && mayBeReplaced(pod));
  if (blockers.length > 0)
    risks.push({ code: 'more-blockers', pod: replaced.name, objects: blockers.map(refOf) });
  return { steps, risks };
}

/**
 * Returns the pods that a change makes outdated, if the controller waits for them to be ready before it
 * replaces them (kubernetes/kubernetes#67250).
 */
function awaitedPods(snapshot: Snapshot, { set, initial, update }: Rollout): readonly PodItem[] {
  const { podManagementPolicy, updateStrategy, partition, maxUnavailable } = trimStatefulSet(set.raw);
  if (update === initial || updateStrategy !== 'RollingUpdate') return [];
  // With Parallel, it waits only in the versions in which such pods use up maxUnavailable.
  if (podManagementPolicy === 'Parallel' && (maxUnavailable === undefined || snapshot.minorVersion >= 37))
    return [];
  return podsInRange(snapshot, set).filter(
    (pod) => offsetIn(set, pod) >= partition && revisionOf(pod) !== update,
  );
}

/**
 * Returns whether a pod would be re-created from the old revision although the set has no partition. Without
 * `rollingUpdate`, the number of pods at that revision acts as one (`newVersionedStatefulSetPod`).
 */
export function returnsOutdated(snapshot: Snapshot, { set, update }: Rollout, pod: PodItem): boolean {
  const { type, rollingUpdate } = set.raw.spec?.updateStrategy ?? {};
  // A simulated rollout has already moved on from that revision.
  const current = (snapshot.items.get(set.uid)?.raw as AnySet | undefined)?.status?.currentRevision;
  if (type !== 'RollingUpdate' || rollingUpdate || current === update) return false;
  const others = podsInRange(snapshot, set).filter(({ uid }) => uid !== pod.uid);
  return offsetIn(set, pod) < others.filter((other) => revisionOf(other) === current).length;
}

/** Returns the broken pods whose successors would get the latest revision, and can start at once. */
export async function findReplaceable(
  snapshot: Snapshot,
  pods: readonly PodItem[],
  earlier: readonly Step[] = [],
): Promise<readonly PodItem[]> {
  const broken = pods.filter((pod) => isBroken(snapshot, pod));
  if (broken.length === 0) return [];
  const deletions = broken.map((pod): Step => ({
    type: 'deletePod',
    extra: 'replacePods',
    object: stepObject(pod),
    onlyIfFailing: true,
  }));
  const { model, rollouts } = (await predict(snapshot, [...earlier, ...deletions])).expected;
  const successors = Map.groupBy(model.newPods, (pod) => model.changeOf(pod).member);
  const helps = (pod: PodItem): boolean =>
    rollouts.some((rollout) => {
      if (!isOwnedBy(pod, rollout.set)) return false;
      const [next] = successors.get(rollout.memberOf(pod)) ?? [];
      return next !== undefined && revisionOf(next) === rollout.update && !model.obstacles.has(next);
    });
  return broken.filter(helps);
}

/** Names the command that replaces the pods which run, but aren't ready. */
export function recoveryHint(
  snapshot: Snapshot,
  pods: readonly PodItem[],
  remedy: 'unblock' | 'deletePod',
): Draft {
  const mayRecover = (pod: PodItem): boolean => mayBeReplaced(pod) && !isBroken(snapshot, pod);
  return { steps: [], risks: pods.some(mayRecover) ? [{ code: 'may-recover', remedy }] : [] };
}

function mayBeReplaced(pod: PodItem): boolean {
  return isStuck(pod) && repairSince(pod.labels) === undefined;
}

function isBroken({ date }: Snapshot, { isTerminating, hasEnded, unsettled }: PodItem): boolean {
  return !isTerminating && !hasEnded && unsettled !== undefined && isFailing(unsettled, date);
}

/** Returns the pods of a StatefulSet that are in its range, in order. */
export function podsInRange(snapshot: Snapshot, set: SetItem): readonly PodItem[] {
  const pods = snapshot.podsOf(set).filter((pod) => offsetIn(set, pod) >= 0);
  return pods.sort((a, b) => offsetIn(set, a) - offsetIn(set, b));
}

/** Returns whether a pod isn't ready, and its controller doesn't replace it for that reason. */
export function isStuck({ isReady, isTerminating, hasEnded }: PodItem): boolean {
  return !isReady && !isTerminating && !hasEnded;
}

/** Returns the unbound claims whose template gets another class, except those prepared for a restore. */
function claimsOfOldClass(snapshot: Snapshot, set: SetItem): readonly SimulatedObject[] {
  const before: AnySet | undefined = snapshot.items.get(set.uid)?.raw;
  const unbound = snapshot.all.filter(
    (item) => isClaim(item) && item.namespace === set.namespace && !volumeOf(item),
  );
  // Admission adds the default class to a claim.
  const withoutClass = (spec: unknown): unknown => merged(spec, { storageClassName: null });
  return (set.raw.spec?.volumeClaimTemplates ?? []).flatMap(({ metadata: { name = '' } = {}, spec }) => {
    const old = before?.spec?.volumeClaimTemplates?.find(({ metadata }) => metadata?.name === name)?.spec;
    if (!old || old.storageClassName === spec?.storageClassName) return [];
    return unbound.filter(
      (claim) =>
        isTemplateClaim(claim.name, set, [name]) &&
        isSameJson(withoutClass(claim.raw['spec']), withoutClass(old)),
    );
  });
}
