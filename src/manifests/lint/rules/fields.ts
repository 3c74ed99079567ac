import * as l10n from '@vscode/l10n';
import { memo } from '../../../base/memo.ts';
import { type Field, fieldsOf } from '../../schema/fields.ts';
import { given } from '../../schema/given.ts';
import { mayBeImmutable } from '../../schema/immutable.ts';
import { requiredFields } from '../../schema/required.ts';
import type { VersionLimit } from '../../schema/versionLimits.ts';
import { versionText } from '../../schema/versions.ts';
import { templatePaths } from '../../workspace/workloads.ts';
import { detectEol, insertAt, lineStart, removeKey } from '../../yaml/edits.ts';
import { stepsWithin } from '../../yaml/locate.ts';
import {
  at,
  formatPath,
  mapAt,
  type MapEntry,
  type MapNode,
  pathOf,
  stepsOf,
  walk,
} from '../../yaml/nodes.ts';
import { changeKey, isTypo, without } from '../fixes.ts';
import {
  apiRule,
  type Fix,
  type LintProblem,
  problemAt,
  problemAtKey,
  type Rule,
  type RuleContext,
} from '../rule.ts';
import { findDecodingErrors, type UnknownField } from '../schemaChecks/decode.ts';
import {
  type FieldLocation,
  findValidLocation,
  isMisspelled,
  longerField,
  meantField,
  otherKinds,
} from '../schemaChecks/misplaced.ts';
import { moveKey } from '../schemaChecks/move.ts';
import { missingRequired } from '../schemaChecks/required.ts';

export const fieldIgnored: Rule = {
  code: 'field-ignored',
  severity: 'warning',
  basis: 'runtime',
  kinds: 'any',
  *check({ unavailableFields, version }) {
    for (const { owner, field, versionLimit } of unavailableFields) {
      const value = given(owner.node, field);
      if (!value || !('gate' in versionLimit)) continue;
      const message = l10n.t(
        '{0} is ignored unless feature gate {1} is enabled. The gate is off by default in Kubernetes {2}.',
        field,
        versionLimit.gate,
        versionText(version),
      );
      yield problemAt(value, message, {
        tags: ['unnecessary'],
        // This field is the volume's source. Without it, the volume would be empty.
        ...(owner.type === 'Volume' ? { severity: 'error' } : {}),
      });
    }
  },
};

export const fieldRequired = apiRule('field-required', 'any', function* (context) {
  if (!context.partial) {
    for (const typed of context.parts) {
      const names = requiredFields[typed.type];
      if (names) yield* missingRequired(context, typed, names);
    }
    yield* emptyItems(context);
  }
  yield* withoutContainers(context);
});

/** Reports empty items (`- `) in lists whose items have required fields. */
function* emptyItems(context: RuleContext): Generator<LintProblem> {
  for (const { type, node } of context.parts) {
    for (const { name, type: of } of listsOf(type)) {
      const value = node.byKey.get(name)?.value;
      if (value?.type !== 'seq') continue;
      for (const [i, { value: item }] of value.items.entries()) {
        if (item.type !== 'scalar' || item.value !== null) continue;
        const [first = ''] = requiredFields[of] ?? [];
        yield problemAt(item.range.end > item.range.start ? item : value, l10n.t('Empty list item.'), {
          path: pathOf(value, i, first),
        });
      }
    }
  }
}

const lists = new Map<string, readonly Field[]>();

/** Returns the list fields of `type` whose items have required fields. */
function listsOf(type: string): readonly Field[] {
  return memo(lists, type, () => {
    const all = [...(fieldsOf(type)?.values() ?? [])];
    return all.filter((field) => field.holds === 'list' && field.type in requiredFields);
  });
}

