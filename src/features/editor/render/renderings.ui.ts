import * as vscode from 'vscode';
import { DisposableStore, type Disposable } from '../../../base/disposable.ts';
import { hasCode, UserError } from '../../../base/errors.ts';
import { pendingWork } from '../../../base/pendingWork.ts';
import type { Clock } from '../../../base/timers.ts';
import type { Choices } from '../../../host/choices.ts';
import { renderedScheme } from '../../../host/contributions.ts';
import type { LiveCluster } from '../../../host/liveCluster.ts';
import { notify } from '../../../host/notify.ts';
import type { WorkerClient } from '../../../host/workerClient.ts';
import { Scope } from '../../../manifests/workspace/scope.ts';
import { lintSection, versionKey, type Linter } from '../diagnostics/linter.ui.ts';
import type { LiveFacts } from '../diagnostics/liveFacts.ui.ts';
import type { Documents } from '../documents.ui.ts';
import type { WorkspaceManifests } from '../workspaceManifests.ui.ts';
import { chartOf, isValuesFile } from './chartFiles.ui.ts';
import { RenderedDiagnostics } from './renderedDiagnostics.ui.ts';
import { outputUri, inputOf } from './outputUri.ui.ts';
import { Rendering, type RenderInput } from './rendering.ui.ts';

/** The delay (ms) after a file has changed. Saving all files or switching branches changes many at once. */
const DELAY = 150;
/** The interval (ms) at which the watched sets are searched for changes of a release. */
const POLL_INTERVAL = 2000;
/** The maximum number of overlays that are built when their base is saved. */
const MAX_OVERLAYS = 10;

export interface RenderingsDeps {
  readonly worker: Pick<WorkerClient, 'request' | 'running'>;
  readonly cluster: Pick<LiveCluster, 'live' | 'onDidChange'>;
  readonly documents: Documents;
  readonly workspace: WorkspaceManifests;
  readonly linter: Linter;
  readonly facts: LiveFacts;
  readonly choices: Choices;
  readonly globalState: vscode.Memento;
  readonly clock: Clock;
  readonly log: { info(message: string): void; error(message: string): void };
  changed(): void;
}

interface Entry {
  readonly rendering: Rendering;
  readonly store: DisposableStore;
  delay?: Disposable;
}

/** Keeps the renderings of open documents current, and shows their findings. */
export class Renderings implements Disposable {
  readonly #deps: RenderingsDeps;
  readonly #store = new DisposableStore();
  readonly #diagnostics: RenderedDiagnostics;
  /** The keys of the renderings that each open document needs, by its URI. */
  readonly #followed = new Map<string, readonly string[]>();
  readonly #entries = new Map<string, Entry>();
  #poll: Disposable | undefined;

