import * as l10n from '@vscode/l10n';
import kubernetes from '../../../snippets/kubernetes.json' with { type: 'json' };
import type { TextEdit } from '../../base/text.ts';
import { enums, valuesIn } from '../schema/enums.ts';
import { type Field, fieldsOf } from '../schema/fields.ts';
import { kinds } from '../schema/kinds.ts';
import { isRequired, objectType, placeAt, type SchemaPlace, typeText } from '../schema/places.ts';
import { findVersionLimit } from '../schema/versionLimits.ts';
import { newestVersion, type Version } from '../schema/versions.ts';
import { labelsIn } from '../workspace/workloads.ts';
import { detectEol, insertAt, lineStart, scalarText, sequencesAtKey } from '../yaml/edits.ts';
import { documentAt } from '../yaml/locate.ts';
import { mapAt, stringAt } from '../yaml/nodes.ts';
import { type Cursor, cursorAt } from './cursor.ts';
import { partsAt } from './parts.ts';
import { type Completion, type EditedObject, literal, type Sources, type SuggestedValue } from './sources.ts';
import { labelPairs, labelPlace, nodeLabels, suggestValues } from './values.ts';

export interface CompletionRequest extends Sources {
  readonly offset: number;
  /** Whether to include fields and enum values. Other YAML extensions may already offer them. */
  readonly fields: boolean;
  /** The target version of Kubernetes. Defaults to the newest supported version. */
  readonly version?: Version;
}

export async function complete(request: CompletionRequest): Promise<readonly Completion[]> {
  const {
    file: { manifest },
    version = newestVersion,
  } = request;
  const text = manifest.templated ? withoutActions(manifest.text) : manifest.text;
  const cursor = cursorAt(text, request.offset);
  if (!cursor) return [];
  const eol = detectEol(text);
  const type = objectType(manifest.templated ? undefined : cursor.apiVersion, cursor.kind);
  const parts = type ? partsAt({ cursor, type, text, version, eol }) : [];
  return manifest.templated ? parts : [...(await wordsAndObjects(cursor, request, eol)), ...parts];
}

async function wordsAndObjects(
  cursor: Cursor,
  request: CompletionRequest,
  eol: string,
): Promise<readonly Completion[]> {
  const { text } = request.file.manifest;
  if (isBegun(text, cursor) && cursor.object.length === 0 && !cursor.flow) {
    const other = request.fields && cursor.expects === 'key' ? fieldsAt(cursor, request, eol) : [];
    return [...wholeObjects(text, cursor, eol), ...other];
  }
  const only = cursor.path.length === 1 && cursor.expects === 'value' ? cursor.path[0] : undefined;
  if (only === 'kind') return kindValues(text, cursor, eol);
  if (only === 'apiVersion') return versionValues(cursor);
  return [...(await references(cursor, request)), ...(request.fields ? fieldsAt(cursor, request, eol) : [])];
}

