import * as vscode from 'vscode';
import { UserError } from '../../base/errors.ts';
import { LineMap, type TextRange } from '../../base/text.ts';
import type { Choices } from '../../host/choices.ts';
import { showError } from '../../host/errors.ts';
import { notify, withStatus } from '../../host/notify.ts';
import { selectedSet } from '../../host/pickers.ts';
import { pick } from '../../host/quickInput.ts';
import { rowOf } from '../../host/selection.ts';
import { workspacePaths } from '../../host/trust.ts';
import type { WorkerClient } from '../../host/workerClient.ts';
import { withQuickFix } from '../../manifests/lint/mistakes.ts';
import { parse } from '../../manifests/yaml/parse.ts';
import { type ProposedEdit, proposeIn, valueToSelect } from '../../manifests/yaml/proposal.ts';
import type { SetSource } from '../../render/source/setSource.ts';
import type { SetRef } from '../../state/objects/refs.ts';
import { viewRequests } from '../../views/protocol.ts';
import { pageCause } from '../../views/rows/rowCause.ts';
import { isMember, isSetRow } from '../../views/rows/rows.ts';
import { newEdit } from './applyEdit.ui.ts';
import { differencesText, fixText, isAppliedDirectly, needsLiveEdit, sourceText } from './editText.ts';
import { findTabs, hasChanges, type LiveEdits, openDocument } from './liveEdits.ui.ts';
import { type EditableSet, editRequests, type Fix, type FixRequest, type WantedSet } from './protocol.ts';

interface Deps {
  readonly worker: WorkerClient;
  readonly choices: Choices;
  readonly liveEdits: LiveEdits;
  readonly log: vscode.LogOutputChannel;
}

/** *Edit Workload* opens a set's source, or else the live set. A page can pass a ConfigMap instead. */
export async function editWorkload(deps: Deps, arg?: unknown, configMap?: unknown): Promise<void> {
  const set = await selectedSet(deps.worker, arg, vscode.l10n.t('Edit Workload'));
  await (typeof configMap === 'string' ? openConfigMap(deps, set, configMap) : open(deps, set));
}

/** *Fix in Editor* is *Edit Workload* at the field that the row's cause is about, with an unsaved change. */
export async function fixInEditor(deps: Deps, arg?: unknown): Promise<void> {
  let row = rowOf(arg);
  if (!row) {
    const set = await selectedSet(deps.worker, arg, vscode.l10n.t('Fix in Editor'));
    ({ row } = await deps.worker.request(viewRequests.members, set));
  }
  if (!(isSetRow(row) || isMember(row)) || !row.set) return editWorkload(deps, arg);
  const cause = pageCause(row);
  const podUid = isSetRow(row) ? (row.listedRestart ?? row.unready)?.podUid : row.pod?.ref.uid;
  await open(deps, row.set, cause && { cause, podUid });
}

async function read({ worker }: Deps, set: WantedSet, problem?: FixRequest): Promise<EditableSet> {
  const status = vscode.l10n.t('Reading {0}…', set.name);
  return withStatus(status, () => worker.request(editRequests.read, { set, problem }));
}

async function openConfigMap(deps: Deps, usedBy: SetRef, name: string, fix?: Fix): Promise<void> {
  const target = await read(deps, { ...usedBy, kind: 'ConfigMap', name, uid: undefined, usedBy });
  await openLive(deps, { ...target, fix });
}

async function open(deps: Deps, set: SetRef, problem?: FixRequest): Promise<void> {
  const target = await read(deps, set, problem);
  if (target.fix?.configMap) return openConfigMap(deps, set, target.fix.configMap, target.fix);
  const isUnfinished = deps.liveEdits.of(target.set).some(hasChanges);
  const source = isUnfinished ? undefined : await chooseSource(await findSources(deps, target), target);
  if (!source) return openLive(deps, target);

  const document = await vscode.workspace.openTextDocument(vscode.Uri.parse(source.uri));
  const isProposed = await show(
    document,
    source.text,
    withQuickFix(source.text, source, source.hasOtherValue ? undefined : target.fix?.mistake),
  );
  const editLive = async () => openLive(deps, await read(deps, set, problem));
  offerNextStep({ document, source, isProposed }, target, editLive).catch((error: unknown) =>
    showError(error, deps.log),
  );
}

interface OpenSource {
  readonly document: vscode.TextDocument;
  readonly source: SetSource;
  readonly isProposed: boolean;
}

async function offerNextStep(
  { document, source, isProposed }: OpenSource,
  target: EditableSet,
  editLive: () => Promise<void>,
): Promise<void> {
  const { version } = document;
  const needsBoth = needsLiveEdit(source, target);
  const live = needsBoth ? vscode.l10n.t('Edit Live Workload') : vscode.l10n.t('Edit Live Workload Instead');
  const apply = vscode.l10n.t('Save and Apply…');
  const changes = isProposed && isAppliedDirectly(source, target) ? [apply, live] : [live];
  const actions = target.denial === undefined ? changes : [];
  const answer = await notify('information', sourceText(source, target, isProposed), ...actions);
  if (answer === apply) return saveAndApply(document);
  if (answer !== live) return;
  if (isProposed && !needsBoth) await undoIfLast(document, version);
  await editLive();
}

