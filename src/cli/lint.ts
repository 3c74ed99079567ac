import { readFile, realpath, stat } from 'node:fs/promises';
import { basename, dirname, isAbsolute, join, relative, resolve, sep } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { hasCode, UserError, withRemedy } from '../base/errors.ts';
import { addTo } from '../base/multiMap.ts';
import { decodeText, LineMap } from '../base/text.ts';
import { isForKubernetes, lint, type LintOptions } from '../manifests/lint/lint.ts';
import { isKnown } from '../manifests/schema/kinds.ts';
import { newestVersion, versionText } from '../manifests/schema/versions.ts';
import { Scope } from '../manifests/workspace/scope.ts';
import { isKustomization } from '../manifests/yaml/kustomization.ts';
import { parse } from '../manifests/yaml/parse.ts';
import { isYaml, yamlFilesBelow } from '../render/files.worker.ts';
import { renderChart } from '../render/helm/helm.worker.ts';
import { kustomize } from '../render/kustomize/kustomize.worker.ts';
import { Boundary, ifReadable } from '../render/links.worker.ts';
import { RenderedManifest, whyNotBuilt, type TracedFinding } from '../render/lintRendered.ts';
import type { RenderedChart } from '../render/protocol.ts';
import { severities, UsageError, type Options } from './options.ts';
import { locate, type FileResult, type NamedFile, type NotedFinding } from './result.ts';

export interface LintResult {
  readonly results: readonly FileResult[];
  /** The number of files that were checked. */
  readonly checked: number;
  /** The names of the other files, by the reason why they weren't checked. */
  readonly skipped: ReadonlyMap<string, readonly string[]>;
}

/**
 * Lints files, charts and kustomizations. References are resolved across all given files.
 * @throws UsageError or an error of the file system if a path is wrong, and UserError if a chart was given but Helm is missing
 */
export async function lintPaths(options: Options): Promise<LintResult> {
  const run = new LintRun(options);
  await run.read();
  await run.lintCharts();
  run.lintFiles();
  await run.lintKustomizations();
  return run.result();
}

class LintRun {
  readonly #options: Options;
  readonly #lint: LintOptions;
  /** All files, by URI. */
  readonly #files = new Map<string, NamedFile>();
  /** The URIs of the files that were checked or skipped, with the reason for the latter. */
  readonly #done = new Map<string, string | undefined>();
  readonly #findings = new Map<string, NotedFinding[]>();
  /** The files that were linted by themselves. */
  #plain: readonly NamedFile[] = [];
  /** The folders that symbolic links must not leave: the current one, and those in the arguments. */
  readonly #workspace = [process.cwd()];

  constructor(options: Options) {
    this.#options = options;
    this.#lint = options.version === undefined ? {} : { version: options.version };
  }

  async read(): Promise<void> {
    const { paths, stdinName, values } = this.#options;
    const seen = new Set<string>();
    const given = paths.filter((one) => one !== '-');
    for (const path of given) if ((await stat(path)).isDirectory()) this.#workspace.push(resolve(path));
    for (const path of given) {
      const isFolder = this.#workspace.includes(resolve(path));
      for (const name of isFolder ? await this.#filesBelow(path) : [path]) {
        const real = await ifReadable(realpath(name));
        if (seen.has(real ?? name)) continue;
        seen.add(real ?? name);
        const isBroken = isFolder && real === undefined;
        const { uri } = this.#add(name, isBroken ? '' : decodeText(await readFile(name)));
        if (isBroken) this.#done.set(uri, 'broken symbolic link');
      }
    }
    // An editor can send unsaved text through standard input. Prefer this text to the file on disk.
    if (paths.includes('-')) this.#add(stdinName, decodeText(await buffer(process.stdin)));
    // A mistyped path in a CI configuration must not look like a clean result.
    if (this.#files.size === 0) throw new UsageError(`No YAML files in ${paths.join(', ')}.`);
    for (const name of values) {
      // Helm reads the file again, and would find a pipe empty.
      if (!(await stat(name)).isFile()) throw new UsageError(`--values requires a regular file: ${name}`);
      this.#add(name, decodeText(await readFile(name)));
    }
  }

  /** Returns the YAML files in a folder, and skips the links that leave the workspace. */
  async #filesBelow(folder: string): Promise<readonly string[]> {
    const { files, outside } = await yamlFilesBelow(folder, await Boundary.of(this.#workspace));
    for (const link of outside)
      this.#done.set(
        this.#add(link, '').uri,
        'a symbolic link that leaves the current folder and the given ones',
      );
    return files;
  }

  #add(name: string, content: string): NamedFile {
    const file = { name, uri: pathToFileURL(name).href, manifest: parse(content) };
    this.#files.set(file.uri, file);
    return file;
  }

  async lintCharts(): Promise<void> {
    const { paths, values, version = newestVersion } = this.#options;
    const all = [...this.#files.values()].flatMap(({ name }) =>
      basename(name) === 'Chart.yaml' ? resolve(dirname(name)) : [],
    );
    for (const path of paths.filter((one) => one !== '-')) all.push(...(await chartAround(resolve(path))));
    const charts = [...new Set(all)].filter(
      (one) => !all.some((parent) => one.startsWith(join(parent, 'charts', sep))),
    );
    if (charts.length === 0 && values.length > 0) throw new UsageError('--values requires a chart.');
    for (const folder of charts) {
      const request = {
        folder,
        workspace: this.#workspace,
        values: values.map((one) => resolve(one)),
        version: versionText(version),
      };
      try {
        this.#addChart(await renderChart(request, { env: process.env }));
      } catch (error) {
        const isGiven = values.length > 0 || paths.some((path) => resolve(path) === folder);
        if (isGiven || !hasCode(error, 'not-found')) throw error;
        const prefix = pathToFileURL(join(folder, sep)).href;
        for (const { uri, manifest } of this.#files.values()) {
          const isPlain = !manifest.templated && !manifest.text.includes('{{') && isForKubernetes(manifest);
          if (uri.startsWith(prefix) && !isPlain) this.#done.set(uri, withRemedy(error));
        }
      }
    }
  }

