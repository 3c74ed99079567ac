import type { Event } from '../../base/emitter.ts';
import type { ErrorData } from '../../base/errors.ts';
import type { NameRange } from '../../state/objects/names.ts';
import type { PodRef, SetRef } from '../../state/rows/rows.ts';

export interface ContextInfo {
  readonly name: string;
  readonly cluster: string;
  readonly server: string;
  readonly user: string;
  /** The context's namespace, or `default` */
  readonly namespace: string;
  readonly current: boolean;
}

/** Writes a line to the extension's log. Must not contain secrets. */
export type Log = (level: 'trace' | 'debug' | 'info' | 'warn' | 'error', message: string) => void;

/** The state of a watch. The watched data is current only in the `live` state. */
export type WatchState =
  | { readonly is: 'idle' }
  /** `plugin`: the credential plugin that the watch is waiting for. */
  | { readonly is: 'connecting'; readonly plugin?: string }
  | { readonly is: 'live' }
  | { readonly is: 'retrying'; readonly at: number; readonly why: ErrorData }
  | { readonly is: 'denied'; readonly what: ErrorData };

/** A change from a watch. After `replace`, the store has exactly these objects. */
export type Delta<T> =
  | { readonly type: 'replace'; readonly objects: readonly T[] }
  | { readonly type: 'put'; readonly object: T }
  | { readonly type: 'remove'; readonly uid: string };

/** Lists and watches a resource. Retries until stopped, even if access is denied. */
export interface Watched<T> {
  readonly state: WatchState;
  readonly onState: Event<WatchState>;
  readonly onDelta: Event<Delta<T>>;
  /** Fires with the first objects of a long list. A `replace` with the complete list follows. */
  readonly onPage: Event<readonly T[]>;
  start(): void;
  stop(): void;
  /**
   * Retries now if the watch is waiting for the server or a credential. Call this when the server is reachable again, or when the
   * user has requested something.
   */
  hurry(): void;
}

/** A `clusters` entry with absolute paths. `*Data` (base64) takes precedence over `*File`. */
export interface ClusterEntry {
  readonly name: string;
  readonly server: string;
  readonly caData?: string;
  readonly caFile?: string;
  readonly insecure: boolean;
  readonly tlsServerName?: string;
  readonly proxyUrl?: string;
  readonly disableCompression: boolean;
  /** Configuration for exec plugins (extension `client.authentication.k8s.io/exec`). */
  readonly execConfig?: unknown;
}

/** A `users[].user.exec` entry. `command` is an absolute path or a name in PATH. */
export interface ExecEntry {
  readonly apiVersion: string;
  readonly command: string;
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  readonly installHint?: string;
  readonly provideClusterInfo: boolean;
  readonly interactiveMode: string;
  /** The kubeconfig file's folder. */
  readonly folder: string;
}

export interface Impersonation {
  readonly user: string;
  readonly uid?: string;
  readonly groups: readonly string[];
  readonly extra: Readonly<Record<string, readonly string[]>>;
}

/** A `users` entry with absolute paths. Contains secrets: never log it or send it to the other thread. */
export interface UserEntry {
  readonly name: string;
  readonly certData?: string;
  readonly certFile?: string;
  readonly keyData?: string;
  readonly keyFile?: string;
  readonly token?: string;
  readonly tokenFile?: string;
  readonly username?: string;
  readonly password?: string;
  readonly exec?: ExecEntry;
  readonly authProvider?: { readonly name: string; readonly config: Readonly<Record<string, string>> };
  readonly as?: Impersonation;
}

/** An API server and the user who connects to it. */
export interface Target {
  readonly context: ContextInfo;
  readonly cluster: ClusterEntry;
  readonly user: UserEntry;
}

export interface Kubeconfig {
  readonly contexts: readonly ContextInfo[];
  readonly currentContext: string | undefined;
  /** The absolute paths of the files that were read, in order of priority. */
  readonly files: readonly string[];
  /** Returns the target of a context, by default the current one. @throws UserError (`no-kubeconfig`, `bad-kubeconfig`) */
  target(contextName?: string): Target;
}

export type Env = Readonly<Record<string, string | undefined>>;

