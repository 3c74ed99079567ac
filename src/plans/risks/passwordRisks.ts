import { isSameJson } from '../../base/json.ts';
import { findGeneratedSecret } from '../../state/needs/references.ts';
import { type KeySource, readVariable } from '../../state/needs/variables.ts';
import { fieldsOf, textOf } from '../../systems/container.ts';
import { systemFacts } from '../../systems/images.ts';
import { isPersistent } from '../../systems/mounts.ts';
import type { Risk } from '../dialog/riskTypes.ts';
import { isSet, nameKey, type SetItem, type SimulatedObject, types } from '../model/item.ts';
import { isUnchecked, type Model, volumeOf } from '../model/model.ts';
import { claimTemplatesOf } from '../model/sets.ts';
import type { Future } from '../simulation/future.ts';
import { claimsUsedBy } from './external/ownership.ts';
import { nextStorage } from './localDataRisks.ts';

// Passwords that a system reads only at its first start, and that meet existing data.

interface Variable {
  readonly name: string;
  readonly container: string;
  /** The title of the container's system. */
  readonly title: string;
}

interface Password {
  /** May still have references to the keys that weren't read. */
  readonly text: string | undefined;
  /** The keys that it is made of. A value is undefined if its object isn't part of the change. */
  readonly keys: readonly { readonly source: KeySource; readonly value: string | undefined }[];
}

interface IgnoredPassword {
  /** Undefined if the pod template spells out the value. */
  readonly source: KeySource | undefined;
  readonly set: SetItem;
  readonly title: string;
  /** False if the earlier password is unknown, so that it may be the same. */
  readonly isChanged: boolean;
}

export function* firstPasswords(change: Future): Iterable<Risk> {
  for (const { set, title, source, isChanged } of findIgnoredPasswords(change)) {
    const { kind, name } = source ?? set;
    yield { code: 'first-password', title, kind, name, isChanged };
  }
}

export function* findIgnoredPasswords({ model, steps }: Future): Iterable<IgnoredPassword> {
  if (!steps.some(({ type }) => type === 'apply' || type === 'editSet')) return;
  // A re-created set has a new UID.
  const oldSets = new Map([...model.state.items.values()].filter(isSet).map((set) => [nameKey(set), set]));
  for (const set of model.sets) {
    const oldSet = oldSets.get(nameKey(set));
    for (const variable of firstStartVariables(set)) {
      const password = findNewPassword(model, set, oldSet, variable);
      if (!password || isSettled(password, steps, oldSet)) continue;
      if (hasData(model, set, oldSet, variable)) yield password;
    }
  }
}

/** A generated Secret needs no reminder if it has stayed with the claims. A new one has a risk of its own. */
function isSettled(
  { set, source }: IgnoredPassword,
  steps: Future['steps'],
  oldSet: SetItem | undefined,
): boolean {
  if (source?.kind !== 'Secret' || source.name !== findGeneratedSecret(set.raw)?.name) return false;
  const key = nameKey({ ...types.Secret, namespace: set.namespace, name: source.name });
  const write = steps.find(({ object }) => nameKey(object) === key);
  if (!write) return oldSet === undefined;
  const hasClaims = claimTemplatesOf(set).length > 0;
  return write.type === 'generateSecret' && write.generatedKeys.includes(source.key) && hasClaims;
}

/** Returns the keys of a Secret that a set's servers read only at their first start. */
export function firstStartKeys(set: SetItem, secretName: string): readonly string[] {
  return firstStartVariables(set)
    .flatMap((variable) => readPassword(set, variable, () => undefined)?.keys ?? [])
    .filter(({ source }) => source.kind === 'Secret' && source.name === secretName)
    .map(({ source }) => source.key);
}

function firstStartVariables({ raw }: SetItem): readonly Variable[] {
  return (raw.spec?.template?.spec?.containers ?? []).flatMap(({ name: container = '', image = '' }) => {
    const facts = systemFacts(image);
    if (!facts?.keepsFirstPassword) return [];
    const { password = [], 'root-password': rootPassword = [] } = facts.login ?? {};
    return [...password, ...rootPassword].map((name) => ({ name, container, title: facts.title }));
  });
}

function findNewPassword(
  model: Model,
  set: SetItem,
  oldSet: SetItem | undefined,
  variable: Variable,
): IgnoredPassword | undefined {
  const findObject = ({ kind, name }: KeySource) => model.named(types[kind], set.namespace, name);
  const after = readPassword(set, variable, findObject);
  if (!after) return undefined;
  const before = readPassword(oldSet ?? set, variable, (source) => {
    const object = findObject(source);
    return object && model.original(object);
  });
  if (oldSet && isSameJson(before, after)) return undefined;
  const changedKey = after.keys.find((key) => !before?.keys.some((oldKey) => isSameJson(key, oldKey)));
  const password = { set, title: variable.title, source: (changedKey ?? after.keys.at(-1))?.source };
  // A password in the template of a deleted set is gone with it.
  const oldValue = before && (oldSet || password.source) ? knownValue(before) : undefined;
  const newValue = knownValue(after);
  if (!oldValue || newValue === undefined) return { ...password, isChanged: false };
  return oldValue === newValue ? undefined : { ...password, isChanged: true };
}

function knownValue({ text, keys }: Password): string | undefined {
  return keys.every(({ value }) => value !== undefined) ? text : undefined;
}

/** Returns undefined if the container doesn't have the variable, as far as the objects were read. */
function readPassword(
  { raw }: SetItem,
  variable: Variable,
  findObject: (source: KeySource) => SimulatedObject | undefined,
): Password | undefined {
  const { containers = [], volumes } = raw.spec?.template?.spec ?? {};
  const container = containers.find(({ name }) => name === variable.container) ?? {};
  const keys: Password['keys'][number][] = [];
  const readKey = (source: KeySource): string | undefined => {
    const value = valueIn(findObject(source), source);
    if (value !== undefined || source.isNamed) keys.push({ source, value });
    return value;
  };
  const text = readVariable(variable.name, { container, volumes, readKey });
  return text || keys.length > 0 ? { text, keys } : undefined;
}

function valueIn(object: SimulatedObject | undefined, { kind, key }: KeySource): string | undefined {
  // Only a dry run moves `stringData` to `data`.
  const plainText = textOf(fieldsOf(object?.raw['stringData'])[key]);
  if (plainText !== undefined) return plainText;
  const text = textOf(fieldsOf(object?.raw['data'])[key]);
  return text && kind === 'Secret' ? Buffer.from(text, 'base64').toString() : text;
}

/** Returns whether the server's data directory may be on a volume that is older than the change. */
function hasData(model: Model, set: SetItem, oldSet: SetItem | undefined, { container }: Variable): boolean {
  const pod = { name: `${set.name}-0`, namespace: set.namespace };
  const containers = nextStorage(model, pod, set.raw.spec?.template?.spec, claimTemplatesOf(set));
  const data = containers.find(({ name }) => name === container)?.data;
  if (!data || !(isPersistent(data) || data.certainty === 'doubtful')) return false;
  if (
    (isPersistent(data) && data.storage !== 'claim') ||
    isUnchecked(model.state, types.Claim, set.namespace)
  )
    return oldSet !== undefined;
  return claimsUsedBy(model.state, set).some((claim) => volumeOf(model.find(claim)));
}
