import * as l10n from '@vscode/l10n';
import type {
  AtMost,
  Constraint,
  FieldValues,
  Forbids,
  MaxItems,
  NotAllowed,
  OneOf,
  Requires,
  Unique,
} from '../../schema/constraints/constraint.ts';
import { constraints } from '../../schema/constraints/constraints.ts';
import { defaultOf } from '../../schema/defaults.ts';
import { unordered } from '../../schema/differences.ts';
import { fieldsOf } from '../../schema/fields.ts';
import { given, textsIn } from '../../schema/given.ts';
import { requiredFields } from '../../schema/required.ts';
import { type Typed, within } from '../../schema/typed.ts';
import {
  at,
  type JsonValue,
  type MapNode,
  pathOf,
  scalarAt,
  seqAt,
  toJs,
  type YamlNode,
} from '../../yaml/nodes.ts';
import { changeTo, freeName, textsUnder, withKey, without, withoutItem } from '../fixes.ts';
import {
  type Fix,
  inputAt,
  isPatch,
  type LintProblem,
  problemAt,
  problemWithout,
  type RuleContext,
} from '../rule.ts';
import { missingRequired } from './required.ts';

export type Checker<C extends Constraint> = (
  constraint: C,
  part: Typed,
  context: RuleContext,
) => Iterable<LintProblem>;

/** Returns a check for all constraints that have the property `key`. */
export function createCheck<C extends Constraint>(key: string, check: Checker<C>) {
  const own = constraints.filter((constraint): constraint is C => key in constraint);
  const byType = Map.groupBy(own, ({ type }): string => type);
  return function* (context: RuleContext): Generator<LintProblem> {
    for (const part of context.parts) {
      for (const constraint of byType.get(part.type) ?? []) {
        const { when, whole } = constraint;
        if ((whole && context.partial) || (when && !when(part))) continue;
        for (const problem of check(constraint, part, context)) yield withDetails(problem, constraint, part);
      }
    }
  };
}

function withDetails(
  problem: LintProblem,
  { inputs, since, until, path }: Constraint,
  part: Typed,
): LintProblem {
  return {
    ...problem,
    ...(inputs === undefined ? {} : { inputs }),
    ...(since === undefined ? {} : { since }),
    ...(until === undefined ? {} : { until }),
    ...(path === undefined ? {} : { path: pathOf(part.node) + path }),
  };
}

export const oneOf: Checker<OneOf> = function* (constraint, { node }, context) {
  const { oneOf: fields, optional, several, reports } = constraint;
  const found = fields.filter((field) => isSet(node, field));
  const [, second] = found;
  if (found.length === 0 && !optional && !isPatch(context)) {
    const message = l10n.t('One of {0} is required.', listed(fields));
    yield reports === 'fields' ? problemWithout(node, fields[0] ?? '', message) : problemAt(node, message);
  } else if (second !== undefined && !several) {
    const { text } = context;
    const place = (reports === undefined ? undefined : given(node, second)) ?? node;
    yield problemAt(place, l10n.t('Only one of {0} can be set.', listed(found)), {
      fixes: () => found.map((field) => without(text, node, field)),
    });
  }
};

export const requires: Checker<Requires> = function* (constraint, part, context) {
  const { field, is, requires: others, reports, fix } = constraint;
  const { node } = part;
  if (field !== undefined && !applies(node, field, is)) return;
  const { text } = context;
  for (const [path, wanted] of Object.entries(others)) {
    if (field === undefined && wanted === true) {
      yield* missingRequired(context, part, [path], fix);
      continue;
    }
    const other = resolve(part, path);
    if (!other || satisfies(other.value, wanted)) continue;
    const written = at(other.node, ...other.path);
    if (!written && isPatch(context)) continue;
    const values = wanted === true ? undefined : wanted;
    const message = requirement(constraint, node, other.name, values);
    const fixes = (): readonly Fix[] => {
      const usable = (fix ? [fix(part)] : (values ?? [])).filter(
        (value) => value !== undefined && value !== '' && other.path.length === 1,
      );
      return [
        ...usable.map((value) => setTo(text, other.node, other.name, value as JsonValue)),
        ...(!fix && field !== undefined && isSet(node, field) ? removal(text, part, field) : []),
      ];
    };
    const more = { fixes, inputs: [inputAt(other.node, other.name)] };
    if (reports === 'field') yield problemAt(given(node, field ?? '') ?? node, message, more);
    else if (written) yield problemAt(written, message, more);
    else yield problemWithout(other.node, other.name, message, more);
  }
};

