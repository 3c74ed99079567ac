import * as l10n from '@vscode/l10n';
import {
  formatPath,
  mapAt,
  stepsOf,
  type ScalarNode,
  type MapEntry,
  type MapNode,
} from '../../yaml/nodes.ts';
import type { Scalar } from '../../yaml/scalars.ts';
import type { Format } from '../../schema/constraints/constraint.ts';
import { fieldsOf } from '../../schema/fields.ts';
import { asLabelKey, labelKeyFault } from '../../schema/formats/labels.ts';
import { asName, labelFault, portNameFault, subdomainFault, type Check } from '../../schema/formats/names.ts';
import { jsonNumber } from '../../schema/formats/quantity.ts';
import { given } from '../../schema/given.ts';
import { held, type Typed } from '../../schema/typed.ts';
import { removal, type Checker } from './constraints.ts';
import { changeMaybe, without, withoutItem, nearest } from '../fixes.ts';
import { problemAt, type LintProblem, type Fix } from '../rule.ts';
import { setKey } from '../../yaml/edits.ts';

export const format: Checker<Format> = function* (constraint, part, context) {
  const { text } = context.file.manifest;
  for (const field of constraint.fields) {
    yield* constraint.keys
      ? invalidKeys(constraint, part, field, text)
      : invalidValues(constraint, part, field, text);
  }
};

function* invalidValues(
  constraint: Format,
  part: Typed,
  field: string,
  manifest: string,
): Generator<LintProblem> {
  const { format: check, empty, rejectedSince } = constraint;
  for (const { node, text } of textsOf(part, field)) {
    const fault = text === '' && !empty ? undefined : check(text, part);
    if (fault === undefined) continue;
    const { parent } = node;
    const isOwn = parent?.node === part.node;
    const message = isOwn
      ? l10n.t('Invalid {0} "{1}": {2}.', field, shortened(text), fault)
      : l10n.t('Invalid value "{0}" in {1}: {2}.', shortened(text), field, fault);
    const since = rejectedSince?.(text);
    yield problemAt(node, message, {
      ...(since === undefined ? {} : { since }),
      fixes: () => {
        const fixes = changeMaybe(node, nearestValid(text, part, constraint));
        if (fixes.length > 0) return fixes;
        if (!parent || isOwn) return removal(manifest, part, field);
        return parent.node.type === 'seq'
          ? withoutItem(manifest, node)
          : [without(manifest, parent.node, String(parent.step))];
      },
    });
  }
}

function* invalidKeys(
  constraint: Format,
  part: Typed,
  field: string,
  manifest: string,
): Generator<LintProblem> {
  const map = mapAt(part.node, field);
  for (const entry of map?.byKey.values() ?? []) {
    const { key, keyRange } = entry;
    const fault = key === '' && !constraint.empty ? undefined : constraint.format(key, part);
    if (fault === undefined || !map) continue;
    yield {
      range: keyRange,
      path: formatPath([...stepsOf(map), key]),
      message: l10n.t('Invalid key "{0}" in {1}: {2}.', shortened(key), field, fault),
      fixes: () => {
        const fixes = renameKey(manifest, map, entry, nearestValid(key, part, constraint)?.toString());
        return fixes.length > 0 ? fixes : [without(manifest, map, key)];
      },
    };
  }
}

function shortened(text: string): string {
  return text.length > 80 ? `${text.slice(0, 79)}…` : text;
}

/** Returns a field's string and number values. Other rules report values of the wrong type. */
function textsOf({ type, node }: Typed, path: string): readonly { node: ScalarNode; text: string }[] {
  const [name = '', ...key] = path.split(/\.(.*)/, 2);
  const field = fieldsOf(type)?.get(name);
  const value = given(node, name, ...key);
  if (!field || !value) return [];
  const wrong = /^int\d/.test(field.type)
    ? 'string'
    : /^(?:string|intOrString)$/.test(field.type)
      ? 'number'
      : '';
  return (key.length > 0 ? [value] : held(field, value)).flatMap((item) =>
    item.type === 'scalar' &&
    (typeof item.value === 'string' || typeof item.value === 'number') &&
    typeof item.value !== wrong
      ? [{ node: item, text: jsonNumber(item.value) }]
      : [],
  );
}

const names: readonly Check[] = [labelFault, subdomainFault, portNameFault];

function nearestValid(
  text: string,
  part: Typed,
  { format: check, nearest: meant }: Format,
): Scalar | undefined {
  const value = typeof meant === 'function' ? meant(text, part) : meant;
  if (typeof value === 'object') return nearest(text.toLowerCase(), value);
  if (meant) return value;
  if (check === labelKeyFault) return asLabelKey(text);
  const name = names.find((nameCheck) => nameCheck === check);
  return name && asName(text, name);
}

/** Returns no fix if the new key exists, or if the key was merged from elsewhere (`<<`). */
function renameKey(text: string, map: MapNode, entry: MapEntry, name: string | undefined): readonly Fix[] {
  if (name === undefined || map.byKey.has(name) || !map.entries.includes(entry)) return [];
  const edits = setKey(text, entry, name);
  return [{ title: l10n.t('Change to "{0}"', name), edits }];
}
