import * as l10n from '@vscode/l10n';
import { memo } from '../base/memo.ts';
import type { TextRange } from '../base/text.ts';
import { ignores } from '../manifests/lint/ignore.ts';
import { lint, type LintOptions } from '../manifests/lint/lint.ts';
import type { Finding } from '../manifests/lint/rule.ts';
import { renderFailed } from './rules.ts';
import type { ManifestFile } from '../manifests/workspace/file.ts';
import { documentAt, nodeAt } from '../manifests/yaml/locate.ts';
import { parse, type KubeObject, type Manifest } from '../manifests/yaml/parse.ts';
import { helmFailures, type RenderFailure } from './helm/helmErrors.ts';
import { MISPLACED } from './helm/indentation.ts';
import type { Rendered, RenderedChart, RenderedKustomization } from './protocol.ts';
import { filesOf, lineAround, type SourceLocation, type Trace } from './trace.ts';
import { ChartTracer } from './helm/traceChart.ts';
import { kustomizationTracer, kustomizeFailure } from './kustomize/traceKustomization.ts';

/** A finding at its cause. `range` and `document` refer to the source, and `path` to the rendered object. */
export interface TracedFinding extends Omit<Finding, 'fixes' | 'related'>, SourceLocation {
  /** The finding's place in the output. Absent if there is no output. */
  readonly rendered?: { readonly range: TextRange; readonly object: KubeObject | undefined };
  /** The template line that prints the value, or the resource that the patch changes. */
  readonly via?: SourceLocation | undefined;
  /** The fixes that replace only the marked token, if the source has that very token. */
  readonly replacements?: readonly { readonly title: string; readonly text: string }[];
  /** True if linting the source by itself gives this finding, too. */
  readonly isInSource?: boolean;
}

/** Returns why a valid kustomization wasn't built, if it needs a download or a flag that lets it run programs or read other files. */
export function whyNotBuilt({
  error = '',
  remote: [remote],
  doubt,
}: RenderedKustomization): string | undefined {
  if (doubt !== undefined) return doubt;
  if (remote !== undefined) return l10n.t('it needs a download: {0}', remote);
  if (error.includes('must specify --enable-helm')) return l10n.t('"helmCharts" would run Helm');
  if (error.includes('external plugins disabled')) return l10n.t('it would run a plugin');
  const file = /security; file '([^']*)' is not in or below/.exec(error)?.[1];
  return file === undefined ? undefined : l10n.t('it reads a file outside its folder: {0}', file);
}

/** The output of a chart or kustomization, with the means to trace it to its sources. */
export class RenderedManifest {
  readonly rendered: Rendered;
  readonly output: Manifest;
  /** The sources, by URI. */
  readonly files: ReadonlyMap<string, ManifestFile>;
  readonly #chart: ChartTracer | undefined;

  constructor(rendered: Rendered) {
    this.rendered = rendered;
    // Rendered text can contain `{{`, for example in alerts.
    this.output = { ...parse(rendered.text), templated: false };
    this.files = filesOf(rendered.sources);
    this.#chart = rendered.type === 'chart' ? new ChartTracer(rendered, this.files, this.output) : undefined;
  }

  /** Returns the line of a chart's template that starts a rendered object. */
  templateOf({ node }: KubeObject): SourceLocation | undefined {
    return this.#chart?.inTemplate(node.byKey.get('kind')?.keyRange ?? node.range);
  }

