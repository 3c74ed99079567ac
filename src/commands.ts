import * as l10n from '@vscode/l10n';
import type { Commands, ManifestSet } from './host/command.ts';
import { isMember, isSetRow, type Row } from './views/rows/rows.ts';

const isStatefulSet = (row?: Row) => row?.type === 'statefulset';
const hasPod = (row: Row) => isMember(row) && row.pod !== undefined;
const isInRepair = (row: Row) => isMember(row) && row.pod?.isInRepair === true;
const isRepairable = (row: Row) => isInRepair(row) || (isMember(row) && row.pod?.isUnready === true);
const wantsPods = (row: Row) =>
  isSetRow(row) && (isStatefulSet(row) ? row.replicas : (row.eligible ?? row.desired)) > 0;
const isHeld = (row?: Row) => isStatefulSet(row) && row.held;
const isBlocked = (row: Row) => isStatefulSet(row) && row.blocked !== undefined;
/** Blocked by a pod that is no longer starting. */
const isStuck = (row?: Row) => isStatefulSet(row) && row.blocked?.starting === false;
const canRollOut = (row?: Row) => row !== undefined && !isStuck(row) && !isHeld(row);
const hasOperator = (row?: Row) => isSetRow(row) && row.manager?.type === 'operator';
const hasClaims = (row: Row) => isStatefulSet(row) && row.hasClaims === true;
/** The row of a pod doesn't say whether its StatefulSet has claim templates. */
const mayHaveClaims = (row: Row) => hasClaims(row) || (isMember(row) && row.set?.kind === 'StatefulSet');
/** The submenu of a set that is both held and blocked is full. Its pods and claims still offer their files. */
const isBrowsableSet = (row: Row) => hasClaims(row) && !(isHeld(row) && isBlocked(row));
const isExistingClaim = (row: Row) => row.type === 'claim' && !['Missing', 'Loading'].includes(row.phase);
const isClaimOfTemplate = (row: Row) => row.type === 'claim' && row.member !== undefined;
const isForward = ({ type }: Row) => type === 'forward' || type === 'forwardSet' || type === 'names';
/** The forwards of a set stop only together. */
const isStoppable = (row: Row) => (row.type === 'forward' ? row.memberOf === undefined : isForward(row));
const isMongoDB = (row: Row) =>
  row.type === 'forward' && row.system === 'mongodb' && row.state.type !== 'closed';

const patchSet = { statefulset: ['patch statefulsets.apps'], daemonset: ['patch daemonsets.apps'] } as const;

