import type * as vscode from 'vscode';
import type { ForwardClient } from '../features/forward/forwardClient.ts';
import type { PodLogs } from '../features/logs/podLogs.ui.ts';
import type { RowNode } from '../features/tree/rowTree.ui.ts';
import type { Manifest } from '../manifests/yaml/parse.ts';
import type { DiffDocuments } from '../operations/apply/diffDocuments.ui.ts';
import type { OpenManifest } from '../operations/apply/manifestDocument.ui.ts';
import type { ApplyOutcome } from '../operations/apply/protocol.ts';
import type { Replacements } from '../operations/volumes/replacements.ui.ts';
import type { SetRef } from '../state/objects/refs.ts';
import type { ViewName } from '../state/protocol.ts';
import type { Choices } from './choices.ts';
import type { CommandId } from './contributions.ts';
import type { LiveCluster } from './liveCluster.ts';
import type { Settings } from './settings.ts';
import type { WorkerClient } from './workerClient.ts';

export interface CommandDeps {
  readonly worker: WorkerClient;
  readonly forwards: ForwardClient;
  /** Facts from the connected cluster. Never connects. */
  readonly cluster: LiveCluster;
  readonly settings: Settings;
  readonly choices: Choices;
  readonly replacements: Replacements;
  readonly log: vscode.LogOutputChannel;
  readonly extensionUri: vscode.Uri;
  /** Returns the workspace manifests that have been read so far. Reading starts on the first call. */
  manifests(): Iterable<{ readonly uri: string; readonly manifest: Manifest }>;
  readonly views: {
    reset(): void;
    refreshVisibility(): void;
    showOnlyProblems(only: boolean): void;
    reveal(view: ViewName, key: string): Promise<void>;
    /** Returns the rows to which a keyboard shortcut in a view applies. */
    chosenRows(view: ViewName): Promise<readonly RowNode[]>;
    /** Reveals the row at `path`, a list of keys starting at the root. Returns false if the row doesn't appear within a few seconds. */
    revealRow(view: 'sets' | 'nodes', path: readonly string[]): Promise<boolean>;
    /** Shows a row and expands its parents. Returns false if it doesn't appear within a few seconds. */
    revealSet(set: SetRef): Promise<boolean>;
    /** Expands sets as soon as they appear. Gives up after a few seconds. */
    openSets(sets: readonly Omit<SetRef, 'uid'>[]): Promise<void>;
  };
  readonly differences: DiffDocuments;
  readonly podLogs: PodLogs;
  /** The extension's global storage folder, shared by all workspaces. It might not exist yet. */
  readonly storage: vscode.Uri;
  /** Shows the server's errors in the document, unless it was edited after the request. */
  showServerFindings(open: Required<Omit<OpenManifest, 'folder'>>, outcomes: readonly ApplyOutcome[]): void;
}

/** A command. Its arguments depend on whether it runs from the palette, a tree row or a quick fix. */
export interface Command {
  readonly id: CommandId;
  run(...args: readonly unknown[]): Promise<unknown>;
}

/** The dependencies that exist before the commands are created. */
export type Wiring = Omit<CommandDeps, 'differences' | 'podLogs'>;

export type MakeCommand = (deps: CommandDeps) => Command;
