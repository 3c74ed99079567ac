import * as l10n from '@vscode/l10n';
import { visible } from '../../../base/visible.ts';
import { entriesOf, isAllowed, type Commands } from '../../../host/command.ts';
import type { LiveContext } from '../../../host/liveCluster.ts';
import type { Manifest } from '../../../manifests/yaml/parse.ts';
import type { PlacementPreview } from '../../../state/objects/lookups.ts';
import type { DaemonSetRow, StatefulSetRow } from '../../../views/rows/rows.ts';
import { rowCause } from '../../../views/rows/rowCause.ts';
import { present, readyText } from '../../../views/text/present.ts';
import { placementLens, type SetLens } from './placementLens.ts';
import { offered, setIn, type SetCommand, type SetInText, type SetCommandState } from './setCommands.ui.ts';

export interface SetFacts extends SetCommandState {
  /** The nodes on which the DaemonSet in the editor would run. */
  readonly placementPreview?: PlacementPreview | undefined;
}

/** Returns the sets in a file, with their offsets in UTF-16 code units. */
export function setsIn(manifest: Manifest): readonly (SetInText & { readonly offset: number })[] {
  if (manifest.templated) return [];
  return manifest.documents.flatMap(({ objects }) =>
    objects.flatMap((object) => {
      const target = setIn(object);
      return target ? [{ object, target, offset: object.node.range.start }] : [];
    }),
  );
}

/** Returns the commands that apply to the whole file. They appear once, at the top. */
export function fileLenses(
  commands: Commands,
  file: unknown,
  live: LiveContext | undefined,
): readonly SetLens[] {
  return entriesOf(commands).flatMap(([name, command]) =>
    command.fileLens && isAllowed(command, live)
      ? { ...command.fileLens(), command: `kubesets.${name}`, arguments: [file] }
      : [],
  );
}

/**
 * Returns the most useful commands for a set, followed by the set's state. For a DaemonSet, the node count appears only if applying the
 * manifest would change it.
 */
export function lensesOf(commands: Commands, set: SetInText, facts: SetFacts): readonly SetLens[] {
  const { row, placementPreview } = facts;
  const all = entriesOf(commands);
  const sorted = all.toSorted(([, a], [, b]) => Number(!a.lens?.first) - Number(!b.lens?.first));
  const nodes = row?.type === 'daemonset' ? row.eligible : undefined;
  // A failed node is eligible only if it still has a pod.
  const isChanged =
    placementPreview &&
    (nodes === undefined ||
      nodes < placementPreview.reaches ||
      nodes > placementPreview.reaches + (placementPreview.notReady ?? 0));
  return [
    ...offered('lens', sorted, set, facts).map(commandLens),
    ...(row ? [moreLens(set.target.name, offered('action', all, set, facts)), stateLens(row)] : []),
    ...(isChanged ? [placementLens(set.target.name, placementPreview)] : []),
  ];
}

function moreLens(name: string, commands: readonly SetCommand[]): SetLens {
  return {
    title: l10n.t('More…'),
    tooltip: l10n.t('Show all commands for {0}', name),
    command: 'kubesets.showSetCommands',
    arguments: [commands],
  };
}

function stateLens(row: StatefulSetRow | DaemonSetRow): SetLens {
  const { icon, tooltip } = present(row);
  const needsAttention = rowCause(row) !== undefined;
  return {
    title: needsAttention ? `$(${icon})\u00a0${readyText(row)}` : readyText(row),
    tooltip: [...tooltip, l10n.t('Context {0}', visible(row.set.context))].join('\n'),
    command: 'kubesets.revealSet',
    arguments: [row.set],
  };
}

function commandLens(command: SetCommand): SetLens {
  const { kind, name, ordinal } = command.arguments[0].manifest;
  const tooltip =
    ordinal === undefined ? `${kind} ${name}` : l10n.t('Forward a local port to {0}', `${name}-${ordinal}`);
  return { ...command, tooltip };
}
