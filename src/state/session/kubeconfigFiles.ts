import { readFile } from 'node:fs/promises';
import { homedir } from 'node:os';
import { isDeepStrictEqual } from 'node:util';
import { UserError } from '../../base/errors.ts';
import { clusterId } from '../../kube/auth/clusterIdentity.ts';
import { type Kubeconfig, kubeconfigPaths, loadKubeconfig, modifiedAt } from '../../kube/auth/kubeconfig.ts';
import type { ClusterIdentity, Env } from '../../kube/auth/types.ts';

export class KubeconfigFiles {
  readonly #paths: () => Promise<readonly string[]>;
  readonly #env: Env;
  #used: Promise<Kubeconfig> | undefined;
  #newer: Promise<Kubeconfig | undefined> | undefined;
  #newest: Kubeconfig | undefined;
  /** The modification times of the files at the last check. */
  #modified: Promise<string> | undefined;

  /** `setting` returns the kubeconfig files from the user's settings. */
  constructor(setting: () => readonly string[], env: Env) {
    this.#env = env;
    this.#paths = () => kubeconfigPaths(setting(), env, homedir());
  }

  /**
   * Returns the kubeconfig in use. Reads the files first if necessary. If the kubeconfig is replaced in the
   * meantime, returns the new one.
   * @throws UserError like `loadKubeconfig`
   */
  async load(): Promise<Kubeconfig> {
    if (!this.#used) {
      this.#modified = this.#paths().then(modifiedAt);
      this.#used = this.read();
    }
    const loading = this.#used;
    try {
      const kubeconfig = await loading;
      if (this.#used === loading) return kubeconfig;
    } catch (error) {
      if (this.#used === loading || this.#used === undefined) {
        // Read the files again next time, because the user may have corrected them.
        this.#used = undefined;
        throw error;
      }
    }
    return this.load();
  }

  /** Reads the files, but doesn't use them yet. Returns undefined if the result is already outdated. */
  async readNewer(): Promise<Kubeconfig | undefined> {
    // A file may be incomplete while another program writes it.
    const reading = this.read().catch(() => undefined);
    this.#newer = reading;
    const read = await reading;
    if (this.#newer !== reading) return undefined;
    this.#newest = read;
    return read;
  }

  /** Returns whether a result of {@link readNewer} is still the latest. */
  isNewest(kubeconfig: Kubeconfig): boolean {
    return this.#newest === kubeconfig;
  }

  /** Switches to this kubeconfig. Pass undefined to have the files read again. */
  use(kubeconfig: Kubeconfig | undefined): void {
    this.#used = kubeconfig && Promise.resolve(kubeconfig);
    this.#newer = this.#newest = undefined;
  }

  /** Returns what the files have now, without using it. @throws UserError like `loadKubeconfig` */
  async read(): Promise<Kubeconfig> {
    return loadKubeconfig(await this.#paths(), { readFile, env: this.#env });
  }

  /** Returns whether a file was created, changed, replaced or removed since the last check or `load`. */
  async haveChanged(): Promise<boolean> {
    if (!this.#modified) return false;
    const [before, now] = await Promise.all([this.#modified, this.#paths().then(modifiedAt)]);
    this.#modified = Promise.resolve(now);
    return before !== now;
  }
}

/**
 * Returns whether a kubeconfig resolves to the same context, namespace, server, user and login as `known`.
 * If `context` is undefined, uses the kubeconfig's current context.
 */
export function leadsTo(
  known: ClusterIdentity,
  kubeconfig: Kubeconfig,
  context: string | undefined,
): boolean {
  const target = identityIn(kubeconfig, context);
  return target !== undefined && isDeepStrictEqual(identity(known), identity(target));
}

function identity(target: ClusterIdentity): unknown {
  const { context, user } = target;
  const idToken = user.authProvider?.config['id-token'];
  return [context.name, context.namespace, clusterId(target), user.password, idToken];
}

/** Returns whether both targets have the same server and credentials. */
export function isSameDefinition({ cluster, user }: ClusterIdentity, other: ClusterIdentity): boolean {
  return isDeepStrictEqual([cluster, user], [other.cluster, other.user]);
}

/** Returns undefined if the context is missing or invalid. */
export function identityIn(kubeconfig: Kubeconfig, context: string | undefined): ClusterIdentity | undefined {
  try {
    return kubeconfig.target(context);
  } catch (error) {
    if (error instanceof UserError) return undefined;
    throw error;
  }
}
