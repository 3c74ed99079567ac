import type { V1HorizontalPodAutoscaler } from '@kubernetes/client-node';
import * as l10n from '@vscode/l10n';
import { MultiMap } from '../../base/multiMap.ts';
import { parsePodName } from '../../domain/names.ts';
import type { Json } from '../../kube/api/types.ts';
import { workloadUsesClaim } from '../../state/needs/claims.ts';
import { managerText } from '../../state/objects/managers.ts';
import { objectsText } from '../model/changeText.ts';
import { isTemplateClaim } from '../model/claimTemplates.ts';
import type { Risk } from '../model/consequences.ts';
import type { FieldChange } from '../model/explainChange.ts';
import { groupOf, hasType, isClaim, isPod, isSet, refOf, types } from '../model/item.ts';
import type { AnySet, Item, SetItem } from '../model/item.ts';
import { isUnchecked, reclaimPolicyOf, volumeOf, type Model } from '../model/model.ts';
import { managedChanges, type ManagedChange } from './managerRisks.ts';
import type { Prediction } from './prediction.ts';
import {
  deletedBy,
  type SimulatedChange,
  type Surroundings,
  type Threat,
  type ManagerState,
} from './surroundings.ts';

// Which claims can somebody else delete as a result of a change? Nobody can ask an operator, so every doubt counts as a threat.

/** Returns the threats to the claims that Kubernetes itself would keep. */
export function threatsOf(
  change: SimulatedChange,
  { managers, pruners }: Pick<Surroundings, 'managers' | 'pruners'>,
): readonly Threat[] {
  const { model } = change;
  const threats = [
    ...prunings(model, pruners),
    ...cleanups(change),
    ...finalizedRecreations(change),
    ...shrinkingResources(change),
    ...autoscalings(change),
    ...unknownAutoscalings(change),
    ...oldRevisions(change),
    ...expiringJobs(change),
    ...unfinishedScaleDowns(change),
    ...managedChanges(change).flatMap((managed) => reaction(change, managed, managers.get(managed.item.uid))),
  ];
  const gone = new Set([...model.fates].flatMap(([{ uid }, { isDeleted }]) => (isDeleted ? uid : [])));
  const stays = ({ uid, isTerminating }: Item): boolean => !isTerminating && !gone.has(uid);
  return threats
    .map((threat) => ({ ...threat, objects: [...new Set(threat.objects)].filter(stays) }))
    .filter(({ objects, isIncomplete }) => isIncomplete === true || objects.some(isClaim));
}

/** Returns the PersistentVolumes of the threatened claims, as far as they were read. They have the reclaim policy that the change gives them. */
export function threatenedVolumes(model: Model, threats: readonly Threat[]): readonly Item[] {
  const claims = threats.flatMap(({ objects }) => objects.filter(isClaim));
  const names = new Set(claims.map(volumeOf));
  return existing(model)
    .filter((item) => hasType(item, types.Volume) && names.has(item.name))
    .map((volume) => model.find(volume) ?? volume);
}

/** Returns the UIDs of the objects that a plan can't promise to keep. */
export function threatenedUids({ model, threats }: Prediction): ReadonlySet<string> {
  const volumes = threatenedVolumes(model, threats).filter((one) => reclaimPolicyOf(one) !== 'Retain');
  return new Set([...threats.flatMap(({ objects }) => objects), ...volumes].map(({ uid }) => uid));
}

