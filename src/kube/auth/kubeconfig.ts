import { stat } from 'node:fs/promises';
import { delimiter, join, resolve } from 'node:path';
import * as l10n from '@vscode/l10n';
import { UserError } from '../../base/errors.ts';
import { isSameJson } from '../../base/json.ts';
import { kubeFolder } from './environment.ts';
import { type KubeconfigFile, parseKubeconfigFile } from './kubeconfigFile.ts';
import type { ClusterEntry, ClusterIdentity, ContextInfo, Env, HiddenEntry, UserEntry } from './types.ts';

export interface KubeconfigDeps {
  /** Reads a file. Only bytes can be UTF-16. Rejects with code `ENOENT` if the file doesn't exist. */
  readFile(path: string): Promise<string | Uint8Array>;
  readonly env?: Env;
}

/**
 * Returns the kubeconfig paths from the setting.
 * If the setting is empty, falls back to `KUBECONFIG` and then to `~/.kube/config`, as kubectl does.
 */
export async function kubeconfigPaths(
  setting: readonly string[],
  env: Env,
  home: string,
): Promise<readonly string[]> {
  if (setting.length > 0) return setting.map((path) => path.replace(/^~(?=$|[\\/])/, () => home));
  const listed = (env.KUBECONFIG ?? '').split(delimiter).filter((path) => path !== '');
  return listed.length > 0 ? listed : [join(await kubeFolder(env, home), 'config')];
}

/** Returns a string that changes when a file is created, changed, replaced or removed. Follows links. */
export async function modifiedAt(paths: readonly string[]): Promise<string> {
  const stats = await Promise.allSettled(paths.map((path) => stat(path)));
  return stats
    .map((file) => (file.status === 'fulfilled' ? `${file.value.mtimeMs} ${file.value.ino}` : 'missing'))
    .join();
}

/**
 * Reads and merges the files by kubectl's rules: each value and each entry comes from the first file that has
 * it. Missing files are ignored if at least one file exists. Rules:
 * https://kubernetes.io/docs/concepts/configuration/organize-cluster-access-kubeconfig/#merging-kubeconfig-files
 * @throws UserError `no-kubeconfig` if there is no file or no content, `bad-kubeconfig` for an invalid file
 */
export async function loadKubeconfig(paths: readonly string[], deps: KubeconfigDeps): Promise<Kubeconfig> {
  const read: KubeconfigFile[] = [];
  const empty: string[] = [];
  for (const path of [...new Set(paths.map((p) => resolve(p)))]) {
    const text = await readIfExists(path, deps);
    if (text === undefined) continue;
    const parsed = parseKubeconfigFile(path, text);
    if (parsed) read.push(parsed);
    else empty.push(path);
  }
  if (read.length === 0) throw notFound(paths, empty, deps.env);
  return new Kubeconfig(read, [...read.map((f) => f.file), ...empty]);
}

export class Kubeconfig {
  readonly contexts: readonly ContextInfo[];
  readonly currentContext: string | undefined;
  /** The absolute paths of the files that were read, in order of priority. */
  readonly files: readonly string[];
  readonly #clusters: ReadonlyMap<string, ClusterEntry>;
  readonly #users: ReadonlyMap<string, UserEntry>;
  readonly #read: readonly KubeconfigFile[];

