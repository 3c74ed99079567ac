import * as vscode from 'vscode';
import { DisposableStore, type Disposable } from '../base/disposable.ts';
import { systemClock } from '../base/timers.ts';
import type { LiveCluster } from '../host/liveCluster.ts';
import type { Settings } from '../host/settings.ts';
import type { WorkerClient } from '../host/workerClient.ts';
import type { ManifestFile } from '../workspace/file.ts';
import { clusterNames } from './clusterNames.ts';
import { registerCodeLenses } from './codeLenses.ts';
import { CommittedManifests } from './committedManifests.ts';
import { registerCompletion } from './completion.ts';
import { registerDiagnostics } from './diagnostics.ts';
import { Documents } from './documents.ts';
import { registerHover } from './hover.ts';
import { LanguageLoader } from './languageLoader.ts';
import { LintLoader } from './lintLoader.ts';
import { LintStatus } from './lintStatus.ts';
import { Linter } from './linter.ts';
import { LiveFacts } from './liveFacts.ts';
import { registerNames } from './names.ts';
import { registerQuickFixes } from './quickFixes.ts';
import { registerRuleDocs, ruleUri } from './ruleDocs.ts';
import { ServerDiagnostics } from './serverDiagnostics.ts';
import { registerSetActions } from './setActions.ts';
import { WorkspaceManifests } from './workspaceManifests.ts';

export interface EditorDeps {
  readonly extensionUri: vscode.Uri;
  readonly worker: WorkerClient;
  readonly log: { info(message: string): void; error(message: string): void };
  readonly cluster: LiveCluster;
  readonly settings: Settings;
}

interface Features extends Disposable {
  readonly server: Pick<ServerDiagnostics, 'show'>;
  /** Returns the workspace manifests that have been read so far. The first call starts reading them. */
  manifests(): Iterable<ManifestFile>;
  readonly lintLoaded: boolean;
}

export interface Editor extends Disposable {
  /** Returns the features for manifests, and registers them if necessary. */
  features(): Features;
}

/** Registers the features for manifests when the first YAML file is opened, so that they don't delay the views. */
export function registerEditor(deps: EditorDeps): Editor {
  const store = new DisposableStore();
  let registered: Features | undefined;
  const features = (): Features => (registered ??= store.add(registerFeatures(deps)));
  const onOpen = ({ languageId }: vscode.TextDocument): void => {
    if (languageId === 'yaml') features();
  };
  store.add(vscode.workspace.onDidOpenTextDocument(onOpen));
  vscode.workspace.textDocuments.forEach(onOpen);
  return { features, dispose: () => store.dispose() };
}

/** Nothing is read or parsed until a manifest is opened. */
function registerFeatures({ extensionUri, worker, log, cluster, settings }: EditorDeps): Features {
  const store = new DisposableStore();
  const documents = new Documents();
  const info = (message: string): void => log.info(message);
  const workspace = store.add(new WorkspaceManifests({ log: info }));
  const committed = store.add(new CommittedManifests({ log: info }));
  const loader = store.add(new LintLoader({ log, load: () => import('./lintCode.ts') }));
  const facts = store.add(new LiveFacts({ cluster, clock: systemClock }));
  const linter = store.add(new Linter({ documents, workspace, committed, loader, facts }));
  const status = store.add(new LintStatus(linter));
  store.add(registerRuleDocs(vscode.Uri.joinPath(extensionUri, 'docs/rules')));
  store.add(
    registerDiagnostics({ documents, linter, status, workspace, clock: systemClock, ruleDocs: ruleUri }),
  );
  store.add(registerQuickFixes({ linter, status, clock: systemClock }));
  const language = new LanguageLoader({ documents, linter, load: () => import('./languageCode.ts') });
  store.add(registerCompletion({ loader: language, cluster: clusterNames(cluster) }));
  store.add(registerHover({ loader: language, settings }));
  store.add(registerNames({ linter }));
  const lenses = store.add(registerCodeLenses({ documents, worker, cluster }));
  store.add(registerSetActions({ documents, cluster, rowOf: (set) => lenses.rowOf(set) }));
  return {
    manifests() {
      workspace.start();
      return workspace.files;
    },
    server: store.add(new ServerDiagnostics()),
    get lintLoaded() {
      return loader.code !== undefined;
    },
    dispose: () => store.dispose(),
  };
}