export function* claimsAtRisk({ model, operation, threats: all }: Prediction): Iterable<Risk> {
  for (const [reason, threats] of Map.groupBy(all, (threat) => threat.reason)) {
    const claims = [...new Set(threats.flatMap(({ objects }) => objects.filter(isClaim)))];
    const isIncomplete = threats.some((threat) => threat.isIncomplete);
    const retained = threatenedVolumes(model, threats).filter((one) => reclaimPolicyOf(one) === 'Retain');
    // A claim without a volume has no data.
    const bound = claims.filter((claim) => volumeOf(claim) !== undefined || !('spec' in claim.raw));
    const isRetained = !isIncomplete && retained.length > 0 && retained.length === bound.length;
    const sentences = [
      reason,
      claims.length > 0 && l10n.t('These volume claims may be deleted: {0}.', objectsText(claims)),
      isIncomplete && l10n.t("Couldn't check all claims and workloads."),
      isRetained && l10n.t('Their data stays in released PersistentVolumes (reclaim policy Retain).'),
      !isRetained && operation.retainVolumes && l10n.t("Can't retain all their volumes."),
    ];
    yield {
      code: 'claims-at-risk',
      level: 'data',
      message: sentences.filter(Boolean).join(' '),
      objects: claims.map(refOf),
      ...(!isRetained && { headline: l10n.t('Volume data may be lost.') }),
    };
  }
}

/** Returns the objects as they were read, including those that were read after the simulation. */
function existing({ state }: Model): readonly Item[] {
  return [...state.items.values()];
}

/** Returns an object and everything that goes with it, directly or not: through owner references, and through `takenWith`. */
function withDependents(
  model: Model,
  first: Item,
  takenWith: (item: Item) => readonly Item[] = () => [],
): readonly Item[] {
  const dependents = new MultiMap<Item>();
  for (const item of existing(model)) {
    for (const { uid } of item.owners) dependents.add(uid, item);
  }
  // Iterating over a Set also visits what is added meanwhile.
  const taken = new Set([first]);
  for (const item of taken) {
    for (const other of [...dependents.get(item.uid), ...takenWith(item)]) taken.add(other);
  }
  return [...taken];
}

/** Returns the claims that a pod or set uses, including the retained claims of a set. */
function claimsOf(model: Model, user: Item): readonly Item[] {
  const isUsed = ({ name }: Item): boolean => {
    if (isPod(user)) return user.claims.includes(name);
    if (isSet(user))
      return isTemplateClaim(name, user) || workloadUsesClaim(user.name, user.raw.spec ?? {}, name);
    // Only the metadata of this set was read.
    const isStatefulSet = hasType(user, types.StatefulSet);
    return isStatefulSet && parsePodName(name)?.parent.endsWith(`-${user.name}`) === true;
  };
  return existing(model).filter((item) => item.namespace === user.namespace && isClaim(item) && isUsed(item));
}

/** The API groups of common resources that often have the name of a workload, but whose controllers delete no claims. */
const HARMLESS_GROUPS = [
  'cert-manager.io',
  'external-secrets.io',
  'bitnami.com',
  'keda.sh',
  'cilium.io',
  'istio.io',
  'traefik.io',
  'route.openshift.io',
  'source.toolkit.fluxcd.io',
];
const HARMLESS_KINDS = ['Service', 'Ingress', 'ServiceMonitor', 'PodMonitor', 'PrometheusRule'];

function isHarmless(item: Item): boolean {
  const group = `.${groupOf(item)}`;
  // The finalizers of claims and volumes only protect them.
  if (isClaim(item) || hasType(item, types.Volume) || HARMLESS_KINDS.includes(item.kind)) return true;
  return group.endsWith('.k8s.io') || HARMLESS_GROUPS.some((one) => group.endsWith(`.${one}`));
}

/** Returns whether an operator may create workloads for this custom resource. A resource that a workload owns only describes it. */
function mayHaveOperator(item: Item): boolean {
  const isDerived = item.owners.some(({ kind }) => kind === 'Pod' || kind === 'StatefulSet');
  return groupOf(item).includes('.') && !isHarmless(item) && !isDerived && !isGitOps(item);
}

/** Operators that set no owner put the name of their resource into a label, or into the names of its objects. */
function mayBelongTo(item: Item, resource: Item): boolean {
  if (item.owners.some(({ uid }) => uid === resource.uid)) return true;
  const hasLabel = Object.values(item.labels).includes(resource.name);
  if (resource.namespace === undefined) return hasLabel;
  return (
    item.namespace === resource.namespace && (hasLabel || `-${item.name}-`.includes(`-${resource.name}-`))
  );
}

