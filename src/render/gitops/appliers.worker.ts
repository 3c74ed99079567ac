import { stat } from 'node:fs/promises';
import { join } from 'node:path';
import { memo } from '../../base/memo.ts';
import { addTo } from '../../base/multiMap.ts';
import type { Located } from '../../manifests/workspace/scope.ts';
import { kustomizationNames } from '../../manifests/yaml/kustomization.ts';
import { at, mapAt, mapsAt, stringAt, type YamlNode } from '../../manifests/yaml/nodes.ts';
import { foldersAround } from '../files.worker.ts';
import { ifReadable } from '../links.worker.ts';
import type { Repository } from '../repository.worker.ts';
import { findReferenced } from './references.worker.ts';
import type { Variables } from './substitution.ts';

/** What a Flux Kustomization or an Argo CD Application does to the objects at its path. */
export interface Applier {
  /** Has fields like those of a kustomization, such as `patches`. */
  readonly spec: YamlNode | undefined;
  /** Undefined if it substitutes nothing. */
  readonly variables: Variables | undefined;
}

const indexes = new WeakMap<Repository, Promise<ReadonlyMap<string, readonly Located[]>>>();

/**
 * Returns the objects that apply a kustomization's folder, or a manifest that no kustomization uses. If their
 * path has no `kustomization.yaml`, they apply everything below it.
 */
export async function findAppliers(path: string, repository: Repository): Promise<readonly Applier[]> {
  const byPath = await memo(indexes, repository, () => indexAppliers(repository));
  if (byPath.size === 0) return [];
  for (const folder of foldersAround(path)) {
    if (folder !== path && (await hasKustomization(folder))) break;
    const found = byPath.get(folder);
    if (found) return Promise.all(found.map((applier) => readApplier(applier, repository)));
  }
  return [];
}

export async function hasKustomization(folder: string): Promise<boolean> {
  const found = await Promise.all(kustomizationNames.map((name) => ifReadable(stat(join(folder, name)))));
  return found.some(Boolean);
}

async function indexAppliers(repository: Repository): Promise<ReadonlyMap<string, readonly Located[]>> {
  const byPath = new Map<string, Located[]>();
  const all = [
    ...(await repository.objects('Kustomization', 'kustomize.toolkit.fluxcd.io')),
    ...(await repository.objects('Application', 'argoproj.io')),
  ];
  for (const located of all) {
    const spec = at(located.object.node, 'spec');
    const path = stringAt(spec, 'path') ?? stringAt(spec, 'source', 'path');
    const folder = path && (await repository.resolve(path, located.file.uri));
    if (folder) addTo(byPath, folder, located);
  }
  return byPath;
}

async function readApplier({ object, file }: Located, repository: Repository): Promise<Applier> {
  const spec = at(object.node, 'spec');
  if (object.kind === 'Application') return { spec: at(spec, 'source', 'kustomize'), variables: undefined };
  if (!at(spec, 'postBuild')) return { spec, variables: undefined };
  const values = new Map<string, string>();
  const add = (map: YamlNode | undefined): void => {
    for (const [name, { value }] of mapAt(map)?.byKey ?? [])
      if (value.type === 'scalar') values.set(name, value.text);
  };
  let isComplete = true;
  for (const { map } of mapsAt(spec, 'postBuild', 'substituteFrom')) {
    // Findings quote values, so Secrets stay unknown.
    const isConfigMap = stringAt(map, 'kind') === 'ConfigMap';
    const found = isConfigMap ? await findReferenced(map, object.namespace, { file, repository }) : undefined;
    if (found) add(at(found.object.node, 'data'));
    else isComplete = false;
  }
  add(at(spec, 'postBuild', 'substitute'));
  return { spec, variables: { values, isComplete } };
}
