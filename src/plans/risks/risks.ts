import * as l10n from '@vscode/l10n';
import type { V1HorizontalPodAutoscaler, V1PodDisruptionBudget } from '@kubernetes/client-node';
import type { Json } from '../../kube/api/types.ts';
import { referencesOf } from '../../state/needs/references.ts';
import { repairSince } from '../../state/objects/repair.ts';
import { roleOf } from '../../state/objects/managers.ts';
import { isVoter } from '../../systems/members.ts';
import { serverOf } from '../../systems/server.ts';
import { changeText, namesText, objectLabel, objectsText } from '../model/changeText.ts';
import { riskLevels, type Effect, type Risk } from '../model/consequences.ts';
import { parseOrdinal } from '../../domain/names.ts';
import { exceededQuotas, mutationRisks } from './admissionRisks.ts';
import { obstacleRisks, uncheckedPods } from '../simulation/blockedPods.ts';
import { contestedPort, isPlacementChange } from '../simulation/daemonSetController.ts';
import { hasLostVolume, hasUnknownContents, readyPods } from '../simulation/effects.ts';
import {
  controllerOf,
  hasType,
  isClaim,
  isPod,
  isSet,
  refOf,
  revisionOf,
  scaled,
  selects,
  types,
  type Item,
  type PodItem,
  type SetItem,
} from '../model/item.ts';
import { claimsAtRisk, prunedSets } from './threats/claimThreats.ts';
import { containerFiles, emptyDirs, hostPaths, lostResizes } from './localDataRisks.ts';
import { shiftedOrdinals, unmountedVolumes } from './unmountRisks.ts';
import { lostEndpoints, objectsInUse, preemptions } from './neighborRisks.ts';
import { networkRisks } from './networkRisks.ts';
import type { Prediction } from './prediction.ts';
import { managerRisks } from './managerRisks.ts';
import { memberRisks } from './memberRisks.ts';
import { isUnchecked, volumeOf, type Blocker, type Model } from '../model/model.ts';
import type { Rollout } from '../simulation/rollout.ts';
import { lacksClaims, MAX_REPLICAS } from '../simulation/statefulSetController.ts';

/** To add a risk to every plan, dialog and `cli plan`, add a function here. */
const checks: readonly ((prediction: Prediction) => Iterable<Risk>)[] = [
  claimsInUse,
  exceededQuotas,
  dataLoss,
  claimsAtRisk,
  releasedVolumes,
  retention,
  terminatingClaims,
  endedRepairs,
  unmountedVolumes,
  shiftedOrdinals,
  emptyDirs,
  containerFiles,
  hostPaths,
  forcedDeletion,
  prunedSets,
  networkRisks,
  obstacleRisks,
  readiness,
  vacatedNodes,
  mutationRisks,
  memberRisks,
  budgets,
  primaries,
  newClaimTemplates,
  takenNames,
  hostPorts,
  objectsInUse,
  lostEndpoints,
  preemptions,
  lostResizes,
  delays,
  pendingRevisions,
  runningRollouts,
  outdatedPods,
  staleEnvironment,
  managerRisks,
  autoscalers,
  uncheckedPods,
  unchecked,
];

/** Returns the risks of a change together with `more`, the most serious first. */
export function risksOf(prediction: Prediction, more: readonly Risk[]): readonly Risk[] {
  return [...checks.flatMap((check) => [...check(prediction)]), ...more].sort(
    (a, b) => riskLevels.indexOf(a.level) - riskLevels.indexOf(b.level),
  );
}

const risk = (level: Risk['level'], code: string, message: string): Risk => ({ code, level, message });

const withHeadline = (headline: string, one: Risk): Risk => ({ ...one, headline });

/** Returns the objects that exist now, and that the change deletes or re-creates. */
function deleted(model: Model): readonly Item[] {
  return [...model.fates].flatMap(([item, { isDeleted, isCreated }]) =>
    isDeleted && !isCreated ? item : [],
  );
}

