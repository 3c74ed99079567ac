import * as vscode from 'vscode';
import { cancelled } from '../../base/errors.ts';
import { notify } from '../../host/notify.ts';
import { type Choice, pick } from '../../host/quickInput.ts';
import { forEachSelected, highlightedRowOf, rowsOf } from '../../host/selection.ts';
import type { WorkerClient } from '../../host/workerClient.ts';
import { viewRequests } from '../../views/protocol.ts';
import { forwardGroupKey } from '../../views/rows/keys.ts';
import type { ForwardRow, NamesRow } from '../../views/rows/rows.ts';
import { present } from '../../views/text/present.ts';
import type { ForwardClient } from './forwardClient.ts';
import { forwardRequests, type TopRow } from './protocol.ts';
import { pausedChoices } from './restoreForwards.ui.ts';

interface Deps {
  readonly worker: WorkerClient;
  readonly forwards: ForwardClient;
}

export async function stopForward({ worker, forwards }: Deps, ...args: readonly unknown[]): Promise<void> {
  const selected = selectedForwards(await expandGroups(worker, args));
  if (selected.length > 0) await stopAll(forwards, selected);
  else await forwards.stop((await pickForward(worker, args[0], pausedChoices(forwards))).id);
}

export async function stopAllForwards({ worker, forwards }: Deps): Promise<void> {
  forwards.forget();
  if (!worker.running) return;
  await stopAll(forwards, await worker.request(forwardRequests.forwards));
}

/**
 * Returns a command's arguments with the forwards of the selected groups. A range of rows can include a
 * group and only some of its forwards. The others then stay out.
 */
export async function expandGroups(
  worker: WorkerClient,
  [clicked, selected]: readonly unknown[],
): Promise<readonly unknown[]> {
  const rows = [...rowsOf(clicked, selected)];
  for (const { key } of rows.filter(({ type }) => type === 'forwardGroup')) {
    if (rows.some((row) => 'remotePort' in row && forwardGroupKey(row) === key)) continue;
    rows.push(...(await worker.request(viewRequests.children, { view: 'forwards', key })));
  }
  return [clicked, rows.map((row) => ({ row }))];
}

/** Returns the selected rows that can be stopped. A set's forwards can only be stopped together. */
export function selectedForwards([clicked, selected]: readonly unknown[]): readonly TopRow[] {
  return rowsOf(clicked, selected).filter(
    (row): row is TopRow =>
      row.type === 'names' ||
      row.type === 'forwardSet' ||
      (row.type === 'forward' && row.memberOf === undefined),
  );
}

/** Returns the selected forwards and proxies without duplicates, including those of selected sets. */
export function selectedSingleForwards([clicked, selected]: readonly unknown[]): readonly (
  ForwardRow | NamesRow
)[] {
  const forwards = rowsOf(clicked, selected).flatMap((row): readonly (ForwardRow | NamesRow)[] => {
    if (row.type === 'forwardSet') return row.forwards;
    return row.type === 'forward' || row.type === 'names' ? [row] : [];
  });
  return [...new Map(forwards.map((forward) => [forward.id, forward])).values()];
}

function stopAll(forwards: ForwardClient, rows: readonly TopRow[]): Promise<void> {
  return forEachSelected(
    rows,
    (forward) => present(forward).label,
    ({ id }) => forwards.stop(id),
  );
}

/** Asks for one of the running forwards, or one of the `others`. @throws UserError (`cancelled`) */
export async function pickForward<Other extends Choice = never>(
  worker: WorkerClient,
  arg: unknown,
  others: readonly Other[] = [],
): Promise<Other | { readonly id: string; readonly row: TopRow }> {
  const rows = worker.running ? await worker.request(forwardRequests.forwards) : [];
  const isHighlighted = ({ key }: TopRow): number => Number(key === highlightedRowOf(arg)?.key);
  const sortedRows = rows.toSorted((a, b) => isHighlighted(b) - isHighlighted(a));
  const started = sortedRows.map((row) => {
    const { label, description } = present(row);
    return { label, description, id: row.id, row };
  });
  const items = [...started, ...others];
  if (items.length === 0) {
    void notify('information', vscode.l10n.t('No port forwards.'));
    throw cancelled();
  }
  return pick(items, { placeHolder: vscode.l10n.t('Select a port forward') });
}
