import type { V1Container, V1PodSpec, V1Volume } from '@kubernetes/client-node';
import { hasCode } from '../../base/errors.ts';
import { ifExists, typedClients } from '../../kube/api/typedClients.ts';
import type { Client } from '../../kube/client.ts';
import { type KeySource, readVariable } from '../../state/needs/variables.ts';
import { credentialVariableNames } from '../../systems/connectionStrings.ts';
import type { Server } from '../../systems/server.ts';

interface Options {
  readonly client: Client;
  readonly namespace: string;
  readonly readSecrets: boolean;
  readonly signal: AbortSignal;
}

/** Reads a container's variables as its start script sees them. Requests only the sources it needs. */
export class Variables {
  /** The objects that the user or the settings didn't allow us to read. */
  readonly unread = new Set<string>();
  /** The names of the Secrets that don't exist. */
  readonly missing = new Set<string>();
  readonly #options: Options;
  readonly #container: V1Container;
  readonly #volumes: readonly V1Volume[];
  readonly #objects = new Map<string, Readonly<Record<string, string>>>();
  readonly #sources = new Map<string | undefined, readonly string[]>();

  constructor(options: Options, container: V1Container, { volumes = [] }: Pick<V1PodSpec, 'volumes'>) {
    this.#options = options;
    this.#container = container;
    this.#volumes = volumes;
  }

  /** Returns a server with the values of the variables for its login. @throws UserError if a request fails */
  async withLogin(server: Server): Promise<Server> {
    const env = new Map(server.env);
    for (const name of credentialVariableNames(server)) env.set(name, await this.read(name));
    return { ...server, env };
  }

  /** Returns the objects that a variable has this value from, such as `Secret db`. */
  sourcesOf(value: string): readonly string[] {
    return this.#sources.get(value) ?? [];
  }

  /** Returns a variable, or else the file that `<name>_FILE` names. @throws UserError if a request fails */
  async read(name: string): Promise<string | undefined> {
    // Each pass finds the next object that the variable needs.
    for (;;) {
      let needed: KeySource | undefined;
      const sources = new Set<string>();
      const readKey = (source: KeySource): string | undefined => {
        const data = this.#objects.get(`${source.kind}/${source.name}`);
        if (!data) needed ??= source;
        const text = data && Object.hasOwn(data, source.key) ? data[source.key] : undefined;
        if (text) sources.add(`${source.kind} ${source.name}`);
        return text && source.kind === 'Secret' ? Buffer.from(text, 'base64').toString() : text;
      };
      const value = readVariable(name, { container: this.#container, volumes: this.#volumes, readKey });
      if (!needed) {
        if (sources.size > 0) this.#sources.set(value, [...sources]);
        return value;
      }
      this.#objects.set(`${needed.kind}/${needed.name}`, await this.#data(needed));
    }
  }

  async #data({ kind, name }: KeySource): Promise<Readonly<Record<string, string>>> {
    const { client, namespace, readSecrets, signal } = this.#options;
    if (kind === 'ConfigMap' || readSecrets) {
      const { core } = await typedClients(client, { signal });
      try {
        const found = await ifExists(core[`readNamespaced${kind}`]({ namespace, name }));
        if (!found && kind === 'Secret') this.missing.add(name);
        return found?.data ?? {};
      } catch (error) {
        if (!hasCode(error, 'forbidden')) throw error;
      }
    }
    this.unread.add(`${kind} ${namespace}/${name}`);
    return {};
  }
}