/** A document of a manifest, with its original text. */
export interface ManifestObject {
  readonly text: string;
  readonly apiVersion: string;
  readonly kind: string;
  readonly name: string;
  readonly namespace: string | undefined;
  /** If set, only the object with this UID matches. A replacement with the same name doesn't. */
  readonly uid?: string;
}

export interface FieldCause {
  /**
   * The field's path in the server's format, or '' if there is none.
   * Examples: `spec.template.spec.containers[0].image`, `…containers[name="x"].image`.
   */
  readonly field: string;
  readonly message: string;
}

/** One change to an object that results from applying a manifest. */
export type ObjectChange =
  | {
      readonly is: 'replicas';
      readonly from: number;
      readonly to: number;
      /** Pods that will be deleted, in order. */
      readonly removed: readonly NameRange[];
      readonly claims: 'kept' | 'deleted' | 'none';
    }
  | { readonly is: 'rollout'; readonly pods: number; readonly onDelete: boolean }
  /** `from` and `to` are omitted for long values and Secret values. An empty string means that the field isn't set. */
  | { readonly is: 'field'; readonly path: string; readonly from?: string; readonly to?: string };

export type ApplyOutcome =
  | {
      readonly is: 'created' | 'configured' | 'unchanged';
      readonly warnings: readonly string[];
      /** The changes to the object, if the outcome is `configured`. */
      readonly changes?: readonly ObjectChange[];
    }
  | { readonly is: 'conflict'; readonly error: ErrorData; readonly causes: readonly FieldCause[] }
  | { readonly is: 'failed'; readonly error: ErrorData; readonly causes: readonly FieldCause[] }
  /** The document can't be validated, because it needs an object that doesn't exist yet, such as its namespace. */
  | { readonly is: 'deferred' };

/**
 * An object before and after a document is applied, as YAML.
 * The status and server-managed fields are omitted, and Secret values are masked.
 */
export interface Comparison {
  /** The outcome of a dry run. */
  readonly outcome: ApplyOutcome;
  /** The object in the cluster. Absent if it doesn't exist yet. */
  readonly live?: string;
  /**
   * The object after the apply. Absent if the server rejects the document.
   * For a `conflict`, this is the result of taking over the conflicting fields.
   */
  readonly after?: string;
}

export interface ClaimRef {
  readonly namespace: string;
  readonly name: string;
  readonly uid: string;
}

export interface PlannedClaim extends ClaimRef {
  /**
   * The object whose deletion also deletes the claim:
   * - `set`: its StatefulSet, because of `whenDeleted: Delete`
   * - `owner`: another owner
   * - `namespace`: its namespace
   * - `pod`: its pod, because the claim belongs to an ephemeral volume
   */
  readonly goesWith?: 'set' | 'owner' | 'namespace' | 'pod';
}

export interface PlannedObject {
  readonly object: ManifestObject;
  readonly uid: string | undefined;
  readonly exists: boolean;
  /** The plural resource name, for example `statefulsets`. */
  readonly resource?: string;
  /** False if the server doesn't serve the kind. In that case, no such object exists. */
  readonly served?: false;
  /** True if deleting the StatefulSet would delete its claims. With `keep`, its policy is first changed to `whenDeleted: Retain`. */
  readonly retains?: true;
  /** For a CustomResourceDefinition, counts its custom resources that aren't in the manifest. `complete` is false if there may be more. */
  readonly customResources?: { readonly count: number; readonly complete: boolean };
}

export interface DeletePlan {
  /** The objects, in deletion order. */
  readonly objects: readonly PlannedObject[];
  /** All volume claims that belong to the objects or would be deleted with them. Includes claims that are listed in `objects`. */
  readonly claims: readonly PlannedClaim[];
  /**
   * The UIDs to delete, in order. There is one list for keeping the claims and one for deleting them.
   * With `keep`, no data is deleted, directly or indirectly.
   */
  readonly deletes: { readonly keep: readonly string[]; readonly delete: readonly string[] };
  readonly context: string;
  readonly server: string;
  readonly targetId?: string;
}

/** Pods that a change deletes or re-creates: the pods of the set `name`, or the pod `name` if `kind` is absent. */
export interface AffectedPods {
  readonly kind?: 'StatefulSet' | 'DaemonSet';
  readonly namespace: string;
  readonly name: string;
  /** Limits the ordinals of a StatefulSet. Both bounds are inclusive. */
  readonly lowest?: number;
  readonly highest?: number;
}