/** Returns the claims that may belong to a resource, directly or through their sets and pods. */
function claimsOfResource(model: Model, resource: Item): readonly Item[] {
  return existing(model).flatMap((item) => {
    const canHaveData = isClaim(item) || isPod(item) || hasType(item, types.StatefulSet);
    if (!canHaveData || !mayBelongTo(item, resource)) return [];
    return isClaim(item) ? item : claimsOf(model, item);
  });
}

/** Finds the deleted objects whose finalizer or operator can clean up claims. */
function* cleanups(change: SimulatedChange): Iterable<Threat> {
  const { model } = change;
  for (const item of deletedBy(change).filter((one) => !isHarmless(one) && !isGitOps(one))) {
    const [finalizer] = item.finalizers;
    const isWorkload = isPod(item) || isSet(item);
    const isIncomplete = hasUnknownClaims(model, item);
    if (finalizer !== undefined && isWorkload) {
      const reason = l10n.t('The controller of finalizer {0} cleans up after the deletion.', finalizer);
      yield { reason, objects: claimsOf(model, item), isIncomplete: isIncomplete && mayUseClaims(item) };
    } else if (finalizer !== undefined) {
      const reason = l10n.t('Finalizer {0} cleans up after {1} {2}.', finalizer, item.kind, item.name);
      // A finalizer can do anything, so no claim of the same deletion is safe.
      const others = claimsOfDeletion(change);
      yield { reason, objects: [...claimsOfResource(model, item), ...others], isIncomplete };
    } else if (mayHaveOperator(item)) {
      const reason = l10n.t('The operator of {0} {1} may clean up after it.', item.kind, item.name);
      yield { reason, objects: claimsOfResource(model, item), isIncomplete };
    }
  }
}

/** The controller of a finalizer can't tell a re-creation from a deletion. */
function* finalizedRecreations({ model }: SimulatedChange): Iterable<Threat> {
  for (const [set, { successor }] of model.fates) {
    const [finalizer] = set.finalizers;
    if (!isSet(set) || !successor || finalizer === undefined) continue;
    const reason = l10n.t(
      'Re-creating {0} waits until the controller of finalizer {1} has cleaned up.',
      set.name,
      finalizer,
    );
    yield { reason, objects: claimsOf(model, set), isIncomplete: hasUnknownClaims(model, set) };
  }
}

/** Returns the claims of the deleted pods and sets, and those that the operation names but skips. */
function claimsOfDeletion(change: SimulatedChange): readonly Item[] {
  const { model, operation } = change;
  const workloads = deletedBy(change).filter((item) => isPod(item) || isSet(item));
  const named =
    operation.type === 'delete'
      ? operation.objects
          .filter(isClaim)
          .map(({ name, namespace }) => model.named(types.Claim, namespace ?? operation.namespace, name))
      : [];
  return [
    ...workloads.flatMap((workload) => claimsOf(model, workload)),
    ...named.flatMap((claim) => model.state.items.get(claim?.uid ?? '') ?? []),
  ];
}

function hasUnknownClaims({ state }: Model, { namespace }: Item): boolean {
  return isUnchecked(state, types.Claim, namespace);
}

function replicasOf({ spec }: AnySet): number {
  return spec?.replicas ?? 1;
}

function mayUseClaims(workload: Item): boolean {
  return isPod(workload) ? workload.claims.length > 0 : hasType(workload, types.StatefulSet);
}

const GITOPS_KINDS: Readonly<Record<string, string>> = {
  'Kustomization.kustomize.toolkit.fluxcd.io': 'Flux Kustomization',
  'HelmRelease.helm.toolkit.fluxcd.io': 'Flux HelmRelease',
  'Application.argoproj.io': 'Argo CD',
};