function requirement(
  { field, is }: Requires,
  node: MapNode,
  other: string,
  values: FieldValues | undefined,
): string {
  if (field !== undefined) {
    const own = described(field, is && [scalarAt(node, field)?.text ?? '']);
    return l10n.t('{0} requires {1}.', own, described(other, values));
  }
  return values ? l10n.t('{0} must be {1}.', other, alternatives(values)) : l10n.t('{0} is required.', other);
}

export const forbids: Checker<Forbids> = function* (constraint, part, context) {
  const { field, is, forbids: others, reports, empty } = constraint;
  const { node } = part;
  const own = given(node, field);
  if (!own || !(empty || applies(node, field, is))) return;
  const { text } = context;
  for (const [path, values] of Object.entries(others)) {
    const other = resolve(part, path);
    if (!other || !conflicts(other, values) || (!other.value && isPatch(context))) continue;
    const message = l10n.t(
      "{0} can't be combined with {1}.",
      described(field, is && [scalarAt(node, field)?.text ?? '']),
      described(other.name, values === true ? undefined : current(other, values)),
    );
    const problem = problemAt(own, message, {
      fixes: () => [
        ...removal(text, part, field),
        ...(other.node === node && other.path.length === 1 && other.unset === undefined
          ? removal(text, part, other.name)
          : []),
      ],
    });
    yield reports === 'part' ? { ...problem, path: pathOf(node) } : problem;
  }
};

export const notAllowed: Checker<NotAllowed> = function* ({ notAllowed: fields }, part, context) {
  const { node, field: holder } = part;
  for (const field of fields) {
    const value = given(node, field);
    if (!value || !isFilled(value)) continue;
    const message =
      holder === '' || holder === 'spec'
        ? l10n.t("{0} isn't allowed in a {1}.", field, context.object.kind)
        : l10n.t("{0} isn't allowed in {1}.", field, holder);
    yield problemAt(value, message, {
      fixes: () => [without(context.text, node, field)],
    });
  }
};

const fieldsIn = (list: Unique['list']): readonly string[] => (typeof list === 'string' ? [list] : list);

export const unique: Checker<Unique> = function* (constraint, part, context) {
  const { list, uniqueBy, rename, reports, items: counts } = constraint;
  const fields = fieldsIn(list);
  if (!fields.some((field) => part.node.byKey.has(field))) return;
  const type = fieldsOf(part.type)?.get(fields[0] ?? '')?.type ?? '';
  const taken = new Set<string>();
  const { text } = context;
  const items = fields.flatMap((field) => seqAt(part.node, field)?.items ?? []).map(({ value }) => value);
  const maps = items.filter((item) => item.type === 'map');
  for (const item of items) {
    const keys = uniqueBy.length === 0 ? [item] : uniqueBy.map((key) => scalarAt(item, key));
    const values = keys.map((key, i) => {
      if (key && key.type !== 'scalar') return unordered(toJs(key));
      return key?.value ?? defaultOf(type, uniqueBy[i] ?? '');
    });
    if (values.some((value) => !value)) continue;
    if (counts && !counts(item, part)) continue;
    const id = values.map(String).join(' ');
    const [key] = keys;
    if (taken.has(id) && key) {
      const message = l10n.t('Duplicate {0} "{1}".', uniqueBy.join(', ') || fields.join(', '), id);
      yield problemAt(keys.length > 1 && reports !== 'field' ? item : key, message, {
        fixes: () => [
          ...(rename === undefined || key.type !== 'scalar'
            ? []
            : [changeTo(key, freeName(id, new Set([id, ...textsUnder(maps, uniqueBy[0] ?? '')]), rename))]),
          ...withoutItem(text, item),
        ],
      });
    }
    taken.add(id);
  }
};

export const maxItems: Checker<MaxItems> = function* ({ list, maxItems: most, maxCharacters }, { node }) {
  const items = given(node, list);
  if (items && itemCount(items) > most)
    yield problemAt(
      items,
      most === 1 ? l10n.t('Must have only one item.') : l10n.t('Must have at most {0} items.', most),
    );
  else if (items && maxCharacters !== undefined) {
    const texts = textsIn(node, list).map(({ value }) => value);
    if (texts.join(' ').length > maxCharacters)
      yield problemAt(items, l10n.t('Must have at most {0} characters in total.', maxCharacters));
  }
};

function itemCount(node: YamlNode): number {
  if (node.type === 'seq') return node.items.length;
  if (node.type === 'map') return node.byKey.size;
  return 0;
}

