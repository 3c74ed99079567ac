import type { V1Container, V1ContainerStatus, V1EphemeralContainer, V1Pod } from '@kubernetes/client-node';
import * as l10n from '@vscode/l10n';
import { maskCredentials } from '../../base/mask.ts';
import type { Api } from '../../kube/api/api.ts';
import type { Json } from '../../kube/api/types.ts';
import {
  hasOnlyStoppedImages,
  imageAnnotation,
  REPAIR_LABEL,
  repairSince,
  STOPPED_IMAGE,
} from '../../state/objects/repair.ts';
import { time } from '../../state/objects/trim.ts';
import { objectLabel } from '../model/changeText.ts';
import { conflictError, invalidError, missingError } from '../model/errors.ts';
import type { StepObject } from '../model/refs.ts';
import { addDebugContainer } from './addDebugContainer.worker.ts';
import { endRepairHandler } from './endRepair.worker.ts';
import {
  ephemeralState,
  isReadyForRepair,
  realContainers,
  runningContainers,
} from './helpers/podContainers.ts';
import { mutatedError, patchSame, permissionOn, readSame } from './helpers/requests.worker.ts';
import { waitForKubelet } from './helpers/waitForKubelet.worker.ts';
import type { BaseStep, StepHandler, StepRunner } from './stepHandler.ts';

type Pod = Json<V1Pod>;

/** A restarted container has recovered once it has outlasted its last run by this time (ms). */
const RECOVERY_MS = 30_000;
/** A longer run (ms) isn't waited for again. */
const LONGEST_CRASHING_RUN_MS = 60_000;

/** Stops a pod's containers, and starts a repair container. Safe to repeat after an interruption. */
export interface BeginRepairStep extends BaseStep {
  readonly type: 'beginRepair';
  /** A container that exits at once. It proves that `container` can start, before anything is stopped. */
  readonly check: Json<V1EphemeralContainer>;
  readonly container: Json<V1EphemeralContainer>;
}

export const beginRepairHandler: StepHandler<BeginRepairStep> = {
  type: 'beginRepair',
  isSlow: true,
  text: ({ object }) => l10n.t('Stop the containers of {0}, and add a repair container', objectLabel(object)),
  permissions: ({ object }) => [
    permissionOn(object, 'patch', 'ephemeralcontainers'),
    permissionOn(object, 'create', 'exec'),
    ...endRepairHandler.permissions({ type: 'endRepair', extra: false, object }),
  ],
  kubectl: () => undefined,
  canDeleteData: () => 'indirectly',
  // Every repair ends with a new pod, so the user must know those effects now.
  simulate: ({ object }, simulation) =>
    endRepairHandler.simulate({ type: 'endRepair', extra: false, object }, simulation),
  async dryRun({ object, container }, api, signal) {
    await addOnce(api, object, container, signal);
    await stopContainers(api, object, signal);
    await endRepairHandler.dryRun?.({ type: 'endRepair', extra: false, object }, api, signal);
  },
  run: beginRepair,
};

async function beginRepair(
  { object, check, container }: BeginRepairStep,
  runner: StepRunner,
  report: (message: string) => void,
): Promise<void> {
  const { client, signal } = runner;
  const until = async (text: string, condition: (pod: Pod) => boolean): Promise<void> => {
    const isDone = async (): Promise<boolean> => {
      const pod = await readSame<Pod>(client, object, signal);
      if (pod.metadata?.deletionTimestamp || pod.status?.phase === 'Failed')
        throw missingError(object, undefined);
      return condition(pod);
    };
    await waitForKubelet(object, runner, report, { text, isDone });
  };

  await addOnce(client, object, check, signal);
  await until(l10n.t('Checking that a shell can start in {0}', object.name), (pod) => {
    const hasPassed = ephemeralState(pod, check.name).terminated?.exitCode === 0;
    if (!hasPassed) assertNotFailed(pod, check);
    return hasPassed;
  });

  await waitForKubelet(object, runner, report, {
    text: l10n.t('Checking whether {0} stays ready', object.name),
    isDone: () => stopContainers(client, object, signal),
  });
  await until(l10n.t('Waiting for {0} to stop', object.name), (pod) => {
    assertCannotRestart(pod);
    return runningContainers(pod).length === 0;
  });

  await addOnce(client, object, container, signal);
  await until(l10n.t('Starting the repair container'), (pod) => {
    assertCannotRestart(pod);
    assertNotFailed(pod, container);
    return isReadyForRepair(pod, container.name);
  });
}

