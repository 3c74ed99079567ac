import * as l10n from '@vscode/l10n';
import { withUncertainty } from '../../manifests/lint/rule.ts';
import { nodeAt } from '../../manifests/yaml/locate.ts';
import { at, scalarsIn, stringAt } from '../../manifests/yaml/nodes.ts';
import type { TracedFinding } from '../output.ts';
import type { SkippedSource } from '../protocol.ts';
import { rootOf, type SourceLocation } from '../trace.ts';
import { dependenciesIn } from './dependencies.ts';
import type { ChartTracer } from './traceChart.ts';

/** The use of a chart by an object such as a HelmRelease, or by a values file. */
export interface ChartUse extends Pick<SkippedSource, 'owner'> {
  readonly name: string;
  /** The line that names the chart. */
  readonly at: SourceLocation;
  readonly isRemote: boolean;
  /** True if a placeholder stands for the name of the release. */
  readonly hasUnknownName?: boolean;
  /** True if some values are placeholders, or come from objects that the repository doesn't have. */
  readonly hasUnknownValues?: boolean;
  /** True if the values or the output get patches that weren't applied. */
  readonly isPatched?: boolean;
}

const MISSING_HELPER = /no template "([^"]*)|template "([^"]*)" not defined/;
const MISSING_VALUE = /missing propert|is required|got null|min[A-Z]\w{1,9}: got 0,|given: null|: '' /;
const REQUEST = /\b(?:requir|missing|set\b|provid|specif|suppl|defin|empty|mandatory)/i;

/** Finds the reasons why an error may not occur when a chart is really installed. Each is a sentence. */
export class ChartUncertainties {
  /** The keys of values to which a missing dependency would add defaults. */
  readonly unknownKeys: readonly string[];
  /** True if the named templates of a dependency are missing, or come from another version. */
  readonly lacksHelpers: boolean;
  /** Helm's error, or an empty text. */
  readonly #error: string;
  readonly #use: ChartUse | undefined;
  readonly #tracer: ChartTracer;
  readonly #lacksImports: boolean;
  readonly #hasOnlyDefaults: boolean;
  readonly #lacksValues: boolean;