/** Returns the `kind` of the manager that a resource of Flux or Argo CD stands for. */
function toolOf(item: Item): string | undefined {
  return GITOPS_KINDS[`${item.kind}.${groupOf(item)}`];
}

function isGitOps(item: Item): boolean {
  return toolOf(item) !== undefined;
}

/** Returns whether a resource of Flux or Argo CD can take its objects with it. An Application needs a finalizer for that. */
export function canPrune(item: Item): boolean {
  return toolOf(item) === 'Argo CD' ? item.finalizers.length > 0 : isGitOps(item);
}

/** The fields that only decide when Flux deploys, and how long it waits. */
const TIMING_FIELD = /^spec\.(?:interval|retryInterval|timeout|wait|healthChecks|dependsOn)\b/;

/** Returns the resources of Flux and Argo CD that may deploy something else after the change. */
export function changedDeployers({ fates }: Model): readonly Item[] {
  const mayRedeploy = ({ path, to }: FieldChange): boolean =>
    path === 'spec.suspend' ? to !== 'true' : path.startsWith('spec.') && !TIMING_FIELD.test(path);
  return [...fates].flatMap(([item, { changes = [] }]) =>
    isGitOps(item) && changes.some(mayRedeploy) ? item : [],
  );
}

function isDeployedBy({ deployer, labels }: Item, resource: Item): boolean {
  if (!deployer || deployer.kind !== toolOf(resource)) return false;
  if (deployer.type === 'argocd')
    return [resource.name, `${resource.namespace}_${resource.name}`].includes(deployer.name);
  const namespace = labels[`${groupOf(resource)}/namespace`] ?? resource.namespace;
  return deployer.name === resource.name && namespace === resource.namespace;
}

/** Returns the claims that can go if a set or custom resource gets fewer members. A set whose spec wasn't read may have any policy. */
function claimsLostByScaling(model: Model, item: Item): readonly Item[] {
  if (isSet(item)) return policyOf(item.raw).whenScaled === 'Delete' ? templateClaims(model, item) : [];
  if (hasType(item, types.StatefulSet)) return claimsOf(model, item);
  return mayHaveOperator(item) ? claimsOfResource(model, item) : [];
}

/** Follows the objects of Flux and Argo CD to their claims, also through other such resources, namespaces and operators. */
function* prunings(model: Model, pruners: readonly Item[]): Iterable<Threat> {
  const all = existing(model);
  const takenWith = (item: Item, isRedeployed: boolean): readonly Item[] => {
    if (isRedeployed ? isGitOps(item) : canPrune(item)) {
      const deployed = all.filter((other) => isDeployedBy(other, item));
      // Argo CD's `Delete=false` doesn't apply to a sync.
      const ignoresExemptions = isRedeployed && toolOf(item) === 'Argo CD';
      const pruned = deployed.filter(({ deployer }) => ignoresExemptions || deployer?.prunes);
      const scaled = isRedeployed ? deployed.flatMap((other) => claimsLostByScaling(model, other)) : [];
      return [...pruned, ...scaled];
    }
    if (hasType(item, types.Namespace)) return all.filter(({ namespace }) => namespace === item.name);
    if (isSet(item) && policyOf(item.raw).whenDeleted === 'Delete') return templateClaims(model, item);
    return mayHaveOperator(item) ? claimsOfResource(model, item) : [];
  };
  for (const pruner of pruners) {
    const isRedeployed = !pruner.isTerminating;
    yield {
      reason: isRedeployed
        ? l10n.t(
            '{0} {1} may then delete or scale down the objects that it deployed.',
            pruner.kind,
            pruner.name,
          )
        : l10n.t('Deleting {0} {1} also deletes the objects that it deployed.', pruner.kind, pruner.name),
      objects: withDependents(model, pruner, (item) => takenWith(item, isRedeployed)),
      isIncomplete: [types.Claim, types.StatefulSet].some((type) => isUnchecked(model.state, type)),
    };
  }
}