function* claimsInUse({ operation, model, claimUsers }: Prediction): Iterable<Risk> {
  if (operation.type !== 'delete') return;
  const leaving = new Set(deleted(model).map(({ uid }) => uid));
  for (const claim of deleted(model).filter(isClaim)) {
    if (model.fates.get(claim)?.cause === 'terminating') continue;
    const users = [
      ...model.usersOf(claim).filter(({ isTerminating }) => !isTerminating),
      ...claimUsers.filter(
        ({ uid, namespace, claims }) =>
          namespace === claim.namespace && claims.includes(claim.name) && !leaving.has(uid),
      ),
    ];
    for (const { kind, name, uid } of users) {
      const message = l10n.t(
        '{0} {1} uses volume claim {2}. Keep the claim, or first change or delete the pod or workload that uses it.',
        kind,
        name,
        `${claim.namespace}/${claim.name}`,
      );
      yield { ...risk('refusal', 'claim-in-use', message), objects: [{ apiVersion: '', kind, name, uid }] };
    }
    if (isUnchecked(model.state, types.Pod, claim.namespace)) {
      const message = l10n.t(
        "Can't check whether a pod uses volume claim {0}: no permission to list pods.",
        claim.name,
      );
      yield risk('refusal', 'claim-in-use', message);
    }
  }
}

function* dataLoss({ effects, model, rollouts }: Prediction): Iterable<Risk> {
  const lost = effects.filter(({ losesData, cause }) => losesData && cause !== 'reclaim');
  const ephemeral = new Set([...model.fates.keys()].filter(isPod).flatMap((pod) => pod.ephemeralClaims));
  const groups = Map.groupBy(lost, (effect) => {
    if (!isClaim(effect)) return effect.kind;
    if (effect.cause === 'terminating') return 'terminating';
    return ephemeral.has(effect.name) ? 'ephemeral' : 'claims';
  });
  for (const [group, all] of groups)
    yield withHeadline(
      l10n.t('Data will be lost.'),
      risk('data', 'data-loss', lossText(group, all.length, objectsText(all))),
    );
  for (const item of deleted(model).filter((one) => hasUnknownContents(model.state, one))) {
    const message = l10n.t(
      "Data loss is possible: couldn't check what is deleted along with {0}.",
      objectLabel(item),
    );
    yield risk('data', 'data-loss', message);
  }
  for (const { set } of rollouts) {
    const shrinks = model.fates
      .get(set)
      ?.changes?.some((c) => c.path === 'spec.replicas' && Number(c.to) < Number(c.from));
    const isBlind = isUnchecked(model.state, types.Pod, set.namespace);
    if (shrinks && isBlind && set.raw.spec?.persistentVolumeClaimRetentionPolicy?.whenScaled === 'Delete')
      yield risk(
        'data',
        'data-loss',
        l10n.t('Data loss: {0} deletes the claims of the pods that it removes.', set.name),
      );
  }
}

function lossText(group: string, count: number, names: string): string {
  const isOne = count === 1;
  switch (group) {
    case 'terminating':
      return isOne
        ? l10n.t(
            'Data loss: volume claim {0} is being deleted, and its data goes with its pod. A new pod starts with an empty volume.',
            names,
          )
        : l10n.t(
            'Data loss: {0} volume claims are being deleted, and their data goes with their pods: {1}. New pods start with empty volumes.',
            count,
            names,
          );
    case 'ephemeral':
      return isOne
        ? l10n.t('Data loss: ephemeral volume {0} is deleted with its pod.', names)
        : l10n.t('Data loss: {0} ephemeral volumes are deleted with their pods: {1}.', count, names);
    case 'claims':
      return isOne
        ? l10n.t('Data loss: volume claim {0} will be deleted with its data.', names)
        : l10n.t('Data loss: {0} volume claims will be deleted with their data: {1}.', count, names);
    default:
      return isOne
        ? l10n.t('Data loss: {0} {1} will be deleted.', group, names)
        : l10n.t('Data loss: {0} objects of the kind {1} will be deleted: {2}.', count, group, names);
  }
}

function* releasedVolumes({ effects, model }: Prediction): Iterable<Risk> {
  const all = effects.filter(
    (effect) =>
      isClaim(effect) &&
      effect.action === 'delete' &&
      !effect.losesData &&
      volumeOf(model.state.items.get(effect.uid ?? '')),
  );
  const { lost = [], claims = [] } = Object.groupBy(all, ({ uid = '' }) =>
    hasLostVolume(model.state, model.state.items.get(uid)) ? 'lost' : 'claims',
  );
  if (lost.length > 0) {
    const message = l10n.t(
      'Volume claims will be deleted: {0}. Their PersistentVolumes are already gone, so no disk is deleted.',
      objectsText(lost),
    );
    yield withHeadline(l10n.t('Volume claims will be deleted.'), risk('data', 'volume-gone', message));
  }
  if (claims.length === 0) return;
  const message = l10n.t(
    "Volume claims will be deleted: {0}. Their data stays in released PersistentVolumes (reclaim policy Retain), which new pods won't use: {1}.",
    objectsText(claims),
    namesText(
      claims.flatMap(({ uid = '' }) => volumeOf(model.state.items.get(uid)) ?? []),
      3,
    ),
  );
  yield withHeadline(l10n.t("New pods won't get the old data."), risk('data', 'volume-released', message));
}

