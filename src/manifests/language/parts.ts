import parts from '../../../snippets/parts.json' with { type: 'json' };
import type { TextRange } from '../../base/text.ts';
import { fieldsOf } from '../schema/fields.ts';
import { placeAt, type SchemaPlace } from '../schema/places.ts';
import { findVersionLimit } from '../schema/versionLimits.ts';
import type { Version } from '../schema/versions.ts';
import { labelsIn } from '../workspace/workloads.ts';
import { lineEnd, lineStart, nextLine, scalarText } from '../yaml/edits.ts';
import { mapAt, type MapNode, mapsAt, type Path, scalarAt, stringAt } from '../yaml/nodes.ts';
import { type ManifestDocument, parse } from '../yaml/parse.ts';
import type { Cursor } from './cursor.ts';
import { parseLines } from './lines.ts';
import { type Completion, literal } from './sources.ts';

/** A snippet for a part of an object. Its body can use the variables of {@link variablesAt}. */
interface Part {
  readonly prefix: string;
  readonly description: string;
  /** The type that has the fields of the body, or that has `field`. */
  readonly in: string;
  /** The field whose content the body is. The part adds to it, or else writes it. */
  readonly field?: string;
  readonly body: readonly string[];
}

export interface PartRequest {
  readonly cursor: Cursor;
  /** The type of the object, such as `StatefulSet`. */
  readonly type: string;
  /** The whole file. */
  readonly text: string;
  readonly version: Version;
  readonly eol: string;
}

/** Returns the parts that are valid at the cursor, without the keys that are already there. */
export function partsAt(request: PartRequest): readonly Completion[] {
  const { cursor, type, text, eol } = request;
  const place = placeAt(type, cursor.path);
  if (!place || cursor.flow || cursor.colon || cursor.expects === 'value') return [];
  const fitting = Object.entries<Part>(parts)
    .map(([name, part]) => ({ ...part, name, lines: linesAt(part, place, request) }))
    .filter(({ lines }) => lines.length > 0);
  if (fitting.length === 0) return [];

  const { document, range } = cursor;
  const parseWith = ({ start, end }: TextRange, replacement: string): ManifestDocument | undefined =>
    parse(text.slice(document.start, start) + replacement + text.slice(end, document.end)).documents[0];
  const rest = parseWith({ start: lineStart(text, range.start), end: lineEnd(text, range.end) }, '');
  const variables = variablesAt(cursor.path, mapAt(rest?.root, ...cursor.object));
  const dash = dashWidth(cursor);
  const margin = eol + ' '.repeat(cursor.column - dash);
  const completions = fitting.map(({ prefix, name, description, lines }): Completion => {
    const body = lines.flatMap((line) => withVariables(line, variables)).join(margin);
    const snippet = cursor.lead + body.slice(dash);
    return {
      label: prefix,
      kind: 'part',
      detail: `${name}: ${description}`,
      snippet,
      range,
      sort: `9${prefix}`,
    };
  });
  // The line may be indented differently from its neighbors.
  return completions.filter(({ snippet }) => rest?.error !== undefined || !parseWith(range, snippet)?.error);
}

/** Returns what a part writes at a place. That is nothing if it doesn't fit. */
function linesAt(part: Part, place: SchemaPlace, request: PartRequest): readonly string[] {
  const { cursor, version } = request;
  const { field, body } = part;
  const isInField = place.owner === part.in && place.field.name === field;
  const isAtItem = cursor.expects === 'item';
  const startsItem = isAtItem || place.holds === 'list';
  if (isInField && place.field.holds === 'list') return startsItem && !splitsItem(request) ? body : [];
  if (isAtItem || place.holds !== 'one' || (!isInField && place.type !== part.in)) return [];
  // Of the init containers, only sidecars can have probes.
  if (place.field.name === 'initContainers' && cursor.keys.get('restartPolicy') !== 'Always') return [];
  const lines = isInField || field === undefined ? body : [`${field}:`, ...body.map((line) => `  ${line}`)];
  const isFree = (key: string): boolean =>
    !cursor.keys.has(key) &&
    fieldsOf(place.type)?.has(key) === true &&
    !findVersionLimit(place.type, key, version);
  return entriesOf(lines).flatMap((entry) => (isFree(entry.key) ? entry.lines : []));
}

/** Returns whether a new item would take over the next line from the item above. */
function splitsItem({ cursor, text }: PartRequest): boolean {
  const below = parseLines(text, { start: nextLine(text, cursor.range.end), end: cursor.document.end });
  return (below.find(({ indent }) => indent >= 0)?.indent ?? 0) > cursor.column - dashWidth(cursor);
}

/** After a dash, the cursor's column is that of the item's keys. */
function dashWidth({ expects }: Cursor): number {
  return expects === 'item' ? '- '.length : 0;
}

/** Splits the lines of a map at its keys. A comment belongs to the key below it. */
function entriesOf(lines: readonly string[]): readonly { key: string; lines: readonly string[] }[] {
  const entries = lines.join('\n').matchAll(/^(?:#.*\n)*(?:(\w+):.*(?:\n .*)*)?/gm);
  return [...entries].flatMap(([text, key]) => (key === undefined ? [] : { key, lines: text.split('\n') }));
}

/** The lines of each variable. */
type Variables = Readonly<Record<string, readonly string[]>>;

function variablesAt(path: Path, node: MapNode | undefined): Variables {
  const podPath = path.slice(0, path.lastIndexOf('spec') + 1);
  const selector = labelsIn(mapAt(node, 'spec', 'selector', 'matchLabels'));
  const labels =
    selector.size > 0 ? selector : labelsIn(mapAt(node, ...podPath.slice(0, -1), 'metadata', 'labels'));
  const pairs = [...labels].map((pair) => pair.map((text) => literal(scalarText(text, false))).join(': '));
  const volumes = [
    ...mapsAt(mapAt(node, ...podPath), 'volumes').map(({ map }) => stringAt(map, 'name')),
    ...mapsAt(mapAt(node, 'spec'), 'volumeClaimTemplates').map(({ map }) =>
      stringAt(map, 'metadata', 'name'),
    ),
  ];
  let volume = 'logs';
  for (let n = 2; volumes.includes(volume); n++) volume = `logs-${n}`;
  return {
    POD_LABELS: pairs.length > 0 ? pairs : ['app.kubernetes.io/name: ${9:my-app}'],
    CONTAINER_PORT: [literal(scalarAt(node, ...path, 'ports', 0, 'containerPort')?.text ?? '8080')],
    NEW_VOLUME: [volume],
  };
}

/** Repeats a line for each line of its variable. */
function withVariables(line: string, variables: Variables): readonly string[] {
  const [reference, name = ''] = /\$([A-Z_]+)/.exec(line) ?? [];
  if (reference === undefined) return [line];
  return (variables[name] ?? []).map((value) => line.replace(reference, () => value));
}
