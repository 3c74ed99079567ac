import { stat } from 'node:fs/promises';
import { basename, dirname, isAbsolute, join, relative, resolve, sep } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { hasCode, UserError, withRemedy } from '../base/errors.ts';
import { memo } from '../base/memo.ts';
import { addTo } from '../base/multiMap.ts';
import { LineMap } from '../base/text.ts';
import {
  FindingMask,
  markedParts,
  withoutChartValues,
  withoutOwnValues,
} from '../manifests/lint/findingMask.ts';
import { isForKubernetes, lint, type LintOptions } from '../manifests/lint/lint.ts';
import { type BuildResults, reconcileWithBuilds } from '../manifests/lint/sources.ts';
import { isValidated } from '../manifests/schema/kinds.ts';
import { newestVersion, versionText } from '../manifests/schema/versions.ts';
import type { ManifestFile } from '../manifests/workspace/file.ts';
import { modelOf, type RepositoryModel } from '../manifests/workspace/repository/model.ts';
import { isKustomization, kustomizationNames } from '../manifests/yaml/kustomization.ts';
import { type Manifest, parse } from '../manifests/yaml/parse.ts';
import type { BuildOutput } from '../render/buildOutput.ts';
import { isYaml } from '../render/files.worker.ts';
import { hasKustomization } from '../render/gitops/appliers.worker.ts';
import { declaresRelease, needsRendering } from '../render/gitops/releaseKinds.ts';
import { ChartCache } from '../render/helm/chartCache.worker.ts';
import { ChartOutput } from '../render/helm/chartOutput.ts';
import { ifReadable } from '../render/links.worker.ts';
import { objectsOf, type Output, type TracedFinding } from '../render/output.ts';
import type { RemoteChart } from '../render/protocol.ts';
import { Renderer } from '../render/renderer.worker.ts';
import { Repositories, type Repository } from '../render/repository.worker.ts';
import { Coverage, type CoverageReport, embeddedSets, setsInText } from './coverage.ts';
import { type GivenFile, GivenFiles } from './files.ts';
import { type Options, severities, UsageError } from './options.ts';
import { type FileResult, locate, type NotedFinding } from './result.ts';
import { startAhead } from './startAhead.ts';

export interface LintResult extends CoverageReport {
  readonly results: readonly FileResult[];
  /** Knows the confidential values of the run. */
  readonly mask: FindingMask;
}

/**
 * Lints files, charts and kustomizations. References are resolved across all given files.
 * @throws UsageError or an error of the file system if a path is wrong, and UserError if a chart was given
 * but Helm is missing
 */
export async function lintPaths(options: Options): Promise<LintResult> {
  const run = new LintRun(options);
  await run.given.read();
  await (options.chart ? run.lintValues(options.chart) : run.lintAll());
  return run.result();
}

class LintRun {
  readonly given: GivenFiles;
  readonly #options: Options;
  readonly #lint: LintOptions;
  readonly #coverage = new Coverage();
  readonly #repositories = new Repositories();
  readonly #cache: ChartCache;
  readonly #renderer: Renderer;
  /** By URI, like the other maps. */
  readonly #findings = new Map<string, NotedFinding[]>();
  readonly #verdicts = new Map<string, BuildResults[]>();
  /** The files that are linted by themselves. */
  readonly #plain = new Map<string, GivenFile>();
  /** The folders of the charts that were rendered with the values of a release. */
  readonly #released = new Set<string>();
  readonly #mask = new FindingMask();
  readonly #parsedOutputs = new WeakMap<Output, Manifest>();
  #hasFlux = false;