/** Finds policies that now delete data, even if nothing is deleted yet. */
function* retention({ effects, model, rollouts }: Prediction): Iterable<Risk> {
  const created = rollouts.flatMap(({ set, initialPods }) => {
    if (!model.fates.get(set)?.isCreated || initialPods.length === 0) return [];
    const policy = Object.entries(set.raw.spec?.persistentVolumeClaimRetentionPolicy ?? {});
    return { ...set, changes: policy.map(([path, to]) => ({ path, to })) };
  });
  for (const object of [...effects, ...created]) {
    const label = `${object.kind} ${object.name}`;
    for (const { path, to } of object.changes ?? []) {
      if (to !== 'Delete' && to !== 'Recycle') continue;
      const message = {
        whenScaled: l10n.t(
          '{0} gets whenScaled: Delete. Scaling it down will then delete volume claims and their data.',
          label,
        ),
        whenDeleted: l10n.t(
          '{0} gets whenDeleted: Delete. Deleting it will then delete its volume claims and their data.',
          label,
        ),
        persistentVolumeReclaimPolicy: l10n.t(
          '{0} gets the reclaim policy {1}. Its data will then be deleted as soon as its claim is gone.',
          label,
          to,
        ),
      }[path.slice(path.lastIndexOf('.') + 1)];
      if (typeof message === 'string')
        yield withHeadline(l10n.t('Data will no longer be retained.'), risk('data', 'retention', message));
    }
  }
}

/** Finds the claims that are being deleted, but that other pods still keep. */
function* terminatingClaims({ model }: Prediction): Iterable<Risk> {
  const all = deleted(model);
  const claims = new Set([
    ...all.filter(isPod).flatMap((pod) => model.claimsOf(pod)),
    ...all.filter(isClaim),
  ]);
  for (const claim of claims) {
    if (!claim.isTerminating || !model.items.has(claim.uid)) continue;
    const message = l10n.t(
      "Volume claim {0} stays Terminating while these pods use it: {1}. New pods can't use it, and it disappears with the last of these pods.",
      claim.name,
      objectsText(model.usersOf(claim).filter(({ isScheduled }) => isScheduled)),
    );
    yield withHeadline(
      l10n.t('A volume claim is being deleted.'),
      risk('data', 'claim-terminating', message),
    );
  }
}

function* forcedDeletion({ steps, model }: Prediction): Iterable<Risk> {
  const pods = steps
    .flatMap(
      (step) =>
        (step.type === 'deletePod' && step.force && model.state.items.get(step.object.uid ?? '')) || [],
    )
    .filter(isPod)
    .filter(({ isScheduled }) => isScheduled);
  if (pods.length === 0) return;
  const message = pods.every(({ owners }) => owners.some(({ kind }) => kind === 'DaemonSet'))
    ? l10n.t('The old containers may keep running alongside the new ones.')
    : l10n.t(
        'If the old containers are still running, two pods with the same name may write to one volume and damage its data.',
      );
  yield withHeadline(
    l10n.t('Old containers may keep running and damage data.'),
    risk('data', 'forced', message),
  );
  const { nodes } = model.state;
  for (const name of new Set(pods.map(({ node = '' }) => node))) {
    if (!nodes.has(name))
      yield risk(
        'data',
        'node-unknown',
        l10n.t("Couldn't read node {0}. Make sure that it is shut down.", name),
      );
    else if (!nodes.get(name))
      yield risk(
        'data',
        'node-gone',
        l10n.t('Node {0} no longer exists. Make sure that its machine is shut down.', name),
      );
    else if (model.hasFailed(name))
      yield risk(
        'data',
        'node-not-ready',
        l10n.t('Node {0} is not ready. Make sure that it is shut down, not just disconnected.', name),
      );
    else
      yield risk(
        'data',
        'node-ready',
        l10n.t('Node {0} is ready, so its pods can be deleted normally.', name),
      );
  }
}

