import * as l10n from '@vscode/l10n';
import { UserError } from '../../base/errors.ts';
import { ownersOf } from '../plan/claims.worker.ts';
import type { Client } from '../../kube/client.ts';
import { listAll, METADATA_LIST, type RawObject } from '../../kube/api/list.ts';
import { getObject, METADATA } from '../../kube/api/objects.ts';

export interface Step {
  /** The object's label in messages, for example `StatefulSet mongodb`. */
  readonly what: string;
  readonly path: string;
  readonly uid: string;
  readonly kind: string;
  readonly namespace: string | undefined;
  readonly name: string;
}

/** Returns a workload's pod selector as a query value, or undefined if the workload has no selector. */
export function selectorOf(workload: RawObject | undefined): string | undefined {
  const spec = workload?.spec as { readonly selector?: Selector | Record<string, string> } | undefined;
  const selector = spec?.selector;
  if (!selector) return undefined;
  // A ReplicationController's selector is a plain map of labels.
  const structured = 'matchLabels' in selector || 'matchExpressions' in selector;
  const { matchLabels = {}, matchExpressions = [] } = (
    structured ? selector : { matchLabels: selector }
  ) as Selector;
  return [
    ...Object.entries(matchLabels).map(([key, value]) => `${key}=${value}`),
    ...matchExpressions.map(({ key, operator, values = [] }) => {
      if (operator === 'Exists') return key;
      if (operator === 'DoesNotExist') return `!${key}`;
      return `${key} ${operator === 'In' ? 'in' : 'notin'} (${values.join(',')})`;
    }),
  ].join(',');
}

interface Selector {
  readonly matchLabels?: Readonly<Record<string, string>>;
  readonly matchExpressions?: readonly {
    readonly key: string;
    readonly operator: string;
    readonly values?: readonly string[];
  }[];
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
  step: Step,
  selector: string,
  signal?: AbortSignal,
  accept?: string,
): Promise<readonly RawObject[]> {
  const { objects } = await listAll<RawObject>({
    client,
    path: `/api/v1/namespaces/${encodeURIComponent(step.namespace ?? '')}/pods`,
    query: { labelSelector: selector },
    trim: (raw) =>
      ownersOf(raw as RawObject).some(({ uid }) => uid === step.uid) ? (raw as RawObject) : undefined,
    ...(accept ? { accept } : {}),
    ...(signal ? { signal } : {}),
  });
  return objects;
}

/** Returns the error for an object that wasn't deleted in time. The message says what blocks the deletion. */
export async function deletionTimeout(
  client: Client,
  step: Step,
  selector: string | undefined,
  ms: number,
): Promise<UserError> {
  const accept = step.kind === 'Namespace' ? undefined : METADATA;
  const live = await getObject(client, step.path, undefined, undefined, accept);
  const pods = selector === undefined ? [] : await ownedPods(client, step, selector);
  const conditions = (live?.status as { conditions?: readonly { status: string; message?: string }[] })
    ?.conditions;
  const blocks = [
    ...pods.map((pod) => {
      const { name = '' } = pod.metadata ?? {};
      const finalizers = finalizersOf(pod);
      const node = (pod.spec as { readonly nodeName?: string } | undefined)?.nodeName;
      return finalizers.length > 0
        ? l10n.t('pod {0} (finalizers {1})', name, finalizers.join(', '))
        : l10n.t('pod {0} on node {1}', name, node ?? '—');
    }),
    ...finalizersOf(live)
      .filter((f) => f !== 'foregroundDeletion')
      .map((f) => l10n.t('finalizer {0}', f)),
    ...(step.kind === 'Namespace' ? (conditions ?? []) : [])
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

function finalizersOf(object: RawObject | undefined): readonly string[] {
  return (object?.metadata?.finalizers ?? []) as readonly string[];
}
