import { copyFile, mkdir, rm, writeFile } from 'node:fs/promises';
import { delimiter, dirname, join } from 'node:path';
import { after, test, type TestContext } from 'node:test';
import { ensureBinaries } from '../../dev/cluster/binaries.ts';
import { type Cluster, startCluster } from '../../dev/cluster/cluster.ts';
import { packagePath } from '../../dev/lib/paths.ts';
import { helmFolder } from '../support/helm.ts';
import { type JourneyWindow, noWindow, openWindow } from './window.ts';

// The journeys of a process run one after the other, and share a window and a cluster, because starting them
// takes longer than most journeys. After a failure, the next journey gets new ones.

export interface JourneyOptions {
  /** The files in the open folder, by relative path. */
  readonly files?: Readonly<Record<string, string>>;
  /** User settings for this journey. */
  readonly settings?: Readonly<Record<string, unknown>>;
  /** Starts a cluster for this journey alone, which stops afterwards. */
  readonly ownCluster?: () => Promise<Cluster>;
  /** Whether the window starts without a kubeconfig. */
  readonly noKubeconfig?: boolean;
  /**
   * Replaces the shared window. A journey that starts in Restricted Mode must trust the folder, because later
   * journeys use its window. An untouched window has no folder, VS Code's default layout, and all built-in
   * extensions. It closes after the journey.
   */
  readonly newWindow?: 'trusted' | 'restricted' | 'untouched';
  /** Gives the next journey a new window, because this one leaves resized views, a context or a fake. */
  readonly closesWindow?: boolean;
}

export interface Journey {
  readonly window: JourneyWindow;
  readonly cluster: Cluster;
  /** The path of the window's kubeconfig. It is a copy of the cluster's, so the journey may change it. */
  readonly kubeconfig: string;
  readonly t: TestContext;
}

/**
 * Turns off features of VS Code that no journey needs. They use processor time, or appear at unpredictable
 * moments.
 */
const plain = {
  // A journey that turns the chat on must leave it off for the next one.
  'chat.disableAIFeatures': true,
  'breadcrumbs.enabled': false,
  'editor.colorDecorators': false,
  'editor.minimap.enabled': false,
  'editor.occurrencesHighlight': 'off',
  'editor.quickSuggestions': { other: 'off', comments: 'off', strings: 'off' },
  'editor.wordBasedSuggestions': 'off',
  'explorer.autoReveal': false,
  'files.autoSave': 'off',
  'files.enableTrash': false,
  'terminal.integrated.shellIntegration.enabled': false,
  'workbench.commandPalette.experimental.enableNaturalLanguageSearch': false,
  'workbench.editor.languageDetection': false,
  'workbench.hover.delay': 3_600_000,
  'workbench.localHistory.enabled': false,
  'workbench.tips.enabled': false,
};

let sharedWindow: JourneyWindow | undefined;
let sharedCluster: Cluster | undefined;

async function closeShared(): Promise<void> {
  const closing = [sharedWindow?.close(), sharedCluster?.stop()];
  sharedWindow = sharedCluster = undefined;
  for (const closed of closing) await closed;
}
after(closeShared);

async function windowFor({ newWindow }: JourneyOptions): Promise<JourneyWindow> {
  if (sharedWindow && !newWindow) return sharedWindow;
  await sharedWindow?.close();
  const common = { name: 'journeys', vsix: packagePath };
  // Workspace trust is on by default, and trusts a window without a folder.
  if (newWindow === 'untouched')
    return (sharedWindow = await openWindow({ ...common, untouched: true, restricted: true }));
  // The extension renders kustomizations and charts with the programs on the PATH.
  const { kubectl } = await ensureBinaries(console.error);
  return (sharedWindow = await openWindow({
    ...common,
    lean: true,
    settings: plain,
    restricted: newWindow === 'restricted',
    env: { PATH: [dirname(kubectl), await helmFolder(), process.env['PATH']].join(delimiter) },
  }));
}

async function clusterFor({ ownCluster }: JourneyOptions, t: TestContext): Promise<Cluster> {
  if (!ownCluster) return (sharedCluster ??= await startCluster({ hostAccess: true }));
  const cluster = await ownCluster();
  t.after(() => cluster.stop());
  return cluster;
}