const COUNT_FIELD =
  /(?:replicas|members|instances|nodes|shards|servers)(?:Count)?$|(?:^|\.|cluster|replica|member|node|shard|instance)(?:count|size)$/i;

function isLowered({ from, to }: FieldChange): boolean {
  return Boolean(from) && Boolean(to) && Number(to) < Number(from);
}

/** Finds the custom resources that get fewer members. ECK, cass-operator and others then delete the claims of these members. */
function* shrinkingResources({ model }: SimulatedChange): Iterable<Threat> {
  for (const [item, { changes = [], isCreated }] of model.fates) {
    if (isCreated || changes.length === 0 || !mayHaveOperator(item)) continue;
    const before = model.state.items.get(item.uid)?.raw['spec'];
    const hasFewer = changes.some((change) => COUNT_FIELD.test(change.path) && isLowered(change));
    if (!hasFewer && !losesGroup(before, item.raw['spec'])) continue;
    const reason = l10n.t(
      '{0} {1} gets fewer members, and its operator may clean up after those that it removes.',
      item.kind,
      item.name,
    );
    yield { reason, objects: claimsOfResource(model, item), isIncomplete: hasUnknownClaims(model, item) };
  }
}

/** Returns whether a list in a spec loses a named group of members, such as one of the `nodeSets` of Elasticsearch. */
function losesGroup(before: unknown, after: unknown): boolean {
  const groupsOf = (spec: unknown): readonly string[] =>
    Object.entries(spec ?? {}).flatMap(([field, list]: [string, unknown]) =>
      (Array.isArray(list) ? (list as readonly ({ readonly name?: string } | null)[]) : [])
        .filter((group) => Object.keys(group ?? {}).some((key) => COUNT_FIELD.test(key)))
        .map((group) => `${field} ${group?.name}`),
    );
  const remaining = groupsOf(after);
  return groupsOf(before).some((group) => !remaining.includes(group));
}

function policyOf(set: AnySet | undefined): { readonly whenScaled?: string; readonly whenDeleted?: string } {
  return set?.spec?.persistentVolumeClaimRetentionPolicy ?? {};
}

function templateClaims(model: Model, set: SetItem & Item): readonly Item[] {
  return claimsOf(model, set).filter(({ name }) => isTemplateClaim(name, set));
}

/** Returns the existing claims that a set uses with the spec `from`, but not with `to`. */
function claimsGivenUp(model: Model, set: SetItem & Item, from: AnySet, to: AnySet): readonly Item[] {
  const uses = ({ spec = {} }: AnySet, { name }: Item): boolean => workloadUsesClaim(set.name, spec, name);
  return templateClaims(model, set).filter((claim) => uses(from, claim) && !uses(to, claim));
}

/** Finds the claims that a revision owns. The simulation doesn't follow revisionHistoryLimit. */
function* oldRevisions({ model, rollouts }: SimulatedChange): Iterable<Threat> {
  for (const { set, revisions, initial, update } of rollouts) {
    if (update === initial) continue;
    const owners = revisions.flatMap(({ name }) => model.named(types.Revision, set.namespace, name) ?? []);
    const reason = l10n.t(
      'An old revision of {0} is deleted with what it owns (revisionHistoryLimit).',
      set.name,
    );
    yield { reason, objects: owners.flatMap((revision) => model.dependentsOf(revision)) };
  }
}

/** The fields that make the controllers of Jobs and CronJobs delete Jobs or pods. */
const EXPIRY_FIELD =
  /^spec\.(?:ttlSecondsAfterFinished|activeDeadlineSeconds|suspend|parallelism|\w+HistoryLimit)$/;

