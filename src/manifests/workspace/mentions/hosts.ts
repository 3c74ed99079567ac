import { anyOf, inSequence } from '../../../base/patterns.ts';
import { mapAt, seqAt, type SeqItem, stringAt } from '../../yaml/nodes.ts';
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

/** Collects host names of Services and pods in environment variables, commands and ConfigMaps. */
export function collectHosts(into: Collector): void {
  for (const { node } of into.typed('EnvVar')) {
    const entry = node.byKey.get('value');
    if (!entry) continue;
    inText(into, entry, true);
    if (hostVariable.test(stringAt(node, 'name') ?? '')) wholeText(into, entry);
  }
  for (const { node } of into.typed('Container')) {
    for (const list of ['command', 'args']) {
      for (const item of seqAt(node, list)?.items ?? []) inText(into, item, true);
    }
  }
  if (into.object.kind !== 'ConfigMap') return;
  for (const entry of mapAt(into.object.node, 'data')?.byKey.values() ?? []) {
    const isVariable = /^[A-Z\d_]+$/.test(entry.key);
    inText(into, entry, isVariable);
    if (isVariable && hostVariable.test(entry.key)) wholeText(into, entry);
  }
}

function wholeText(into: Collector, { value, alias }: SeqItem): void {
  if (value.type !== 'scalar' || !/^[a-z](?:[-a-z0-9]*[a-z0-9])?$/.test(value.text)) return;
  const start = into.text.indexOf(value.text, value.range.start);
  if (start >= 0 && start + value.text.length <= value.range.end)
    into.part({ value, alias }, start, value.text, { ...service, host: { port: undefined } });
}

/** Finds host names in a string. With `allowShort`, a single label counts in a URL or with a port. */
function inText(into: Collector, { value, alias }: SeqItem, allowShort: boolean): void {
  if (value.type !== 'scalar' || typeof value.value !== 'string') return;
  const { start, end } = value.range;
  const written = into.text.slice(start, end);
  // Blank out escapes such as `\n`, so that the `n` isn't read as part of the next word.
  const raw = value.style === 'double' ? written.replace(/\\./g, '  ') : written;
  for (const { 0: word, index } of raw.matchAll(/[^\s/]+/g)) {
    const next = raw.charAt(index + word.length);
    // In a URL, the host comes first or after the credentials.
    const host = raw.endsWith('://', index) ? [0, word.indexOf('@') + 1] : [];
    for (const match of word.matchAll(run)) {
      const behind = word.slice(match.index + match[0].length);
      const labels = splitLabels(match, start + index, behind);
      const [first] = labels;
      const bare = host.includes(match.index) && /^(?:[/?"'\s]|$)/.test(behind || next);
      const port = match[4] === undefined ? undefined : Number(match[4]);
      if (labels.length > 1) dotted(into, { value, alias }, labels);
      // `mongodb:27017`, `http://mongodb/`
      else if (allowShort && first?.text && (bare || port !== undefined))
        into.part({ value, alias }, first.start, first.text, { ...service, host: { port } });
    }
  }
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
