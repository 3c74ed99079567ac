import { homedir } from 'node:os';
import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { logText } from './base/errors.ts';
import type { Log } from './base/log.ts';
import { pendingWork } from './base/pendingWork.ts';
import { systemClock } from './base/timers.ts';
import { commands } from './commands.ts';
import type { ServerDiagnostics } from './features/editor/diagnostics/serverDiagnostics.ui.ts';
import { registerEditor } from './features/editor/register.ui.ts';
import { UnclosedVolumes } from './features/files/unclosedVolumes.ui.ts';
import { ForwardClient, restoredText } from './features/forward/forwardClient.ts';
import { showForwardStatus } from './features/forward/forwardStatus.ui.ts';
import { offerMongoDB } from './features/forward/mongoDBExtension.ui.ts';
import { rememberForwards } from './features/forward/rememberForwards.ui.ts';
import { registerInstallGuides } from './features/scaffold/installGuide.ui.ts';
import { registerTools } from './features/tools/register.ui.ts';
import { Views } from './features/tree/views.ui.ts';
import { Choices } from './host/choices.ts';
import { ClusterIds } from './host/clusterIds.ts';
import { collectPermissions } from './host/command.ts';
import { whenIdleCommand, yamlScheme } from './host/contributions.ts';
import { LiveCluster } from './host/liveCluster.ts';
import { registerCommands } from './host/registerCommands.ts';
import { Settings } from './host/settings.ts';
import { StoredState } from './host/storedState.ts';
import { requireTrust } from './host/trust.ts';
import { completeStep, startWalkthrough } from './host/walkthrough.ts';
import { WorkerClient } from './host/workerClient.ts';
import type { ManifestFile } from './manifests/workspace/file.ts';
import { LiveEdits } from './operations/edit/liveEdits.ui.ts';
import { savedSetChanged } from './operations/volumes/protocol.ts';
import { SavedSets } from './operations/volumes/savedSets.ui.ts';
import type { WorkerThread } from './rpc/thread.ts';
import { clusterIdAssigned } from './state/protocol.ts';
import { globalFormats, workspaceFormats } from './storedFormats.ts';

/** Disposes of a part when the extension is deactivated. Returns the part. */
type Register = <T extends vscode.Disposable>(part: T) => T;

type Services = ReturnType<typeof createServices>;
type Features = ReturnType<typeof registerFeatures>;

/**
 * Creates and connects the parts. The worker starts later, with the first visible view, cluster command or
 * restored port forward. `activate` returns no API, because any installed extension could use it to access
 * the cluster.
 */
export async function activate(context: vscode.ExtensionContext): Promise<void> {
  if (vscode.l10n.bundle) l10n.config({ contents: vscode.l10n.bundle });
  const register: Register = (part) => {
    context.subscriptions.push(part);
    return part;
  };
  const services = createServices(context, register);
  const features = registerFeatures(context, register, services);
  const { worker, savedSets, log } = services;

  const commandDeps = once(() => loadCommandDeps(context, register, services, features));
  // Loading them offers to resume an interrupted re-creation, which must not wait for the first command.
  if (savedSets.unfinished.length > 0) void commandDeps();
  register(registerCommands(commands, { deps: commandDeps, views: features.views, log }));

  const whenIdle = () => pendingWork.whenIdle(() => worker.whenIdle());
  register(vscode.commands.registerCommand(whenIdleCommand, whenIdle));

  // VS Code restores the editors of a volume as soon as the activation ends.
  if (features.unclosedVolumes.all.size > 0) await features.files();
}

/** Creates what all features share: the log, the saved state, and the clients of the worker. */
function createServices(context: vscode.ExtensionContext, register: Register) {
  const log = register(vscode.window.createOutputChannel('Kube Sets', { log: true }));
  const settings = new Settings();
  const writeLog: Log = (level, message) => log[level](message);
  const workspaceState = new StoredState(context.workspaceState, workspaceFormats, writeLog);
  const globalState = new StoredState(context.globalState, globalFormats, writeLog);
  const choices = new Choices(workspaceState);
  const clusterIds = new ClusterIds(globalState);
  const savedSets = new SavedSets(globalState);
  const worker = register(
    new WorkerClient({
      spawn: () => spawnWorker(log),
      settings: () => ({
        ...settings.cluster,
        context: choices.context,
        namespaces: choices.namespaces,
        namespacesByContext: choices.namespacesByContext,
        permissions: collectPermissions(commands),
        clusterIds: clusterIds.all,
      }),
      log: writeLog,
    }),
  );
  register(worker.on(clusterIdAssigned, ({ own, id }) => void clusterIds.add(own, id)));
  const forwards = new ForwardClient(worker, writeLog);
  const cluster = register(
    new LiveCluster({ worker, clock: systemClock, log: (message) => log.error(message) }),
  );
  const configureWorker = () => worker.configure().catch((error: unknown) => log.error(logText(error)));
  register(settings.onDidChange(() => void configureWorker()));
  return { log, settings, workspaceState, globalState, choices, savedSets, worker, forwards, cluster };
}

