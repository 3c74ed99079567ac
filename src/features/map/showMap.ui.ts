import * as vscode from 'vscode';
import { timeText } from '../../base/timeText.ts';
import { setOf } from '../../host/pickers.ts';
import { pick } from '../../host/quickInput.ts';
import { rowsOf } from '../../host/selection.ts';
import { requireTrust } from '../../host/trust.ts';
import type { WorkerClient } from '../../host/workerClient.ts';
import type { SetRef } from '../../state/objects/refs.ts';
import { type ConnectionState, stateRequests, connectionChanged } from '../../state/protocol.ts';
import { MapPanel, type MapDeps } from './mapPanel.ui.ts';
import { mapChanged } from './protocol.ts';

/** *Show Map* shows the cluster's nodes, a DaemonSet's nodes, or a timeline of a StatefulSet's pods. */
export async function showMap(
  { worker, openMap }: { worker: WorkerClient; openMap: OpenMap },
  clicked?: unknown,
  selected?: unknown,
): Promise<void> {
  requireTrust();
  const rows = rowsOf(clicked, selected);
  const sets = rows.flatMap(setOf);
  if (sets.length > 0) for (const set of sets) await openMap(set);
  else await openMap(rows.length > 0 ? undefined : await choose(worker));
}

/** Asks for a set. Returns undefined for a map of all nodes. */
async function choose(worker: WorkerClient): Promise<SetRef | undefined> {
  const load = async () => [
    { label: vscode.l10n.t('All nodes'), set: undefined },
    ...(await worker.request(stateRequests.sets)).map((set) => ({
      label: set.name,
      description: `${set.kind} · ${set.namespace}`,
      set,
    })),
  ];
  const placeHolder = vscode.l10n.t('Select what to show');
  return (await pick(load(), { title: vscode.l10n.t('Show Map'), placeHolder })).set;
}

/** Opens or reveals the map of a set. Without a set, opens the map of all nodes. */
type OpenMap = (set: SetRef | undefined) => Promise<void>;

/** Keeps the open maps up to date. */
export function mapOpener(deps: MapDeps): OpenMap {
  const { worker, log } = deps;
  /** The open maps by {@link mapId}. */
  const panels = new Map<string, MapPanel>();
  let status = '';

  worker.on(mapChanged, ({ id, ...message }) => panels.get(id)?.post(message));
  worker.on(connectionChanged, (state) => {
    status = statusText(state);
    for (const panel of panels.values()) panel.post({ status });
  });
  worker.onDidRestore(() => {
    for (const panel of panels.values()) panel.reload().catch((error: unknown) => log.error(String(error)));
  });

  return async (set) => {
    const id = mapId(set);
    const known = panels.get(id);
    if (known) return known.focus();
    await worker.show('maps', true);
    const panel = new MapPanel(id, set, { ...deps, status: () => status });
    panels.set(id, panel);
    panel.onDidChange((isClosed) => {
      if (isClosed) panels.delete(id);
      const isVisible = [...panels.values()].some((other) => other.isVisible);
      worker.show('maps', isVisible).catch((error: unknown) => log.error(String(error)));
    });
  };
}

/** Returns an ID that stays the same when the set is re-created. '' is the map of all nodes. */
function mapId(set: SetRef | undefined): string {
  return set ? [set.context, set.clusterId, set.kind, set.namespace, set.name].join('/') : '';
}

function statusText({ watch, error, server, liveAt }: ConnectionState): string {
  if (error) return error.message;
  switch (watch.is) {
    case 'connecting':
      return server === undefined ? '' : vscode.l10n.t('Connecting to {0}…', server);
    case 'retrying':
      return liveAt === undefined
        ? vscode.l10n.t('Disconnected: {0}', watch.why.message)
        : vscode.l10n.t('Disconnected since {0}: {1}', timeText(liveAt), watch.why.message);
    case 'denied':
      return watch.what.message;
    default:
      return '';
  }
}
