import type { DisposableStore } from './base/disposable.ts';
import { applyManifest } from './operations/apply/applyManifest.ui.ts';
import { connectByName, openNamesTerminal } from './features/forward/byName/connectByName.ui.ts';
import { copyAsKubectl } from './operations/plan/copyAsKubectl.ui.ts';
import { copyForwardAddress } from './features/forward/copyForwardAddress.ui.ts';
import { copyForwardConnection } from './features/forward/copyForwardConnection.ui.ts';
import { cordonNode, previewDrain, uncordonNode } from './operations/nodes/cordon.ui.ts';
import { deleteManifest } from './operations/delete/deleteManifest.ui.ts';
import { deletePod } from './operations/pods/deletePod.ui.ts';
import { deleteRows } from './operations/delete/deleteRows.ui.ts';
import { DiffDocuments } from './operations/apply/diffDocuments.ui.ts';
import { diffManifest } from './operations/apply/diffManifest.ui.ts';
import { failoverDrill } from './operations/pods/failoverDrill.ui.ts';
import { forceDeletePod } from './operations/pods/forceDeletePod.ui.ts';
import { growVolumes, resumeReplacements } from './operations/volumes/growVolumes.ui.ts';
import { continueRollout, holdRollout } from './operations/rollout/holdRollout.ui.ts';
import {
  filterLog,
  pauseLog,
  resumeLog,
  saveLog,
  selectLogRange,
  toggleLogTimestamps,
  togglePreviousLog,
} from './features/logs/logActions.ui.ts';
import { openShell } from './features/shell/openShell.ui.ts';
import { PodLogs } from './features/logs/podLogs.ui.ts';
import { changeForwardPorts, portForward, portForwardAll } from './features/forward/portForward.ui.ts';
import { refresh } from './features/contexts/refresh.ui.ts';
import { restartSet } from './operations/rollout/restart.ui.ts';
import { revealSet } from './features/tree/revealSet.ui.ts';
import { rollBack, showRevisions } from './operations/rollout/revisions.ui.ts';
import { restoreForwards, saveForwards } from './features/forward/savedForwards.ui.ts';
import { scaffoldDaemonSet, scaffoldStatefulSet } from './features/scaffold/scaffold.ui.ts';
import { scaleSet } from './operations/scale/scale.ui.ts';
import { selectContext } from './features/contexts/selectContext.ui.ts';
import { selectNamespaces } from './features/contexts/selectNamespaces.ui.ts';
import { showDetails, showYaml } from './features/details/showDetails.ui.ts';
import { showPlacement } from './features/editor/codeLens/showPlacement.ui.ts';
import { showOutput } from './features/output/showOutput.ui.ts';
import { showPodLogs } from './features/logs/showPodLogs.ui.ts';
import { showMap } from './features/map/showMap.ui.ts';
import { showAll, showOnlyProblems } from './features/tree/showOnlyProblems.ui.ts';
import { showSetCommands } from './features/editor/codeLens/showSetCommands.ui.ts';
import { stopAllForwards, stopForward } from './features/forward/stopForward.ui.ts';
import { unblockRollout } from './operations/rollout/unblockRollout.ui.ts';
import type { MakeCommand, Command, Wiring } from './host/command.ts';

const commands: readonly MakeCommand[] = [
  scaffoldStatefulSet,
  scaffoldDaemonSet,
  selectContext,
  selectNamespaces,
  refresh,
  showOnlyProblems,
  showAll,
  applyManifest,
  diffManifest,
  deleteManifest,
  portForward,
  portForwardAll,
  changeForwardPorts,
  saveForwards,
  restoreForwards,
  revealSet,
  showPlacement,
  showSetCommands,
  connectByName,
  openNamesTerminal,
  stopForward,
  stopAllForwards,
  copyForwardAddress,
  copyForwardConnection,
  deletePod,
  scaleSet,
  restartSet,
  showRevisions,
  rollBack,
  growVolumes,
  failoverDrill,
  unblockRollout,
  holdRollout,
  continueRollout,
  deleteRows,
  forceDeletePod,
  cordonNode,
  uncordonNode,
  previewDrain,
  showDetails,
  showYaml,
  showPodLogs,
  filterLog,
  pauseLog,
  resumeLog,
  saveLog,
  selectLogRange,
  toggleLogTimestamps,
  togglePreviousLog,
  showMap,
  openShell,
  copyAsKubectl,
  showOutput,
];

export function makeCommands(wiring: Wiring, store: DisposableStore): ReadonlyMap<string, Command> {
  const podLogs = new PodLogs(wiring.worker, wiring.storage);
  const deps = { ...wiring, differences: store.add(new DiffDocuments()), podLogs };
  resumeReplacements(deps);
  return new Map(
    commands.map((make) => {
      const command = make(deps);
      return [command.id, command];
    }),
  );
}
