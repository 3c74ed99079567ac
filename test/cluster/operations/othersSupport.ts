import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Manifest } from './deleteSupport.ts';
import type { Scenario, SetOptions } from './scenarioSupport.ts';
import type { DescribedRisk } from '../../../src/plans/dialog/riskTypes.ts';
import type { Plan } from '../../../src/plans/plan.ts';

export function riskOf({ risks }: Plan, code: string): DescribedRisk {
  return risks.find((risk) => risk.code === code) ?? assert.fail(`No ${code} in ${JSON.stringify(risks)}`);
}

export function withMetadata(object: Manifest, metadata: object): Manifest {
  return { ...object, metadata: { ...object.metadata, ...metadata } };
}

/** Creates a StatefulSet with more metadata, and waits until its pods are ready. */
export async function createMarked(here: Scenario, name: string, metadata: object, options?: SetOptions) {
  await here.cluster.create(here.namespace, withMetadata(here.manifest(name, options), metadata));
  return here.ready(name);
}

/** Calls `reconcile` again and again, in place of an operator or a GitOps tool. */
export function fakeController(reconcile: () => Promise<void>): AsyncDisposable {
  let isStopped = false;
  const run = async (): Promise<void> => {
    for (; !isStopped; await sleep(200)) await reconcile();
  };
  const running = run();
  return {
    async [Symbol.asyncDispose]() {
      isStopped = true;
      await running;
    },
  };
}