  constructor(deps: RenderingsDeps) {
    this.#deps = deps;
    this.#diagnostics = this.#store.add(new RenderedDiagnostics());
    const cluster = (): string => [deps.cluster.live?.context, deps.cluster.live?.server].join(' ');
    let connected = cluster();
    this.#store.add(
      deps.cluster.onDidChange(() => {
        if (connected === cluster()) return;
        connected = cluster();
        for (const rendering of this.#all) rendering.disconnect();
        this.#show();
      }),
    );
    this.#store.add(deps.facts.onDidChange(() => this.#all.forEach((rendering) => rendering.lint())));
    this.#store.add(
      vscode.workspace.onDidChangeWorkspaceFolders(() =>
        this.#all.forEach((rendering) => rendering.update()),
      ),
    );
    this.#store.add(vscode.workspace.onDidCloseTextDocument(({ uri }) => this.#set(uri, [])));
    this.#store.add(
      vscode.workspace.onDidChangeConfiguration((e) => {
        if (![lintSection, versionKey].some((key) => e.affectsConfiguration(key))) return;
        for (const rendering of this.#all) rendering.update();
      }),
    );
  }

  get #all(): readonly Rendering[] {
    return [...this.#entries.values()].map(({ rendering }) => rendering);
  }

  /** Returns the renderings of a document that has been followed. */
  of(uri: vscode.Uri): readonly Rendering[] {
    return (this.#followed.get(uri.toString()) ?? []).flatMap(
      (key) => this.#entries.get(key)?.rendering ?? [],
    );
  }

  /** Starts rendering the charts and kustomizations that use a document, until it is closed. */
  async follow(document: vscode.TextDocument): Promise<readonly Rendering[]> {
    const inputs = await this.#inputsOf(document);
    if (!document.isClosed) this.#set(document.uri, inputs);
    return this.of(document.uri);
  }

  /** Called when the user has chosen other values files or another release. */
  async reload(): Promise<void> {
    const followed = vscode.workspace.textDocuments.filter(({ uri }) => this.#followed.has(uri.toString()));
    await Promise.all(followed.map((document) => this.follow(document)));
  }

  /** Called when a file has changed on disk. */
  changed(file: vscode.Uri): void {
    for (const entry of this.#entries.values()) {
      if (!uses(entry.rendering, file)) continue;
      entry.delay?.dispose();
      entry.delay = pendingWork.trackTimers(this.#deps.clock).after(DELAY, () => entry.rendering.update());
    }
  }

  /** Returns the content of a document with the output. */
  async textOf(uri: vscode.Uri): Promise<string> {
    if (!vscode.workspace.isTrusted)
      return `# ${vscode.l10n.t("Charts aren't rendered in Restricted Mode.")}\n`;
    this.#set(uri, [this.#withChoices(inputOf(uri))]);
    const [rendering] = this.of(uri);
    return (await rendering?.text()) ?? '';
  }

  async #inputsOf(document: vscode.TextDocument): Promise<readonly RenderInput[]> {
    const { choices, workspace, documents, linter } = this.#deps;
    const { uri } = document;
    if (uri.scheme === renderedScheme) return [this.#withChoices(inputOf(uri))];
    const chart = (folder: vscode.Uri, values: readonly vscode.Uri[] = []): RenderInput =>
      this.#withChoices({ type: 'chart', folder, values });
    const chosenBy = choices.chartsWith(uri);
    if (chosenBy.length > 0) return chosenBy.map((folder) => chart(folder));
    const folder = await chartOf(uri);
    if (folder) {
      const inner = uri.path.slice(folder.path.length);
      const isExtra = isValuesFile(uri) && !/^\/values\.yaml$|^\/charts\/|\/templates\//.test(inner);
      return [chart(folder, isExtra ? [uri] : [])];
    }
    await workspace.ready();
    const manifest = documents.get(document);
    if (!manifest) return [];
    const { kustomizations } = new Scope({ uri: uri.toString(), manifest }, linter.others(document));
    return kustomizations
      .outermost(uri.toString())
      .slice(0, MAX_OVERLAYS)
      .map((one) => ({
        type: 'kustomization',
        folder: vscode.Uri.joinPath(vscode.Uri.parse(one), '..'),
        values: [],
      }));
  }

  /** A values file that the user hasn't chosen is checked by itself. It may be meant for another release. */
  #withChoices(input: RenderInput): RenderInput {
    if (input.type !== 'chart') return input;
    if (input.values.length > 0) return { ...input, release: 'none', isExtra: true };
    return { ...input, ...this.#deps.choices.chart(input.folder) };
  }

  #set(document: vscode.Uri, inputs: readonly RenderInput[]): void {
    const keyOf = (input: RenderInput): string =>
      JSON.stringify([outputUri(input).toString(), input.values.map(String), input.release]);
    const keys = inputs.map(keyOf);
    if (keys.join() === (this.#followed.get(document.toString()) ?? []).join()) return;
    if (keys.length > 0) this.#followed.set(document.toString(), keys);
    else this.#followed.delete(document.toString());
    for (const input of inputs)
      if (!this.#entries.has(keyOf(input))) this.#entries.set(keyOf(input), this.#start(input));
    const needed = new Set([...this.#followed.values()].flat());
    for (const [key, { store, delay }] of this.#entries) {
      if (needed.has(key)) continue;
      delay?.dispose();
      store.dispose();
      this.#entries.delete(key);
    }
    this.#schedulePoll();
    this.#show();
  }

  #start(input: RenderInput): Entry {
    const { worker, cluster, facts, clock, linter } = this.#deps;
    const store = new DisposableStore();
    const rendering = store.add(
      new Rendering(input, {
        worker,
        cluster,
        facts,
        clock,
        lintOptions: (uri) => linter.options(uri),
        changed: () => this.#show(),
        failed: (error) => void this.#report(error, input),
      }),
    );
    // Git and `helm dependency build` change files without an editor.
    const watcher = vscode.workspace.createFileSystemWatcher(new vscode.RelativePattern(input.folder, '**'));
    for (const event of [watcher.onDidChange, watcher.onDidCreate, watcher.onDidDelete])
      store.add(event((uri) => this.changed(uri)));
    store.add(watcher);
    rendering.update();
    return { rendering, store };
  }

  #schedulePoll(): void {
    this.#poll?.dispose();
    if (this.#entries.size === 0) return;
    this.#poll = this.#deps.clock.after(POLL_INTERVAL, () => {
      for (const rendering of this.#all) rendering.poll();
      this.#schedulePoll();
    });
  }

  #show(): void {
    this.#diagnostics.show(this.#all);
    this.#deps.changed();
  }

  async #report(error: unknown, { type, folder }: RenderInput): Promise<void> {
    const { log, globalState } = this.#deps;
    if (!(error instanceof UserError))
      return log.error(error instanceof Error ? (error.stack ?? error.message) : String(error));
    log.info(`Can't check ${folder.path}: ${error.message}`);
    if (type !== 'chart' || !hasCode(error, 'not-found') || globalState.get('helmMentioned')) return;
    await globalState.update('helmMentioned', true);
    const message = vscode.l10n.t('Install Helm to check charts when you save them.');
    if (await notify('information', message, vscode.l10n.t('Open Installation Guide')))
      await vscode.env.openExternal(vscode.Uri.parse('https://helm.sh/docs/intro/install/'));
  }

  dispose(): void {
    this.#poll?.dispose();
    for (const { store, delay } of this.#entries.values()) {
      delay?.dispose();
      store.dispose();
    }
    this.#store.dispose();
  }
}

/** After an error, the sources are unknown. Hidden folders belong to other tools, such as Git. */
function uses({ input: { folder, values }, manifest, error }: Rendering, file: vscode.Uri): boolean {
  if (file.path.startsWith(`${folder.path}/`))
    return !/\/(?:\.[^/]*|node_modules)\//.test(file.path.slice(folder.path.length));
  if (error) return /\.ya?ml$/.test(file.path);
  const sources = manifest?.rendered.sources.map(({ uri }) => vscode.Uri.parse(uri)) ?? [];
  return [...values, ...sources].some((one) => one.fsPath === file.fsPath);
}
