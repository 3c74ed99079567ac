import type { ErrorData } from '../base/errors.ts';
import type { WatchState } from '../kube/api/types.ts';
import type { ContextInfo, HiddenEntry } from '../kube/auth/types.ts';
import { notification, request } from '../rpc/messages.ts';
import type {
  KeyedKind,
  KindRef,
  Listing,
  NodeLabel,
  ObjectKeys,
  PlacementPreview,
} from './objects/lookups.ts';
import type { ClusterRef, LabeledContext, SetRef } from './objects/refs.ts';

export type NamespacesByContext = readonly (readonly [context: string, namespaces: readonly string[]])[];

/** The settings that the worker needs. Sent at start and after every change. */
export interface WorkerSettings {
  /** The kubeconfig paths. If the list is empty, KUBECONFIG or ~/.kube/config is used. */
  readonly kubeconfig: readonly string[];
  /** The window's context. If undefined, the kubeconfig's current context is used. */
  readonly context: string | undefined;
  /**
   * The namespaces of each context that isn't in `namespacesByContext`. Undefined means all, or the context's
   * one without cluster-wide access.
   */
  readonly namespaces: readonly string[] | undefined;
  readonly namespacesByContext?: NamespacesByContext;
  readonly forwardAddress: string;
  /** If false, clients of *Connect by Name* need no password. */
  readonly requirePassword?: boolean;
  readonly clusterDomain?: string;
  /** If false, labels have whole names. */
  readonly shortenNames?: boolean;
  /** Patterns for the context, cluster or server. On a match, destructive operations need a typed name. */
  readonly protectedContexts?: readonly string[];
  /** Patterns to match against the context, cluster and server. On a match, all changes are rejected. */
  readonly readOnlyContexts?: readonly string[];
  /** If false, the contents of Secrets are never read, not even for key completion or connection strings. */
  readonly readSecrets?: boolean;
  /** The permissions that commands need, such as `patch statefulsets.apps/scale`. */
  readonly permissions?: readonly string[];
  /** The cluster IDs that renewed credentials keep, by their own ID. Restoring port forwards needs them. */
  readonly clusterIds?: Readonly<Record<string, string>>;
}

/** Returns the namespaces that the user has selected in a context, if any. */
export function selectedNamespaces(
  { namespaces, namespacesByContext }: Pick<WorkerSettings, 'namespaces' | 'namespacesByContext'>,
  context: string | undefined,
): readonly string[] | undefined {
  return namespacesByContext?.find(([name]) => name === context)?.[1] ?? namespaces;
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
  /** True if _Refresh_ would switch to another context, namespace, server or user. */
  readonly isOutdated?: boolean;
  /** Whether the `readOnlyContexts` setting blocks changes. */
  readonly readOnly?: boolean;
  /** Whether {@link WorkerSettings.protectedContexts} applies. */
  readonly isProtected?: boolean;
  /** The {@link WorkerSettings.permissions} that the user lacks, by namespace. Incomplete until checked. */
  readonly denied?: Readonly<Record<string, readonly string[]>>;
  /** The untrusted error output of any context's running credential plugin, such as a device code. */
  readonly signIn?: SignInPrompt;
  /** True if listing has finished and found no sets. */
  readonly empty: boolean;
  /** When the data was last known to be live (ms since 1970). */
  readonly liveAt: number | undefined;
  /** The ms until the next attempt while `retrying`. Not a timestamp, because the threads' clocks differ. */
  readonly retryIn?: number;
}

export interface SignInPrompt extends LabeledContext {
  readonly text: string;
}

export interface Where extends ClusterRef, LabeledContext {
  readonly server: string;
  readonly namespace: string;
}

/** A set in a manifest. `namespace` defaults to the one to which the manifest would be applied. */
export interface SetInManifest {
  readonly kind: SetRef['kind'];
  readonly namespace: string | undefined;
  readonly name: string;
}

/** The result of a {@link lookups} request. Null if no cluster is connected or the user lacks permission. */
export type Lookup<T> = T | null;

/**
 * Requests that help users to edit manifests. They return data only while the window is connected, and never
 * start a connection. Results are cached for a few seconds.
 */
export const lookups = {
  /** The API server's version, e.g. `v1.34.4` */
  version: request<void, Lookup<string>>('lookup/version'),
  /** Lists the names of a kind's objects without their contents, in one namespace if it is namespaced. */
  names: request<KindRef & { namespace: string | undefined }, Lookup<Listing<string>>>('lookup/names'),
  keys: request<{ kind: KeyedKind; namespace: string; name: string }, Lookup<ObjectKeys>>('lookup/keys'),
  hasSet: request<SetInManifest, Lookup<boolean>>('lookup/hasSet'),
  nodeLabels: request<void, Lookup<Listing<NodeLabel>>>('lookup/nodeLabels'),
  /** Returns where a DaemonSet with this `spec.template.spec` would run, or null if that is invalid. */
  placementPreview: request<{ podSpec: unknown }, Lookup<PlacementPreview>>('lookup/placement'),
};

export interface ListedContext extends ContextInfo {
  /** The unique short name. */
  readonly label: string;
  /** True for the window's context, which can differ from the kubeconfig's current one. */
  readonly isSelected: boolean;
  readonly hiddenEntries: readonly HiddenEntry[];
}

/** Where the user can put new objects. */
export interface NamespaceAccess {
  /** The selected namespaces, or else that of the context, unless it is `default`. */
  readonly preferred: readonly string[];
  /** Whether the user may create namespaces. Undefined without a connection or an answer. */
  readonly mayCreate?: boolean;
}

export const stateRequests = {
  configure: request<WorkerSettings, void>('configure'),
  /** Returns the cluster that commands use, and the default namespace for objects. */
  where: request<void, Where>('where'),
  contexts: request<void, readonly ListedContext[]>('contexts'),
  namespaces: request<void, readonly string[]>('namespaces'),
  /** Never starts a connection. Without a valid kubeconfig, only the selected namespaces are known. */
  namespaceAccess: request<void, NamespaceAccess>('namespaceAccess'),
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
