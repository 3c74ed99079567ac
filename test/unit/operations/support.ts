import { fakePlanTabs } from '../../support/fakePlanTabs.ts';
import type { Settings } from '../../../src/host/settings.ts';
import type { Operation } from '../../../src/operations/operation.ts';
import type { StepObject } from '../../../src/plans/model/refs.ts';
import { plannedStep, type RunnablePlan } from '../../../src/plans/plan.worker.ts';
import { planRequests } from '../../../src/operations/protocol.ts';
import type { PlanRequest, RunRequest } from '../../../src/operations/protocol.ts';
import type { Step } from '../../../src/plans/steps/table.worker.ts';
import type { RiskLevel } from '../../../src/plans/dialog/riskType.ts';
import type { DescribedRisk } from '../../../src/plans/dialog/riskTypes.ts';
import type { Plan, RunResult } from '../../../src/plans/plan.ts';

export const podObject = (name: string): StepObject => ({
  apiVersion: 'v1',
  kind: 'Pod',
  resource: 'pods',
  namespace: 'shop',
  name,
  uid: name,
});

/** Returns a fake risk, for tests of its place in a dialog. */
export const risk = (level: RiskLevel, code: string, message = code) =>
  ({ level, code, message }) as DescribedRisk;

const findNews = () => [];

/** Returns a plan that deletes pod db-0, unless `fields` has other steps. */
export function planWith({
  steps = [{ type: 'deletePod', extra: false, object: podObject('db-0') }],
  ...fields
}: Partial<Omit<Plan, 'steps'>> & { readonly steps?: readonly Step[] } = {}): RunnablePlan {
  return {
    steps: steps.map(plannedStep),
    effects: [],
    risks: [],
    kept: [],
    availability: [],
    permissions: [],
    kubectl: [],
    extras: [],
    terms: ['first'],
    sparedPods: [],
    findNews,
    ...fields,
  };
}

interface Responses {
  readonly plan?: (operation: Operation) => Plan;
  /** The results of the first runs. Later runs succeed. */
  readonly results?: readonly RunResult[];
  readonly isProtected?: boolean;
  /** The local ports of the forwards that a deletion stops. */
  readonly forwardedPorts?: readonly number[];
  /** The identity of the cluster in which the plans are made. */
  readonly clusterId?: string;
  /** Responds to all other requests. */
  readonly other?: (method: string, params: never) => unknown;
}

/** Returns a fake worker that responds with the given plans, and records the requests. */
export function fakePlanner({
  plan = () => planWith(),
  results = [],
  isProtected = false,
  forwardedPorts = [],
  clusterId,
  other,
}: Responses = {}) {
  const methods: string[] = [];
  const planned: Operation[] = [];
  const targets: PlanRequest['target'][] = [];
  const runs: RunRequest[] = [];
  const request = async ({ method }: { method: string }, params: unknown): Promise<unknown> => {
    methods.push(method);
    if (method === planRequests.run.method)
      return results[runs.push(params as RunRequest) - 1] ?? { done: 1, failures: [] };
    if (method !== planRequests.plan.method) return other?.(method, params as never);
    const { target, operation } = params as PlanRequest;
    planned.push(operation);
    targets.push(target);
    return {
      plan: {
        ...plan(operation),
        ...(operation.retainVolumes && { extras: [{ type: 'retainVolumes', names: ['pv'] }] }),
      },
      cluster: {
        ...target,
        ...(clusterId && { clusterId }),
        label: target.context,
        server: 'https://test',
        isProtected,
      },
    };
  };
  const opened: string[] = [];
  const services = {
    worker: { request, on: () => ({ dispose: () => undefined }) },
    forwards: { portsStoppedBy: () => forwardedPorts },
    settings: { cluster: { kubeconfig: [] } } as unknown as Settings,
    planTabs: fakePlanTabs((text) => opened.push(text)),
  };
  return { methods, planned, targets, runs, opened, services, deps: services as never };
}
