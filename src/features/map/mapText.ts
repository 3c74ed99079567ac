import * as l10n from '@vscode/l10n';
import { visible } from '../../base/visible.ts';
import { causeText } from '../../state/causes/cause.ts';
import { stateText } from '../../state/causes/reasonText.ts';
import { memberText } from '../../views/text/podText.ts';
import { join, nodePodsText } from '../../views/text/rowText.ts';
import type { Tile, TileState } from './map.ts';

export function tileStateText(state: TileState): string {
  switch (state) {
    case 'nodeNotReady':
      return l10n.t('Node not ready');
    case 'podsNotReady':
      return l10n.t('Pods not ready');
    case 'cordoned':
      return l10n.t('Cordoned');
    default:
      return stateText(state);
  }
}

/** For example `Insufficient cpu on 4 of 6 nodes · Pending`, like in the tree. */
export function tileText(tile: Tile): string {
  const { state, reason, pod, member, isReady } = tile;
  const count = nodePodsText(tile);
  const cause = reason && causeText(reason);
  switch (state) {
    case 'nodeNotReady':
    case 'cordoned':
      return visible(join(cause, tileStateText(state), count));
    case 'podsNotReady':
      return visible(join([pod, cause].filter(Boolean).join(': '), count));
    default: {
      const other = member !== undefined && isReady ? l10n.t('its other pod is ready') : '';
      return visible(join(memberText({ state, reasons: reason ? [reason] : [] }), other, count));
    }
  }
}

/** For example `Insufficient cpu on 4 of 6 nodes`. Returns the state if the cause is unknown. */
export function problemText({ state, reason }: Pick<Tile, 'state' | 'reason'>): string {
  return reason ? visible(causeText(reason)) : tileStateText(state);
}
