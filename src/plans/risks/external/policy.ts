import type { V1HorizontalPodAutoscaler } from '@kubernetes/client-node';
import type { Json } from '../../../kube/api/types.ts';
import { workloadUsesClaim } from '../../../state/needs/claims.ts';
import { managerName } from '../../dialog/managerRiskTypes.ts';
import {
  type AnySet,
  isSet,
  type PodItem,
  type SetItem,
  type SimulatedObject,
  types,
} from '../../model/item.ts';
import { isUnchecked, type Model } from '../../model/model.ts';
import { claimTemplatesOf, deletesClaims, isAvailable, isTemplateClaim } from '../../model/sets.ts';
import type { Future } from '../../simulation/future.ts';
import { managedChanges } from '../managerRisks.ts';
import type { ExternalDeletion, RelatedObjects } from '../prediction.ts';
import { claimsUsedBy } from './ownership.ts';

// The rule "policy": a set deletes its claims, and somebody else can still scale or delete it.

const withReplicas = ({ spec }: AnySet, replicas: number): AnySet => ({ spec: { ...spec, replicas } });

/** Returns the existing claims that a set uses with the spec `from`, but not with `to`. */
function claimsGivenUp({ state }: Model, set: SetItem, from: AnySet, to: AnySet) {
  const uses = ({ spec = {} }: AnySet, claim: string): boolean => workloadUsesClaim(set.name, spec, claim);
  const shrinks = (to.spec?.replicas ?? 1) < (from.spec?.replicas ?? 1) && claimTemplatesOf(set).length > 0;
  return {
    objects: claimsUsedBy(state, set).filter(
      ({ name }) => isTemplateClaim(name, set) && uses(from, name) && !uses(to, name),
    ),
    isIncomplete: shrinks && isUnchecked(state, types.Claim, set.namespace),
  };
}

/** Finds the claims that can go when a manager undoes the change. An operator needs no policy for that. */
export function* managerDeletions(
  change: Future,
  operators: RelatedObjects['operators'],
): Iterable<ExternalDeletion> {
  const { model } = change;
  for (const { item: set, before, manager, action } of managedChanges(change)) {
    const operator = operators.get(set.uid)?.type;
    if (!isSet(set) || operator === 'gone') continue;
    const actor = managerName(manager);
    const claims = claimsUsedBy(model.state, set);
    const isIncomplete = isUnchecked(model.state, types.Claim, set.namespace);
    if (operator === 'terminating') yield { rule: 'ownership', actor, objects: claims, isIncomplete };
    if (action === 'delete') continue;
    // Flux and operators can replace a set that they can't update. Argo CD can do so for any difference.
    const mayReplace =
      manager.type === 'argocd' || (action === 'recreate' && ['flux', 'operator'].includes(manager.type));
    if (mayReplace && deletesClaims(set.raw, 'whenDeleted')) {
      const objects = claims.filter(({ name }) => isTemplateClaim(name, set));
      yield { rule: 'whenDeleted', actor, set: set.name, objects, isIncomplete };
    }
    const reused = claimsGivenUp(model, set, set.raw, before);
    if (deletesClaims(before, 'whenScaled') || deletesClaims(set.raw, 'whenScaled'))
      yield { rule: 'whenScaled', actor, set: set.name, ...reused };
    if (manager.type !== 'operator' || operator === 'paused') continue;
    yield { rule: 'ownership', actor, ...reused };
    yield { rule: 'ownership', actor, ...claimsGivenUp(model, set, before, set.raw) };
  }
}

/** A HorizontalPodAutoscaler, or a resource with the same `scaleTargetRef`, such as KEDA's ScaledObject. */
type Autoscaler = Json<V1HorizontalPodAutoscaler> & {
  readonly spec?: { readonly minReplicaCount?: number; readonly idleReplicaCount?: number };
};

/** Finds the claims that come within reach of an autoscaler. */
export function* autoscalerDeletions({ model }: Future): Iterable<ExternalDeletion> {
  for (const set of setsDeletingWhenScaled(model)) {
    const before: AnySet | undefined = model.original(set)?.raw;
    const replicasBefore = before?.spec?.replicas ?? 0;
    const above = (replicas: number) => claimsGivenUp(model, set, set.raw, withReplicas(set.raw, replicas));
    if (isUnchecked(model.state, types.Autoscaler, set.namespace))
      yield { rule: 'uncheckedAutoscaler', set: set.name, ...above(replicasBefore) };
    for (const autoscaler of model.items.values()) {
      const { kind, name } = (autoscaler.raw as Autoscaler).spec?.scaleTargetRef ?? {};
      if (kind !== set.kind || name !== set.name || autoscaler.namespace !== set.namespace) continue;
      // An unchanged autoscaler could already remove the pods that the set had before.
      const unaffected = Math.max(
        minReplicas(autoscaler),
        model.changed.has(autoscaler) ? 0 : replicasBefore,
      );
      const actor = `${autoscaler.kind} ${autoscaler.name}`;
      yield { rule: 'whenScaled', actor, set: set.name, ...above(unaffected) };
    }
  }
}

/** KEDA can go below the minimum of its autoscaler (keda.sh/docs/latest/reference/scaledobject-spec). */
function minReplicas({ raw, owners }: SimulatedObject): number {
  if (owners.some(({ kind }) => kind === 'ScaledObject')) return 0;
  const { metadata, spec = {} } = raw as Autoscaler;
  const paused = metadata?.annotations?.['autoscaling.keda.sh/paused-replicas'];
  if (paused !== undefined) return Number(paused) || 0;
  return spec.idleReplicaCount ?? spec.minReplicaCount ?? spec.minReplicas ?? 0;
}

/** Finds the stalled scale-downs of other sets. They may be waiting for a node, a Secret or a quota. */
export function* scaleDownDeletions({ model, steps }: Future): Iterable<ExternalDeletion> {
  if (steps.length === 0) return;
  if (steps.some(({ type }) => ['evictPod', 'addDebugContainer', 'createHelper'].includes(type))) return;
  const isCordon = steps.every(({ type, object }) => type === 'patch' && object.namespace === undefined);
  for (const set of setsDeletingWhenScaled(model).filter((set) => !model.active.has(set))) {
    const { spec = {} } = set.raw;
    const isSurplus = (claim: string): boolean =>
      isTemplateClaim(claim, set) && !workloadUsesClaim(set.name, spec, claim);
    const pods = model.podsOf(set);
    const available = pods.filter((pod) => isAvailable(pod) && !pod.claims.some(isSurplus));
    const isStalled = isCordon
      ? pods.some(waitsForCordonedNode)
      : available.length < (spec.replicas ?? 1) || pods.some(({ failures }) => failures.length > 0);
    if (!isStalled) continue;
    const claims = pods.filter((pod) => !pod.isTerminating).flatMap((pod) => model.claimsOf(pod));
    yield { rule: 'scaleDown', set: set.name, objects: claims.filter(({ name }) => isSurplus(name)) };
  }
}

/** The text is from the scheduler's plugin NodeUnschedulable. */
function waitsForCordonedNode({ failures }: PodItem): boolean {
  return failures.some(
    (reason) => reason.type === 'unschedulable' && reason.message.includes('node(s) were unschedulable'),
  );
}

function setsDeletingWhenScaled({ sets }: Model): readonly SetItem[] {
  return sets.filter(({ raw }) => deletesClaims(raw, 'whenScaled'));
}
