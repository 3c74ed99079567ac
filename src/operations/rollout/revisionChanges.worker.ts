import { describeForUser, type FieldChange } from '../../plans/model/changeText.ts';
import { type Change, diff } from '../../plans/model/diff.ts';
import { type Template, templateChanges } from '../../plans/simulation/revisions.ts';
import { fieldsOf } from '../../systems/container.ts';

/** Returns the differences between two templates, also with the values of new variables. */
export function revisionChanges(from: Template, to: Template, kind: string): readonly FieldChange[] {
  return describeForUser(templateChanges(from, to).flatMap(byVariable).map(withValue), kind);
}

function byVariable(change: Change): readonly Change[] {
  if (change.type === 'order' || change.path.at(-1) !== 'env') return [change];
  return diff(change.before ?? [], change.after ?? [], change.path);
}

function withValue(change: Change): Change {
  if (change.type === 'order' || change.path.at(-2) !== 'env') return change;
  const { value } = fieldsOf(change.after);
  return value === undefined ? change : { ...change, path: [...change.path, 'value'], after: value };
}
