import { UserError } from '../base/errors.ts';
import { shortListText } from '../base/listText.ts';
import { commandRow, type Row } from '../views/rows/rows.ts';

/** The argument of a command from the palette, while a row is highlighted. Pickers list that row first. */
export interface Suggestion {
  readonly highlighted: Row;
}

export function highlightedRowOf(arg: unknown): Row | undefined {
  return (arg as Partial<Suggestion> | undefined)?.highlighted;
}

/** Returns the row on which a tree menu command was invoked. */
export function rowOf(arg: unknown): Row | undefined {
  if (typeof arg !== 'object' || arg === null || !('row' in arg)) return undefined;
  return commandRow((arg as { readonly row: Row }).row);
}

/**
 * Returns the rows on which a tree menu command was invoked.
 * VS Code always passes the clicked row. It also passes the selection if the clicked row is part of it.
 */
export function rowsOf(clicked: unknown, selected: unknown): readonly Row[] {
  const nodes = Array.isArray(selected) && selected.length > 0 ? (selected as unknown[]) : [clicked];
  const rows = nodes.flatMap((node) => rowOf(node) ?? []);
  // A set can be selected below its namespace, and again below an incident.
  return rows.filter(
    (row, at) =>
      !('incident' in row) ||
      !rows.some((other, i) => other.key === row.key && (i < at || !('incident' in other))),
  );
}

/**
 * Runs an operation for each target in sequence. Continues after errors, but not after a cancellation.
 * @throws UserError with each distinct error, and with its targets unless all have it
 */
export async function forEachSelected<T>(
  targets: readonly T[],
  nameOf: (target: T) => string,
  run: (target: T) => Promise<unknown>,
): Promise<void> {
  const failures: { readonly name: string; readonly error: UserError }[] = [];
  for (const target of targets) {
    try {
      await run(target);
    } catch (error) {
      if (!(error instanceof UserError)) throw error;
      if (error.code === 'cancelled') break;
      failures.push({ name: nameOf(target), error });
    }
  }
  const [first] = failures;
  if (!first) return;
  const byMessage = [...Map.groupBy(failures, ({ error }) => error.message)];
  if (byMessage.length === 1 && failures.length === targets.length) throw first.error;
  const lines = byMessage.map(
    ([message, same]) => `${shortListText(same.map(({ name }) => name))}: ${message}`,
  );
  const remedies = new Set(failures.map(({ error }) => error.remedy));
  throw new UserError({
    code: first.error.code,
    message: lines.join('; '),
    // Show a remedy only if it applies to all targets.
    ...(remedies.size === 1 && first.error.remedy !== undefined ? { remedy: first.error.remedy } : {}),
  });
}