  constructor(read: readonly KubeconfigFile[], files: readonly string[]) {
    this.files = files;
    this.#read = read;
    this.currentContext = read.find((f) => f.currentContext !== undefined)?.currentContext;
    this.#clusters = firstByName(read.flatMap((f) => f.clusters));
    this.#users = firstByName(read.flatMap((f) => f.users));
    this.contexts = [...firstByName(read.flatMap((f) => f.contexts)).values()].map((context) => ({
      ...context,
      server: shownServer(this.#clusters.get(context.cluster)),
      namespace: context.namespace || 'default',
      current: context.name === this.currentContext,
    }));
  }

  /** Resolves a context, or the current one. @throws UserError (`no-kubeconfig`, `bad-kubeconfig`) */
  target(contextName?: string): ClusterIdentity {
    const name = contextName ?? this.currentContext;
    if (name === undefined) throw this.#noContext();
    const context = this.contexts.find((c) => c.name === name);
    if (!context) {
      throw this.#bad(l10n.t('Context "{0}" doesn\'t exist in {1}.', name, this.files.join(', ')));
    }
    const cluster = this.#clusters.get(context.cluster);
    if (!cluster?.server) {
      throw this.#bad(
        l10n.t('Cluster "{0}" of context "{1}" is missing or has no server.', context.cluster, name),
      );
    }
    if (mayHavePassword(cluster.server)) {
      throw this.#bad(
        l10n.t(
          'Cluster "{0}" has an invalid server address. Remove the user name and password, or write an "@" in its path as %40.',
          cluster.name,
        ),
      );
    }
    if (!URL.canParse(cluster.server) || !/^https?:/.test(cluster.server)) {
      throw this.#bad(
        l10n.t('Cluster "{0}" has an invalid server address. Use an https:// URL.', cluster.name),
      );
    }
    // Without TLS, no credentials are sent, so the user may be missing.
    const needsUser = context.user !== '' && cluster.server.startsWith('https:');
    const user = this.#users.get(context.user) ?? (needsUser ? undefined : { name: context.user });
    if (!user) {
      throw this.#bad(l10n.t('User "{0}" of context "{1}" is missing.', context.user, name));
    }
    const conflict = clusterProblem(cluster) ?? userProblem(user) ?? pluginProblem(user);
    if (conflict !== undefined) throw this.#bad(conflict);
    return { context, cluster, user };
  }

  /**
   * Returns the entries that a file defines for a context, but that an earlier file hides with other content.
   * The context may then lead to another server or user than that file says.
   */
  hiddenEntries(contextName: string): readonly HiddenEntry[] {
    return this.#read.flatMap((file) => {
      const context = file.contexts.find(({ name }) => name === contextName);
      if (!context) return [];
      const names = { context: context.name, cluster: context.cluster, user: context.user };
      return ENTRY_TYPES.flatMap((type) => {
        const name = names[type];
        const entryIn = (other: KubeconfigFile) => other[`${type}s`].find((entry) => entry.name === name);
        const [entry, firstFile = file] = [entryIn(file), this.#read.find(entryIn)];
        if (!entry || isSameEntry(entry, entryIn(firstFile))) return [];
        return { type, name, file: file.file, hiddenBy: firstFile.file };
      });
    });
  }

  #noContext(): UserError {
    if (this.contexts.length === 0) {
      return new UserError({
        code: 'no-kubeconfig',
        message: l10n.t('No contexts in {0}.', this.files.join(', ')),
        remedy: l10n.t(
          'Add your cluster to the kubeconfig. The documentation of your Kubernetes provider explains how.',
        ),
      });
    }
    return new UserError({
      code: 'no-kubeconfig',
      message: l10n.t('No current context in {0}.', this.files.join(', ')),
      remedy: l10n.t('Choose one with Kube Sets: Select Context.'),
      reason: 'NoCurrentContext',
    });
  }

  #bad(message: string): UserError {
    return new UserError({
      code: 'bad-kubeconfig',
      message,
      remedy: l10n.t('Correct the kubeconfig, or choose another context with Kube Sets: Select Context.'),
    });
  }
}

const ENTRY_TYPES = ['context', 'cluster', 'user'] as const;

/** Ignores the folder of a plugin, which is that of its kubeconfig. */
function isSameEntry(a: UserEntry, b: UserEntry | undefined): boolean {
  const contentOf = (entry: UserEntry | undefined) => ({ ...entry, exec: { ...entry?.exec, folder: '' } });
  return isSameJson(contentOf(a), contentOf(b));
}

/** Loading removes credentials. A remaining `@` may end a password with an unescaped `/`, `?` or `#`. */
function mayHavePassword(server: string): boolean {
  return server.includes('@');
}

function shownServer(cluster: ClusterEntry | undefined): string {
  return cluster && URL.canParse(cluster.server) && !mayHavePassword(cluster.server) ? cluster.server : '';
}

// kubectl rejects the same combinations of fields, but only in the context that it uses (client-go,
// tools/clientcmd/validation.go).

