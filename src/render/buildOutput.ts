import * as l10n from '@vscode/l10n';
import { isSameJson } from '../base/json.ts';
import { memo } from '../base/memo.ts';
import { LintCache } from '../manifests/lint/cache.ts';
import { lint, type LintOptions } from '../manifests/lint/lint.ts';
import { withUncertainty } from '../manifests/lint/rule.ts';
import { type BuildResults, canChange, type ReleaseName } from '../manifests/lint/sources.ts';
import type { ManifestFile } from '../manifests/workspace/file.ts';
import { isKustomization } from '../manifests/yaml/kustomization.ts';
import { nodeAt } from '../manifests/yaml/locate.ts';
import type { YamlNode } from '../manifests/yaml/nodes.ts';
import { type KubeObject, movedRange } from '../manifests/yaml/parse.ts';
import type { Substituted } from './gitops/substitution.ts';
import type { ChartOutput } from './helm/chartOutput.ts';
import { buildFailures, errorText } from './kustomize/buildFailures.ts';
import { kustomizationTracer } from './kustomize/traceKustomization.ts';
import {
  failureFinding,
  moveToSource,
  objectsOf,
  type Output,
  selectReported,
  type TracedFinding,
} from './output.ts';
import type { Release, RenderedKustomization, SkippedSource } from './protocol.ts';
import { SourceFindings } from './sourceFindings.ts';
import type { SourceLocation, Sources, Trace } from './trace.ts';

/** A build's objects after the changes of a Flux Kustomization, if any, with the charts they install. */
export interface Applied extends Substituted {
  /** The further changes of the Flux Kustomization or Argo CD Application. */
  readonly applier: YamlNode | undefined;
  readonly charts: readonly ChartOutput[];
  /** The files whose objects are applied together with those of the charts. */
  readonly neighbors: readonly ManifestFile[];
}

export interface Build {
  /** Absent for a plain manifest, which is its own output. */
  readonly kustomization?: RenderedKustomization;
  readonly output: ManifestFile;
  readonly sources: Sources;
  readonly applied: readonly Applied[];
  readonly skippedSources: readonly SkippedSource[];
}

const SEPARATOR = '\n---\n';

/** The output of a kustomization or manifest with Flux's variables, followed by that of its releases. */
export class BuildOutput implements Output {
  readonly build: Build;
  readonly charts: readonly ChartOutput[];
  readonly text: string;
  readonly objects: readonly KubeObject[];
  readonly files: Sources;
  readonly error: string | undefined;
  readonly skippedSources: readonly SkippedSource[];
  /** The verdicts of the last {@link lint}, by the URI of the source. Empty if nothing was built. */
  verdicts: ReadonlyMap<string, BuildResults> = new Map();
  /** By the URI of a source, or the index of a variant in `applied`. */
  readonly #lintCaches: Map<string | number, LintCache>;

  /** @param before the previous output of this build. Its unchanged documents aren't checked again */
  constructor(build: Build, before?: BuildOutput) {
    this.#lintCaches = before ? before.#lintCaches : new Map<string | number, LintCache>();
    this.build = build;
    this.charts = build.applied.flatMap(({ charts }) => charts);
    const parts = build.applied.flatMap(({ file, charts }) => [file.manifest, ...charts]);
    this.text = parts.map(({ text }) => text).join(SEPARATOR);
    this.objects = [...objectsOf(build.output.manifest), ...this.charts.flatMap(({ objects }) => objects)];
    this.files = new Map([...this.charts.flatMap(({ files }) => [...files]), ...build.sources]);
    this.error = build.kustomization && errorText(build.kustomization, build.sources);
    this.skippedSources = [
      ...build.skippedSources,
      ...this.charts.flatMap(({ skippedSources }) => skippedSources),
    ];
  }

  /** Returns the output of a release of the chart in a folder. */
  chartOf(folder: string, release: Release): ChartOutput | undefined {
    return this.charts.find(
      ({ chart: { request } }) => request.folder === folder && isSameJson(request.release, release),
    );
  }

