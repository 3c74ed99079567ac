import * as vscode from 'vscode';
import { type Disposable, DisposableStore } from '../../base/disposable.ts';
import { Emitter } from '../../base/emitter.ts';
import { pendingWork } from '../../base/pendingWork.ts';
import { systemClock } from '../../base/timers.ts';
import type { Choices } from '../../host/choices.ts';
import type { Commands } from '../../host/command.ts';
import type { LiveCluster } from '../../host/liveCluster.ts';
import type { Settings } from '../../host/settings.ts';
import type { WorkerClient } from '../../host/workerClient.ts';
import type { ManifestFile } from '../../manifests/workspace/file.ts';
import { Overlays } from '../../targets/overlays.ui.ts';
import { SetTargets } from '../../targets/setTargets.ui.ts';
import { clusterNames } from './clusterNames.ui.ts';
import { CodeLoader } from './codeLoader.ts';
import { CommittedManifests } from './diagnostics/committedManifests.ui.ts';
import { registerDiagnostics } from './diagnostics/diagnostics.ui.ts';
import { Linter } from './diagnostics/linter.ui.ts';
import { LintStatus } from './diagnostics/lintStatus.ui.ts';
import { LiveFacts } from './diagnostics/liveFacts.ui.ts';
import { registerQuickFixes } from './diagnostics/quickFixes.ui.ts';
import { registerRuleDocs } from './diagnostics/ruleDocs.ui.ts';
import { ServerDiagnostics } from './diagnostics/serverDiagnostics.ui.ts';
import { Documents } from './documents.ui.ts';
import { registerCompletion } from './language/completion.ui.ts';
import { registerHover } from './language/hover.ui.ts';
import { registerNames } from './language/names.ui.ts';
import { registerCodeLenses } from './lensesAndActions/codeLenses.ui.ts';
import { registerSetActions } from './lensesAndActions/setActions.ui.ts';
import { registerManifestMenu } from './manifestMenu.ui.ts';
import { registerRenderings, type RenderingsLoader } from './render/register.ui.ts';
import type { RenderingsDeps } from './render/renderings.ui.ts';
import { WorkspaceManifests } from './workspaceManifests.ui.ts';

export interface EditorDeps {
  readonly commands: Commands;
  readonly extensionUri: vscode.Uri;
  readonly worker: WorkerClient;
  readonly log: { info(message: string): void; error(message: string): void };
  readonly cluster: LiveCluster;
  readonly settings: Settings;
  readonly choices: Choices;
  readonly globalState: RenderingsDeps['globalState'];
}

export interface Editor extends Disposable {
  readonly server: Pick<ServerDiagnostics, 'show'>;
  /** Returns the workspace manifests read so far, and other open ones. The first call starts reading. */
  manifests(): Iterable<ManifestFile>;
  readonly runtimeErrors: Linter['runtimeErrors'];
  readonly lintText: Linter['lintText'];
  readonly renderings: RenderingsLoader;
  readonly overlays: Overlays;
  readonly setTargets: SetTargets;
}

/** Registers the features for manifests. Nothing is read or parsed until a manifest is opened. */
export function registerEditor(deps: EditorDeps): Editor {
  const { commands, extensionUri, worker, log, cluster, settings, choices } = deps;
  const store = new DisposableStore();
  const documents = new Documents();
  const info = (message: string): void => log.info(message);
  const workspace = store.add(new WorkspaceManifests({ log: info }));
  const committed = store.add(new CommittedManifests({ log: info }));
  const loader = store.add(new CodeLoader({ log, load: () => import('./manifestCode.ts') }));
  const facts = store.add(new LiveFacts({ cluster, clock: systemClock }));
  const linter = store.add(new Linter({ documents, workspace, committed, loader, facts }));
  const renderings = store.add(
    registerRenderings({ ...deps, documents, workspace, linter, facts, clock: systemClock }),
  );
  const filesChanged = store.add(new Emitter<void>());
  store.add(workspace.onDidChange(() => filesChanged.fire()));
  // Files outside of the workspace aren't watched.
  store.add(
    vscode.workspace.onDidSaveTextDocument(({ uri }) => {
      if (!vscode.workspace.getWorkspaceFolder(uri)) filesChanged.fire();
    }),
  );
  const onDidChangeFiles = filesChanged.event;
  const manifests = async (isComplete: boolean): Promise<readonly ManifestFile[]> => {
    const completing = workspace.completeModel();
    if (isComplete) await completing;
    return linter.allFiles();
  };
  const context = (): string | undefined => choices.context ?? cluster.context;
  const overlays = store.add(new Overlays({ choices, context, manifests, onDidChangeFiles }));
  const setTargets = store.add(new SetTargets({ worker, overlays, onDidChangeFiles, log }));
  const status = store.add(new LintStatus(linter, renderings));
  store.add(registerRuleDocs(vscode.Uri.joinPath(extensionUri, 'docs/rules')));
  const clock = pendingWork.trackTimers(systemClock);
  store.add(registerDiagnostics({ documents, linter, status, workspace, clock }));
  store.add(registerQuickFixes({ linter, status, clock: systemClock }));
  store.add(registerCompletion({ documents, linter, loader, cluster: clusterNames(cluster) }));
  store.add(registerManifestMenu(documents));
  store.add(registerHover({ documents, linter, loader, settings }));
  store.add(registerNames({ linter, loader }));
  store.add(
    registerCodeLenses({ commands, documents, worker, cluster, renderings, overlays, setTargets, workspace }),
  );
  store.add(registerSetActions({ commands, documents, cluster, overlays, setTargets }));
  return {
    manifests() {
      workspace.start();
      return [...workspace.files, ...looseManifests(documents)];
    },
    runtimeErrors: (file) => linter.runtimeErrors(file),
    lintText: (uri, text) => linter.lintText(uri, text),
    renderings,
    overlays,
    setTargets,
    server: store.add(new ServerDiagnostics(cluster)),
    dispose: () => store.dispose(),
  };
}

/** Returns the open manifests that are unsaved, or outside of the workspace's folders. */
function looseManifests(documents: Documents): readonly ManifestFile[] {
  return vscode.workspace.textDocuments
    .filter(
      ({ uri }) => ['untitled', 'file'].includes(uri.scheme) && !vscode.workspace.getWorkspaceFolder(uri),
    )
    .flatMap((document) => {
      const manifest = documents.get(document);
      return manifest ? [{ uri: document.uri.toString(), manifest }] : [];
    });
}
