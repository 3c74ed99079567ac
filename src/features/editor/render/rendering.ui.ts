import * as vscode from 'vscode';
import { hasCode, UserError } from '../../../base/errors.ts';
import { memo } from '../../../base/memo.ts';
import { pendingWork } from '../../../base/pendingWork.ts';
import type { Clock } from '../../../base/timers.ts';
import { ifFound } from '../../../host/files.ts';
import type { LiveCluster } from '../../../host/liveCluster.ts';
import { workspacePaths } from '../../../host/trust.ts';
import type { WorkerClient } from '../../../host/workerClient.ts';
import { newestVersion, versionText } from '../../../manifests/schema/versions.ts';
import { foldersAbove } from '../../../manifests/workspace/repository/uris.ts';
import type { Release, RemoteChart } from '../../../render/protocol.ts';
import type { OutputSource } from '../../../targets/outputUri.ui.ts';
import type { Linter } from '../diagnostics/linter.ui.ts';
import type { LiveFacts } from '../diagnostics/liveFacts.ui.ts';
import { answersTo, type FactAnswers } from './facts.ts';
import {
  type ChartSet,
  closeOutput,
  type LintReport,
  type LiveRelease,
  outputRequests,
  type OutputSummary,
  releaseRequests,
  type ReportedFinding,
  type UpgradeCheck,
} from './protocol.ts';

/** The interval (ms) between comparisons for an upgrade that fails. */
const RETRY_INTERVAL = 60_000;

/** The source of an output, with the user's choices. */
export interface RenderInput extends OutputSource {
  /** The chart whose values the file has. */
  readonly chart?: RemoteChart | undefined;
  /** The release to compare with, or `none`. Defaults to the only one that fits. */
  readonly release?: Release | 'none' | undefined;
}

export interface RenderingDeps {
  readonly worker: Pick<WorkerClient, 'request' | 'notify'>;
  readonly cluster: Pick<LiveCluster, 'live'>;
  readonly clock: Clock;
  readonly facts: Pick<LiveFacts, 'current'>;
  readonly linter: Pick<Linter, 'options'>;
  changed(): void;
  failed(error: unknown): void;
}

const EMPTY_REPORT: LintReport = { findings: [], omitted: 0, verdicts: [], questions: [] };

let lastId = 0;

/** Keeps an output current in the worker, and has its findings. */
export class Rendering implements vscode.Disposable {
  readonly input: RenderInput;
  output: (OutputSummary & { readonly id: number }) | undefined;
  report = EMPTY_REPORT;
  /** Why there is no output, such as a missing program. */
  error: UserError | undefined;
  /** The releases of this chart in the connected cluster. */
  releases: readonly LiveRelease[] = [];
  /** The release for which the chart is rendered. */
  release: LiveRelease | undefined;
  readonly #deps: RenderingDeps;
  #sets: readonly ChartSet[] = [];
  /** The facts of the last request to lint, as JSON. */
  #lintedFacts: string | undefined;
  /** The modification times of the files that were saved for a check. Their events arrive during it. */
  readonly #savedAt = new Map<string, number | undefined>();
  #retryAt = Infinity;
  #running: vscode.CancellationTokenSource | undefined;
  #done = Promise.resolve();

  constructor(input: RenderInput, deps: RenderingDeps) {
    this.input = input;
    this.#deps = deps;
  }

  /** Renders again. Cancels a run in progress. Never rejects. */
  update(): void {
    this.#start((token) => this.#render(token));
  }

  /** Renders again, unless a check has already read these changes. */
  async filesChanged(files: readonly vscode.Uri[]): Promise<void> {
    for (const file of files) {
      const savedAt = this.#savedAt.get(String(file));
      if (savedAt === undefined || savedAt !== (await modifiedAt(file))) return this.update();
    }
  }

