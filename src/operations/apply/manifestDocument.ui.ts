import * as vscode from 'vscode';
import { toErrorData, UserError } from '../../base/errors.ts';
import { LineMap } from '../../base/text.ts';
import type { WorkerClient } from '../../host/workerClient.ts';
import type { ManifestObject } from '../../kube/api/types.ts';
import { kindNamed } from '../../manifests/schema/kinds.ts';
import { kustomizationNames } from '../../manifests/yaml/kustomization.ts';
import { seqAt } from '../../manifests/yaml/nodes.ts';
import { type KubeObject, type Manifest, MAX_MANIFEST_MB, parse } from '../../manifests/yaml/parse.ts';
import { invalidError } from '../../plans/model/errors.ts';
import type { FileSource, Needs, Source, Target } from '../../targets/target.ui.ts';
import { buildOverlay } from './buildOverlay.ui.ts';
import { assertUnchangedByFlux } from './fluxSteps.ts';
import { movedObjects } from './forcedNamespace.ts';
import { assertNoPlaceholders } from './placeholders.ts';

/** A manifest, along with its objects in the form that is sent to the API server. */
export interface OpenManifest {
  readonly source: Source;
  /** The manifest's document. Absent if the objects were built from a kustomization. */
  readonly document?: vscode.TextDocument;
  readonly manifest: Manifest;
  readonly objects: readonly ManifestObject[];
  /** True if an object has another namespace than kubectl would give it. */
  readonly isMoved: boolean;
  /** Returns whether the user has edited one of its files since they were read. */
  isEdited(): boolean;
}

/**
 * Reads the sources of a target as they are now. Builds kustomizations.
 * @throws UserError if there is none, or if one isn't valid or has placeholders
 */
export async function openManifests(
  { sources, isIndirect }: Pick<Target, 'sources' | 'isIndirect'>,
  worker: Pick<WorkerClient, 'request'>,
  needs: Needs = 'values',
): Promise<readonly OpenManifest[]> {
  const manifests: OpenManifest[] = [];
  // A build can ask questions, so the sources are read one after the other.
  for (const source of sources) {
    const open = async (): Promise<readonly OpenManifest[]> => {
      if (source.type === 'file') return openFile(source, needs);
      const { text, isEdited } = await buildOverlay(source.uri, worker);
      const manifest = parse(text);
      assertFinal(manifest, source, needs);
      return [{ source, manifest, ...extractObjects(manifest, source), isEdited }];
    };
    const isInSight = sources.length === 1 && source.type === 'file' && !source.isInFolder && !isIndirect;
    manifests.push(...(await (isInSight ? open() : named(source.uri, open))));
  }
  if (manifests.length === 0) throw invalidError(vscode.l10n.t('The folder has no manifests.'));
  return manifests;
}

async function openFile(source: FileSource, needs: Needs): Promise<readonly OpenManifest[]> {
  if (source.untitled?.isClosed) throw invalidError(vscode.l10n.t('The file has been closed.'));
  const document = await Promise.resolve(vscode.workspace.openTextDocument(source.uri)).catch(
    (error: unknown) => {
      throw invalidError(vscode.l10n.t("Can't read the file: {0}", toErrorData(error).message));
    },
  );
  const text = document.getText();
  if (text.length > MAX_MANIFEST_MB << 20) {
    throw invalidError(
      vscode.l10n.t('This file is larger than {0} MB.', MAX_MANIFEST_MB),
      vscode.l10n.t('Use kubectl instead.'),
    );
  }
  const manifest = parse(text);
  assertNotForKustomize(manifest);
  assertValid(document, manifest);
  if (source.isInFolder && manifest.documents.every(({ root }) => !root || root.type === 'scalar')) return [];
  assertFinal(manifest, source, needs);
  const isEdited = (): boolean => document.getText() !== manifest.text;
  return [{ source, document, manifest, ...extractObjects(manifest, source), isEdited }];
}

/** Rejects a manifest that another tool has to complete. */
function assertFinal(manifest: Manifest, { fluxSteps }: Source, needs: Needs): void {
  if (needs === 'values')
    assertUnchangedByFlux(
      manifest.documents.flatMap(({ objects }) => objects),
      fluxSteps,
    );
  assertNoPlaceholders(manifest, needs);
}

