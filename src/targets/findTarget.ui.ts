import * as vscode from 'vscode';
import { cancelled, UserError } from '../base/errors.ts';
import { shortListText } from '../base/listText.ts';
import type { Choices } from '../host/choices.ts';
import { editScheme, renderedScheme } from '../host/contributions.ts';
import { notify } from '../host/notify.ts';
import { requireTrust } from '../host/trust.ts';
import type { WorkerClient } from '../host/workerClient.ts';
import { isKustomization } from '../manifests/yaml/kustomization.ts';
import { isApplicable, looksLikeManifest } from '../manifests/yaml/looksLikeManifest.ts';
import { parse } from '../manifests/yaml/parse.ts';
import { stateRequests } from '../state/protocol.ts';
import { findChartFolder } from './chartFiles.ui.ts';
import { chooseAmong, chooseManifest } from './chooseManifest.ui.ts';
import type { Deployed } from './fileUse.ui.ts';
import { differenceError, isBuilt, overlayName } from './names.ui.ts';
import { parseOutputUri } from './outputUri.ui.ts';
import type { Overlays } from './overlays.ui.ts';
import {
  changesInFront,
  filesInMergeEditors,
  isUserFile,
  showsListOfChanges,
  urisInFront,
  workingFileOf,
} from './tabs.ui.ts';
import {
  type FileSource,
  MANIFEST_FILE,
  type Needs,
  type Origin,
  type Source,
  type Target,
} from './target.ui.ts';

export interface TargetDeps {
  readonly worker: Pick<WorkerClient, 'request'>;
  readonly choices: Pick<Choices, 'lastScaffold' | 'chartsWith'>;
  readonly overlays: Pick<Overlays, 'choose' | 'useOf'>;
  readonly differences: {
    /** Returns the target from which a side of a diff was made, if it is the diff of a manifest. */
    targetOf(uri: vscode.Uri): Target | undefined;
  };
}

export interface ManifestCommand {
  readonly title: string;
  /** False if the command only compares. */
  readonly changes: boolean;
  /** Defaults to `values`. */
  readonly needs?: Needs;
}

/**
 * Returns what a manifest command acts on: the selection in the Explorer, or else the tab in front, or else
 * an open manifest. The file of a kustomization stands for its overlay, and a diff for what it was made from.
 * @param args the clicked file or tab, and the selected files
 * @throws UserError if the tab must not be applied, or `cancelled`
 */
export async function findTarget(
  deps: TargetDeps,
  [clicked, selected]: readonly unknown[],
  command: ManifestCommand,
): Promise<Target> {
  // Don't ask for a file that can't be applied.
  requireTrust();
  const selection = await selectedFiles(clicked, selected);
  if (selection.length > 0) return ofFiles(deps, selection, command, { isIndirect: false });
  const inFront = [...(clicked instanceof vscode.Uri ? [clicked] : []), ...urisInFront()];
  for (const uri of inFront) {
    const target = await ofTab(deps, uri, command);
    if (target) return target;
  }
  const withCursor = await workingFiles(deps, inFront.slice(-1));
  const shown = withCursor.length > 0 ? withCursor : await workingFiles(deps, changesInFront());
  if (shown.length === 0) await assertNoManifestIn(inFront);
  const file = await (shown.length > 0
    ? chooseAmong(command.title, shown)
    : chooseManifest(command.title, deps.choices.lastScaffold));
  return ofFiles(deps, [file], command, { isIndirect: true });
}

/** Returns the manifests of which the tab shows versions, as in the diff of a commit or of staged changes. */
async function workingFiles(
  deps: TargetDeps,
  versions: readonly vscode.Uri[],
): Promise<readonly vscode.Uri[]> {
  const files: vscode.Uri[] = [];
  for (const version of versions) {
    const file = await workingFileOf(version);
    if (file && (await mayBeManifest(deps, file))) files.push(file);
  }
  return files;
}

/** With a manifest in front, the user would take the plan of another file for its plan. @throws UserError */
async function assertNoManifestIn(uris: readonly vscode.Uri[]): Promise<void> {
  // VS Code doesn't tell which files a list of changes adds or deletes.
  if (showsListOfChanges() || (await Promise.all(uris.map(showsManifest))).includes(true)) {
    throw new UserError({
      code: 'invalid',
      message: vscode.l10n.t("This tab doesn't show one of your files."),
      remedy: vscode.l10n.t('Open the manifest, or copy the text into a new file.'),
    });
  }
}

