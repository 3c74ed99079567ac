import { posix } from 'node:path';
import { toYaml } from '../../../src/manifests/yaml/scalars.ts';

// Random trees of kustomizations. Each set and each patch has an annotation with its file, so that a build's
// output tells where a set came from.

export const FROM = 'from';
export const PATCHED_BY = 'patched-by-';

interface Folder {
  readonly name: string;
  /** The sets that it has gathered, with the names that they have had. */
  readonly sets: readonly (readonly Id[])[];
}

interface Id {
  readonly kind: string;
  readonly name: string;
  readonly namespace?: string | undefined;
}

type Fields = Record<string, unknown>;

export class RandomTree {
  readonly files: Record<string, string> = {};
  /** The folder of the kustomization that includes all others that count. */
  readonly top: string;
  readonly #random: () => number;
  #count = 0;

  constructor(random: () => number) {
    this.#random = random;
    const folders = [this.#kustomization([])];
    if (this.#chance(0.4)) folders.push(this.#kustomization([]));
    while (this.#chance(0.55)) folders.push(this.#kustomization(this.#some(folders)));
    this.top = this.#kustomization(this.#some(folders.slice(-2))).name;
  }

  #chance(share: number): boolean {
    return this.#random() < share;
  }

  #one<T>(items: readonly T[]): T {
    return items[Math.floor(this.#random() * items.length)] as T;
  }

  #some(folders: readonly Folder[]): readonly Folder[] {
    return [...new Set([this.#one(folders), ...(this.#chance(0.3) ? [this.#one(folders)] : [])])];
  }

  #write(folder: string, prefix: string, content: (path: string) => unknown): string {
    const name = `${prefix}${this.#count++}.yaml`;
    const path = posix.join(folder, name);
    this.files[path] = toYaml(content(path));
    return name;
  }

  /** With `gathered`, it is a component, and changes the sets of its user. */
  #kustomization(bases: readonly Folder[], gathered?: Folder['sets']): Folder {
    const name = `k${this.#count++}`;
    const resources = bases.map((base) => `../${base.name}`);
    let sets = [...(gathered ?? []), ...bases.flatMap((base) => base.sets)];
    while (sets.length === 0 || this.#chance(0.25)) {
      const id = {
        kind: this.#one(['StatefulSet', 'DaemonSet']),
        name: this.#chance(0.3) ? 'web' : `set${this.#count}`,
        namespace: this.#one([undefined, undefined, 'default', 'own']),
      };
      resources.push(this.#write(name, 'set', (path) => objectOf(id, { [FROM]: path })));
      sets.push([id]);
    }
    const components: string[] = [];
    while (this.#chance(gathered ? 0.1 : 0.25)) {
      const component = this.#kustomization([], sets);
      components.push(`../${component.name}`);
      sets = [...component.sets];
    }
    const patches = this.#patches(name, sets);
    const namespace = this.#chance(0.35) ? this.#one(['dev', 'prod']) : undefined;
    const [namePrefix, nameSuffix] = [`${name}-`, `-${name}`].map((text) => (this.#chance(0.25) ? text : ''));
    sets = sets.map((ids) => {
      const last = ids.at(-1) as Id;
      return [
        ...ids,
        { ...last, namespace: namespace ?? last.namespace, name: `${namePrefix}${last.name}${nameSuffix}` },
      ];
    });
    this.files[`${name}/kustomization.yaml`] = JSON.stringify({
      ...(gathered && { apiVersion: 'kustomize.config.k8s.io/v1alpha1', kind: 'Component' }),
      resources,
      components,
      namespace,
      namePrefix,
      nameSuffix,
      ...patches,
      transformers: this.#chance(0.15) ? [this.#plugin(name, sets)] : [],
    });
    return { name, sets };
  }

  #patchFile(folder: string, id: Id, more: Fields = {}): string {
    return this.#write(folder, 'patch', (path) => ({
      ...objectOf(id, { [PATCHED_BY + this.#count]: path }),
      ...more,
    }));
  }

  #patches(folder: string, sets: Folder['sets']): Fields {
    const [patches, patchesStrategicMerge, patchesJson6902] = [[], [], []] as [Fields[], string[], Fields[]];
    while (this.#chance(0.45)) {
      const id = this.#one(this.#one(sets));
      const target = { kind: id.kind, name: id.name };
      const add = (path: string, value: unknown) => JSON.stringify([{ op: 'add', path, value }]);
      const merge = () => patches.push({ path: this.#patchFile(folder, id) });
      this.#one([
        merge,
        merge,
        merge,
        () => patchesStrategicMerge.push(this.#patchFile(folder, id)),
        () => patches.push({ path: this.#patchFile(folder, id), target }),
        () => patches.push({ path: this.#patchFile(folder, id), target: { kind: id.kind } }),
        () =>
          patches.push({
            path: this.#patchFile(folder, id),
            target: { namespace: id.namespace ?? 'default' },
          }),
        () => patches.push({ path: this.#patchFile(folder, id, { $patch: 'delete' }) }),
        () => patches.push({ patch: add('/spec/minReadySeconds', 1), target: { name: `${id.name[0]}.*` } }),
        () => patchesJson6902.push({ patch: add('/spec/minReadySeconds', 1), target }),
        () => patches.push({ patch: add(`/metadata/${this.#one(['name', 'namespace'])}`, 'other'), target }),
      ])();
    }
    return { patches, patchesStrategicMerge, patchesJson6902 };
  }

  #plugin(folder: string, sets: Folder['sets']): string {
    const id = this.#one(this.#one(sets));
    const fields = this.#one<() => Fields>([
      () => ({ kind: 'PatchTransformer', path: this.#patchFile(folder, id) }),
      () => ({ kind: 'PatchTransformer', path: this.#patchFile(folder, id), target: { name: id.name } }),
      () => ({ kind: 'PatchStrategicMergeTransformer', paths: [this.#patchFile(folder, id)] }),
      () => ({
        kind: 'LabelTransformer',
        labels: { a: 'b' },
        fieldSpecs: [{ path: 'metadata/labels', create: true }],
      }),
      () => ({ kind: 'PrefixTransformer', prefix: 'x-', fieldSpecs: [{ path: 'metadata/name' }] }),
      () => ({ kind: 'NamespaceTransformer', metadata: { name: 'plugin', namespace: 'moved' } }),
    ])();
    return this.#write(folder, 'plugin', () => ({
      apiVersion: 'builtin',
      metadata: { name: 'plugin' },
      ...fields,
    }));
  }
}

function objectOf({ kind, name, namespace }: Id, annotations: Fields): Fields {
  const metadata = { name, ...(namespace && { namespace }), annotations };
  return { apiVersion: 'apps/v1', kind, metadata, spec: { revisionHistoryLimit: 1 } };
}
