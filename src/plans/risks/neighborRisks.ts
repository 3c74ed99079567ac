import type { V1CronJob, V1PodSpec, V1Service } from '@kubernetes/client-node';
import { isSameJson } from '../../base/json.ts';
import type { Json } from '../../kube/api/types.ts';
import { workloadUsesClaim } from '../../state/needs/claims.ts';
import { selects } from '../../state/needs/placement.ts';
import { findGeneratedSecret, findPodReferences } from '../../state/needs/references.ts';
import type { Risk } from '../dialog/riskTypes.ts';
import type { Effect } from '../model/consequences.ts';
import {
  type AnySet,
  groupOf,
  hasType,
  isClaim,
  isPod,
  isSet,
  type PodItem,
  type SimulatedObject,
  type Type,
  types,
} from '../model/item.ts';
import type { Model } from '../model/model.ts';
import { isTemplateClaim } from '../model/sets.ts';
import type { Future } from '../simulation/future.ts';
import type { Forecast } from './prediction.ts';

// What a change breaks in objects that it doesn't touch.

type Labels = SimulatedObject['labels'];

/** Returns the lists that the risks in this file need. Sets have already been read. */
export function neighborsToRead(future: Future): readonly { type: Type; namespace: string }[] {
  const lists = (items: readonly SimulatedObject[], ...wanted: readonly Type[]) => {
    const namespaces = new Set(items.flatMap(({ namespace }) => namespace ?? []));
    return [...namespaces].flatMap((namespace) => wanted.map((type) => ({ type, namespace })));
  };
  return [
    ...lists([...deletedReferences(future), ...editedConfigMaps(future)], types.Deployment, types.CronJob),
    ...lists(relabeledWorkloads(future.model), types.Service),
  ];
}

/** Returns the deleted objects that a workload can refer to. */
function deletedReferences(future: Future): readonly SimulatedObject[] {
  return future.model.deleted({ exceptTerminating: true }).filter((item) => {
    if (groupOf(item) !== '' || future.model.changeOf(item).cause === 'namespace') return false;
    // A controller creates this ServiceAccount again.
    if (item.kind === 'ServiceAccount') return item.name !== 'default';
    return ['ConfigMap', 'Secret', 'Service'].includes(item.kind);
  });
}

function editedConfigMaps({ steps, model }: Future): readonly SimulatedObject[] {
  const edits = steps.filter(({ type, object }) => type === 'editSet' && hasType(object, types.ConfigMap));
  return edits.flatMap(({ object }) => model.find(object) ?? []);
}

export function podSpecOf(workload: SimulatedObject): Json<V1PodSpec> {
  if (isPod(workload)) return workload.spec;
  const { kind, raw } = workload;
  const spec = kind === 'CronJob' ? (raw as Json<V1CronJob>).spec?.jobTemplate?.spec : (raw as AnySet).spec;
  return spec?.template?.spec ?? {};
}

/** Returns whether the containers of a workload read a ConfigMap or Secret. */
function reads(workload: SimulatedObject, { kind, namespace, name }: SimulatedObject): boolean {
  const references = findPodReferences(podSpecOf(workload));
  return workload.namespace === namespace && references.some((one) => one.kind === kind && one.name === name);
}

/** Returns whether a workload or a pod needs an object. */
export function refersTo(workload: SimulatedObject, object: SimulatedObject): boolean {
  const { kind, namespace, name } = object;
  if (workload.namespace !== namespace) return false;
  if (kind === 'Service') return (workload.raw as AnySet).spec?.serviceName === name;
  const spec = podSpecOf(workload);
  if (kind === 'ServiceAccount') return spec.serviceAccountName === name;
  const pullSecrets = kind === 'Secret' ? (spec.imagePullSecrets ?? []) : [];
  return reads(workload, object) || pullSecrets.some((reference) => reference.name === name);
}

/** Finds the deleted or edited objects that a remaining workload refers to. */
export function* objectsInUse(forecast: Forecast): Iterable<Risk> {
  const { model, related } = forecast;
  const objects = [...deletedReferences(forecast), ...editedConfigMaps(forecast)];
  if (objects.length === 0) return;
  const gone = new Set(model.deleted({ exceptTerminating: true }).map(({ uid }) => uid));
  const workloads = [...model.sets, ...related.neighbors].filter(
    ({ uid, isTerminating }) => !isTerminating && !gone.has(uid),
  );
  for (const object of objects) {
    const users = workloads.filter((workload) => refersTo(workload, object));
    if (users.length === 0) continue;
    if (gone.has(object.uid))
      yield { code: 'object-in-use', kind: object.kind, name: object.name, objects: users };
    else {
      const known = missingKeys(model.original(object) ?? object, users);
      const missing = missingKeys(object, users).filter((key) => !known.includes(key));
      yield { code: 'config-in-use', objects: users, missing };
    }
  }
}

/** Finds the Secrets that go with a set whose claims stay. A database keeps its password with its data. */
export function* deletedCredentials(forecast: Forecast): Iterable<Risk> {
  const { model } = forecast;
  const secrets = deletedReferences(forecast).filter(({ kind }) => kind === 'Secret');
  if (secrets.length === 0) return;
  const claims = [...model.items.values()].filter(isClaim).filter(({ isTerminating }) => !isTerminating);
  for (const set of model.deleted().filter(isSet)) {
    const isUsed = ({ namespace, name }: SimulatedObject): boolean =>
      namespace === set.namespace &&
      (isTemplateClaim(name, set) || workloadUsesClaim(set.name, set.raw.spec ?? {}, name));
    // A generated Secret has a graver risk of its own.
    const generated = findGeneratedSecret(set.raw)?.name;
    const objects = secrets.filter((secret) => reads(set, secret) && secret.name !== generated);
    if (objects.length > 0 && claims.some(isUsed)) yield { code: 'credentials-deleted', objects };
  }
}

