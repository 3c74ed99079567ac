import * as l10n from '@vscode/l10n';
import { parsePodName } from '../../domain/names.ts';
import { GENERATE_SECRET } from '../../domain/secrets.ts';
import { systemFacts } from '../../systems/images.ts';
import { mapAt, type MapNode, stringAt } from '../yaml/nodes.ts';
import { containersOf } from '../yaml/objects.ts';
import type { Manifest } from '../yaml/parse.ts';
import type { Answers, ScaffoldDefinition, ScaffoldQuestion, SuggestedKind } from './definition.ts';
import { previewObjects, validateAnswer } from './scaffold.ts';

const WORKLOAD_KINDS = ['StatefulSet', 'DaemonSet', 'Deployment', 'CronJob'];

export interface ExistingObject {
  readonly kind: string;
  readonly name: string;
  readonly namespace: string | undefined;
  /** The display name of the file or context that contains the object. */
  readonly where: string;
  readonly keys?: readonly string[];
  /** The known systems that a StatefulSet runs. */
  readonly systems?: readonly string[];
}

/** Returns every named object in the manifests. `where` identifies each object's file. */
export function listExistingObjects(
  files: Iterable<{ readonly where: string; readonly manifest: Manifest }>,
): readonly ExistingObject[] {
  return [...files].flatMap(({ where, manifest }) =>
    manifest.documents.flatMap(({ objects }) =>
      objects.flatMap(({ kind, name, namespace, node }) => {
        if (name === undefined) return [];
        const keys = kind === 'Secret' ? keysOf(node) : [];
        const systems = kind === 'StatefulSet' ? detectSystems(node) : [];
        return { kind, name, namespace, where, keys, systems };
      }),
    ),
  );
}

function keysOf(secret: MapNode): readonly string[] {
  const entries = ['data', 'stringData'].flatMap((field) => mapAt(secret, field)?.entries ?? []);
  return [...new Set(entries.map(({ key }) => key))];
}

function detectSystems(set: MapNode): readonly string[] {
  return containersOf(mapAt(set, 'spec', 'template', 'spec')).flatMap(
    ({ image }) => systemFacts(image ?? '')?.system ?? [],
  );
}

/**
 * Returns the namespaces that a scaffold must not declare. A file with only the same workload doesn't count,
 * because the scaffold is applied instead of it.
 */
export function existingNamespaces(
  system: ScaffoldDefinition,
  answers: Answers,
  objects: readonly ExistingObject[],
): readonly string[] {
  const isSameWorkload = ({ kind, name, namespace }: ExistingObject): boolean =>
    kind === system.kind && name === answers['name'] && namespace === answers['namespace'];
  const workloads = objects.filter(({ kind }) => WORKLOAD_KINDS.includes(kind));
  const workloadsByFile = Map.groupBy(workloads, ({ where }) => where);
  return objects
    .filter(({ kind, where }) => kind === 'Namespace' && !workloadsByFile.get(where)?.every(isSameWorkload))
    .map(({ name }) => name);
}

/** Returns the answer to prefill. Prefers an existing StatefulSet, then `answers`, then the default. */
export function initialAnswer(
  question: ScaffoldQuestion,
  answers: Answers,
  objects: readonly ExistingObject[],
): string {
  const usual = answers[question.id] ?? question.default;
  if (question.type !== 'text' || !question.refersTo) return usual;
  const { system, nameFrom } = question.refersTo;
  const existing = objects
    .filter(({ systems }) => systems?.includes(system))
    .flatMap(({ name, namespace }) => {
      if (question.id === nameFrom) return name;
      return name === answers[nameFrom] ? (namespace ?? []) : [];
    });
  return existing.includes(usual) ? usual : (existing[0] ?? usual);
}

export interface Suggestion {
  readonly value: string;
  readonly detail: string;
}

/** Suggests existing objects of a kind. Skips objects that are in a namespace other than `namespace`. */
export function suggestions(
  kind: SuggestedKind,
  namespace: string | undefined,
  objects: readonly ExistingObject[],
): readonly Suggestion[] {
  const names = new Map<string, string>();
  for (const object of objects) {
    if (object.kind !== kind || names.has(object.name)) continue;
    if (object.namespace !== undefined && object.namespace !== namespace) continue;
    const keys = object.keys?.length ? l10n.t('keys: {0}', object.keys.join(', ')) : '';
    names.set(object.name, [keys, object.where].filter(Boolean).join(' · '));
  }
  return [...names]
    .map(([value, detail]) => ({ value, detail }))
    .sort((a, b) => (a.value < b.value ? -1 : 1));
}

/** Returns a warning if all answers are valid and one of the scaffold's objects or claims already exists. */
export function nameConflictWarning(
  system: ScaffoldDefinition,
  answers: Answers,
  objects: readonly ExistingObject[],
): string | undefined {
  if (objects.length === 0) return undefined;
  const valid = system.questions.every((q) => validateAnswer(q, answers[q.id] ?? q.default) === undefined);
  if (!valid) return undefined;
  const created = previewObjects(system, answers);
  const { namespace: target } = created.find(({ namespace }) => namespace !== undefined) ?? {};
  const sets = created.filter(({ kind }) => kind === system.kind);
  const secrets = sets.flatMap(({ node, namespace }) => {
    const name = stringAt(node, 'metadata', 'annotations', GENERATE_SECRET);
    return name === undefined ? [] : { kind: 'Secret', name, namespace };
  });
  for (const { kind, name, namespace } of [...sets, ...secrets, ...created]) {
    // Objects without a namespace count as being in the scaffold's namespace.
    const existing = objects.find(
      (o) => o.kind === kind && o.name === name && (o.namespace ?? target) === (namespace ?? target),
    );
    if (existing) return existsText(existing);
  }
  const claimBases = created.filter(({ kind }) => kind === 'StatefulSet').map(({ name }) => `data-${name}`);
  const keptClaim = objects
    .filter(({ kind, namespace }) => kind === 'PersistentVolumeClaim' && namespace === target)
    .find(({ name }) => claimBases.includes(parsePodName(name)?.parent ?? ''));
  return keptClaim && existsText(keptClaim);
}

function existsText({ kind, name, where }: ExistingObject): string {
  return l10n.t('{0} {1} already exists in {2}.', kind, name, where);
}
