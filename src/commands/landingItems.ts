import * as l10n from '@vscode/l10n';
import { visible } from '../base/visible.ts';
import type { Landing } from '../model/known.ts';
import { reasonText } from '../wording/reasonText.ts';

/** A list item: either a node or a heading for a group of nodes. */
export interface LandingItem {
  readonly heading: boolean;
  readonly label: string;
  readonly description: string;
}

/** Lists the nodes that a DaemonSet excludes, each with its reason. Then lists the nodes on which the DaemonSet runs. */
export function landingItems({ nodes, reaches, reached, excluded }: Landing): readonly LandingItem[] {
  const heading = (label: string): LandingItem => ({ heading: true, label, description: '' });
  const others = excluded.items.flatMap((group) => {
    const why = visible(group.reasons.map(reasonText).join('; '));
    return group.nodes.items.map((label) => ({ heading: false, label: visible(label), description: why }));
  });
  const own = reached.items.map((label) => ({ heading: false, label: visible(label), description: '' }));
  return [
    ...(reaches < nodes ? [heading(l10n.t('{0} excluded', nodes - reaches)), ...others] : []),
    heading(l10n.t('{0} eligible', reaches)),
    ...own,
  ];
}
