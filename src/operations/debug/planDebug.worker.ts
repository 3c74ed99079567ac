import { createHash } from 'node:crypto';
import type { V1Container, V1Pod } from '@kubernetes/client-node';
import * as l10n from '@vscode/l10n';
import type { Json } from '../../kube/api/types.ts';
import { isRefusal } from '../../plans/dialog/riskTypes.ts';
import { type Draft, refused } from '../../plans/draft.worker.ts';
import { type PodItem, stepObject, types } from '../../plans/model/item.ts';
import { Model } from '../../plans/model/model.ts';
import type { Snapshot } from '../../plans/preflight/snapshot.worker.ts';
import { trySteps } from '../../plans/preflight/trySteps.worker.ts';
import { realContainers } from '../../plans/steps/helpers/podContainers.ts';
import { readSame } from '../../plans/steps/helpers/requests.worker.ts';
import type { OperationOf } from '../operation.ts';
import { debugContainerFor } from './debugContainer.ts';

type Pod = Json<V1Pod>;

/** Plans to add a debug container. There are no steps if an equal one exists and hasn't ended. */
export async function planDebug(snapshot: Snapshot, operation: OperationOf<'debug'>): Promise<Draft> {
  const found = await findTarget(snapshot, operation);
  if ('refusal' in found) return refused('no-debugging', found.refusal);
  const { item, pod, target } = found;
  const object = stepObject(item);
  const { container, risks } = debugContainerFor(pod, target, operation.image, snapshot.date);
  const name = ephemeralName(pod, 'debug', container);
  if (pod.spec?.ephemeralContainers?.some((existing) => existing.name === name))
    return { steps: [], debugContainer: name };
  const step = {
    type: 'addDebugContainer',
    extra: false,
    object,
    container: { name, ...container },
  } as const;
  const rejection = (await trySteps(snapshot, [step])).risks?.find(isRefusal);
  if (rejection?.code !== 'rejected') return { steps: [step], risks, debugContainer: name };
  // Pod Security checks the whole pod again, which may be older than the namespace's level.
  const remedy = rejection.message.includes('violates PodSecurity')
    ? l10n.t(
        "The whole pod must meet its namespace's Pod Security level. Check the pod template, and re-create the pod.",
      )
    : l10n.t('Check the setting kubesets.debugImage, or ask your cluster administrator.');
  return refused('rejected', `${rejection.message} ${remedy}`);
}

/** Reads the container that an ephemeral one is modeled on, or returns why none would start in its pod. */
export async function findTarget(
  snapshot: Snapshot,
  operation: OperationOf<'debug' | 'repair'>,
): Promise<{ item: PodItem; pod: Pod; target: Json<V1Container> } | { refusal: string }> {
  const item = (await snapshot.existing(types.Pod, operation.pod)) as PodItem;
  const pod = await readSame<Pod>(snapshot.client, stepObject(item), snapshot.signal);
  const target = realContainers(pod).find(({ name }) => name === operation.container);
  if (!target) return { refusal: l10n.t('Pod {0} has no container {1}.', item.name, operation.container) };
  await snapshot.loadNodes([item]);
  const refusal = unsupported(snapshot, item, pod) ?? notRunning(snapshot, item, pod);
  return refusal === undefined ? { item, pod, target } : { refusal };
}

function unsupported({ nodes }: Snapshot, { name, node = '' }: PodItem, pod: Pod): string | undefined {
  if (pod.metadata?.annotations?.['kubernetes.io/config.mirror'] !== undefined)
    return l10n.t("Static pod {0} can't have debug containers. Use kubectl debug node/{1}.", name, node);
  const labels = { ...pod.spec?.nodeSelector, ...nodes.get(node)?.meta.labels };
  return (pod.spec?.os?.name ?? labels['kubernetes.io/os']) === 'windows'
    ? l10n.t('Pod {0} runs on Windows. Use kubectl debug with a Windows image.', name)
    : undefined;
}

/** The API server would accept a container for such a pod, but no kubelet would start it. */
function notRunning(snapshot: Snapshot, item: PodItem, { status }: Pod): string | undefined {
  const { name, node = '' } = item;
  if (item.isTerminating || item.hasEnded)
    return l10n.t('Pod {0} has ended or is being deleted. Try again when it has been re-created.', name);
  const sandbox = status?.conditions?.find(({ type }) => type === 'PodReadyToStartContainers');
  if (!item.isScheduled || sandbox?.status === 'False')
    return l10n.t("Pod {0} can't start containers yet. Its row in the Sets view shows the reason.", name);
  return new Model(snapshot).isStuck(item)
    ? l10n.t("Node {0} isn't ready, so it can't start a container. Try again when it is ready.", node)
    : undefined;
}

/**
 * Returns the first name for this definition that no ended container has, because ephemeral containers never
 * restart. The name has a hash of the definition, so that we recognize the container even if a webhook has
 * changed its image.
 */
export function ephemeralName({ status }: Pod, prefix: string, definition: object): string {
  const hash = createHash('sha256').update(JSON.stringify(definition)).digest('hex').slice(0, 6);
  const all = status?.ephemeralContainerStatuses ?? [];
  const ended = all.filter(({ state, lastState }) => state?.terminated ?? lastState?.terminated);
  for (let count = 1; ; count++) {
    const name = `${prefix}-${hash}-${count}`;
    if (!ended.some((container) => container.name === name)) return name;
  }
}
