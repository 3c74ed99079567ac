import type { V1HorizontalPodAutoscaler } from '@kubernetes/client-node';
import * as l10n from '@vscode/l10n';
import { detectRole } from '../../domain/podLabels.ts';
import type { Json } from '../../kube/api/types.ts';
import { findPodReferences } from '../../state/needs/references.ts';
import { repairSince } from '../../state/objects/repair.ts';
import { votingSystem } from '../../systems/members.ts';
import type { Refusal, Risk } from '../dialog/riskTypes.ts';
import { isCovered, requiredPods } from '../model/budgets.ts';
import type { Effect } from '../model/consequences.ts';
import { affects } from '../model/diff.ts';
import type { PodItem, SetItem, SimulatedObject } from '../model/item.ts';
import { controllerOf, hasType, isClaim, isPod, isSet, types } from '../model/item.ts';
import { isUnchecked, type Model, reclaimPolicyOf, volumeOf } from '../model/model.ts';
import { stepObjects } from '../model/refs.ts';
import { offsetIn, revisionOf } from '../model/sets.ts';
import { readyPods } from '../simulation/availability.ts';
import { contestedPort } from '../simulation/daemonSetController.ts';
import { hasLostVolume, hasUnknownContents } from '../simulation/dataAtStake.ts';
import { lacksClaims } from '../simulation/statefulSetController.ts';
import type { Step } from '../steps/table.worker.ts';
import {
  exceededQuotas,
  laterObstacles,
  mutationRisks,
  obstacleRisks,
  relaxedPodSecurity,
} from './admissionRisks.ts';
import { claimsAtRisk, unknownControllers } from './external/externalDeletions.ts';
import { asFact, asLoss, type Check, inExpected, inHealed } from './futures.ts';
import { deletedPasswords, regeneratedPasswords } from './generatedSecretRisks.ts';
import { containerFiles, emptyDirs, hostPaths, lostResizes } from './localDataRisks.ts';
import { managedPods, managerRisks } from './managerRisks.ts';
import { memberRisks } from './memberRisks.ts';
import { deletedCredentials, lostEndpoints, objectsInUse, preemptions } from './neighborRisks.ts';
import { networkRisks } from './networkRisks.ts';
import { findIgnoredPasswords, firstPasswords } from './passwordRisks.ts';
import type { Forecast, Prediction } from './prediction.ts';
import { downgrades, outdatedPods, pendingRevisions, runningRollouts } from './revisionRisks.ts';
import { uncheckedKinds, uncheckedPods } from './uncheckedRisks.ts';
import { reconfiguredDirectories, shiftedOrdinals, unmountedVolumes } from './unmountRisks.ts';
import { delays } from './waitRisks.ts';

/** To add a risk to every plan, dialog and `cli plan`, add a function here, and name its future. */
const checks: readonly Check[] = [
  inHealed(claimsInUse),
  inExpected(exceededQuotas),
  asLoss(dataLoss),
  inHealed(claimsAtRisk),
  asLoss(releasedVolumes),
  inHealed(retention),
  inHealed(terminatingClaims),
  asFact(endedRepairs),
  inHealed(unmountedVolumes),
  inHealed(shiftedOrdinals),
  inHealed(reconfiguredDirectories),
  asLoss(emptyDirs),
  asLoss(containerFiles),
  asLoss(hostPaths),
  inHealed(forcedDeletion),
  inHealed(unknownControllers),
  inHealed(deletedPasswords),
  inHealed(regeneratedPasswords),
  inHealed(firstPasswords),
  asFact(networkRisks),
  inExpected(obstacleRisks),
  inHealed(downgrades),
  inHealed(orderedReturns),
  asFact(readiness),
  asFact(vacatedNodes),
  inHealed(mutationRisks),
  inHealed(relaxedPodSecurity),
  inHealed(memberRisks),
  asFact(budgets),
  asFact(primaries),
  inHealed(newClaimTemplates),
  inHealed(takenNames),
  inHealed(hostPorts),
  inHealed(objectsInUse),
  inHealed(deletedCredentials),
  inHealed(lostEndpoints),
  inHealed(preemptions),
  asFact(lostResizes),
  delays,
  laterObstacles,
  inHealed(pendingRevisions),
  runningRollouts,
  inHealed(outdatedPods),
  inHealed(staleEnvironment),
  inHealed(managerRisks),
  inHealed(managedPods),
  inHealed(autoscalers),
  inHealed(uncheckedPods),
  inHealed(uncheckedKinds),
];