async function saveAndApply(document: vscode.TextDocument): Promise<void> {
  const isSaved = !document.isDirty || (await document.save());
  if (isSaved) await vscode.commands.executeCommand('kubesets.applyManifest', document.uri);
}

async function undoIfLast(document: vscode.TextDocument, version: number): Promise<void> {
  if (!document.isDirty || document.version !== version) return;
  await vscode.window.showTextDocument(document);
  await vscode.commands.executeCommand('undo');
}

/** The search must never stand between the user and the live set, so a failure is only shown. */
async function findSources(
  { worker, choices, log }: Deps,
  { set, live, manager, fix, version }: EditableSet,
): Promise<readonly SetSource[]> {
  const workspace = workspacePaths();
  if (workspace.length === 0 || manager?.type === 'operator') return [];
  try {
    const { selectedValues } = choices;
    const search = {
      live,
      context: set.context,
      manager: manager?.name,
      proposal: fix,
      workspace,
      openFiles: openFiles(),
      version,
      selectedValues,
    };
    return await withStatus(vscode.l10n.t('Looking for the source of {0}…', set.name), () =>
      worker.request(editRequests.sources, search),
    );
  } catch (error) {
    void showError(error, log);
    return [];
  }
}

/** Reads the tabs, because VS Code loads the document of a restored tab only when it is shown. */
function openFiles(): readonly string[] {
  return vscode.window.tabGroups.all
    .flatMap(({ tabs }) => tabs)
    .flatMap(({ input }) => (input instanceof vscode.TabInputText ? [input.uri] : []))
    .filter(({ scheme }) => scheme === 'file')
    .map(({ fsPath }) => fsPath);
}

/** Asks only if there are several sources. Returns undefined for the live set. */
async function chooseSource(
  sources: readonly SetSource[],
  { set, contextLabel, denial }: EditableSet,
): Promise<SetSource | undefined> {
  if (sources.length <= 1) return sources[0];
  const choices = sources.map((source) => ({
    label: vscode.workspace.asRelativePath(vscode.Uri.parse(source.uri)),
    description: differencesText(source),
    source,
  }));
  const live = { label: vscode.l10n.t('Live workload'), description: contextLabel, source: undefined };
  const { source } = await pick([...choices, ...(denial === undefined ? [live] : [])], {
    title: vscode.l10n.t('Edit {0}', set.name),
    placeHolder: vscode.l10n.t('Select the source that is deployed to {0}', contextLabel),
  });
  return source;
}

/** Continues in an open editor that has changes, if there is one. */
async function openLive({ liveEdits }: Deps, target: EditableSet): Promise<void> {
  const { set, fix, denial } = target;
  const earlier = liveEdits.of(set);
  const unfinished = earlier.find(hasChanges);
  if (denial !== undefined && !unfinished) {
    const message = set.usedBy
      ? vscode.l10n.t("Can't edit ConfigMap {0}.", set.name)
      : vscode.l10n.t("Can't find the source of {0} in this workspace.", set.name);
    throw new UserError({ code: 'forbidden', message, remedy: denial });
  }
  const edit = unfinished ?? newEdit(target);
  if (!unfinished) {
    await vscode.window.tabGroups.close(earlier.flatMap(findTabs));
    liveEdits.put(edit);
  }
  const document = await openDocument(edit);
  const text = document.getText();
  const root = parse(text).documents[0]?.objects[0]?.node;
  const proposed = fix && root && withQuickFix(text, proposeIn(text, root, fix), fix.mistake);
  const isProposed = await show(document, text, proposed);
  const sentences = [
    unfinished && vscode.l10n.t("Your earlier changes to {0} haven't been applied yet.", set.name),
    fix && fixText(fix, isProposed),
  ].filter(Boolean);
  if (sentences.length === 0) return;
  // Without a button, VS Code shows only the first line of a notification.
  void notify('information', sentences.join(' '), vscode.l10n.t('Save and Review…')).then(
    (answer) => answer && vscode.commands.executeCommand('kubesets.applyEdit', document.uri),
  );
}

/**
 * Shows a document at a proposal, and makes its edit without saving. Returns whether it has made one.
 * @param text the text that the offsets refer to. A document with other text isn't changed.
 */
async function show(document: vscode.TextDocument, text: string, proposed?: ProposedEdit): Promise<boolean> {
  const editor = await vscode.window.showTextDocument(document, { preview: false });
  if (!proposed) return false;
  const [edit] = document.getText() === text ? proposed.edits : [];
  const isEdited =
    edit !== undefined &&
    (await editor.edit((builder) => builder.replace(selectionIn(text, edit.range), edit.text)));
  const current = document.getText();
  const place = isEdited
    ? { start: edit.range.start, end: edit.range.start + edit.text.length }
    : offsetsIn(document, selectionIn(text, proposed.range));
  const value = valueToSelect(current, place);
  editor.selection = selectionIn(current, value);
  editor.revealRange(editor.selection, vscode.TextEditorRevealType.InCenterIfOutsideViewport);
  return isEdited;
}

function offsetsIn(document: vscode.TextDocument, { start, end }: vscode.Range): TextRange {
  return { start: document.offsetAt(start), end: document.offsetAt(end) };
}

function selectionIn(text: string, range: TextRange): vscode.Selection {
  const lines = new LineMap(text);
  const [start, end] = [lines.positionAt(range.start), lines.positionAt(range.end)];
  return new vscode.Selection(start.line, start.character, end.line, end.character);
}
