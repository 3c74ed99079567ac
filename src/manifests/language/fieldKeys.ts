import * as l10n from '@vscode/l10n';
import { fieldsOf, type Field } from '../schema/fields.ts';
import { isRequired, typeText } from '../schema/places.ts';
import type { Completion } from './completion.ts';
import type { Cursor } from './cursor.ts';

const setByServer: ReadonlySet<string> = new Set(
  `creationTimestamp deletionTimestamp deletionGracePeriodSeconds generation managedFields resourceVersion selfLink uid`.split(
    ' ',
  ),
);

function isSetByServer(type: string, field: Field): boolean {
  return type === 'ObjectMeta'
    ? setByServer.has(field.name)
    : field.name === 'status' && field.type.endsWith('Status');
}

const scalars: ReadonlySet<string> = new Set(
  'string bytes boolean int32 int64 double quantity intOrString time any'.split(' '),
);

export interface Layout {
  readonly eol: string;
  /** Whether a list's dashes line up with the parent key. */
  readonly atKey: boolean;
}

/** Completes fields that the current map doesn't have yet. Required fields come first. */
export function fieldKeys(cursor: Cursor, type: string, layout: Layout, lead = ''): readonly Completion[] {
  const completions: Completion[] = [];
  const column = cursor.column + lead.length;
  for (const field of fieldsOf(type)?.values() ?? []) {
    if (cursor.keys.has(field.name) || isSetByServer(type, field)) continue;
    const required = isRequired(type, field);
    const text = typeText(field);
    completions.push({
      label: field.name,
      kind: 'field',
      detail: required ? l10n.t('{0}, required', text) : text,
      docs: `${type}.${field.name}`,
      snippet: lead + cursor.lead + (cursor.colon ? field.name : body(field, cursor, column, layout)),
      range: cursor.range,
      sort: `${required ? 0 : 1}${field.name}`,
      ...(cursor.colon ? {} : { again: true }),
    });
  }
  return completions;
}

/** Returns the snippet that inserts a key and places the cursor where the value goes. */
function body({ name, holds, type }: Field, cursor: Cursor, column: number, { eol, atKey }: Layout): string {
  const scalar = holds === 'one' && scalars.has(type);
  if (scalar) return `${name}: $0`;
  if (cursor.flow) return holds === 'list' ? `${name}: [$0]` : `${name}: {$0}`;
  if (holds === 'list') return `${name}:${eol}${' '.repeat(atKey ? column : column + 2)}- $0`;
  return `${name}:${eol}${' '.repeat(column + 2)}$0`;
}
