import { isSameJson } from '../../../base/json.ts';
import { findNames } from '../../../state/needs/references.ts';
import { type KeySource, readVariable } from '../../../state/needs/variables.ts';
import { fieldsOf, isBitnami, textOf } from '../../../systems/container.ts';
import type { LastingSetting } from '../../../systems/definition.ts';
import type { SystemFacts } from '../../../systems/images.ts';
import { readOption } from '../../../systems/lastingOptions.ts';
import type { ContainerStorage } from '../../../systems/podStorage.ts';
import { type SetItem, type SimulatedObject, types } from '../../model/item.ts';
import type { Future } from '../../simulation/future.ts';
import type { PodSpec } from './handovers.ts';

// The settings that the data of a system remembers, before and after a change.

export interface SettingDifference {
  readonly type: 'setting';
  readonly facts: SystemFacts;
  readonly name: string;
  readonly isReadOnce: boolean;
  /** False if one of the values couldn't be read, so that they may be the same. */
  readonly isChanged: boolean;
  readonly isTurnedOn: boolean;
  readonly source: KeySource | undefined;
}

interface Side {
  readonly spec: PodSpec;
  readonly container: ContainerStorage;
}

/** One server, before and after a change. */
export interface Sides {
  readonly facts: SystemFacts;
  readonly before: Side;
  readonly after: Side;
}

export interface Value {
  /** May still have references to the keys that weren't read. */
  readonly text: string | undefined;
  /** The keys that it is made of. A value is undefined if its object wasn't read. */
  readonly keys: readonly { readonly source: KeySource; readonly value: string | undefined }[];
}

export type FindObject = (source: Pick<KeySource, 'kind' | 'name'>) => SimulatedObject | undefined;

/** Returns how to find a set's Secrets and ConfigMaps before and after a change. */
export function objectFinders(
  { model }: Future,
  { namespace }: SetItem,
): Record<'before' | 'after', FindObject> {
  const after: FindObject = ({ kind, name }) => model.named(types[kind], namespace, name);
  const before: FindObject = (source) => {
    const object = after(source);
    return object && model.original(object);
  };
  return { before, after };
}

export function compareSettings(
  { forecast, set }: { readonly forecast: Future; readonly set: SetItem },
  { facts, before, after }: Sides,
): readonly SettingDifference[] {
  const find = objectFinders(forecast, set);
  const unreadBefore = unreadConfigMaps(before, find.before);
  const unreadAfter = unreadConfigMaps(after, find.after);
  // An option can be in a ConfigMap that only one side has, and that couldn't be read.
  const isBeforeComplete = unreadBefore.every((name) => unreadAfter.includes(name));
  const isAfterComplete = unreadAfter.every((name) => unreadBefore.includes(name));
  return (facts.data?.lastingSettings ?? []).flatMap((setting) => {
    const old = readSetting(setting, before, find.before, isBeforeComplete);
    const next = readSetting(setting, after, find.after, isAfterComplete);
    return compareReadings(facts, setting, old, next);
  });
}

/** Returns the lasting settings of a server that can be read, by their first name, for a backup. */
export function readLastingValues(facts: SystemFacts, side: Side, find: FindObject): Record<string, string> {
  const isComplete = unreadConfigMaps(side, find).length === 0;
  const entries = (facts.data?.lastingSettings ?? []).flatMap((setting) => {
    const { text } = readSetting(setting, side, find, isComplete);
    return text === undefined ? [] : [[setting.names[0] ?? '', text] as const];
  });
  return Object.fromEntries(entries);
}

/** Like {@link compareSettings}, with the result of {@link readLastingValues} as the earlier side. */
export function compareWithValues(
  facts: SystemFacts,
  values: Readonly<Record<string, string>>,
  side: Side,
  find: FindObject,
): readonly SettingDifference[] {
  const isComplete = unreadConfigMaps(side, find).length === 0;
  return (facts.data?.lastingSettings ?? []).flatMap((setting) => {
    const text = values[setting.names[0] ?? ''];
    return compareReadings(
      facts,
      setting,
      { text, value: { text, keys: [] } },
      readSetting(setting, side, find, isComplete),
    );
  });
}

