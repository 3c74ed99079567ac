import { isHelperName } from '../../domain/names.ts';
import { GENERATED_LABEL } from '../../domain/secrets.ts';
import { isRefusal, type RiskOf } from '../../plans/dialog/riskTypes.ts';
import {
  groupOf,
  hasType,
  isClaim,
  isSet,
  nameKey,
  refOf,
  type SetItem,
  type SimulatedObject,
  types,
} from '../../plans/model/item.ts';
import { isUnchecked, type Model } from '../../plans/model/model.ts';
import type { ObjectRef } from '../../plans/model/refs.ts';
import { isTemplateClaim } from '../../plans/model/sets.ts';
import { predict } from '../../plans/preflight/predict.worker.ts';
import type { Snapshot } from '../../plans/preflight/snapshot.worker.ts';
import { trySteps } from '../../plans/preflight/trySteps.worker.ts';
import { generatedSecretOf } from '../../plans/risks/generatedSecretRisks.ts';
import type { DeleteStep } from '../../plans/steps/delete.worker.ts';

type KeptNamespace = RiskOf<'namespace-kept'>;

/** The kinds that keep a namespace whoever has created them, and also if they can't be listed. */
const PROTECTED = [
  types.StatefulSet,
  types.DaemonSet,
  types.Deployment,
  types.ReplicaSet,
  types.ReplicationController,
  types.CronJob,
  types.Job,
  types.Pod,
  types.Claim,
];

/**
 * Finds the namespaces that a deletion must leave out.
 * @param steps the deletion of all selected objects
 * @param sets the selected sets, including those that are already gone
 * @param passwords the Secrets that must stay
 */
export async function findKeptNamespaces(
  snapshot: Snapshot,
  steps: readonly DeleteStep[],
  sets: readonly SetItem[],
  passwords: readonly ObjectRef[],
): Promise<readonly KeptNamespace[]> {
  const namespaces = steps.filter(({ object }) => hasType(object, types.Namespace));
  if (namespaces.length === 0) return [];
  for (const { object } of namespaces) await loadContents(snapshot, object.name);
  const others = steps.filter((step) => !namespaces.includes(step));
  const { model } = (await predict(snapshot, others)).healed;
  // A webhook that is deleted first can't protect the namespace.
  const admission = others.filter(({ object }) => groupOf(object) === 'admissionregistration.k8s.io');

  const reasonToKeep = async (step: DeleteStep): Promise<KeptNamespace['reason'] | undefined> => {
    const { name } = step.object;
    // It is already being deleted, or goes with its owner.
    if (model.find(step.object)?.isTerminating !== false) return undefined;
    const objects = remainingContents(model, name, sets);
    if (objects.length > 0) return { type: 'contents', objects };
    const { risks = [] } = await trySteps(snapshot, [...admission, step]);
    if (risks.some(isRefusal)) return { type: 'denied' };
    const unread = [...PROTECTED, types.Secret, types.ConfigMap].filter((type) =>
      isUnchecked(snapshot, type, name),
    );
    if (unread.length > 0) return { type: 'unchecked', resources: unread.map(({ resource }) => resource) };
    const secret = passwords.find(({ namespace }) => namespace === name)?.name;
    return secret === undefined ? undefined : { type: 'password', secret };
  };

  const kept: KeptNamespace[] = [];
  for (const step of namespaces) {
    const reason = await reasonToKeep(step);
    if (reason) kept.push({ code: 'namespace-kept', name: step.object.name, reason });
  }
  return kept;
}

async function loadContents(snapshot: Snapshot, namespace: string): Promise<void> {
  await Promise.all([snapshot.loadNamespace(namespace), snapshot.loadDependents(namespace)]);
  // If discovery has failed, the dependents lack these kinds.
  const others = [types.Deployment, types.ReplicaSet, types.ReplicationController, types.CronJob, types.Job];
  await Promise.all(others.map((type) => snapshot.loadMetadata(type, namespace)));
}

/** Returns the objects that the other deletions leave. An owner stands for its dependents. */
function remainingContents(
  model: Model,
  namespace: string,
  selected: readonly SetItem[],
): readonly ObjectRef[] {
  const isHere = (item: SimulatedObject): boolean => item.namespace === namespace;
  const stays = (item: SimulatedObject): boolean => !item.isTerminating && model.original(item) !== undefined;
  const items = [...model.items.values()].filter(isHere).filter(stays);
  // A set also stands for its claims. Those of a set that goes with a custom resource count as in the files.
  const sets = [...items, ...model.deleted().filter(isHere)].filter(isSet);
  const generated = selected.flatMap((set) => generatedSecretOf(set) ?? []).map(nameKey);
  const others = items
    .filter((item) => !PROTECTED.some((type) => hasType(item, type)) && !isAutomatic(item))
    .filter((item) => !item.labels[GENERATED_LABEL] || !generated.includes(nameKey(item)));
  const remaining = [...PROTECTED.flatMap((type) => items.filter((item) => hasType(item, type))), ...others]
    .filter(({ name }) => !isHelperName(name))
    .filter((item) => !isClaim(item) || !sets.some((set) => isTemplateClaim(item.name, set)));
  const owners = new Set(remaining.map((item) => topOwner(model, item)));
  return [...owners].map(refOf);
}

/** Returns whether Kubernetes or a controller has put an object into its namespace. */
function isAutomatic({ kind, name, owners, isFromController }: SimulatedObject): boolean {
  if (isFromController || owners.length > 0 || kind === 'Endpoints' || kind === 'Lease') return true;
  return (
    (kind === 'ServiceAccount' && name === 'default') || (kind === 'ConfigMap' && name === 'kube-root-ca.crt')
  );
}

function topOwner(model: Model, item: SimulatedObject): SimulatedObject {
  const chain = new Set([item]);
  for (const { owners } of chain) {
    const owner = owners.map((one) => model.find(one)).find((one) => one?.namespace === item.namespace);
    if (owner) chain.add(owner);
  }
  return [...chain].at(-1) ?? item;
}