/** Returns the Jobs and CronJobs that may delete objects after the change. */
export function changedJobs({ fates }: Model): readonly Item[] {
  return [...fates].flatMap(([item, { changes = [] }]) =>
    groupOf(item) === 'batch' && changes.some(({ path }) => EXPIRY_FIELD.test(path)) ? item : [],
  );
}

function* expiringJobs({ model }: SimulatedChange): Iterable<Threat> {
  for (const job of changedJobs(model)) {
    const reason = l10n.t('{0} {1} may then delete the objects that it owns.', job.kind, job.name);
    yield { reason, objects: withDependents(model, job), isIncomplete: hasUnknownClaims(model, job) };
  }
}

/** Finds the scale-downs of sets that the simulation doesn't follow. They may be waiting for a node, a Secret, or room in a quota. */
function* unfinishedScaleDowns({ model, operation }: SimulatedChange): Iterable<Threat> {
  if (operation.type === 'drain' || operation.type === 'debug') return;
  for (const set of [...model.items.values()].filter(isSet)) {
    if (model.active.has(set) || policyOf(set.raw).whenScaled !== 'Delete') continue;
    const surplus = model
      .dependentsOf(set)
      .filter(isPod)
      .flatMap((pod) => (pod.isTerminating ? [] : model.claimsOf(pod)))
      .filter(
        ({ name }) => isTemplateClaim(name, set) && !workloadUsesClaim(set.name, set.raw.spec ?? {}, name),
      );
    const reason = l10n.t(
      '{0} has whenScaled: Delete and an unfinished scale-down, which may now continue.',
      set.name,
    );
    yield { reason, objects: surplus };
  }
}

/** A HorizontalPodAutoscaler, or a custom resource with the same `scaleTargetRef`, such as KEDA's ScaledObject. */
type Autoscaler = Json<V1HorizontalPodAutoscaler> & {
  readonly spec?: { readonly minReplicaCount?: number; readonly idleReplicaCount?: number };
};

/** Finds the claims that come within reach of an autoscaler. */
function* autoscalings({ model }: SimulatedChange): Iterable<Threat> {
  for (const autoscaler of model.items.values()) {
    const { kind, name = '' } = (autoscaler.raw as Autoscaler).spec?.scaleTargetRef ?? {};
    if (kind !== 'StatefulSet') continue;
    const set = model.named(types.StatefulSet, autoscaler.namespace, name);
    if (!set || !isSet(set)) continue;
    const reason = l10n.t(
      '{0} {1} may scale {2} down, which has whenScaled: Delete.',
      autoscaler.kind,
      autoscaler.name,
      set.name,
    );
    yield* scalingDown(model, set, unaffectedReplicas(model, autoscaler, set), reason);
  }
}

/** If autoscalers can't be read, any set may have one. */
function* unknownAutoscalings({ model, rollouts }: SimulatedChange): Iterable<Threat> {
  for (const { set } of rollouts) {
    if (!isUnchecked(model.state, types.Autoscaler, set.namespace)) continue;
    const reason = l10n.t(
      "Couldn't check whether an autoscaler scales {0} down, which has whenScaled: Delete.",
      set.name,
    );
    yield* scalingDown(model, set, replicasBefore(model, set), reason);
  }
}

function* scalingDown(model: Model, set: SetItem & Item, replicas: number, reason: string): Iterable<Threat> {
  if (policyOf(set.raw).whenScaled !== 'Delete') return;
  const objects = claimsGivenUp(model, set, set.raw, { spec: { ...set.raw.spec, replicas } });
  yield { reason, objects, isIncomplete: hasUnknownClaims(model, set) && replicas < replicasOf(set.raw) };
}

/** Returns 0 for a new set. */
function replicasBefore({ state }: Model, { uid }: Item): number {
  const before: AnySet | undefined = state.items.get(uid)?.raw;
  return before?.spec?.replicas ?? 0;
}

