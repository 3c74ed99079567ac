import { verdictsOf } from '../../../src/operations/verdicts.ts';
import { predictionOf } from '../../../src/plans/risks/prediction.ts';
import { combineEffects } from '../../../src/plans/simulation/combineFutures.worker.ts';
import { createItem, stepObject, types, type SimulatedObject } from '../../../src/plans/model/item.ts';
import type { ClusterState } from '../../../src/plans/model/model.ts';
import { findExternalDeletions } from '../../../src/plans/risks/external/externalDeletions.ts';
import { findRisks } from '../../../src/plans/risks/risks.ts';
import { simulate } from '../../../src/plans/simulation/simulate.worker.ts';
import type { Step } from '../../../src/plans/steps/table.worker.ts';
import { planWith } from '../operations/support.ts';
import { findWorkloads } from '../../../src/plans/model/workloads.ts';
import { describeRisks } from '../../../src/plans/dialog/riskTypes.ts';
import type { Plan } from '../../../src/plans/plan.ts';
import { describeEffects } from '../../../src/plans/plan.worker.ts';

/** Returns an object in namespace `shop`, whose UID is its name. */
export function item(
  type: keyof typeof types,
  name: string,
  metadata: object = {},
  rest: object = {},
): SimulatedObject {
  const namespace = type === 'Volume' ? undefined : 'shop';
  return createItem(types[type], { metadata: { namespace, name, uid: name, ...metadata }, ...rest });
}

export function pod(set: SimulatedObject, name: string, spec: object, isReady = true): SimulatedObject {
  const labels = { 'controller-revision-hash': 'old' };
  const ownerReferences = [{ kind: set.kind, uid: set.uid, controller: true }];
  const status = { phase: 'Running', conditions: [{ type: 'Ready', status: isReady ? 'True' : 'False' }] };
  return item('Pod', name, { labels, ownerReferences }, { spec, status });
}

export const templateWith = (...containers: readonly object[]): object => ({
  spec: { containers: containers.map((one, i) => ({ name: `c${i}`, ...one })) },
});

interface SetOptions {
  readonly name?: string;
  readonly pods?: number;
  readonly unready?: readonly number[];
  readonly metadata?: object;
  readonly spec?: object;
}

/** Returns a StatefulSet, followed by its pods, claims and volumes. */
export function statefulSet({
  name = 'db',
  pods = 3,
  unready = [],
  metadata,
  spec,
}: SetOptions = {}): readonly [SimulatedObject, ...SimulatedObject[]] {
  const set = item('StatefulSet', name, metadata, {
    spec: {
      replicas: pods,
      template: templateWith({ image: 'app:1' }),
      updateStrategy: { type: 'RollingUpdate', rollingUpdate: { partition: 0 } },
      volumeClaimTemplates: [{ metadata: { name: 'data' } }],
      ...spec,
    },
    status: { currentRevision: 'old', updateRevision: 'old' },
  });
  const members = Array.from({ length: pods }, (_, i) => {
    const [claimName, volumeName] = [`data-${name}-${i}`, `pv-${name}-${i}`];
    const volumes = [{ name: 'data', persistentVolumeClaim: { claimName } }];
    const claimRef = { namespace: 'shop', name: claimName };
    return [
      pod(set, `${name}-${i}`, { nodeName: 'n1', volumes }, !unready.includes(i)),
      item('Claim', claimName, {}, { spec: { volumeName } }),
      item('Volume', volumeName, {}, { spec: { claimRef, persistentVolumeReclaimPolicy: 'Delete' } }),
    ];
  });
  return [set, ...members.flat()];
}

type Change = (set: SimulatedObject) => Step;

export function patch(spec: object): Change {
  return (set) => ({ type: 'patch', extra: false, object: stepObject(set), patch: { spec } });
}

export const scale = (replicas: number): Change => patch({ replicas });

export const restart = patch({
  template: { metadata: { annotations: { 'kubectl.kubernetes.io/restartedAt': 'now' } } },
});

export const remove: Change = (set) => ({ type: 'delete', extra: false, object: stepObject(set) });

/** Predicts a change of the first item. */
export function predicted(
  items: readonly [SimulatedObject, ...SimulatedObject[]],
  change: (set: SimulatedObject) => Step | readonly Step[],
  more: Partial<ClusterState> = {},
): Plan {
  const steps = [change(items[0])].flat();
  const state: ClusterState = {
    items: new Map(items.map((one) => [one.uid, one])),
    nodes: new Map(),
    podsByNode: new Map(),
    hasAllNodes: false,
    unchecked: [],
    checkResults: new Map(),
    minorVersion: 36,
    date: Date.now(),
    ...more,
  };
  const outcome = simulate(state, steps);
  const effects = combineEffects(outcome);
  const related = { operators: new Map(), neighbors: [] };
  const externalDeletions = findExternalDeletions(outcome.healed, related.operators);
  const rules = { verdicts: verdictsOf('apply') };
  const prediction = predictionOf(outcome, { effects, claimUsers: [], related, externalDeletions, rules });
  return planWith({
    steps,
    effects: describeEffects(effects),
    availability: prediction.healed.availability,
    workloads: findWorkloads(outcome.healed.model, effects),
    risks: describeRisks(findRisks(prediction)),
  });
}

export const codesOf = ({ risks }: Plan): readonly string[] => risks.map(({ code }) => code);