/** Returns the risks of a change, as values. `describeRisks` adds the texts. */
export function findRisks(prediction: Prediction): readonly Risk[] {
  return checks.flatMap((check) => [...check(prediction)]);
}

function deletesObjects(steps: readonly Step[]): boolean {
  return steps.some(({ type }) => type === 'delete');
}

/** Refuses to delete a claim that a remaining pod or workload needs. */
export function* claimsInUse({ steps, model, claimUsers }: Forecast): Iterable<Refusal> {
  if (!deletesObjects(steps)) return;
  const leaving = new Set(model.deleted().map(({ uid }) => uid));
  for (const claim of model.deleted({ exceptTerminating: true }).filter(isClaim)) {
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
      const user = { apiVersion: '', kind, name, uid };
      yield { code: 'claim-in-use', level: 'refusal', message, objects: [user] };
    }
    if (isUnchecked(model.state, types.Pod, claim.namespace)) {
      const message = l10n.t(
        "Can't check whether a pod uses volume claim {0}: no permission to list pods.",
        claim.name,
      );
      yield { code: 'claim-in-use', level: 'refusal', message };
    }
  }
}

function* dataLoss({ effects, model, rollouts }: Forecast): Iterable<Risk> {
  const lost = effects.filter(({ losesData, cause }) => losesData && cause !== 'reclaim');
  const ephemeral = model.ephemeralClaimUids();
  const claims = Map.groupBy(lost.filter(isClaim), ({ cause, uid }) => {
    if (cause === 'terminating') return 'terminating';
    return ephemeral.has(uid) ? 'ephemeral' : 'claims';
  });
  const isReclaimPolicyUnknown = isUnchecked(model.state, types.Volume);
  for (const [type, objects] of claims) yield { code: 'data-loss', type, objects, isReclaimPolicyUnknown };
  const others = lost.filter((effect) => !isClaim(effect));
  for (const objects of Map.groupBy(others, ({ kind }) => kind).values())
    yield { code: 'data-loss', type: 'objects', objects };
  for (const item of model.deleted()) {
    if (hasUnknownContents(model.state, item)) yield { code: 'data-loss', type: 'contents', objects: [item] };
  }
  for (const { set } of rollouts) {
    const { replicas = 1, persistentVolumeClaimRetentionPolicy: policy } = set.raw.spec ?? {};
    const shrinks = replicas < (model.original(set)?.raw.spec?.replicas ?? 0);
    if (shrinks && policy?.whenScaled === 'Delete' && isUnchecked(model.state, types.Pod, set.namespace))
      yield { code: 'data-loss', type: 'scale-down', objects: [set] };
  }
}

function* releasedVolumes({ effects, model }: Forecast): Iterable<Risk> {
  const deleted = effects.filter(({ action, losesData }) => action === 'delete' && !losesData);
  const bound = deleted
    .filter(isClaim)
    .flatMap(({ uid = '' }) => model.state.items.get(uid) ?? [])
    .filter(volumeOf);
  const lost = bound.filter((claim) => hasLostVolume(model.state, claim));
  if (lost.length > 0) yield { code: 'volume-gone', objects: lost };
  const objects = bound
    .filter((claim) => !lost.includes(claim))
    .map((claim) => ({ ...claim, volume: volumeOf(claim) }));
  if (objects.length > 0) yield { code: 'volume-released', objects };
}

/** Finds policies that now delete data, even if nothing is deleted yet. */
function* retention({ model, rollouts }: Forecast): Iterable<Risk> {
  const policiesOf = (set: SetItem | undefined) => set?.raw.spec?.persistentVolumeClaimRetentionPolicy ?? {};
  for (const { set, initialPods } of rollouts) {
    const before = model.original(set);
    if (!before && initialPods.length === 0) continue;
    for (const policy of ['whenDeleted', 'whenScaled'] as const) {
      if (policiesOf(set)[policy] === 'Delete' && policiesOf(before)[policy] !== 'Delete')
        yield { code: 'retention', name: set.name, policy };
    }
  }
  for (const [volume, { isCreated, isDeleted }] of model.changed) {
    const policy = reclaimPolicyOf(volume);
    if (isCreated || isDeleted || policy === reclaimPolicyOf(model.original(volume))) continue;
    if (policy === 'Delete' || policy === 'Recycle') yield { code: 'retention', name: volume.name, policy };
  }
}