async function addOnce(
  api: Api,
  object: StepObject,
  container: Json<V1EphemeralContainer>,
  signal: AbortSignal | undefined,
): Promise<void> {
  const { spec } = await readSame<Pod>(api, object, signal);
  if (spec?.ephemeralContainers?.some(({ name }) => name === container.name)) return;
  await addDebugContainer(api, { object, container }, signal);
}

/** Refuses a ready pod, which would stay in its Services and its disruption budget while it stops. */
export function readyRefusal(pod: Pod, now: number): string | undefined {
  if (!isServing(pod) || pod.status?.containerStatuses?.some((one) => mayBeCrashing(one, now)))
    return undefined;
  return l10n.t("Pod {0} is ready. Repair Pod is only for pods that aren't ready.", pod.metadata?.name ?? '');
}

function isServing({ metadata, status }: Pod): boolean {
  const isReady = status?.conditions?.find(({ type }) => type === 'Ready')?.status === 'True';
  return isReady && repairSince(metadata?.labels) === undefined;
}

/** Without a probe, a container is ready between its crashes. Its pod stays Ready briefly after an exit. */
function mayBeCrashing({ state, lastState, restartCount }: Json<V1ContainerStatus>, now: number): boolean {
  const { startedAt, finishedAt } = state?.terminated ?? lastState?.terminated ?? {};
  if (!state?.running) return now < (time(finishedAt) ?? -Infinity) + RECOVERY_MS;
  const lastRun = (time(finishedAt) ?? 0) - (time(startedAt) ?? 0);
  const trial = RECOVERY_MS + (lastRun <= LONGEST_CRASHING_RUN_MS ? lastRun : 0);
  return Boolean(restartCount) && now < (time(state.running.startedAt) ?? 0) + trial;
}

/** Returns false, and changes nothing, while the pod is ready for what may be only a moment. */
async function stopContainers(
  api: Api,
  object: StepObject,
  signal: AbortSignal | undefined,
): Promise<boolean> {
  const options = { signal, isStrategic: true, readsAll: true };
  const stopped = await patchSame(api, object, (pod) => stoppingPatch(pod, api.clock.date()), options);
  if (stopped) assertCannotRestart(stopped);
  return stopped !== undefined;
}

/** Replaces all images, even those of completed init containers, which run again after a node reboot. */
function stoppingPatch(pod: Pod, now: number): object | undefined {
  const message = readyRefusal(pod, now);
  if (message) throw conflictError(message, l10n.t('Nothing was stopped.'));
  if (isServing(pod)) return undefined;
  const since = repairSince(pod.metadata?.labels) ?? now;
  const images = realContainers(pod).map(({ name = '', image }) => [imageAnnotation(name), image] as const);
  const stop = (containers?: readonly Json<V1Container>[]) =>
    containers?.map(({ name }) => ({ name, image: STOPPED_IMAGE }));
  return {
    metadata: {
      labels: { [REPAIR_LABEL]: String(Math.floor(since / 1000)) },
      annotations: Object.fromEntries(images),
    },
    spec: { containers: stop(pod.spec?.containers), initContainers: stop(pod.spec?.initContainers) },
  };
}

function assertCannotRestart(pod: Pod): void {
  if (hasOnlyStoppedImages(pod)) return;
  throw mutatedError(
    l10n.t(
      "A webhook or controller sets the pod's images, so its containers can start again. If the pod is marked as stopped, use Finish Repair.",
    ),
  );
}

function assertNotFailed(pod: Pod, { name }: Json<V1EphemeralContainer>): void {
  const { waiting, terminated } = ephemeralState(pod, name);
  const { reason = 'ContainerCreating', message = '' } = terminated ?? waiting ?? {};
  if (!terminated && ['ContainerCreating', 'PodInitializing'].includes(reason)) return;
  const lacksPrograms = terminated?.exitCode === 127 || message.includes('/bin/sh');
  const problem = lacksPrograms
    ? l10n.t('The image lacks /bin/sh or sleep.')
    : maskCredentials(message || reason);
  throw invalidError(
    l10n.t("The repair container can't start: {0}", problem),
    hasOnlyStoppedImages(pod)
      ? l10n.t('The pod stays stopped. Run Repair Pod again, or Finish Repair.')
      : l10n.t(
          'Nothing was stopped. Browse Files reaches the files, but the server keeps running meanwhile.',
        ),
  );
}
