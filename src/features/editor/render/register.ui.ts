import * as vscode from 'vscode';
import { type Disposable, DisposableStore } from '../../../base/disposable.ts';
import { Emitter, type Event } from '../../../base/emitter.ts';
import { logText } from '../../../base/errors.ts';
import { pendingWork } from '../../../base/pendingWork.ts';
import { Throttle } from '../../../base/timers.ts';
import { renderedScheme } from '../../../host/contributions.ts';
import { withPlainErrors } from '../../../host/errors.ts';
import type { ManifestFile } from '../../../manifests/workspace/file.ts';
import { isKustomization } from '../../../manifests/yaml/kustomization.ts';
import { needsRendering } from '../../../render/gitops/releaseKinds.ts';
import { findChartFolder, hasChartValues, isValuesFile } from '../../../targets/chartFiles.ui.ts';
import type { Renderings, RenderingsDeps } from './renderings.ui.ts';

/** The interval (ms) at which files on disk lead to other renderings. A pull changes many in turn. */
const FOLLOW_INTERVAL = 1000;

export interface RenderingsLoader extends Disposable {
  readonly loaded: Renderings | undefined;
  readonly onDidChange: Event<void>;
  load(): Promise<Renderings>;
}

/**
 * Renders charts and kustomizations when one of their files is saved, in a trusted workspace. Opening a file
 * does that only if the worker is already running. The code is loaded on first use.
 */
export function registerRenderings(deps: Omit<RenderingsDeps, 'changed'>): RenderingsLoader {
  const { documents, workspace, worker, cluster, choices, log } = deps;
  const store = new DisposableStore();
  const changed = store.add(new Emitter<void>());
  let loading: Promise<Renderings> | undefined;
  let loaded: Renderings | undefined;
  const load = (): Promise<Renderings> =>
    (loading ??= import('./renderings.ui.ts').then(
      (code) => (loaded = store.add(new code.Renderings({ ...deps, changed: () => changed.fire() }))),
    ));
  const mayBeSource = async (document: vscode.TextDocument): Promise<boolean> => {
    const { uri } = document;
    if (
      hasChosenChart(choices, uri) ||
      isKustomization(uri.path) ||
      isValuesFile(uri) ||
      (await findChartFolder(uri))
    )
      return true;
    const manifest = documents.get(document);
    if (!manifest) return false;
    if (needsRendering(manifest)) return true;
    await workspace.ready();
    const name = uri.path.split('/').at(-1) ?? '';
    const mayUse = ({ uri: other, manifest: { text } }: ManifestFile): boolean =>
      (isKustomization(other) || /valueFiles|apiVersion: builtin/.test(text)) && text.includes(name);
    return [...workspace.files].some(mayUse);
  };
  const follow = async (document: vscode.TextDocument): Promise<void> => {
    if (!vscode.workspace.isTrusted || document.uri.scheme !== 'file') return;
    try {
      const isFollowed = Boolean(loaded?.of(document.uri).length);
      if (isFollowed || (deps.linter.options(document.uri) && (await mayBeSource(document))))
        await (await load()).follow(document);
    } catch (error) {
      log.error(`Can't render ${document.uri.path}: ${logText(error)}`);
    }
  };
  const followVisible = (): void => {
    if (worker.running)
      for (const { document } of vscode.window.visibleTextEditors) void pendingWork.track(follow(document));
  };
  store.add(vscode.workspace.onDidSaveTextDocument((document) => void pendingWork.track(follow(document))));
  store.add(vscode.window.onDidChangeVisibleTextEditors(followVisible));
  store.add(cluster.onDidChange(followVisible));
  // Other overlays may use a file by now.
  const followLater = store.add(
    new Throttle(pendingWork.trackTimers(deps.clock), FOLLOW_INTERVAL, followVisible),
  );
  store.add(workspace.onDidChange(() => followLater.request()));
  const updatePalette = (): void => void pendingWork.track(setContextKeys(deps, loaded));
  store.add(vscode.window.onDidChangeActiveTextEditor(updatePalette));
  store.add(vscode.workspace.onDidSaveTextDocument(updatePalette));
  store.add(vscode.workspace.onDidGrantWorkspaceTrust(updatePalette));
  store.add(changed.event(updatePalette));
  updatePalette();
  const refreshed = store.add(new vscode.EventEmitter<vscode.Uri>());
  store.add(
    changed.event(() => {
      for (const { uri } of vscode.workspace.textDocuments)
        if (uri.scheme === renderedScheme) refreshed.fire(uri);
    }),
  );
  store.add(
    vscode.workspace.registerTextDocumentContentProvider(renderedScheme, {
      onDidChange: refreshed.event,
      provideTextDocumentContent: (uri) => withPlainErrors(async () => (await load()).textOf(uri)),
    }),
  );
  return {
    get loaded() {
      return loaded;
    },
    onDidChange: changed.event,
    load,
    dispose: () => store.dispose(),
  };
}

function hasChosenChart(choices: RenderingsDeps['choices'], uri: vscode.Uri): boolean {
  return choices.chartsWith(uri).length > 0 || choices.remoteChart(uri) !== undefined;
}

/** Sets the context keys that show the commands for charts in the palette. */
async function setContextKeys(
  { documents, choices }: Pick<RenderingsDeps, 'documents' | 'choices'>,
  loaded?: Renderings,
): Promise<void> {
  const document = vscode.window.activeTextEditor?.document;
  const keys = { isChart: false, canRender: false, mayBeValues: false };
  if (document?.uri.scheme === 'file' && vscode.workspace.isTrusted) {
    const { uri } = document;
    const isInChart = (await findChartFolder(uri)) !== undefined;
    if (document !== vscode.window.activeTextEditor?.document) return;
    const manifest = documents.get(document);
    const type = loaded?.of(uri)[0]?.input.type;
    keys.isChart = isInChart || type === 'chart' || hasChosenChart(choices, uri);
    keys.canRender = [keys.isChart, type, isKustomization(uri.path), hasChartValues(uri, manifest)].some(
      Boolean,
    );
    keys.mayBeValues =
      !isInChart && manifest?.documents.every(({ objects }) => objects.length === 0) === true;
  }
  for (const [key, value] of Object.entries(keys))
    void vscode.commands.executeCommand('setContext', `kubesets.${key}`, value);
}