/** Registers what must work before any command has run, such as the editor's features and the views. */
function registerFeatures(context: vscode.ExtensionContext, register: Register, services: Services) {
  const { extensionUri } = context;
  const { log, settings, workspaceState, globalState, choices, worker, forwards, cluster } = services;
  const editor = register(
    registerEditor({ commands, extensionUri, worker, log, cluster, settings, choices, globalState }),
  );
  const views = register(new Views({ commands, worker, log }));
  register(
    forwards.onDidRestore((restored) => {
      const isTemporary = restored.lost.length === 0;
      views.notify(restoredText(restored), { isTemporary });
    }),
  );
  startWalkthrough(context.extension.id);
  void views.whenVisible('sets').then(() => completeStep('see'));
  // Register these early, because VS Code can restore editors before a command runs.
  register(registerInstallGuides());
  const liveEdits = register(
    new LiveEdits(workspaceState, log, async (edit) => {
      const { newEdit, readCurrent } = await import('./operations/edit/applyEdit.ui.ts');
      return newEdit(await readCurrent({ worker }, edit));
    }),
  );
  register(offerMongoDB());
  register(registerTools({ worker, lint: editor.lintText }));
  register(rememberForwards({ worker, forwards, views, workspaceState, log }));
  register(showForwardStatus({ worker, forwards, log }));

  const unclosedVolumes = new UnclosedVolumes(workspaceState);
  const files = once(async () => {
    const { FilesView } = await import('./features/files/filesView.ui.ts');
    return register(new FilesView({ worker, unclosedVolumes, clock: systemClock, log }));
  });
  return { editor, views, liveEdits, unclosedVolumes, files };
}

/**
 * Creates the parts that only commands use, and offers to resume interrupted re-creations.
 * @returns `deps`, the first argument of each command in commands.ts
 */
async function loadCommandDeps(
  context: vscode.ExtensionContext,
  register: Register,
  services: Services,
  features: Features,
) {
  const { log, settings, savedSets, worker } = services;
  const { editor, views, liveEdits, files } = features;
  const { LiveDocuments } = await import('./features/yaml/liveDocuments.ui.ts');
  const { PodLogs } = await import('./features/logs/podLogs.ui.ts');
  const { Pages } = await import('./features/page/pages.ui.ts');
  const { DiffDocuments } = await import('./operations/apply/diffDocuments.ui.ts');
  const { PlanTabs } = await import('./operations/planTabs.ui.ts');
  const { offerResume } = await import('./operations/volumes/resume.ui.ts');
  const differences = register(new DiffDocuments());
  const planTabs = register(new PlanTabs());
  register(worker.on(savedSetChanged, (change) => savedSets.update(change)));
  offerResume({ worker, settings, differences, planTabs, savedSets, log });
  return {
    ...services,
    commands,
    views,
    differences,
    planTabs,
    liveEdits,
    files,
    yaml: new LiveDocuments(yamlScheme),
    homeFolder: vscode.Uri.file(homedir()),
    podLogs: new PodLogs(worker, context.globalStorageUri),
    pages: register(new Pages({ worker, commands, log, extension: context.extension })),
    runtimeErrors: (file: ManifestFile) => editor.runtimeErrors(file),
    renderings: editor.renderings,
    overlays: editor.overlays,
    setTargets: editor.setTargets,
    manifests: () => editor.manifests(),
    showServerFindings: (...findings: Parameters<ServerDiagnostics['show']>) =>
      editor.server.show(...findings),
  };
}

/** Returns a function that loads on its first call. Later calls share the result. */
function once<T>(load: () => Promise<T>): () => Promise<T> {
  let result: Promise<T> | undefined;
  return () => (result ??= load());
}

/**
 * Starts a worker thread. Only the worker reads kubeconfigs and accesses clusters, so the workspace trust is
 * checked here.
 * @throws UserError in Restricted Mode
 */
async function spawnWorker(log: vscode.LogOutputChannel): Promise<WorkerThread> {
  requireTrust();
  const { startThread } = await import('./rpc/thread.ts');
  const options = { workerData: { texts: vscode.l10n.bundle } };
  return startThread(new URL('./worker.js', import.meta.url), (message) => log.error(message), options);
}