/** Changes user settings. A setting without a value gets its default. */
function configure(
  window: JourneyWindow,
  settings: readonly { key: string; value: unknown }[],
): Promise<void> {
  return window.bridge.run(async ({ workspace }, all) => {
    for (const { key, value } of all) await workspace.getConfiguration().update(key, value, true);
  }, settings);
}

async function prepare({ window, cluster, kubeconfig }: Journey, options: JourneyOptions): Promise<void> {
  for (const [name, text] of Object.entries(options.files ?? {})) {
    await mkdir(dirname(join(window.folder, name)), { recursive: true });
    await writeFile(join(window.folder, name), text);
  }
  // The file watcher of a new window may not be running yet.
  if (options.files) await window.command('workbench.files.action.refreshFilesExplorer');
  await configure(
    window,
    Object.entries(options.settings ?? {}).map(([key, value]) => ({ key, value })),
  );
  await (options.noKubeconfig ? rm(kubeconfig, { force: true }) : copyFile(cluster.kubeconfig, kubeconfig));
}

/** Undoes a journey. The extension keeps what it has stored for the workspace, such as scaffold answers. */
async function reset({ window, cluster }: Journey, options: JourneyOptions): Promise<void> {
  // A command that is still running would report the end of the cluster during the next journey.
  const progress = window.page.locator('.notification-toast .monaco-progress-container.active');
  if (options.ownCluster) await progress.first().waitFor({ state: 'detached' });
  await window.command('kubesets.stopAllForwards');
  await window.closeEditors();
  await window.command('workbench.action.terminal.killAll');
  await window.hidePanel();
  await window.command('notifications.clearAll');
  await window.bridge.run(({ env }) => env.clipboard.writeText(''));
  await window.openView('Kube Sets');
  for (const view of ['Nodes', 'Forwards']) await window.fold(view);
  await window.openView('Explorer');
  const defaults: Readonly<Record<string, unknown>> = plain;
  await configure(
    window,
    Object.keys(options.settings ?? {}).map((key) => ({ key, value: defaults[key] })),
  );
  // If the files just disappeared, VS Code would keep their documents and findings for minutes.
  await window.bridge.run(async ({ Uri, workspace, WorkspaceEdit }) => {
    const folder = workspace.workspaceFolders![0]!.uri;
    for (const [name] of await workspace.fs.readDirectory(folder)) {
      const edit = new WorkspaceEdit();
      edit.deleteFile(Uri.joinPath(folder, name), { recursive: true });
      if (!(await workspace.applyEdit(edit))) throw new Error(`Can't delete ${name}.`);
    }
  });
  if (options.ownCluster) return;
  // Deletes everything that has a row. Deleting the namespace would take much longer.
  const all = ['--all', '--all-namespaces', '--force', '--grace-period=0'];
  await cluster.must(['delete', 'statefulsets,daemonsets,pods,persistentvolumeclaims', ...all]);
}

/**
 * Defines a test that uses a window. It starts with the Explorer, no editors, and a cluster without
 * workloads. `name` is a namespace that is created for it, and the folder in test/artifacts that receives a
 * screenshot and logs if it fails.
 */
export function journey(
  name: string,
  title: string,
  options: JourneyOptions,
  walk: (journey: Journey) => Promise<void>,
): void {
  test(title, { skip: noWindow() ?? false, timeout: 360_000 }, async (t) => {
    let window: JourneyWindow | undefined;
    try {
      const previous = sharedWindow;
      const starting = [windowFor(options), clusterFor(options, t)] as const;
      // If one of them fails, the other one must be known before it can be closed.
      await Promise.allSettled(starting);
      window = await starting[0];
      const cluster = await starting[1];
      await window.saveArtifactsAs(name);
      await cluster.must(['create', 'namespace', name]);
      const context = { window, cluster, kubeconfig: window.kubeconfig, t };
      await prepare(context, options);
      if (window === previous) await window.command('kubesets.refresh');
      await walk(context);
      if (options.newWindow === 'untouched') return await closeShared();
      await reset(context, options);
      if (options.closesWindow) await closeShared();
    } catch (error) {
      try {
        if (window) t.diagnostic(`Screenshot and logs: ${await window.capture()}`);
      } finally {
        await closeShared();
      }
      throw error;
    }
  });
}
