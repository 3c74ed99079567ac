import * as vscode from 'vscode';
import { cancelled } from '../../base/errors.ts';
import type { MakeCommand, CommandDeps } from '../../host/command.ts';
import { notify } from '../../host/notify.ts';
import { pick } from '../../host/quickInput.ts';
import { forEachSelected, rowsOf } from '../../host/selection.ts';
import { present } from '../../state/rows/present.ts';
import type { ForwardRow, ForwardSetRow, NamesRow } from '../../state/rows/rows.ts';
import { forwardRequests } from './protocol.ts';

type TopRow = ForwardRow | ForwardSetRow | NamesRow;

export const stopForward: MakeCommand = ({ worker, forwards }) => ({
  id: 'kubesets.stopForward',
  async run(...args) {
    const selected = forwardsOf(args);
    await stopAll(forwards, selected.length > 0 ? selected : [await pickForward(worker)]);
  },
});

export const stopAllForwards: MakeCommand = ({ worker, forwards }) => ({
  id: 'kubesets.stopAllForwards',
  async run() {
    forwards.forget();
    if (!worker.running) return;
    await stopAll(forwards, await worker.request(forwardRequests.forwards));
  },
});

/**
 * Returns the selected rows that can be stopped. A forward that belongs to a set can only be stopped together with the set's
 * other forwards.
 */
export function forwardsOf([clicked, selected]: readonly unknown[]): readonly TopRow[] {
  return rowsOf(clicked, selected).filter(
    (row): row is TopRow =>
      row.kind === 'names' ||
      row.kind === 'forwardSet' ||
      (row.kind === 'forward' && row.memberOf === undefined),
  );
}

/** Returns the selected port forwards and proxies without duplicates. For a selected set, includes all its forwards. */
export function singleForwardsOf([clicked, selected]: readonly unknown[]): readonly (
  ForwardRow | NamesRow
)[] {
  const forwards = rowsOf(clicked, selected).flatMap((row): readonly (ForwardRow | NamesRow)[] => {
    if (row.kind === 'forwardSet') return row.forwards;
    return row.kind === 'forward' || row.kind === 'names' ? [row] : [];
  });
  return [...new Map(forwards.map((forward) => [forward.id, forward])).values()];
}

function stopAll(forwards: CommandDeps['forwards'], rows: readonly TopRow[]): Promise<void> {
  return forEachSelected(
    rows,
    (forward) => present(forward).label,
    ({ id }) => forwards.stop(id),
  );
}

async function pickForward(worker: CommandDeps['worker']): Promise<TopRow> {
  const forwards = worker.running ? await worker.request(forwardRequests.forwards) : [];
  if (forwards.length === 0) {
    void notify('information', vscode.l10n.t('No port forwards.'));
    throw cancelled();
  }
  const items = forwards.map((forward) => {
    const { label, description } = present(forward);
    return { label, description, forward };
  });
  return (await pick(items, { placeHolder: vscode.l10n.t('Select a port forward') })).forward;
}
