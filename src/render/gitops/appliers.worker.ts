import { stat } from 'node:fs/promises';
import { join } from 'node:path';
import { type Applier, GITOPS_GROUPS } from '../../manifests/workspace/repository/gitOps.ts';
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

/** Returns what applies a kustomization or a manifest that no kustomization uses, given by its URI. */
export async function findAppliers(uri: string, repository: Repository): Promise<readonly ApplierChanges[]> {
  const found = await Promise.all(
    Object.entries(GITOPS_GROUPS).map(([kind, group]) => repository.objects(kind, group)),
  );
  // Most repositories have none, and then needn't parse all their kustomizations.
  const { appliers = [] } = (found.flat().length > 0 && (await repository.model()).appliers.of(uri)) || {};
  return Promise.all(appliers.map((applier) => readChanges(applier, repository)));
}

export async function hasKustomization(folder: string): Promise<boolean> {
  const found = await Promise.all(kustomizationNames.map((name) => ifReadable(stat(join(folder, name)))));
  return found.some(Boolean);
}

async function readChanges(
  { spec, object, file, difference }: Applier,
  repository: Repository,
): Promise<ApplierChanges> {
  if (!object || !at(spec, 'postBuild')) return { spec, variables: undefined };
  const values = new Map<string, string>();
  const add = (map: YamlNode | undefined): void => {
    for (const [name, { value }] of mapAt(map)?.byKey ?? [])
      if (value.type === 'scalar') values.set(name, value.text);
  };
  // A patch may add variables.
  let isComplete = difference?.type !== 'patch';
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