  constructor(tracer: ChartTracer, use: ChartUse | undefined) {
    const { chart, files } = tracer;
    this.#error = chart.error ?? '';
    this.#use = use;
    this.#tracer = tracer;
    this.#hasOnlyDefaults = !use && chart.values.length === 0;
    this.#lacksValues = this.#hasOnlyDefaults || use?.hasUnknownValues === true;
    const names = chart.foreign.filter(({ missing }) => missing).map(({ name }) => name);
    const missing = tracer.parts
      .flatMap(({ uri }) => dependenciesIn(uri, files))
      .filter(({ map }) => names.includes(stringAt(map, 'name') ?? ''));
    const aliases = missing.flatMap(({ map }) => stringAt(map, 'alias') ?? []);
    this.unknownKeys = names.length > 0 ? [...names, ...aliases, 'global'] : [];
    this.#lacksImports = missing.some(({ map }) => at(map, 'import-values'));
    const hasOtherVersion = chart.foreign.some(({ otherVersion }) => otherVersion !== undefined);
    // By convention, the name of a helper starts with that of its chart.
    const prefix = MISSING_HELPER.exec(this.#error)?.slice(1).join('').split('.')[0];
    const ownName = stringAt(rootOf(files.get(`${chart.uri}Chart.yaml`)), 'name');
    const mayBeForeign = prefix !== undefined && (prefix !== ownName || names.includes(prefix));
    this.lacksHelpers = hasOtherVersion || (names.length > 0 && mayBeForeign);
  }

  aboutFinding({ uri, via, rendered, code, message }: TracedFinding): string | undefined {
    if (this.#use?.isPatched) return l10n.t('A patch may change this.');
    const layer = via && this.#tracer.values.layers.find((layer) => layer.uri === uri);
    if (layer?.isDefault === false)
      return message.includes('{{') ? l10n.t('Another tool may replace this value.') : undefined;
    if (this.#use?.hasUnknownValues) return unknownValues();
    // A chart should have no default password.
    if (code.endsWith('-password-missing') && this.#hasOnlyDefaults)
      return l10n.t('The chart may expect a values file that sets this.');
    if (layer || !rendered) return undefined;
    const words = this.#tracer.templates.collectWords(this.#tracer.linesAt(rendered.range.start));
    return this.#aboutDependencies((key) => words.has(key));
  }

  /** Lowers the severity of Helm's error if the chart may be right. */
  judged(failure: TracedFinding): TracedFinding {
    if (this.asksForValue(failure)) return { ...failure, severity: 'hint' };
    const uncertain = withUncertainty(failure, this.#aboutFailure(failure));
    const mayAsk = this.#lacksValues && this.#error.includes('execution error at');
    return mayAsk ? { ...uncertain, severity: 'info' } : uncertain;
  }

  /** Returns the path of the value that `required` or the schema asks for, or an empty text. */
  neededValue({ uri, range, message }: TracedFinding): string {
    const manifest = this.#tracer.files.get(uri)?.manifest;
    if (!this.#error.includes("values don't meet")) {
      const line = manifest?.text.slice(range.start, range.end) ?? '';
      const paths = line.match(/(?<=\.Values\.)[\w.]+/g);
      return paths?.length === 1 && /[{(|-] ?required /.test(line) ? paths[0] : '';
    }
    const path = manifest && !uri.endsWith('/Chart.yaml') && nodeAt(manifest, range.start)?.path;
    return [path, /missing propert\w{1,3} '([^']*)/i.exec(message)?.[1]].filter(Boolean).join('.');
  }

  /** Returns whether `required`, `fail` or the schema asks for a value that an installation may have. */
  asksForValue(failure: TracedFinding): boolean {
    if (!this.#lacksValues) return false;
    const { uri, range, message } = failure;
    const error = this.#error;
    if (!error.includes("values don't meet")) {
      const asks = REQUEST.test(message) && !/invalid/i.test(message) && !this.#readsCluster(uri);
      return error.includes('execution error at') && (asks || this.neededValue(failure) !== '');
    }
    const manifest = this.#tracer.files.get(uri)?.manifest;
    const isEmpty =
      manifest && scalarsIn(nodeAt(manifest, range.start)?.node).every(({ value }) => (value ?? '') === '');
    // The reasons why a group such as `anyOf` has failed are on other lines.
    return MISSING_VALUE.test(/failed|Must validate/.test(message) ? error : message) || isEmpty === true;
  }

  #aboutFailure({ uri, message }: TracedFinding): string | undefined {
    const error = this.#error;
    const isAboutValues = /execution error at|executing "|values don't meet|YAML parse error/.test(error);
    if (error.includes('chart requires kubeVersion'))
      return l10n.t('Set the Kubernetes version of your cluster to check the chart.');
    if (!isAboutValues) return undefined;
    const aboutDependencies = this.#aboutDependencies((key) => message.includes(key));
    if (aboutDependencies !== undefined) return aboutDependencies;
    if (this.#use?.hasUnknownValues || this.#use?.isPatched) return unknownValues();
    if (this.#hasOnlyDefaults && /minimum: got 0,/i.test(message))
      return l10n.t('The chart may expect a values file that sets this.');
    if (this.#readsCluster(uri) && /execution error at|lookup/.test(error))
      return l10n.t("Helm can't see the cluster, which may be the cause.");
    return undefined;
  }

  #readsCluster(uri: string): boolean {
    return /\blookup "|\.Capabilities\.APIVersions/.test(this.#tracer.files.get(uri)?.manifest.text ?? '');
  }

  #aboutDependencies(isInvolved: (key: string) => boolean): string | undefined {
    const isPossible = this.lacksHelpers || this.#lacksImports || this.unknownKeys.some(isInvolved);
    return isPossible ? l10n.t('A missing dependency may be the cause.') : undefined;
  }
}

function unknownValues(): string {
  return l10n.t("Some of the release's values are unknown, which may be the cause.");
}
