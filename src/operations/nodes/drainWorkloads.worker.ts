import type { V1Job } from '@kubernetes/client-node';
import { ifForbidden } from '../../base/errors.ts';
import { isHelperName } from '../../domain/names.ts';
import { getObject } from '../../kube/api/typedClients.ts';
import type { Json } from '../../kube/api/types.ts';
import type { Risk } from '../../plans/dialog/riskTypes.ts';
import { budgetsOf } from '../../plans/model/budgets.ts';
import { controllerOf, isPod, type PodItem, types } from '../../plans/model/item.ts';
import type { Model } from '../../plans/model/model.ts';
import type { StepObject } from '../../plans/model/refs.ts';
import { workloadOf } from '../../plans/model/workloads.ts';
import { inParallel, type Snapshot } from '../../plans/preflight/snapshot.worker.ts';
import { pathOf } from '../../plans/steps/helpers/requests.worker.ts';

// What a drain costs the Jobs and Deployments, whose controllers aren't simulated.

/** Also takes the pods of failing Jobs out of `expected.stranded`, because they get no successor. */
export async function interruptedWorkloads(
  snapshot: Snapshot,
  pods: readonly PodItem[],
  expected: Model,
): Promise<readonly Risk[]> {
  return [...(await jobRisks(snapshot, pods, expected)), ...deploymentRisks(expected)];
}

async function jobRisks(
  { client, signal }: Snapshot,
  pods: readonly PodItem[],
  expected: Model,
): Promise<readonly Risk[]> {
  const running = pods.filter(
    (pod) =>
      controllerOf(pod)?.kind === 'Job' && !pod.hasEnded && !pod.isTerminating && !isHelperName(pod.name),
  );
  const jobs = [...Map.groupBy(running, (pod) => controllerOf(pod)?.uid).values()].map((own) => {
    const [pod] = own as [PodItem];
    const { name = '', uid } = controllerOf(pod) ?? {};
    return { object: { ...types.Job, namespace: pod.namespace, name, uid }, evicted: own };
  });
  const failing = new Set<StepObject>();
  await inParallel(jobs, async ({ object, evicted }) => {
    const job = await getObject<Json<V1Job>>(client, pathOf(object), signal).catch(ifForbidden(undefined));
    if (!job || !failsAfter(job, evicted.length)) return;
    failing.add(object);
    for (const { uid } of evicted) expected.stranded.delete(uid);
  });
  const codeOf = (job: StepObject) => (failing.has(job) ? 'drain-fails-job' : 'drain-restarts-job');
  const byCode = Map.groupBy(
    jobs.map(({ object }) => object),
    codeOf,
  );
  return [...byCode].map(([code, objects]) => ({ code, objects }));
}

/** Follows pkg/controller/job. Rules for exit codes are left out, because these are unknown. */
function failsAfter({ spec = {}, status = {} }: Json<V1Job>, evicted: number): boolean {
  const { action } =
    spec.podFailurePolicy?.rules?.find(({ onPodConditions }) =>
      onPodConditions?.some(
        ({ type, status: value = 'True' }) => type === 'DisruptionTarget' && value === 'True',
      ),
    ) ?? {};
  if (action === 'Ignore') return false;
  if (action === 'FailJob' || action === 'FailIndex' || spec.backoffLimitPerIndex === 0) return true;
  return (status.failed ?? 0) + evicted > (spec.backoffLimit ?? 6);
}

/** A budget that needs a ready pod makes the drain wait for one. */
function deploymentRisks(model: Model): readonly Risk[] {
  const ready = [...model.state.items.values()]
    .filter(isPod)
    .filter((pod) => controllerOf(pod)?.kind === 'ReplicaSet' && model.wasServing(pod));
  const isUnprotected = (pod: PodItem): boolean =>
    model.cordoned.has(pod.node ?? '') &&
    !budgetsOf(model, pod).some(({ raw }) => raw.status?.desiredHealthy);
  const emptied = [
    ...Map.groupBy(ready, (pod) => `${pod.namespace}/${workloadOf(pod).name}`).values(),
  ].filter((pods) => pods.every(isUnprotected));
  const byDuration = Map.groupBy(emptied, (pods) => pods.every(({ uid }) => model.stranded.has(uid)));
  return [...byDuration].map(([isLasting, all]) => ({
    code: 'drain-outage',
    deployments: all.map(([pod]) => workloadOf(pod as PodItem)),
    isLasting,
  }));
}