export const atMost: Checker<AtMost> = function* ({ field, atMost: limit }, part, context) {
  const number = scalarAt(part.node, field);
  const other = typeof limit === 'string' ? resolve(part, limit) : undefined;
  const most = other ? numberAt(other, context.partial) : limit;
  if (typeof number?.value !== 'number' || typeof most !== 'number' || number.value <= most) return;
  const { value } = number;
  const message = other
    ? l10n.t('{0} must be at most {1} ({2}).', field, other.name, most)
    : l10n.t('{0} must be at most {1}.', field, most);
  yield problemAt(number, message, {
    fixes: () => [
      changeTo(number, most),
      ...(other?.path.length === 1 ? [withKey(context.text, other.node, other.name, value)] : []),
    ],
  });
};

interface Other {
  readonly node: MapNode;
  readonly path: readonly string[];
  readonly name: string;
  readonly value: YamlNode | undefined;
  /** The API server's default for a missing field. */
  readonly unset: string | number | boolean | undefined;
}

/**
 * Finds a field by its path. A path such as `PodSpec.hostNetwork` is relative to the enclosing PodSpec.
 * Returns undefined if there is no enclosing PodSpec.
 */
function resolve(part: Typed, text: string): Other | undefined {
  const [first = '', ...rest] = text.split('.');
  const isType = /^[A-Z]/.test(first);
  const owner = isType ? within(part, first) : part;
  if (!owner) return undefined;
  const path = isType ? rest : [first, ...rest];
  const name = path.join('.');
  const unset = defaultOf(owner.type, name);
  const written = given(owner.node, ...path);
  // An empty string also gets the default.
  const isEmpty = unset !== undefined && written?.type === 'scalar' && written.value === '';
  return { node: owner.node, path, name, value: isEmpty ? undefined : written, unset };
}

/** Returns the number in a field. For a missing field, returns the default, unless the object is partial. */
function numberAt({ value, unset }: Other, partial: boolean): number | undefined {
  if (value) return value.type === 'scalar' && typeof value.value === 'number' ? value.value : undefined;
  return !partial && typeof unset === 'number' ? unset : undefined;
}

/**
 * Returns whether a field has one of the `values`. The value `''` matches a missing field. Without `values`,
 * the field only has to be set.
 */
function applies(node: MapNode, field: string, values: FieldValues | undefined): boolean {
  return values ? hasOne(given(node, field), values) : isSet(node, field);
}

function isSet(node: MapNode, field: string): boolean {
  const found = given(node, field);
  return found !== undefined && isFilled(found);
}

function isFilled(node: YamlNode): boolean {
  return node.type === 'seq' ? node.items.length > 0 : !(node.type === 'scalar' && node.value === '');
}

function conflicts({ value, unset }: Other, values: true | FieldValues): boolean {
  if (values === true) return value !== undefined && isFilled(value);
  return value ? hasOne(value, values) : unset !== undefined && values.includes(unset);
}

/** Returns the entries of `values` that match the field's value or, if the field is missing, its default. */
function current({ value, unset }: Other, values: FieldValues): FieldValues {
  return values.filter((candidate) => (value ? hasOne(value, [candidate]) : candidate === unset));
}

/**
 * Returns whether a field has one of the `wanted` values. If `wanted` is true, any value except an empty list
 * matches, even an empty string.
 */
function satisfies(node: YamlNode | undefined, wanted: true | FieldValues): boolean {
  if (wanted !== true) return hasOne(node, wanted);
  return node !== undefined && (node.type !== 'seq' || node.items.length > 0);
}

/**
 * Returns whether a value is among `values`. For a list, one matching item is enough. A map always matches,
 * because another rule reports the type mismatch.
 */
function hasOne(node: YamlNode | undefined, values: FieldValues): boolean {
  if (!node) return values.includes('');
  if (node.type === 'seq') return node.items.some(({ value }) => hasOne(value, values));
  return node.type !== 'scalar' || node.value === null || values.includes(node.value);
}

function described(field: string, values: FieldValues | undefined): string {
  return values === undefined ? field : `${field}: ${alternatives(values)}`;
}

function alternatives(values: FieldValues): string {
  return values.filter((value) => value !== '').join(l10n.t(' or ')) || '""';
}

function listed(fields: readonly string[]): string {
  return fields.length > 6 ? `${fields.slice(0, 6).join(', ')} …` : fields.join(', ');
}

function setTo(text: string, node: MapNode, field: string, value: JsonValue): Fix {
  const written = scalarAt(node, field);
  return written?.text && (value === null || typeof value !== 'object')
    ? changeTo(written, value)
    : withKey(text, node, field, value);
}

/** Removes a field, unless it is required. */
export function removal(text: string, { type, node }: Typed, field: string): readonly Fix[] {
  const required = fieldsOf(type)?.get(field)?.required || requiredFields[type]?.includes(field);
  return required ? [] : [without(text, node, field)];
}
