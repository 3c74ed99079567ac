import * as vscode from 'vscode';
import { hasCode, UserError } from '../../../base/errors.ts';
import { pendingWork } from '../../../base/pendingWork.ts';
import type { Clock } from '../../../base/timers.ts';
import type { LiveCluster } from '../../../host/liveCluster.ts';
import { workspacePaths } from '../../../host/trust.ts';
import type { WorkerClient } from '../../../host/workerClient.ts';
import type { LintOptions } from '../../../manifests/lint/lint.ts';
import { newestVersion, versionText } from '../../../manifests/schema/versions.ts';
import { stringAt } from '../../../manifests/yaml/nodes.ts';
import { parse, type KubeObject } from '../../../manifests/yaml/parse.ts';
import { RenderedManifest, type TracedFinding } from '../../../render/lintRendered.ts';
import { renderRequests, type Release, type Rendered } from '../../../render/protocol.ts';
import { isSetKind } from '../../../state/objects/refs.ts';
import { setsIn } from '../codeLens/setLenses.ui.ts';
import type { LiveFacts } from '../diagnostics/liveFacts.ui.ts';
import {
  releaseRequests,
  type ChartSet,
  type LiveRelease,
  type ObjectName,
  type UpgradeVerdict,
} from './protocol.ts';
import { upgradedObjects, upgradeFindings, type UpgradeFinding } from './upgrade.ts';

/** The interval (ms) between comparisons for an upgrade that fails. */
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

/** The result of the server's check of an upgrade. */
interface UpgradeCheck {
  readonly release: Release;
  readonly failures: readonly UpgradeFinding[];
  /** The number of objects in the chart, and of those that the server has checked. */
  readonly total: number;
  readonly checked: number;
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

  /** Looks for changes of the chart's releases in the watched sets. Other objects aren't watched, so a failing upgrade is compared again. */
  poll(): void {
    if (this.#running || !this.#deps.cluster.live) return;
    const isDue = this.#deps.clock.now() >= this.#retryAt;
    this.#start(async (token) => (await this.#follow(token)) || (isDue && this.#compare(token)));
  }

  /**
   * Renders again, and sends the objects to the server as a dry run. Only a command may call this. The server's findings stay until the
   * chart or its release changes.
   * @throws UserError if there is nothing to check, or the server can't be reached
   */
  async checkUpgrade(token: vscode.CancellationToken): Promise<UpgradeCheck> {
    this.update();
    await this.settled();
    const { release, manifest, error } = this;
    if (error) throw error;
    if (!manifest || manifest.rendered.error !== undefined) {
      const message = vscode.l10n.t("The chart can't be rendered: {0}", manifest?.rendered.error ?? '');
      throw new UserError({ code: 'invalid', message });
    }
    if (!release) {
      throw new UserError({
        code: 'not-found',
        message: vscode.l10n.t('The chart has no release to check.'),
        remedy: this.#deps.cluster.live
          ? vscode.l10n.t(
              'Run Select Release. It lists the releases that have a StatefulSet or DaemonSet of this chart.',
            )
          : vscode.l10n.t('Open the Kube Sets sidebar to connect to a cluster.'),
      });
    }
    const upgraded = upgradedObjects(manifest);
    const objects = upgraded.map((object) => ({ ...nameOf(object), text: JSON.stringify(object.toJs()) }));
    this.#retryAt = Infinity;
    const verdicts = await this.#deps.worker.request(releaseRequests.tryUpgrade, { release, objects }, token);
    if (!verdicts || manifest !== this.manifest || !isSameRelease(release, this.release)) {
      throw new UserError({
        code: 'invalid',
        message: vscode.l10n.t('The chart or the connection changed during the check.'),
        remedy: vscode.l10n.t('Try again.'),
      });
    }
    const failures = this.#showVerdicts(upgraded, verdicts);
    const total = manifest.output.documents.flatMap((document) => document.objects).length;
    return { release, failures, total, checked: verdicts.filter(({ refusals }) => refusals).length };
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
    const location = { folder: folder.fsPath, workspace: workspacePaths() };
    const chart = { ...location, values: values.map(({ fsPath }) => fsPath), release, version };
    const rendered = await (
      type === 'chart'
        ? worker.request(renderRequests.chart, chart, token)
        : worker.request(renderRequests.kustomization, { ...location, approved: [] }, token)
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
    const { release, manifest } = this;
    if (!release || !manifest || !this.#deps.lintOptions(this.input.folder)) return;
    const upgraded = upgradedObjects(manifest);
    const objects = upgraded.map(nameOf);
    this.#retryAt = this.#deps.clock.now() + RETRY_INTERVAL;
    const verdicts = await this.#deps.worker.request(releaseRequests.readLive, { release, objects }, token);
    if (token.isCancellationRequested) return;
    const failures = this.#showVerdicts(upgraded, verdicts ?? []);
    if (verdicts && failures.length === 0) this.#retryAt = Infinity;
  }

  /** Returns the reasons why the upgrade would fail. */
  #showVerdicts(
    objects: readonly KubeObject[],
    verdicts: readonly UpgradeVerdict[],
  ): readonly UpgradeFinding[] {
    this.#verdicts = objects.map((object, i) => [object, verdicts[i] ?? {}]);
    this.lint();
    return this.#failures();
  }

  #failures(): readonly UpgradeFinding[] {
    return this.#verdicts
      .flatMap(([object, verdict]) => upgradeFindings(object, verdict))
      .map((finding) => (this.input.values.length > 0 ? finding : withDoubt(finding)));
  }

  /** Lints the output again, without rendering it. */
  lint(): void {
    const { release, input } = this;
    const options = this.#deps.lintOptions(input.folder);
    const before = parse(
      this.#verdicts.flatMap(([{ kind }, { live }]) => (isSetKind(kind) ? (live ?? []) : [])).join('\n---\n'),
    );
    const severities = { ...options?.severities, 'immutable-field': 'off' } as const;
    // Without a release, the namespace of a chart is unknown.
    const known = release || input.type !== 'chart' ? this.#deps.facts.current : undefined;
    const facts = known && { facts: { ...known, namespace: release?.namespace ?? known.namespace } };
    this.findings =
      (options && this.manifest?.lint({ ...options, ...facts, severities, before }, this.#failures())) ?? [];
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

function nameOf({ apiVersion, kind, name = '', namespace }: KubeObject): ObjectName {
  return { apiVersion, kind, name, namespace };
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
