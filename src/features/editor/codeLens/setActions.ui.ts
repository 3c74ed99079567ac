import * as vscode from 'vscode';
import type { CommandId } from '../../../host/contributions.ts';
import type { LiveCluster } from '../../../host/liveCluster.ts';
import type { DaemonSetRow, StatefulSetRow } from '../../../state/rows/rows.ts';
import type { Documents } from '../documents.ui.ts';
import { isAllowed, isUseful } from './commandRules.ui.ts';
import { setCommandsAt, type SetCommand } from './setCommands.ts';

const kind = vscode.CodeActionKind.Empty.append('kubesets');

interface SetActionsDeps {
  readonly documents: Documents;
  readonly cluster: Pick<LiveCluster, 'live'>;
  readonly rowOf: (set: SetCommand['target']) => StatefulSetRow | DaemonSetRow | undefined;
}

/**
 * Adds commands for StatefulSets and DaemonSets to the lightbulb in manifests. The commands also appear without a cluster and in Restricted
 * Mode. In those cases, running a command explains what is missing.
 */
export function registerSetActions({ documents, cluster, rowOf }: SetActionsDeps): vscode.Disposable {
  const provider: vscode.CodeActionProvider = {
    provideCodeActions(document, range, context) {
      if (context.only && !context.only.contains(kind)) return undefined;
      const manifest = documents.get(document);
      if (!manifest) return undefined;
      return actionsFor(setCommandsAt(manifest, document.offsetAt(range.start)), { cluster, rowOf });
    },
  };
  return vscode.languages.registerCodeActionsProvider({ language: 'yaml' }, provider, {
    providedCodeActionKinds: [kind],
  });
}

/** Returns the actions that are allowed and useful at the moment. */
export function actionsFor(
  commands: readonly SetCommand[],
  { cluster, rowOf }: Omit<SetActionsDeps, 'documents'>,
): vscode.CodeAction[] {
  return commands
    .filter(({ id, target }) => {
      const command = commandOf(id);
      return isAllowed(command, cluster.live, target) && isUseful(command, rowOf(target));
    })
    .map(toAction);
}

function commandOf(id: SetCommand['id']): CommandId {
  return id === 'forwardPort' ? 'kubesets.portForward' : `kubesets.${id}`;
}

function toAction({ id, target }: SetCommand): vscode.CodeAction {
  const action = new vscode.CodeAction(titleOf({ id, target }), kind.append(id));
  action.command = { command: commandOf(id), title: action.title, arguments: [{ manifest: target }] };
  return action;
}

function titleOf({ id, target: { kind: set, name, ordinal, port } }: SetCommand): string {
  switch (id) {
    case 'forwardPort':
      return set === 'StatefulSet'
        ? vscode.l10n.t('Forward Port {0} of {1}', String(port), `${name}-${ordinal}`)
        : vscode.l10n.t('Forward Port {0} of {1}…', String(port), name);
    case 'portForward':
      return set === 'StatefulSet'
        ? vscode.l10n.t('Port Forward to {0}…', `${name}-${ordinal}`)
        : vscode.l10n.t('Port Forward to a Pod of {0}…', name);
    case 'showLogs':
      return vscode.l10n.t('Show Pod Logs of {0}…', name);
    case 'unblockRollout':
      return vscode.l10n.t('Unblock Rollout of {0}…', name);
    case 'continueRollout':
      return vscode.l10n.t('Continue Rollout of {0}…', name);
    case 'holdRollout':
      return vscode.l10n.t('Hold Rollout of {0}…', name);
    case 'scaleSet':
      return vscode.l10n.t('Scale {0}…', name);
    case 'restartSet':
      return vscode.l10n.t('Restart {0}…', name);
    case 'showRevisions':
      return vscode.l10n.t('Show Revisions of {0}…', name);
    case 'rollBack':
      return vscode.l10n.t('Roll Back {0}…', name);
    case 'growVolumes':
      return vscode.l10n.t('Grow Volumes of {0}…', name);
    case 'failoverDrill':
      return vscode.l10n.t('Run Failover Drill on {0}…', name);
    case 'deletePod':
      return vscode.l10n.t('Delete Pod of {0}…', name);
    case 'forceDeletePod':
      return vscode.l10n.t('Force Delete Pod of {0}…', name);
    case 'delete':
      return vscode.l10n.t('Delete {0} {1}…', set, name);
  }
}
