import * as vscode from 'vscode';
import { UserError } from '../../base/errors.ts';
import { visible } from '../../base/visible.ts';
import { showError } from '../../host/errors.ts';
import type { WorkerClient } from '../../host/workerClient.ts';
import type { SetRef } from '../../state/objects/refs.ts';
import type { Views } from '../tree/views.ui.ts';
import type { MapMessage, MapQuery, MapRequest, MapStart } from './map.ts';
import { mapPage } from './mapPage.ts';
import { mapRequests, mapClosed } from './protocol.ts';

export interface MapDeps {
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
export class MapPanel {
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
