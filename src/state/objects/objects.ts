// Kubernetes objects, reduced to the fields that rows and commands need.

import type { Taint, Toleration } from '../../domain/tolerations.ts';
import type { Manager } from './managers.ts';
import type { ClaimMark } from './restoreMark.ts';
import type { StoppingOperation } from './stopNote.ts';

/** The controller in `ownerReferences`. */
export interface Owner {
  readonly kind: string;
  readonly name: string;
  readonly uid: string;
}

export interface Meta {
  readonly uid: string;
  readonly name: string;
  /** '' for objects without a namespace. */
  readonly namespace: string;
  readonly resourceVersion: string;
  /** Milliseconds since 1970. */
  readonly created: number;
  /** When deletion was requested (ms since 1970): `deletionTimestamp` minus the grace period. */
  readonly deleting?: number;
  readonly labels: Readonly<Record<string, string>>;
  readonly owner?: Owner;
}

export interface SelectorRequirement {
  readonly key: string;
  readonly operator: string;
  readonly values?: readonly string[];
}

export interface NodeSelectorTerm {
  readonly matchExpressions?: readonly SelectorRequirement[];
  readonly matchFields?: readonly SelectorRequirement[];
}

/** The fields of a pod template that determine where a DaemonSet runs. */
export interface PlacementSpec {
  readonly nodeName?: string;
  readonly hostNetwork?: boolean;
  readonly nodeSelector?: Readonly<Record<string, string>>;
  /** `requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms` */
  readonly nodeAffinityTerms?: readonly NodeSelectorTerm[];
  readonly tolerations: readonly Toleration[];
}

export interface PortFacts {
  readonly container: string;
  readonly name?: string;
  readonly port: number;
  readonly protocol: string;
}

export interface ClaimTemplate {
  readonly name: string;
  readonly storage: string;
  readonly storageClass?: string;
}

/** The latest write of a field manager that owns a part of a set's pod template. `at` is in ms since 1970. */
export interface TemplateWrite {
  readonly manager: string;
  readonly at: number;
}

export interface SetBase {
  /** The credentials that the pod template spells out. They are only used for masking. */
  readonly credentials?: readonly string[];
  readonly meta: Meta;
  readonly templateWrite?: TemplateWrite;
  /** True if the pod template has the annotation of a restart. */
  readonly wasRestarted?: true;
  readonly manager?: Manager;
  readonly templateLabels: Readonly<Record<string, string>>;
  readonly generation: number;
  readonly updateStrategy: string;
  readonly minReadySeconds: number;
  readonly ports: readonly PortFacts[];
  readonly containers: readonly string[];
  readonly mainContainer: string;
  readonly configMaps: readonly string[];
  /** Includes those for pulling images. */
  readonly secrets: readonly string[];
  /** The name of the Secret that *Apply Manifest* generates. */
  readonly generatedSecret?: string;
}

export interface StatefulSet extends SetBase {
  readonly kind: 'StatefulSet';
  readonly replicas: number;
  /** `spec.ordinals.start`. */
  readonly start: number;
  readonly serviceName: string;
  readonly podManagementPolicy: string;
  readonly partition: number;
  /** A number or a percentage. Set only if the feature gate MaxUnavailableStatefulSet is on. */
  readonly maxUnavailable?: number | string;
  readonly claimTemplates: readonly ClaimTemplate[];
  readonly whenScaled: string;
  readonly whenDeleted: string;
  /** Set if its pods run a system that is known to stop without a majority of them. */
  readonly needsMajority?: true;
  /** The ID of that system. Absent if each pod is a separate server. */
  readonly quorumSystem?: string;
  /** Set if a container runs a known system, and may give it a password. */
  readonly hasLogin?: true;
  /** The count that the set had before Kube Sets stopped it. */
  readonly stoppedFrom?: number;
  readonly stoppedBy?: StoppingOperation;
  /** Set if the set has replaced another one, and isn't complete yet. */
  readonly isRecreated?: true;
  readonly status: {
    readonly observedGeneration: number;
    readonly replicas: number;
    readonly ready: number;
    readonly updated: number;
    readonly available: number;
    readonly currentRevision: string;
    readonly updateRevision: string;
  };
}

export interface DaemonSet extends SetBase {
  readonly kind: 'DaemonSet';
  readonly placement: PlacementSpec;
  readonly isNetworkPlugin?: true;
  /** The value of the `pod-template-generation` label on new pods, or '' if unknown. */
  readonly templateGeneration: string;
  readonly status: {
    readonly observedGeneration: number;
    readonly desired: number;
    readonly current: number;
    readonly ready: number;
    readonly updated: number;
    readonly available: number;
    readonly misscheduled: number;
  };
}

export type SetObject = StatefulSet | DaemonSet;

/** Amounts as written, such as `100m` and `256Mi`. */
export interface ResourceAmounts {
  readonly cpu?: string;
  readonly memory?: string;
}

