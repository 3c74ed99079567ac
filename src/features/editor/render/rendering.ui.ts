import * as vscode from 'vscode';
import { hasCode, UserError } from '../../../base/errors.ts';
import { pendingWork } from '../../../base/pendingWork.ts';
import type { Clock } from '../../../base/timers.ts';
import type { LiveCluster } from '../../../host/liveCluster.ts';
import type { WorkerClient } from '../../../host/workerClient.ts';
import type { LintOptions } from '../../../manifests/lint/lint.ts';
import { newestVersion, versionText } from '../../../manifests/schema/versions.ts';
import { stringAt } from '../../../manifests/yaml/nodes.ts';
import { parse, type KubeObject } from '../../../manifests/yaml/parse.ts';
import { RenderedManifest, type TracedFinding } from '../../../render/lintRendered.ts';
import { renderRequests, type Release, type Rendered } from '../../../render/protocol.ts';
import { setsIn } from '../codeLens/setLenses.ui.ts';
import type { LiveFacts } from '../diagnostics/liveFacts.ui.ts';
import { releaseRequests, type ChartSet, type LiveRelease, type UpgradeVerdict } from './protocol.ts';
import { upgradedObjects, upgradeFindings, type UpgradeFinding } from './upgrade.ts';

/** The interval (ms) between dry runs of an upgrade that fails. */
const RETRY_INTERVAL = 60_000;

/** A chart with its values, or a kustomization. */
export interface RenderInput {
  readonly type: Rendered['type'];
  readonly folder: vscode.Uri;
  readonly values: readonly vscode.Uri[];
  /** True if the values are a file that the user has opened, but hasn't chosen for the chart. */
  readonly isExtra?: true;
  /** The release to compare with, if it exists. `none` turns the comparison off. By default, the only one that fits. */
  readonly release?: Release | 'none' | undefined;
}

export interface RenderingDeps {
  readonly worker: Pick<WorkerClient, 'request'>;
  readonly cluster: Pick<LiveCluster, 'live'>;
  readonly clock: Clock;
  readonly facts: Pick<LiveFacts, 'current'>;
  /** Returns the options of the linter, or undefined if it is turned off. */
  lintOptions(uri: vscode.Uri): LintOptions | undefined;
  changed(): void;
  failed(error: unknown): void;
}

/** The current output of a chart or kustomization, with its findings. */
export class Rendering implements vscode.Disposable {
  readonly input: RenderInput;
  manifest: RenderedManifest | undefined;
  findings: readonly (TracedFinding & Pick<UpgradeFinding, 'growth'>)[] = [];
  /** Why there is no output, such as a missing program. */
  error: UserError | undefined;
  /** The releases of this chart in the connected cluster. */
  releases: readonly LiveRelease[] = [];
  /** The release for which the chart is rendered. */
  release: LiveRelease | undefined;
  readonly #deps: RenderingDeps;
  #sets: readonly ChartSet[] = [];
  #verdicts: readonly (readonly [KubeObject, UpgradeVerdict])[] = [];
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

