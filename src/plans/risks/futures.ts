import type { Objects } from '../dialog/riskType.ts';
import type { Risk } from '../dialog/riskTypes.ts';
import type { Condition } from '../model/consequences.ts';
import { computeAvailability } from '../simulation/effects.ts';
import type { Prediction } from './prediction.ts';

// A check sees the healed future, unless one of these functions wraps it.

export type Check = (prediction: Prediction) => Iterable<Risk>;

/** Runs a check on the expected future. What only the healed one adds is conditional. */
export function asFact(check: Check): Check {
  return (prediction) => {
    const healed = [...check(prediction)];
    if (prediction.expected.model === prediction.model) return healed;
    const effects = prediction.effects.filter(({ condition }) => condition === undefined);
    const availability = computeAvailability(prediction.expected);
    const facts = [...check({ ...prediction, ...prediction.expected, effects, availability })];
    const condition = conditionOf(prediction);
    const later = healed.flatMap((risk) => beyond(facts, risk) ?? []);
    return [...facts, ...later.map((risk) => ({ ...risk, condition }))];
  };
}

/** Like {@link asFact}, but all losses of a deletion are facts: nobody can take it back. */
export function asLoss(check: Check): Check {
  return (prediction) =>
    prediction.steps.some(({ type }) => type === 'delete') ? check(prediction) : asFact(check)(prediction);
}

/** The values that tell apart the risks of one code. */
const SUBJECT = ['code', 'type', 'namespace', 'set', 'name', 'budget'];

/** Returns the part of a risk that the facts don't state. */
function beyond(facts: readonly Risk[], risk: Risk): Risk | undefined {
  const same = facts.filter((fact) => JSON.stringify(fact, SUBJECT) === JSON.stringify(risk, SUBJECT));
  if (same.length === 0) return risk;
  const objectsOf = (one: Risk): Objects['objects'] => ('objects' in one && one.objects) || [];
  const stated = new Set(same.flatMap(objectsOf).map(({ uid }) => uid));
  const objects = objectsOf(risk).filter(({ uid }) => !stated.has(uid));
  return objects.length > 0 ? Object.assign({}, risk, { objects }) : undefined;
}

/** Returns whether the change itself has to wait for a repair, or only a rollout. */
export function conditionOf({ effects }: Pick<Prediction, 'effects'>): Condition {
  const waits = effects.some(
    ({ isDelayed, condition, obstacle }) =>
      (isDelayed && condition !== 'rollout') || obstacle?.code === 'waiting',
  );
  return waits ? 'change' : 'rollout';
}
