import { anyOf, inSequence } from '../../../base/patterns.ts';
import {
  mapAt,
  type MapNode,
  type ScalarNode,
  scalarsIn,
  seqAt,
  type SeqItem,
  stringAt,
} from '../../yaml/nodes.ts';
import { setOf } from '../../yaml/objects.ts';
import { type Collector, type Meaning, namespaceReference } from './collector.ts';

// Matches DNS labels separated by dots. The first label can be a variable, and a port can follow the last
// label.
const run = inSequence(
  anyOf(
    /(\$\(\w+\)|\$\{[^{}\s]+\}|\$\w+)/g, // $(POD_NAME)
    /(?<![\w.-])([a-z0-9](?:[-a-z0-9]*[a-z0-9])?)/g, // db-0
  ),
  /((?:\.[a-z0-9](?:[-a-z0-9]*[a-z0-9])?)*)/g, // .db.shop.svc
  /(?::(\d+))?(?![\w-])/g, // :5432
);
const variableNamespace = /^\.(?:\$\(\w+\)|\$\{[^{}\s]+\}|\$\w+)\.svc\b/;
const hostVariable = /HOST(?:NAME|S)?$/;

/** A DNS label and its offset. `text` is undefined for a variable. */
interface Label {
  readonly text: string | undefined;
  readonly start: number;
}

/**
 * The host names that count in a string. Each level adds to the one before:
 * - `full`: `db.shop.svc`
 * - `pods`: `db-0.db`
 * - `urls`: `db.shop:5432` and `pg://db:5432`
 * - `short`: `db:5432` and `http://db`
 * - `whole`: a string that is only `db` or `db.shop`
 */
type Forms = 'full' | 'pods' | 'urls' | 'short' | 'whole';

type Source = readonly [item: SeqItem, forms: Forms];

/** Collects the host names of Services and pods in all fields. */
export function collectHosts(into: Collector): void {
  const { kind, node } = into.object;
  const sources = [
    ...programInputs(into, 'urls'),
    ...commandsOf(into, 'ExecAction'),
    ...(kind === 'Secret' ? valuesOf(mapAt(node, 'stringData'), 'urls') : []),
  ];
  for (const [item, forms] of sources) inText(into, item, forms);
  const searched = new Set(sources.map(([{ value }]) => value));
  for (const value of scalarsIn(node)) {
    if (value.text.includes('.svc') && !searched.has(value)) inText(into, { value }, 'full');
  }
}

/** Collects the host names that the linter checks. It reports unknown ones, so it searches fewer fields. */
export function collectLintedHosts(into: Collector): void {
  for (const [item, forms] of programInputs(into, 'pods')) inText(into, item, forms);
}

/** Yields environment variables, commands and the values of a ConfigMap. */
function* programInputs(into: Collector, inFiles: Forms): Generator<Source> {
  for (const { node } of into.typed('EnvVar')) {
    const entry = node.byKey.get('value');
    if (entry) yield [entry, variableForms(stringAt(node, 'name') ?? '')];
  }
  yield* commandsOf(into, 'Container');
  if (into.object.kind === 'ConfigMap') yield* valuesOf(mapAt(into.object.node, 'data'), inFiles);
}

function* commandsOf(into: Collector, type: string): Generator<Source> {
  for (const { node } of into.typed(type)) {
    for (const list of ['command', 'args']) {
      for (const item of seqAt(node, list)?.items ?? []) yield [item, 'short'];
    }
  }
}

function* valuesOf(data: MapNode | undefined, inFiles: Forms): Generator<Source> {
  for (const entry of data?.byKey.values() ?? [])
    yield [entry, /^[A-Z\d_]+$/.test(entry.key) ? variableForms(entry.key) : inFiles];
}

function variableForms(name: string): Forms {
  return hostVariable.test(name) ? 'whole' : 'short';
}

/** Blanks out escapes such as `\n`, so that the `n` isn't read as part of the next word. */
export function withoutEscapes({ style }: ScalarNode, written: string): string {
  return style === 'double' ? written.replace(/\\./g, '  ') : written;
}

function inText(into: Collector, { value, alias }: SeqItem, forms: Forms): void {
  if (value.type !== 'scalar' || typeof value.value !== 'string') return;
  const item = { value, alias };
  const { start, end } = value.range;
  for (const address of addressesIn(withoutEscapes(value, into.text.slice(start, end)), start)) {
    const { labels } = address;
    if (forms === 'full' && labels.every(({ text }) => text !== 'svc')) continue;
    if (labels.length > 1) dotted(into, item, labels);
    if (isServiceAddress(address, forms, value.text)) serviceAddress(into, item, address);
  }
}

