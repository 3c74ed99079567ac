import * as l10n from '@vscode/l10n';
import { isSameJson } from '../base/json.ts';
import { memo } from '../base/memo.ts';
import { LintCache } from '../manifests/lint/cache.ts';
import { lint, type LintOptions } from '../manifests/lint/lint.ts';
import { withUncertainty } from '../manifests/lint/rule.ts';
import { type BuildResults, canChange } from '../manifests/lint/sources.ts';
import type { ManifestFile } from '../manifests/workspace/file.ts';
import { nodeAt } from '../manifests/yaml/locate.ts';
import type { YamlNode } from '../manifests/yaml/nodes.ts';
import { type KubeObject, movedRange } from '../manifests/yaml/parse.ts';
import type { Substituted } from './gitops/substitution.ts';
import type { ChartOutput } from './helm/chartOutput.ts';
import { buildFailures } from './kustomize/buildFailures.ts';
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
import type { Sources, Trace } from './trace.ts';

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
    this.error = build.kustomization?.error;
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
    let offset = 0;
    for (const [i, variant] of applied.entries()) {
      const parts = [
        { text: variant.file.manifest.text, found: this.#lintApplied(variant, cached(i)) },
        // The cluster's facts are about the context's namespace, not that of the release.
        ...variant.charts.map((chart) => ({
          text: chart.text,
          found: chart.lint({ ...options, facts: undefined }, [], variant.neighbors),
        })),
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