function* readiness({ availability, rollouts, model }: Prediction): Iterable<Risk> {
  for (const { set, now, fewest } of availability) {
    if (fewest >= now) continue;
    const label = `${set.kind} ${set.name}`;
    const rollout = rollouts.find((one) => one.set.uid === set.uid);
    const members =
      (model.state.items.get(set.uid ?? '')?.raw['spec'] as { replicas?: number }).replicas ?? 0;
    if (fewest === 0) {
      const message = rollout?.pods.some(({ isReady }) => isReady)
        ? l10n.t('{0} will have no ready pod until a new one has started.', label)
        : l10n.t('{0} will have no ready pod.', label);
      yield withHeadline(
        l10n.t('No pod of {0} will be ready.', set.name),
        risk('availability', 'no-ready-pod', message),
      );
    } else if (rollout && fewest * 2 <= members && needsQuorum(rollout)) {
      const message = l10n.t(
        '{0} will lose its quorum: {1} of {2} ready pods is not a majority.',
        label,
        fewest,
        members,
      );
      yield withHeadline(
        l10n.t('{0} will lose its quorum.', set.name),
        risk('availability', 'majority', message),
      );
    }
  }
}

function needsQuorum({ template }: Rollout): boolean {
  return (template.spec?.containers ?? []).flatMap((container) => serverOf(container) ?? []).some(isVoter);
}

/** Follows `getExpectedPodCount` in pkg/controller/disruption. */
function* budgets({ model, operation, steps }: Prediction): Iterable<Risk> {
  const pods = [...model.items.values()].filter(isPod);
  for (const budget of model.items.values()) {
    if (!hasType(budget, types.Budget) || budget.isTerminating) continue;
    const { spec = {}, status = {} } = budget.raw as Json<V1PodDisruptionBudget>;
    const isSelected = (pod: PodItem): boolean =>
      pod.namespace === budget.namespace && selects(spec.selector, pod);
    // Controllers work at the same time, so the worst moments of their workloads can coincide.
    const isInTurn = steps.every(({ type }) => type === 'replacePod');
    const groupOf = (pod: PodItem): string | undefined => (isInTurn ? '' : controllerOf(pod)?.uid);
    const all = [...model.state.items.values(), ...pods].filter(isPod).filter(isSelected);
    let [now, fewest] = [0, 0];
    for (const group of new Set(all.map(groupOf))) {
      const ready = readyPods(model, (pod) => isSelected(pod) && groupOf(pod) === group);
      [now, fewest] = [now + ready.now, fewest + ready.fewest];
    }
    // A drain doesn't change the number of replicas, but the simulation re-creates only the pods of sets.
    const expected = Math.max(
      expectedPods(model, all),
      operation.type === 'drain' ? (status.expectedPods ?? 0) : 0,
    );
    const { minAvailable = 0, maxUnavailable } = spec;
    const needed =
      maxUnavailable === undefined
        ? scaled(minAvailable, expected)
        : expected - scaled(maxUnavailable, expected);
    if (fewest >= now || fewest >= needed) continue;
    const message =
      operation.type === 'drain'
        ? l10n.t(
            'PodDisruptionBudget {0} delays or blocks the drain. Ready pods: {1} required, {2} on other nodes.',
            budget.name,
            needed,
            fewest,
          )
        : l10n.t(
            'PodDisruptionBudget {0} will be violated. Ready pods: {1} required, {2} left.',
            budget.name,
            needed,
            fewest,
          );
    yield risk('availability', 'budget', message);
  }
}

/** Counts the pods that should exist after the change. A StatefulSet counts with its replicas, even if the server rejects some pods. */
function expectedPods(model: Model, pods: readonly PodItem[]): number {
  let count = 0;
  for (const [uid, own] of Map.groupBy(pods, (pod) => controllerOf(model.find(pod) ?? pod)?.uid)) {
    const set = model.items.get(uid ?? '');
    const remaining = new Set(own.flatMap((pod) => model.find(pod) ?? []));
    count += set && isSet(set) ? (set.raw.spec?.replicas ?? remaining.size) : remaining.size;
  }
  return count;
}

