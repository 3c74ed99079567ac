import { createHash } from 'node:crypto';
import { mkdir, mkdtemp, readdir, rename, rm, stat } from 'node:fs/promises';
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
import { chartAddress, isDownloadable } from './remoteChart.ts';
import type { Unavailable } from './renderedChart.ts';

/** The time limit of a download, in ms. */
const TIMEOUT = 120_000;

/** Go's errors for a server that didn't answer. */
const UNREACHABLE = /\bdial tcp\b|\bproxyconnect\b|TLS handshake timeout/;

/** The downloaded charts, shared by the editor and the command line. An instance tries each one once. */
export class ChartCache {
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
   * Returns the folder of the unpacked chart, or why there is none.
   * @throws UserError if a download needs Helm and that is missing, or if the cache can't be written
   */
  async findOrDownload(chart: RemoteChart, signal?: AbortSignal): Promise<string | Unavailable> {
    if (!isDownloadable(chart)) return { reason: l10n.t('the chart has no plain HTTP or OCI address') };
    const folder = join(
      this.#root,
      createHash('sha256').update(chartAddress(chart)).digest('hex').slice(0, 32),
    );
    return memo(this.#charts, folder, async () => {
      if (await hasChart(folder)) return folder;
      if (!this.#mayDownload) return { reason: l10n.t("the chart isn't downloaded"), download: chart };
      return this.#download(chart, folder, signal).catch((error: unknown) => {
        if (!(error instanceof Error && 'syscall' in error)) throw error;
        throw new UserError({
          code: 'invalid',
          message: l10n.t("The chart can't be saved: {0}.", error.message),
          remedy: l10n.t('Check the permissions and the free space of {0}.', this.#root),
        });
      });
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
      const args = [
        'pull',
        '--untar',
        `--untardir=${temporary}`,
        `--version=${chart.version}`,
        ...addressArguments(chart),
      ];
      const env = { ...this.#env, HELM_DEBUG: 'false' };
      const { error } = await run(helm, args, { env, timeout: TIMEOUT, signal, isOffline: false });
      if (error === undefined) return await keep(temporary, folder);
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

function addressArguments({ repository, name }: RemoteChart): readonly string[] {
  if (/^https?:/.test(repository)) return [`--repo=${repository}`, name];
  return [`${repository.replace(/\/$/, '')}/${name}`];
}

async function hasChart(folder: string): Promise<boolean> {
  return (await ifReadable(stat(join(folder, 'Chart.yaml')))) !== undefined;
}

/** Moves the chart in one step, so that the cache never has half of one. */
async function keep(temporary: string, folder: string): Promise<string | Unavailable> {
  for (const name of await readdir(temporary)) {
    if (!(await hasChart(join(temporary, name)))) continue;
    await rename(join(temporary, name), folder).catch(async (error: unknown) => {
      // Another process may have been faster.
      if (!(await hasChart(folder))) throw error;
    });
    return folder;
  }
  return { reason: l10n.t('the download has no Chart.yaml') };
}