/** Returns the names of the sources for a dialog, or undefined if they are the files that the user sees. */
export function sourcesText({ sources, isIndirect }: Target): string | undefined {
  if (!isIndirect && sources.every(({ type }) => type === 'file')) return undefined;
  const overlays = sources.filter(({ type }) => type === 'overlay');
  const files = sources.filter(({ type }) => type === 'file');
  return shortListText([
    ...overlays.map(({ uri }) => vscode.l10n.t('kustomization {0}', overlayName(uri))),
    ...files.map(({ uri }) => vscode.workspace.asRelativePath(uri)),
  ]);
}

/** Of several selected files, only the clicked one counts whatever its name is. */
async function selectedFiles(clicked: unknown, selected: unknown): Promise<readonly vscode.Uri[]> {
  const all: readonly unknown[] = Array.isArray(selected) && selected.length > 0 ? selected : [clicked];
  const wanted: vscode.Uri[] = [];
  for (const uri of all.filter((one) => one instanceof vscode.Uri).filter(isUserFile)) {
    if (MANIFEST_FILE.test(uri.path) || String(uri) === String(clicked) || (await isFolder(uri)))
      wanted.push(uri);
  }
  return wanted;
}

/** Returns undefined if the tab has nothing to do with a manifest. */
async function ofTab(
  deps: TargetDeps,
  uri: vscode.Uri,
  command: ManifestCommand,
): Promise<Target | undefined> {
  if (isUserFile(uri))
    return (await mayBeManifest(deps, uri))
      ? ofFiles(deps, [uri], command, { isIndirect: false })
      : undefined;
  // As a manifest, it would go to the current context, and overwrite the changes of others.
  if (uri.scheme === editScheme) {
    throw new UserError({
      code: 'invalid',
      message: vscode.l10n.t('This editor shows a live object.'),
      remedy: vscode.l10n.t('Save it to see the plan for your changes.'),
    });
  }
  if (uri.scheme === renderedScheme) return ofOutput(deps, uri, command);
  // A diff keeps the cluster that it shows, also after the user has selected another context.
  const compared = deps.differences.targetOf(uri);
  if (compared) await assertStillDeployed(deps, compared, command.needs ?? 'values');
  return compared && { ...compared, isIndirect: true };
}

async function mayBeManifest({ overlays }: TargetDeps, uri: vscode.Uri): Promise<boolean> {
  if ((await showsManifest(uri)) || (await findChartFolder(uri))) return true;
  // A kustomization can use files of any kind, as for its generators.
  const use = await overlays.useOf(uri);
  return use.type === 'strayPatch' || isBuilt(use);
}