/** Calls `run`, and prefixes its error message with the file name. */
async function named<T>(uri: vscode.Uri, run: () => Promise<T>): Promise<T> {
  try {
    return await run();
  } catch (error) {
    if (!(error instanceof UserError)) throw error;
    const message = `${vscode.workspace.asRelativePath(uri)}: ${error.message}`;
    throw new UserError({ ...error.toData(), message });
  }
}

function extractObjects(
  manifest: Manifest,
  { forcedNamespace, defaultNamespace }: Source,
): Pick<OpenManifest, 'objects' | 'isMoved'> {
  const moved =
    forcedNamespace === undefined
      ? undefined
      : movedObjects(
          manifest.documents.flatMap(({ objects }) => objects),
          forcedNamespace,
        );
  const defaultOf = ({ kind }: KubeObject): string | undefined =>
    kindNamed(kind)?.namespaced === false ? undefined : defaultNamespace;
  const objects = manifest.documents.flatMap((doc) =>
    doc.objects.map((object) => ({
      // Send documents unchanged. Items of a List have no text of their own.
      text:
        moved?.get(object) ??
        (object.node === doc.root
          ? manifest.text.slice(doc.range.start, doc.range.end)
          : JSON.stringify(object.toJs())),
      apiVersion: object.apiVersion,
      kind: object.kind,
      name: object.name ?? '',
      namespace: object.namespace ? (forcedNamespace ?? object.namespace) : defaultOf(object),
    })),
  );
  if (objects.length === 0) {
    throw invalidError(
      vscode.l10n.t('No Kubernetes objects in this file.'),
      vscode.l10n.t('Each document needs apiVersion, kind and metadata.name.'),
    );
  }
  const stray = manifest.documents.find(
    ({ root, objects }) => root?.type === 'map' && objects.length === 0 && !seqAt(root, 'items'),
  );
  if (stray?.root) {
    const { line } = new LineMap(manifest.text).positionAt(stray.root.range.start);
    throw invalidError(
      vscode.l10n.t('The document on line {0} lacks apiVersion or kind.', line + 1),
      vscode.l10n.t('Correct it and try again.'),
    );
  }
  const unnamed = objects.find((object) => object.name === '');
  if (unnamed) {
    throw invalidError(
      vscode.l10n.t('A {0} has no metadata.name.', unnamed.kind),
      vscode.l10n.t('Add a name and try again.'),
    );
  }
  const getsDefault = manifest.documents.some((doc) =>
    doc.objects.some((one) => !one.namespace && defaultOf(one)),
  );
  return { objects, isMoved: Boolean(moved?.size) || getsDefault };
}

export function assertValid(document: vscode.TextDocument, manifest: Manifest): void {
  if (manifest.templated) {
    throw invalidError(
      vscode.l10n.t('This file is a template.'),
      vscode.l10n.t('Render it first, for example with "helm template".'),
    );
  }
  const broken = manifest.documents.find((doc) => doc.error);
  if (!broken?.error) return;
  if (broken.error.tooComplex) {
    throw invalidError(
      vscode.l10n.t('This file is too complex: {0}.', broken.error.reason),
      vscode.l10n.t('Use kubectl instead.'),
    );
  }
  const { line } = new LineMap(document.getText()).positionAt(broken.error.range.start);
  throw invalidError(
    vscode.l10n.t('Invalid YAML on line {0}: {1}', line + 1, broken.error.reason),
    vscode.l10n.t('Correct it and try again.'),
  );
}

/** Rejects a component or kustomization that has no overlay to stand for. */
function assertNotForKustomize({ documents }: Manifest): void {
  const objects = documents.flatMap((document) => document.objects);
  const kinds = objects
    .filter(({ apiVersion }) => apiVersion.startsWith('kustomize.config.k8s.io/'))
    .map(({ kind }) => kind);
  if (kinds.includes('Component')) {
    throw invalidError(
      vscode.l10n.t('This file is a Kustomize component that no overlay uses.'),
      vscode.l10n.t('Add it to "components" in a kustomization.yaml.'),
    );
  }
  // The kind of a kustomization is optional.
  if (kinds.length > 0 || (objects.length === 0 && seqAt(documents[0]?.root, 'resources'))) {
    throw invalidError(
      vscode.l10n.t(
        'Kustomize reads only files with one of these names: {0}.',
        kustomizationNames.join(', '),
      ),
      vscode.l10n.t('Save this file as kustomization.yaml in a folder of its own.'),
    );
  }
}
