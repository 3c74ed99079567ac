import type { V1ContainerStatus, V1Pod } from '@kubernetes/client-node';
import * as l10n from '@vscode/l10n';
import type { Json } from '../../kube/api/types.ts';
import { isRefusal, type Risk } from '../../plans/dialog/riskTypes.ts';
import { type Draft, refused } from '../../plans/draft.worker.ts';
import { type PodItem, type SetItem, stepObject, types } from '../../plans/model/item.ts';
import { Model } from '../../plans/model/model.ts';
import { controllingSet, offsetIn, revisionOf } from '../../plans/model/sets.ts';
import type { Snapshot } from '../../plans/preflight/snapshot.worker.ts';
import { trySteps } from '../../plans/preflight/trySteps.worker.ts';
import { type BeginRepairStep, readyRefusal } from '../../plans/steps/beginRepair.worker.ts';
import { isReadyForRepair } from '../../plans/steps/helpers/podContainers.ts';
import { hasOnlyStoppedImages, repairSince } from '../../state/objects/repair.ts';
import { time, trimStatefulSet } from '../../state/objects/trim.ts';
import { ephemeralName, findTarget } from '../debug/planDebug.worker.ts';
import type { OperationOf } from '../operation.ts';
import { createRollout } from '../rollout/planRollout.worker.ts';
import { repairContainerFor, repairGreeting } from './repairContainer.ts';

type Pod = Json<V1Pod>;

/** A failing init container that has run for longer (ms) may never end. */
const LONGEST_RETRY = 60_000;

/** Plans to stop a pod for repair. The draft has no steps if its repair container is ready. */
export async function planRepair(snapshot: Snapshot, operation: OperationOf<'repair'>): Promise<Draft> {
  const found = await findTarget(snapshot, operation);
  if ('refusal' in found) return refused('no-repair', found.refusal);
  const { item, pod, target } = found;

  const container = repairContainerFor(target);
  const name = ephemeralName(pod, 'repair', container);
  const terminal = { debugContainer: name, greeting: repairGreeting(pod, target) };
  if (isReadyForRepair(pod, name)) return { steps: [], ...terminal };
  const hasBegun = repairSince(item.labels) !== undefined;
  const reason = hasBegun
    ? undefined
    : (readyRefusal(pod, snapshot.date) ??
      unstoppableInit(pod, snapshot.date) ??
      comingReplacement(snapshot, item));
  if (reason !== undefined) return refused('no-repair', reason);

  const check = { name: ephemeralName(pod, 'check', container), command: ['/bin/sh', '-c', 'sleep 0'] };
  const step: BeginRepairStep = {
    type: 'beginRepair',
    extra: false,
    object: stepObject(item),
    check: { ...container, ...check },
    container: { ...container, name },
  };
  const refusal = (await trySteps(snapshot, [step])).risks?.find(isRefusal);
  if (!refusal)
    return { steps: [step], risks: [...sidecarRisks(pod), ...repairRisks(snapshot, item)], ...terminal };
  const instead = l10n.t(
    'Nothing was stopped. Without Repair Pod, set the command to sleep in the pod template, which affects all pods.',
  );
  return refused(refusal.code, hasBegun ? refusal.message : `${refusal.message} ${instead}`);
}

export async function planFinishRepair(
  snapshot: Snapshot,
  { pod }: OperationOf<'finishRepair'>,
): Promise<Draft> {
  const item = await snapshot.existing(types.Pod, pod);
  if (repairSince(item.labels) === undefined)
    return refused('no-repair', l10n.t("Pod {0} isn't stopped for repair.", item.name));
  return {
    steps: [{ type: 'endRepair', extra: false, object: stepObject(item) }],
    risks: [{ code: 'repair-terminal' }],
  };
}

/**
 * The kubelet lets an init container finish, whatever its image (`computeInitContainerActions`). One that has
 * just failed will probably end.
 */
function unstoppableInit(pod: Pod, now: number): string | undefined {
  const isRetrying = ({ state, lastState }: Json<V1ContainerStatus>): boolean =>
    Boolean(lastState?.terminated?.exitCode) && now < (time(state?.running?.startedAt) ?? 0) + LONGEST_RETRY;
  const running = pod.status?.initContainerStatuses?.find(
    (init) => init.state?.running && !isRetrying(init) && !sidecarNames(pod).includes(init.name ?? ''),
  );
  return (
    running &&
    l10n.t(
      "Init container {0} is running, and Kubernetes can't stop it. Use Open Shell, or wait until it ends.",
      running.name ?? '',
    )
  );
}

/** Finds a scale-down or rollout that would delete the stopped pod. An OrderedReady rollout would wait. */
function comingReplacement(snapshot: Snapshot, pod: PodItem): string | undefined {
  const set = controllingSet(snapshot.items, pod);
  if (!set) return undefined;
  if (set.kind === 'StatefulSet' && offsetIn(set, pod) < 0)
    return l10n.t(
      '{0} is scaling down, and would delete {1} during the repair. Scale it up first.',
      set.name,
      pod.name,
    );
  if (revisionOf(pod) === createRollout(snapshot, set).update || !replacesUnready(set, pod)) return undefined;
  return l10n.t(
    'The rollout of {0} would replace {1} during the repair. Let it finish, roll back, or delete the pod first.',
    set.name,
    pod.name,
  );
}

function replacesUnready(set: SetItem, pod: PodItem): boolean {
  if (set.raw.spec?.updateStrategy?.type === 'OnDelete') return false;
  if (set.kind === 'DaemonSet') return true;
  const { podManagementPolicy, partition } = trimStatefulSet(set.raw);
  return podManagementPolicy === 'Parallel' && offsetIn(set, pod) >= partition;
}

function sidecarNames({ spec: { initContainers = [] } = {} }: Pod): readonly string[] {
  return initContainers
    .filter(({ restartPolicy }) => restartPolicy === 'Always')
    .map(({ name = '' }) => name);
}

/** The kubelet stops sidecars last only when it ends the whole pod. */
function* sidecarRisks(pod: Pod): Iterable<Risk> {
  const names = sidecarNames(pod);
  if (names.length > 0 && !hasOnlyStoppedImages(pod)) yield { code: 'sidecar-order', names };
}

function* repairRisks(snapshot: Snapshot, pod: PodItem): Iterable<Risk> {
  const model = new Model(snapshot);
  const users = model.claimsOf(pod).flatMap((claim) => model.usersOf(claim));
  const others = [...new Set(users)].filter(({ uid, hasEnded }) => uid !== pod.uid && !hasEnded);
  if (others.length > 0) yield { code: 'other-writers', objects: others };
  const { node = '' } = pod;
  yield { code: 'repair', pod: pod.name, node, isCordoned: snapshot.nodes.get(node)?.unschedulable };
}
