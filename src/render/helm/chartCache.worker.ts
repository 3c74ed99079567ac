import { createHash } from 'node:crypto';
import { mkdir, mkdtemp, readdir, readFile, rename, rm, stat } from 'node:fs/promises';
import { homedir } from 'node:os';
import { join } from 'node:path';
import * as l10n from '@vscode/l10n';
import { UserError } from '../../base/errors.ts';
import { maskCredentials } from '../../base/mask.ts';
import { memo } from '../../base/memo.ts';
import type { Env } from '../../kube/auth/types.ts';
import { ifReadable } from '../links.worker.ts';
import type { RemoteChart } from '../protocol.ts';
import { run } from '../run.worker.ts';
import { findHelm } from './helm.worker.ts';
import { chartAddress, hasLogin, isChartName, isDownloadable, repositoryAddress } from './remoteChart.ts';
import type { Unavailable } from './renderedChart.ts';
import { isExactVersion } from './versions.ts';

/** The time limit of a download, in ms. */
const TIMEOUT = 120_000;

/** Go's errors for a server that didn't answer. */
const UNREACHABLE = /\bdial tcp\b|\bproxyconnect\b|TLS handshake timeout/;

/** Helm prints this before the reason why `repo update` has failed, and may still exit with 0. */
const FAILED_UPDATE = /^\.{3}Unable to get an update from .*\n\t(.*)/m;

type Helm = (...args: readonly string[]) => ReturnType<typeof run>;

/** The downloaded charts, shared by the editor and the command line. An instance tries each one once. */
export class ChartCache {
  /** The charts that an earlier download has resolved from a range, so that a newer version may exist. */
  readonly ranges: RemoteChart[] = [];
  /** The reasons why such charts couldn't be downloaded again, by their address. */
  readonly failedUpdates = new Map<string, string>();
  readonly #env: Env;
  readonly #mayDownload: boolean;
  readonly #root: string;
  readonly #charts = new Map<string, Promise<string | Unavailable>>();
  readonly #unreachableHosts = new Set<string>();

  /** @param mayDownload true only if the user has agreed */
  constructor(env: Env, { mayDownload }: { readonly mayDownload: boolean }) {
    this.#env = env;
    this.#mayDownload = mayDownload;
    const caches = env['XDG_CACHE_HOME'] || env['LOCALAPPDATA'] || join(env['HOME'] ?? homedir(), '.cache');
    this.#root = join(caches, 'kube-sets', 'charts');
  }

