import { isSameJson } from '../../base/json.ts';
import { findVariableSources, type PodReference } from '../../state/needs/references.ts';
import { fieldsOf, textOf } from '../../systems/container.ts';
import { systemFacts } from '../../systems/images.ts';
import { isPersistent } from '../../systems/mounts.ts';
import type { Risk } from '../dialog/riskTypes.ts';
import { isSet, nameKey, type SetItem, type SimulatedObject, types } from '../model/item.ts';
import { isUnchecked, type Model, volumeOf } from '../model/model.ts';
import { claimTemplatesOf } from '../model/sets.ts';
import { claimsUsedBy } from './external/ownership.ts';
import { nextStorage } from './localDataRisks.ts';
import type { SimulatedChange } from './prediction.ts';

// Passwords that a system reads only at its first start, and that meet existing data.

interface Variable {
  readonly name: string;
  readonly container: string;
  /** The title of the container's system. */
  readonly title: string;
}

interface Password {
  /** Undefined if the pod template spells out the value. */
  readonly source?: PodReference | undefined;
  /** Undefined if the source isn't part of the change, so that it wasn't read. */
  readonly value?: string;
}

interface IgnoredPassword extends Pick<Password, 'source'> {
  readonly set: SetItem;
  readonly title: string;
  /** False if the earlier password is unknown, so that it may be the same. */
  readonly isChanged: boolean;
}

export function* firstPasswords(change: SimulatedChange): Iterable<Risk> {
  for (const { set, title, source, isChanged } of findIgnoredPasswords(change)) {
    const { kind, name } = source ?? set;
    yield { code: 'first-password', title, kind, name, isChanged };
  }
}

export function* findIgnoredPasswords({ model, steps }: SimulatedChange): Iterable<IgnoredPassword> {
  if (!steps.some(({ type }) => type === 'apply' || type === 'editSet')) return;
  // A re-created set has a new UID.
  const oldSets = new Map([...model.state.items.values()].filter(isSet).map((set) => [nameKey(set), set]));
  for (const set of model.sets) {
    const oldSet = oldSets.get(nameKey(set));
    for (const variable of firstStartVariables(set)) {
      const password = findNewPassword(model, set, oldSet, variable);
      if (password && hasData(model, set, oldSet, variable)) yield password;
    }
  }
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
  const findObject = ({ kind, name }: PodReference) => model.named(types[kind], set.namespace, name);
  const after = readPassword(set, variable, findObject);
  if (!after) return undefined;
  const before = readPassword(oldSet ?? set, variable, (source) => {
    const object = findObject(source);
    return object && model.original(object);
  });
  if (oldSet && isSameJson(before, after)) return undefined;
  const password = { set, title: variable.title, source: after.source };
  // A password in the template of a deleted set is gone with it.
  const oldValue = oldSet || after.source ? before?.value : undefined;
  if (!oldValue || after.value === undefined) return { ...password, isChanged: false };
  return oldValue === after.value ? undefined : { ...password, isChanged: true };
}

/** Returns undefined if the container doesn't have the variable, as far as the objects were read. */
function readPassword(
  { raw }: SetItem,
  variable: Variable,
  findObject: (source: PodReference) => SimulatedObject | undefined,
): Password | undefined {
  const { containers = [], volumes } = raw.spec?.template?.spec ?? {};
  const container = containers.find(({ name }) => name === variable.container) ?? {};
  const item = container.env?.findLast(({ name }) => name === variable.name);
  if (item?.value) return { value: item.value };
  const sources = findVariableSources(variable.name, container, volumes);
  for (const source of sources.toReversed()) {
    const value = readKey(findObject(source), source);
    if (value !== undefined) return { source, value };
  }
  return item && { source: sources[0] };
}

function readKey(object: SimulatedObject | undefined, { kind, key = '' }: PodReference): string | undefined {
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
