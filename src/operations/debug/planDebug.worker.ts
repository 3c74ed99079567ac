import { createHash } from 'node:crypto';
import type { V1Pod } from '@kubernetes/client-node';
import * as l10n from '@vscode/l10n';
import { sentence } from '../../base/text.ts';
import { dryRun } from '../../kube/api/api.ts';
import type { Json } from '../../kube/api/types.ts';
import { ApiError } from '../../kube/http/serverErrors.ts';
import type { OperationOf } from '../operation.ts';
import { isAllowed, refused, type Draft } from '../../plans/draft.worker.ts';
import { addDebugContainer, type AddDebugContainerStep } from '../../plans/steps/addDebugContainer.worker.ts';
import { permissionOn } from '../../plans/steps/helpers/permissions.ts';
import { readSame } from '../../plans/steps/helpers/requests.worker.ts';
import { stepObject, types, type PodItem } from '../../plans/model/item.ts';
import { Model } from '../../plans/model/model.ts';
import type { Snapshot } from '../../plans/preflight/snapshot.worker.ts';
import { debugContainerFor } from './debugContainer.ts';

type Pod = Json<V1Pod>;

/** Plans to add a debug container. The draft has no steps if the pod already has an equal one that hasn't ended. */
export async function planDebug(snapshot: Snapshot, operation: OperationOf<'debug'>): Promise<Draft> {
  const item = (await snapshot.existing(types.Pod, operation.pod)) as PodItem;
  const object = stepObject(item);
  const pod = await readSame<Pod>(snapshot.client, object, snapshot.signal);
  const obstacle = await whyNoContainerStarts(snapshot, item, pod);
  if (obstacle !== undefined) return refused('no-debugging', obstacle);
  const { containers = [], initContainers = [] } = pod.spec ?? {};
  const target = [...containers, ...initContainers].find(({ name }) => name === operation.container);
  if (!target)
    return refused('no-debugging', l10n.t('Pod {0} has no container {1}.', item.name, operation.container));

  const { container, risks } = debugContainerFor(pod, target, operation.image, snapshot.date);
  const name = ephemeralName(pod, 'debug', container);
  if (pod.spec?.ephemeralContainers?.some((one) => one.name === name))
    return { steps: [], debugContainer: name };
  const step = { type: 'addDebugContainer', object, container: { name, ...container } } as const;
  const rejection = await rejectionOf(snapshot, step);
  return rejection === undefined
    ? { steps: [step], risks, debugContainer: name }
    : refused('rejected', rejection);
}

/** Returns why an ephemeral container wouldn't start in a pod, or undefined. */
export async function whyNoContainerStarts(
  snapshot: Snapshot,
  item: PodItem,
  pod: Pod,
): Promise<string | undefined> {
  await snapshot.loadNodes(item.node === undefined ? [] : [item.node]);
  return unsupported(snapshot, item, pod) ?? notRunning(snapshot, item, pod);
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
 * Returns the first name for this definition that no ended container has, because ephemeral containers never restart. The name has a hash
 * of the definition, so that we recognize the container even if a webhook has changed its image.
 */
export function ephemeralName({ status }: Pod, prefix: string, definition: object): string {
  const hash = createHash('sha256').update(JSON.stringify(definition)).digest('hex').slice(0, 6);
  const ended =
    status?.ephemeralContainerStatuses?.filter(
      ({ state, lastState }) => state?.terminated ?? lastState?.terminated,
    ) ?? [];
  for (let count = 1; ; count++) {
    const name = `${prefix}-${hash}-${count}`;
    if (!ended.some((one) => one.name === name)) return name;
  }
}

/** Asks admission with a dry run. A missing permission is left to the check that all plans have. */
async function rejectionOf(snapshot: Snapshot, step: AddDebugContainerStep): Promise<string | undefined> {
  if (!(await isAllowed(snapshot, permissionOn(step.object, 'patch', 'ephemeralcontainers'))))
    return undefined;
  try {
    await addDebugContainer(dryRun(snapshot.client), step, snapshot.signal);
    return undefined;
  } catch (error) {
    if (!(error instanceof ApiError) || (error.code !== 'forbidden' && error.code !== 'invalid')) throw error;
    // Pod Security checks the whole pod again, which may be older than the namespace's level.
    const remedy = error.message.includes('violates PodSecurity')
      ? l10n.t(
          "The whole pod must meet its namespace's Pod Security level. Check the pod template, and re-create the pod.",
        )
      : l10n.t('Check the setting kubesets.debugImage, or ask your cluster administrator.');
    return l10n.t('Debug container rejected: {0} {1}', sentence(error.message), remedy);
  }
}