export interface ContainerResources {
  readonly requests?: ResourceAmounts;
  readonly limits?: ResourceAmounts;
}

export interface ContainerFacts {
  readonly name: string;
  /** Whether it is an init container. Also true for sidecars. */
  readonly init: boolean;
  /** An init container with `restartPolicy: Always`. */
  readonly sidecar: boolean;
  readonly ready: boolean;
  readonly started: boolean;
  readonly restarts: number;
  /** `absent`: the kubelet hasn't reported a status yet. `unknown`: the status has no state. */
  readonly state: 'waiting' | 'running' | 'terminated' | 'unknown' | 'absent';
  readonly reason?: string;
  readonly message?: string;
  readonly exitCode?: number;
  readonly signal?: number;
  /** When the container was started (ms since 1970). Set only while it is running but not ready. */
  readonly startedAt?: number;
  /** When the startup or readiness probe first runs (ms since 1970). Set only with `startedAt`. */
  readonly probedFrom?: number;
  /**
   * When the startup or readiness probe will reach its `failureThreshold` if it keeps failing (ms since
   * 1970). Set only if `startedAt` is set.
   */
  readonly probedAt?: number;
  /** When the previous run started and finished (ms since 1970). */
  readonly lastStarted?: number;
  readonly lastFinished?: number;
  readonly lastReason?: string;
  readonly lastExitCode?: number;
  /** The last lines of output, or an error from the container runtime. */
  readonly lastMessage?: string;
  readonly resources?: ContainerResources;
}

export interface Condition {
  readonly type: string;
  readonly status: string;
  readonly reason?: string;
  readonly message?: string;
  /** When the condition last changed (ms since 1970). */
  readonly since?: number;
}

export interface Pod {
  readonly kind: 'Pod';
  readonly meta: Meta;
  readonly nodeName?: string;
  /** `nodeName`, or the node that the DaemonSet controller selected for the pod. */
  readonly targetNode?: string;
  readonly hostNetwork?: true;
  /** Set if its spec was changed in place. Kubernetes records that since 1.34. */
  readonly hasChangedSpec?: true;
  /** The values to mask in the pod's output. In the store, only those that its spec spells out. */
  readonly credentials?: readonly string[];
  /** Set if the pod is in repair, but one of its containers can start again. */
  readonly hasRestoredImage?: true;
  /** When the kubelet accepted the pod (ms since 1970). Set only in phase Pending. */
  readonly startedAt?: number;
  /** Set while the pod is being deleted. `graceEnd` is in ms since 1970. */
  readonly deletion?: { readonly graceEnd: number; readonly finalizers: readonly string[] };
  /** `controller-revision-hash`. */
  readonly revision: string;
  readonly phase: string;
  readonly reason?: string;
  readonly message?: string;
  readonly conditions: readonly Condition[];
  readonly containers: readonly ContainerFacts[];
  /** The container that kubectl uses for logs and shells, if the pod names one. */
  readonly defaultContainer?: string;
  readonly ports: readonly PortFacts[];
  /** The names of its claims, including `ephemeralClaims`. */
  readonly claims: readonly string[];
  /** The claims that are deleted with the pod. Absent if there are none. */
  readonly ephemeralClaims?: readonly string[];
}

/** The versions that patching a node changes. Each is absent until the kubelet has reported it. */
export interface NodeVersions {
  readonly kernel?: string | undefined;
  readonly kubelet?: string | undefined;
}

export interface Node extends NodeVersions {
  readonly kind: 'Node';
  readonly meta: Meta;
  readonly unschedulable: boolean;
  /** When the node got the taint of its cordon, in ms since 1970. */
  readonly cordonedAt?: number;
  readonly taints: readonly Taint[];
  /** `Ready`, and `NetworkUnavailable` while it is true. */
  readonly conditions: readonly Condition[];
  readonly allocatable?: ResourceAmounts;
}

export interface Claim {
  readonly kind: 'PersistentVolumeClaim';
  readonly meta: Meta;
  readonly phase: string;
  /** The requested size, for example `1Gi`. */
  readonly storage: string;
  /** The actual size, or '' until the claim is bound. */
  readonly capacity: string;
  readonly storageClass?: string;
  readonly volume?: string;
  /** Set if a restore has marked the claim, and hasn't finished. */
  readonly restoreMark?: ClaimMark;
}

export interface Warning {
  readonly kind: 'Event';
  readonly meta: Meta;
  readonly involved: { readonly kind: string; readonly name: string; readonly uid: string };
  readonly reason: string;
  readonly message: string;
  readonly count: number;
  /** The container that it is about. */
  readonly container?: string;
  /** The node whose kubelet reported it. */
  readonly node?: string;
  /** When it first occurred (ms since 1970). The Event can be created minutes later. */
  readonly first: number;
  /** When the warning last occurred (ms since 1970). */
  readonly last: number;
}
