import * as l10n from '@vscode/l10n';
import { visible, withoutIcons } from '../../../base/visible.ts';
import { commandEntries, type Commands, isAllowed } from '../../../host/command.ts';
import type { LiveContext } from '../../../host/liveCluster.ts';
import type { Manifest } from '../../../manifests/yaml/parse.ts';
import type { PlacementPreview } from '../../../state/objects/lookups.ts';
import { rowCause } from '../../../views/rows/rowCause.ts';
import type { SetRow } from '../../../views/rows/rows.ts';
import { present, readyText } from '../../../views/text/present.ts';
import { placementLens, type SetLens } from './placementLens.ts';
import { allowedCommands, type SetCommandState, setIn, type SetInText } from './setCommands.ui.ts';

export interface SetWithLenses extends SetInText {
  /** Set if `target` is what an overlay makes of the set. With siblings, it makes several sets of it. */
  readonly overlay?: { readonly hasSiblings: boolean } | undefined;
}

export interface SetFacts extends SetCommandState {
  /** True if the Sets view lacks the row. */
  readonly isUnlisted?: boolean;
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

/** Returns the commands that apply to the whole file. */
export function fileLenses(
  commands: Commands,
  file: unknown,
  live: LiveContext | undefined,
): readonly SetLens[] {
  return commandEntries(commands).flatMap(([name, command]) =>
    command.fileLens && isAllowed(command, live)
      ? {
          title: command.title(),
          tooltip: command.fileLens(),
          command: `kubesets.${name}`,
          arguments: [file],
        }
      : [],
  );
}

/** @param chosen the chosen deployment, if any. `doubt` says why its namespace is unknown */
export function overlayLens(
  file: unknown,
  chosen?: { readonly name: string; readonly tool: string | undefined; readonly doubt?: string | undefined },
): SetLens {
  return {
    title: chosen
      ? `${chosen.tool ?? l10n.t('Overlay')}: ${withoutIcons(chosen.name)}`
      : l10n.t('Select Overlay…'),
    tooltip:
      chosen?.doubt === undefined
        ? l10n.t("Select the overlay that this file's commands act on")
        : l10n.t("{0} Select the namespace that this file's commands act on.", visible(chosen.doubt)),
    command: 'kubesets.selectOverlay',
    arguments: [file],
  };
}

/** Returns a set's most useful commands, its state, and its nodes if the manifest would change them. */
export function createSetLenses(commands: Commands, set: SetWithLenses, facts: SetFacts): readonly SetLens[] {
  const { row, placementPreview, isUnlisted = false } = facts;
  const origin = { isOutOfSight: set.overlay !== undefined || isUnlisted, isAssumed: !set.target.namespace };
  const state = row ? [stateLens(row, origin)] : [];
  // Commands wouldn't show which of the sets they are for.
  if (set.overlay?.hasSiblings) return state;
  const lenses = allowedCommands(commands, set.target, facts)
    .filter(({ lens }) => row && lens?.when(row))
    .sort((a, b) => Number(!a.lens?.first) - Number(!b.lens?.first))
    .map(({ command, title }) => {
      return {
        command,
        title: title(),
        tooltip: targetText(set.target),
        arguments: [{ manifest: set.target }],
      };
    });
  const nodes = row?.type === 'daemonset' ? row.eligible : undefined;
  // A failed node is eligible only if it still has a pod.
  const isChanged =
    placementPreview &&
    (nodes === undefined ||
      nodes < placementPreview.reaches ||
      nodes > placementPreview.reaches + (placementPreview.notReady ?? 0));
  const actions = [...lenses, ...(row ? [moreLens(row)] : [])];
  return [
    // A narrow editor cuts off the last lenses, but the user must see which set the commands are for.
    ...(origin.isOutOfSight || origin.isAssumed ? [...state, ...actions] : [...actions, ...state]),
    ...(isChanged ? [placementLens(set.target.name, placementPreview)] : []),
  ];
}

function moreLens(row: SetRow): SetLens {
  return {
    title: l10n.t('More…'),
    tooltip: l10n.t('Show all commands for {0}', row.set.name),
    command: 'kubesets.showMoreActions',
    arguments: [{ row }],
  };
}

/** The file doesn't show the name and namespace of an overlay's set, and the Sets view may lack its row. */
function stateLens(
  row: SetRow,
  { isOutOfSight, isAssumed }: Readonly<Record<'isOutOfSight' | 'isAssumed', boolean>>,
): SetLens {
  const { icon, tooltip } = present(row);
  const needsAttention = rowCause(row) !== undefined;
  const { name, namespace } = row.set;
  const place = isAssumed ? l10n.t('{0} (assumed)', namespace) : namespace;
  const text =
    isOutOfSight || isAssumed ? l10n.t('{0} in {1}: {2}', name, place, readyText(row)) : readyText(row);
  return {
    title: needsAttention ? `$(${icon})\u00a0${text}` : text,
    tooltip: [...tooltip, l10n.t('Context {0}', visible(row.set.context))].join('\n'),
    command: isOutOfSight ? 'kubesets.showDetails' : 'kubesets.revealSet',
    arguments: [isOutOfSight ? { row } : row.set],
  };
}

function targetText({ kind, namespace, name }: SetInText['target']): string {
  return namespace === undefined ? `${kind} ${name}` : `${kind} ${namespace}/${name}`;
}
