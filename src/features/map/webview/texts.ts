import * as l10n from '@vscode/l10n';
import { timeText } from '../../../base/duration.ts';
import { memo } from '../../../base/memo.ts';
import { visible } from '../../../base/visible.ts';
import type { Tile, TileState } from '../map.ts';
import { problemText } from '../mapText.ts';

/** kubectl calls a node ready whatever its pods do. */
const READY: ReadonlySet<TileState> = new Set(['ready', 'cordoned', 'podsNotReady']);

/** `isOnly` is true if there are no other groups. */
export function groupTitle(
  name: string,
  tiles: readonly Tile[],
  isOnly: boolean,
): readonly [title: string, count: string] {
  const expected = tiles.filter(({ state }) => state !== 'excluded');
  const ready = expected.filter(({ state, isReady }) => isReady ?? READY.has(state)).length;
  const title = isOnly ? l10n.t('All nodes') : l10n.t('Other nodes');
  return [name === '' ? title : visible(name), l10n.t('{0}/{1} ready', ready, expected.length)];
}

const PROBLEMS: ReadonlySet<TileState> = new Set([
  ...(['nodeNotReady', 'podsNotReady', 'failing', 'notReady'] as const),
  ...(['pending', 'missing', 'misscheduled'] as const),
]);

/** Node failures that occur within this many ms count as one outage. */
const OUTAGE_WINDOW_MS = 10 * 60_000;

/** Describes a group's failed nodes, or else its most frequent problem. `state` selects the color. */
export function groupProblem(
  tiles: readonly Tile[],
): { readonly text: string; readonly state: TileState } | undefined {
  const problems = tiles.filter(({ state }) => PROBLEMS.has(state));
  const failedNodes = problems.filter(
    ({ state, reason }) => state === 'nodeNotReady' || reason?.type === 'nodeNotReady',
  );
  const candidates = failedNodes.length > 0 ? failedNodes : problems;
  const byCause = Map.groupBy(candidates, (tile) => `${tile.state} ${cachedProblemText(tile)}`);
  const [most = []] = [...byCause.values()].sort((a, b) => b.length - a.length);
  const [first] = most;
  if (!first) return undefined;
  const times = most.flatMap(({ since }) => since ?? []).sort((a, b) => a - b);
  const median = times[Math.floor(times.length / 2)] ?? 0;
  const start = times.find((since) => since > median - OUTAGE_WINDOW_MS);
  const cause = cachedProblemText(first);
  const text = start === undefined ? cause : l10n.t('Since {0}: {1}', timeText(start, 'short'), cause);
  return { text, state: first.state };
}

const causes = new WeakMap<Tile, string>();

/** Caches the texts, because the headings are drawn ten times per second. */
function cachedProblemText(tile: Tile): string {
  return memo(causes, tile, () => problemText(tile));
}

/** Returns the display name of a label, such as *Zone*. */
export function labelText(key: string): string {
  switch (key) {
    case '':
      return l10n.t('No groups');
    case 'topology.kubernetes.io/zone':
      return l10n.t('Zone');
    case 'topology.kubernetes.io/region':
      return l10n.t('Region');
    case 'node.kubernetes.io/instance-type':
      return l10n.t('Instance type');
    case 'cloud.google.com/gke-nodepool':
    case 'eks.amazonaws.com/nodegroup':
    case 'kubernetes.azure.com/agentpool':
    case 'karpenter.sh/nodepool':
      return l10n.t('Node pool');
    default:
      return visible(key);
  }
}
