import type { Api } from './api.ts';
import { eventually } from '../lib/waiting.ts';

/** The fields that every listed object has. */
export interface Listed {
  readonly metadata: {
    readonly name: string;
    readonly uid: string;
    readonly resourceVersion: string;
    readonly labels?: Readonly<Record<string, string>>;
    readonly deletionTimestamp?: string;
  };
}

interface Manifest {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: { readonly name: string; readonly namespace?: string };
}

/** Reads and changes the objects of a cluster as an administrator. The default namespace is `default`. */
export class Objects {
  readonly api: Api;
  #resources: readonly Resource[] = [];

  constructor(api: Api) {
    this.api = api;
  }

  /** Creates or changes objects with server-side apply, as a separate field manager. */
  async apply(...objects: readonly object[]): Promise<void> {
    for (const object of objects as readonly Manifest[]) {
      const path = `${await this.#pathOf(object)}/${object.metadata.name}`;
      await this.api.apply(path, object, '&fieldValidation=Strict');
    }
  }

  /** Creates objects. `namespace` applies to those that don't name their own. */
  async create(namespace: string, ...objects: readonly object[]): Promise<void> {
    for (const object of objects as readonly Manifest[])
      await this.api.create(`${await this.#pathOf(object, namespace)}?fieldValidation=Strict`, object);
  }

  /**
   * Returns an object, or undefined if it doesn't exist. `kind` is a name that kubectl accepts, such as `pod`
   * or `pvc`.
   */
  async get<T = Record<string, unknown>>(
    kind: string,
    name: string,
    namespace?: string,
  ): Promise<T | undefined> {
    return this.api.find<T>(`${await this.#path(kind, namespace)}/${name}`);
  }

  /** Returns all objects of a kind, sorted by name. They have no `apiVersion` and `kind`. */
  async list<T = Listed>(kind: string, namespace?: string): Promise<readonly T[]> {
    return (await this.api.get<{ items: readonly T[] }>(await this.#path(kind, namespace))).items;
  }

  /** Sends a merge patch. `name` may include a subresource, as in `web-0/status`. */
  async patch(kind: string, name: string, namespace: string | undefined, patch: object): Promise<void> {
    await this.api.mergePatch(`${await this.#path(kind, namespace)}/${name}`, patch);
  }

  /** Deletes an object if it exists, without waiting until it is gone. An empty name selects all objects. */
  async delete(kind: string, name: string, namespace?: string): Promise<void> {
    await this.api.delete(`${await this.#path(kind, namespace)}/${name}`);
  }

  async #path(kind: string, namespace: string | undefined): Promise<string> {
    return collectionPath(await this.#resource(kind, ({ names }) => names.includes(kind)), namespace);
  }

  async #pathOf({ apiVersion, kind, metadata }: Manifest, namespace?: string): Promise<string> {
    const resource = await this.#resource(kind, (one) => one.apiVersion === apiVersion && one.kind === kind);
    return collectionPath(resource, metadata.namespace ?? namespace);
  }

  /** Finds a resource. Waits for it, because a new CustomResourceDefinition takes a moment to be served. */
  #resource(kind: string, matches: (resource: Resource) => boolean): Promise<Resource> {
    return eventually(
      `the kind ${kind}`,
      async () => {
        if (!this.#resources.some(matches)) this.#resources = await discover(this.api);
        return this.#resources.find(matches);
      },
      20_000,
    );
  }
}

/** A resource that the API server serves. */
interface Resource {
  readonly apiVersion: string;
  readonly kind: string;
  readonly plural: string;
  readonly isNamespaced: boolean;
  /** The names that kubectl accepts, such as `pod`, `pods`, `po` or `statefulsets.apps`. */
  readonly names: readonly string[];
}

interface Discovery {
  readonly items: readonly {
    readonly metadata: { readonly name?: string };
    readonly versions: readonly {
      readonly version: string;
      readonly resources?: readonly {
        readonly resource: string;
        readonly singularResource: string;
        readonly shortNames?: readonly string[];
        readonly scope: 'Namespaced' | 'Cluster';
        readonly responseKind: { readonly kind: string };
      }[];
    }[];
  }[];
}

const aggregated = 'application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList';

/** Returns all resources, starting with the core group and each group's preferred version. */
async function discover(api: Api): Promise<readonly Resource[]> {
  const lists = await Promise.all(['/api', '/apis'].map((path) => api.get<Discovery>(path, aggregated)));
  return lists
    .flatMap(({ items }) => items)
    .flatMap(({ metadata: { name: group }, versions }) =>
      versions.flatMap(({ version, resources = [] }) =>
        resources.map(({ resource: plural, singularResource, shortNames = [], scope, responseKind }) => ({
          apiVersion: group ? `${group}/${version}` : version,
          kind: responseKind.kind,
          plural,
          isNamespaced: scope === 'Namespaced',
          names: [plural, singularResource, ...shortNames, ...(group ? [`${plural}.${group}`] : [])],
        })),
      ),
    );
}

/** Returns the path of a resource's objects. Ignores `namespace` if the resource isn't namespaced. */
function collectionPath({ apiVersion, plural, isNamespaced }: Resource, namespace = 'default'): string {
  const root = apiVersion.includes('/') ? 'apis' : 'api';
  return `/${root}/${apiVersion}${isNamespaced ? `/namespaces/${namespace}` : ''}/${plural}`;
}
