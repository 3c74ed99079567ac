import * as l10n from '@vscode/l10n';
import { isMap } from '../../base/json.ts';
import { listText } from '../../base/listText.ts';
import { isCredentialName, maskCredentials } from '../../base/mask.ts';
import { compareNames, parsePodName } from '../../domain/names.ts';
import type { Permission } from '../../kube/api/types.ts';
import type { Change } from './diff.ts';
import type { ObjectRef } from './refs.ts';

const MAX_CHANGES = 4;
const MAX_SHORT_CHANGES = 2;
const MAX_IMPORTANT_CHANGES = 4;
const MAX_NAMES = 8;

/** The field of a node that cordons it. */
export const UNSCHEDULABLE = 'spec.unschedulable';

/** A change, as users may see it. An empty value means that the field isn't set. */
export interface FieldChange {
  readonly path: string;
  readonly from?: string;
  readonly to?: string;
  readonly isReordered?: true;
}

/** Variables, headers and annotations can hold a credential under any name. */
const FREE_TEXT = /\]\.value$|\.annotations\./;
const MAX_VALUE_LENGTH = 60;
const MAX_IMAGE_LENGTH = 200;

/** Omits long values and possible credentials, because plans also go to language models and pipelines. */
export function describeChanges(changes: readonly Change[], kind: string): readonly FieldChange[] {
  return changes.map((change) => {
    const keys = change.path.map((key) => (typeof key === 'string' ? `.${key}` : `[${key.name}]`));
    const path = keys.join('').slice(1);
    if (change.type === 'order') return { path, isReordered: true };
    if (change.after === undefined) return { path, to: '' };
    const [from, to] = [valueText(path, change.before), valueText(path, change.after)];
    const withoutValues = change.before === undefined ? { path, from: '' } : { path };
    if (from === undefined || to === undefined || kind === 'Secret' || FREE_TEXT.test(path))
      return withoutValues;
    return hasCredential(path, from) || hasCredential(path, to) ? withoutValues : { path, from, to };
  });
}

/** A login before a host, or a long word with a digit. Under an unknown name, either can be a credential. */
const MAY_BE_KEY = /\/[^\s/@]+@|(?=[A-Za-z+]{0,19}\d)[A-Za-z\d+]{20}/;

/** For the user's eyes only: also has the values of variables, unless they look like credentials. */
export function describeForUser(changes: readonly Change[], kind: string): readonly FieldChange[] {
  return describeChanges(changes, kind).map((described, i) => {
    const [change, name] = [changes[i], /\.env\[([^[\]]+)\]\.value$/.exec(described.path)?.[1]];
    if (name === undefined || isCredentialName(name) || !change || change.type === 'order') return described;
    const [from, to] = [scalarText(change.before), scalarText(change.after)];
    if (from === undefined || to === undefined) return described;
    const isHidden = [from, to].some((value) => hasCredential(name, value) || MAY_BE_KEY.test(value));
    return isHidden ? described : { ...described, from, to };
  });
}

function hasCredential(path: string, value: string): boolean {
  return [value, `${path}=${value}`].some((text) => maskCredentials(text) !== text);
}

/** Like {@link scalarText}, but also formats long image names, and requests and limits as a whole. */
function valueText(path: string, value: unknown): string | undefined {
  if (path.endsWith('.image') && typeof value === 'string')
    return scalarText(value.replace(/(?<=@sha256:\w{8})\w+$/, '…'), MAX_IMAGE_LENGTH);
  if (!/\.resources(?:\.(?:limits|requests))?$/.test(path) || !isMap(value)) return scalarText(value);
  const amounts = Object.entries(value).map(([key, one]) => [key, valueText(`${path}.${key}`, one)]);
  if (amounts.some(([, text]) => text === undefined)) return undefined;
  return `{${amounts.map((pair) => pair.join(': ')).join(', ')}}`;
}

/** Formats a short scalar value. Returns undefined for objects, lists and strings of several lines. */
function scalarText(value: unknown, maxLength = MAX_VALUE_LENGTH): string | undefined {
  if (value === undefined || value === null) return '';
  if (value === '') return '""';
  if (typeof value !== 'string' && typeof value !== 'number' && typeof value !== 'boolean') return undefined;
  const text = String(value);
  return text.length > maxLength || text.includes('\n') ? undefined : text;
}