  constructor(options: Options) {
    this.#options = options;
    this.#lint = options.version === undefined ? {} : { version: options.version };
    this.given = new GivenFiles(options, this.#repositories, this.#coverage);
    this.#cache = new ChartCache(process.env, { mayDownload: options.downloadsCharts });
    this.#renderer = new Renderer({
      env: process.env,
      workspace: this.given.workspace,
      version: versionText(options.version ?? newestVersion),
      repositories: this.#repositories,
      cache: this.#cache,
    });
  }

  async lintValues(chart: RemoteChart): Promise<void> {
    const paths = [...this.#options.paths, ...this.#options.values];
    for (const path of paths)
      if (path === '-' || !(await stat(path)).isFile())
        throw new UsageError(`--chart requires values files: ${path}`);
    const files = paths.map((path) => resolve(path));
    const output = await this.#renderer.values(chart, files);
    if (output instanceof ChartOutput) this.#addChart(output);
    else this.#coverage.skipCharts([output]);
  }

  async lintAll(): Promise<void> {
    const charts = await this.#findCharts();
    this.#findPlainFiles(charts);
    const parsed = [...this.#plain.values()].filter(needsParsing);
    const scope = [...parsed, ...(await this.#otherKustomizations())];
    const model = modelOf(scope);
    this.#hasFlux = scope.some(({ manifest }) => manifest.text.includes('kustomize.toolkit.fluxcd.io/v'));
    const overlays = new Set([...this.#plain.keys()].flatMap((uri) => model.outermost(uri)));
    const build = (uri: string): Promise<BuildOutput> =>
      this.#renderer.kustomization(dirname(fileURLToPath(uri)));
    for (const [uri, built] of startAhead(overlays, build)) await this.#lintKustomization(uri, built);
    for (const file of this.#plain.values()) {
      if (needsParsing(file)) await this.#lintFile(file, scope, model);
      else this.#coverage.skipPath(file.name, whyWithoutObjects(file));
    }
    // The defaults of a chart aren't what its releases apply.
    const wanted = charts.filter((folder) => !this.#released.has(folder) || this.#isNamed(folder));
    const values = this.#options.values.map((path) => resolve(path));
    const render = (folder: string): Promise<ChartOutput> => this.#renderer.chart({ folder, values });
    for (const [folder, rendered] of startAhead(wanted, render)) await this.#lintChart(folder, rendered);
  }

  /** Returns the folders of the charts, without their dependencies. */
  async #findCharts(): Promise<readonly string[]> {
    const { paths, values } = this.#options;
    const names = [...this.given.files.values()].map(({ name }) => resolve(name));
    const all = names.filter((name) => basename(name) === 'Chart.yaml').map((name) => dirname(name));
    for (const path of paths.filter((given) => given !== '-' && !this.given.isExcluded(given)))
      all.push(...(await chartAround(resolve(path))));
    const charts = [...new Set(all)].filter(
      (chart) => !all.some((parent) => chart.startsWith(join(parent, 'charts', sep))),
    );
    if (charts.length === 0 && values.length > 0) throw new UsageError('--values requires a chart.');
    return charts;
  }

  #findPlainFiles(charts: readonly string[]): void {
    const prefixes = charts.map((folder) => pathToFileURL(join(folder, sep)).href);
    for (const file of this.given.files.values()) {
      const { uri, text } = file;
      const chart = prefixes.find((prefix) => uri.startsWith(prefix));
      const isSource = /(?:^|\/)(?:templates\/|(?:Chart|values)\.yaml$)/.test(uri.slice(chart?.length));
      if (chart === undefined || !(isSource || text.includes('{{'))) this.#plain.set(uri, file);
      else this.#coverage.skipPath(file.name, "a file of a chart that isn't rendered as a template");
    }
  }

  /** Finds other kustomizations that may use the given files. A Git hook passes only changed files. */
  async #otherKustomizations(): Promise<readonly ManifestFile[]> {
    const folders = [...this.#plain.values()].map(({ name }) => dirname(resolve(name)));
    const repositories = new Set<Repository>();
    for (const folder of new Set([...folders, ...folders.map(dirname)]))
      if (await hasKustomization(folder))
        repositories.add(await this.#repositories.around(folder, this.given.workspace));
    const found = await Promise.all([...repositories].map((repo) => repo.filesNamed(...kustomizationNames)));
    return found
      .flat()
      .filter(({ uri }) => !this.given.files.has(uri) && !this.given.isExcluded(fileURLToPath(uri)));
  }

  async #lintKustomization(uri: string, built: Promise<BuildOutput>): Promise<void> {
    try {
      const output = await built;
      this.#addBuild(output, this.#plain.has(uri));
      const model = modelOf([...output.build.sources.values()]);
      const gap = output.skippedSources.find(({ chart }) => chart === undefined);
      for (const file of output.build.sources.values()) {
        if (!gap && (this.#plain.has(uri) || this.#plain.has(file.uri)))
          this.#addBuilt(file, model.listsAsPatch(file.uri));
        if (gap && isKustomization(file.uri)) this.#coverage.skipPath(this.#nameOf(file.uri), gap.reason);
      }
    } catch (error) {
      if (!(error instanceof UserError)) throw error;
      this.#coverage.skipPath(this.#nameOf(uri), withRemedy(error));
    }
  }

  #addBuilt({ uri, manifest }: ManifestFile, isPatch: boolean): void {
    if (this.given.isExcluded(fileURLToPath(uri))) return;
    const objects = isKustomization(uri) ? [] : objectsOf(manifest);
    if (objects.length === 0 || objects.some(isValidated)) this.#coverage.check(uri);
    if (!this.#plain.has(uri) && !isPatch) this.#coverage.addObjects(uri, objects);
  }

  /** @param isGiven false if the kustomization only uses one of the given files */
  #addBuild(output: BuildOutput, isGiven: boolean): void {
    const overlay = output.build.kustomization?.uri;
    for (const finding of output.lint(this.#lint)) {
      // A source's own findings are reported with that file, if it is among the given ones.
      const isLeftToSource =
        output.build.sources.has(finding.uri) && (this.#plain.has(finding.uri) || !isGiven);
      if (!finding.isInSource || !isLeftToSource) this.#addTraced(finding, output, overlay);
    }
    for (const [uri, verdicts] of output.verdicts) addTo(this.#verdicts, uri, verdicts);
    this.#coverage.skipCharts(output.skippedSources.filter(({ chart }) => chart !== undefined));
    for (const [i, chart] of output.charts.entries()) {
      if (chart.error === undefined) this.#coverage.releases++;
      this.#released.add(resolve(fileURLToPath(chart.chart.uri)));
      this.#countChart(chart, `${output.build.output.uri} ${i}`);
    }
    if (output.charts.length === 0) return;
    for (const { uri, manifest } of output.build.sources.values())
      if (objectsOf(manifest).some(declaresRelease)) this.#coverage.check(uri);
  }

  async #lintFile(file: GivenFile, scope: readonly ManifestFile[], model: RepositoryModel): Promise<void> {
    const { uri, manifest } = file;
    const own = lint(file, scope, this.#lint);
    const isUsed = model.outermost(uri).length > 0;
    const isWhole = !isUsed && !isKustomization(uri) && !model.listsAsPatch(uri);
    const mayBePatched = this.#hasFlux && own.some(({ severity }) => severity === 'error');
    if (isWhole && (mayBePatched || needsRendering(manifest)))
      this.#addBuild(await this.#renderer.manifest(file), true);
    const findings = reconcileWithBuilds(file, own, model, this.#verdicts.get(uri) ?? []);
    for (const finding of findings) addTo(this.#findings, uri, finding);
    this.#countFile(file, findings.length > 0, model);
  }

  #countFile(file: GivenFile, hasFindings: boolean, model: RepositoryModel): void {
    const { uri, name, manifest } = file;
    if (isKustomization(uri)) {
      if (model.outermost(uri).length === 0)
        this.#coverage.skipPath(name, 'a component that no kustomization.yaml includes');
      return;
    }
    if (manifest.templated) return this.#skip(file, 'a template of another tool');
    const reason = hasFindings ? undefined : whySkipped(file);
    if (reason === undefined) this.#coverage.check(uri);
    else this.#coverage.skipPath(name, reason);
    if (model.listsAsPatch(uri)) return;
    this.#coverage.addObjects(uri, objectsOf(manifest));
    this.#coverage.skipPart(
      name,
      'workloads inside other objects, or in invalid YAML',
      embeddedSets(manifest),
    );
  }

  /** Returns whether the user has asked for this very chart. */
  #isNamed(folder: string): boolean {
    const { paths, values } = this.#options;
    return values.length > 0 || paths.some((path) => resolve(path) === folder);
  }

  async #lintChart(folder: string, rendered: Promise<ChartOutput>): Promise<void> {
    try {
      this.#addChart(await rendered);
    } catch (error) {
      if (this.#isNamed(folder) || !hasCode(error, 'not-found')) throw error;
      const prefix = pathToFileURL(join(folder, sep)).href;
      for (const file of this.given.files.values())
        if (file.uri.startsWith(prefix) && !this.#plain.has(file.uri)) this.#skip(file, withRemedy(error));
    }
  }

  #addChart(output: ChartOutput): void {
    for (const finding of output.lint(this.#lint)) this.#addTraced(finding, output);
    this.#coverage.skipCharts(output.skippedSources);
    this.#countChart(output, output.chart.uri);
  }

  #countChart(output: ChartOutput, origin: string): void {
    const printed = output.printedTemplates();
    const failure =
      output.text === '' &&
      output.error !== undefined &&
      withoutChartValues(output.whyNotRendered(), output.quotableValues());
    const schema = output.chart.remoteSchema;
    if (schema)
      this.#coverage.skipPath(this.#nameOf(output.chart.uri + schema), 'a schema that may need a download');
    const whyNot = (uri: string): string | undefined => {
      if (this.given.isExcluded(fileURLToPath(uri))) return 'excluded';
      if (failure) return failure;
      if (printed.size === 0) return 'the chart has no output of its own';
      const isTemplate = uri.slice(output.chart.uri.length - 1).includes('/templates/') && !isIncluded(uri);
      return isTemplate && !printed.has(uri) ? 'the template has no output with these values' : undefined;
    };
    this.#coverage.addObjects(
      origin,
      output.objects.filter((object) => whyNot(output.templateOf(object).uri) !== 'excluded'),
    );
    for (const { uri, text } of output.chart.sources) {
      const sets = setsInText(text);
      if (output.isForeign(uri) || !(isYaml(uri) || sets > 0 || this.given.files.has(uri))) continue;
      const reason = whyNot(uri);
      if (reason === undefined) this.#coverage.check(uri);
      // A file that others include counts only if no output can show its set.
      else this.#coverage.skipPath(this.#nameOf(uri), reason, isIncluded(uri) && !failure ? 0 : sets);
    }
  }

  #skip({ name, text }: GivenFile, reason: string): void {
    this.#coverage.skipPath(name, reason, setsInText(text));
  }

  /** Keeps nothing that refers to the output, which can be large. */
  #addTraced(
    { uri, rendered, via, fixes: _fixes, ...finding }: TracedFinding,
    output: ChartOutput | BuildOutput,
    overlay?: string,
  ): void {
    if (this.given.isExcluded(fileURLToPath(uri))) return;
    const textAt = (source: string): string => output.files.get(source)?.manifest.text ?? '';
    if (!this.given.files.has(uri)) this.given.add(this.#nameOf(uri), textAt(uri));
    const line = via && new LineMap(textAt(via.uri)).positionAt(via.range.start).line + 1;
    const from = via ? ` (${this.#nameOf(via.uri)}:${line})` : '';
    const manifest = memo(this.#parsedOutputs, output, () => this.#learnValues(output));
    const masked = rendered ? withoutOwnValues({ ...finding, range: rendered.range }, manifest) : finding;
    const { path } = masked;
    const message = withoutQuotedValues(masked, output);
    const marked = textAt(uri).slice(finding.range.start, finding.range.end);
    const parts = rendered ? markedParts(manifest, rendered.range) : [];
    const isConfidential = parts.some(({ value }) => via !== undefined || (value && marked.includes(value)));
    const note = rendered?.object && `in ${rendered.object.kind} ${rendered.object.name}: ${path}${from}`;
    addTo(this.#findings, uri, { ...finding, message, path, note, overlay, isConfidential });
  }

  /** Passes an output and its inputs to the mask. Returns the parsed output. */
  #learnValues(output: ChartOutput | BuildOutput): Manifest {
    const { text, files } = output;
    const manifest = parse(text, ('build' in output ? output.build.output : output.file).manifest);
    this.#mask.learn(manifest);
    for (const [uri, file] of files) {
      this.#mask.learnPath(fileURLToPath(uri));
      if (!uri.includes('/templates/')) this.#mask.learn(file.manifest);
    }
    return manifest;
  }

  /** Returns a path in the style of the arguments: relative, unless the first one is absolute. */
  #nameOf(uri: string): string {
    const path = fileURLToPath(uri);
    return (
      this.given.files.get(uri)?.name ??
      (isAbsolute(this.#options.paths[0] ?? '') ? path : relative('', path))
    );
  }

  result(): LintResult {
    const least = severities.indexOf(this.#options.severity);
    for (const file of this.given.files.values())
      if (this.#findings.has(file.uri) || (needsParsing(file) && /\bSecret\b/.test(file.text)))
        this.#mask.learn(file.manifest);
    const results = [...this.given.files.values()].map((file) => {
      const findings = this.#findings.get(file.uri) ?? [];
      const shown = findings.filter(({ severity }) => severities.indexOf(severity) <= least);
      shown.sort((a, b) => a.range.start - b.range.start);
      return locate(file, shown, this.#mask);
    });
    return { results, mask: this.#mask, ...this.#coverage.report(this.#cache.failedUpdates) };
  }
}

/** A finding without a path has the words of Helm, a template or the parser. */
function withoutQuotedValues({ message, path }: NotedFinding, output: ChartOutput | BuildOutput): string {
  const charts = 'build' in output ? output.charts : [output];
  return path === ''
    ? withoutChartValues(
        message,
        charts.flatMap((chart) => chart.quotableValues()),
      )
    : message;
}

/** Returns the folder of the chart that has this template, templates folder or `values.yaml`, if any. */
async function chartAround(path: string): Promise<readonly string[]> {
  const steps = path.split(sep);
  const end = steps.at(-1) === 'values.yaml' ? steps.length - 1 : steps.lastIndexOf('templates');
  const folder = steps.slice(0, end).join(sep);
  return end > 0 && (await ifReadable(stat(join(folder, 'Chart.yaml')))) ? [folder] : [];
}

/** Other files, such as values and JSON patches, are parsed only if a build or a finding needs them. */
function needsParsing({ uri, mayHaveObjects }: GivenFile): boolean {
  return mayHaveObjects || isKustomization(uri);
}

/** Returns why the linter ignores a plain file, if it does. */
function whySkipped(file: GivenFile): string | undefined {
  if (objectsOf(file.manifest).some(isValidated)) return undefined;
  return isForKubernetes(file.manifest) ? "only kinds that aren't validated" : whyWithoutObjects(file);
}

function whyWithoutObjects({ name, text }: GivenFile): string {
  if (name.endsWith('.tgz')) return 'an archive; unpack it to check the chart';
  if (/(?:^|: ) {0,40}\{[{%]/m.test(text)) return 'a template of another tool';
  if (/^releases:/m.test(text) && name.includes('helmfile')) return "a Helmfile, whose charts aren't checked";
  return /values/i.test(basename(name))
    ? 'values whose chart is unknown or skipped; see --chart and --values'
    : 'no Kubernetes objects';
}

/** Helm doesn't render templates whose names start with an underscore. */
function isIncluded(uri: string): boolean {
  return /\/_[^/]*$/.test(uri);
}
