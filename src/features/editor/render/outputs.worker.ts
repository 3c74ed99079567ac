import { dirname } from 'node:path';
import { pathToFileURL } from 'node:url';
import { cancelled } from '../../../base/errors.ts';
import type { Env } from '../../../kube/auth/types.ts';
import { readTextFile } from '../../../render/files.worker.ts';
import { applicationReleases } from '../../../render/gitops/applications.worker.ts';
import { ChartCache } from '../../../render/helm/chartCache.worker.ts';
import type { RemoteChart } from '../../../render/protocol.ts';
import { Renderer } from '../../../render/renderer.worker.ts';
import { Repositories } from '../../../render/repository.worker.ts';
import { parseLazily } from '../../../render/trace.ts';
import { OpenOutput } from './openOutput.worker.ts';
import type { OutputSummary, RenderRequest } from './protocol.ts';

/** Answers the `outputRequests` that need no open output, and keeps the open ones. */
export class Outputs {
  readonly open = new Map<number, OpenOutput>();
  readonly #env: Env;
  /** A base has many overlays, so one is rendered at a time. */
  #queue: Promise<unknown> = Promise.resolve();
  /** Waiting requests share one search of their repository, which starts after the last one arrived. */
  #unread: Repositories | undefined;

  constructor(env: Env) {
    this.#env = env;
  }

  render(request: RenderRequest, signal: AbortSignal): Promise<OutputSummary> {
    const repositories = (this.#unread ??= new Repositories());
    const rendered = this.#queue.then(async () => {
      if (signal.aborted) throw cancelled();
      if (this.#unread === repositories) this.#unread = undefined;
      const cache = new ChartCache(this.#env, { mayDownload: false });
      const output = await renderOutput(
        request,
        new Renderer({ ...request, env: this.#env, repositories, cache, signal }),
        this.#latestOutput(request.path),
      );
      const { ranges } = cache;
      if ('reason' in output)
        return { sources: [], charts: [], skippedSources: [output], sets: [], templates: [], ranges };
      const open = new OpenOutput(output, request.path);
      this.open.set(request.id, open);
      return { ...open.summary(), ranges };
    });
    this.#queue = Promise.allSettled([rendered]);
    return rendered;
  }

  /** The editor closes an output only when the next one has been rendered. */
  #latestOutput(path: string): OpenOutput | undefined {
    return [...this.open.values()].findLast((open) => open.path === path);
  }

  async usersOf(path: string, workspace: readonly string[]): Promise<readonly string[]> {
    const repository = await new Repositories().around(dirname(path), workspace);
    const users = new Set<string>();
    for (const { object, file } of await repository.objects('Application', 'argoproj.io')) {
      const releases = await applicationReleases(object, { file, repository });
      if (releases.some(({ values }) => values.includes(path))) users.add(file.uri);
    }
    return [...users];
  }

  async download(charts: readonly RemoteChart[], signal: AbortSignal): Promise<readonly string[]> {
    const cache = new ChartCache(this.#env, { mayDownload: true });
    const reasons: string[] = [];
    for (const chart of charts) {
      const result = await cache.findOrDownload(chart, signal);
      if (typeof result !== 'string') reasons.push(result.reason);
    }
    return [...new Set([...reasons, ...cache.failedUpdates.values()])];
  }
}

async function renderOutput(
  { type, path, chart, values, release }: RenderRequest,
  renderer: Renderer,
  before: OpenOutput | undefined,
) {
  if (type === 'chart') return renderer.chart({ folder: path, values, release }, undefined, before?.chart);
  if (type === 'kustomization') return renderer.kustomization(path, before?.build);
  if (chart) return renderer.values(chart, [path]);
  return renderer.manifest(
    parseLazily({ uri: pathToFileURL(path).href, text: (await readTextFile(path)) ?? '' }),
    before?.build,
  );
}