  /** Resolves when no run is in progress. */
  async settled(): Promise<void> {
    while (this.#running) await this.#done;
  }

  /** Returns the output, or a comment that says why there is none. Waits only for the first run. */
  async text(): Promise<string> {
    if (!this.manifest && !this.error) await this.settled();
    const { text = '', error = this.error?.message } = this.manifest?.rendered ?? {};
    return text || (error ?? this.findings[0]?.message ?? '').replace(/^/gm, '# ');
  }

  /** Forgets everything about the previous cluster. */
  disconnect(): void {
    if (this.input.type !== 'chart') return;
    this.releases = [];
    this.release = undefined;
    this.#verdicts = [];
    this.lint();
    this.update();
  }

  /** Looks for changes of the chart's releases in the watched sets. Other objects aren't watched, so a failed upgrade is tried again. */
  poll(): void {
    if (this.#running || !this.#deps.cluster.live) return;
    const isDue = this.#deps.clock.now() >= this.#retryAt;
    this.#start(async (token) => (await this.#follow(token)) || (isDue && this.#tryUpgrade(token)));
  }

  #start(work: (token: vscode.CancellationToken) => Promise<unknown>): void {
    this.dispose();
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
    const { type, folder, values } = this.input;
    const { release } = this;
    const version = versionText(this.#deps.lintOptions(folder)?.version ?? newestVersion);
    const chart = { folder: folder.fsPath, values: values.map(({ fsPath }) => fsPath), release, version };
    const rendered = await (
      type === 'chart'
        ? worker.request(renderRequests.chart, chart, token)
        : worker.request(renderRequests.kustomization, { folder: folder.fsPath, approved: [] }, token)
    ).catch((error: unknown) => {
      if (error instanceof UserError) return error;
      throw error;
    });
    if (token.isCancellationRequested) return;
    this.error = rendered instanceof UserError ? rendered : undefined;
    this.manifest = rendered instanceof UserError ? undefined : new RenderedManifest(rendered);
    this.#verdicts = [];
    this.lint();
    if (this.error) throw this.error;
    if (type !== 'chart' || !this.manifest) return;
    if (!release) this.#sets = setsIn(this.manifest.output).map(chartSet);
    if (!(await this.#follow(token))) await this.#tryUpgrade(token);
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
    await (isSameRelease(before, this.release) ? this.#tryUpgrade(token) : this.#render(token));
    return true;
  }

  async #tryUpgrade(token: vscode.CancellationToken): Promise<void> {
    const { release, manifest } = this;
    if (!release || !manifest || !this.#deps.lintOptions(this.input.folder)) return;
    const upgraded = upgradedObjects(manifest);
    const objects = upgraded.map((object) => {
      const { apiVersion, kind, name = '', namespace } = object;
      return { apiVersion, kind, name, namespace, text: JSON.stringify(object.toJs()) };
    });
    this.#retryAt = this.#deps.clock.now() + RETRY_INTERVAL;
    const verdicts = await this.#deps.worker.request(releaseRequests.tryUpgrade, { release, objects }, token);
    if (token.isCancellationRequested) return;
    if (verdicts?.every(({ refusals = [] }) => refusals.length === 0)) this.#retryAt = Infinity;
    this.#verdicts = upgraded.map((object, i) => [object, verdicts?.[i] ?? {}]);
    this.lint();
  }

  /** Lints the output again, without rendering it. */
  lint(): void {
    const { release, input } = this;
    const options = this.#deps.lintOptions(input.folder);
    const before = parse(this.#verdicts.flatMap(([, { live }]) => live ?? []).join('\n---\n'));
    const refusals = this.#verdicts
      .flatMap(([object, verdict]) => upgradeFindings(object, verdict))
      .map((finding) => (input.values.length > 0 ? finding : withDoubt(finding)));
    const severities = { ...options?.severities, 'immutable-field': 'off' } as const;
    // Without a release, the namespace of a chart is unknown.
    const known = release || input.type !== 'chart' ? this.#deps.facts.current : undefined;
    const facts = known && { facts: { ...known, namespace: release?.namespace ?? known.namespace } };
    this.findings =
      (options && this.manifest?.lint({ ...options, ...facts, severities, before }, refusals)) ?? [];
    this.#deps.changed();
  }

  dispose(): void {
    this.#running?.cancel();
    this.#running = undefined;
  }
}

/** Most releases have values of their own. Without them, a difference may be only apparent. */
function withDoubt(finding: UpgradeFinding): UpgradeFinding {
  const doubt = vscode.l10n.t('If the release has more values than values.yaml, run Select Values Files.');
  return { ...finding, severity: 'warning', message: `${finding.message} ${doubt}` };
}

function chartSet({ object, target: { kind, name } }: ReturnType<typeof setsIn>[number]): ChartSet {
  const label = (key: string): string | undefined => stringAt(object.node, 'metadata', 'labels', key);
  return { kind, name, chart: label('helm.sh/chart') ?? label('chart') };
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
  if (wanted) return releases.find((one) => isSameRelease(one, wanted));
  const [only, ...more] =
    releases.length > 1 ? releases.filter((one) => one.namespace === namespace) : releases;
  return more.length === 0 ? only : undefined;
}
