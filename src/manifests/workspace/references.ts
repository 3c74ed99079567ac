import { GENERATE_SECRET, secretCreators } from '../../domain/secrets.ts';
import { isBuiltIn, kindOf, type Reference, references } from '../schema/references.ts';
import type { Typed } from '../schema/typed.ts';
import { at, mapAt, type MapNode, mapsAt, stringAt } from '../yaml/nodes.ts';
import type { KubeObject } from '../yaml/parse.ts';
import { isClusterWide } from './occurrence.ts';
import { isClaimOfSet, type KeysOf, type Scope } from './scope.ts';

export interface NamedObject {
  readonly object: KubeObject;
  readonly reference: Reference;
  readonly kind: string;
  readonly name: string;
  readonly namespace: string | undefined;
  /** The map that holds the reference. `field` is the key whose value is the name. */
  readonly holder: MapNode;
  readonly field: string;
  /** The maps that select a key from the referenced object through their `key` field. */
  readonly keys: readonly MapNode[];
}

const rows = Object.entries(references).map(([name, reference]) => {
  const [type = '', field = ''] = name.split('.');
  return { type, field, reference };
});

/** Yields an object's references in the order of `references`. `typed` looks up its parts by type. */
export function* namedObjects(
  object: KubeObject,
  typed: (type: string) => readonly Typed[],
): Generator<NamedObject> {
  for (const { type, field, reference } of rows) {
    for (const { node } of typed(type)) {
      for (const place of findNameFields(node, field)) {
        const name = stringAt(place.holder, place.field);
        const kind = kindOf(reference, stringAt(place.holder, 'kind'));
        if (name === undefined || name === '' || kind === undefined) continue;
        const namespace = isClusterWide(kind)
          ? undefined
          : (stringAt(place.holder, 'namespace') ?? object.namespace);
        const keys = keysBeside(reference, place.holder);
        yield { ...place, object, reference, kind, name, namespace, keys };
      }
    }
  }
}

/** Returns the location of each name in a field, which holds a name or objects with a `name`. */
function findNameFields(node: MapNode, field: string): readonly Pick<NamedObject, 'holder' | 'field'>[] {
  const value = node.byKey.get(field)?.value;
  if (value?.type === 'scalar') return [{ holder: node, field }];
  const held = value?.type === 'map' ? [value] : mapsAt(value).map(({ map }) => map);
  return held.map((holder) => ({ holder, field: 'name' }));
}

function keysBeside({ keys }: Reference, holder: MapNode): readonly MapNode[] {
  if (keys === 'key') return [holder];
  return keys === 'items' ? mapsAt(holder, 'items').map(({ map }) => map) : [];
}

/** Returns the keys of a Secret or ConfigMap. Undefined if it is empty: keys may be added later. */
export function keysIn({ node }: KubeObject): readonly string[] | undefined {
  const parts = ['data', 'stringData', 'binaryData'].flatMap((part) => [
    ...(mapAt(node, part)?.byKey.keys() ?? []),
  ]);
  return parts.length === 0 ? undefined : parts;
}

/** Returns whether the object is in scope, is created by something in scope, or exists in every cluster. */
export function isDefined(scope: Scope, named: NamedObject): boolean {
  const { kind, name, namespace } = named;
  if (isBuiltIn(kind, name) || scope.named(kind, namespace, name).length > 0) return true;
  const others = scope.anywhere(kind, name);
  return (
    others.some((other) => isClusterWide(kind) || scope.namespaceOf(other) === namespace) ||
    isCreated(scope, named)
  );
}

/** Returns whether something in scope creates the object: kustomize, an operator or a set. */
export function isCreated(scope: Scope, { object, kind, name, namespace, holder }: NamedObject): boolean {
  switch (kind) {
    case 'Secret':
      return (
        isMadeByOthers(scope, name) ||
        ['StatefulSet', 'DaemonSet'].some((set) => scope.by(set, generatedSecret, name).length > 0) ||
        // cert-manager creates the certificates for any Ingress that has a cert-manager annotation.
        certificateAnnotations.some((key) => at(object.node, 'metadata', 'annotations', key))
      );
    case 'ConfigMap':
      return scope.repository.generated.has(`configMapGenerator/${name}`);
    case 'PersistentVolumeClaim':
      return isClaimOfSet(scope, { name, namespace });
    case 'StorageClass':
      // The StorageClass object doesn't have to exist if a volume has the same class name as the claim.
      return holder.byKey.has('volumeName') || scope.by('PersistentVolume', classOfVolume, name).length > 0;
    default:
      return false;
  }
}

const classOfVolume: KeysOf = ({ node }) => [stringAt(node, 'spec', 'storageClassName')];

const certificateAnnotations = [
  'cert-manager.io/cluster-issuer',
  'cert-manager.io/issuer',
  'kubernetes.io/tls-acme',
];

/** Returns whether kustomize or an operator creates a Secret. */
export function isMadeByOthers(scope: Scope, secret: string): boolean {
  return (
    scope.repository.generated.has(`secretGenerator/${secret}`) ||
    secretCreators.some(([maker]) => scope.by(maker, madeSecrets, secret).length > 0)
  );
}

const generatedSecret: KeysOf = ({ node }) => [stringAt(node, 'metadata', 'annotations', GENERATE_SECRET)];

const madeSecrets: KeysOf = ({ kind, node }) =>
  secretCreators.map(([maker, path]) => (maker === kind ? stringAt(node, ...path) : undefined));
