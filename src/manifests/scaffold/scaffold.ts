import * as l10n from '@vscode/l10n';
import { clusterDomain } from '../../base/clusterDomain.ts';
import { UserError } from '../../base/errors.ts';
import { namespaceDocument, namespaceScalar } from './common.ts';
import type { Answers, Objects, ScaffoldQuestion, System } from './system.ts';
import { documents, toSnippet, toText, type RandomBytes } from './template.ts';
import { parse } from '../yaml/parse.ts';

/**
 * Returns the manifest for `system` as a single string. The same answers produce the same output, except for generated passwords and IDs.
 * @throws `UserError` ('invalid') if an answer isn't valid
 */
export function scaffold(system: System, answers: Answers, random: RandomBytes): Scaffold {
  return toScaffold(objectsOf(system, complete(system, answers), random));
}

export interface ScaffoldFiles {
  readonly files: readonly ScaffoldFile[];
  /** The whole manifest in one piece, as a fallback if the files can't be saved. */
  readonly whole: Scaffold;
}

/**
 * Returns the manifest as a single file, or as a folder with one file per object and a `kustomization.yaml`. `fileName` is the name of the
 * folder, or of the file without its extension.
 * @throws the same errors as {@link scaffold}
 */
export function scaffoldFiles(
  system: System,
  answers: Answers,
  random: RandomBytes,
  fileName?: string,
): ScaffoldFiles {
  const all = complete(system, answers);
  const objects = objectsOf(system, all, random);
  const whole = toScaffold(objects);
  const base = fileName ?? all['name'] ?? system.id;
  const files =
    all['layout'] === 'each'
      ? toFiles(objects, system.kind, base, toText(namespaceScalar(all['namespace'] ?? '')))
      : [{ path: `${base}.yaml`, main: true, ...whole }];
  return { files, whole };
}

function toScaffold(objects: Objects): Scaffold {
  const template = documents(objects);
  return { text: toText(template), snippet: toSnippet(template) };
}

function complete(system: System, answers: Answers): Answers {
  const asked = system.questions.map((question) => [question.id, answerTo(question, answers)] as const);
  const all = { ...Object.fromEntries(asked), domain: clusterDomain(answers['domain']) };
  const namespace = system.sharedNamespace?.(all);
  return namespace === undefined ? all : { ...all, namespace };
}

function objectsOf(system: System, answers: Answers, random: RandomBytes): Objects {
  const answer = (id: string): string => {
    const text = answers[id];
    if (text === undefined) throw new Error(`${system.id} has no question ${id}`);
    return text;
  };
  const destination = { name: answer('name'), namespace: answer('namespace'), domain: answer('domain') };
  // Deleting the manifest must not delete a shared namespace, and the other system's data with it.
  const namespace = system.sharedNamespace?.(answers) ? [] : namespaceDocument(destination.namespace);
  return [...namespace, ...system.render({ destination, random, answer })];
}

function answerTo(question: ScaffoldQuestion, answers: Answers): string {
  const text = answers[question.id] ?? question.default;
  const problem = problemOf(question, text);
  if (problem === undefined) return text;
  throw new UserError({
    code: 'invalid',
    message: `${question.title}: ${problem}`,
    remedy: l10n.t('Enter another value.'),
  });
}

export function problemOf(question: ScaffoldQuestion, text: string): string | undefined {
  if (question.type === 'text') return question.validate(text);
  const values = question.options.map(({ value }) => value);
  if (values.includes(text)) return undefined;
  return l10n.t('"{0}" isn\'t one of {1}.', text, values.join(', '));
}

export interface ScaffoldFile extends Scaffold {
  /** The file's relative path, such as `mongodb.yaml` or `mongodb/statefulset.yaml`. */
  readonly path: string;
  /** True for the file that contains the StatefulSet or DaemonSet. VS Code opens this file. */
  readonly main: boolean;
}

export interface Scaffold {
  readonly text: string;
  /** The same text with tab stops, in VS Code's snippet syntax. */
  readonly snippet: string;
}

export interface ScaffoldObjectName {
  readonly kind: string;
  readonly name: string;
  /** The object's namespace. Undefined for cluster-wide objects. */
  readonly namespace: string | undefined;
}

export function nameOf(text: string): ScaffoldObjectName {
  const object = parse(text).documents[0]?.objects[0];
  return { kind: object?.kind ?? '', name: object?.name ?? '', namespace: object?.namespace };
}

/**
 * Returns the files to create in `folder`. Each object gets its own file, and `kustomization.yaml` lists the files in apply order.
 * `namespace` must already be formatted as a YAML scalar.
 */
function toFiles(objects: Objects, main: string, folder: string, namespace: string): readonly ScaffoldFile[] {
  const texts = objects.map((template) => ({
    template,
    text: toText(template),
    ...nameOf(toText(template)),
  }));
  const first = texts.findIndex(({ kind }) => kind === main);
  const files = texts.map(({ template, text, kind, name }, index): ScaffoldFile => {
    const several = texts.filter((other) => other.kind === kind).length > 1;
    const file = `${kind.toLowerCase()}${several ? `-${name}` : ''}.yaml`;
    return { path: `${folder}/${file}`, main: index === first, text, snippet: toSnippet(template) };
  });
  const lines = files.map(({ path }) => `  - ${path.slice(folder.length + 1)}\n`).join('');
  const kustomization = `# Apply all files: kubectl apply -k .
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: ${namespace}
# Keeps the order of the resources.
sortOptions:
  order: fifo
resources:
${lines}`;
  return [
    ...files,
    {
      path: `${folder}/kustomization.yaml`,
      main: false,
      text: kustomization,
      snippet: toSnippet([kustomization]),
    },
  ];
}
