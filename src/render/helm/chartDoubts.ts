import * as l10n from '@vscode/l10n';
import type { ManifestFile } from '../../manifests/workspace/file.ts';
import { at, stringAt } from '../../manifests/yaml/nodes.ts';
import type { TracedFinding } from '../output.ts';
import type { Gap } from '../protocol.ts';
import type { SourceLocation } from '../trace.ts';
import { dependenciesIn } from './dependencies.ts';
import type { RenderedChart } from './renderedChart.ts';
import type { ChartTracer } from './traceChart.ts';

/** The use of a chart by an object such as a HelmRelease, or by a values file. */
export interface ChartUse extends Pick<Gap, 'owner'> {
  readonly name: string;
  /** The line that names the chart. */
  readonly at: SourceLocation;
  readonly isRemote: boolean;
  /** True if some values are placeholders, or come from objects that the repository doesn't have. */
  readonly hasUnknownValues?: boolean;
  /** True if the values or the output get patches that weren't applied. */
  readonly isPatched?: boolean;
}

const MISSING_HELPER = /no template "([^"]*)|template "([^"]*)" not defined/;

/** Finds the reasons why an error may not occur when a chart is really installed. Each is a sentence. */
export class ChartDoubts {
  /** The keys of values to which a missing dependency would add defaults. */
  readonly unknownKeys: readonly string[];
  /** True if the named templates of a dependency are missing, or come from another version. */
  readonly lacksHelpers: boolean;
  readonly #chart: RenderedChart;
  readonly #use: ChartUse | undefined;
  readonly #tracer: ChartTracer;
  readonly #files: ReadonlyMap<string, ManifestFile>;
  readonly #lacksImports: boolean;
  readonly #hasOnlyDefaults: boolean;

  constructor(
    chart: RenderedChart,
    use: ChartUse | undefined,
    tracer: ChartTracer,
    files: ReadonlyMap<string, ManifestFile>,
  ) {
    this.#chart = chart;
    this.#use = use;
    this.#tracer = tracer;
    this.#files = files;
    this.#hasOnlyDefaults = !use && chart.values.length === 0;
    const names = chart.foreign.flatMap(({ name, missing }) => (missing ? name : []));
    const missing = tracer.parts
      .flatMap(({ uri }) => dependenciesIn(uri, files))
      .filter(({ map }) => names.includes(stringAt(map, 'name') ?? ''));
    const aliases = missing.flatMap(({ map }) => stringAt(map, 'alias') ?? []);
    this.unknownKeys = names.length > 0 ? [...names, ...aliases, 'global'] : [];
    this.#lacksImports = missing.some(({ map }) => at(map, 'import-values'));
    const hasOtherVersion = chart.foreign.some(({ otherVersion }) => otherVersion !== undefined);
    // By convention, the name of a helper starts with that of its chart.
    const prefix = MISSING_HELPER.exec(chart.error ?? '')
      ?.slice(1)
      .join('')
      .split('.')[0];
    const ownName = stringAt(files.get(`${chart.uri}Chart.yaml`)?.manifest.documents[0]?.root, 'name');
    const mayBeForeign = prefix !== undefined && (prefix !== ownName || names.includes(prefix));
    this.lacksHelpers = hasOtherVersion || (names.length > 0 && mayBeForeign);
  }

  aboutFinding({ uri, via, rendered, code, message }: TracedFinding): string | undefined {
    if (this.#use?.isPatched) return l10n.t('A patch may change this.');
    const layer = via && this.#tracer.values.layers.find((one) => one.uri === uri);
    if (layer?.isDefault === false)
      return message.includes('{{') ? l10n.t('Another tool may replace this value.') : undefined;
    if (this.#use?.hasUnknownValues) return unknownValues();
    // A chart should have no default password.
    if (code.endsWith('-password-missing') && this.#hasOnlyDefaults) return needsValues();
    if (layer || !rendered) return undefined;
    const words = this.#tracer.templates.wordsOf(this.#tracer.linesAt(rendered.range.start));
    return this.#aboutDependencies((key) => words.has(key));
  }

  aboutFailure({ uri, message }: TracedFinding): string | undefined {
    const { error = '' } = this.#chart;
    const isAboutValues = /execution error at|executing "|values don't meet|YAML parse error/.test(error);
    if (error.includes('chart requires kubeVersion'))
      return l10n.t('Set the Kubernetes version of your cluster to check the chart.');
    if (!isAboutValues) return undefined;
    // With `required`, `fail` and its schema, a chart asks its users for values.
    const asksForValues = /execution error at|missing propert|is required|minLength/.test(error);
    if (asksForValues && this.#hasOnlyDefaults) return needsValues();
    const aboutDependencies = this.#aboutDependencies((key) => message.includes(key));
    if (aboutDependencies !== undefined) return aboutDependencies;
    if (this.#use?.hasUnknownValues || this.#use?.isPatched) return unknownValues();
    if (
      /\blookup "|\.Capabilities\.APIVersions/.test(this.#files.get(uri)?.manifest.text ?? '') &&
      /execution error at|lookup/.test(error)
    )
      return l10n.t("Helm can't see the cluster, which may be the cause.");
    return undefined;
  }

  #aboutDependencies(isInvolved: (key: string) => boolean): string | undefined {
    const isPossible = this.lacksHelpers || this.#lacksImports || this.unknownKeys.some(isInvolved);
    return isPossible ? l10n.t('A missing dependency may be the cause.') : undefined;
  }
}

function needsValues(): string {
  return l10n.t('The chart may expect a values file that sets this.');
}

function unknownValues(): string {
  return l10n.t("Some of the release's values are unknown, which may be the cause.");
}
