import * as l10n from '@vscode/l10n';
import { memo } from '../../../base/memo.ts';
import { LineMap, type TextRange } from '../../../base/text.ts';
import { fixLabel } from '../../../manifests/lint/cautions.ts';
import { withUncertainty } from '../../../manifests/lint/rule.ts';
import { scalarAt, stringAt } from '../../../manifests/yaml/nodes.ts';
import { type KubeObject, parse } from '../../../manifests/yaml/parse.ts';
import { BuildOutput } from '../../../render/buildOutput.ts';
import { ChartOutput } from '../../../render/helm/chartOutput.ts';
import type { TracedFinding } from '../../../render/output.ts';
import { rootOf, type SourceLocation } from '../../../render/trace.ts';
import { isSetKind } from '../../../state/objects/refs.ts';
import { type FactQuestion, factsFrom } from './facts.ts';
import type {
  LintReport,
  LintRequest,
  OutputSummary,
  Place,
  PositionRange,
  ReportedFinding,
  UpgradeCheck,
  UpgradeResult,
} from './protocol.ts';
import { dataFindings, upgradedObjects, type UpgradeFinding, upgradeFindings } from './upgrade.ts';

/** The limits for what the extension host gets from one output. */
const MAX_FINDINGS = 500;
const MAX_SETS = 20;

const SEVERITIES = ['error', 'warning', 'info', 'hint'];

type OutputFinding = TracedFinding & Pick<UpgradeFinding, 'remedy'>;

/** An output that the editor shows. It stays in the worker, so that its size can't block the editor. */
export class OpenOutput {
  /** The folder or file that was rendered. */
  readonly path: string;
  readonly #output: ChartOutput | BuildOutput;
  readonly #lineMaps = new Map<string, LineMap>();
  #verdicts: readonly (readonly [KubeObject, UpgradeResult])[] = [];
  #findings = new Map<string, OutputFinding>();

  constructor(output: ChartOutput | BuildOutput, path: string) {
    this.#output = output;
    this.path = path;
  }

  get text(): string {
    return this.#output.text;
  }

  /** True unless a source was skipped, so that the release may have further objects. */
  get isComplete(): boolean {
    return this.#output.skippedSources.length === 0;
  }

  get chart(): ChartOutput | undefined {
    return this.#output instanceof ChartOutput ? this.#output : undefined;
  }

  get build(): BuildOutput | undefined {
    return this.#output instanceof BuildOutput ? this.#output : undefined;
  }

  summary(): Omit<OutputSummary, 'ranges'> {
    const output = this.#output;
    const charts = output instanceof ChartOutput ? [output] : output.charts;
    const ofCharts = charts.flatMap((chart) =>
      [...chart.files.keys()].filter((uri) => !chart.isForeign(uri)),
    );
    return {
      error: output.error,
      sources: [
        ...ofCharts,
        ...charts.flatMap(({ chart }) => chart.borrowed),
        ...(output instanceof BuildOutput ? output.build.sources.keys() : []),
        ...(output instanceof BuildOutput ? (output.build.kustomization?.files ?? []) : []),
      ],
      charts: charts
        .filter(({ error }) => error === undefined)
        .map((chart) => ({ owner: chart.use?.owner, label: chartLabel(chart) })),
      skippedSources: output.skippedSources,
      sets: output instanceof ChartOutput ? summarizeSets(output) : [],
      templates: output instanceof ChartOutput ? [...output.printedTemplates()] : [],
    };
  }

