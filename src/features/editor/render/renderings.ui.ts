import * as vscode from 'vscode';
import { type Disposable, DisposableStore } from '../../../base/disposable.ts';
import { hasCode, logText, UserError } from '../../../base/errors.ts';
import { memo } from '../../../base/memo.ts';
import { addTo } from '../../../base/multiMap.ts';
import { pendingWork } from '../../../base/pendingWork.ts';
import type { Clock } from '../../../base/timers.ts';
import type { Choices } from '../../../host/choices.ts';
import { renderedScheme } from '../../../host/contributions.ts';
import type { LiveCluster } from '../../../host/liveCluster.ts';
import { notify } from '../../../host/notify.ts';
import type { Stored } from '../../../host/storedState.ts';
import { workspacePaths } from '../../../host/trust.ts';
import type { WorkerClient } from '../../../host/workerClient.ts';
import type { Finding } from '../../../manifests/lint/rule.ts';
import type { BuildResults } from '../../../manifests/lint/sources.ts';
import { modelOf } from '../../../manifests/workspace/repository/model.ts';
import { needsRendering } from '../../../render/gitops/releaseKinds.ts';
import { findChartFolder, isValuesFile } from '../../../targets/chartFiles.ui.ts';
import { outputUri, parseOutputUri } from '../../../targets/outputUri.ui.ts';
import { type Linter, onDidChangeLintSettings } from '../diagnostics/linter.ui.ts';
import type { LiveFacts } from '../diagnostics/liveFacts.ui.ts';
import type { Status } from '../diagnostics/statusText.ts';
import type { Documents } from '../documents.ui.ts';
import type { WorkspaceManifests } from '../workspaceManifests.ui.ts';
import { InputWatcher } from './inputWatcher.ui.ts';
import { outputRequests } from './protocol.ts';
import { RenderedDiagnostics } from './renderedDiagnostics.ui.ts';
import { renderedStatus } from './renderedStatus.ui.ts';
import { Rendering, type RenderInput, usesFile } from './rendering.ui.ts';

/** The delay (ms) after a file has changed. Saving all files or switching branches changes many at once. */
const DELAY = 150;
/** Outputs are rendered in turn, so those that may only refer to the file by name come after its own. */
const SHARED_DELAY = 1000;
/** The interval (ms) at which the watched sets are searched for changes of a release. */
const POLL_INTERVAL = 2000;
/** The maximum number of overlays that are built when their base is saved. */
const MAX_OVERLAYS = 10;

export interface StoredHints {
  readonly helmMentioned: true;
}

export interface RenderingsDeps {
  readonly worker: Pick<WorkerClient, 'request' | 'notify' | 'running' | 'onDidDie'>;
  readonly cluster: Pick<LiveCluster, 'live' | 'onDidChange'>;
  readonly documents: Documents;
  readonly workspace: WorkspaceManifests;
  readonly linter: Linter;
  readonly facts: LiveFacts;
  readonly choices: Choices;
  readonly globalState: Stored<StoredHints>;
  readonly clock: Clock;
  readonly log: { info(message: string): void; error(message: string): void };
  changed(): void;
}

interface Entry {
  readonly rendering: Rendering;
  /** The files that have changed during the delay. */
  readonly changed: vscode.Uri[];
  delay?: Disposable;
}

/** Keeps the renderings of open documents current, and shows their findings. */
export class Renderings extends DisposableStore {
  readonly #deps: RenderingsDeps;
  readonly #diagnostics = this.add(new RenderedDiagnostics());
  /** The keys of the renderings that each open document needs, by its URI. */
  readonly #followed = new Map<string, readonly string[]>();
  readonly #entries = new Map<string, Entry>();
  readonly #watcher: InputWatcher;
  #poll: Disposable | undefined;

