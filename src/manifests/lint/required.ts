import * as l10n from '@vscode/l10n';
import { putIn } from '../yaml/edits.ts';
import { at, type YamlNode } from '../yaml/nodes.ts';
import { given } from '../schema/given.ts';
import type { Typed } from '../schema/typed.ts';
import { withKey } from './fixes.ts';
import { isMisspelled } from './misplaced.ts';
import { isPatch } from './patches.ts';
import { problemAt, problemWithout } from './problem.ts';
import type { Fix, Problem, RuleContext } from './rule.ts';
import { suggestions, type Suggest } from './suggestions.ts';

/** Reports missing and empty fields, except in patches. */
export function* missingRequired(
  context: RuleContext,
  part: Typed,
  fields: readonly string[],
  suggest?: Suggest,
): Generator<Problem> {
  const { node } = part;
  for (const field of fields) {
    const path = field.split('.');
    const value = given(node, ...path);
    if ((value && !isEmpty(value)) || isMisspelled(context.object, node, field) || isPatch(context)) continue;
    const fixes = () => suggested(context, part, field, suggest ?? suggestions[`${part.type}.${field}`]);
    const message = value ? l10n.t("{0} can't be empty.", field) : l10n.t('{0} is required.', field);
    const written = at(node, ...path);
    yield written ? problemAt(written, message, { fixes }) : problemWithout(node, field, message, { fixes });
  }
}

function isEmpty(value: YamlNode): boolean {
  if (value.kind === 'scalar') return value.value === '';
  return value.kind === 'seq' ? value.items.length === 0 : value.byKey.size === 0;
}

function suggested(
  context: RuleContext,
  part: Typed,
  field: string,
  suggest: Suggest | undefined,
): readonly Fix[] {
  const value = suggest?.(part, context);
  if (value === undefined) return [];
  const { text } = context.file.manifest;
  const path = field.split('.');
  const fix = withKey(text, part.node, path.at(-1) ?? '', value, true);
  const edits = path.length === 1 ? fix.edits : putIn(text, part.node, path, value);
  return edits.length === 0 ? [] : [{ ...fix, edits }];
}