/** The fields that matter most, in the order in which they are listed. Policies can delete data. */
const IMPORTANT_FIELDS = [
  /(?:Policy\.when\w+|ReclaimPolicy)$/,
  /\.(?:replicas|containers\[[^\]]+\]\.image|partition|storage|storageClassName)$/,
  /\.containers\[[^\]]+\]\.resources\b/,
];
const FIELD_ORDER = [...IMPORTANT_FIELDS, /\.image$/, /^/];

/** Returns a lower number for a field that matters more. */
export const rankOf = ({ path }: FieldChange): number =>
  FIELD_ORDER.findIndex((pattern) => pattern.test(path));

/** Describes up to `most` changes on one line, such as `replicas 5 → 2; main: image db:1 → db:2`. */
export function changeText(changes: readonly FieldChange[], most = MAX_CHANGES): string {
  return fieldTexts(changes, most, pathName).join('; ');
}

/** Like {@link changeText}, but each part can stand by itself. */
export function changeParts(changes: readonly FieldChange[], most = MAX_CHANGES): readonly string[] {
  const bare = new Set(changes.map(({ path }) => pathName(path)));
  return fieldTexts(changes, most, pathName).map((text) =>
    bare.has(text) ? l10n.t('{0} changed', text) : text,
  );
}

/** Like {@link changeText}, but without paths, such as `image db:1 → db:2; variable MODE`. */
export function shortChangeText(changes: readonly FieldChange[]): string {
  const all = shortChanges(changes).map(withShortImages);
  const important = all.filter((change) => rankOf(change) < IMPORTANT_FIELDS.length).length;
  const most = important > 0 ? Math.min(important, MAX_IMPORTANT_CHANGES) : MAX_SHORT_CHANGES;
  // Naming one more field takes no more room than counting it.
  return fieldTexts(all, all.length === most + 1 ? all.length : most, fieldName).join('; ');
}

/** Leaves out the registry and path that both images have, and digests if the tags differ. */
function withShortImages(change: FieldChange): FieldChange {
  const { path, from, to } = change;
  if (!path.endsWith('.image') || !from || !to) return change;
  const prefix = from.slice(0, from.lastIndexOf('/') + 1);
  const start = to.startsWith(prefix) ? prefix.length : 0;
  const [before, after] = [from.slice(start), to.slice(start)];
  const [oldTag = '', newTag = ''] = [before, after].map((image) => image.replace(/@.*/, ''));
  return oldTag === newTag ? { path, from: before, to: after } : { path, from: oldTag, to: newTag };
}

/**
 * A variable is one change, even if `valueFrom` replaces its `value`. So is the same new value in several
 * containers.
 */
function shortChanges(changes: readonly FieldChange[]): readonly FieldChange[] {
  const whole = changes.map((change): FieldChange => {
    const variable = /^.*\.env\[[^\]]+\](?=\.)/.exec(change.path)?.[0];
    return variable ? { path: variable } : change;
  });
  const keyOf = ({ path, ...values }: FieldChange): string =>
    JSON.stringify([path.replace(/\.(?:containers|initContainers)\[[^\]]+\]\./, '.'), values]);
  return [...Map.groupBy(byRank(whole), keyOf).values()].flatMap(([first]) => first ?? []);
}

function byRank(changes: readonly FieldChange[]): readonly FieldChange[] {
  return changes.toSorted((a, b) => rankOf(a) - rankOf(b));
}

function moreFieldsText(count: number): string {
  return count === 1 ? l10n.t('1 more field') : l10n.t('{0} more fields', count);
}

function fieldTexts(
  changes: readonly FieldChange[],
  most: number,
  nameOf: (path: string) => string,
): string[] {
  const parts = byRank(changes)
    .slice(0, most)
    .map((change) => fieldText(change, nameOf(change.path)));
  if (changes.length > most) parts.push(moreFieldsText(changes.length - most));
  return parts;
}