/** Blanks the lines that have only an action of a template, such as `{{- end }}`. */
function withoutActions(text: string): string {
  return text.replace(/^[ \t]*\{\{.*/gm, ({ length }) => ' '.repeat(length));
}

function typeOf({ apiVersion, kind }: Cursor): string {
  // While the kind is unknown, offer the fields that all objects have.
  return objectType(apiVersion, kind) ?? 'Namespace';
}

function placeOf(cursor: Cursor): SchemaPlace | undefined {
  const known = objectType(cursor.apiVersion, cursor.kind) !== undefined;
  // For custom resources, only the `metadata` fields are known.
  if (!known && (cursor.kind !== undefined || cursor.path.length > 0) && cursor.path[0] !== 'metadata')
    return undefined;
  return placeAt(typeOf(cursor), cursor.path);
}

/**
 * Returns the fields and enum values to offer at the cursor. If the cursor is directly below a list item's
 * dash, that item's fields come first.
 */
function fieldsAt(cursor: Cursor, request: CompletionRequest, eol: string): readonly Completion[] {
  const own = ownFields(cursor, request, eol);
  if (!cursor.item) return own;
  const after = own.map((completion) => ({ ...completion, sort: `4${completion.sort}` }));
  return [...ownFields(cursor.item, request, eol), newItem(cursor), ...after];
}

function newItem({ range }: Cursor): Completion {
  return {
    label: '-',
    kind: 'value',
    detail: l10n.t('new item'),
    snippet: '- $0',
    range,
    sort: '3',
    again: true,
  };
}

function ownFields(cursor: Cursor, request: CompletionRequest, eol: string): readonly Completion[] {
  const place = placeOf(cursor);
  if (!place) return [];
  const begins = listBegins(cursor, place);
  if (place.holds !== 'one' && !begins) return [];
  if (!fieldsOf(place.type)) {
    const words = wordsOf(cursor, place, begins ? '- ' : '', request.version);
    return begins && words.length === 0 ? [newItem(cursor)] : words;
  }
  if (cursor.expects === 'value' || (begins && cursor.item)) return [];
  return keysOf(cursor, place.type, begins, request, eol);
}

/** Completes the keys of a map. In a list, each completion starts a new item with a dash. */
function keysOf(
  cursor: Cursor,
  type: string,
  begins: boolean,
  { file: { manifest }, version = newestVersion }: CompletionRequest,
  eol: string,
): readonly Completion[] {
  const root = documentAt(manifest, cursor.document.start)?.root;
  const layout: Layout = { eol, atKey: root ? sequencesAtKey(manifest.text, root) : false };
  const keys = begins
    ? fieldKeys({ ...cursor, keys: new Map() }, type, layout, '- ')
    : fieldKeys(cursor, type, layout);
  return keys.filter(({ label }) => !findVersionLimit(type, label, version));
}

/** Returns whether a new list item, including its dash, can be inserted here. */
function listBegins(cursor: Cursor, place: SchemaPlace): boolean {
  return cursor.expects === 'key' && place.holds === 'list' && !cursor.colon && !cursor.flow;
}

function wordsOf(
  cursor: Cursor,
  place: SchemaPlace,
  dash: string,
  version = newestVersion,
): readonly Completion[] {
  if (cursor.expects === 'key' && dash === '') return [];
  const words = place.type === 'boolean' ? ['true', 'false'] : (allowed(place, cursor, version) ?? []);
  return words.map((word, i) => ({
    ...replacing(cursor, word, dash, place.type === 'boolean'),
    kind: 'enum' as const,
    sort: `2${String(i).padStart(2, '0')}`,
  }));
}

/** Returns the valid enum values. For a template's `restartPolicy`, they depend on the workload's kind. */
function allowed(
  { owner, field }: SchemaPlace,
  { kind, path }: Cursor,
  version: Version,
): readonly string[] | undefined {
  const choice = enums[owner]?.[field.name];
  const words = choice && valuesIn(choice, version);
  if (owner !== 'PodSpec' || field.name !== 'restartPolicy' || kind === 'Pod') return words;
  const job = kind === 'Job' || kind === 'CronJob';
  return path.includes('template') ? words?.filter((word) => (word === 'Always') !== job) : words;
}

async function references(cursor: Cursor, request: CompletionRequest): Promise<readonly Completion[]> {
  const place = placeOf(cursor);
  if (!place || fieldsOf(place.type)) return [];
  const { field, owner } = place;
  const writing = writingAt(cursor, request);
  if (field.holds === 'map') return labels(cursor, place, writing, request);
  if (cursor.expects === 'key') return [];
  const context = { cursor, sources: request, writing };
  const values = await (suggestValues(`${owner}.${field.name}`, context) ??
    suggestValues(holderOf(cursor), context));
  return (values ?? []).map((value, i) => named(cursor, value, i, place.type));
}

/** If the cursor is in a `name` field, returns the parent field, such as `PersistentVolumeSpec.claimRef`. */
function holderOf(cursor: Cursor): string {
  const { path } = cursor;
  if (path.at(-1) !== 'name') return '';
  const place = placeAt(typeOf(cursor), path.slice(0, typeof path.at(-2) === 'number' ? -2 : -1));
  return place ? `${place.owner}.${place.field.name}` : '';
}

function named(cursor: Cursor, { value, from }: SuggestedValue, i: number, type: string): Completion {
  return {
    ...replacing(cursor, value, '', type === 'intOrString' && /^\d+$/.test(value)),
    kind: 'reference',
    ...(from === undefined ? {} : { detail: from }),
    sort: `1${String(i).padStart(4, '0')}`,
  };
}

function writingAt({ document, object: steps }: Cursor, { file, scope }: Sources): EditedObject {
  const found = file.manifest.documents.find(
    ({ range }) => range.start < document.end && document.start < range.end,
  );
  const node = mapAt(found?.root, ...steps);
  const object = found?.objects.find((candidate) => candidate.node === node);
  const namespace = scope.repository.namespaceOf(file.uri, stringAt(node, 'metadata', 'namespace'));
  return { object, node, namespace };
}

/** Completes a new label, or the value of an existing one. */
async function labels(
  cursor: Cursor,
  { owner, field, holds }: SchemaPlace,
  writing: EditedObject,
  request: CompletionRequest,
): Promise<readonly Completion[]> {
  const map = cursor.expects === 'key' && !cursor.colon && holds === 'map';
  const path = map ? cursor.path : cursor.path.slice(0, -1);
  const place = labelPlace(owner, field.name, path);
  if (!place || (!map && cursor.expects === 'key')) return [];
  const pairs =
    place === 'node'
      ? [...(await nodeLabels(request))].flatMap(([key, values]) =>
          (values.size === 0 ? [''] : [...values]).map((value) => ({
            key,
            value,
            from: l10n.t('node label'),
          })),
        )
      : labelPairs(place, request, writing);
  const written = labelsIn(mapAt(writing.node, ...path));
  const sorted = (i: number): string => `1${String(i).padStart(4, '0')}`;
  if (map) {
    return pairs
      .filter(({ key }) => !cursor.keys.has(key) && !written.has(key))
      .map(({ key, value, from }, i) => ({
        ...pair(cursor, key, value),
        detail: from,
        sort: sorted(i),
      }));
  }
  const own = pairs.filter(({ key, value }) => key === cursor.path.at(-1) && value !== '');
  return own.map((label, i) => named(cursor, label, i, 'string'));
}

function pair(cursor: Cursor, key: string, value: string): Omit<Completion, 'sort'> {
  const text = `${scalarText(key, cursor.flow)}: ${value === '' ? '""' : scalarText(value, cursor.flow)}`;
  const { range } = cursor;
  return {
    label: `${key}: ${value}`,
    kind: 'value',
    snippet: literal(text),
    range,
    filter: quoted(cursor, key),
  };
}

/**
 * Returns a completion that replaces the typed text, keeping or adding quotes as needed. Set `plain` for
 * non-string values, which are never quoted.
 */
function replacing(
  cursor: Cursor,
  value: string,
  dash: string,
  plain: boolean,
): Pick<Completion, 'label' | 'snippet' | 'range' | 'filter'> {
  const text = plain ? value : inQuotes(cursor, value);
  const { range, lead } = cursor;
  return { label: value, snippet: lead + dash + literal(text), range, filter: quoted(cursor, value) };
}

function inQuotes({ typed, flow }: Cursor, value: string): string {
  if (typed.startsWith('"')) return JSON.stringify(value);
  if (typed.startsWith("'")) return `'${value.replaceAll("'", "''")}'`;
  return scalarText(value, flow);
}

function quoted({ typed }: Cursor, value: string): string {
  return (/^["']/.exec(typed)?.[0] ?? '') + value;
}

const setByServer: ReadonlySet<string> = new Set(
  `creationTimestamp deletionTimestamp deletionGracePeriodSeconds generation managedFields resourceVersion selfLink uid`.split(
    ' ',
  ),
);

function isSetByServer(type: string, field: Field): boolean {
  return type === 'ObjectMeta'
    ? setByServer.has(field.name)
    : field.name === 'status' && field.type.endsWith('Status');
}

interface Layout {
  readonly eol: string;
  /** Whether a list's dashes line up with the parent key. */
  readonly atKey: boolean;
}

/** Completes fields that the current map doesn't have yet. Required fields come first. */
function fieldKeys(cursor: Cursor, type: string, layout: Layout, lead = ''): readonly Completion[] {
  const completions: Completion[] = [];
  const column = cursor.column + lead.length;
  for (const field of fieldsOf(type)?.values() ?? []) {
    if (cursor.keys.has(field.name) || isSetByServer(type, field)) continue;
    const required = isRequired(type, field);
    const text = typeText(field);
    completions.push({
      label: field.name,
      kind: 'field',
      detail: required ? l10n.t('{0}, required', text) : text,
      docs: `${type}.${field.name}`,
      snippet: lead + cursor.lead + (cursor.colon ? field.name : body(field, cursor, column, layout)),
      range: cursor.range,
      sort: `${required ? 0 : 1}${field.name}`,
      ...(cursor.colon ? {} : { again: true }),
    });
  }
  return completions;
}

/** Returns the snippet that inserts a key and places the cursor where the value goes. */
function body({ name, holds, type }: Field, cursor: Cursor, column: number, { eol, atKey }: Layout): string {
  if (holds === 'one' && !fieldsOf(type)) return `${name}: $0`;
  if (cursor.flow) return holds === 'list' ? `${name}: [$0]` : `${name}: {$0}`;
  if (holds === 'list') return `${name}:${eol}${' '.repeat(atKey ? column : column + 2)}- $0`;
  return `${name}:${eol}${' '.repeat(column + 2)}$0`;
}

/** Completes the kinds of the document's `apiVersion`. Inserts that field too, if it is missing. */
function kindValues(text: string, cursor: Cursor, eol: string): readonly Completion[] {
  const { apiVersion, range, lead } = cursor;
  const fitting = kinds.filter((known) => apiVersion === undefined || known.apiVersion === apiVersion);
  return fitting.map((known) => ({
    label: known.kind,
    kind: 'enum' as const,
    detail: known.apiVersion,
    snippet: lead + known.kind,
    range,
    sort: `0${known.kind}`,
    ...(cursor.keys.has('apiVersion') || cursor.flow
      ? {}
      : { also: [versionAbove(text, cursor, known.apiVersion, eol)] }),
  }));
}

function versionAbove(text: string, { range, column }: Cursor, apiVersion: string, eol: string): TextEdit {
  return insertAt(
    lineStart(text, range.start) + column,
    `apiVersion: ${apiVersion}${eol}${' '.repeat(column)}`,
  );
}

/** Returns the API versions of the document's kind. Without a kind, returns all API versions. */
function versionValues({ kind, range, lead }: Cursor): readonly Completion[] {
  const fitting = kinds.filter((known) => known.kind === kind);
  const versions = new Set((fitting.length > 0 ? fitting : kinds).map((known) => known.apiVersion));
  return [...versions].map((apiVersion) => ({
    label: apiVersion,
    kind: 'enum',
    snippet: lead + apiVersion,
    range,
    sort: `0${apiVersion}`,
  }));
}

interface Whole {
  readonly label: string;
  readonly description: string;
  readonly body: string;
}

/**
 * Snippets that insert a whole object. They have no prefix, because VS Code would otherwise suggest them
 * everywhere in a YAML file.
 */
const wholes: readonly Whole[] = Object.entries(kubernetes).map(([name, { description, body }]) => ({
  label: name.replace('Kubernetes ', ''),
  description,
  body: body.join('\n'),
}));

/** Matches the first word of a new object: `kind: Stat`, `Stat` or `k8s-stat`. */
const begun = /^(kind:[ \t]*)?((?:[A-Za-z][\w-]*)?)$/;

/** Returns whether the document is empty or contains only the first word of an object. */
function isBegun(text: string, { document }: Pick<Cursor, 'document'>): boolean {
  return begun.test(contentOf(text, document).trimEnd());
}

function contentOf(text: string, { start, end }: Cursor['document']): string {
  return text
    .slice(start, end)
    .replace(/^\uFEFF?(?:---[^\r\n]*)?/, '')
    .replace(/^[ \t]*#[^\r\n]*$/gm, '')
    .trimStart();
}

/** Returns one completion for each snippet. A completion replaces the typed text with a whole object. */
function wholeObjects(text: string, cursor: Cursor, eol: string): readonly Completion[] {
  const [, prefix = '', word = ''] = begun.exec(contentOf(text, cursor.document).trimEnd()) ?? [];
  const start = cursor.range.start - (cursor.expects === 'value' ? lineBefore(text, cursor.range.start) : 0);
  const range = {
    start,
    end: Math.max(cursor.range.end, cursor.range.start + (cursor.typed === '' ? 0 : word.length)),
  };
  return wholes.map(({ label, description, body }) => ({
    label,
    kind: 'object' as const,
    detail: description,
    snippet: body.replaceAll('\n', eol),
    range,
    // VS Code ranks a match at the start higher.
    filter: `${prefix}${word.startsWith('k') ? '' : `${label} `}k8s-${label.toLowerCase().replace(' ', '-')}`,
    sort: `0${label}`,
  }));
}

function lineBefore(text: string, offset: number): number {
  return offset - (Math.max(text.lastIndexOf('\n', offset - 1), text.lastIndexOf('\r', offset - 1)) + 1);
}
