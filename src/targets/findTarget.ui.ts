import * as vscode from 'vscode';
import { cancelled, UserError } from '../base/errors.ts';
import { shortListText } from '../base/listText.ts';
import type { Choices } from '../host/choices.ts';
import { editScheme, renderedScheme } from '../host/contributions.ts';
import { notify } from '../host/notify.ts';
import { requireTrust } from '../host/trust.ts';
import type { WorkerClient } from '../host/workerClient.ts';
import { isKustomization } from '../manifests/yaml/kustomization.ts';
import { looksLikeManifest } from '../manifests/yaml/looksLikeManifest.ts';
import { parse } from '../manifests/yaml/parse.ts';
import { stateRequests } from '../state/protocol.ts';
import { chooseManifest } from './chooseManifest.ui.ts';
import { parseOutputUri } from './outputUri.ui.ts';
import { overlayName, type Overlays } from './overlays.ui.ts';
import { isUserFile, urisInFront } from './tabs.ui.ts';
import { type FileSource, MANIFEST_FILE, type Source, type Target } from './target.ui.ts';

export interface TargetDeps {
  readonly worker: Pick<WorkerClient, 'request'>;
  readonly choices: Pick<Choices, 'lastScaffold'>;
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
  if (selection.length > 0) return ofFiles(deps, selection, { isIndirect: false });
  for (const uri of [...(clicked instanceof vscode.Uri ? [clicked] : []), ...urisInFront()]) {
    const target = await ofTab(deps, uri, command);
    if (target) return target;
  }
  const file = await chooseManifest(command.title, deps.choices.lastScaffold);
  return ofFiles(deps, [file], { isIndirect: true });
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
    return (await mayBeManifest(deps, uri)) ? ofFiles(deps, [uri], { isIndirect: false }) : undefined;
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
  return compared && { ...compared, isIndirect: true };
}

/** Includes broken manifests, so that the user gets their error instead of the plan of another file. */
async function mayBeManifest({ overlays }: TargetDeps, uri: vscode.Uri): Promise<boolean> {
  const document = await vscode.workspace.openTextDocument(uri);
  if (['yaml', 'helm'].includes(document.languageId)) return true;
  // A kustomization can use files of any kind, as for its generators.
  if ((await overlays.useOf(uri)).type !== 'plain') return true;
  // A manifest can also be JSON, or pasted into an editor without a language.
  return ['json', 'plaintext'].includes(document.languageId) && looksLikeManifest(parse(document.getText()));
}

async function ofOutput(
  { worker }: TargetDeps,
  output: vscode.Uri,
  { changes }: ManifestCommand,
): Promise<Target> {
  const { type, uri } = parseOutputUri(output);
  if (type === 'kustomization') {
    const where = await worker.request(stateRequests.where);
    return { sources: [{ type: 'overlay', uri }], where, isIndirect: true };
  }
  const message = vscode.l10n.t('This is the output of a Helm chart, with its hooks and without a release.');
  if (changes || type !== 'chart') {
    const remedy = vscode.l10n.t('Use Helm to install, upgrade or uninstall the release.');
    throw new UserError({ code: 'invalid', message, remedy });
  }
  const advice = vscode.l10n.t('To compare the chart with its release, check the upgrade.');
  void notify('information', `${message} ${advice}`, vscode.l10n.t('Check Upgrade with Cluster')).then(
    (answer) => answer && vscode.commands.executeCommand('kubesets.checkUpgrade', output),
  );
  throw cancelled();
}

async function ofFiles(
  { worker, overlays }: TargetDeps,
  selection: readonly vscode.Uri[],
  { isIndirect }: Pick<Target, 'isIndirect'>,
): Promise<Target> {
  const files = (await Promise.all(selection.map(filesIn))).flat();
  const chosenOverlays = await overlays.choose(files.map(({ uri }) => uri));
  const sources = files.map((file, i): Source => {
    const uri = chosenOverlays[i];
    return uri ? { type: 'overlay', uri } : file;
  });
  return {
    sources: [...new Map(sources.map((source) => [String(source.uri), source])).values()],
    where: await worker.request(stateRequests.where),
    isIndirect,
  };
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