function* endedRepairs({ model, operation }: Prediction): Iterable<Risk> {
  const meant =
    operation.type === 'repair' || operation.type === 'finishRepair' ? operation.pod.name : undefined;
  const pods = deleted(model).filter(
    (item) => isPod(item) && repairSince(item.labels) !== undefined && item.name !== meant,
  );
  if (pods.length === 0) return;
  const message = l10n.t(
    'Stopped for repair: {0}. A new pod can start on half-repaired data. Use Finish Repair first.',
    objectsText(pods),
  );
  yield withHeadline(l10n.t('This ends a repair.'), risk('data', 'ends-repair', message));
}

function* primaries({ model, operation, rollouts }: Prediction): Iterable<Risk> {
  if (operation.type === 'delete') return;
  const templates = new Map(
    rollouts.flatMap((rollout) =>
      rollout.initialPods.map((pod) => [pod.uid, rollout.templateOf(revisionOf(pod)) ?? rollout.template]),
    ),
  );
  const pods = deleted(model).filter(
    (item) => isPod(item) && roleOf(item.labels, templates.get(item.uid)?.metadata?.labels) === 'primary',
  );
  if (pods.length === 0) return;
  yield risk(
    'availability',
    'primary',
    l10n.t('The primary is affected: {0}. Writes can fail until there is a new one.', objectsText(pods)),
  );
}

/** Finds the pods that have the name of an ordinal but belong to no set, for example after their labels were changed. */
function* takenNames({ model, rollouts }: Prediction): Iterable<Risk> {
  for (const { set } of rollouts.filter(({ set }) => set.kind === 'StatefulSet' && !set.isTerminating)) {
    const { replicas = 1, ordinals: { start = 0 } = {} } = set.raw.spec ?? {};
    const pods = [...model.items.values()].filter((item) => {
      if (!isPod(item) || item.namespace !== set.namespace || controllerOf(item)?.uid === set.uid)
        return false;
      const offset = (parseOrdinal(set.name, item.name) ?? -1) - start;
      return offset >= 0 && offset < replicas;
    });
    if (pods.length === 0) continue;
    const message = l10n.t(
      "{0} makes no progress, because these pods have its names but don't belong to it: {1}. Restore their labels or delete them.",
      set.name,
      objectsText(pods),
    );
    yield withHeadline(
      l10n.t("{0} can't create some of its pods.", set.name),
      risk('availability', 'name-taken', message),
    );
  }
}

/** Finds the nodes that lose a working pod of a DaemonSet for good, for example because they were tainted after it had started. */
function* vacatedNodes({ model, rollouts }: Prediction): Iterable<Risk> {
  for (const { set, initialPods, pods, uncreated } of rollouts) {
    if (set.kind !== 'DaemonSet' || set.isTerminating) continue;
    const wanted = new Set([...pods.map(({ node }) => node), ...uncreated.keys()]);
    const vacated = initialPods.filter((pod) => model.wasServing(pod) && !wanted.has(pod.node));
    if (vacated.length === 0) continue;
    const nodes = namesText([...new Set(vacated.map(({ node = '' }) => node))], 3);
    const headline = l10n.t("{0} won't come back on {1}.", set.name, nodes);
    const reason = l10n.t('Taints, or its node selector or affinity, exclude it there.');
    yield withHeadline(headline, risk('availability', 'excluded', `${headline} ${reason}`));
  }
}

function* hostPorts({ rollouts }: Prediction): Iterable<Risk> {
  for (const rollout of rollouts) {
    const port = rollout.pods.map((pod) => contestedPort(rollout, pod)).find(Boolean);
    if (port === undefined) continue;
    const message = l10n.t(
      "The new pods of {0} can't start, because the old ones use host port {1}. Set maxSurge to 0 and maxUnavailable to 1.",
      rollout.set.name,
      port,
    );
    yield risk('availability', 'host-port', message);
  }
}

function* newClaimTemplates({ rollouts }: Prediction): Iterable<Risk> {
  for (const rollout of rollouts) {
    const pods = rollout.pods.filter((pod) => lacksClaims(rollout, pod));
    if (pods.length === 0) continue;
    const message = l10n.t(
      "Running pods can't get a new volume, so {0} makes no progress until you delete these pods, the lowest ordinal first: {1}.",
      rollout.set.name,
      objectsText(pods),
    );
    yield risk('availability', 'claim-template', message);
  }
}

/** Returns whether the change deletes a pod right away, but its successor is delayed. */
function delaysSuccessor({ model, effects, steps }: Prediction): boolean {
  const named = steps.flatMap(({ type, object }) => (type === 'deletePod' ? object.uid : []));
  const prompt = deleted(model).flatMap((item) => (model.fates.get(item)?.isDelayed ? [] : item.uid));
  const uids = new Set([...named, ...prompt]);
  return effects.some(({ action, uid, isDelayed }) => action === 'recreate' && isDelayed && uids.has(uid));
}