function pathName(path: string): string {
  return path
    .replace(/^spec\.template\.(spec|metadata)\./, '')
    .replace(/^(spec|metadata)\./, '')
    .replace(/^(?:updateStrategy\.rollingUpdate|persistentVolumeClaimRetentionPolicy)\./, '')
    .replace(/^(?:containers|ephemeralContainers)\[([^\]]+)\]\./, '$1: ')
    .replace(/\.spec\.resources\.requests\.storage$/, '');
}

function fieldName(path: string): string {
  const [, key] = /^(?:data|binaryData)\.(.+)/.exec(path) ?? [];
  const [, variable] = /\.env\[([^[\]]+)\]/.exec(path) ?? [];
  const [, type, resource = ''] = /\.resources\.(limits|requests)(?:\.(.+))?$/s.exec(path) ?? [];
  if (path.startsWith('spec.ephemeralContainers[')) return l10n.t('debug container');
  if (key) return l10n.t('key {0}', key);
  if (/\.initContainers\[[^\]]+\]\.image$/.test(path)) return l10n.t("an init container's image");
  if (variable) return l10n.t('variable {0}', variable);
  if (resource === 'storage') return l10n.t('size');
  if (type && !resource) return type === 'limits' ? l10n.t('resource limits') : l10n.t('resource requests');
  if (type) return type === 'limits' ? l10n.t('{0} limit', resource) : l10n.t('{0} request', resource);
  // What follows the container or claim template.
  return pathName(path).replace(/^[^\s:]+: |^volumeClaimTemplates\[[^\]]+\]\.spec\./, '');
}

function fieldText({ path, from, to, isReordered }: FieldChange, name: string): string {
  if (path === UNSCHEDULABLE) return to === 'true' ? l10n.t('cordoned') : l10n.t('uncordoned');
  if (isReordered) return l10n.t('{0} reordered', name);
  if (to === '') return l10n.t('{0} removed', name);
  if (from === '' && to === undefined) return l10n.t('{0} added', name);
  if (from === undefined || to === undefined) return name;
  return from === '' ? l10n.t('{0} {1} added', name, to) : l10n.t('{0} {1} → {2}', name, from, to);
}

/** Lists up to `most` names or ranges, such as `db-0 to db-9`, and counts the rest. */
export function namesText(names: readonly string[], most = MAX_NAMES, shortestRange = 4): string {
  const runs: string[][] = [];
  for (const name of names.toSorted(compareNames)) {
    const run = runs.at(-1);
    const last = parsePodName(run?.at(-1) ?? '');
    const next = parsePodName(name);
    if (run && last && next?.parent === last.parent && next.ordinal === last.ordinal + 1) run.push(name);
    else runs.push([name]);
  }
  const parts = runs.flatMap((run) => (run.length < shortestRange ? run.map((name) => [name]) : [run]));
  const rangeText = ([first = '', ...rest]: readonly string[]): string =>
    rest.length > 0 ? l10n.t('{0} to {1}', first, rest.at(-1) ?? '') : first;
  return listText(parts.slice(0, most).map(rangeText), parts.slice(most).flat().length);
}

/** Like {@link namesText}. Adds the namespaces if there are several. */
export function objectsText(
  objects: readonly Pick<ObjectRef, 'namespace' | 'name'>[],
  most?: number,
  isMixed = objects.some(({ namespace }) => namespace !== objects[0]?.namespace),
): string {
  const names = objects.map((object) => (isMixed ? qualifiedName(object) : object.name));
  return namesText(names, most);
}

export function qualifiedName({ namespace, name }: Pick<ObjectRef, 'namespace' | 'name'>): string {
  return namespace ? `${namespace}/${name}` : name;
}

export function objectLabel(object: Pick<ObjectRef, 'kind' | 'namespace' | 'name'>): string {
  return `${object.kind} ${qualifiedName(object)}`;
}

export function permissionText({ verb, resource, subresource, namespace }: Permission): string {
  const what = subresource === undefined ? resource : `${resource}/${subresource}`;
  return namespace === undefined
    ? `${verb} ${what}`
    : l10n.t('{0} {1} in namespace {2}', verb, what, namespace);
}
