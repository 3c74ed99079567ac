import { controllerOf, isClaim, isPod, isSet, nameKey, type SimulatedObject, types } from './item.ts';
import { type Model, volumeOf } from './model.ts';
import type { ObjectRef } from './refs.ts';
import { isTemplateClaim } from './sets.ts';

/** A StatefulSet or DaemonSet, the controller of another pod, or a pod without one. */
export type Workload = Pick<ObjectRef, 'kind' | 'namespace' | 'name'>;

/** The workloads of objects, by the {@link nameKey} of each object. */
export type Workloads = Readonly<Record<string, Workload>>;

/** Finds the workloads of sets, pods, claims and volumes. A shared claim counts for one of its users. */
export function findWorkloads(model: Model, objects: readonly ObjectRef[]): Workloads {
  const all = [...model.state.items.values(), ...model.items.values()];
  const sets = Map.groupBy(all.filter(isSet), ({ namespace }) => namespace);
  const keys = new Set(objects.map(nameKey));
  const found = new Map<string, Workload>();
  for (const item of all) {
    if (isSet(item) || isPod(item)) found.set(nameKey(item), workloadOf(item));
    if (!isPod(item)) continue;
    for (const name of item.claims)
      found.set(nameKey({ ...types.Claim, namespace: item.namespace, name }), workloadOf(item));
  }
  for (const claim of all.filter(isClaim)) {
    const volumeKey = nameKey({ ...types.Volume, name: volumeOf(claim) ?? '' });
    if (!keys.has(nameKey(claim)) && !keys.has(volumeKey)) continue;
    const set = sets.get(claim.namespace)?.find((one) => isTemplateClaim(claim.name, one));
    const workload = set ? workloadOf(set) : found.get(nameKey(claim));
    if (!workload) continue;
    found.set(nameKey(claim), workload);
    found.set(volumeKey, workload);
  }
  return Object.fromEntries([...found].filter(([key]) => keys.has(key)));
}

/** The pod of a ReplicaSet counts for the Deployment. */
export function workloadOf(item: SimulatedObject): Workload {
  const { kind = item.kind, name = item.name } = (isPod(item) && controllerOf(item)) || {};
  const suffix = `-${item.labels['pod-template-hash']}`;
  return kind === 'ReplicaSet' && name.endsWith(suffix)
    ? { kind: 'Deployment', namespace: item.namespace, name: name.slice(0, -suffix.length) }
    : { kind, namespace: item.namespace, name };
}

export function workloadKey({ kind, namespace, name }: Workload): string {
  return `${namespace}/${name}/${kind}`;
}

/** Returns the workloads of objects, each only once. */
export function workloadsOf(
  { workloads = {} }: { readonly workloads?: Workloads },
  objects: readonly ObjectRef[],
): readonly Workload[] {
  const all = objects.flatMap((object) => workloads[nameKey(object)] ?? []);
  return [...new Map(all.map((workload) => [workloadKey(workload), workload])).values()];
}
