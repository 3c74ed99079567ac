import type { DisposableStore } from '../base/disposable.ts';
import { applyManifest } from './applyManifest.ts';
import { connectByName, openNamesTerminal } from './connectByName.ts';
import { copyAsKubectl } from './copyAsKubectl.ts';
import { copyForwardAddress } from './copyForwardAddress.ts';
import { copyForwardConnection } from './copyForwardConnection.ts';
import { cordonNode, previewDrain, uncordonNode } from './cordon.ts';
import { deleteManifest } from './deleteManifest.ts';
import { deletePod } from './deletePod.ts';
import { deleteRows } from './deleteRows.ts';
import { DiffDocuments } from './diffDocuments.ts';
import { diffManifest } from './diffManifest.ts';
import { failoverDrill } from './failoverDrill.ts';
import { forceDeletePod } from './forceDeletePod.ts';
import { growVolumes, resumeReplacements } from './growVolumes.ts';
import { continueRollout, holdRollout } from './holdRollout.ts';
import {
  filterLog,
  pauseLog,
  resumeLog,
  saveLog,
  selectLogRange,
  toggleLogTimestamps,
  togglePreviousLog,
} from './logActions.ts';
import { openShell } from './openShell.ts';
import { PodLogs } from './podLogs.ts';
import { changeForwardPorts, portForward, portForwardAll } from './portForward.ts';
import { refresh } from './refresh.ts';
import { restartSet } from './restartSet.ts';
import { revealSet } from './revealSet.ts';
import { rollBack, showRevisions } from './revisions.ts';
import { restoreForwards, saveForwards } from './savedForwards.ts';
import { scaffoldDaemonSet, scaffoldStatefulSet } from './scaffold.ts';
import { scaleSet } from './scaleSet.ts';
import { selectContext } from './selectContext.ts';
import { selectNamespaces } from './selectNamespaces.ts';
import { showDetails, showYaml } from './showDetails.ts';
import { showLanding } from './showLanding.ts';
import { showLog } from './showLog.ts';
import { showLogs } from './showLogs.ts';
import { showMap } from './showMap.ts';
import { showAll, showOnlyProblems } from './showOnlyProblems.ts';
import { showSetCommands } from './showSetCommands.ts';
import { stopAllForwards, stopForward } from './stopForward.ts';
import { unblockRollout } from './unblockRollout.ts';
import type { MakeVerb, Verb, Wiring } from './verb.ts';

const verbs: readonly MakeVerb[] = [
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
  showLanding,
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
  showLogs,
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
  showLog,
];

export function makeVerbs(wiring: Wiring, store: DisposableStore): ReadonlyMap<string, Verb> {
  const podLogs = new PodLogs(wiring.worker, wiring.storage);
  const deps = { ...wiring, differences: store.add(new DiffDocuments()), podLogs };
  resumeReplacements(deps);
  return new Map(
    verbs.map((make) => {
      const verb = make(deps);
      return [verb.id, verb];
    }),
  );
}
