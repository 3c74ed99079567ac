import type { Pod, SetObject } from './objects.ts';

export function targetRef({ context, targetId }: TargetRef): TargetRef {
  return targetId === undefined ? { context } : { context, targetId };
}

export function setRef(set: SetObject, target: TargetRef): SetRef {
  const { uid, name, namespace } = set.meta;
  return { kind: set.kind, ...targetRef(target), namespace, name, uid };
}

export function podRef(pod: Pod, target: TargetRef): PodRef {
  const { uid, name, namespace } = pod.meta;
  return { ...targetRef(target), namespace, name, uid };
}

/** Identifies a server and user. The context name isn't enough, because the kubeconfig may later use that name for another server. */
export interface TargetRef {
  readonly context: string;
  /**
   * A fingerprint of the server and user, from `cluster/targetId.ts`. If undefined, each command looks up the context's current server and
   * user.
   */
  readonly targetId?: string;
}

/** A StatefulSet or DaemonSet, identified by its UID. The names are for display and for API paths. */
export interface SetRef extends TargetRef {
  readonly kind: 'StatefulSet' | 'DaemonSet';
  readonly namespace: string;
  readonly name: string;
  readonly uid: string;
}

/** The pod of a row. Commands send the UID as a precondition. */
export interface PodRef extends TargetRef {
  readonly namespace: string;
  readonly name: string;
  readonly uid: string;
}

export interface NodeRef extends TargetRef {
  readonly name: string;
}
