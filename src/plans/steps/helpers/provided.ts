import { load, YAML11_SCHEMA, YAMLException } from 'js-yaml';
import type { ManifestObject, RawObject } from '../../../kube/api/types.ts';
import type { ApplyOutcome } from '../../model/applyOutcome.ts';

interface Definition {
  readonly spec?: {
    readonly group?: unknown;
    readonly names?: { readonly kind?: unknown };
    readonly versions?: unknown;
  };
}

/** The namespaces and custom kinds that a manifest creates. The server can't validate an object until its namespace and kind exist. */
export class Provided {
  readonly #namespaces: ReadonlySet<string>;
  /** The CustomResourceDefinition of each custom kind. */
  readonly #kinds: Map<string, ManifestObject>;

  constructor(objects: readonly ManifestObject[]) {
    this.#namespaces = new Set(objects.filter(isNamespace).map(({ name }) => name));
    this.#kinds = new Map(
      objects.filter(isDefinition).flatMap((object) => kindsOf(object).map((kind) => [kind, object])),
    );
  }

  hasNamespace(name: string): boolean {
    return this.#namespaces.has(name);
  }

  /** Returns whether the manifest creates or changes the definition of the object's kind. */
  hasKindOf({ apiVersion, kind }: ManifestObject): boolean {
    return this.#kinds.has(`${apiVersion} ${kind}`);
  }

  /** Records an outcome. If a definition is unchanged, the server already serves its kinds, so they are no longer tracked. */
  settle(object: ManifestObject, outcome: ApplyOutcome): void {
    if (outcome.type !== 'unchanged') return;
    for (const [kind, definition] of this.#kinds) if (definition === object) this.#kinds.delete(kind);
  }
}

function isNamespace({ kind, apiVersion }: ManifestObject): boolean {
  return kind === 'Namespace' && apiVersion === 'v1';
}

export function isDefinition({ kind, apiVersion }: ManifestObject): boolean {
  return kind === 'CustomResourceDefinition' && apiVersion.startsWith('apiextensions.k8s.io/');
}

/** Returns the kinds that a definition adds, each as `apiVersion kind`. */
function kindsOf(object: ManifestObject): readonly string[] {
  const { spec } = written(object) as Definition;
  // The server rejects anything but a list.
  const versions: readonly { readonly name?: unknown }[] = Array.isArray(spec?.versions) ? spec.versions : [];
  return versions.map(({ name }) => `${String(spec?.group)}/${String(name)} ${String(spec?.names?.kind)}`);
}

/** Parses a document as the server would. An invalid one is empty: the server reports it when it is applied. */
export function written({ text }: ManifestObject): RawObject {
  try {
    return text.trim() === '' ? {} : (load(text, { schema: YAML11_SCHEMA, json: true }) as RawObject);
  } catch (error) {
    if (error instanceof YAMLException) return {};
    throw error;
  }
}
