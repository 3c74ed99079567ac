import * as vscode from 'vscode';
import { UserError } from '../../base/errors.ts';
import { listNames } from '../../host/selection.ts';
import type { WorkerClient } from '../../host/workerClient.ts';
import { clusterRef, type ClusterRef } from '../../state/objects/refs.ts';
import { type AffectedPods, type TerminatingClaims, planRequests } from './protocol.ts';

/** The state of the claims of the pods that a change deletes or re-creates. */
export interface ClaimCheck {
  /** True if none of the claims is being deleted. Only then may a dialog promise that volumes are kept. */
  readonly areKept: boolean;
  /** The first paragraphs of the dialog. Empty if `areKept` is true. */
  readonly warning: readonly string[];
  /** Reads the claims again. @throws UserError (`conflict`) if a claim was deleted that the warning didn't count */
  assertUnchanged(): Promise<void>;
}

/** Asks the server whether claims of these pods are being deleted. @throws UserError if it can't be reached */
export async function checkClaims(
  { worker }: { worker: WorkerClient },
  target: ClusterRef,
  pods: readonly AffectedPods[],
): Promise<ClaimCheck> {
  const read = async (): Promise<TerminatingClaims> =>
    pods.length === 0
      ? { names: [] }
      : worker.request(planRequests.terminatingClaims, { target: clusterRef(target), pods });
  const { names, error } = await read();
  const warning = [
    ...(names.length > 0 ? [lossText(names)] : []),
    ...(error === undefined
      ? []
      : [
          vscode.l10n.t(
            "Couldn't check whether volume claims are being deleted. If they are, their data is lost with the pods. {0}",
            error,
          ),
        ]),
  ];
  return {
    areKept: warning.length === 0,
    warning,
    async assertUnchanged() {
      const added = (await read()).names.find((name) => !names.includes(name));
      if (added === undefined) return;
      throw new UserError({
        code: 'conflict',
        message: vscode.l10n.t('Volume claim {0} is now being deleted. Your change was canceled.', added),
      });
    },
  };
}

function lossText(names: readonly string[]): string {
  return names.length === 1
    ? vscode.l10n.t(
        'Data loss: volume claim {0} is being deleted. Its data will be lost when the pods that use it are deleted or re-created. Back up the data first, or set the reclaim policy of its PersistentVolume to Retain.',
        listNames(names),
      )
    : vscode.l10n.t(
        'Data loss: volume claims {0} are being deleted. Their data will be lost when the pods that use them are deleted or re-created. Back up the data first, or set the reclaim policy of their PersistentVolumes to Retain.',
        listNames(names),
      );
}
