import * as vscode from 'vscode';
import { schemePrefix } from '../host/contributions.ts';
import { exists } from '../host/files.ts';

/**
 * Returns whether a URI is one of the user's own files: it is untitled, in the workspace, or can be saved.
 * Nothing else is a manifest, whatever its text is. That includes Git's versions, and everything that Kube
 * Sets shows.
 */
export function isUserFile(uri: vscode.Uri): boolean {
  if (uri.scheme.startsWith(schemePrefix)) return false;
  return (
    uri.scheme === 'untitled' ||
    vscode.workspace.fs.isWritableFileSystem(uri.scheme) === true ||
    vscode.workspace.getWorkspaceFolder(uri) !== undefined
  );
}

/**
 * Returns the documents that the user is looking at: the one with the cursor, followed by the right side if
 * the active tab is a diff.
 */
export function urisInFront(): readonly vscode.Uri[] {
  const focused = vscode.window.activeTextEditor?.document.uri;
  const input = vscode.window.tabGroups.activeTabGroup.activeTab?.input;
  // The cursor can be in a panel, such as Output.
  if (input instanceof vscode.TabInputText) return [input.uri];
  const merged = mergeResultIn(input);
  if (merged) return [merged];
  const diffs = diffsIn(input);
  const withCursor = diffs.find(({ original, modified }) =>
    [original, modified].map(String).includes(String(focused)),
  );
  // Without a cursor, a list of changes stands for no single file.
  const isOwn = ({ modified }: vscode.TabInputTextDiff): boolean => modified.scheme.startsWith(schemePrefix);
  const diff = diffs.length === 1 ? diffs[0] : (withCursor ?? diffs.find(isOwn));
  return [focused, diff?.modified].filter((uri) => uri !== undefined);
}

/** Returns the right sides of all diffs in the active tab. */
export function changesInFront(): readonly vscode.Uri[] {
  return diffsIn(vscode.window.tabGroups.activeTabGroup.activeTab?.input).map(({ modified }) => modified);
}

export function showsListOfChanges(): boolean {
  return 'textDiffs' in Object(vscode.window.tabGroups.activeTabGroup.activeTab?.input);
}

/** Returns the file of which a document is a version. Git and its like change only the scheme. */
export async function workingFileOf(version: vscode.Uri): Promise<vscode.Uri | undefined> {
  if (version.scheme.startsWith(schemePrefix)) return undefined;
  const file = isUserFile(version) ? version : vscode.Uri.file(version.path);
  const mayBeMeant =
    file === version || version.scheme === 'git' || vscode.workspace.getWorkspaceFolder(file);
  return mayBeMeant && (await exists(file)) ? file : undefined;
}

function diffsIn(input: unknown): readonly vscode.TabInputTextDiff[] {
  if (input instanceof vscode.TabInputTextDiff) return [input];
  // The tab of several changes has no declared type yet.
  return (input as { textDiffs?: vscode.TabInputTextDiff[] } | undefined)?.textDiffs ?? [];
}

/** The tab of a merge editor has no declared type yet. */
function mergeResultIn(input: unknown): vscode.Uri | undefined {
  return (input as { result?: vscode.Uri } | undefined)?.result;
}

export function filesInMergeEditors(): readonly vscode.Uri[] {
  return vscode.window.tabGroups.all
    .flatMap(({ tabs }) => tabs)
    .flatMap(({ input }) => mergeResultIn(input) ?? []);
}

/** Reads the tabs, because VS Code loads the document of a restored tab only when it is shown. */
export function userFilesInTabs(): readonly vscode.Uri[] {
  return vscode.window.tabGroups.all
    .flatMap(({ tabs }) => tabs)
    .flatMap(({ input }) => (input instanceof vscode.TabInputText ? [input.uri] : []))
    .filter(isUserFile);
}
