import * as l10n from '@vscode/l10n';
import { visible } from '../../../base/visible.ts';
import type { CommandId, ManifestSelection } from '../../../host/contributions.ts';
import type { LiveContext } from '../../../host/liveCluster.ts';
import type { KubeObject, Manifest } from '../../../manifests/yaml/parse.ts';
import type { PlacementPreview } from '../../../state/objects/lookups.ts';
import type { DaemonSetRow, StatefulSetRow } from '../../../state/rows/rows.ts';
import { present } from '../../../state/rows/present.ts';
import { readyText } from '../../../state/rows/setText.ts';
import type { SetLens } from './placementLens.ts';
import { placementLens } from './placementLens.ts';
import { isAllowed } from './commandRules.ui.ts';
import { firstMember, setIn } from './setCommands.ts';

export interface SetInText {
  readonly object: KubeObject;
  readonly target: ManifestSelection['manifest'];
  /** Offset of the object in the file, in UTF-16 code units. */
  readonly offset: number;
}

export interface SetFacts {
  readonly row?: StatefulSetRow | DaemonSetRow | undefined;
  /** The nodes on which the DaemonSet in the editor would run. */
  readonly placementPreview?: PlacementPreview | undefined;
  /** All commands for the set. */
  readonly more?: readonly unknown[];
  readonly live?: LiveContext | undefined;
}

export function setsIn(manifest: Manifest): readonly SetInText[] {
  if (manifest.templated) return [];
  return manifest.documents.flatMap(({ objects }) =>
    objects.flatMap((object) => {
      const target = setIn(object);
      return target ? [{ object, target, offset: object.node.range.start }] : [];
    }),
  );
}

/** Returns the commands that apply to the whole file. They appear once, at the top. */
export function fileLenses(file: unknown, live: LiveContext | undefined): readonly SetLens[] {
  const lenses: readonly SetLens[] = [
    {
      title: l10n.t('Apply Manifest'),
      tooltip: l10n.t('Apply all objects in this file'),
      command: 'kubesets.applyManifest',
      arguments: [file],
    },
    {
      title: l10n.t('Diff Manifest with Cluster'),
      tooltip: l10n.t('Compare this file with the cluster'),
      command: 'kubesets.diffManifest',
      arguments: [file],
    },
  ];
  return lenses.filter(({ command }) => isAllowed(command, live));
}

/**
 * Returns the most useful commands for a set, followed by the set's state. For a DaemonSet, the node count appears only if applying the
 * manifest would change it.
 */
export function lensesOf(
  { object, target }: SetInText,
  { row, placementPreview, live, more }: SetFacts,
): readonly SetLens[] {
  const nodes = row?.kind === 'daemonset' ? row.eligible : undefined;
  // A failed node is eligible only if it still has a pod.
  const isChanged =
    placementPreview &&
    (nodes === undefined ||
      nodes < placementPreview.reaches ||
      nodes > placementPreview.reaches + (placementPreview.notReady ?? 0));
  return [
    ...commandsFor(row)
      .filter((command) => isAllowed(command, live, target))
      .map((command) =>
        commandLens(command, command === 'kubesets.portForward' ? firstMember(object, target) : target),
      ),
    ...(row && more ? [moreLens(target.name, more)] : []),
    ...(row ? [stateLens(row)] : []),
    ...(isChanged ? [placementLens(target.name, placementPreview)] : []),
  ];
}

type LensCommand = Extract<
  CommandId,
  `kubesets.${'portForward' | 'showLogs' | 'scaleSet' | 'restartSet' | 'unblockRollout' | 'continueRollout'}`
>;

/** Returns the commands to show as CodeLenses. The lightbulb offers the rest. If there is no row, the set may not exist yet. */
function commandsFor(row: SetFacts['row']): readonly LensCommand[] {
  if (!row) return ['kubesets.portForward'];
  const always = ['kubesets.portForward', 'kubesets.showLogs'] as const;
  if (row.kind === 'daemonset') return [...always, 'kubesets.restartSet'];
  if (row.blocked?.starting === false) return ['kubesets.unblockRollout', ...always];
  if (row.held) return ['kubesets.continueRollout', ...always];
  return [...always, 'kubesets.scaleSet', 'kubesets.restartSet'];
}

function moreLens(name: string, commands: readonly unknown[]): SetLens {
  return {
    title: l10n.t('More…'),
    tooltip: l10n.t('Show all commands for {0}', name),
    command: 'kubesets.showSetCommands',
    arguments: [commands],
  };
}

function stateLens(row: StatefulSetRow | DaemonSetRow): SetLens {
  const { icon, tooltip } = present(row);
  const needsAttention =
    row.unready?.isProblem === true ||
    row.terminatingClaim !== undefined ||
    (row.kind === 'statefulset' && row.blocked?.starting === false);
  return {
    title: needsAttention ? `$(${icon})\u00a0${readyText(row)}` : readyText(row),
    tooltip: [...tooltip, l10n.t('Context {0}', visible(row.set.context))].join('\n'),
    command: 'kubesets.revealSet',
    arguments: [row.set],
  };
}

function commandLens(command: LensCommand, target: ManifestSelection['manifest']): SetLens {
  const { kind, name, ordinal } = target;
  return {
    title: titleOf(command),
    tooltip:
      ordinal === undefined ? `${kind} ${name}` : l10n.t('Forward a local port to {0}', `${name}-${ordinal}`),
    command,
    arguments: [{ manifest: target } satisfies ManifestSelection],
  };
}

function titleOf(command: LensCommand): string {
  switch (command) {
    case 'kubesets.portForward':
      return l10n.t('Port Forward');
    case 'kubesets.showLogs':
      return l10n.t('Show Pod Logs');
    case 'kubesets.scaleSet':
      return l10n.t('Scale');
    case 'kubesets.restartSet':
      return l10n.t('Restart');
    case 'kubesets.unblockRollout':
      return l10n.t('Unblock Rollout');
    case 'kubesets.continueRollout':
      return l10n.t('Continue Rollout');
  }
}
