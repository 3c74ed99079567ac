import * as l10n from '@vscode/l10n';
import type { CommandId } from '../../../host/contributions.ts';
import { mapAt, toJs } from '../../../manifests/yaml/nodes.ts';
import type { KubeObject } from '../../../manifests/yaml/parse.ts';
import type { PlacementPreview } from '../../../state/objects/lookups.ts';

export interface SetLens {
  readonly title: string;
  readonly tooltip: string;
  readonly command: CommandId;
  readonly arguments: readonly unknown[];
}

export function podSpecOf(object: KubeObject): unknown {
  const spec = object.kind === 'DaemonSet' && mapAt(object.node, 'spec', 'template', 'spec');
  return spec ? toJs(spec) : undefined;
}

/** Shows how many nodes a DaemonSet will run on once the manifest is applied. A click lists the nodes. */
export function placementLens(name: string, placementPreview: PlacementPreview): SetLens {
  const { nodes, reaches, notReady } = placementPreview;
  return {
    title: notReady
      ? l10n.t('Will run on {0} of {1} nodes ({2} not ready)', reaches + notReady, nodes, notReady)
      : reaches === nodes
        ? l10n.t('Will run on all {0} nodes', nodes)
        : l10n.t('Will run on {0} of {1} nodes', reaches, nodes),
    tooltip: l10n.t('Show which nodes {0} will run on, and why others are excluded', name),
    command: 'kubesets.showPlacement',
    arguments: [name, placementPreview],
  };
}