/** Reports a missing `containers` field, or its outermost missing parent. */
function* withoutContainers(context: RuleContext): Generator<LintProblem> {
  const { object, partial } = context;
  const path = templatePaths[object.kind];
  if (!path || (partial && (!isBare(context) || context.scope.repository.listsAsPatch(context.file.uri))))
    return;
  const whole = [...path, 'spec', 'containers'];
  for (const [i, step] of whole.entries()) {
    const above = at(object.node, ...whole.slice(0, i));
    if (above?.type !== 'map') return;
    const value = given(above, step);
    if (value && (i < whole.length - 1 || value.type !== 'seq' || value.items.length > 0)) continue;
    if (isMisspelled(object, above, String(step))) return;
    const message =
      i === whole.length - 1
        ? l10n.t('A pod requires containers.')
        : l10n.t('Missing {0}, which contains the containers.', String(step));
    const written = above.byKey.get(String(step))?.value;
    const place = pathOf(object.node, ...whole);
    yield problemAt(written ?? above, message, { path: place });
    return;
  }
}

/** Returns whether an object has only a name and labels, which is too little even for a patch. */
function isBare(context: RuleContext): boolean {
  const { node, kind } = context.object;
  if (kind !== 'StatefulSet' && kind !== 'DaemonSet') return false;
  const metadata = mapAt(node, 'metadata');
  if (!metadata || given(node, 'spec') || given(metadata, 'annotations')) return false;
  if (![...node.byKey.keys()].every((key) => /^(?:apiVersion|kind|metadata|spec)$/.test(key))) return false;
  return !/patch|overlay|kustom/i.test(context.file.uri);
}

export const fieldUnsupported = apiRule(
  'field-unsupported',
  'any',
  function* ({ unavailableFields, version, text }) {
    for (const { owner, field, versionLimit } of unavailableFields) {
      const entry = owner.node.byKey.get(field);
      if (!entry || 'gate' in versionLimit) continue;
      const message = unsupportedText(field, versionLimit, versionText(version));
      yield problemAtKey(owner.node, entry, message, { fixes: () => [without(text, owner.node, field)] });
    }
  },
);

function unsupportedText(
  field: string,
  limit: Exclude<VersionLimit, { gate: string }>,
  target: string,
): string {
  if ('requiredGate' in limit)
    return l10n.t(
      '{0} requires feature gate {1}, which is off by default in Kubernetes {2}.',
      field,
      limit.requiredGate,
      target,
    );
  return 'since' in limit
    ? l10n.t(
        '{0} requires Kubernetes {1}. The target version is {2}.',
        field,
        versionText(limit.since),
        target,
      )
    : l10n.t(
        '{0} was removed in Kubernetes {1}. The target version is {2}.',
        field,
        versionText(limit.removed),
        target,
      );
}

export const misplacedField = apiRule('misplaced-field', 'any', function* (context) {
  for (const unknown of findDecodingErrors(context.object).unknown) {
    const { typed, entry } = unknown;
    const location = isMisplaced(unknown) ? findValidLocation(typed, entry) : undefined;
    if (!location) continue;
    const message = l10n.t('Misplaced field "{0}". Move it to {1}.', entry.key, location.path);
    yield problemAtKey(typed.node, entry, message, { fixes: () => [...fixes(context, unknown, location)] });
  }
});

function* fixes(
  { text, object }: RuleContext,
  unknown: UnknownField,
  location: FieldLocation,
): Generator<Fix> {
  const { typed, entry } = unknown;
  if (!typed.node.entries.includes(entry)) return;
  const edits = location.steps ? moveKey(text, object, typed.node, entry, location.steps) : [];
  if (edits.length > 0) yield { title: l10n.t('Move to {0}', location.path), edits };
  yield without(text, typed.node, entry.key);
}

/** The kinds that an unknown field may have been copied from, most likely first. */
const likelyKinds = [
  'StatefulSet',
  'Deployment',
  'DaemonSet',
  'Service',
  'Secret',
  'ConfigMap',
  'PersistentVolumeClaim',
  'Pod',
];

export const unknownField = apiRule('unknown-field', 'any', function* (context) {
  const { object } = context;
  for (const unknown of findDecodingErrors(object).unknown) {
    if (isMisplaced(unknown)) continue;
    const { typed, entry } = unknown;
    const name = meantField(typed.type, entry.key) ?? longerField(typed.type, entry.key);
    const [other] = name === undefined ? otherKinds(typed, entry.key, likelyKinds) : [];
    yield problemAtKey(typed.node, entry, describeUnknownField(entry.key, name, object.kind, other), {
      fixes: () => [...fixesOfUnknownField(context, unknown, name)],
    });
  }
});

