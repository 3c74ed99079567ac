import * as l10n from '@vscode/l10n';
import type { Format } from '../../schema/constraints/constraint.ts';
import { fieldsOf } from '../../schema/fields.ts';
import { asLabelKey, labelKeyFault } from '../../schema/formats/labels.ts';
import { asName, type Check, labelFault, portNameFault, subdomainFault } from '../../schema/formats/names.ts';
import { given } from '../../schema/given.ts';
import { held, type Typed } from '../../schema/typed.ts';
import { mapAt, type ScalarNode } from '../../yaml/nodes.ts';
import type { Scalar } from '../../yaml/scalars.ts';
import { changeIfKnown, changeKey, nearest, without, withoutItem } from '../fixes.ts';
import { problemAt, problemAtKey } from '../rule.ts';
import { type Checker, removal } from './constraints.ts';

export const format: Checker<Format> = function* (constraint, part, { text }) {
  const check = constraint.keys ? invalidKeys : invalidValues;
  for (const field of constraint.fields)
    if (field.includes('.') || part.node.byKey.has(field)) yield* check(constraint, part, field, text);
};

function* invalidValues(constraint: Format, part: Typed, field: string, manifest: string) {
  const { format: check, empty, rejectedSince } = constraint;
  for (const node of findScalars(part, field)) {
    const text = String(node.value);
    const fault = text === '' && !empty ? undefined : check(text, part);
    if (fault === undefined) continue;
    const { parent } = node;
    const isOwn = parent?.node === part.node;
    const message = isOwn
      ? l10n.t('Invalid {0} "{1}": {2}.', field, shortened(text), fault)
      : l10n.t('Invalid value "{0}" in {1}: {2}.', shortened(text), field, fault);
    yield problemAt(node, message, {
      since: rejectedSince?.(text),
      fixes: () => {
        const fixes = changeIfKnown(node, nearestValid(text, part, constraint));
        if (fixes.length > 0) return fixes;
        if (!parent || isOwn) return removal(manifest, part, field);
        return parent.node.type === 'seq'
          ? withoutItem(manifest, node)
          : [without(manifest, parent.node, String(parent.step))];
      },
    });
  }
}

function* invalidKeys(constraint: Format, part: Typed, field: string, manifest: string) {
  const map = mapAt(part.node, field);
  for (const entry of map?.byKey.values() ?? []) {
    const { key } = entry;
    const fault = key === '' && !constraint.empty ? undefined : constraint.format(key, part);
    if (fault === undefined || !map) continue;
    yield problemAtKey(map, entry, l10n.t('Invalid key "{0}" in {1}: {2}.', shortened(key), field, fault), {
      fixes: () => {
        const name = nearestValid(key, part, constraint)?.toString();
        // A key that was merged from elsewhere (`<<`) isn't in `entries`.
        const canRename = name !== undefined && !map.byKey.has(name) && map.entries.includes(entry);
        return [canRename ? changeKey(manifest, entry, name) : without(manifest, map, key)];
      },
    });
  }
}

function shortened(text: string): string {
  return text.length > 80 ? `${text.slice(0, 79)}…` : text;
}

/** Returns a field's string and number values. Other rules report values of the wrong type. */
function findScalars({ type, node }: Typed, path: string): readonly ScalarNode[] {
  const [name = '', ...key] = path.split(/\.(.*)/, 2);
  const field = fieldsOf(type)?.get(name);
  const value = given(node, name, ...key);
  if (!field || !value) return [];
  const isReadable = (scalar: Scalar): boolean =>
    typeof scalar === 'number'
      ? !/^(?:string|intOrString)$/.test(field.type)
      : typeof scalar === 'string' && !/^int\d/.test(field.type);
  const items = key.length > 0 ? [value] : held(field, value);
  return items.filter((item) => item.type === 'scalar').filter((item) => isReadable(item.value));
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
