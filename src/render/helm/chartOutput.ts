import * as l10n from '@vscode/l10n';
import { LintCache } from '../../manifests/lint/cache.ts';
import { lint, type LintOptions } from '../../manifests/lint/lint.ts';
import { type Finding, withUncertainty } from '../../manifests/lint/rule.ts';
import { yamlSyntax } from '../../manifests/lint/syntax.ts';
import type { ManifestFile } from '../../manifests/workspace/file.ts';
import { nodeAt } from '../../manifests/yaml/locate.ts';
import { scalarsIn } from '../../manifests/yaml/nodes.ts';
import { setOf } from '../../manifests/yaml/objects.ts';
import { type KubeObject, pasteError } from '../../manifests/yaml/parse.ts';
import {
  failureFinding,
  moveToSource,
  objectsOf,
  type Output,
  outputFile,
  type RenderFailure,
  selectReported,
  type TracedFinding,
} from '../output.ts';
import type { SkippedSource } from '../protocol.ts';
import { versionImmutable } from '../rules.ts';
import { SourceFindings } from '../sourceFindings.ts';
import { indexSources, type SourceLocation, type Sources } from '../trace.ts';
import { ChartUncertainties, type ChartUse } from './chartUncertainties.ts';
import { helmFailures, whyNotInstallable } from './helmErrors.ts';
import { MISPLACED } from './indentation.ts';
import { MisspelledValues } from './misspelledValues.ts';
import { fieldKey, findPlaceholderErrors, PLACEHOLDER } from './releaseName.ts';
import type { ForeignDependency, RenderedChart } from './renderedChart.ts';
import { ChartTracer } from './traceChart.ts';
import type { ValueReads } from './valueReads.ts';
import { versionFindings } from './versionLabels.ts';

/** The output of a chart. */
export class ChartOutput implements Output {
  readonly chart: RenderedChart;
  readonly text: string;
  readonly objects: readonly KubeObject[];
  readonly files: Sources;
  readonly error: string | undefined;
  readonly use: ChartUse | undefined;
  readonly tracer: ChartTracer;
  readonly file: ManifestFile;
  readonly #uncertainties: ChartUncertainties;
  readonly #lintCache: LintCache;
  #valueReads: ValueReads | undefined;
  #placeholderErrors: ReadonlySet<string> = new Set();

  /**
   * @param use absent if the chart is checked by itself
   * @param before the chart's previous output. Its unchanged documents aren't parsed or checked again
   */
  constructor(chart: RenderedChart, use?: ChartUse, before?: ChartOutput) {
    this.#lintCache = before ? before.#lintCache : new LintCache();
    this.#valueReads = before && before.#valueReads;
    this.chart = chart;
    this.text = chart.text;
    this.error = chart.error;
    this.use = use;
    this.file = outputFile(chart.uri, chart.text, before?.file);
    this.objects = objectsOf(this.file.manifest);
    const inline = chart.values.flatMap((values) => (typeof values === 'string' ? [] : (values.file ?? [])));
    this.files = new Map([
      ...indexSources(chart.sources, before?.files),
      ...inline.map((file) => [file.uri, file] as const),
    ]);
    this.tracer = new ChartTracer(chart, this.files, this.file.manifest, (uri) => this.isForeign(uri));
    this.#uncertainties = new ChartUncertainties(this.tracer, use);
  }

  /** Turns the errors into warnings that only the length of the release's placeholder causes. */
  async excusePlaceholder(render: (releaseName: string) => Promise<RenderedChart>): Promise<void> {
    this.#placeholderErrors = await findPlaceholderErrors(this.chart, this.file, this.#lintCache, render);
  }

  get skippedSources(): readonly SkippedSource[] {
    const owner = this.use?.owner;
    const skippedSources = this.chart.foreign.flatMap(({ name, missing }) =>
      missing ? { owner, chart: name, ...missing } : [],
    );
    if (!this.use || this.error === undefined) return skippedSources;
    return [...skippedSources, { owner, chart: this.use.name, reason: this.whyNotRendered() }];
  }

  whyNotRendered(): string {
    if (this.error?.includes('chart requires kubeVersion'))
      return l10n.t(
        'the chart requires another Kubernetes version; set yours in the settings or with --kubernetes-version',
      );
    const asking = this.#failures().filter((failure) => this.#uncertainties.asksForValue(failure));
    const needed = asking.map(
      (failure) => this.#uncertainties.neededValue(failure) || failure.message.slice(0, -1),
    );
    if (needed.length > 0 && this.use) return l10n.t('the chart requires more values');
    if (needed.length > 0)
      return l10n.t('the chart requires more values ({0}); use --values', needed.sort().join(', '));
    return whyNotInstallable(this.chart) ?? l10n.t("Helm can't render the chart");
  }