function compareReadings(
  facts: SystemFacts,
  setting: LastingSetting,
  old: Reading,
  next: Reading,
): readonly SettingDifference[] {
  if (isHarmless(setting, old, next)) return [];
  const [first = ''] = setting.names;
  return [
    {
      type: 'setting',
      facts,
      name: isOption(first) ? first.slice(2) : (next.name ?? old.name ?? first),
      isReadOnce: setting.isReadOnce ?? false,
      isChanged: old.text !== undefined && next.text !== undefined,
      isTurnedOn: next.text?.endsWith('yes') === true && old.text !== 'yes',
      source: next.value?.keys.at(-1)?.source,
    },
  ];
}

interface Reading {
  /** The name under which the setting was found. Both are absent if it has its default. */
  readonly name?: string;
  readonly value?: Value;
  /** Empty if it has neither a value nor a default, and undefined if it is unknown. */
  readonly text: string | undefined;
}

function isHarmless({ isReadOnce }: LastingSetting, old: Reading, next: Reading): boolean {
  if (isSameJson(old.value, next.value) || (old.text !== undefined && old.text === next.text)) return true;
  return next.text === '' || (!isReadOnce && old.text === '');
}

const isOption = (name: string): boolean => name.startsWith('--');

function normalized(text: string | undefined): string | undefined {
  return text?.replace(/^(?:yes|true)$/i, 'yes').replace(/^(?:no|false)$/i, 'no');
}

/** An object of which only the metadata was read has no kind. */
function unreadConfigMaps({ spec }: Side, find: FindObject): readonly string[] {
  return findNames('ConfigMap', spec).filter(
    (name) => find({ kind: 'ConfigMap', name })?.raw.kind === undefined,
  );
}

function readSetting(
  { names, bitnamiNames = [], isReadOnce, byDefault }: LastingSetting,
  { spec, container }: Side,
  find: FindObject,
  isComplete: boolean,
): Reading {
  for (const name of isBitnami(container.start) ? [...names, ...bitnamiNames] : names) {
    const text = isOption(name) ? readOption(name, container.start, container.files) : undefined;
    const value = text === undefined ? readValue(name, spec, container.name, find) : { text, keys: [] };
    if (value) return { name, value, text: normalized(knownText(value)) };
  }
  const { envFrom = [] } = spec.containers?.find(({ name }) => name === container.name) ?? {};
  const isUnread = (name = ''): boolean => find({ kind: 'Secret', name })?.raw.kind === undefined;
  const mayBeImported = isReadOnce && envFrom.some(({ secretRef }) => secretRef && isUnread(secretRef.name));
  return { text: isComplete && !mayBeImported ? (byDefault?.(container.start) ?? '') : undefined };
}

export function knownText({ text, keys }: Value): string | undefined {
  return keys.every(({ value }) => value !== undefined) ? text : undefined;
}

/** Returns undefined if the container doesn't have the variable, as far as the objects were read. */
export function readValue(
  variable: string,
  { containers = [], volumes }: PodSpec,
  containerName: string,
  findObject: FindObject,
): Value | undefined {
  const container = containers.find(({ name }) => name === containerName) ?? {};
  const keys: Value['keys'][number][] = [];
  const readKey = (source: KeySource): string | undefined => {
    const value = valueIn(findObject(source), source);
    if (value !== undefined || source.isNamed) keys.push({ source, value });
    return value;
  };
  const text = readVariable(variable, { container, volumes, readKey });
  return text || keys.length > 0 ? { text, keys } : undefined;
}

function valueIn(object: SimulatedObject | undefined, { kind, key }: KeySource): string | undefined {
  // Only a dry run moves `stringData` to `data`.
  const plainText = textOf(fieldsOf(object?.raw['stringData'])[key]);
  if (plainText !== undefined) return plainText;
  const text = textOf(fieldsOf(object?.raw['data'])[key]);
  return text && kind === 'Secret' ? Buffer.from(text, 'base64').toString() : text;
}