  lint({ facts, hasRelease, ...settings }: LintRequest): LintReport {
    if (!hasRelease) this.#verdicts = [];
    const asked = new Map<string, FactQuestion>();
    const liveSets = this.#verdicts.flatMap(([{ kind }, { live }]) => (isSetKind(kind) ? (live ?? []) : []));
    const options = {
      ...settings,
      severities: { ...settings.severities, 'immutable-field': 'off' } as const,
      facts: facts && factsFrom(facts, asked),
      before: parse(liveSets.join('\n---\n')),
    };
    // The linter shows the findings of plain manifests while the user types.
    const findings = this.#output
      .lint(options, this.#failures())
      .filter(({ isInSource }) => !isInSource)
      .sort((a, b) => SEVERITIES.indexOf(a.severity) - SEVERITIES.indexOf(b.severity));
    this.#findings = new Map(
      findings
        .slice(0, MAX_FINDINGS)
        .map((finding) => [JSON.stringify([finding.uri, finding.range, finding.message]), finding]),
    );
    return {
      findings: [...this.#findings].map(([key, finding]) => this.#reported(key, finding)),
      omitted: findings.slice(MAX_FINDINGS).filter(({ severity }) => severity !== 'hint').length,
      verdicts: this.#output instanceof BuildOutput ? [...this.#output.verdicts] : [],
      questions: [...asked.values()],
    };
  }

  fixes(key: string, sourceText: string): readonly { title: string; text: string }[] {
    const finding = this.#findings.get(key);
    if (!finding?.fixes || this.#textOf(finding.uri) !== sourceText) return [];
    return finding.fixes().flatMap((fix) => fix.edits.map(({ text }) => ({ title: fixLabel(fix), text })));
  }

  /**
   * Checks the upgrade of a chart. The next {@link lint} includes the result.
   * @param judge returns one verdict for each object, or undefined if the result no longer counts
   */
  async checkUpgrade(
    judge: (objects: readonly KubeObject[]) => Promise<readonly UpgradeResult[] | undefined>,
  ): Promise<UpgradeCheck | null> {
    const objects = this.#output instanceof ChartOutput ? upgradedObjects(this.#output) : [];
    const verdicts = await judge(objects);
    if (!verdicts) return null;
    this.#verdicts = objects.map((object, i) => [object, verdicts[i] ?? {}]);
    return {
      failure: this.#failures()[0]?.message,
      total: this.#output.objects.length,
      checked: verdicts.filter(({ refusals }) => refusals).length,
    };
  }

  #failures(): readonly UpgradeFinding[] {
    // Most releases have values of their own. Without them, a difference may be only apparent.
    const hasValues = this.#output instanceof ChartOutput && this.#output.chart.values.length > 0;
    const uncertainty = hasValues
      ? undefined
      : l10n.t('If the release has more values than values.yaml, run Select Values Files.');
    return [upgradeFindings, dataFindings]
      .flatMap((find) => this.#verdicts.flatMap(([object, verdict]) => find(object, verdict)))
      .map((finding) => withUncertainty(finding, uncertainty));
  }

  #reported(key: string, finding: OutputFinding): ReportedFinding {
    const { code, severity, message, tags = [], remedy, via, rendered, releases } = finding;
    const { kind = '', name = '', namespace } = rendered?.object ?? {};
    return {
      ...this.#placeOf(finding),
      key,
      code,
      severity,
      message,
      tags,
      remedy,
      releases,
      via: via && this.#placeOf(via),
      rendered: rendered && { kind, name, namespace, range: this.#positionsIn(this.text, rendered.range) },
      overlay: this.#output instanceof BuildOutput ? this.#output.build.kustomization?.uri : undefined,
    };
  }

  #placeOf({ uri, range }: SourceLocation): Place {
    return { uri, range: this.#positionsIn(this.#textOf(uri), range) };
  }

  #positionsIn(text: string, { start, end }: TextRange): PositionRange {
    const lines = memo(this.#lineMaps, text, () => new LineMap(text));
    return { start: lines.positionAt(start), end: lines.positionAt(end) };
  }

  #textOf(uri: string): string {
    return this.#output.files.get(uri)?.manifest.text ?? '';
  }
}

function chartLabel({ chart, files }: ChartOutput): string {
  const root = rootOf(files.get(`${chart.uri}Chart.yaml`));
  return ['name', 'version'].map((key) => scalarAt(root, key)?.text).join(' ');
}

function summarizeSets(output: ChartOutput): OutputSummary['sets'] {
  const sets = output.objects.filter(
    ({ apiVersion, kind }) => apiVersion.startsWith('apps/') && isSetKind(kind),
  );
  return sets.slice(0, MAX_SETS).flatMap((object) => {
    const { kind, name, node } = object;
    if (!isSetKind(kind) || name === undefined) return [];
    const label = (key: string): string | undefined => stringAt(node, 'metadata', 'labels', key);
    const { uri, range } = output.templateOf(object);
    return {
      kind,
      name,
      chart: label('helm.sh/chart') ?? label('chart'),
      text: JSON.stringify(object.toJs()),
      uri,
      offset: range.start,
    };
  });
}