/** A word that may be a host name, with or without a port. */
interface Address {
  readonly text: string;
  readonly labels: readonly Label[];
  readonly port: number | undefined;
  readonly isInUrl: boolean;
}

/** `start` is the offset of the text in its file. */
function* addressesIn(text: string, start: number): Generator<Address> {
  for (const { 0: word, index } of text.matchAll(/[^\s/]+/g)) {
    const next = text.charAt(index + word.length);
    // In a URL, the host comes first or after the credentials.
    const host = text.endsWith('://', index) ? [0, word.indexOf('@') + 1] : [];
    for (const match of word.matchAll(run)) {
      const behind = word.slice(match.index + match[0].length);
      const port = match[4] === undefined ? undefined : Number(match[4]);
      const isInUrl =
        host.includes(match.index) && (port !== undefined || /^(?:[/?"'\s]|$)/.test(behind || next));
      yield { text: match[0], labels: splitLabels(match, start + index, behind), port, isInUrl };
    }
  }
}

/** Returns whether `db` or `db.shop` is used as a host name in the string `value`. */
function isServiceAddress({ text, labels, port, isInUrl }: Address, forms: Forms, value: string): boolean {
  if (forms === 'pods' || labels.length > 2) return false;
  const hasPort = port !== undefined;
  if (forms === 'urls' && labels.length === 1) return isInUrl && hasPort;
  return isInUrl || hasPort || (forms === 'whole' && text === value);
}

/** Adds the names in `db` or `db.shop`. */
function serviceAddress(into: Collector, item: SeqItem, { labels: [named, space], port }: Address): void {
  if (named?.text === undefined) return;
  if (space?.text === undefined)
    return into.part(item, named.start, named.text, { ...service, host: { port } });
  const host = { service: named.text, namespace: space.text };
  into.part(item, named.start, named.text, { ...service, namespace: space.text, qualifiedBy: 'host', host });
  into.part(item, space.start, space.text, { ...namespaceReference, host });
}

function splitLabels(match: RegExpExecArray, start: number, behind: string): readonly Label[] {
  const [, variable, first = '', rest = ''] = match;
  const at = start + match.index;
  const labels: Label[] = [{ text: variable ? undefined : first, start: at }];
  let next = at + (variable ?? first).length;
  for (const text of rest.split('.').slice(1)) {
    labels.push({ text, start: next + 1 });
    next += 1 + text.length;
  }
  if (labels.every(({ text }) => text !== 'svc') && variableNamespace.test(behind)) {
    labels.push({ text: undefined, start: next }, { text: 'svc', start: next });
  }
  return labels;
}

const setName = (pod: Label | undefined): string | undefined => /^(.+)-\d+$/.exec(pod?.text ?? '')?.[1];

/** Adds the names in `db-0.db`, `db.shop.svc` or `db-0.db.shop.svc.cluster.local`. */
function dotted(into: Collector, item: SeqItem, labels: readonly Label[]): void {
  const host = parseHost(labels);
  const named = host?.named;
  if (!host || named?.text === undefined) return;
  const { pod, space } = host;
  const set = setName(pod);
  if (host.short && set === undefined && !isOwnPod(into, pod, named.text)) return;
  const condition = set === undefined ? undefined : { set, service: named.text };
  const place = space?.text === undefined ? {} : ({ namespace: space.text, qualifiedBy: 'host' } as const);
  into.part(item, named.start, named.text, { ...service, ...place, host: condition });
  if (pod && condition) {
    const meaning = { kind: 'StatefulSet', role: 'reference', ...place, host: condition } as const;
    into.part(item, pod.start, condition.set, meaning);
  }
  if (space?.text !== undefined) into.part(item, space.start, space.text, namespaceReference);
}

interface HostParts {
  readonly pod: Label | undefined;
  readonly named: Label | undefined;
  readonly space: Label | undefined;
  /** True for a short name, which omits `svc`. */
  readonly short: boolean;
}

function parseHost(labels: readonly Label[]): HostParts | undefined {
  const svc = labels.findIndex(({ text }) => text === 'svc');
  // Longer names without `svc` are external domains.
  if (svc < 0)
    return labels.length > 3
      ? undefined
      : { pod: labels[0], named: labels[1], space: labels[2], short: true };
  if (svc < 2) return undefined;
  return { pod: labels[svc - 3], named: labels[svc - 2], space: labels[svc - 1], short: false };
}

/** `$VARIABLE.name` is probably a pod's address if `name` is the Service of the StatefulSet. */
function isOwnPod({ object }: Collector, pod: Label | undefined, name: string): boolean {
  return pod?.text === undefined && setOf(object)?.serviceName?.value === name;
}

const service: Meaning = { kind: 'Service', role: 'reference' };