/** Finds the claims that are being deleted, but that other pods still keep. */
function* terminatingClaims({ model }: Forecast): Iterable<Risk> {
  const deleted = model.deleted();
  const ofPods = deleted.filter(isPod).flatMap((pod) => model.claimsOf(pod));
  for (const claim of new Set([...ofPods, ...deleted.filter(isClaim)])) {
    if (!claim.isTerminating || !model.items.has(claim.uid)) continue;
    const objects = model.usersOf(claim).filter(({ isScheduled }) => isScheduled);
    yield { code: 'claim-terminating', claim: claim.name, objects };
  }
}

function* forcedDeletion({ steps, model }: Forecast): Iterable<Risk> {
  const pods = steps
    .filter((step) => step.type === 'deletePod' && step.force)
    .flatMap(({ object }) => model.state.items.get(object.uid ?? '') ?? [])
    .filter(isPod)
    .filter(({ isScheduled }) => isScheduled);
  if (pods.length === 0) return;
  yield { code: 'forced', reusesNames: pods.some((pod) => controllerOf(pod)?.kind !== 'DaemonSet') };
  const { nodes } = model.state;
  for (const node of new Set(pods.map((pod) => pod.node ?? ''))) {
    // A deleted node has an entry whose value is undefined. An unknown node has no entry.
    if (nodes.get(node)) yield { code: model.hasFailed(node) ? 'node-not-ready' : 'node-ready', node };
    else yield { code: nodes.has(node) ? 'node-gone' : 'node-unknown', node };
  }
}

/**
 * Finds the deleted pods that return only after another deleted pod is ready again. The simulation assumes
 * that it will be, but many systems need their peers for that.
 */