  /** Returns whether the user can't edit a source: it is downloaded, packed, or from another chart. */
  isForeign(uri: string): boolean {
    return this.#isDownloaded(uri) || this.#dependencyWith(uri) !== undefined;
  }

  /** Doesn't rely on the layers, because a file with a syntax error may have none. */
  #hasValues(uri: string): boolean {
    const given = this.chart.values.map((values) => (typeof values === 'string' ? values : values.file?.uri));
    return !this.isForeign(uri) && (given.includes(uri) || uri.endsWith('/values.yaml'));
  }

  /** Returns the user's values if Helm has failed, because its error can quote any of them. */
  quotableValues(): readonly string[] {
    if (this.error === undefined) return [];
    const inFiles = this.tracer.values.layers.filter(({ uri }) => !this.isForeign(uri));
    const inline = this.chart.values.filter((values) => typeof values !== 'string');
    return [...inFiles, ...inline].flatMap(({ root }) => scalarsIn(root)).map(({ text }) => text);
  }

  #isDownloaded(uri: string): boolean {
    return this.use?.isRemote === true && uri.startsWith(this.chart.uri);
  }

  #dependencyWith(uri: string): ForeignDependency | undefined {
    return this.chart.foreign.find((dependency) => uri.startsWith(dependency.uri));
  }

  /** Returns the line of a template that starts a rendered object. */
  templateOf({ node }: KubeObject): SourceLocation {
    return this.tracer.inTemplate(node.byKey.get('kind')?.keyRange ?? node.range);
  }

  /** Returns the URIs of the templates that have printed an object, each with the offset of its first one. */
  printedTemplates(): ReadonlyMap<string, number> {
    const starts = new Map<string, number>();
    for (const document of this.file.manifest.documents) {
      const { start } = (document.root ?? document).range;
      const uri = this.tracer.templateAt(start)?.uri;
      if (uri !== undefined && !starts.has(uri)) starts.set(uri, start);
    }
    return starts;
  }

  /** @param more further findings in the output. Those for invalid objects are left out. */
  lint(
    options: LintOptions,
    more: readonly Finding[] = [],
    neighbors: readonly ManifestFile[] = [],
  ): readonly TracedFinding[] {
    const own = lint(this.file, neighbors, {
      ...options,
      cache: this.#lintCache,
      isRendered: true,
      isChartOutput: true,
    });
    // The server's messages about an invalid object say the same in other words.
    const rejections = own.filter(({ severity, basis }) => severity === 'error' && basis === 'api');
    const invalid = new Set(rejections.map(({ document }) => document));
    const inOutput = [
      ...own,
      ...more.filter(({ document }) => !invalid.has(document)),
      ...versionFindings(this.objects, this.tracer),
    ];
    const pasted = this.#pasteErrors();
    // Helm's error is only a consequence of these.
    const isExplained = [...pasted, ...own].some(({ code }) => code === yamlSyntax.code);
    const failures = isExplained ? [] : this.#failures(options);
    const findings = [
      ...pasted,
      ...failures,
      ...this.#notes().map(failureFinding),
      ...inOutput.map((finding) => this.#traced(finding)).filter((finding) => this.#concernsUser(finding)),
      ...this.#misspelledValues(),
    ];
    const distinct = selectReported(findings, this.files, options, (finding) => this.#variantOf(finding));
    const inSources = new SourceFindings(this.files, [], () => options);
    const shown = distinct.map((finding) => {
      // A template can be a plain manifest.
      const isOwnTemplate = finding.uri.startsWith(this.chart.uri) && !this.isForeign(finding.uri);
      return {
        ...this.#onOwnLine(finding),
        isInSource: isOwnTemplate && inSources.confirm(finding, finding),
        isInValues: this.#hasValues(finding.uri),
      };
    });
    return selectReported(shown, this.files, options, ({ message }) => message);
  }

  #traced(finding: Finding): TracedFinding {
    const { manifest } = this.file;
    const [cause, via] =
      finding.code === versionImmutable.code
        ? [this.tracer.inIncludingTemplate(finding.range)]
        : this.tracer.trace(finding);
    const traced = {
      ...moveToSource(finding, manifest, cause, this.files),
      via: via && { uri: via.uri, range: via.range },
      rendered: { range: finding.range, object: nodeAt(manifest, finding.range.start)?.object },
    };
    if (this.#placeholderErrors.has(fieldKey(finding)))
      return withUncertainty(
        traced,
        l10n.t('"{0}" is a placeholder, and another release name fits.', PLACEHOLDER),
      );
    return finding.severity === 'error'
      ? withUncertainty(traced, this.#uncertainties.aboutFinding(traced))
      : traced;
  }

  /** Advice about someone else's templates would bury the findings on the user's values. */
  #concernsUser({ uri, severity, basis, rendered }: TracedFinding): boolean {
    if (!this.isForeign(uri) || severity === 'error') return true;
    const isSet = rendered?.object !== undefined && setOf(rendered.object) !== undefined;
    return severity === 'warning' && basis !== 'policy' && (isSet || this.error !== undefined);
  }

  /** Moves a finding in a foreign source to the line that names its chart. */
  #onOwnLine(finding: TracedFinding): TracedFinding {
    const { uri, via, message, rendered } = finding;
    if (!this.isForeign(uri))
      return via && this.isForeign(via.uri) ? { ...finding, via: undefined } : finding;
    const place = this.#isDownloaded(uri)
      ? this.use?.at
      : this.tracer.dependency(this.#dependencyWith(uri)?.name);
    const { kind, name = '' } = rendered?.object ?? {};
    const named = kind === undefined ? message : `${kind} ${name}: ${message}`;
    return { ...finding, ...place, via: undefined, message: named, fixes: () => [] };
  }

  /** The message can depend on where a value is used. */
  #variantOf({ code, message, rendered, via }: TracedFinding): string {
    // All fields of a block with the wrong indentation have the same cause.
    if (MISPLACED.has(code)) return '';
    const found = rendered && nodeAt(this.file.manifest, rendered.range.start);
    if (found?.node.type !== 'scalar' || found.onKey) return message;
    return via ? '' : found.node.text;
  }

  #misspelledValues(): readonly TracedFinding[] {
    if (this.chart.otherTemplates === undefined || this.#uncertainties.lacksHelpers) return [];
    const misspelled = new MisspelledValues(this.tracer, this.#valueReads);
    this.#valueReads = misspelled.reads;
    const layers = this.tracer.values.layers.filter(({ uri }) => !this.isForeign(uri));
    return layers.flatMap((layer) => misspelled.in(layer, this.#uncertainties.unknownKeys));
  }

  /** Finds what a web page has added to the values or `Chart.yaml`. Helm may even misread it silently. */
  #pasteErrors(): readonly TracedFinding[] {
    if (whyNotInstallable(this.chart)) return [];
    return this.chart.sources.flatMap(({ uri }) => {
      const isRead = this.#hasValues(uri) || (uri.endsWith('/Chart.yaml') && !this.isForeign(uri));
      const manifest = isRead ? this.files.get(uri)?.manifest : undefined;
      const error = manifest && pasteError(manifest);
      if (!error) return [];
      const message = l10n.t('Invalid YAML: {0}.', error.reason);
      return { ...failureFinding({ uri, range: error.range, message }), ...yamlSyntax };
    });
  }

  #failures({ version }: LintOptions = {}): readonly TracedFinding[] {
    if (this.error === undefined || whyNotInstallable(this.chart)) return [];
    const failures = helmFailures(this.error, this.tracer).map(failureFinding);
    if (this.chart.wasStopped) return failures.map((failure) => ({ ...failure, severity: 'warning' }));
    const isAssumed = version === undefined && this.error.includes('chart requires kubeVersion');
    return failures.map((found) =>
      isAssumed ? { ...found, severity: 'hint' } : this.#uncertainties.judged(found),
    );
  }

  /** Says which parts of the chart weren't used as they will be. */
  #notes(): readonly RenderFailure[] {
    const { foreign, remoteSchema } = this.chart;
    const notes: RenderFailure[] = [];
    const add = (dependency: string | undefined, message: string): void =>
      void notes.push({ ...this.tracer.dependency(dependency), message, severity: 'hint' });
    for (const { name, otherVersion: used } of foreign)
      if (used !== undefined)
        add(
          name,
          l10n.t('Dependency "{0}" is missing, so version {1} from this repository is used.', name, used),
        );
    if (remoteSchema !== undefined && this.error === undefined)
      add(
        undefined,
        l10n.t(
          'The values aren\'t checked against a schema, because {0} may need a download. If you trust the chart, run "helm lint".',
          remoteSchema,
        ),
      );
    return notes;
  }
}
