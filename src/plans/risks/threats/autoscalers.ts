import type { V1HorizontalPodAutoscaler } from '@kubernetes/client-node';
import * as l10n from '@vscode/l10n';
import type { Json } from '../../../kube/api/types.ts';
import { isSet, types } from '../../model/item.ts';
import type { AnySet, Item, SetItem } from '../../model/item.ts';
import { isUnchecked, type Model } from '../../model/model.ts';
import type { SimulatedChange, Threat } from '../surroundings.ts';
import { claimsGivenUp, hasUnknownClaims, policyOf, replicasOf } from './claims.ts';
import type { FieldChange } from '../../model/changeText.ts';

// Threats from autoscalers.

/** A HorizontalPodAutoscaler, or a custom resource with the same `scaleTargetRef`, such as KEDA's ScaledObject. */
type Autoscaler = Json<V1HorizontalPodAutoscaler> & {
  readonly spec?: { readonly minReplicaCount?: number; readonly idleReplicaCount?: number };
};

/** Finds the claims that come within reach of an autoscaler. */
export function* autoscalings({ model }: SimulatedChange): Iterable<Threat> {
  for (const autoscaler of model.items.values()) {
    const { kind, name = '' } = (autoscaler.raw as Autoscaler).spec?.scaleTargetRef ?? {};
    if (kind !== 'StatefulSet') continue;
    const set = model.named(types.StatefulSet, autoscaler.namespace, name);
    if (!set || !isSet(set)) continue;
    const reason = l10n.t(
      '{0} {1} may scale {2} down, which has whenScaled: Delete.',
      autoscaler.kind,
      autoscaler.name,
      set.name,
    );
    yield* scalingDown(model, set, unaffectedReplicas(model, autoscaler, set), reason);
  }
}

/** If autoscalers can't be read, any set may have one. */
export function* unknownAutoscalings({ model, rollouts }: SimulatedChange): Iterable<Threat> {
  for (const { set } of rollouts) {
    if (!isUnchecked(model.state, types.Autoscaler, set.namespace)) continue;
    const reason = l10n.t(
      "Couldn't check whether an autoscaler scales {0} down, which has whenScaled: Delete.",
      set.name,
    );
    yield* scalingDown(model, set, replicasBefore(model, set), reason);
  }
}

function* scalingDown(model: Model, set: SetItem & Item, replicas: number, reason: string): Iterable<Threat> {
  if (policyOf(set.raw).whenScaled !== 'Delete') return;
  const objects = claimsGivenUp(model, set, set.raw, { spec: { ...set.raw.spec, replicas } });
  yield { reason, objects, isIncomplete: hasUnknownClaims(model, set) && replicas < replicasOf(set.raw) };
}

/** Returns 0 for a new set. */
function replicasBefore({ state }: Model, { uid }: Item): number {
  const before: AnySet | undefined = state.items.get(uid)?.raw;
  return before?.spec?.replicas ?? 0;
}

/** Returns the number of pods that an autoscaler can't remove, or that it could just as well remove without the change. */
function unaffectedReplicas(model: Model, autoscaler: Item, set: Item): number {
  const { isCreated, changes = [] } = model.fates.get(autoscaler) ?? {};
  // Only a higher minimum or maximum is sure not to remove pods. Another target or metric can.
  const mayRemove = (change: FieldChange): boolean =>
    /^spec\.(?:min|max)Replica/.test(change.path)
      ? !isRaised(change)
      : change.path.startsWith('spec.') || change.path.includes(KEDA_PAUSE);
  const minimum = minimumOf(autoscaler);
  return isCreated || changes.some(mayRemove) ? minimum : Math.max(minimum, replicasBefore(model, set));
}

function isRaised({ from, to }: FieldChange): boolean {
  return Boolean(from) && Number(to) > Number(from);
}

const KEDA_PAUSE = 'autoscaling.keda.sh/paused';

/** KEDA can scale below the minimum of the HorizontalPodAutoscaler that it owns (keda.sh/docs/latest/reference/scaledobject-spec). */
function minimumOf({ raw, owners }: Item): number {
  if (owners.some(({ kind }) => kind === 'ScaledObject')) return 0;
  const { metadata, spec = {} } = raw as Autoscaler;
  const paused = metadata?.annotations?.[`${KEDA_PAUSE}-replicas`];
  if (paused !== undefined) return Number(paused) || 0;
  return spec.idleReplicaCount ?? spec.minReplicaCount ?? spec.minReplicas ?? 0;
}
