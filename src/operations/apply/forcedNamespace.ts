import * as l10n from '@vscode/l10n';
import { stringAt, walk } from '../../manifests/yaml/nodes.ts';
import type { KubeObject } from '../../manifests/yaml/parse.ts';
import { invalidError } from '../../plans/model/errors.ts';

/**
 * Returns the JSON of the objects that Flux or Argo CD moves into a namespace from another one.
 * @throws UserError if they would change more than `metadata.namespace`, such as the subject of a binding
 */
export function movedObjects(
  objects: readonly KubeObject[],
  namespace: string,
): ReadonlyMap<KubeObject, string> {
  const moved = objects.filter((object) => object.namespace && object.namespace !== namespace);
  const left = new Set(moved.map((object) => object.namespace));
  const refersToOld = ({ kind, name, node }: KubeObject): boolean =>
    (kind === 'Namespace' && name !== namespace) ||
    walk(node).some((inner) => inner.parent?.step !== 'metadata' && left.has(stringAt(inner, 'namespace')));
  const tied = objects.find(refersToOld);
  if (tied) {
    throw invalidError(
      l10n.t(
        'These objects are deployed to the namespace {0}, but {1} {2} names another one.',
        namespace,
        tied.kind,
        tied.name ?? '',
      ),
      l10n.t('Use {0} in the manifests, too, or deploy them with Flux or Argo CD.', namespace),
    );
  }
  const jsonOf = (object: KubeObject): string => {
    const json = object.toJs() as { readonly metadata: object };
    return JSON.stringify({ ...json, metadata: { ...json.metadata, namespace } });
  };
  return new Map(moved.map((object) => [object, jsonOf(object)]));
}