function* delays(prediction: Prediction): Iterable<Risk> {
  const { model, effects } = prediction;
  if (!effects.some(({ isDelayed }) => isDelayed)) return;
  const blockers = [...model.blockers.values()];
  const namesOf = (type: Blocker['type']): string =>
    namesText(blockers.flatMap((one) => (one.type === type ? one.name : [])));
  if (namesOf('node')) {
    const message = l10n.t("The change can't finish while these nodes aren't ready: {0}.", namesOf('node'));
    const waiting = risk('availability', 'waits-for-node', message);
    yield delaysSuccessor(prediction)
      ? withHeadline(l10n.t("A pod won't come back while a node isn't ready."), waiting)
      : waiting;
  }
  if (namesOf('pod'))
    yield risk(
      'availability',
      'waits-for-pod',
      l10n.t("The change can't finish while these pods aren't ready: {0}.", namesOf('pod')),
    );
  const finalizers = blockers.filter((one) => one.type === 'finalizer');
  for (const [name, held] of Map.groupBy(finalizers, (one) => one.name)) {
    const message = l10n.t(
      'Finalizer {0} keeps {1} Terminating, even after a forced deletion, until its controller has cleaned up. That may delete more than is listed here.',
      name,
      objectsText(held.map(({ object }) => object)),
    );
    yield risk('availability', 'finalizer', message);
  }
}

/** Finds the pods that get a template which was already waiting for them. */
function* pendingRevisions({ operation, rollouts, effects }: Prediction): Iterable<Risk> {
  if (operation.type === 'rollBack') return;
  const outdated = new Set(
    rollouts.flatMap(({ initial, initialPods }) =>
      initialPods.flatMap((pod) =>
        operation.type === 'resume' || revisionOf(pod) !== initial ? pod.uid : [],
      ),
    ),
  );
  const updated = effects.flatMap(({ changes = [], ...pod }) => {
    const text = changeText(changes.filter(({ path }) => !path.endsWith('/restartedAt')));
    return outdated.has(pod.uid ?? '') && text ? { pod, text } : [];
  });
  for (const [text, all] of Map.groupBy(updated, (one) => one.text)) {
    const message = l10n.t(
      '{0} will be updated to another revision: {1}.',
      objectsText(all.map(({ pod }) => pod)),
      text,
    );
    yield risk('availability', 'revision', message);
  }
}

/** Finds the pods that are updated with or without this change. */
function* runningRollouts({ operation, effects, model }: Prediction): Iterable<Risk> {
  if (operation.type !== 'deletePods' && operation.type !== 'scale') return;
  const updated = new Set(
    effects.flatMap(({ action, uid, changes = [] }) =>
      action === 'recreate' && changes.length > 0 ? uid : [],
    ),
  );
  const pods = deleted(model).filter(
    (pod) => updated.has(pod.uid) && model.fates.get(pod)?.cause === 'controller',
  );
  for (const set of new Set(pods.flatMap((pod) => model.items.get(controllerOf(pod)?.uid ?? '') ?? []))) {
    const message = l10n.t('A rollout of {0} is in progress. The plan includes the rest of it.', set.name);
    yield risk('other', 'in-progress', message);
  }
}

/** Finds the pods that a new template or a new partition leaves as they are. */
function* outdatedPods({ rollouts, model }: Prediction): Iterable<Risk> {
  for (const { set, pods, update, initial } of rollouts) {
    const outdated = pods.filter((pod) => revisionOf(pod) !== update);
    if (update === initial || outdated.length === 0 || set.isTerminating) continue;
    const { type, rollingUpdate } = set.raw.spec?.updateStrategy ?? {};
    if (type === 'OnDelete')
      yield risk(
        'other',
        'not-updated',
        l10n.t(
          'The update strategy of {0} is OnDelete: each pod is updated only after you delete it.',
          set.name,
        ),
      );
    else if (rollingUpdate?.partition && !model.fates.get(set)?.isCreated)
      yield risk(
        'other',
        'not-updated',
        l10n.t("{0} won't be updated: the partition is {1}.", objectsText(outdated), rollingUpdate.partition),
      );
  }
}

