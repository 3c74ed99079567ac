import type { Pod, SetObject } from './objects.ts';

export function clusterRef({ context, clusterId }: ClusterRef): ClusterRef {
  return clusterId === undefined ? { context } : { context, clusterId };
}

export function setRef(set: SetObject, target: ClusterRef): SetRef {
  const { uid, name, namespace } = set.meta;
  return { kind: set.kind, ...clusterRef(target), namespace, name, uid };
}

export function podRef(pod: Pod, target: ClusterRef): PodRef {
  const { uid, name, namespace } = pod.meta;
  return { ...clusterRef(target), namespace, name, uid };
}

/** A context whose name is shown to the user. */
export interface LabeledContext {
  readonly context: string;
  /** The short name from `contextLabels`. It changes with the kubeconfig, so never store it or key by it. */
  readonly contextLabel?: string | undefined;
}

/** Returns the name to show where space is limited. */
export function shortName({ context, contextLabel }: LabeledContext): string {
  return contextLabel ?? context;
}

/** Identifies a server and user. A context's name isn't enough: it may later point to another server. */
export interface ClusterRef {
  readonly context: string;
  /**
   * A fingerprint of the server and user, from `clusterIdentity.ts`. If undefined, each command looks up the
   * context's current server and user.
   */
  readonly clusterId?: string;
}

/** A StatefulSet or DaemonSet, identified by its UID. The names are for display and for API paths. */
export interface SetRef extends ClusterRef {
  readonly kind: SetKind;
  readonly namespace: string;
  readonly name: string;
  readonly uid: string;
}

/** The pod of a row. Commands send the UID as a precondition. */
export interface PodRef extends ClusterRef {
  readonly namespace: string;
  readonly name: string;
  readonly uid: string;
}

export interface NodeRef extends ClusterRef {
  readonly name: string;
}

export type SetKind = SetObject['kind'];

/** The plural name of each kind in the API, and the field of its `status` that counts ready pods. */
export const setKinds = {
  StatefulSet: { resource: 'statefulsets', readyField: 'readyReplicas' },
  DaemonSet: { resource: 'daemonsets', readyField: 'numberReady' },
} as const satisfies Record<SetKind, { resource: string; readyField: string }>;

export const setResources = Object.values(setKinds).map(({ resource }) => resource);

export function isSetKind(kind: string): kind is SetKind {
  return Object.hasOwn(setKinds, kind);
}

/** Returns the number of pods that the controller aims for. */
export function desiredPods(set: SetObject): number {
  return set.kind === 'StatefulSet' ? set.replicas : set.status.desired;
}
