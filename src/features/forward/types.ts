import type { Event } from '../../base/emitter.ts';
import type { PodSocket } from '../../kube/http/webSocket.ts';
import type { Member } from '../../state/members/member.ts';
import type { PortFacts } from '../../state/objects/objects.ts';
import type { ClusterRef, SetKind } from '../../state/objects/refs.ts';
import type { ForwardServer } from '../../views/rows/rows.ts';

export interface AllMembers {
  readonly type: 'set';
  readonly setKind: SetKind;
  readonly set: string;
}

export interface ForwardIdentity<P extends Member | AllMembers = Member> extends ClusterRef {
  readonly namespace: string;
  readonly member: P;
  /** Binds the forward to this pod of the member. It then ends with the pod, and follows no successor. */
  readonly podUid?: string;
  /** A port number or the name of a container port. A name is looked up in the current pod. */
  readonly remotePort: number | string;
  /** The ID that the forwards to all pods of a set share. Absent for a single forward. */
  readonly memberOf?: string;
}

export interface Inspection extends ForwardServer {
  /** Why the forward must close. */
  readonly refusal?: string | undefined;
}

export interface PresentPod {
  readonly name: string;
  readonly uid: string;
  /**
   * Stands for the pod's current sandbox, which the API doesn't name. A tunnel leads to one sandbox
   * (`PortForwardRequest` in k8s.io/cri-api), and stays open after the kubelet has replaced that.
   */
  readonly sandbox: string;
  readonly ports: readonly PortFacts[];
}

/**
 * The pod that a forward currently targets, if any.
 * - `unready`: the pod is running but not ready. New connections wait briefly for a successor's readiness.
 * - `absent`: the pod doesn't exist, hasn't started or is being deleted.
 * - `forGood`: there will never be a pod, so the forward ends.
 * - `isGone`: the pod's set doesn't exist. The forward keeps waiting, because the set may be applied again.
 * - `leaving`: the UIDs of terminating pods. They accept no new connections, but keep their open connections
 *   until they exit.
 */
export type TargetPod = (
  | ({ readonly type: 'ready' } & PresentPod)
  | ({ readonly type: 'unready'; readonly why: string } & PresentPod)
  | { readonly type: 'absent'; readonly why: string; readonly forGood?: true; readonly isGone?: true }
) & { readonly leaving?: readonly string[] };

/** Watches the worker's store for changes to a forward's pod. */
export interface MemberWatch {
  readonly targetPod: TargetPod;
  readonly onDidChange: Event<TargetPod>;
  dispose(): void;
}

/**
 * Connects to pods through an API server. The WebSockets are open but **paused**, so that no early frame is
 * lost. The caller must resume them. Rejects with UserErrors: `not-found` and `gone` mean that the pod
 * doesn't exist any more.
 */
export interface PodConnector {
  readonly server: string;
  /** Whether to try tunnels. Becomes false if the server rejects a tunnel but accepts a channel. */
  hasTunnels: boolean;
  /** Opens a `SPDY/3.1+portforward.k8s.io` WebSocket for a pod. Doesn't connect to a port yet. */
  openTunnel(pod: PodName, signal: AbortSignal): Promise<PodSocket>;
  /** Opens a `v4.channel.k8s.io` WebSocket for one connection to a pod's port. */
  openChannel(pod: PodName, port: number, signal: AbortSignal): Promise<PodSocket>;
}

export interface PodName {
  readonly namespace: string;
  readonly name: string;
}
