// The worker lints rendered output, but the extension host has the current facts about the cluster. So the
// worker records which facts the lint rules look up, and the host sends them with its next request.
import type { ClusterFacts, KeySelection } from '../../../manifests/lint/facts.ts';

/** With `name`, asks for that object's keys. Without it, asks for the names of all objects of the kind. */
export interface FactQuestion {
  readonly kind: string;
  readonly namespace?: string | undefined;
  readonly name?: string;
  readonly which?: KeySelection;
}

export interface FactAnswers {
  readonly namespace: string | undefined;
  readonly names: Record<string, ReturnType<ClusterFacts['names']>>;
  readonly keys: Record<string, readonly string[] | undefined>;
}

function keyOf({ kind, namespace, name, which }: FactQuestion): string {
  return JSON.stringify([kind, namespace, name, which]);
}

export function answersTo(questions: readonly FactQuestion[], facts: ClusterFacts): FactAnswers {
  const answers: FactAnswers = { namespace: facts.namespace, names: {}, keys: {} };
  for (const question of questions) {
    const { kind, namespace, name, which = 'keys' } = question;
    if (name === undefined) answers.names[keyOf(question)] = facts.names(kind, namespace);
    else answers.keys[keyOf(question)] = facts.keys?.(kind, namespace ?? '', name, which);
  }
  return answers;
}

/** Returns facts that are read from `answers`. Records every lookup in `asked`. */
export function factsFrom(answers: FactAnswers, asked: Map<string, FactQuestion>): ClusterFacts {
  const ask = (question: FactQuestion): string => {
    asked.set(keyOf(question), question);
    return keyOf(question);
  };
  return {
    namespace: answers.namespace,
    names: (kind, namespace) => answers.names[ask({ kind, namespace })],
    keys: (kind, namespace, name, which) => answers.keys[ask({ kind, namespace, name, which })],
  };
}
