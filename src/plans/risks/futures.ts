import type { Objects } from '../dialog/riskType.ts';
import type { Risk } from '../dialog/riskTypes.ts';
import type { Condition } from '../model/consequences.ts';
import type { Forecast, Prediction } from './prediction.ts';

/** A check of both futures. */
export type Check = (prediction: Prediction) => Iterable<Risk>;

/** A check of one future. To be in the table of checks, it needs one of the functions below. */
type FutureCheck = (forecast: Forecast) => Iterable<Risk>;

/** Runs a check on the future in which nothing heals. */
export function inExpected(check: FutureCheck): Check {
  return ({ expected }) => check(expected);
}

/** Runs a check on the future in which the change is complete, for what the user asks for in the end. */
export function inHealed(check: FutureCheck): Check {
  return ({ healed }) => check(healed);
}

/** Runs a check on the expected future. What only the healed one adds is conditional. */
export function asFact(check: FutureCheck): Check {
  return ({ expected, healed }) => {
    const facts = [...check(expected)];
    if (expected === healed) return facts;
    const condition = conditionOf(healed);
    const later = [...check(healed)].flatMap((risk) => beyond(facts, risk) ?? []);
    return [...facts, ...later.map((risk) => ({ ...risk, condition }))];
  };
}

export function isDeletion({ steps }: Pick<Forecast, 'steps'>): boolean {
  return steps.some(({ type }) => type === 'delete');
}

/** Like {@link asFact}, but all losses of a deletion are facts: nobody can take it back. */
export function asLoss(check: FutureCheck): Check {
  return (prediction) => {
    return (isDeletion(prediction.healed) ? inHealed : asFact)(check)(prediction);
  };
}

/** The values that tell apart the risks of one code. */
const SUBJECT = ['code', 'type', 'namespace', 'set', 'name', 'budget'];

/** Returns the part of a risk that the facts don't state. So values about an object must be in `objects`. */
function beyond(facts: readonly Risk[], risk: Risk): Risk | undefined {
  const same = facts.filter((fact) => JSON.stringify(fact, SUBJECT) === JSON.stringify(risk, SUBJECT));
  if (same.length === 0) return risk;
  const objectsOf = (one: Risk): Objects['objects'] => ('objects' in one && one.objects) || [];
  const stated = new Set(same.flatMap(objectsOf).map(({ uid }) => uid));
  const objects = objectsOf(risk).filter(({ uid }) => !stated.has(uid));
  return objects.length > 0 ? Object.assign({}, risk, { objects }) : undefined;
}

/** Returns whether the change itself has to wait for a repair, or only a rollout. */
export function conditionOf({ effects }: Forecast): Condition {
  const waits = effects.some(
    ({ isDelayed, condition, obstacle }) =>
      (isDelayed && condition !== 'rollout') || obstacle?.code === 'waiting',
  );
  return waits ? 'change' : 'rollout';
}