  lint(options: LintOptions): readonly TracedFinding[] {
    const { kustomization, output, sources, applied } = this.build;
    const cached = (key: string | number): LintOptions => ({
      ...options,
      cache: memo(this.#lintCaches, key, () => new LintCache()),
    });
    const own = new SourceFindings(sources, [...sources.values()], cached);
    const trace: Trace = kustomization
      ? kustomizationTracer(sources, output.manifest, (finding, place) => own.like(finding, place).length > 0)
      : ({ range }) => [{ uri: output.uri, range }];
    const findings = kustomization ? buildFailures(kustomization, sources).map(failureFinding) : [];
    const isBuilt = findings.length === 0;
    const releases = new Map<string, ReleaseName[]>();
    /** Equal findings share one list, because only the first of them is reported. */
    const ofRelease = (finding: TracedFinding, release: ReleaseName): TracedFinding => {
      const { uri, range, code, severity, message } = finding;
      const list = memo(releases, JSON.stringify([uri, range.start, code, severity, message]), () => []);
      list.push(release);
      return { ...finding, releases: list };
    };
    let offset = 0;
    for (const [i, variant] of applied.entries()) {
      const parts = [
        { text: variant.file.manifest.text, found: this.#lintApplied(variant, cached(i)) },
        // The cluster's facts are about the context's namespace, not that of the release.
        ...variant.charts.map((chart) => {
          const at = chart.use?.at;
          const release = at && this.#releaseName(chart, at, variant, trace);
          const found = chart
            .lint({ ...options, facts: undefined }, [], variant.neighbors)
            .map((finding) => (release && finding.uri !== at.uri ? ofRelease(finding, release) : finding));
          return { text: chart.text, found };
        }),
      ];
      for (const { text, found } of parts) {
        for (const finding of found)
          findings.push(shifted(this.#traced(finding, variant, trace, own), offset));
        offset += text.length + SEPARATOR.length;
      }
    }
    if (isBuilt) this.verdicts = own.verdicts((kustomization ?? output).uri);
    return selectReported(findings, this.files, options, ({ message }) => message);
  }

  /** @param at the line that names the chart, in the output or in a source that wasn't built */
  #releaseName(chart: ChartOutput, at: SourceLocation, applied: Applied, trace: Trace): ReleaseName {
    const isInOutput = at.uri === applied.file.uri;
    const manifest = (isInOutput ? applied.file : this.files.get(at.uri))?.manifest;
    const subject = manifest && nodeAt(manifest, at.range.start);
    const object = isKustomization(at.uri) ? undefined : subject?.object;
    const title = object
      ? `${object.kind} ${object.name ?? ''}`
      : l10n.t('release {0}', chart.chart.request.release?.name ?? '');
    if (!isInOutput) return { title, uri: at.uri };
    const [source] = trace(
      failureFinding({ ...at, range: applied.original(at.range), path: subject?.path ?? '', message: '' }),
    );
    return { title, uri: source.uri };
  }

  #lintApplied({ file }: Applied, options: LintOptions): readonly TracedFinding[] {
    const isRendered = this.build.kustomization !== undefined;
    return lint(file, [], { ...options, isRendered }).map((finding) => ({
      ...finding,
      uri: file.uri,
      rendered: { range: finding.range, object: nodeAt(file.manifest, finding.range.start)?.object },
    }));
  }

  #traced(finding: TracedFinding, applied: Applied, trace: Trace, own: SourceFindings): TracedFinding {
    const { file, applier } = applied;
    // A finding of a chart can already be in a values file or a template.
    if (finding.uri !== file.uri) return finding;
    const subject = nodeAt(file.manifest, finding.range.start);
    const isOfChart = finding.rendered?.object !== subject?.object;
    const path = isOfChart ? (subject?.path ?? '') : finding.path;
    const [cause, via] = trace({ ...finding, path, range: applied.original(finding.range) });
    const traced = { ...moveToSource(finding, file.manifest, cause, this.files), via: finding.via ?? via };
    if (finding.severity === 'error' && canChange(applier, subject?.object?.kind, path))
      return withUncertainty(traced, l10n.t('Flux or Argo CD may patch this.'));
    return { ...traced, isInSource: own.confirm(finding, cause) };
  }
}

function shifted(finding: TracedFinding, offset: number): TracedFinding {
  const { rendered } = finding;
  return rendered
    ? { ...finding, rendered: { ...rendered, range: movedRange(rendered.range, offset) } }
    : finding;
}
