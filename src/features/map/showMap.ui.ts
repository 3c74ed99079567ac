import * as vscode from 'vscode';
import { timeText } from '../../base/duration.ts';
import { setOf } from '../../host/pickers.ts';
import { pick } from '../../host/quickInput.ts';
import { rowsOf } from '../../host/selection.ts';
import { requireTrust } from '../../host/trust.ts';
import type { WorkerClient } from '../../host/workerClient.ts';
import type { SetRef } from '../../state/objects/refs.ts';
import { type ConnectionState, stateRequests, connectionChanged } from '../../state/protocol.ts';
import { mapChanged, mapRequests, mapClosed } from './protocol.ts';
import { UserError } from '../../base/errors.ts';
import { visible } from '../../base/visible.ts';
import { showError } from '../../host/errors.ts';
import type { Views } from '../tree/views.ui.ts';
import type { MapMessage, MapQuery, MapRequest, MapStart } from './map.ts';
import { mapPage } from './mapPage.ts';

/** *Show Map* shows the cluster's nodes, a DaemonSet's nodes, or a timeline of a StatefulSet's pods. */
export async function showMap(
  { worker, openMap }: { worker: WorkerClient; openMap: OpenMap },
  clicked?: unknown,
  selected?: unknown,
): Promise<void> {
  requireTrust();
  const rows = rowsOf(clicked, selected);
  const sets = rows.flatMap(setOf);
  if (sets.length > 0) for (const set of sets) await openMap(set);
  else await openMap(rows.length > 0 ? undefined : await choose(worker));
}

/** Asks for a set. Returns undefined for a map of all nodes. */
async function choose(worker: WorkerClient): Promise<SetRef | undefined> {
  const load = async () => [
    { label: vscode.l10n.t('All nodes'), set: undefined },
    ...(await worker.request(stateRequests.sets)).map((set) => ({
      label: set.name,
      description: `${set.kind} · ${set.namespace}`,
      set,
    })),
  ];
  const placeHolder = vscode.l10n.t('Select what to show');
  return (await pick(load(), { title: vscode.l10n.t('Show Map'), placeHolder })).set;
}

/** Opens or reveals the map of a set. Without a set, opens the map of all nodes. */
type OpenMap = (set: SetRef | undefined) => Promise<void>;

export function mapOpener(deps: MapDeps): OpenMap {
  const { worker, log } = deps;
  /** The open maps by {@link mapId}. */
  const panels = new Map<string, MapPanel>();
  let status = '';

  worker.on(mapChanged, ({ id, ...message }) => panels.get(id)?.post(message));
  worker.on(connectionChanged, (state) => {
    status = statusText(state);
    for (const panel of panels.values()) panel.post({ status });
  });
  worker.onDidRestore(() => {
    for (const panel of panels.values()) panel.reload().catch((error: unknown) => log.error(String(error)));
  });

  return async (set) => {
    const id = mapId(set);
    const known = panels.get(id);
    if (known) return known.focus();
    await worker.show('maps', true);
    const panel = new MapPanel(id, set, { ...deps, status: () => status });
    panels.set(id, panel);
    panel.onDidChange((isClosed) => {
      if (isClosed) panels.delete(id);
      const isVisible = [...panels.values()].some((other) => other.isVisible);
      worker.show('maps', isVisible).catch((error: unknown) => log.error(String(error)));
    });
  };
}

/** Returns an ID that stays the same when the set is re-created. '' is the map of all nodes. */
function mapId(set: SetRef | undefined): string {
  return set ? [set.context, set.clusterId, set.kind, set.namespace, set.name].join('/') : '';
}

function statusText({ watch, error, server, liveAt }: ConnectionState): string {
  if (error) return error.message;
  switch (watch.is) {
    case 'connecting':
      return server === undefined ? '' : vscode.l10n.t('Connecting to {0}…', server);
    case 'retrying':
      return liveAt === undefined
        ? vscode.l10n.t('Disconnected: {0}', watch.why.message)
        : vscode.l10n.t('Disconnected since {0}: {1}', timeText(liveAt), watch.why.message);
    case 'denied':
      return watch.what.message;
    default:
      return '';
  }
}

