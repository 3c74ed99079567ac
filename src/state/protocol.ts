import type { ErrorData } from '../base/errors.ts';
import type { WatchState } from '../kube/api/types.ts';
import type { ContextInfo } from '../kube/auth/types.ts';
import { request, notification } from '../rpc/messages.ts';
import type {
  KeyedKind,
  KindRef,
  ObjectKeys,
  NodeLabel,
  PlacementPreview,
  Listing,
} from './objects/lookups.ts';
import type { SetRef, ClusterRef, LabeledContext } from './objects/refs.ts';

/** The settings that the worker needs. Sent at start and after every change. */
export interface WorkerSettings {
  /** The kubeconfig paths. If the list is empty, KUBECONFIG or ~/.kube/config is used. */
  readonly kubeconfig: readonly string[];
  /** The window's context. If undefined, the kubeconfig's current context is used. */
  readonly context: string | undefined;
  /** The window's namespaces. Undefined means all namespaces, or the context's namespace if the user lacks cluster-wide access. */
  readonly namespaces: readonly string[] | undefined;
  readonly forwardAddress: string;
  /** If false, clients of *Connect by Name* need no password. */
  readonly requirePassword?: boolean;
  readonly clusterDomain?: string;
  /** Patterns to match against the context, cluster and server. On a match, the user must type a name to confirm destructive operations. */
  readonly protectedContexts?: readonly string[];
  /** Patterns to match against the context, cluster and server. On a match, all changes are rejected. */
  readonly readOnlyContexts?: readonly string[];
  /** If false, the contents of Secrets are never read, not even for key completion or connection strings. */
  readonly readSecrets?: boolean;
  /** The permissions that commands need, such as `patch statefulsets.apps/scale`. */
  readonly permissions?: readonly string[];
  /** The cluster IDs that renewed credentials keep, by their own ID. With them, port forwards can be restored after a restart. */
  readonly clusterIds?: Readonly<Record<string, string>>;
}

export interface ConnectionState {
  readonly context: string | undefined;
  /** See {@link LabeledContext}. */
  readonly contextLabel?: string | undefined;
  readonly server: string | undefined;
  readonly namespaces: readonly string[] | undefined;
  /** The namespace for objects that don't specify one. Undefined if there is no context. */
  readonly namespace: string | undefined;
  /** The worst state among the watches that the views depend on. */
  readonly watch: WatchState;
  /** An error that leaves the views with nothing to show. It determines which welcome view appears. */
  readonly error: ErrorData | undefined;
  /** True if the kubeconfig has changed and _Refresh_ would switch to a different context, namespace, server or user. */
  readonly isOutdated?: boolean;
  /** Whether the `readOnlyContexts` setting blocks changes. */
  readonly readOnly?: boolean;
  /** Whether the `protectedContexts` setting applies. If so, the user must type a name to confirm destructive commands. */
  readonly isProtected?: boolean;
  /** For each namespace, the {@link WorkerSettings.permissions} that the user lacks. Incomplete until they have been checked. */
  readonly denied?: Readonly<Record<string, readonly string[]>>;
  /** What a running credential plugin of any context has written to standard error, such as a device code. It is untrusted text. */
  readonly signIn?: SignInPrompt;
  /** True if listing has finished and found no sets. */
  readonly empty: boolean;
  /** When the data was last known to be live (ms since 1970). */
  readonly liveAt: number | undefined;
  /** The time until the next attempt in ms, while `watch` is `retrying`. It isn't a timestamp, because the threads' clocks differ. */
  readonly retryIn?: number;
}

export interface SignInPrompt extends LabeledContext {
  readonly text: string;
}

export interface Where extends ClusterRef, LabeledContext {
  readonly server: string;
  readonly namespace: string;
}

/** A set in a manifest. If `namespace` is missing, the set is in the namespace to which the manifest would be applied. */
export interface SetInManifest {
  readonly kind: SetRef['kind'];
  readonly namespace: string | undefined;
  readonly name: string;
}

/** The result of a {@link lookups} request. Null if no cluster is connected or the user lacks permission. */
export type Lookup<T> = T | null;

/**
 * Requests that help users to edit manifests. They return data only while the window is connected, and never start a connection. Results
 * are cached for a few seconds.
 */
export const lookups = {
  /** The API server's version, e.g. `v1.34.4` */
  version: request<void, Lookup<string>>('lookup/version'),
  /** Lists the names of all objects of a kind, without reading their contents. For a namespaced kind, lists one namespace. */
  names: request<KindRef & { namespace: string | undefined }, Lookup<Listing<string>>>('lookup/names'),
  keys: request<{ kind: KeyedKind; namespace: string; name: string }, Lookup<ObjectKeys>>('lookup/keys'),
  nodeLabels: request<void, Lookup<Listing<NodeLabel>>>('lookup/nodeLabels'),
  /** Returns the nodes on which a DaemonSet would run. `podSpec` is its `spec.template.spec` as JSON. Returns null for an invalid spec. */
  placementPreview: request<{ podSpec: unknown }, Lookup<PlacementPreview>>('lookup/placement'),
};

export const stateRequests = {
  configure: request<WorkerSettings, void>('configure'),
  /** Returns the cluster that commands use, and the default namespace for objects. */
  where: request<void, Where>('where'),
  contexts: request<void, readonly (ContextInfo & { readonly label: string })[]>('contexts'),
  namespaces: request<void, readonly string[]>('namespaces'),
  /** Reads the kubeconfig and lists everything again. */
  refresh: request<void, void>('refresh'),
  sets: request<void, readonly SetRef[]>('sets'),
};

export const connectionChanged = notification<ConnectionState>('connection');

export const streamEnded = notification<{ id: string; error: ErrorData | undefined }>('stream/end');

/** Reports an entry for {@link WorkerSettings.clusterIds}. */
export const clusterIdAssigned = notification<{ readonly own: string; readonly id: string }>(
  'clusterIdAssigned',
);
