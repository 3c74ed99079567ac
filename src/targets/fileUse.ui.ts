import * as vscode from 'vscode';
import type { ManifestFile } from '../manifests/workspace/file.ts';
import type { Deployment } from '../manifests/workspace/repository/deployments.ts';
import { modelOf } from '../manifests/workspace/repository/model.ts';
import { inAnyNamespace } from '../manifests/workspace/repository/naming.ts';
import { isPatchFile } from '../manifests/workspace/repository/patchFile.ts';
import { folderOf, keyOf } from '../manifests/workspace/repository/uris.ts';

/** A deployment, as commands and CodeLenses need it. */
export interface Deployed extends Omit<Deployment, 'folder'> {
  /** The URI of the folder. Its fragment tells apart what Flux or Argo CD make of it. This ID is stored. */
  readonly id: string;
  readonly folder: vscode.Uri;
  /** True if the repository doesn't tell the namespace. `naming` then has the user's choice, if any. */
  readonly asksNamespace: boolean;
  /** Returns the URIs of the files that its build reads. */
  inputs(): readonly string[];
}

/** How a file reaches the cluster. */
export type FileUse =
  | { readonly type: 'plain' }
  /** A patch that nothing builds, such as one of a component that nothing uses. */
  | { readonly type: 'strayPatch' }
  | {
      readonly type: 'deployed';
      /** Sorted by name. */
      readonly all: readonly Deployed[];
      /** The one that the user has chosen last in this context, or else the only one. */
      readonly chosen: Deployed | undefined;
    };

/** @param remembered the IDs of the deployments that the user has chosen in the context, the latest first */
export function findUse(
  file: vscode.Uri,
  files: readonly ManifestFile[],
  remembered: readonly string[],
): FileUse {
  const uri = file.toString();
  const model = modelOf(files);
  // Kustomize can't read a virtual file, but isn't needed for one that it would leave as it is.
  const needsBuild = file.scheme === 'file' || !model.keepsAsWritten(uri);
  const all = model
    .deploymentsOf(uri)
    .filter(({ tool }) => needsBuild || tool !== undefined)
    .map((deployment): Deployed => ({
      ...deployment,
      ...identify(deployment, remembered),
      isKustomization: deployment.isKustomization && needsBuild,
      inputs: () => model.inputsOf(deployment.folder),
    }))
    .sort((a, b) => (a.id < b.id ? -1 : 1));
  if (all.length === 0) {
    const manifests = new Map(files.map((one) => [keyOf(one.uri), one.manifest]));
    return {
      type: needsBuild && isPatchFile(model, uri, (key) => manifests.get(key)) ? 'strayPatch' : 'plain',
    };
  }
  const exists = (folder: string): boolean =>
    model.graph.layerAt(folder) !== undefined || model.appliers.names(folder);
  return { type: 'deployed', all, chosen: chosenAmong(all, uri, remembered, exists) };
}

function identify(
  { folder: written, naming }: Deployment,
  remembered: readonly string[],
): Pick<Deployed, 'id' | 'folder' | 'naming' | 'asksNamespace'> {
  const folder = vscode.Uri.parse(written);
  const { prefix, namespace, defaultNamespace, suffix, isCertain } = naming;
  const mark = [isCertain && (namespace ?? defaultNamespace), prefix, suffix].filter(Boolean).join('_');
  if (isCertain)
    return {
      id: mark === '' ? String(folder) : `${String(folder)}#${mark}`,
      folder,
      naming,
      asksNamespace: false,
    };
  const start = `${String(folder)}#${mark}?`;
  const chosen = remembered.find((one) => one.startsWith(start) && one !== start)?.slice(start.length);
  const unknown = { id: start, folder, naming: inAnyNamespace(naming), asksNamespace: true };
  return chosen === undefined ? unknown : withNamespace(unknown, chosen);
}

/** Returns a deployment with the namespace that the user has chosen for it. */
export function withNamespace<T extends Pick<Deployed, 'id' | 'naming'>>(deployed: T, namespace: string): T {
  const id = deployed.id.slice(0, deployed.id.lastIndexOf('?') + 1) + namespace;
  return { ...deployed, id, naming: { ...deployed.naming, namespace, isCertain: true } };
}

/** Nothing takes the place of a choice that has disappeared, as on another branch, or no longer fits. */
function chosenAmong(
  all: readonly Deployed[],
  file: string,
  remembered: readonly string[],
  exists: (folder: string) => boolean,
): Deployed | undefined {
  const byFolder = Map.groupBy(all, ({ folder }) => String(folder));
  const parents = new Set(byFolder.keys().map(folderOf));
  const only = all.length === 1 ? all[0] : undefined;
  if (only && file.startsWith(`${String(only.folder)}/`)) return only;
  let hasRival = false;
  for (const id of remembered) {
    const folder = folderOfId(id);
    const there = byFolder.get(folder);
    if (there) return there.find((one) => one.id === id || (there.length === 1 && id === folder));
    // The choices of a context also include those for other apps.
    if (!parents.has(folderOf(folder))) continue;
    if (!exists(folder)) return undefined;
    hasRival = true;
  }
  return hasRival ? undefined : only;
}

export function folderOfId(id: string): string {
  return id.replace(/#.*/, '');
}