export interface TerminatingClaims {
  /** The names of the claims, as `namespace/name` if the pods are in several namespaces. */
  readonly names: readonly string[];
  /** Why the list may be incomplete. */
  readonly error?: string;
}

export interface RevisionPod extends PodRef {
  /** The ControllerRevision that the pod runs. */
  readonly revision: string;
}

/** The parts of a StatefulSet or DaemonSet that determine the effect of scaling or restarting it. */
export interface SetSpec {
  readonly generation: number;
  /** Whether the pod management policy is Parallel. */
  readonly parallel: boolean;
  /** For a StatefulSet, `spec.replicas`. For a DaemonSet, the number of eligible nodes. */
  readonly pods: number;
  readonly firstOrdinal: number;
  readonly updatesOnDelete: boolean;
  /** The partition of the rolling update. A partition of N leaves the first N pods unchanged. */
  readonly partition: number;
  readonly maxUnavailable: string;
  /**
   * The pods that must be deleted during an update.
   * Otherwise, the controller would wait for them to become ready (kubernetes/kubernetes#67250).
   */
  readonly unready: readonly RevisionPod[];
  readonly claimTemplates: readonly string[];
  /** Whether the claims of removed pods are deleted, too. */
  readonly deletesClaims: boolean;
  /** The HorizontalPodAutoscaler that controls the number of pods. */
  readonly autoscaler?: string;
}

/** A stored version of a set's pod template. */
export interface Revision {
  /** The name of the ControllerRevision. */
  readonly name: string;
  readonly number: number;
  /** The creation time, in ms since 1970. */
  readonly created: number;
  readonly images: readonly string[];
  /** The differences from the previous revision. Empty for the oldest one. */
  readonly changes: readonly ObjectChange[];
  readonly pods: readonly string[];
  /** The pod template as YAML. */
  readonly template: string;
}

export interface Permission {
  readonly verb: string;
  /** The API group. Absent for the core group. */
  readonly group?: string;
  readonly resource: string;
  readonly subresource?: string;
  /** The namespace. Omit it to check all namespaces or a cluster-scoped resource. */
  readonly namespace?: string;
  readonly name?: string;
}

export interface PodNode {
  /** The node's name. Absent if the pod isn't scheduled. */
  readonly name?: string;
  /** The node's state, or `unknown` if the user isn't allowed to read nodes. */
  readonly is: 'ready' | 'notReady' | 'gone' | 'unknown' | 'none';
}

/** What a drain would do to a pod. */
export interface Eviction {
  readonly namespace: string;
  readonly name: string;
  readonly owner?: { readonly kind: string; readonly name: string };
  /** Why the server wouldn't allow the eviction now, for example because of a PodDisruptionBudget. */
  readonly blocked?: string;
  /** True if the user isn't allowed to check the eviction. */
  readonly unchecked?: true;
  /** For a pod of a StatefulSet: how many ready pods would remain, and how many there should be. */
  readonly remaining?: { readonly ready: number; readonly replicas: number };
}

export interface VolumeTemplate {
  readonly name: string;
  /** The size as a quantity, for example `10Gi`. */
  readonly size: string;
}

export interface GrowPlan {
  /** The new size in the server's canonical form. For example, 1.5Gi becomes 1536Mi. */
  readonly capacity: string;
  /** The claims that don't have the new size yet. */
  readonly claims: readonly ClaimRef[];
  /** The StatefulSet with the new size, as JSON. */
  readonly manifest: string;
  /** Whether the StatefulSet itself has to be re-created. */
  readonly replaces: boolean;
  /** Tools that manage the set and may restore the old size. */
  readonly managers: readonly string[];
}

/** A plan to re-create a StatefulSet so that its immutable fields can be changed. */
export interface ReplacePlan {
  readonly set: SetRef;
  /** The new StatefulSet, as JSON. */
  readonly manifest: string;
  readonly fields: readonly string[];
  /** The old and new values of `fields`. For claim templates, only the sizes are compared. */
  readonly changes: readonly ObjectChange[];
  /** Other tools that manage the set. */
  readonly managers: readonly string[];
}