/** Returns the number of pods that an autoscaler can't remove, or that it could just as well remove without the change. */
function unaffectedReplicas(model: Model, autoscaler: Item, set: Item): number {
  const { isCreated, changes = [] } = model.fates.get(autoscaler) ?? {};
  // Only a higher minimum or maximum is sure not to remove pods. Another target or metric can.
  const mayRemove = (change: FieldChange): boolean =>
    /^spec\.(?:min|max)Replica/.test(change.path)
      ? !isRaised(change)
      : change.path.startsWith('spec.') || change.path.includes(KEDA_PAUSE);
  const minimum = minimumOf(autoscaler);
  return isCreated || changes.some(mayRemove) ? minimum : Math.max(minimum, replicasBefore(model, set));
}

function isRaised({ from, to }: FieldChange): boolean {
  return Boolean(from) && Number(to) > Number(from);
}

const KEDA_PAUSE = 'autoscaling.keda.sh/paused';

/** KEDA can scale below the minimum of the HorizontalPodAutoscaler that it owns (keda.sh/docs/latest/reference/scaledobject-spec). */
function minimumOf({ raw, owners }: Item): number {
  if (owners.some(({ kind }) => kind === 'ScaledObject')) return 0;
  const { metadata, spec = {} } = raw as Autoscaler;
  const paused = metadata?.annotations?.[`${KEDA_PAUSE}-replicas`];
  if (paused !== undefined) return Number(paused) || 0;
  return spec.idleReplicaCount ?? spec.minReplicaCount ?? spec.minReplicas ?? 0;
}

/** Finds the claims that go when the manager of a set reacts to its change. */
function reaction(
  change: SimulatedChange,
  managed: ManagedChange,
  state: ManagerState | undefined,
): readonly Threat[] {
  const { model } = change;
  const { item: set, manager } = managed;
  if (!isSet(set) || state?.type === 'gone' || managed.change === 'pods') return [];
  const who = managerText(manager);
  const isIncomplete = hasUnknownClaims(model, set) && mayUseClaims(set);
  if (state?.type === 'terminating') {
    const reason = l10n.t('{0} is being deleted, and its operator may clean up after it.', who);
    return [{ reason, objects: claimsOf(model, set), isIncomplete }];
  }
  if (managed.change === 'delete') return [];
  if (mayReplace(managed, state) && policyOf(set.raw).whenDeleted === 'Delete') {
    const reason = l10n.t('{0} may delete and re-create {1}, which has whenDeleted: Delete.', who, set.name);
    return [{ reason, objects: templateClaims(model, set), isIncomplete }];
  }
  return [...scalingReactions(model, { ...managed, item: set }, state)];
}

/** Prometheus Operator, for example, deletes a set that it can't update. */
function mayReplace({ manager, change }: ManagedChange, state: ManagerState | undefined): boolean {
  if (state?.type === 'replaces') return true;
  return change === 'immutable' && (manager.type === 'operator' || state?.type === 'unknown');
}

function* scalingReactions(
  model: Model,
  { item: set, manager }: ManagedChange & { readonly item: SetItem },
  state: ManagerState | undefined,
): Iterable<Threat> {
  const who = managerText(manager);
  const before: AnySet = model.state.items.get(set.uid)?.raw ?? set.raw;
  const reused = claimsGivenUp(model, set, set.raw, before);
  const growth = replicasOf(set.raw) - replicasOf(before);
  const isUnknown = hasUnknownClaims(model, set);
  if ([before, set.raw].some((one) => policyOf(one).whenScaled === 'Delete')) {
    const reason = l10n.t('{0} may scale {1} down again, which has whenScaled: Delete.', who, set.name);
    yield { reason, objects: reused, isIncomplete: isUnknown && growth > 0 };
  }
  if (manager.type !== 'operator' || state?.type === 'paused') return;
  const reason = l10n.t('The operator of {0} may clean up after removed pods.', who);
  const objects = [...reused, ...claimsGivenUp(model, set, before, set.raw)];
  yield { reason, objects, isIncomplete: isUnknown && growth !== 0 };
}
