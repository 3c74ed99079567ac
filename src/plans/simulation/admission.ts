import type { RawObject } from '../../kube/api/types.ts';
import { found } from '../../state/causes/cause.ts';
import type { Reason } from '../../state/causes/reason.ts';
import { itemOf, type Item, type Type } from '../model/item.ts';
import type { Fate, Model } from '../model/model.ts';

/** A pod or claim that a controller sends to the server. */
export interface Creation {
  /** The same for all objects of one template. Admission is asked about the first of them. */
  readonly key: string;
  readonly type: Type;
  readonly metadata: NonNullable<RawObject['metadata']>;
  readonly spec: object | undefined;
  /** The fields of the spec that differ between the objects of one template. */
  readonly ownFields?: object;
  readonly fate?: Fate;
}

/** Creates an object as admission would store it, or returns why admission or a quota rejects it. */
export function createIfAdmitted(
  model: Model,
  creation: Creation,
): { readonly item: Item } | { readonly reason: Reason } {
  const { key, type, metadata, spec, ownFields, fate } = creation;
  const object = { metadata, spec: { ...spec, ...ownFields } };
  if (model.ignoresObstacles) return { item: model.create(type, object, fate) };
  const { obstacle, admitted, requested } =
    model.ask({ type: 'admission', objectType: type, object }, key) ?? {};
  if (obstacle) return { reason: obstacle };
  const raw = admitted
    ? { ...admitted, metadata, spec: { ...(admitted['spec'] as object), ...ownFields } }
    : object;
  const exceeded = model.quotas.exceededBy(itemOf(type, raw), requested);
  if (exceeded.length > 0)
    return { reason: found('quota-exceeded', { amounts: [...new Set(exceeded)].sort().join() }) };
  return { item: model.create(type, raw, fate, requested) };
}
