import { basename, dirname, join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import * as l10n from '@vscode/l10n';
import { hasCode, UserError, withRemedy } from '../base/errors.ts';
import type { Env } from '../kube/auth/types.ts';
import { canChange } from '../manifests/lint/sources.ts';
import type { ManifestFile } from '../manifests/workspace/file.ts';
import { modelOf } from '../manifests/workspace/repository/model.ts';
import { isKustomization } from '../manifests/yaml/kustomization.ts';
import { type ScalarNode, scalarsIn, stringAt } from '../manifests/yaml/nodes.ts';
import { parse } from '../manifests/yaml/parse.ts';
import { replacePlaceholders } from '../manifests/yaml/placeholders.ts';
import { type Applied, type Build, BuildOutput } from './buildOutput.ts';
import { foldersAround, readTextFile } from './files.worker.ts';
import { type ApplierChanges, findAppliers } from './gitops/appliers.worker.ts';
import type { DeclaredRelease } from './gitops/declaredRelease.ts';
import { helmChartsIn, releasesIn } from './gitops/releases.worker.ts';
import { substituted } from './gitops/substitution.ts';
import type { ChartCache } from './helm/chartCache.worker.ts';
import { ChartOutput } from './helm/chartOutput.ts';
import type { ChartUse } from './helm/chartUncertainties.ts';
import { dependencyFinder } from './helm/findDependency.worker.ts';
import { renderChart } from './helm/helm.worker.ts';
import { PLACEHOLDER } from './helm/releaseName.ts';
import type { ChartRequest } from './helm/renderedChart.ts';
import { whyNotBuilt } from './kustomize/buildFailures.ts';
import { kustomize } from './kustomize/kustomize.worker.ts';
import { missingPath } from './kustomize/kustomizeErrors.ts';
import { outputFile } from './output.ts';
import type { Release, RemoteChart, SkippedSource } from './protocol.ts';
import type { Repositories, Repository } from './repository.worker.ts';
import { indexSources, lineAround, rootOf } from './trace.ts';

interface RendererDeps extends Pick<ChartRequest, 'workspace' | 'version'> {
  readonly env: Env;
  readonly repositories: Repositories;
  readonly cache: ChartCache;
  readonly signal?: AbortSignal;
}

/** The names that Helm accepts for a release. Flux shortens longer ones, and others have placeholders. */
const RELEASE_NAME = /^[a-z\d](?:[a-z\d.-]{0,51}[a-z\d])?$/;

/**
 * Turns files into the objects that will be applied. The errors of Helm and Kustomize are part of the output.
 * All methods throw a UserError if the program that they need is missing, and paths are absolute.
 * `before` is the previous output of the same request. What hasn't changed since then is reused.
 */
export class Renderer {
  readonly #deps: RendererDeps;

  constructor(deps: RendererDeps) {
    this.#deps = deps;
  }

  async chart(
    request: Omit<ChartRequest, 'workspace' | 'version'>,
    use?: ChartUse,
    before?: ChartOutput,
  ): Promise<ChartOutput> {
    const { workspace, version, env, signal, repositories, cache } = this.#deps;
    const findDependency = dependencyFinder(await repositories.around(request.folder, workspace), cache);
    // A placeholder has the wrong type for a schema.
    const skipsSchema = request.skipsSchema ?? (await readValues(request, request.folder)).hasUnknownValues;
    const render = (release: Release | undefined) =>
      renderChart({ ...request, release, workspace, version, skipsSchema }, { env, signal, findDependency });
    const output = new ChartOutput(await render(request.release), use, before);
    const namespace = request.release?.namespace ?? 'default';
    if (!request.release || use?.hasUnknownName)
      await output.excusePlaceholder((name) => render({ name, namespace }));
    return output;
  }

  /** Renders a remote chart with values files. Findings that no value causes go to the last file's top. */
  async values(
    chart: RemoteChart,
    paths: readonly string[],
    release?: Release,
  ): Promise<ChartOutput | SkippedSource> {
    const last = paths.at(-1) ?? '';
    const range = lineAround((await readTextFile(last)) ?? '', 0);
    return this.#release(
      { chart, range, name: '', namespace: undefined, ...release, values: paths },
      pathToFileURL(last).href,
    );
  }

  async kustomization(folder: string, before?: BuildOutput): Promise<BuildOutput> {
    const { workspace, env, signal } = this.#deps;
    const repository = await this.#deps.repositories.around(folder, workspace);
    // A large repository takes about as long to search as a build takes.
    const runs = [
      kustomize({ folder, workspace, approved: [] }, env, signal),
      findAppliers(pathToFileURL(join(folder, 'kustomization.yaml')).href, repository),
    ] as const;
    // The search for a cancelled build must not overlap with the next one.
    await Promise.allSettled(runs);
    const [built, appliers] = await Promise.all(runs);
    let kustomization = built;
    const missing = missingPath(kustomization.error ?? '');
    // Keys and generated manifests are added before the real build.
    if (missing !== undefined && repository.contains(missing) && (await repository.ignores(missing, true)))
      kustomization = {
        ...kustomization,
        uncertainty: l10n.t('it needs a file that .gitignore keeps out of the repository'),
      };
    const output = outputFile(kustomization.uri, kustomization.text, before?.build.output);
    const sources = indexSources(kustomization.sources, before?.build.sources);
    const skipReason = whyNotBuilt(kustomization);
    const skippedSources: SkippedSource[] = [];
    if (skipReason) skippedSources.push({ reason: l10n.t('not built, because {0}', skipReason.reason) });
    else if (kustomization.error !== undefined)
      skippedSources.push({ reason: l10n.t("Kustomize can't build it") });
    return this.#applied({ kustomization, output, sources, skippedSources }, repository, appliers, before);
  }

  /** Renders a manifest that no kustomization uses. */
  async manifest(file: ManifestFile, before?: BuildOutput): Promise<BuildOutput> {
    const path = fileURLToPath(file.uri);
    const repository = await this.#deps.repositories.around(dirname(path), this.#deps.workspace);
    const build = { output: file, sources: new Map([[file.uri, file]]), skippedSources: [] };
    return this.#applied(build, repository, await findAppliers(file.uri, repository), before);
  }

  /** Adds Flux's variables and the releases to a build. */
  async #applied(
    build: Omit<Build, 'applied'>,
    repository: Repository,
    appliers: readonly ApplierChanges[],
    before: BuildOutput | undefined,
  ): Promise<BuildOutput> {
    const skippedSources = [...build.skippedSources];
    const applied = new Map<string, Applied>();
    for (const applier of appliers.length > 0 ? appliers : [undefined]) {
      const result = substituted(build.output, applier?.variables);
      if (applied.has(result.file.manifest.text)) continue;
      const declared =
        build.skippedSources.length === 0
          ? await findDeclarations(result.file, repository)
          : await findDeclarationsInSources(build, repository);
      const charts: ChartOutput[] = [];
      for (const { uri, release } of declared) {
        const namespace = release.namespace ?? stringAt(applier?.spec, 'targetNamespace');
        const isPatched = release.isPatched === true || canChange(applier?.spec, 'HelmRelease', '');
        const chart = await this.#release({ ...release, namespace, isPatched }, uri, before);
        if (chart instanceof ChartOutput) charts.push(chart);
        else skippedSources.push(chart);
      }
      const neighbors = [result.file, ...charts.map(({ file }) => file)];
      if (build.skippedSources.length > 0) neighbors.push(...build.sources.values());
      if (!build.kustomization && charts.length > 0)
        neighbors.push(...(await repository.filesIn(dirname(fileURLToPath(build.output.uri)))));
      applied.set(result.file.manifest.text, { ...result, applier: applier?.spec, charts, neighbors });
    }
    return new BuildOutput({ ...build, skippedSources, applied: [...applied.values()] }, before);
  }

  /** @param uri the file that declares the release */
  async #release(
    declared: DeclaredRelease,
    uri: string,
    before?: BuildOutput,
  ): Promise<ChartOutput | SkippedSource> {
    const { chart, range, owner, isPatched } = declared;
    if (typeof chart !== 'string' && 'reason' in chart) return { owner, chart: declared.name, ...chart };
    const isRemote = typeof chart !== 'string';
    const name = isRemote ? chart.name : basename(chart);
    try {
      const folder = isRemote ? await this.#deps.cache.findOrDownload(chart, this.#deps.signal) : chart;
      if (typeof folder !== 'string') return { owner, chart: name, ...folder };
      const { values, hasUnknownValues } = await readValues(declared, folder);
      // A name that is only too long is known, and Flux keeps more of it than the placeholder has.
      const hasUnknownName = !/^[a-z\d.-]+$/.test(declared.name);
      const release = {
        name: RELEASE_NAME.test(declared.name) ? declared.name : PLACEHOLDER,
        namespace: declared.namespace?.match(RELEASE_NAME)?.[0] ?? 'default',
      };
      const skipsSchema = hasUnknownValues || declared.skipsSchema === true;
      const use = { name, owner, at: { uri, range }, isRemote, hasUnknownName, hasUnknownValues, isPatched };
      return await this.chart(
        { folder, values, release, skipsSchema },
        use,
        before?.chartOf(folder, release),
      );
    } catch (error) {
      if (!(error instanceof UserError) || hasCode(error, 'cancelled')) throw error;
      return { owner, chart: name, reason: withRemedy(error) };
    }
  }
}