interface MapDeps {
  readonly worker: WorkerClient;
  readonly views: Pick<Views, 'revealRow'>;
  readonly log: vscode.LogOutputChannel;
  readonly extensionUri: vscode.Uri;
}

interface Deps extends MapDeps {
  /** Returns why the map may be outdated, or ''. */
  status(): string;
}

/** An editor that shows a map. VS Code unloads the page while the editor is hidden. */
class MapPanel {
  readonly #id: string;
  readonly #set: SetRef | undefined;
  readonly #deps: Deps;
  readonly #panel: vscode.WebviewPanel;
  /** The query for the map's content. Undefined until the page has loaded. */
  #query: MapQuery | undefined;

  constructor(id: string, set: SetRef | undefined, deps: Deps) {
    this.#id = id;
    this.#set = set;
    this.#deps = deps;
    const title = set ? vscode.l10n.t('Map of {0}', visible(set.name)) : vscode.l10n.t('Map of Nodes');
    const folder = vscode.Uri.joinPath(deps.extensionUri, 'dist');
    this.#panel = vscode.window.createWebviewPanel('kubesets.map', title, vscode.ViewColumn.Active, {
      enableScripts: true,
      localResourceRoots: [folder],
    });
    const { webview } = this.#panel;
    webview.onDidReceiveMessage((request: MapRequest) => {
      this.#answer(request).catch((error: unknown) => void showError(error, deps.log));
    });
    const start: MapStart = {
      title,
      ...(set ? { set: { kind: set.kind, name: set.name } } : {}),
      ...(vscode.l10n.bundle ? { texts: vscode.l10n.bundle } : {}),
    };
    const address = (file: string): string =>
      webview.asWebviewUri(vscode.Uri.joinPath(folder, file)).toString();
    webview.html = mapPage({
      nonce: crypto.randomUUID(),
      script: address('map.js'),
      style: address('map.css'),
      start,
    });
  }

  get isVisible(): boolean {
    return this.#panel.visible;
  }

  /** Calls `run` whenever the editor is shown, hidden or closed. */
  onDidChange(run: (isClosed: boolean) => void): void {
    this.#panel.onDidChangeViewState(() => {
      if (!this.isVisible) this.#close();
      run(false);
    });
    this.#panel.onDidDispose(() => {
      this.#close();
      run(true);
    });
  }

  focus(): void {
    this.#panel.reveal();
  }

  post(message: MapMessage): void {
    void this.#panel.webview.postMessage(message);
  }

  /** Reloads the map's content, for example after a worker restart. */
  async reload(): Promise<void> {
    if (!this.#query) return;
    const content = await this.#deps.worker.request(mapRequests.openMap, this.#query);
    this.post({ ...(content ? { content } : {}), status: this.#deps.status() });
  }

  async #answer(request: MapRequest): Promise<void> {
    if (request.is === 'reveal') return this.#reveal(request.name);
    this.#query = { id: this.#id, ...(this.#set ? { set: this.#set } : {}), groupBy: request.groupBy };
    return this.reload();
  }

  async #reveal(name: string): Promise<void> {
    const { worker, views } = this.#deps;
    const view = this.#set ? 'sets' : 'nodes';
    await vscode.commands.executeCommand(`kubesets.${view}.focus`, { preserveFocus: true });
    const path = await worker.request(mapRequests.mapRow, { id: this.#id, name });
    if (path.length > 0 && (await views.revealRow(view, path))) return;
    throw new UserError({
      code: 'no-such-member',
      message: vscode.l10n.t('{0} no longer exists.', name),
    });
  }

  #close(): void {
    this.#query = undefined;
    this.#deps.worker.notify(mapClosed, { id: this.#id });
  }
}