  /**
   * Returns the folder of the unpacked chart, or why there is none. If downloads are allowed, a range is
   * resolved again.
   * @throws UserError if a download needs Helm and that is missing, or if a missing chart can't be saved
   */
  async findOrDownload(chart: RemoteChart, signal?: AbortSignal): Promise<string | Unavailable> {
    if (!isDownloadable(chart)) return { reason: l10n.t('the chart has no plain HTTP or OCI address') };
    const folder = join(
      this.#root,
      createHash('sha256').update(chartAddress(chart)).digest('hex').slice(0, 32),
    );
    return memo(this.#charts, folder, async () => {
      const isCached = await hasChart(folder);
      if (isCached && isExactVersion(chart.version)) return folder;
      if (!this.#mayDownload) {
        if (!isCached) return { reason: l10n.t("the chart isn't downloaded"), download: chart };
        this.ranges.push(chart);
        return folder;
      }
      const result = await this.#download(chart, folder, signal).catch((error: unknown) => {
        if (!(error instanceof Error && 'syscall' in error)) throw error;
        if (isCached) return { reason: l10n.t("the chart can't be saved: {0}", error.message) };
        throw new UserError({
          code: 'invalid',
          message: l10n.t("The chart can't be saved: {0}.", error.message),
          remedy: l10n.t('Check the permissions and the free space of {0}.', this.#root),
        });
      });
      if (typeof result === 'string' || !isCached) return result;
      this.failedUpdates.set(chartAddress(chart), result.reason);
      return folder;
    });
  }

  async #download(
    chart: RemoteChart,
    folder: string,
    signal: AbortSignal | undefined,
  ): Promise<string | Unavailable> {
    const host = URL.parse(chart.repository)?.host ?? chart.repository;
    const offline = { reason: l10n.t("the chart's repository can't be reached") };
    if (this.#unreachableHosts.has(host)) return offline;
    const helm = await findHelm(this.#env);
    await mkdir(this.#root, { recursive: true });
    const temporary = await mkdtemp(join(this.#root, 'download-'));
    try {
      const env = { ...this.#env, HELM_DEBUG: 'false' };
      const unpacked = join(temporary, 'new');
      const error = await pull(chart, unpacked, (...args) =>
        run(helm, args, { env, timeout: TIMEOUT, signal, isOffline: false }),
      );
      if (error === undefined) return await keep(unpacked, folder, join(temporary, 'old'));
      if (UNREACHABLE.test(error)) {
        this.#unreachableHosts.add(host);
        return offline;
      }
      const message = maskCredentials(error.split('Error: ').at(-1) ?? error);
      return { reason: l10n.t('the download failed: {0}', message) };
    } finally {
      await rm(temporary, { recursive: true, force: true });
    }
  }
}

/** Unpacks a chart below `folder`. Returns Helm's error, if any. */
async function pull(chart: RemoteChart, folder: string, helm: Helm): Promise<string | undefined> {
  const { repository, name, version } = chart;
  const pullFrom = async (...address: readonly string[]): Promise<string | undefined> =>
    (await helm('pull', '--untar', `--untardir=${folder}`, `--version=${version}`, ...address)).error;
  if (repository.startsWith('oci:')) return pullFrom(`${repository.replace(/\/$/, '')}/${name}`);
  // Helm uses a repository's login and certificates only if it gets the repository's name.
  const added = isChartName(repository) ? repository : await findAddedRepository(repository, helm);
  const pullByUrl = (): Promise<string | undefined> => pullFrom(`--repo=${repository}`, name);
  if (added === undefined) return pullByUrl();
  // The user's copy of the index may be outdated, and isn't ours to change.
  const cache = `--repository-cache=${folder}-index`;
  const { text, error } = await helm('repo', 'update', cache, '--', added);
  const failure = FAILED_UPDATE.exec(text)?.[1] ?? error;
  if (failure === undefined) return pullFrom(cache, '--', `${added}/${name}`);
  return hasLogin(chart) ? pullByUrl() : failure;
}

/** Returns the name that `helm repo add` has given to a URL. */
async function findAddedRepository(url: string, helm: Helm): Promise<string | undefined> {
  // Without any repository, some versions of Helm fail, and print no table.
  const { text } = await helm('repo', 'list');
  const rows = text.split('\n').map((row) => row.split('\t').map((cell) => cell.trim()));
  return rows.find(([, added = '']) => repositoryAddress(added) === repositoryAddress(url))?.[0];
}

async function hasChart(folder: string): Promise<boolean> {
  return (await ifReadable(stat(join(folder, 'Chart.yaml')))) !== undefined;
}

/**
 * Moves the chart in one step, so that the cache never has half of one.
 * @param discarded receives the version that is replaced
 */
async function keep(unpacked: string, folder: string, discarded: string): Promise<string | Unavailable> {
  for (const name of await readdir(unpacked)) {
    const metadata = await metadataOf(join(unpacked, name));
    if (metadata === undefined) continue;
    // Another process may be reading the folder, so the same version stays in place.
    if (metadata === (await metadataOf(folder))) return folder;
    await rename(folder, discarded).catch((error: unknown) => {
      if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
    });
    await rename(join(unpacked, name), folder).catch(async (error: unknown) => {
      // Another process may have been faster.
      if (!(await hasChart(folder))) throw error;
    });
    return folder;
  }
  return { reason: l10n.t('the download has no Chart.yaml') };
}

function metadataOf(folder: string): Promise<string | undefined> {
  return ifReadable(readFile(join(folder, 'Chart.yaml'), 'utf8'));
}
