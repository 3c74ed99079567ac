import type { Risk } from '../dialog/riskTypes.ts';
import type { Condition } from '../model/consequences.ts';
import { computeAvailability } from '../simulation/effects.ts';
import type { Prediction } from './prediction.ts';

// A check sees the healed future, unless one of these functions wraps it.

export type Check = (prediction: Prediction) => Iterable<Risk>;

/** Runs a check on the expected future. What only the healed one adds is conditional. */
export function asFact(check: Check): Check {
  return (prediction) => {
    const { expected, later } = inBothFutures(check, prediction);
    return [...expected, ...later];
  };
}

/** Reports all losses of the healed future. Those that the expected one lacks are conditional. */
export function asLoss(check: Check): Check {
  return (prediction) => {
    // A deletion can be slow, but nobody can take it back.
    if (prediction.steps.some(({ type }) => type === 'delete')) return check(prediction);
    const { shared, later } = inBothFutures(check, prediction);
    return [...shared, ...later];
  };
}

function inBothFutures(
  check: Check,
  prediction: Prediction,
): Record<'expected' | 'shared' | 'later', readonly Risk[]> {
  const healed = [...check(prediction)];
  if (prediction.expected.model === prediction.model) return { expected: healed, shared: healed, later: [] };
  const effects = prediction.effects.filter(({ condition }) => condition === undefined);
  const availability = computeAvailability(prediction.expected);
  const expected = [...check({ ...prediction, ...prediction.expected, effects, availability })];
  const isExpected = ({ code }: Risk): boolean => expected.some((risk) => risk.code === code);
  const condition = conditionOf(prediction);
  const later = healed.filter((risk) => !isExpected(risk)).map((risk) => ({ ...risk, condition }));
  return { expected, shared: healed.filter(isExpected), later };
}

/** Returns whether the change itself has to wait for a repair, or only a rollout. */
export function conditionOf({ effects }: Pick<Prediction, 'effects'>): Condition {
  const waits = effects.some(
    ({ isDelayed, condition, obstacle }) =>
      (isDelayed && condition !== 'rollout') || obstacle?.code === 'waiting',
  );
  return waits ? 'change' : 'rollout';
}
