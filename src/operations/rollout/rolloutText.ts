import * as l10n from '@vscode/l10n';
import type { Permission } from '../../kube/api/types.ts';
import type { PodRef, SetRef } from '../../state/objects/refs.ts';
import type { KubectlCommand } from '../plan/kubectl.ui.ts';
import { type AffectedPods, type SetSpec, setPermission } from '../plan/protocol.ts';

/** Returns the permissions that are required to change a pod template and to delete the pods that would block its rollout. */
export function rolloutPermissions(set: SetRef, unready: readonly PodRef[]): readonly Permission[] {
  const { namespace } = set;
  const deletion = { verb: 'delete', resource: 'pods', namespace };
  return [setPermission(set, 'patch'), ...(unready.length > 0 ? [deletion] : [])];
}

export function podDeletions(pods: readonly PodRef[]): readonly Permission[] {
  const namespaces = new Set(pods.map(({ namespace }) => namespace));
  return [...namespaces].map((namespace) => ({ verb: 'delete', resource: 'pods', namespace }));
}

export function deletions(pods: readonly PodRef[]): readonly KubectlCommand[] {
  return pods.map(({ namespace, name }) => ['-n', namespace, 'delete', `pod/${name}`]);
}

/** Returns the pods that a change of the pod template affects. */
export function rolloutPods(set: SetRef, { firstOrdinal, partition }: SetSpec): AffectedPods {
  return { ...set, lowest: firstOrdinal + partition };
}

/** Describes which pods are re-created after a change of the pod template, and in which order. */
export function rolloutText(
  { kind, name }: SetRef,
  spec: SetSpec,
  keepsVolumes: boolean,
  unready: SetSpec['unready'] = spec.unready,
): readonly string[] {
  const { pods, firstOrdinal, partition, maxUnavailable } = spec;
  if (pods === 0) return [l10n.t('It has no pods at the moment.')];
  if (spec.updatesOnDelete) {
    return [l10n.t('Its update strategy is OnDelete: each pod is updated only after you delete it.')];
  }
  const pace = /^0%?$/.test(maxUnavailable)
    ? l10n.t('Each new pod starts before the old one is deleted.')
    : l10n.t('At most {0} will be unavailable at a time.', maxUnavailable);
  if (kind === 'DaemonSet') {
    return [`${l10n.t('{0} pods will be re-created on the same nodes.', pods)} ${pace}`];
  }
  const last = firstOrdinal + pods - 1;
  const first = firstOrdinal + partition;
  if (first > last) return [l10n.t('No pods will be updated: the partition is {0}.', partition)];
  const range = recreationText(`${name}-${last}`, `${name}-${first}`, keepsVolumes);
  return [
    first === last ? range : `${range} ${pace}`,
    ...(partition > 0
      ? [l10n.t("Pods with ordinals below {0} won't be updated: the partition is {1}.", first, partition)]
      : []),
    ...(unready.length > 0
      ? [
          l10n.t(
            "These pods aren't ready and will be deleted first, so that they don't block the update: {0}.",
            unready.map((pod) => pod.name).join(', '),
          ),
        ]
      : []),
  ];
}

function recreationText(from: string, to: string, keepsVolumes: boolean): string {
  if (from === to) {
    return keepsVolumes
      ? l10n.t('{0} will be re-created with the same name and volumes.', from)
      : l10n.t('{0} will be re-created.', from);
  }
  return keepsVolumes
    ? l10n.t('The pods from {0} to {1} will be re-created with the same names and volumes.', from, to)
    : l10n.t('The pods from {0} to {1} will be re-created.', from, to);
}
