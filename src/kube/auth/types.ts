export interface ContextInfo {
  readonly name: string;
  readonly cluster: string;
  readonly server: string;
  readonly user: string;
  /** The context's namespace, or `default` */
  readonly namespace: string;
  readonly current: boolean;
}

/** An entry of a kubeconfig that isn't used, because an earlier file has one with the same name. */
export interface HiddenEntry {
  readonly type: 'context' | 'cluster' | 'user';
  readonly name: string;
  /** The absolute paths of its own file, and of the earlier one. */
  readonly file: string;
  readonly hiddenBy: string;
}

/** A `clusters` entry with absolute paths. `*Data` is base64. */
export interface ClusterEntry {
  readonly name: string;
  /** The URL without a user name and password. */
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

export interface ClusterIdentity {
  readonly context: ContextInfo;
  readonly cluster: ClusterEntry;
  readonly user: UserEntry;
}

export type Env = Readonly<Record<string, string | undefined>>;
