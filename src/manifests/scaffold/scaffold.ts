import * as l10n from '@vscode/l10n';
import { clusterDomain } from '../../base/clusterDomain.ts';
import { UserError } from '../../base/errors.ts';
import { LineMap } from '../../base/text.ts';
import { type KubeObject, parse } from '../yaml/parse.ts';
import type { Answers, Objects, ScaffoldDefinition, ScaffoldQuestion } from './definition.ts';
import { isBuiltIn, namespaceAdvice, namespaceObject } from './namespace.ts';
import { secretCommand } from './secret.ts';
import type { RandomBytes } from './template.ts';
import { documents, type Fragment, yaml } from './yamlTag.ts';

export interface Scaffold {
  readonly text: string;
  /** The first line of the document that has the workload, starting at 0. */
  readonly workloadLine: number;
}

/**
 * Returns the manifest for `system`. The same answers produce the same output, except for
 * generated IDs. It has a Namespace object unless its namespace is in `existingNamespaces`, is
 * built in, or belongs to another scaffold.
 * @throws `UserError` ('invalid') if an answer isn't valid
 */
export function scaffold(
  system: ScaffoldDefinition,
  answers: Answers,
  random: RandomBytes,
  existingNamespaces: readonly string[] = [],
): Scaffold {
  const allAnswers = completeAnswers(system, answers);
  const text = documents(renderObjects(system, allAnswers, random, existingNamespaces));
  const workload = parse(text).documents.find(({ objects: [first] }) => first?.kind === system.kind);
  return { text, workloadLine: new LineMap(text).positionAt(workload?.range.start ?? 0).line };
}

/**
 * Returns the objects that a scaffold would have. Their IDs aren't random.
 * @throws `UserError` ('invalid') if an answer isn't valid
 */
export function previewObjects(system: ScaffoldDefinition, answers: Answers): readonly KubeObject[] {
  const { text } = scaffold(system, answers, (count) => new Uint8Array(count));
  return parse(text).documents.flatMap(({ objects }) => objects);
}

/** Validates the answers, and adds the defaults and what isn't asked. */
function completeAnswers(system: ScaffoldDefinition, answers: Answers): Answers {
  const entries = system.questions.map((question) => [question.id, answerTo(question, answers)] as const);
  const allAnswers = { ...Object.fromEntries(entries), domain: clusterDomain(answers['domain']) };
  const namespace = system.sharedNamespace?.(allAnswers);
  return namespace === undefined ? allAnswers : { ...allAnswers, namespace };
}

function renderObjects(
  system: ScaffoldDefinition,
  answers: Answers,
  random: RandomBytes,
  existingNamespaces: readonly string[],
): Objects {
  const answer = (id: string): string => {
    const text = answers[id];
    if (text === undefined) throw new Error(`${system.id} has no question ${id}`);
    return text;
  };
  const destination = { name: answer('name'), namespace: answer('namespace'), domain: answer('domain') };
  const input = { destination, random, answer };
  const objects = system.render(input);
  const secret = system.secret?.(input);
  const command = secret && secretCommand(destination, secret);
  const { namespace } = destination;
  const namespaceExists =
    isBuiltIn(namespace) ||
    existingNamespaces.includes(namespace) ||
    system.sharedNamespace?.(answers) !== undefined;
  if (!namespaceExists) return withComment(command, [namespaceObject(namespace, system), ...objects]);
  // With a Namespace object, applying the manifest could change the namespace's policy, and deleting the
  // manifest would delete everything else in it.
  return withComment(command, withComment(namespaceAdvice(namespace, system), objects));
}

function withComment(comment: Fragment | undefined, [firstObject, ...otherObjects]: Objects): Objects {
  const commented = yaml`
    ${comment}
    ${firstObject}
  `;
  return [commented, ...otherObjects];
}

function answerTo(question: ScaffoldQuestion, answers: Answers): string {
  const text = answers[question.id] ?? question.default;
  const problem = validateAnswer(question, text);
  if (problem === undefined) return text;
  throw new UserError({
    code: 'invalid',
    message: `${question.title}: ${problem}`,
    remedy: l10n.t('Enter another value.'),
  });
}

/** Returns what is wrong with `text` as an answer to the question, or undefined if it is valid. */
export function validateAnswer(question: ScaffoldQuestion, text: string): string | undefined {
  if (question.type === 'text') return question.validate(text);
  const values = question.options.map(({ value }) => value);
  if (values.includes(text)) return undefined;
  return l10n.t('"{0}" isn\'t one of {1}.', text, values.join(', '));
}