interface Declaration {
  readonly uri: string;
  readonly release: DeclaredRelease;
}

async function findDeclarations(file: ManifestFile, repository: Repository): Promise<readonly Declaration[]> {
  return (await releasesIn({ file, repository })).map((release) => ({ uri: file.uri, release }));
}

/** Returns the releases of a kustomization that wasn't built, as they are written. */
async function findDeclarationsInSources(
  { sources }: Pick<Build, 'sources'>,
  repository: Repository,
): Promise<readonly Declaration[]> {
  const files = [...sources.values()];
  const model = modelOf(files);
  const roots = files.filter(({ uri }) => isKustomization(uri)).map(rootOf);
  const found: Declaration[] = [];
  for (const file of files.filter(({ uri }) => !model.listsAsPatch(uri))) {
    const { uri } = file;
    const around = { file, repository };
    const mayChange = model.around([uri]).some(({ node }) => canChange(node, undefined, ''));
    for (const release of await (isKustomization(uri) ? helmChartsIn(around, roots) : releasesIn(around)))
      found.push({ uri, release: mayChange ? { ...release, isPatched: true } : release });
  }
  return found;
}

async function readValues(
  { filesInChart = [], values: others }: Pick<DeclaredRelease, 'filesInChart' | 'values'>,
  chart: string,
): Promise<Pick<ChartRequest, 'values'> & { readonly hasUnknownValues: boolean }> {
  const inChart = filesInChart
    .map((path) => join(chart, path))
    .map((path) => (foldersAround(path).includes(chart) ? path : undefined));
  const values: ChartRequest['values'][number][] = [];
  let hasUnknownValues = false;
  for (const layer of [...inChart, ...others]) {
    const text = typeof layer === 'string' ? await readTextFile(layer) : '';
    const manifest = parse(text ?? '');
    if (layer === undefined || text === undefined || manifest.templated) {
      hasUnknownValues = true;
      continue;
    }
    values.push(layer);
    const root = typeof layer === 'string' ? manifest.documents[0]?.root : layer.root;
    hasUnknownValues ||= scalarsIn(root).some(isUnknown);
  }
  return { values, hasUnknownValues };
}

/** Helm replaces `{{ }}`, and Kubernetes `$(NAME)`. Within a text, only Flux and vault forms count. */
function isUnknown({ text }: ScalarNode): boolean {
  if (/\{\{|\$\(|\n./.test(text)) return false;
  return /(?<!\$)\$\{|<path:/.test(text) || (text !== '' && replacePlaceholders(text, '') === '');
}
