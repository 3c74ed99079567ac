import assert from 'node:assert/strict';
import { UserError } from '../../../src/base/errors.ts';
import type { ManifestObject } from '../../../src/kube/api/types.ts';
import type { Client } from '../../../src/kube/client.ts';
import type { Operation } from '../../../src/operations/operation.ts';
import { findRefusal } from '../../../src/plans/planFacts.ts';
import { runPlan, type Runner } from '../../../src/plans/run.worker.ts';
import { fakeWatches } from '../../support/fakeWatches.ts';
import { untilPlannable } from '../controllers.ts';
import { makePlan } from '../../../src/operations/planners.worker.ts';
import type { Plan } from '../../../src/plans/plan.ts';
import type { RunnablePlan } from '../../../src/plans/plan.worker.ts';

// Runs plans without a worker thread, so that tests can intercept their requests.

/** Plans an operation after the controllers have seen all changes. */
export async function planWith(client: Client, operation: Operation): Promise<RunnablePlan> {
  await untilPlannable(operation);
  return makePlan(client, operation);
}

/** Runs the steps of a plan without planning again. Throws the first failure. */
export async function runSteps(
  client: Client,
  plan: RunnablePlan,
  more: Partial<Runner> = {},
): Promise<void> {
  assert.equal(findRefusal(plan), undefined);
  const runner: Runner = {
    client,
    signal: AbortSignal.timeout(120_000),
    savedSets: { save: () => Promise.resolve(), forget: () => Promise.resolve() },
    watches: fakeWatches,
    report: () => undefined,
    findUnready: () => assert.fail('needs a worker'),
    copyVolumes: () => assert.fail('needs a worker'),
    replacePod: () => assert.fail('needs a worker'),
    ...more,
  };
  const result = await runPlan(runner, plan);
  const [failure] = 'failures' in result ? result.failures : [];
  if (failure) throw new UserError(failure.error);
}

/** Plans and runs an operation, and returns its plan. */
export async function performWith(
  client: Client,
  operation: Operation,
  more?: Partial<Runner>,
): Promise<Plan> {
  const plan = await planWith(client, operation);
  await runSteps(client, plan, more);
  return plan;
}

export function applying(namespace: string, ...objects: readonly ManifestObject[]): Operation {
  return { type: 'apply', objects, namespace };
}

/**
 * Returns the server's verdict on each object of a manifest: its error message, or a word such as `created`.
 */
export function verdicts({ outcomes = [] }: Pick<Plan, 'outcomes'>): readonly string[] {
  return outcomes.map((outcome) => ('error' in outcome ? outcome.error.message : outcome.type));
}