function clusterProblem({ name, server, insecure, caData, caFile }: ClusterEntry): string | undefined {
  if (caData && caFile) {
    return l10n.t(
      'Cluster "{0}" has both certificate-authority and certificate-authority-data. Only one is allowed.',
      name,
    );
  }
  if (insecure && (caData ?? caFile) && server.startsWith('https:')) {
    return l10n.t(
      'Cluster "{0}" has both a certificate authority and insecure-skip-tls-verify. Only one is allowed.',
      name,
    );
  }
  return undefined;
}

function userProblem({ name, certData, certFile, keyData, keyFile, ...user }: UserEntry): string | undefined {
  if ((user.token && user.password) ?? ((user.token ?? user.tokenFile) && user.username)) {
    return l10n.t('User "{0}" has both a token and a password. Only one is allowed.', name);
  }
  if (user.as?.user === '')
    return l10n.t('User "{0}" has as-uid, as-groups or as-user-extra without "as".', name);
  if (!certData && !certFile) return undefined;
  if (certData && certFile) return both(name, 'client-certificate', 'client-certificate-data');
  if (keyData && keyFile) return both(name, 'client-key', 'client-key-data');
  return (keyData ?? keyFile)
    ? undefined
    : l10n.t('User "{0}" has a client certificate, but no client-key.', name);
}

function pluginProblem({ name, exec, authProvider }: UserEntry): string | undefined {
  if (!exec) return undefined;
  if (authProvider) return both(name, 'exec', 'auth-provider');
  if (exec.command === '' || '' in exec.env)
    return l10n.t('The plugin of user "{0}" needs a command, and a name for each variable in env.', name);
  if (['Never', 'IfAvailable', 'Always'].includes(exec.interactiveMode)) return undefined;
  return l10n.t('The plugin of user "{0}" needs interactiveMode "Never", "IfAvailable" or "Always".', name);
}

function both(user: string, first: string, second: string): string {
  return l10n.t('User "{0}" has both {1} and {2}. Only one is allowed.', user, first, second);
}

function firstByName<T extends { readonly name: string }>(all: readonly T[]): Map<string, T> {
  const byName = new Map<string, T>();
  for (const entry of all) if (!byName.has(entry.name)) byName.set(entry.name, entry);
  return byName;
}

async function readIfExists(path: string, deps: KubeconfigDeps): Promise<string | Uint8Array | undefined> {
  try {
    return await deps.readFile(path);
  } catch (error) {
    const code = (error as NodeJS.ErrnoException).code;
    if (code === 'ENOENT' || code === 'ENOTDIR' || code === 'ENAMETOOLONG') return undefined;
    throw new UserError(
      {
        code: 'bad-kubeconfig',
        message: l10n.t("Can't read kubeconfig {0}: {1}.", path, code ?? 'unknown error'),
        redactedMessage: l10n.t("Can't read a kubeconfig file."),
        remedy: blockedHostRemedy(code) ?? l10n.t('Check the file and its permissions.'),
        reason: code,
      },
      { cause: error },
    );
  }
}

/** Returns the remedy if this error code means that VS Code blocks the file's host, such as `\\wsl$`. */
export function blockedHostRemedy(code: string | undefined): string | undefined {
  return code === 'ERR_UNC_HOST_NOT_ALLOWED'
    ? l10n.t('Add the host of this path to the setting security.allowedUNCHosts, and restart VS Code.')
    : undefined;
}

function notFound(paths: readonly string[], empty: readonly string[], env: Env = {}): UserError {
  const code = 'no-kubeconfig';
  const remedy = l10n.t('Create ~/.kube/config, or set KUBECONFIG or the setting kubesets.kubeconfig.');
  if (empty.length > 0)
    return new UserError({ code, message: l10n.t('Empty kubeconfig: {0}.', empty.join(', ')), remedy });
  // The variable may have a kubeconfig's content, with its credentials.
  if (paths.some((path) => env.KUBECONFIG?.split(delimiter).includes(path))) {
    const message = l10n.t('KUBECONFIG names no file.');
    return new UserError({ code, message, remedy: l10n.t('Set it to the path of a kubeconfig file.') });
  }
  const message = l10n.t('No kubeconfig found at {0}.', paths.join(', '));
  return new UserError({ code, message, redactedMessage: l10n.t('No kubeconfig found.'), remedy });
}