function* orderedReturns({ steps, rollouts, effects }: Forecast): Iterable<Risk> {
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

function* readiness({ availability, rollouts, model }: Forecast): Iterable<Risk> {
  for (const { set, pods } of rollouts) {
    const { now = 0, fewest: ready = 0 } = availability.find((entry) => entry.set.uid === set.uid) ?? {};
    if (ready >= now) continue;
    const members = model.original(set)?.raw.spec?.replicas ?? 0;
    if (ready === 0) {
      const isTemporary = pods.some(({ isReady }) => isReady);
      yield { code: 'no-ready-pod', kind: set.kind, set: set.name, namespace: set.namespace, isTemporary };
    } else if (ready * 2 <= members && votingSystemOf(set) !== undefined) {
      const peers = votingPeers(model, set).map(({ name }) => name);
      const code = peers.length > 0 && ready * 2 === members ? 'half-ready' : 'majority';
      yield { code, set: set.name, namespace: set.namespace, ready, members, peers };
    }
  }
}

function votingSystemOf({ raw }: SetItem): string | undefined {
  return votingSystem(raw.spec?.template?.spec?.containers);
}

/** Returns the other sets that may vote with this one, such as an arbiter, and that keep a ready pod. */
function votingPeers(model: Model, set: SetItem): readonly SimulatedObject[] {
  const instanceOf = ({ labels }: SetItem) => labels['app.kubernetes.io/instance'];
  // A peer's name must appear in the set's spec, unless the member list can be elsewhere: in MongoDB's
  // data, or in the configuration files of a release.
  const mayBeMember = ({ name }: SetItem) =>
    votingSystemOf(set) === 'mongodb' || instanceOf(set) || JSON.stringify(set.raw.spec).includes(`${name}-`);
  return model.sets
    .filter((other) => other.uid !== set.uid && other.namespace === set.namespace && mayBeMember(other))
    .filter((other) => instanceOf(other) === instanceOf(set) && votingSystemOf(other) === votingSystemOf(set))
    .filter((other) => readyPods(model, (pod) => controllerOf(pod)?.uid === other.uid).fewest > 0);
}

/** Follows `getExpectedPodCount` in pkg/controller/disruption. */
function* budgets({ model, steps }: Forecast): Iterable<Risk> {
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

function* endedRepairs({ model, steps }: Forecast): Iterable<Risk> {
  const repair = steps.find(({ type }) => type === 'beginRepair' || type === 'endRepair');
  const inRepair = model.deleted().filter((item) => isPod(item) && repairSince(item.labels) !== undefined);
  const objects = inRepair.filter(({ uid }) => uid !== repair?.object.uid);
  if (objects.length > 0) yield { code: 'ends-repair', objects };
}

function* primaries({ model, steps, rollouts }: Forecast): Iterable<Risk> {
  if (deletesObjects(steps)) return;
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

/** Finds pods that have an ordinal's name but aren't in its set, for example after a change of labels. */
function* takenNames({ model, rollouts }: Forecast): Iterable<Risk> {
  for (const { set } of rollouts.filter(({ set }) => set.kind === 'StatefulSet' && !set.isTerminating)) {
    const pods = model.pods
      .filter((pod) => pod.namespace === set.namespace && !pod.isTerminating)
      .filter((pod) => controllerOf(pod)?.uid !== set.uid && offsetIn(set, pod) >= 0);
    if (pods.length > 0) yield { code: 'name-taken', set: set.name, objects: pods };
  }
}

/** Finds the nodes that lose a working DaemonSet pod for good, for example because of a newer taint. */
function* vacatedNodes({ model, rollouts }: Forecast): Iterable<Risk> {
  for (const { set, initialPods, pods, uncreated } of rollouts) {
    if (set.kind !== 'DaemonSet' || set.isTerminating) continue;
    const wanted = new Set([...pods.map(({ node }) => node), ...uncreated.keys()]);
    const vacated = initialPods.filter((pod) => model.wasServing(pod) && !wanted.has(pod.node));
    const nodes = [...new Set(vacated.map(({ node = '' }) => node))];
    if (nodes.length > 0) yield { code: 'excluded', set: set.name, nodes };
  }
}

function* hostPorts({ rollouts }: Forecast): Iterable<Risk> {
  for (const rollout of rollouts) {
    const port = rollout.pods.map((pod) => contestedPort(rollout, pod)).find(Boolean);
    if (port !== undefined) yield { code: 'host-port', set: rollout.set.name, port };
  }
}

function* newClaimTemplates({ rollouts }: Forecast): Iterable<Risk> {
  for (const rollout of rollouts) {
    const pods = rollout.pods.filter((pod) => lacksClaims(rollout, pod));
    if (pods.length > 0) yield { code: 'claim-template', set: rollout.set.name, objects: pods };
  }
}

/** The kubelet reads variables and mounts with a `subPath` only when a container starts. */
function* staleEnvironment(forecast: Forecast): Iterable<Risk> {
  const { effects, model } = forecast;
  const passwords = [...findIgnoredPasswords(forecast)];
  for (const { kind, namespace, name, changes = [], action } of effects) {
    // A restart doesn't change these passwords in the database, and locks out the clients that read them.
    const ignoredKeys: readonly unknown[] = passwords
      .filter(
        ({ set, source }) => set.namespace === namespace && source?.kind === kind && source.name === name,
      )
      .map(({ source }) => source?.key);
    const keys = changes
      .filter(({ path: [map] }) => map === 'data' || map === 'binaryData')
      .map(({ path: [, key] }) => key)
      .filter((key) => !ignoredKeys.includes(key));
    if (action !== 'update' || keys.length === 0 || !['ConfigMap', 'Secret'].includes(kind)) continue;
    const sets = model.sets
      .filter((set) => set.namespace === namespace && readsAtStart(set, kind, name, keys))
      .filter((set) => model.podsOf(set).some((pod) => !model.changed.has(pod)));
    if (sets.length > 0) yield { code: 'stale-environment', kind, name, objects: sets };
  }
}

function readsAtStart({ raw }: SetItem, kind: string, name: string, keys: readonly unknown[]): boolean {
  return findPodReferences(raw.spec?.template?.spec)
    .filter((reference) => reference.isReadOnce && reference.kind === kind && reference.name === name)
    .some(({ key }) => key === undefined || keys.includes(key));
}

function* autoscalers({ effects, model }: Forecast): Iterable<Risk> {
  const scaledSets = effects.filter(({ changes = [] }) => affects(changes, 'spec', 'replicas'));
  for (const autoscaler of [...model.items.values()].filter((item) => hasType(item, types.Autoscaler))) {
    const target = (autoscaler.raw as Json<V1HorizontalPodAutoscaler>).spec?.scaleTargetRef;
    const isTarget = ({ kind, namespace, name }: Effect): boolean =>
      namespace === autoscaler.namespace && kind === target?.kind && name === target.name;
    if (!scaledSets.some(isTarget)) continue;
    const isKeda = autoscaler.owners.some(({ kind }) => kind === 'ScaledObject');
    yield { code: 'autoscaler', name: autoscaler.name, isKeda };
  }
}
