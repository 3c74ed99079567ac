import type { SetKind } from '../../state/objects/refs.ts';

/** Names an object of a known kind. With a `uid`, a successor of the same name doesn't match. */
export interface Named {
  readonly namespace?: string;
  readonly name: string;
  readonly uid?: string;
}

export interface NamedSet extends Named {
  readonly kind: SetKind;
}

export interface ObjectRef extends Named {
  readonly apiVersion: string;
  readonly kind: string;
}

/** The object of a step. If it has a `generation`, the step fails after any change of the spec. */
export interface StepObject extends ObjectRef {
  /** The plural name in the API. */
  readonly resource: string;
  readonly generation?: number;
}

/** Returns the objects of the steps of one type. */
export function stepObjects<T>(
  steps: readonly { readonly type: T; readonly object: StepObject }[],
  type: NoInfer<T>,
): readonly StepObject[] {
  return steps.filter((step) => step.type === type).map(({ object }) => object);
}

type KindAndName = Pick<ObjectRef, 'kind' | 'name'>;

export function isAmong(objects: readonly (KindAndName | undefined)[], { kind, name }: KindAndName): boolean {
  return objects.some((one) => one?.kind === kind && one.name === name);
}
