import type { V1LabelSelector, V1Namespace, V1Pod } from '@kubernetes/client-node';
import * as l10n from '@vscode/l10n';
import { UserError } from '../../base/errors.ts';
import { allItems, typedClients, getObject, METADATA } from '../../kube/api/typedClients.ts';
import type { Json } from '../../kube/api/types.ts';
import { isOwnedBy } from '../plan/claims.worker.ts';
import type { Client } from '../../kube/client.ts';
import { METADATA_LIST } from '../../kube/api/list.ts';

export interface Step {
  /** The object's label in messages, for example `StatefulSet mongodb`. */
  readonly what: string;
  readonly path: string;
  readonly uid: string;
  readonly kind: string;
  readonly namespace: string | undefined;
  readonly name: string;
}

export interface Workload {
  readonly spec?: { readonly selector?: V1LabelSelector | Record<string, string> };
}

/** Returns a workload's pod selector as a query value, or undefined if the workload has no selector. */
export function selectorOf(workload: Workload | undefined): string | undefined {
  const selector = workload?.spec?.selector;
  if (!selector) return undefined;
  // A ReplicationController's selector is a plain map of labels.
  const structured = 'matchLabels' in selector || 'matchExpressions' in selector;
  const { matchLabels = {}, matchExpressions = [] } = (
    structured ? selector : { matchLabels: selector }
  ) as V1LabelSelector;
  return [
    ...Object.entries(matchLabels).map(([key, value]) => `${key}=${value}`),
    ...matchExpressions.map(({ key, operator, values = [] }) => {
      if (operator === 'Exists') return key;
      if (operator === 'DoesNotExist') return `!${key}`;
      return `${key} ${operator === 'In' ? 'in' : 'notin'} (${values.join(',')})`;
    }),
  ].join(',');
}

/** Counts the pods that a workload still owns. Fetches only the metadata of the pods that match the selector. */
export async function podsLeft(
  client: Client,
  step: Step,
  selector: string | undefined,
  signal: AbortSignal | undefined,
): Promise<number> {
  if (selector === undefined) return 0;
  return (await ownedPods(client, step, selector, signal, METADATA_LIST)).length;
}

async function ownedPods(
  client: Client,
  { namespace = '', uid }: Step,
  labelSelector: string,
  signal?: AbortSignal,
  accept?: string,
): Promise<readonly V1Pod[]> {
  const { core } = await typedClients(client, { signal, accept });
  return allItems(
    (page) => core.listNamespacedPod({ namespace, labelSelector, ...page }),
    (pod) => isOwnedBy(pod, uid),
  );
}

/** Returns the error for an object that wasn't deleted in time. The message says what blocks the deletion. */
export async function deletionTimeout(
  client: Client,
  step: Step,
  selector: string | undefined,
  ms: number,
): Promise<UserError> {
  const accept = step.kind === 'Namespace' ? undefined : METADATA;
  const live = await getObject<Json<V1Namespace>>(client, step.path, undefined, accept);
  const pods = selector === undefined ? [] : await ownedPods(client, step, selector);
  const blocks = [
    ...pods.map(({ metadata: { name = '', finalizers = [] } = {}, spec }) =>
      finalizers.length > 0
        ? l10n.t('pod {0} (finalizers {1})', name, finalizers.join(', '))
        : l10n.t('pod {0} on node {1}', name, spec?.nodeName ?? '—'),
    ),
    ...(live?.metadata?.finalizers ?? [])
      .filter((f) => f !== 'foregroundDeletion')
      .map((f) => l10n.t('finalizer {0}', f)),
    ...(step.kind === 'Namespace' ? (live?.status?.conditions ?? []) : [])
      .filter((c) => c.status === 'True' && c.message)
      .map((c) => c.message ?? ''),
  ];
  return new UserError({
    code: 'timeout',
    message: l10n.t(
      '{0} still exists after {1} s. Blocked by: {2}.',
      step.what,
      Math.round(ms / 1000),
      blocks.join('; ') || '—',
    ),
    remedy: l10n.t(
      'It remains marked for deletion. Fix the cause (for example a node that is down or a missing controller), then run the command again.',
    ),
  });
}