/** The kubelet reads variables and mounts with a `subPath` only when a container starts. */
function* staleEnvironment({ effects, model }: Prediction): Iterable<Risk> {
  for (const { kind, namespace, name, changes = [], action } of effects) {
    const keys = changes.flatMap(({ path }) => /^(?:data|binaryData)\.(.+)$/.exec(path)?.[1] ?? []);
    if (action !== 'update' || keys.length === 0 || !['ConfigMap', 'Secret'].includes(kind)) continue;
    const sets = [...model.items.values()].filter(isSet).filter((set) => {
      const isOld = (pod: Item): boolean => isPod(pod) && !model.fates.has(pod);
      return (
        set.namespace === namespace &&
        readsAtStart(set, { kind, name, keys }) &&
        model.dependentsOf(set).some(isOld)
      );
    });
    if (sets.length === 0) continue;
    const message = l10n.t(
      'The pods of {0} keep the old values of {1} {2} until you restart them.',
      objectsText(sets),
      kind,
      name,
    );
    yield { ...risk('other', 'stale-environment', message), objects: sets.map(refOf) };
  }
}

function readsAtStart(
  { raw }: SetItem,
  { kind, name, keys }: { kind: string; name: string; keys: readonly string[] },
): boolean {
  return referencesOf(raw.spec?.template?.spec)
    .filter((reference) => reference.isReadOnce && reference.kind === kind && reference.name === name)
    .some(({ key }) => key === undefined || keys.includes(key));
}

function* autoscalers({ effects, model }: Prediction): Iterable<Risk> {
  const scaledSets = effects.filter(({ changes }) => changes?.some(({ path }) => path === 'spec.replicas'));
  for (const autoscaler of [...model.items.values()].filter((item) => hasType(item, types.Autoscaler))) {
    const target = (autoscaler.raw as Json<V1HorizontalPodAutoscaler>).spec?.scaleTargetRef;
    const isTarget = ({ kind, namespace, name }: Effect): boolean =>
      namespace === autoscaler.namespace && kind === target?.kind && name === target.name;
    if (!scaledSets.some(isTarget)) continue;
    const message = autoscaler.owners.some(({ kind }) => kind === 'ScaledObject')
      ? l10n.t(
          'KEDA may revert this change with HorizontalPodAutoscaler {0}. Change or pause its ScaledObject instead.',
          autoscaler.name,
        )
      : l10n.t(
          'HorizontalPodAutoscaler {0} may revert this change. Change its minReplicas or maxReplicas instead.',
          autoscaler.name,
        );
    yield risk('other', 'autoscaler', message);
  }
}

function* unchecked({ model, effects, rollouts }: Prediction): Iterable<Risk> {
  const gone = deleted(model);
  const levels: Readonly<Record<string, Risk['level'] | false>> = {
    [types.Pod.resource]: 'data',
    [types.Claim.resource]: gone.some((item) => !isPod(item) || item.claims.length > 0) && 'data',
    [types.Volume.resource]: effects.some(({ losesData }) => losesData) && 'data',
    [types.Node.resource]: rollouts.some(isPlacementChange) && 'availability',
    [types.Budget.resource]: model.timeline.some(({ change }) => change < 0) && 'availability',
  };
  // Other kinds rarely depend on pods.
  const others = gone.some((item) => !isPod(item) && !isClaim(item)) ? 'other' : 'detail';
  const byLevel = Map.groupBy(model.state.unchecked, ({ resource, namespace }) => {
    const isClusterScoped = resource === types.Volume.resource || resource === types.Node.resource;
    const level = namespace !== undefined || isClusterScoped ? levels[resource] : undefined;
    return (level ?? others) || 'detail';
  });
  for (const [level, all] of byLevel) {
    const names = namesText(
      [...new Set(all.map(({ resource }) => resource))],
      level === 'detail' ? Infinity : 3,
    );
    const message = all.every(({ isForbidden }) => isForbidden)
      ? l10n.t("Couldn't check {0}: no permission.", names)
      : l10n.t("Couldn't check all {0}.", names);
    yield risk(
      level,
      'unchecked',
      level === 'data' ? `${message} ${l10n.t('The change may delete data.')}` : message,
    );
  }
  for (const { set } of rollouts.filter(({ set }) => (set.raw.spec?.replicas ?? 0) > MAX_REPLICAS))
    yield risk(
      'data',
      'unchecked',
      l10n.t('{0} has too many replicas to predict what happens to its pods.', objectLabel(set)),
    );
}