  constructor(deps: RenderingsDeps) {
    super();
    this.#deps = deps;
    this.#watcher = this.add(
      new InputWatcher({ ...deps, changed: (file, isShared) => this.#changed(file, isShared) }),
    );
    const cluster = (): string => [deps.cluster.live?.context, deps.cluster.live?.server].join(' ');
    let connected = cluster();
    this.add(
      deps.cluster.onDidChange(() => {
        if (connected === cluster()) return;
        connected = cluster();
        for (const rendering of this.#all) rendering.disconnect();
        this.#show();
      }),
    );
    this.add(deps.facts.onDidChange(() => this.#all.forEach((rendering) => rendering.factsChanged())));
    // The outputs are lost, and one of them may have caused the crash. The next save renders again.
    const unfollowAll = () =>
      [...this.#followed.keys()].forEach((uri) => this.#set(vscode.Uri.parse(uri), []));
    this.add(deps.worker.onDidDie(unfollowAll));
    this.add(vscode.workspace.onDidChangeWorkspaceFolders(() => this.update()));
    this.add(vscode.workspace.onDidCloseTextDocument(({ uri }) => this.#set(uri, [])));
    this.add(onDidChangeLintSettings(() => this.update()));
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

  /**
   * Says how a document is checked, if it is rendered.
   * @param own the findings that it has by itself
   */
  statusOf(document: vscode.TextDocument, own: readonly Finding[]): Status | undefined {
    const findings = [...own, ...this.#diagnostics.findingsIn(document.uri)];
    return renderedStatus(document.uri, this.#deps.documents.get(document), this.of(document.uri), findings);
  }

  /** Renders everything again. */
  update(): void {
    for (const rendering of this.#all) rendering.update();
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

  #changed(file: vscode.Uri, isShared: boolean): void {
    for (const entry of this.#entries.values()) {
      const isUsed = usesFile(entry.rendering, file);
      if (isShared ? isUsed || entry.rendering.input.type === 'chart' : !isUsed) continue;
      entry.changed.push(file);
      entry.delay?.dispose();
      entry.delay = pendingWork
        .trackTimers(this.#deps.clock)
        .after(
          entry.changed.some((one) => usesFile(entry.rendering, one)) ? DELAY : SHARED_DELAY,
          () => void pendingWork.track(entry.rendering.filesChanged(entry.changed.splice(0))),
        );
    }
  }

  /** Returns the content of a document with the output. */
  async textOf(uri: vscode.Uri): Promise<string> {
    if (!vscode.workspace.isTrusted)
      return `# ${vscode.l10n.t("Charts aren't rendered in Restricted Mode.")}\n`;
    this.#set(uri, [this.#withChoices(parseOutputUri(uri))]);
    const [rendering] = this.of(uri);
    return (await rendering?.text()) ?? '';
  }

  async #inputsOf(document: vscode.TextDocument): Promise<readonly RenderInput[]> {
    const { choices, workspace, documents, linter, worker } = this.#deps;
    const { uri } = document;
    if (uri.scheme === renderedScheme) return [this.#withChoices(parseOutputUri(uri))];
    const chart = (folder: vscode.Uri, values: readonly vscode.Uri[] = []): RenderInput =>
      this.#withChoices({ type: 'chart', uri: folder, values });
    const file = (source: vscode.Uri): RenderInput =>
      this.#withChoices({ type: 'file', uri: source, values: [] });
    if (choices.remoteChart(uri)) return [file(uri)];
    const chosenBy = choices.chartsWith(uri);
    if (chosenBy.length > 0) return chosenBy.map((folder) => chart(folder));
    const folder = await findChartFolder(uri);
    if (folder) {
      const inner = uri.path.slice(folder.path.length);
      const isExtra = isValuesFile(uri) && !/^\/values\.yaml$|^\/charts\/|\/templates\//.test(inner);
      return [chart(folder, isExtra ? [uri] : [])];
    }
    await workspace.ready();
    const manifest = documents.get(document);
    if (!manifest) return [];
    const model = modelOf([{ uri: uri.toString(), manifest }, ...linter.others(document)]);
    const usersOf = (source: vscode.Uri): readonly RenderInput[] =>
      model.outermost(source.toString()).map((overlay) => ({
        type: 'kustomization',
        uri: vscode.Uri.joinPath(vscode.Uri.parse(overlay), '..'),
        values: [],
      }));
    const overlays = usersOf(uri);
    if (overlays.length > 0) return overlays.slice(0, MAX_OVERLAYS);
    if (needsRendering(manifest)) return [file(uri)];
    if (manifest.documents.some(({ objects }) => objects.length > 0)) return [];
    const applications = await worker.request(outputRequests.usersOf, {
      path: uri.fsPath,
      workspace: workspacePaths(),
    });
    return applications
      .map((user) => vscode.Uri.parse(user))
      .flatMap((user) => (usersOf(user).length > 0 ? usersOf(user) : file(user)))
      .slice(0, MAX_OVERLAYS);
  }

  /** A values file that the user hasn't chosen is checked by itself. It may be meant for another release. */
  #withChoices(input: RenderInput): RenderInput {
    if (input.type === 'kustomization') return input;
    if (input.type === 'file') return { ...input, chart: this.#deps.choices.remoteChart(input.uri) };
    if (input.values.length > 0) return { ...input, release: 'none', isExtra: true };
    return { ...input, ...this.#deps.choices.chart(input.uri) };
  }

  #set(document: vscode.Uri, inputs: readonly RenderInput[]): void {
    const keyOf = (input: RenderInput): string =>
      JSON.stringify([outputUri(input).toString(), input.values.map(String), input.release, input.chart]);
    const keys = inputs.map(keyOf);
    if (keys.join() === (this.#followed.get(document.toString()) ?? []).join()) return;
    if (keys.length > 0) this.#followed.set(document.toString(), keys);
    else this.#followed.delete(document.toString());
    for (const input of inputs) memo(this.#entries, keyOf(input), () => this.#start(input));
    this.#keepOnly(new Set([...this.#followed.values()].flat()));
    this.#show();
  }

  #keepOnly(needed: ReadonlySet<string>): void {
    for (const [key, { rendering, delay }] of this.#entries) {
      if (needed.has(key)) continue;
      delay?.dispose();
      rendering.dispose();
      this.#entries.delete(key);
    }
    this.#schedulePoll();
  }

  #start(input: RenderInput): Entry {
    const failed = (error: unknown): void => void this.#report(error, input);
    const rendering = new Rendering(input, { ...this.#deps, changed: () => this.#show(), failed });
    rendering.update();
    return { rendering, changed: [] };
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
    this.#watcher.watch(this.#all);
    this.#diagnostics.show(this.#all);
    const verdicts = new Map<string, BuildResults[]>();
    for (const [uri, verdict] of this.#all.flatMap(({ report }) => report.verdicts))
      addTo(verdicts, vscode.Uri.parse(uri).toString(), verdict);
    this.#deps.linter.setBuildVerdicts(verdicts);
    this.#deps.changed();
  }

  async #report(error: unknown, { type, uri }: RenderInput): Promise<void> {
    const { log, globalState } = this.#deps;
    if (!(error instanceof UserError)) return log.error(logText(error));
    log.info(`Can't check ${uri.path}: ${logText(error)}`);
    if (type !== 'chart' || !hasCode(error, 'not-found') || globalState.get('helmMentioned')) return;
    await globalState.update('helmMentioned', true);
    const message = vscode.l10n.t('Install Helm to check charts when you save them.');
    if (await notify('information', message, vscode.l10n.t('Open Installation Guide')))
      await vscode.env.openExternal(vscode.Uri.parse('https://helm.sh/docs/intro/install/'));
  }

  override dispose(): void {
    this.#keepOnly(new Set());
    super.dispose();
  }
}