  #addChart(chart: RenderedChart): void {
    const manifest = new RenderedManifest(chart);
    const findings = manifest.lint(this.#lint);
    const printed = manifest.printedTemplates();
    const whyNot = (uri: string): string | undefined => {
      if (chart.text === '' && chart.error !== undefined)
        return findings.length > 0 ? "Helm can't render the chart" : 'library chart';
      const isTemplate = uri.slice(chart.uri.length - 1).includes('/templates/') && !/\/_[^/]*$/.test(uri);
      return isTemplate && !printed.has(uri) ? 'the template has no output with these values' : undefined;
    };
    for (const finding of findings) this.#addTraced(finding, manifest);
    for (const { uri } of chart.sources)
      if (isYaml(uri) || this.#files.has(uri)) this.#done.set(uri, whyNot(uri));
    for (const { uri, manifest: other } of this.#files.values()) {
      if (uri.startsWith(chart.uri) && !this.#done.has(uri) && other.text.includes('{{'))
        this.#done.set(uri, "a file of a chart that has actions, but isn't a template");
    }
  }

  lintFiles(): void {
    this.#plain = [...this.#files.values()].filter(({ uri }) => !this.#done.has(uri));
    for (const file of this.#plain) {
      const findings = lint(file, this.#plain, this.#lint);
      this.#findings.set(file.uri, [...findings]);
      this.#done.set(file.uri, findings.length > 0 ? undefined : whySkipped(file));
    }
  }

  async lintKustomizations(): Promise<void> {
    const [first] = this.#plain;
    const plain = new Set(this.#plain.map(({ uri }) => uri));
    for (const uri of first ? new Scope(first, this.#plain).kustomizations.outermost() : []) {
      try {
        const folder = dirname(fileURLToPath(uri));
        const built = await kustomize({ folder, workspace: this.#workspace, approved: [] }, process.env);
        const manifest = new RenderedManifest(built);
        for (const finding of manifest.lint(this.#lint))
          if (!finding.isInSource || !plain.has(finding.uri)) this.#addTraced(finding, manifest);
        const reason = whyNotBuilt(built);
        if (reason !== undefined) this.#done.set(uri, `not built, because ${reason}`);
        else for (const source of built.sources) this.#done.set(source.uri, undefined);
      } catch (error) {
        if (!(error instanceof UserError)) throw error;
        this.#done.set(uri, withRemedy(error));
      }
    }
  }

  #addTraced(finding: TracedFinding, { files }: RenderedManifest): void {
    const { uri, range, code, message, rendered, via, path } = finding;
    const textAt = (source: string): string => files.get(source)?.manifest.text ?? '';
    if (!this.#files.has(uri)) this.#add(this.#nameOf(uri), textAt(uri));
    // Overlays share their base.
    const isSame = (one: NotedFinding): boolean =>
      one.range.start === range.start && one.code === code && one.message === message;
    if (this.#findings.get(uri)?.some(isSame)) return;
    const line = via && new LineMap(textAt(via.uri)).positionAt(via.range.start).line + 1;
    const from = via ? ` (${this.#nameOf(via.uri)}:${line})` : '';
    const note = rendered?.object && `in ${rendered.object.kind} ${rendered.object.name}: ${path}${from}`;
    addTo(this.#findings, uri, { ...finding, note });
  }

  /** Returns a path in the style of the arguments: relative, unless the first one is absolute. */
  #nameOf(uri: string): string {
    const path = fileURLToPath(uri);
    return (
      this.#files.get(uri)?.name ?? (isAbsolute(this.#options.paths[0] ?? '') ? path : relative('', path))
    );
  }

  result(): LintResult {
    const least = severities.indexOf(this.#options.severity);
    const skipped = new Map<string, string[]>();
    for (const [uri, reason] of this.#done)
      if (reason !== undefined) addTo(skipped, reason, this.#nameOf(uri));
    const results = [...this.#files.values()].map((file) =>
      locate(
        file,
        (this.#findings.get(file.uri) ?? [])
          .filter(({ severity }) => severities.indexOf(severity) <= least)
          .sort((a, b) => a.range.start - b.range.start),
      ),
    );
    return { results, checked: [...this.#done.values()].filter((one) => one === undefined).length, skipped };
  }
}

/** Returns the folder of the chart to which a template, a folder of templates or a `values.yaml` belongs, if any. */
async function chartAround(path: string): Promise<readonly string[]> {
  const steps = path.split(sep);
  const end = steps.at(-1) === 'values.yaml' ? steps.length - 1 : steps.lastIndexOf('templates');
  const folder = steps.slice(0, end).join(sep);
  return end > 0 && (await ifReadable(stat(join(folder, 'Chart.yaml')))) ? [folder] : [];
}

/** Returns why the linter ignores a file, if it does. */
function whySkipped({ uri, manifest }: NamedFile): string | undefined {
  if (isKustomization(uri)) return 'a component or base that no given kustomization uses';
  if (uri.endsWith('.tgz')) return 'an archive; unpack it to check the chart';
  if (manifest.templated) return "a template; for a chart, pass the chart's folder";
  const objects = manifest.documents.flatMap((document) => document.objects);
  if (objects.length === 0) return 'no Kubernetes objects';
  return objects.some(({ apiVersion, kind }) => isKnown(apiVersion, kind))
    ? undefined
    : "only kinds that aren't checked, such as custom resources";
}