/** All commands, by their ID without `kubesets.`. CodeLenses and lightbulb actions appear in this order. */
export const commands = {
  // Manifests
  scaffoldStatefulSet: {
    load: async () => (await import('./features/scaffold/scaffold.ui.ts')).scaffoldStatefulSet,
  },
  scaffoldDaemonSet: {
    load: async () => (await import('./features/scaffold/scaffold.ui.ts')).scaffoldDaemonSet,
  },
  applyScaffold: {
    load: async () => (await import('./features/scaffold/scaffold.ui.ts')).applyScaffold,
    palette: false,
  },
  applyManifest: {
    load: async () => (await import('./operations/apply/applyManifest.ui.ts')).applyManifest,
    changes: true,
    fileLens: () => ({ title: l10n.t('Apply Manifest'), tooltip: l10n.t('Apply all objects in this file') }),
  },
  diffManifest: {
    load: async () => (await import('./operations/apply/diffManifest.ui.ts')).diffManifest,
    fileLens: () => ({
      title: l10n.t('Diff Manifest with Cluster'),
      tooltip: l10n.t('Compare this file with the cluster'),
    }),
  },
  deleteManifest: {
    load: async () => (await import('./operations/delete/delete.ui.ts')).deleteManifest,
    changes: true,
  },
  showRenderedChart: {
    load: async () => (await import('./features/editor/render/commands.ui.ts')).showRenderedChart,
  },
  selectValuesFiles: {
    load: async () => (await import('./features/editor/render/commands.ui.ts')).selectValuesFiles,
  },
  checkValues: {
    load: async () => (await import('./features/editor/render/remoteCharts.ui.ts')).checkValues,
  },
  selectChart: {
    load: async () => (await import('./features/editor/render/remoteCharts.ui.ts')).selectChart,
  },
  selectRelease: {
    load: async () => (await import('./features/editor/render/commands.ui.ts')).selectRelease,
  },
  checkUpgrade: {
    load: async () => (await import('./features/editor/render/commands.ui.ts')).checkUpgrade,
  },
  revealSet: {
    load: async () => (await import('./features/tree/revealSet.ui.ts')).revealSet,
    palette: false,
  },
  showPlacement: {
    load: async () => (await import('./features/editor/codeLens/showPlacement.ui.ts')).showPlacement,
    palette: false,
  },
  showSetCommands: {
    load: async () => (await import('./features/editor/codeLens/showSetCommands.ui.ts')).showSetCommands,
    palette: false,
  },

  // Views
  selectContext: {
    load: async () => (await import('./features/contexts/selectContext.ui.ts')).selectContext,
  },
  selectNamespaces: {
    load: async () => (await import('./features/contexts/selectNamespaces.ui.ts')).selectNamespaces,
  },
  chooseKubeconfig: {
    load: async () => (await import('./features/contexts/chooseKubeconfig.ui.ts')).chooseKubeconfig,
  },
  refresh: { load: async () => (await import('./features/contexts/refresh.ui.ts')).refresh },
  showOnlyProblems: {
    load: async () => (await import('./features/tree/showOnlyProblems.ui.ts')).showOnlyProblems,
  },
  showAll: { load: async () => (await import('./features/tree/showOnlyProblems.ui.ts')).showAll },
  showLog: { load: async () => (await import('./host/showOutput.ts')).showOutput },
  goToWorkload: { load: async () => (await import('./features/page/goToWorkload.ui.ts')).goToWorkload },
  showDetails: {
    load: async () => (await import('./features/page/showDetails.ui.ts')).showDetails,
    rows: (row) => isSetRow(row) || isMember(row) || row.type === 'node',
    single: true,
  },
  showYaml: {
    load: async () => (await import('./features/yaml/showYaml.ui.ts')).showYaml,
    rows: (row) => isSetRow(row) || hasPod(row) || row.type === 'node' || isExistingClaim(row),
  },
  showManager: {
    load: async () => (await import('./features/yaml/showYaml.ui.ts')).showManager,
    rows: hasOperator,
    single: true,
    action: {
      title: ({ name }) => l10n.t('Show Managing Resource of {0}', name),
      when: ({ row }) => hasOperator(row),
    },
    lens: { title: () => l10n.t('Show Managing Resource'), when: ({ row }) => hasOperator(row) },
  },
  showMap: { load: async () => (await import('./features/page/showDetails.ui.ts')).showMap },
  copyAsKubectl: {
    load: async () => (await import('./operations/kubectl/copyAsKubectl.ui.ts')).copyAsKubectl,
    rows: (row) => isSetRow(row) || hasPod(row),
  },

  // Port forwards
  portForward: {
    load: async () => (await import('./features/forward/portForward.ui.ts')).portForward,
    rows: (row) => wantsPods(row) || (isMember(row) && row.state !== 'excluded'),
    action: { title: forwardTitle },
    lens: { title: () => l10n.t('Port Forward') },
  },
  portForwardAll: {
    load: async () => (await import('./features/forward/portForward.ui.ts')).portForwardAll,
    rows: wantsPods,
  },
  changeForwardPorts: {
    load: async () => (await import('./features/forward/portForward.ui.ts')).changeForwardPorts,
    rows: (row) => isStoppable(row) && row.type !== 'names',
    palette: false,
  },
  resumeForwards: {
    load: async () => (await import('./features/forward/restoreForwards.ui.ts')).resumeForwards,
  },
  stopForward: {
    load: async () => (await import('./features/forward/stopForward.ui.ts')).stopForward,
    rows: isStoppable,
  },
  stopAllForwards: {
    load: async () => (await import('./features/forward/stopForward.ui.ts')).stopAllForwards,
  },
  copyForwardAddress: {
    load: async () => (await import('./features/forward/copyForwardAddress.ui.ts')).copyForwardAddress,
    rows: isForward,
    palette: false,
  },
  copyForwardConnection: {
    load: async () => (await import('./features/forward/copyForwardConnection.ui.ts')).copyForwardConnection,
    rows: isForward,
    palette: false,
  },
  openInMongoDB: {
    load: async () => (await import('./features/forward/openInMongoDB.ui.ts')).openInMongoDB,
    rows: (row) =>
      (row.type === 'forwardSet' && row.forwards.length === 1 ? row.forwards : [row]).some(isMongoDB),
    single: true,
    context: 'kubesets.hasMongoDB',
    palette: false,
  },
  connectByName: {
    load: async () => (await import('./features/forward/byName/connectByName.ui.ts')).connectByName,
    rows: (row) => isSetRow(row) || row.type === 'namespace',
    inTitle: true,
  },
  openNamesTerminal: {
    load: async () => (await import('./features/forward/byName/connectByName.ui.ts')).openNamesTerminal,
    rows: (row) => row.type === 'names' && row.state.type !== 'closed',
  },

  // Logs and shells
  showLogs: {
    load: async () => (await import('./features/logs/showPodLogs.ui.ts')).showPodLogs,
    rows: (row) => isSetRow(row) || hasPod(row) || row.type === 'container',
    needs: ['get pods/log'],
    action: { title: ({ name }) => l10n.t('Show Pod Logs of {0}…', name) },
    lens: { title: () => l10n.t('Show Pod Logs'), when: ({ row }) => row !== undefined },
  },
  showPreviousLog: {
    load: async () => (await import('./features/logs/showPodLogs.ui.ts')).showPreviousLog,
    rows: (row) => row.type === 'container' && row.restarts > 0,
    remedy: (row) => isSetRow(row) || hasPod(row),
    needs: ['get pods/log'],
    palette: false,
  },
  filterLog: { load: async () => (await import('./features/logs/logActions.ui.ts')).filterLog },
  pauseLog: { load: async () => (await import('./features/logs/logActions.ui.ts')).pauseLog },
  resumeLog: { load: async () => (await import('./features/logs/logActions.ui.ts')).resumeLog },
  saveLog: { load: async () => (await import('./features/logs/logActions.ui.ts')).saveLog },
  selectLogRange: { load: async () => (await import('./features/logs/logActions.ui.ts')).selectLogRange },
  toggleLogTimestamps: {
    load: async () => (await import('./features/logs/logActions.ui.ts')).toggleLogTimestamps,
  },
  toggleRawLog: { load: async () => (await import('./features/logs/logActions.ui.ts')).toggleRawLog },
  togglePreviousLog: {
    load: async () => (await import('./features/logs/logActions.ui.ts')).togglePreviousLog,
  },
  openShell: {
    load: async () => (await import('./features/shell/openShell.ui.ts')).openShell,
    rows: (row) =>
      (hasPod(row) && !isInRepair(row)) || (row.type === 'container' && row.status === 'NotReady'),
    changes: true,
    needs: ['create pods/exec'],
  },
  openDebugContainer: {
    load: async () => (await import('./features/shell/openDebugContainer.ui.ts')).openDebugContainer,
    rows: (row) => row.type === 'container',
    single: true,
    changes: true,
    needs: ['patch pods/ephemeralcontainers', 'create pods/exec'],
  },
  repairPod: {
    load: async () => (await import('./features/shell/repairPod.ui.ts')).repairPod,
    // Only containers that aren't ready have a row.
    rows: (row) => isRepairable(row) || row.type === 'container',
    remedy: (row) => (isSetRow(row) ? row.unready?.state !== 'ready' : isRepairable(row)),
    single: true,
    changes: true,
    // The role `edit` can't add ephemeral containers. The plan says so, which helps more than a missing command.
    needs: ['patch pods', 'create pods/exec'],
  },
  finishRepair: {
    load: async () => (await import('./features/shell/repairPod.ui.ts')).finishRepair,
    rows: isInRepair,
    remedy: (row) => isSetRow(row) || isInRepair(row),
    single: true,
    changes: true,
    needs: ['patch pods', 'delete pods'],
  },
  measureVolumes: {
    load: async () => (await import('./features/shell/measureVolumes.ui.ts')).measureVolumes,
    rows: (row) =>
      (row.type === 'claim' ? row.mountedBy : isMember(row) ? row.pod?.claims : undefined) !== undefined,
    single: true,
    changes: true,
    needs: ['create pods/exec'],
  },

  // Files
  browseFiles: {
    load: async () => (await import('./features/files/browseFiles.ui.ts')).browseFiles,
    rows: (row) => isBrowsableSet(row) || hasPod(row) || (row.type === 'claim' && row.phase === 'Bound'),
    single: true,
    changes: true,
    needs: ['create pods/exec'],
  },
  refreshFiles: {
    load: async () => (await import('./features/files/fileCommands.ui.ts')).refreshFiles,
    palette: false,
  },
  compareFile: {
    load: async () => (await import('./features/files/fileCommands.ui.ts')).compareFile,
    palette: false,
  },
  downloadFiles: {
    load: async () => (await import('./features/files/fileCommands.ui.ts')).downloadFiles,
    palette: false,
  },
  uploadFiles: {
    load: async () => (await import('./features/files/fileCommands.ui.ts')).uploadFiles,
    palette: false,
  },
  allowFileChanges: {
    load: async () => (await import('./features/files/fileCommands.ui.ts')).allowFileChanges,
  },
  closeVolume: {
    load: async () => (await import('./features/files/fileCommands.ui.ts')).closeVolume,
    palette: false,
  },
  deleteFile: {
    load: async () => (await import('./features/files/fileCommands.ui.ts')).deleteFile,
    palette: false,
  },

  // Operations
  fixInEditor: {
    load: async () => (await import('./operations/edit/editWorkload.ui.ts')).fixInEditor,
    remedy: (row) => (isSetRow(row) || isMember(row)) && row.set !== undefined,
    single: true,
    changes: true,
    fightsOperator: true,
    palette: false,
  },
  // It needs no permission, because the source can be in the workspace.
  editWorkload: {
    load: async () => (await import('./operations/edit/editWorkload.ui.ts')).editWorkload,
    rows: isSetRow,
    single: true,
    changes: true,
    fightsOperator: true,
  },
  applyEdit: {
    load: async () => (await import('./operations/edit/applyEdit.ui.ts')).applyEdit,
    palette: false,
  },
  reloadEdit: {
    load: async () => (await import('./operations/edit/applyEdit.ui.ts')).reloadEdit,
    palette: false,
  },
  unblockRollout: {
    load: async () => (await import('./operations/rollout/unblockRollout.ui.ts')).unblockRollout,
    rows: isBlocked,
    remedy: isBlocked,
    single: true,
    changes: true,
    needs: ['delete pods'],
    action: {
      title: ({ name }) => l10n.t('Unblock Rollout of {0}…', name),
      when: ({ kind, row }) => (row ? isBlocked(row) : kind === 'StatefulSet'),
    },
    lens: { title: () => l10n.t('Unblock Rollout'), when: ({ row }) => isStuck(row), first: true },
  },
  continueRollout: {
    load: async () => (await import('./operations/rollout/holdRollout.ui.ts')).continueRollout,
    rows: isHeld,
    single: true,
    changes: true,
    fightsOperator: true,
    needs: ['patch statefulsets.apps'],
    action: {
      title: ({ name }) => l10n.t('Continue Rollout of {0}…', name),
      when: ({ kind, row }) => (row ? isHeld(row) : kind === 'StatefulSet'),
    },
    lens: {
      title: () => l10n.t('Continue Rollout'),
      when: ({ row }) => isHeld(row) && !isStuck(row),
      first: true,
    },
  },
  scaleSet: {
    load: async () => (await import('./operations/scale/scale.ui.ts')).scaleSet,
    rows: isStatefulSet,
    single: true,
    changes: true,
    fightsOperator: true,
    needs: ['patch statefulsets.apps/scale'],
    action: { title: ({ name }) => l10n.t('Scale {0}…', name), when: ({ kind }) => kind === 'StatefulSet' },
    lens: { title: () => l10n.t('Scale'), when: ({ row }) => isStatefulSet(row) && canRollOut(row) },
  },
  restartSet: {
    load: async () => (await import('./operations/rollout/restart.ui.ts')).restartSet,
    rows: isSetRow,
    changes: true,
    needs: { ...patchSet, onDelete: ['delete pods'] },
    action: { title: ({ name }) => l10n.t('Restart {0}…', name) },
    lens: { title: () => l10n.t('Restart'), when: ({ row }) => canRollOut(row) },
  },
  holdRollout: {
    load: async () => (await import('./operations/rollout/holdRollout.ui.ts')).holdRollout,
    rows: isStatefulSet,
    single: true,
    changes: true,
    fightsOperator: true,
    needs: ['patch statefulsets.apps'],
    action: {
      title: ({ name }) => l10n.t('Hold Rollout of {0}…', name),
      when: ({ kind, row }) => kind === 'StatefulSet' && !isHeld(row),
    },
  },
  showRevisions: {
    load: async () => (await import('./operations/rollout/revisions.ui.ts')).showRevisions,
    rows: isSetRow,
    single: true,
    action: { title: ({ name }) => l10n.t('Show Revisions of {0}…', name) },
  },
  rollBack: {
    load: async () => (await import('./operations/rollout/revisions.ui.ts')).rollBack,
    rows: isSetRow,
    remedy: isSetRow,
    single: true,
    changes: true,
    fightsOperator: true,
    needs: patchSet,
    action: { title: ({ name }) => l10n.t('Roll Back {0}…', name) },
  },
  growVolumes: {
    load: async () => (await import('./operations/volumes/growVolumes.ui.ts')).growVolumes,
    rows: (row) => hasClaims(row) || isClaimOfTemplate(row),
    remedy: mayHaveClaims,
    single: true,
    changes: true,
    fightsOperator: true,
    needs: [
      'patch persistentvolumeclaims',
      'create statefulsets.apps',
      'patch statefulsets.apps',
      'delete statefulsets.apps',
    ],
    action: {
      title: ({ name }) => l10n.t('Grow Volumes of {0}…', name),
      when: ({ kind, hasClaims }) => kind === 'StatefulSet' && hasClaims,
    },
  },
  replaceVolume: {
    load: async () => (await import('./operations/volumes/replaceVolume.ui.ts')).replaceVolume,
    rows: isClaimOfTemplate,
    remedy: mayHaveClaims,
    single: true,
    changes: true,
    needs: ['delete persistentvolumeclaims', 'delete pods'],
  },
  failoverDrill: {
    load: async () => (await import('./operations/pods/failoverDrill.ui.ts')).failoverDrill,
    rows: isSetRow,
    single: true,
    changes: true,
    unprotectedOnly: true,
    needs: ['delete pods'],
    action: { title: ({ name }) => l10n.t('Run Failover Drill on {0}…', name) },
  },
  deletePod: {
    load: async () => (await import('./operations/pods/deletePod.ui.ts')).deletePod,
    rows: hasPod,
    changes: true,
    needs: ['delete pods'],
    action: { title: ({ name }) => l10n.t('Delete Pod of {0}…', name) },
  },
  forceDeletePod: {
    load: async () => (await import('./operations/pods/deletePod.ui.ts')).forceDeletePod,
    rows: hasPod,
    changes: true,
    needs: ['delete pods'],
    action: { title: ({ name }) => l10n.t('Force Delete Pod of {0}…', name) },
  },
  delete: {
    load: async () => (await import('./operations/delete/delete.ui.ts')).deleteRows,
    rows: isSetRow,
    changes: true,
    fightsOperator: true,
    needs: {
      statefulset: ['delete statefulsets.apps'],
      daemonset: ['delete daemonsets.apps'],
    },
    action: { title: ({ kind, name }) => l10n.t('Delete {0} {1}…', kind, name) },
  },
  deleteClaim: {
    load: async () => (await import('./operations/delete/delete.ui.ts')).deleteRows,
    rows: (row) => row.type === 'claim' && row.retained !== undefined,
    palette: false,
    changes: true,
    needs: ['delete persistentvolumeclaims'],
  },
  cordon: {
    load: async () => (await import('./operations/nodes/cordon.ui.ts')).cordonNode,
    rows: (row) => row.type === 'node' && !row.unschedulable,
    changes: true,
    needs: ['patch nodes'],
  },
  uncordon: {
    load: async () => (await import('./operations/nodes/cordon.ui.ts')).uncordonNode,
    rows: (row) => row.type === 'node' && row.unschedulable,
    remedy: (row) => isSetRow(row) || isMember(row) || row.type === 'node',
    changes: true,
    needs: ['patch nodes'],
  },
  previewDrain: {
    load: async () => (await import('./operations/nodes/cordon.ui.ts')).previewDrain,
    rows: (row) => row.type === 'node',
    single: true,
  },
} satisfies Commands;

function forwardTitle({ name, ordinal, port }: ManifestSet): string {
  if (ordinal === undefined) {
    return port === undefined
      ? l10n.t('Port Forward to a Pod of {0}…', name)
      : l10n.t('Forward Port {0} of {1}…', String(port), name);
  }
  return port === undefined
    ? l10n.t('Port Forward to {0}…', `${name}-${ordinal}`)
    : l10n.t('Forward Port {0} of {1}', String(port), `${name}-${ordinal}`);
}
