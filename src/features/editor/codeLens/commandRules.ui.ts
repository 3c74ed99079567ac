import type { CommandId, ManifestSelection } from '../../../host/contributions.ts';
import type { LiveContext } from '../../../host/liveCluster.ts';
import type { Operation } from '../../../state/protocol.ts';
import type { DaemonSetRow, StatefulSetRow } from '../../../state/rows/rows.ts';

/** The permission that each command requires. `update` and `delete` apply to the set itself. `change` covers any other change. */
const needs: Readonly<Partial<Record<CommandId, Operation | 'update' | 'delete' | 'change'>>> = {
  'kubesets.applyManifest': 'change',
  'kubesets.delete': 'delete',
  'kubesets.showLogs': 'logs',
  'kubesets.scaleSet': 'scale',
  'kubesets.restartSet': 'update',
  'kubesets.rollBack': 'update',
  'kubesets.holdRollout': 'update',
  'kubesets.continueRollout': 'update',
  'kubesets.growVolumes': 'grow',
  'kubesets.unblockRollout': 'deletePod',
  'kubesets.failoverDrill': 'deletePod',
  'kubesets.deletePod': 'deletePod',
  'kubesets.forceDeletePod': 'deletePod',
};

/** Returns whether the user may run a command, based on the known permissions. If no cluster is connected, all commands are offered. */
export function isAllowed(
  command: CommandId,
  live: LiveContext | undefined,
  set?: ManifestSelection['manifest'],
): boolean {
  const need = needs[command];
  if (!live || !need) return true;
  if (live.readOnly && need !== 'logs') return false;
  if (live.isProtected && command === 'kubesets.failoverDrill') return false;
  if (!set || need === 'change') return true;
  const denied = live.denied?.[set.namespace ?? live.namespace] ?? [];
  return !denied.includes(need === 'update' || need === 'delete' ? `${need}${set.kind}` : need);
}

/** Returns whether a command makes sense in the current state of the set. Without a row, the state is unknown. */
export function isUseful(command: CommandId, row: StatefulSetRow | DaemonSetRow | undefined): boolean {
  if (row?.kind !== 'statefulset') return true;
  if (command === 'kubesets.unblockRollout') return row.blocked !== undefined;
  if (command === 'kubesets.continueRollout') return row.held;
  return command !== 'kubesets.holdRollout' || !row.held;
}
