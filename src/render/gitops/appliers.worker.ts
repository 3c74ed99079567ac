import { stat } from 'node:fs/promises';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { memo } from '../../base/memo.ts';
import { type Applier, Appliers, GITOPS_GROUPS } from '../../manifests/workspace/repository/appliers.ts';
import { kustomizationNames } from '../../manifests/yaml/kustomization.ts';
import { at, mapAt, mapsAt, stringAt, type YamlNode } from '../../manifests/yaml/nodes.ts';
import { ifReadable } from '../links.worker.ts';
import type { Repository } from '../repository.worker.ts';
import { findReferenced } from './references.worker.ts';
import type { Variables } from './substitution.ts';

/** What a Flux Kustomization or an Argo CD Application does to the objects at its path. */
export interface ApplierChanges {
  /** Has fields like those of a kustomization, such as `patches`. */
  readonly spec: YamlNode | undefined;
  /** Undefined if it substitutes nothing. */
  readonly variables: Variables | undefined;
}

const indexes = new WeakMap<Repository, Promise<Appliers>>();

/** Returns what applies a kustomization or a manifest that no kustomization uses, given by its URI. */
export async function findAppliers(uri: string, repository: Repository): Promise<readonly ApplierChanges[]> {
  const { appliers = [] } = (await memo(indexes, repository, () => indexAppliers(repository))).of(uri) ?? {};
  return Promise.all(appliers.map((applier) => readChanges(applier, repository)));
}

export async function hasKustomization(folder: string): Promise<boolean> {
  const found = await Promise.all(kustomizationNames.map((name) => ifReadable(stat(join(folder, name)))));
  return found.some(Boolean);
}

async function indexAppliers(repository: Repository): Promise<Appliers> {
  const found = await Promise.all(
    Object.entries(GITOPS_GROUPS).map(([kind, group]) => repository.objects(kind, group)),
  );
  const files = new Set(found.flat().map(({ file }) => file));
  const uris = files.size > 0 ? (await repository.paths()).map((path) => pathToFileURL(path).href) : [];
  const checkout = await repository.checkout();
  return new Appliers(
    [...files].map(({ uri, manifest }) => ({ uri, manifest, checkout })),
    uris,
  );
}

async function readChanges({ spec, object, file }: Applier, repository: Repository): Promise<ApplierChanges> {
  if (!object || !at(spec, 'postBuild')) return { spec, variables: undefined };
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