  /** Returns the URIs of the templates that have printed an object. */
  printedTemplates(): ReadonlySet<string> {
    const documents = this.output.documents.flatMap(({ root, range }) => root?.range ?? range);
    return new Set(documents.flatMap((range) => this.#chart?.templateAt(range.start)?.uri ?? []));
  }

  /**
   * Lints the output, and returns the findings at their causes. A cause that affects several objects is reported once.
   * @param more further findings in the output. Those for invalid objects are left out.
   */
  lint(options: LintOptions = {}, more: readonly Finding[] = []): readonly TracedFinding[] {
    const isInSource = this.#inSource(options);
    const trace = this.#chart?.trace ?? kustomizationTracer(this.files, this.output, isInSource);
    const file = { uri: `${this.rendered.uri}#rendered`, manifest: this.output };
    const own = lint(file, [], { ...options, isRendered: true });
    // The server's messages about an invalid object say the same in other words.
    const invalid = new Set(
      own.flatMap((one) => (one.severity === 'error' && one.basis === 'api' ? one.document : [])),
    );
    const findings = [...own, ...more.filter(({ document }) => !invalid.has(document))];
    const failures = findings.some(({ code }) => code === 'yaml-syntax') ? [] : this.#failures();
    const traced = new Map<string, TracedFinding>();
    for (const finding of [...failures, ...findings.map((one) => this.#traced(one, trace, isInSource))]) {
      const { uri, range, code } = finding;
      const severity = options.severities?.[code] ?? finding.severity;
      const key = JSON.stringify([uri, range.start, code, this.#variantOf(finding)]);
      if (severity !== 'off' && !traced.has(key) && !this.#isIgnored(uri, code, range.start))
        traced.set(key, { ...finding, severity });
    }
    return [...traced.values()];
  }

  #traced(
    found: Finding,
    trace: Trace,
    isInSource: (finding: Finding, at: SourceLocation) => boolean,
  ): TracedFinding {
    const { fixes, related: _related, ...finding } = found;
    const [{ uri, range }, via] = trace(found);
    const manifest = this.files.get(uri)?.manifest;
    const token = this.output.text.slice(found.range.start, found.range.end);
    const isCopied = manifest?.text.slice(range.start, range.end) === token;
    return {
      ...finding,
      uri,
      range,
      replacements: ((isCopied && fixes?.()) || []).flatMap(({ title, edits: [edit, ...more] }) =>
        more.length === 0 && edit?.range.start === found.range.start && edit.range.end === found.range.end
          ? { title, text: edit.text }
          : [],
      ),
      via: via && { uri: via.uri, range: via.range },
      document: (manifest && documentAt(manifest, range.start)?.index) ?? 0,
      rendered: { range: found.range, object: nodeAt(this.output, found.range.start)?.object },
      isInSource: isInSource(found, { uri, range }),
    };
  }

  /** Returns a text that tells apart findings with the same code and place. The message can depend on where a value is used. */
  #variantOf({ code, message, rendered, via }: TracedFinding): string {
    // All fields of a block with the wrong indentation have the same cause.
    if (this.#chart && MISPLACED.has(code)) return '';
    const found = rendered && nodeAt(this.output, rendered.range.start);
    if (found?.node.type !== 'scalar' || found.onKey) return message;
    return this.#chart && via ? '' : found.node.text;
  }

  #isIgnored(uri: string, code: string, offset: number): boolean {
    const manifest = this.files.get(uri)?.manifest;
    const document = manifest && documentAt(manifest, offset);
    return document !== undefined && manifest !== undefined && ignores(manifest)(document, code, offset);
  }

  #inSource({ version }: LintOptions): (finding: Finding, location: SourceLocation) => boolean {
    const known = new Map<string, readonly Finding[]>();
    const scope = this.#chart ? [] : [...this.files.values()];
    return ({ code, message }, { uri, range }) => {
      const file = this.files.get(uri);
      if (!file) return false;
      const line = lineAround(file.manifest.text, range.start);
      const document = documentAt(file.manifest, range.start)?.index;
      return memo(known, uri, () => lint(file, scope, version === undefined ? {} : { version })).some(
        (own) =>
          own.code === code &&
          ((own.message === message && own.document === document) ||
            (line.start <= own.range.start && own.range.start <= line.end)),
      );
    };
  }

  #failures(): readonly TracedFinding[] {
    const { rendered } = this;
    const failures =
      rendered.type === 'chart' ? this.#chartFailures(rendered) : this.#kustomizeFailures(rendered);
    return failures.map((failure) => ({ ...renderFailed, ...failure, path: '', document: 0 }));
  }

  #chartFailures(chart: RenderedChart): readonly RenderFailure[] {
    if (!this.#chart) return [];
    if (chart.error !== undefined) return helmFailures(chart, chart.error, this.#chart);
    if (chart.remoteSchema === undefined) return [];
    const message = l10n.t(
      'The values aren\'t checked against a schema, because {0} may need a download. If you trust the chart, run "helm lint".',
      chart.remoteSchema,
    );
    return [{ ...this.#chart.dependency(undefined), message, severity: 'info' }];
  }

  #kustomizeFailures(built: RenderedKustomization): readonly RenderFailure[] {
    if (built.error === undefined && built.remote.length === 0) return [];
    const reason = whyNotBuilt(built);
    if (reason === undefined) return [kustomizeFailure(this.files, built.error ?? '')];
    const clue = built.error?.includes('--enable-helm') ? 'field "helmCharts"' : (built.error ?? reason);
    const message = l10n.t("The built result isn't checked, because {0}.", reason);
    return [{ ...kustomizeFailure(this.files, clue), message, severity: 'info' }];
  }
}