function missingKeys(
  { kind, name, raw }: SimulatedObject,
  users: readonly SimulatedObject[],
): readonly string[] {
  const existing = Object.keys({ ...(raw['data'] as object), ...(raw['binaryData'] as object) });
  const references = users.flatMap((user) => findPodReferences(podSpecOf(user)));
  const required = references.filter((use) => use.kind === kind && use.name === name && !use.isOptional);
  return [...new Set(required.flatMap(({ key }) => key ?? []))].filter((key) => !existing.includes(key));
}

function templateLabelsOf(workload: SimulatedObject | undefined): Labels {
  return (workload?.raw as AnySet | undefined)?.spec?.template?.metadata?.labels ?? {};
}

function isWorkload(item: SimulatedObject): boolean {
  return isSet(item) || hasType(item, types.Deployment);
}

/** Returns the workloads whose pod template loses or changes a label. */
function relabeledWorkloads(model: Model): readonly SimulatedObject[] {
  return [...model.changed.keys()].filter(isWorkload).filter((workload) => {
    const after = templateLabelsOf(workload);
    const before = templateLabelsOf(model.original(workload));
    return Object.entries(before).some(([key, value]) => after[key] !== value);
  });
}

/** Returns a pod's labels after its update. Labels that aren't from the template are assumed to return. */
function updatedLabels(model: Model, pod: SimulatedObject, relabeled: readonly SimulatedObject[]): Labels {
  const workload = relabeled.find(
    ({ namespace, raw }) => namespace === pod.namespace && selects((raw as AnySet).spec?.selector, pod),
  );
  if (!workload) return pod.labels;
  const before = templateLabelsOf(model.original(workload));
  const others = Object.entries(pod.labels).filter(([key]) => !(key in before));
  return { ...Object.fromEntries(others), ...templateLabelsOf(workload) };
}

function selectorOf(service: SimulatedObject | undefined): Labels {
  return (service?.raw as Json<V1Service> | undefined)?.spec?.selector ?? {};
}

/** A Service without a selector selects nothing. */
function matches(selector: Labels, labels: Labels): boolean {
  const entries = Object.entries(selector);
  return entries.length > 0 && entries.every(([key, value]) => labels[key] === value);
}

export function isSelectedBy(service: SimulatedObject, labels: Labels): boolean {
  return matches(selectorOf(service), labels);
}

/** Finds the Services that stop selecting pods, because labels or their selector change. */
export function* lostEndpoints({ model, related }: Forecast): Iterable<Risk> {
  const isService = (item: SimulatedObject): boolean => hasType(item, types.Service);
  const relabeled = relabeledWorkloads(model);
  const changed = model
    .marked('changes')
    .filter((item) => isService(item) && !model.changeOf(item).isDeleted);
  const unchanged = related.neighbors.filter(
    (item) => isService(item) && !changed.some(({ uid }) => uid === item.uid),
  );
  const created = model.marked('isCreated').filter(isWorkload);
  for (const service of [...changed, ...unchanged]) {
    const isNear = ({ namespace }: SimulatedObject): boolean => namespace === service.namespace;
    const after = selectorOf(service);
    const before = changed.includes(service) ? selectorOf(model.original(service)) : after;
    const pods = [...model.state.items.values()].filter(isPod).filter(isNear);
    const staysSelected = (pod: SimulatedObject): boolean =>
      matches(after, updatedLabels(model, pod, relabeled));
    const dropped = pods.filter((pod) => matches(before, pod.labels) && !staysSelected(pod));
    if (dropped.length === 0 || Object.keys(after).length === 0) continue;
    const hasOthers =
      pods.some(staysSelected) ||
      created.filter(isNear).some((workload) => matches(after, templateLabelsOf(workload)));
    // A new selector that finds other pods is meant to do so.
    if (hasOthers && !isSameJson(before, after)) continue;
    yield { code: 'no-endpoints', service: service.name, objects: dropped, hasOthers };
  }
}

/** On full nodes, the scheduler evicts pods with a lower priority. Checks only the pods that were read. */
export function* preemptions({ model, effects }: Forecast): Iterable<Risk> {
  const priorityOf = ({ spec }: PodItem): number => spec.priority ?? 0;
  const needsRoom = ({ action, changes = [] }: Effect): boolean =>
    action === 'create' ||
    changes.some(({ path }) => path.includes('resources') || path.includes('priorityClassName'));
  if (!effects.some((effect) => hasType(effect, types.Pod) && needsRoom(effect))) return;
  const { pods } = model;
  const priority = pods
    .filter((pod) => model.changeOf(pod).isCreated && pod.spec.preemptionPolicy !== 'Never')
    .reduce((highest, pod) => Math.max(highest, priorityOf(pod)), 0);
  if (priority === 0) return;
  const claims = pods
    .filter((pod) => pod.isScheduled && !pod.hasEnded && priorityOf(pod) < priority)
    .flatMap((pod) => model.claimsOf(pod))
    .filter(({ isTerminating }) => isTerminating);
  yield { code: 'preemption', objects: claims };
}
