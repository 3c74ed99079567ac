import * as l10n from '@vscode/l10n';
import { LineMap, sentence } from '../../base/text.ts';
import { parse } from '../../manifests/yaml/parse.ts';
import { hasPlaceholder } from '../../manifests/yaml/placeholders.ts';
import type { RenderFailure } from '../output.ts';
import type { SourceFile } from '../protocol.ts';
import { lineAround, type SourceLocation } from '../trace.ts';
import type { RenderedChart } from './renderedChart.ts';
import type { ChartTracer } from './traceChart.ts';

/** Returns why a chart that Helm rejects isn't meant to be installed, if so. */
export function whyNotInstallable({ error = '', sources }: RenderedChart): string | undefined {
  if (error.includes('library charts are not installable')) return l10n.t('library chart');
  const name = /cannot load (\w+\.yaml)/.exec(error)?.[1];
  // The actions of Helm and Prometheus in these files are a common mistake, not the sign of a generator.
  const isTemplate = ({ uri, text }: SourceFile): boolean =>
    uri.endsWith(`/${name}`) &&
    parse(text).templated &&
    !/ \{\{-? ?(?:\$?\.(?:Values|Release|Chart)\.|(?:include|template|tpl|\$labels|\$value)\b)/.test(text);
  const isGenerated = error.includes('chart.metadata.') ? hasPlaceholder(error) : sources.some(isTemplate);
  return isGenerated ? l10n.t('a template of another tool') : undefined;
}

/** The places where Helm quotes a value or a part of one, each with the words that remain. */
const QUOTED_VALUES: readonly (readonly [RegExp, string])[] = [
  // - at '/a': 'abc' does not match pattern '^[0-9]+$'
  [/^( *- at '[^'\n]*': )'.*' (does not match pattern )/gm, '$1value $2'],
  // - at '/a': 'a b' is not valid uri: parse "a b": …
  [/^( *- at '[^'\n]*': )'.*' (is not valid [\w-]+).*/gm, '$1value $2'],
  // - at '/a': maximum: got 1,234, want 9. A 0 stays, because it can mean that a value is missing.
  [/^( *- at '[^'\n]*': (?:\w*imum|multipleOf): )got (?!0,).*, (want )/gm, '$1$2'],
  // yaml: unknown anchor 'abc' referenced
  [/(yaml: unknown anchor) '.*/g, '$1'],
  // yaml: invalid map key: map[interface {}]interface {}{"abc":interface {}(nil)}
  [/(yaml: invalid map key|unsupported map key)\b.*/g, '$1'],
  // yaml: cannot decode !!str `abc` as a !!int
  [/(yaml: cannot decode !!\w+) `[^]*`/g, '$1'],
  // failed parsing --set data: key "abc" has no value
  [/(failed parsing --set[\w-]* data: key(?: map)?) ".*"/g, '$1'],
];

function withoutQuotedValues(error: string): string {
  return QUOTED_VALUES.reduce((text, [quotation, rest]) => text.replace(quotation, rest), error);
}

/** Finds the places that an error message of Helm 3 or 4 refers to. */
export function helmFailures(stderr: string, tracer: ChartTracer): readonly RenderFailure[] {
  const error = withoutQuotedValues(stderr.slice(Math.max(0, stderr.search(/^Error: /m))))
    .replace(/^Error: /, '')
    .replace('Use --debug flag to render out invalid YAML', '')
    .trim();
  if (error.startsWith('unknown flag: --skip-schema-validation')) {
    const message = l10n.t("The chart isn't checked: Helm before 3.16 would download a schema. Update Helm.");
    return [{ ...tracer.dependency(undefined), severity: 'warning', message }];
  }
  if (error.startsWith("values don't meet the specifications")) return schemaFailures(error, tracer);
  return [templateFailure(error, tracer) ?? { ...locateError(error, tracer), message: oneLine(error) }];
}

function oneLine(text: string): string {
  return sentence(text.trim().split(/\s+/).join(' '));
}

function atLine({ uri, text }: SourceFile, line: number): SourceLocation {
  const start = new LineMap(text).lineStart(line - 1);
  // An unclosed action is reported after the last line.
  return { uri, range: lineAround(text, Math.min(start, text.trimEnd().length)) };
}

/** An error in a named template lists all calls that lead to it. The last one is the cause. */
function templateFailure(error: string, tracer: ChartTracer): RenderFailure | undefined {
  const places = [...error.matchAll(/(?<![^\s(])([^\s(:]+):(\d+)(?::\d+)?\)?:?/g)].filter(([, path = '']) =>
    path.includes('/templates/'),
  );
  const last = places.at(-1);
  if (!last) return undefined;
  const message = oneLine(error.slice(last.index + last[0].length).replace(/executing "[^"]*" at /, ''));
  const quoted = /tpl function execution for "((?:[^"\\]|\\.)*)"/.exec(error)?.[1];
  const value = quoted && tracer.values.withText(quoted.replaceAll('\\n', '\n').replaceAll('\\"', '"'));
  if (value) return { ...value, message };
  for (const [, path = '', line] of places.reverse()) {
    const source = tracer.templates.findSource(path);
    if (source) return { ...atLine(source, Number(line)), message };
  }
  return { ...tracer.dependency(last[1]?.split('/')[2]), message: `${last[1]}: ${message}` };
}

/** Parses `- at '/a/b': got string, want integer`, or `- a.b: Invalid type` before Helm 3.18. */
function schemaFailures(error: string, tracer: ChartTracer): readonly RenderFailure[] {
  const failures: RenderFailure[] = [];
  let dependency = '';
  for (const line of error.split('\n').slice(1)) {
    const [, pointer, dotted, reason] = /^- (?:at '([^']*)'|([^\s:]+)): (.*)/.exec(line) ?? [];
    if (reason === undefined) {
      dependency = /^(\S+):$/.exec(line)?.[1] ?? dependency;
      continue;
    }
    const extra = /^additional propert(?:ies|y) '?([^\s',]+)/i.exec(reason)?.slice(1) ?? [];
    const keys = [...(pointer?.split('/').slice(1) ?? dotted?.split('.') ?? []), ...extra];
    const path = keys.filter((key) => key !== '(root)').map((key) => (/^\d+$/.test(key) ? Number(key) : key));
    const isTop = !tracer.chart.sources.some(
      ({ uri, text }) => uri.endsWith('/Chart.yaml') && lists(text, dependency),
    );
    failures.push({
      ...(tracer.values.locate(isTop ? path : [dependency, ...path]) ?? tracer.dependency(dependency)),
      message: l10n.t("Doesn't match values.schema.json: {0}", oneLine(reason)),
    });
  }
  return failures.length > 0 ? failures : [{ ...tracer.dependency(undefined), message: oneLine(error) }];
}

/** Returns whether a `Chart.yaml` has this dependency or alias. Only its own name isn't indented. */
function lists(chartFile: string, name: string): boolean {
  return [...chartFile.matchAll(/[ {](?:name|alias): *["']?([\w.-]+)/g)].some(([, found]) => found === name);
}

/** Returns the file that an error names, or else `Chart.yaml`. */
function locateError(error: string, tracer: ChartTracer): SourceLocation {
  const [, rendered, own, given] =
    /YAML parse error on ([^:]{1,500}):|cannot load ([^:]{1,500}):|^failed to parse (.+?): /.exec(error) ??
    [];
  const source =
    given === undefined
      ? tracer.templates.findSource(rendered ?? `chart/${own ?? 'Chart.yaml'}`)
      : tracer.chart.sources.find(({ uri }) => decodeURIComponent(uri).endsWith(given.replaceAll('\\', '/')));
  if (!source) return tracer.dependency(undefined);
  const field = /chart\.metadata\.(\w+)|requires (kubeVersion)/.exec(error)?.slice(1).find(Boolean);
  const line = field
    ? source.text.split('\n').findIndex((text) => text.startsWith(`${field}:`)) + 1
    : Number(rendered === undefined && /\bline (\d+)/.exec(error)?.[1]);
  return atLine(source, line || 1);
}
