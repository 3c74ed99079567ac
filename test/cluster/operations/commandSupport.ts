import { busybox } from '../../../dev/cluster/realNode/images/busybox/image.ts';
import type { Operation } from '../../../src/operations/operation.ts';
import { fakePlanTabs } from '../../support/fakePlanTabs.ts';
import type { TestWorker } from '../../support/worker.ts';
import { UserError } from '../../../src/base/errors.ts';
import type { applyManifest } from '../../../src/operations/apply/applyManifest.ui.ts';
import type { deleteManifest } from '../../../src/operations/delete/delete.ui.ts';
import { findRefusal } from '../../../src/plans/planFacts.ts';
import { planRequests } from '../../../src/operations/protocol.ts';
import { savedSetChanged } from '../../../src/operations/volumes/protocol.ts';
import { SavedSets } from '../../../src/operations/volumes/savedSets.ui.ts';
import { clusterRef, type ClusterRef } from '../../../src/state/objects/refs.ts';
import { stateRequests } from '../../../src/state/protocol.ts';
import { untilPlannable } from '../controllers.ts';
import type { Plan, RunResult } from '../../../src/plans/plan.ts';

/** Apply Manifest uses the dependencies of all other operations. */
type Deps = Parameters<typeof applyManifest>[0] & Parameters<typeof deleteManifest>[0];

type Token = Parameters<TestWorker['client']['request']>[2];

export type OperationCommand = (deps: Deps, ...args: unknown[]) => Promise<void>;

const stores = new WeakMap<TestWorker, SavedSets>();

/** Returns the store of the sets that a worker saves before it re-creates them. */
export function savedSetsOf(worker: TestWorker): SavedSets {
  const known = stores.get(worker);
  if (known) return known;
  const values = new Map<string, unknown>();
  const savedSets = new SavedSets({
    keys: () => [...values.keys()],
    get: (key) => values.get(key) as never,
    update: (key, value) => Promise.resolve(void values.set(key, value)),
  });
  worker.client.on(savedSetChanged, (change) => savedSets.update(change));
  stores.set(worker, savedSets);
  return savedSets;
}

let planText = '';

/** Returns the text that Show Plan has opened last. */
export function shownPlan(): string {
  return planText;
}

/** Returns the kubectl commands of that plan, as a user would copy them. */
export function shownCommands(): string {
  const section = planText.split('\n\n').find((one) => one.startsWith('# kubectl\n'));
  if (section === undefined) throw new Error(`The plan has no commands:\n${planText}`);
  return section.slice('# kubectl\n'.length);
}

/** Returns dependencies for commands, including the real worker. `before` is awaited before each request. */
export function commandDeps(
  worker: TestWorker,
  before: (method: string) => Promise<void> | void = () => undefined,
): Deps {
  const { client, settings } = worker;
  const request = async (
    type: typeof planRequests.run,
    params: { readonly operation?: Operation } | undefined,
    token: Token,
  ): Promise<unknown> => {
    await before(type.method);
    if (params?.operation) await untilPlannable(params.operation);
    return client.request(type, params as never, token);
  };
  const deps = {
    worker: { request, on: client.on.bind(client) },
    settings: { cluster: { kubeconfig: settings.kubeconfig, debugImage: busybox.name } },
    differences: { show: () => Promise.resolve() },
    planTabs: fakePlanTabs((text) => (planText = text)),
    choices: { chartsWith: () => [], setBackupPlace: () => Promise.resolve() },
    forwards: worker.forwards,
    overlays: { choose: () => Promise.resolve([]) },
    savedSets: savedSetsOf(worker),
    views: { openSets: () => Promise.resolve() },
    showServerFindings: () => undefined,
    runtimeErrors: () => Promise.resolve([]),
    log: { error: (message: unknown) => worker.log.push(`error ${String(message)}`) },
  };
  return deps as never;
}

async function currentCluster({ client }: TestWorker): Promise<ClusterRef> {
  return clusterRef(await client.request(stateRequests.where));
}

/** Plans an operation in the worker's current context, after the controllers have seen all changes. */
export async function planOf(worker: TestWorker, operation: Operation): Promise<Plan> {
  await untilPlannable(operation);
  const target = await currentCluster(worker);
  return (await worker.client.request(planRequests.plan, { target, operation })).plan;
}

/** Runs an operation as if the user had confirmed `plan`. */
export async function runPlan(
  worker: TestWorker,
  operation: Operation,
  plan: Plan,
  token?: Token,
): Promise<RunResult> {
  savedSetsOf(worker);
  await untilPlannable(operation);
  const target = await currentCluster(worker);
  const request = { target, operation, confirmed: plan, id: 'test' };
  return worker.client.request(planRequests.run, request, token);
}

/**
 * Plans and runs an operation, and returns its plan. Throws if the plan is refused or has changed, or if a
 * step fails.
 */
export async function perform(worker: TestWorker, operation: Operation): Promise<Plan> {
  const plan = await planOf(worker, operation);
  const refusal = findRefusal(plan);
  if (refusal) throw new UserError({ code: 'invalid', reason: refusal.code, message: refusal.message });
  const result = await runPlan(worker, operation, plan);
  if ('changed' in result)
    throw new Error(`The plan has changed: ${findRefusal(result.changed)?.message ?? result.news.join(' ')}`);
  const [failure] = result.failures;
  if (failure) throw new UserError(failure.error);
  return plan;
}

export function riskCodes({ risks }: Plan): readonly string[] {
  return risks.map(({ code }) => code);
}

/** Returns labels such as `delete StatefulSet db`, in order. */
export function stepLabels({ steps }: Plan): readonly string[] {
  return steps.map(({ type, object }) => `${type} ${object.kind} ${object.name}`);
}

/** Returns sorted labels such as `recreate db-0` for the effects on one kind. */
export function effectsOn(kind: string, { effects }: Plan): readonly string[] {
  return effects.flatMap((one) => (one.kind === kind ? `${one.action} ${one.name}` : [])).sort();
}

/** Returns the sorted names of the objects that lose data, without the volumes of claims. */
export function lostNames({ effects }: Plan): readonly string[] {
  return effects
    .flatMap(({ losesData, cause, name }) => (losesData && cause !== 'reclaim' ? name : []))
    .sort();
}

export function keptNames({ kept }: Plan): readonly string[] {
  return kept.map(({ name }) => name).sort();
}

/** Runs an operation whose plan must have changed since `plan`, and returns the new plan. */
export async function changedPlan(worker: TestWorker, operation: Operation, plan: Plan): Promise<Plan> {
  const result = await runPlan(worker, operation, plan);
  if ('changed' in result) return result.changed;
  throw new Error(`The outdated plan has run: ${JSON.stringify(result)}`);
}