/** Includes broken manifests, so that the user gets their error instead of the plan of another file. */
async function showsManifest(uri: vscode.Uri): Promise<boolean> {
  const document = await vscode.workspace.openTextDocument(uri);
  if (['yaml', 'helm'].includes(document.languageId)) return true;
  // A manifest can also be JSON, or pasted into an editor without a language.
  if (!['json', 'jsonc', 'plaintext'].includes(document.languageId)) return false;
  const manifest = parse(document.getText());
  const isBroken =
    manifest.documents.some(({ error }) => error) && /\bapiVersion["']?\s*:/.test(manifest.text);
  return isBroken || looksLikeManifest(manifest);
}

async function ofOutput(deps: TargetDeps, output: vscode.Uri, command: ManifestCommand): Promise<Target> {
  const { type, uri } = parseOutputUri(output);
  if (type === 'kustomization') return ofFiles(deps, [uri], command, { isIndirect: true, isExact: true });
  const message = vscode.l10n.t('This is the output of a Helm chart, with its hooks and without a release.');
  throw chartError(message, output, type === 'chart' && !command.changes);
}

/** Offers the check of the upgrade instead of a comparison. */
function chartError(message: string, uri: vscode.Uri, compares: boolean): UserError {
  const remedy = vscode.l10n.t('Use Helm to install, upgrade or uninstall the release.');
  if (!compares) return new UserError({ code: 'invalid', message, remedy });
  const advice = vscode.l10n.t('To compare the chart with its release, check the upgrade.');
  void notify('information', `${message} ${advice}`, vscode.l10n.t('Check Upgrade with Cluster')).then(
    (answer) => answer && vscode.commands.executeCommand('kubesets.checkUpgrade', uri),
  );
  return cancelled();
}

/** Returns whether a file is a template or has values, so that only Helm can make objects of it. */
async function isForHelm({ choices, overlays }: TargetDeps, uri: vscode.Uri): Promise<boolean> {
  if (choices.chartsWith(uri).length === 0 && !(await findChartFolder(uri))) return false;
  if (isBuilt(await overlays.useOf(uri))) return false;
  return !isApplicable(parse((await vscode.workspace.openTextDocument(uri)).getText()));
}

/** With `isExact`, a folder stands for its own kustomization, even if overlays build on that. */
async function ofFiles(
  deps: TargetDeps,
  selection: readonly vscode.Uri[],
  { changes, needs = 'values' }: ManifestCommand,
  { isIndirect, isExact = false }: Pick<Target, 'isIndirect'> & { readonly isExact?: boolean },
): Promise<Target> {
  const files = (await Promise.all(selection.map(filesIn))).flat();
  const [first] = files;
  if (files.length === 1 && first && (await isForHelm(deps, first.uri)))
    throw chartError(vscode.l10n.t('This file is part of a Helm chart.'), first.uri, !changes);
  const where = await deps.worker.request(stateRequests.where);
  const deployments = await deps.overlays.choose(
    files.map(({ uri }) => uri),
    where.context,
    isExact ? selection[0] : undefined,
  );
  const origins = files.map(({ uri }, i) => ({ file: uri, deployed: deployments[i] }));
  for (const origin of origins) assertKnown(origin, needs);
  const stated = deployments.map((one) => one?.naming.namespace ?? one?.naming.defaultNamespace);
  const namespace = stated.find(Boolean) ?? where.namespace;
  const sources = files.map((file, i): Source => {
    const deployed = deployments[i];
    const own = stated[i] ?? where.namespace;
    const applied = {
      forcedNamespace: deployed?.naming.namespace,
      defaultNamespace: own === namespace ? undefined : own,
      fluxSteps: deployed?.steps,
    };
    return deployed?.isKustomization
      ? { type: 'overlay', uri: deployed.folder, ...applied }
      : { ...file, ...applied };
  });
  return {
    sources: [...new Map(sources.map((source) => [String(source.uri), source])).values()],
    origins,
    where: { ...where, namespace },
    isIndirect,
  };
}

/** @throws UserError if Flux or Argo CD may change what the command needs, or a merge is open */
function assertKnown({ file, deployed }: Origin, needs: Needs): void {
  assertMerged([String(file), ...(deployed ? [...deployed.inputs(), ...deployed.definedIn] : [])]);
  const difference = deployed?.difference;
  const keepsNames = difference?.type === 'field' && difference.effect === 'values';
  if (deployed && difference && !(keepsNames && needs === 'names')) throw differenceError(deployed, needs);
}

/** A diff can stay open while a pull changes how its files are deployed. @throws UserError if it has */
async function assertStillDeployed(
  { overlays }: TargetDeps,
  { origins, where }: Target,
  needs: Needs,
): Promise<void> {
  const summaryOf = (one: Deployed | undefined): string => JSON.stringify([one?.id, one?.naming, one?.steps]);
  for (const { file, deployed: before } of origins) {
    const use = await overlays.useOf(file, where.context);
    const all = use.type === 'deployed' ? use.all : [];
    const deployed = all.find(({ id }) => id === before?.id) ?? all[0];
    if (use.type === 'strayPatch' || summaryOf(deployed) !== summaryOf(before)) {
      throw new UserError({
        code: 'invalid',
        message: vscode.l10n.t(
          '{0} is deployed in another way than when it was compared.',
          vscode.workspace.asRelativePath(file),
        ),
        remedy: vscode.l10n.t('Open the file, and run the command there.'),
      });
    }
    assertKnown({ file, deployed }, needs);
  }
}

/** In place of an open conflict, a merge editor's result has the ancestor's text. @throws UserError */
function assertMerged(uris: readonly string[]): void {
  const merging = filesInMergeEditors().find((file) =>
    uris.some((uri) => String(vscode.Uri.parse(uri)) === String(file)),
  );
  if (!merging) return;
  throw new UserError({
    code: 'invalid',
    message: vscode.l10n.t('{0} is open in the merge editor.', vscode.workspace.asRelativePath(merging)),
    remedy: vscode.l10n.t('Complete the merge, and try again.'),
  });
}

/** Returns a file itself. For a folder, returns its kustomization, or else its manifests. */
async function filesIn(uri: vscode.Uri): Promise<readonly FileSource[]> {
  if (uri.scheme === 'untitled')
    return [{ type: 'file', uri, untitled: await vscode.workspace.openTextDocument(uri) }];
  if (MANIFEST_FILE.test(uri.path) || !(await isFolder(uri))) return [{ type: 'file', uri }];
  const entries = await vscode.workspace.fs.readDirectory(uri);
  const files = entries.map(([name]) => vscode.Uri.joinPath(uri, name));
  const kustomization = files.find(({ path }) => isKustomization(path));
  if (kustomization) return [{ type: 'file', uri: kustomization }];
  return files
    .filter(({ path }) => MANIFEST_FILE.test(path))
    .map((file) => ({ type: 'file', uri: file, isInFolder: true }));
}

async function isFolder(uri: vscode.Uri): Promise<boolean> {
  const { type } = await vscode.workspace.fs.stat(uri);
  return (type & vscode.FileType.Directory) !== 0;
}
