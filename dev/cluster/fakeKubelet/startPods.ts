import { setTimeout as sleep } from 'node:timers/promises';
import type { V1ContainerStatus } from '@kubernetes/client-node';
import type { Json } from '../../../src/kube/api/types.ts';
import type { Api } from '../api.ts';
import { followObjects } from '../followObjects.ts';
import { configuredAnnotation } from '../kwok.ts';
import { realNodeName } from '../nodes.ts';
import { findObstacle, type Obstacle, type ReadKeys } from './missingObjects.ts';
import { type Pod, podPath } from './pod.ts';

/** How often a waiting pod is checked, in ms. */
const INTERVAL = 1000;

/**
 * Lets KWOK start each simulated pod once its Secrets and ConfigMaps exist, and reports what is missing until
 * then. Also starts debug containers, which KWOK ignores. Runs until the process ends.
 */
export function startPods(api: Api): Promise<never> {
  const waiting = new Set<string>();
  const logError = (error: unknown): void => console.error(`fake kubelet: ${String(error)}`);

  const startWhenConfigured = async (pod: Pod): Promise<void> => {
    let reported: string | undefined;
    const tryToStart = async (): Promise<void> => {
      const obstacle = await findObstacle(pod.metadata.namespace, pod.spec, keyReader(api, pod));
      if (!obstacle) {
        const metadata = { uid: pod.metadata.uid, annotations: { [configuredAnnotation]: 'true' } };
        await api.mergePatch(podPath(pod.metadata), { metadata });
        return void waiting.delete(pod.metadata.uid);
      }
      if (obstacle.message !== reported) await report(api, pod, obstacle);
      reported = obstacle.message;
    };
    while (waiting.has(pod.metadata.uid)) {
      await tryToStart().catch(logError);
      await sleep(INTERVAL);
    }
  };

  return followObjects<Pod>(api, '/api/v1/pods', (pod, isDeleted) => {
    const { uid, annotations, deletionTimestamp } = pod.metadata;
    // KWOK sets the start time with its first status, which would overwrite an earlier report.
    if (pod.spec.nodeName === realNodeName || !pod.status.startTime) return;
    if (isDeleted || deletionTimestamp) waiting.delete(uid);
    else if (annotations?.[configuredAnnotation]) startDebugContainers(api, pod).catch(logError);
    else if (!waiting.has(uid)) {
      waiting.add(uid);
      void startWhenConfigured(pod);
    }
  });
}

function keyReader(api: Api, { metadata }: Pod): ReadKeys {
  return async ({ kind, name }) => {
    const path = `/api/v1/namespaces/${metadata.namespace}/${kind.toLowerCase()}s/${encodeURIComponent(name)}`;
    const object = await api.find<{ data?: object; binaryData?: object }>(path);
    return object && Object.keys({ ...object.data, ...object.binaryData });
  };
}

async function report(api: Api, pod: Pod, { reason, message, container }: Obstacle): Promise<void> {
  const { namespace, name, uid } = pod.metadata;
  if (container !== undefined) await patchStatus(api, pod, waitingStatus(pod, container, message));
  const now = new Date().toISOString();
  await api.create(`/api/v1/namespaces/${namespace}/events`, {
    metadata: { generateName: `${name}.event-` },
    involvedObject: { apiVersion: 'v1', kind: 'Pod', namespace, name, uid },
    type: 'Warning',
    reason,
    message: container === undefined ? message : `Error: ${message}`,
    source: { component: 'kubelet', host: pod.spec.nodeName },
    count: 1,
    firstTimestamp: now,
    lastTimestamp: now,
  });
}

function waitingStatus({ spec }: Pod, container: string, message: string): object {
  const { initContainers = [], containers = [] } = spec;
  const isInitializing = initContainers.some(({ name }) => name === container);
  const others = { reason: isInitializing ? 'PodInitializing' : 'ContainerCreating' };
  const statusOf = ({ name, image }: (typeof containers)[number]): Json<V1ContainerStatus> => ({
    name,
    image,
    imageID: '',
    ready: false,
    started: false,
    restartCount: 0,
    state: { waiting: name === container ? { reason: 'CreateContainerConfigError', message } : others },
  });
  return {
    initContainerStatuses: isInitializing ? initContainers.map(statusOf) : null,
    containerStatuses: containers.map(statusOf),
  };
}

/** A shell in such a container is then refused like any other, instead of waiting forever. */
async function startDebugContainers(api: Api, pod: Pod): Promise<void> {
  const { ephemeralContainers = [] } = pod.spec;
  const { ephemeralContainerStatuses: started = [] } = pod.status;
  if (ephemeralContainers.length === started.length) return;
  const state = { running: { startedAt: new Date().toISOString() } };
  const added = ephemeralContainers
    .slice(started.length)
    .map(({ name, image }) => ({ name, image, imageID: '', ready: false, restartCount: 0, state }));
  await patchStatus(api, pod, { ephemeralContainerStatuses: [...started, ...added] });
}

async function patchStatus(api: Api, { metadata }: Pod, status: object): Promise<void> {
  await api.mergePatch(`${podPath(metadata)}/status`, { metadata: { uid: metadata.uid }, status });
}
