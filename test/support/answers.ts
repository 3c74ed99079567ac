import type { Answers, System } from '../../src/manifests/scaffold/system.ts';

/** Questions whose answers don't affect pods, apart from the name of a Secret. */
const besidePods = ['layout', 'password'];

/** Returns every combination of answers to a system's multiple-choice questions. Text questions keep their defaults. */
export function allAnswers(system: System): readonly Answers[] {
  return combinations(system, () => true);
}

/** Returns all combinations of the choices that affect pods. */
export function podAnswers(system: System): readonly Answers[] {
  return combinations(system, (id) => !besidePods.includes(id));
}

function combinations(system: System, counts: (id: string) => boolean): readonly Answers[] {
  let all: Answers[] = [{}];
  for (const question of system.questions) {
    if (question.type !== 'choice' || !counts(question.id)) continue;
    all = all.flatMap((answers) =>
      question.options.map(({ value }) => ({ ...answers, [question.id]: value })),
    );
  }
  return all;
}
