import type { RawObject } from '../../kube/api/types.ts';
import { found } from '../../state/causes/cause.ts';
import type { Reason } from '../../state/causes/reason.ts';
import { createItem, type SimulatedObject, type Type } from '../model/item.ts';
import type { Model, ObjectChange } from '../model/model.ts';

/** A pod or claim that a controller sends to the server. */
export interface Creation {
  /** The same for all objects of one template. Admission is asked about the first of them. */
  readonly key: string;
  readonly type: Type;
  readonly metadata: NonNullable<RawObject['metadata']>;
  readonly spec: object | undefined;
  /** The fields of the spec that differ between the objects of one template. */
  readonly ownFields?: object;
  readonly change?: ObjectChange;
}

/** Creates an object as admission would store it, or returns why admission or a quota rejects it. */
export function createIfAdmitted(
  model: Model,
  creation: Creation,
): { readonly item: SimulatedObject } | { readonly reason: Reason } {
  const { key, type, metadata, spec, ownFields, change } = creation;
  const object = { metadata, spec: { ...spec, ...ownFields } };
  if (model.healed === 'obstacles') return { item: model.create(type, object, change) };
  const { obstacle, admitted, requested } =
    model.ask({ type: 'admission', objectType: type, object }, key) ?? {};
  if (obstacle) return { reason: obstacle };
  const raw = admitted
    ? { ...admitted, metadata, spec: { ...(admitted['spec'] as object), ...ownFields } }
    : object;
  const exceeded = model.quotas.exceededBy(createItem(type, raw), requested);
  if (exceeded.length > 0)
    return { reason: found('quota-exceeded', { amounts: [...new Set(exceeded)].sort().join() }) };
  return { item: model.create(type, raw, change, requested) };
}