/** Returns whether an unknown field would be valid elsewhere in the object. */
function isMisplaced({ typed, entry }: UnknownField): boolean {
  return meantField(typed.type, entry.key) === undefined && findValidLocation(typed, entry) !== undefined;
}

function describeUnknownField(
  key: string,
  name: string | undefined,
  kind: string,
  other: string | undefined,
): string {
  if (name !== undefined) return l10n.t('Unknown field "{0}". Did you mean "{1}"?', key, name);
  if (other !== undefined) {
    return l10n.t('Unknown field "{0}": it belongs to a {1}, not a {2}.', key, other, kind);
  }
  return l10n.t('Unknown field "{0}".', key);
}

function* fixesOfUnknownField(context: RuleContext, unknown: UnknownField, name?: string): Generator<Fix> {
  const { text } = context;
  const { typed, entry } = unknown;
  if (!typed.node.entries.includes(entry)) return;
  if (name !== undefined && !typed.node.byKey.has(name))
    yield { ...changeKey(text, entry, name), safe: isSafeToRename(context, unknown, name) };
  yield without(text, typed.node, entry.key);
}

/** Helm drops unknown fields, so correcting one can turn on a policy, or change an immutable field. */
function isSafeToRename({ object }: RuleContext, { typed, entry }: UnknownField, name: string): boolean {
  const path = [...stepsOf(typed.node), name];
  const isPolicy = /policy|strategy|securityContext|\.host[A-Z]/i.test(`${object.kind}.${formatPath(path)}`);
  if (isPolicy || mayBeImmutable(object.kind, path) || findValidLocation(typed, entry)) return false;
  return isTypo(entry.key, name, fieldsOf(typed.type)?.keys() ?? []);
}

export const duplicateKey: Rule = {
  code: 'duplicate-key',
  severity: 'warning',
  basis: 'runtime',
  kinds: 'any',
  *check(context) {
    for (const map of walk(context.object.node)) {
      if (map.type !== 'map' || map.duplicates.length === 0) continue;
      const byKey = Map.groupBy(map.entries, ({ key }) => key);
      if (map === context.object.node && isSeveralObjects(map)) {
        yield* missingSeparators(context.text, map);
        continue;
      }
      let safe: boolean | undefined;
      for (const entry of map.duplicates) {
        const { key } = entry;
        const same = byKey.get(key) ?? [];
        const [first] = same;
        yield {
          range: entry.keyRange,
          path: pathOf(map, key),
          message: l10n.t('Duplicate key "{0}". kubectl only keeps the last one.', entry.key),
          related: first
            ? [{ uri: context.file.uri, range: first.keyRange, message: l10n.t('This key is ignored.') }]
            : [],
          fixes: () => {
            const { text } = context;
            // Several repeated keys are probably two list items without a dash between them.
            safe ??=
              same.length > map.duplicates.length &&
              new Set(same.map((other) => textOf(text, other))).size === 1;
            const path = [...stepsWithin(context.object, map), key];
            const isRejected =
              context.set && path[0] === 'spec' && path[1] && mayBeImmutable(context.object.kind, path);
            const caution = safe || isRejected ? undefined : 'disturbs';
            return [
              { title: l10n.t('Remove this "{0}"', key), caution, edits: removeKey(text, map, key), safe },
            ];
          },
        };
      }
    }
  },
};

function isSeveralObjects({ flow, parent, duplicates }: MapNode): boolean {
  return (
    !flow && !parent && ['kind', 'metadata'].every((field) => duplicates.some(({ key }) => key === field))
  );
}

function* missingSeparators(text: string, { duplicates }: MapNode): Generator<LintProblem> {
  for (const { key, keyRange } of duplicates.filter((entry) => entry.key === duplicates[0]?.key)) {
    const edits = [insertAt(lineStart(text, keyRange.start), `---${detectEol(text)}`)];
    yield {
      range: keyRange,
      path: key,
      message: l10n.t('Missing "---" between two objects. kubectl only keeps the last one.'),
      fixes: () => [{ title: l10n.t('Add {0}', '"---"'), edits }],
    };
  }
}

function textOf(text: string, { value, alias }: MapEntry): string {
  const { start, end } = alias ?? value.range;
  return text.slice(start, end);
}