  /** Resolves when no run is in progress. */
  async settled(): Promise<void> {
    while (this.#running) await this.#done;
  }

  /** Returns the output, or a comment that says why there is none. Waits only for the first run. */
  async text(): Promise<string> {
    if (!this.output && !this.error) await this.settled();
    const { output, error } = this;
    const text = output && (await this.#deps.worker.request(outputRequests.text, { id: output.id }));
    return (
      text ||
      (error?.message ?? output?.error ?? output?.skippedSources[0]?.reason ?? '').replace(/^/gm, '# ')
    );
  }

  /** Returns the replacements for a finding's range, if its source still has this text. */
  async fixes({ key }: ReportedFinding, text: string): Promise<readonly { title: string; text: string }[]> {
    if (!this.output) return [];
    return (await this.#deps.worker.request(outputRequests.fixes, { id: this.output.id, key, text })) ?? [];
  }

  /** Lints the output again if the facts about the cluster that it needs have changed. */
  factsChanged(): void {
    if (JSON.stringify(this.#facts()) !== this.#lintedFacts) this.#lintAgain();
  }

  #lintAgain(): void {
    pendingWork.track(this.#lint()).catch((error: unknown) => this.#deps.failed(error));
  }

  /** Forgets everything about the previous cluster. */
  disconnect(): void {
    if (this.input.type !== 'chart') return;
    this.releases = [];
    this.release = undefined;
    this.#lintAgain();
    this.update();
  }

  /** Looks for changed releases. Also compares a failing upgrade again, because only sets are watched. */
  poll(): void {
    if (this.#running || !this.#deps.cluster.live) return;
    const isDue = this.#deps.clock.now() >= this.#retryAt;
    this.#start(async (token) => (await this.#follow(token)) || (isDue && this.#compare(token)));
  }

  /**
   * Renders again, and sends the objects to the server as a dry run. Only a command may call this. The
   * server's findings stay until the chart or its release changes.
   * @param saved the files that have just been saved for it
   * @throws UserError if there is nothing to check, or the server can't be reached
   */
  async checkUpgrade(
    token: vscode.CancellationToken,
    saved: readonly vscode.Uri[] = [],
  ): Promise<UpgradeCheck & { readonly release: Release }> {
    for (const file of saved) this.#savedAt.set(String(file), await modifiedAt(file));
    this.update();
    await this.settled();
    const { release, output, error } = this;
    if (error) throw error;
    if (!output || output.error !== undefined) {
      const message = vscode.l10n.t("The chart can't be rendered: {0}", output?.error ?? '');
      throw new UserError({ code: 'invalid', message });
    }
    if (!release) {
      throw new UserError({
        code: 'not-found',
        message: vscode.l10n.t('The chart has no release to check.'),
        remedy: this.#deps.cluster.live
          ? vscode.l10n.t(
              'Run Select Helm Release. It lists the releases that have a StatefulSet or DaemonSet of this chart.',
            )
          : vscode.l10n.t('Open the Kube Sets sidebar to connect to a cluster.'),
      });
    }
    this.#retryAt = Infinity;
    const check = await this.#deps.worker.request(
      releaseRequests.tryUpgrade,
      { id: output.id, release },
      token,
    );
    if (!check || output !== this.output || !isSameRelease(release, this.release)) {
      throw new UserError({
        code: 'invalid',
        message: vscode.l10n.t('The chart or the connection changed during the check.'),
        remedy: vscode.l10n.t('Try again.'),
      });
    }
    await this.#lint();
    return { ...check, release };
  }

  #start(work: (token: vscode.CancellationToken) => Promise<unknown>): void {
    this.#running?.cancel();
    const running = (this.#running = new vscode.CancellationTokenSource());
    this.#done = pendingWork
      .track(work(running.token))
      .then(undefined, (error: unknown) => {
        if (!running.token.isCancellationRequested && !hasCode(error, 'cancelled')) this.#deps.failed(error);
      })
      .then(() => {
        if (this.#running === running) this.#running = undefined;
      });
  }

  async #render(token: vscode.CancellationToken): Promise<void> {
    const { worker } = this.#deps;
    const { type, uri, values, chart } = this.input;
    const { release } = this;
    const id = ++lastId;
    const version = versionText(this.#deps.linter.options(uri)?.version ?? newestVersion);
    const paths = {
      path: uri.fsPath,
      values: values.map(({ fsPath }) => fsPath),
      workspace: workspacePaths(),
    };
    const result = await worker
      .request(outputRequests.render, { id, type, chart, release, version, ...paths }, token)
      .catch((error: unknown) => {
        if (error instanceof UserError) return error;
        throw error;
      });
    if (token.isCancellationRequested) return worker.notify(closeOutput, { id });
    this.#close();
    this.error = result instanceof UserError ? result : undefined;
    this.output = result instanceof UserError ? undefined : { ...result, id };
    if (type === 'chart' && !release && this.output)
      this.#sets = this.output.sets.map((set) => ({ kind: set.kind, name: set.name, chart: set.chart }));
    await this.#lint();
    if (result instanceof UserError) throw result;
    if (!(await this.#follow(token))) await this.#compare(token);
  }

  /** Returns whether the release has changed. */
  async #follow(token: vscode.CancellationToken): Promise<boolean> {
    const { worker, cluster } = this.#deps;
    if (!cluster.live || this.#sets.length === 0) return false;
    const releases = (await worker.request(releaseRequests.find, this.#sets, token)) ?? [];
    if (token.isCancellationRequested || JSON.stringify(releases) === JSON.stringify(this.releases))
      return false;
    const before = this.release;
    this.releases = releases;
    this.release = chosenRelease(releases, this.input.release, cluster.live.namespace);
    this.#deps.changed();
    if (JSON.stringify(before) === JSON.stringify(this.release)) return false;
    await (isSameRelease(before, this.release) ? this.#compare(token) : this.#render(token));
    return true;
  }

  /** Compares the output with the live objects. Nothing from the chart is sent to the cluster. */
  async #compare(token: vscode.CancellationToken): Promise<void> {
    const { release, output } = this;
    if (!release || !output || !this.#deps.linter.options(this.input.uri)) return;
    this.#retryAt = this.#deps.clock.now() + RETRY_INTERVAL;
    const check = await this.#deps.worker.request(
      releaseRequests.readLive,
      { id: output.id, release },
      token,
    );
    if (token.isCancellationRequested) return;
    if (check && check.failure === undefined) this.#retryAt = Infinity;
    await this.#lint();
  }

  /** The worker answers these requests in order, so the last one wins. */
  async #lint(): Promise<void> {
    const { output, release } = this;
    const options = this.#deps.linter.options(this.input.uri);
    const facts = this.#facts();
    this.#lintedFacts = JSON.stringify(facts);
    const request = output &&
      options && { ...options, id: output.id, facts, hasRelease: release !== undefined };
    const report = request && (await this.#deps.worker.request(outputRequests.lint, request));
    if (output !== this.output) return;
    // An answer can spare the rules another question. Keeping all of them ensures that the rounds end.
    const questions = [...this.report.questions, ...(report?.questions ?? [])];
    const distinct = new Map(questions.map((question) => [JSON.stringify(question), question]));
    this.report = { ...(report ?? EMPTY_REPORT), questions: [...distinct.values()] };
    this.#deps.changed();
    if (report) this.factsChanged();
  }

  #facts(): FactAnswers | undefined {
    const { release, input } = this;
    // Without a release, the namespace of a chart is unknown.
    const isChart = input.type === 'chart' || input.chart !== undefined;
    const known = release || !isChart ? this.#deps.facts.current : undefined;
    return (
      known && {
        ...answersTo(this.report.questions, known),
        namespace: release?.namespace ?? known.namespace,
      }
    );
  }

  #close(): void {
    if (this.output) this.#deps.worker.notify(closeOutput, { id: this.output.id });
    this.output = undefined;
  }

  dispose(): void {
    this.#running?.cancel();
    this.#running = undefined;
    this.#close();
  }
}

async function modifiedAt(file: vscode.Uri): Promise<number | undefined> {
  return (await ifFound(vscode.workspace.fs.stat(file)))?.mtime;
}

export function isSameRelease(a: Release | undefined, b: Release | undefined): boolean {
  return a?.name === b?.name && a?.namespace === b?.namespace;
}

function chosenRelease(
  releases: readonly LiveRelease[],
  wanted: RenderInput['release'],
  namespace: string,
): LiveRelease | undefined {
  if (wanted === 'none') return undefined;
  if (wanted) return releases.find((release) => isSameRelease(release, wanted));
  const [only, ...more] =
    releases.length > 1 ? releases.filter((release) => release.namespace === namespace) : releases;
  return more.length === 0 ? only : undefined;
}

/** The sources are unknown at first and after an error, so any YAML file may be one. */
export function usesFile(rendering: Rendering, file: vscode.Uri): boolean {
  const { input, output } = rendering;
  const isOutside = !file.path.startsWith(`${input.uri.path}/`);
  return isInputOf(rendering, file) || (!output && isOutside && /\.ya?ml$/.test(file.path));
}

/** Returns the folder or file of a rendering, and the files that it has read. */
export function inputsOf({ input: { uri, values }, output }: Rendering): readonly vscode.Uri[] {
  return [uri, ...values, ...(output?.sources.map((source) => vscode.Uri.parse(source)) ?? [])];
}

/** An installation can change thousands of files at once, so each is looked up in a set. */
const inputPlaces = new WeakMap<object, ReadonlySet<string>>();

/** Hidden folders belong to tools such as Git. A watcher can report a folder in place of its files. */
export function isInputOf(rendering: Rendering, file: vscode.Uri): boolean {
  const { path } = rendering.input.uri;
  if (file.path.startsWith(`${path}/`))
    return !/\/(?:\.[^/]*|node_modules)\//.test(file.path.slice(path.length));
  const withFolders = (): ReadonlySet<string> =>
    new Set(
      inputsOf(rendering)
        .map(String)
        .flatMap((uri) => [uri, ...foldersAbove(uri)]),
    );
  return memo(inputPlaces, rendering.output ?? rendering.input, withFolders).has(String(file));
}
