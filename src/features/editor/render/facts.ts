// The extension host keeps the facts about the cluster current, and outputs are linted in the worker. So the
// worker notes what the rules ask, and gets the answers with the next request.
import type { ClusterFacts } from '../../../manifests/lint/facts.ts';

/** Asks for the keys of an object, or without a name, for the names of objects. */
export interface FactQuestion {
  readonly kind: string;
  readonly namespace?: string | undefined;
  readonly name?: string;
}

export interface FactAnswers {
  readonly namespace: string | undefined;
  readonly names: Record<string, ReturnType<ClusterFacts['names']>>;
  readonly keys: Record<string, readonly string[] | undefined>;
}

function keyOf({ kind, namespace, name }: FactQuestion): string {
  return JSON.stringify([kind, namespace, name]);
}

export function answersTo(questions: readonly FactQuestion[], facts: ClusterFacts): FactAnswers {
  const answers: FactAnswers = { namespace: facts.namespace, names: {}, keys: {} };
  for (const question of questions) {
    const { kind, namespace, name } = question;
    if (name === undefined) answers.names[keyOf(question)] = facts.names(kind, namespace);
    else answers.keys[keyOf(question)] = facts.keys?.(kind, namespace ?? '', name);
  }
  return answers;
}

/** @param asked receives all questions */
export function factsFrom(answers: FactAnswers, asked: Map<string, FactQuestion>): ClusterFacts {
  const ask = (question: FactQuestion): string => {
    asked.set(keyOf(question), question);
    return keyOf(question);
  };
  return {
    namespace: answers.namespace,
    names: (kind, namespace) => answers.names[ask({ kind, namespace })],
    keys: (kind, namespace, name) => answers.keys[ask({ kind, namespace, name })],
  };
}
