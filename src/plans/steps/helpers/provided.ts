import type { ManifestObject } from '../../../kube/api/types.ts';
import { parseDocument } from './parseDocument.ts';

interface Definition {
  readonly spec?: {
    readonly group?: unknown;
    readonly names?: { readonly kind?: unknown };
    readonly versions?: unknown;
  };
}

export const namespaceKey = (name: string): string => `namespace ${name}`;
export const kindKey = ({ apiVersion, kind }: ManifestObject): string => `${apiVersion} ${kind}`;

/** Returns the key of the role that a binding refers to. */
export function boundRoleKey(object: ManifestObject): string {
  const { roleRef } = parseDocument(object) as { readonly roleRef?: Partial<ManifestObject> };
  return `role ${roleRef?.kind} ${roleRef?.name}`;
}

/** Returns the keys of a document's namespace, role or custom kinds. The server needs them for others. */
export function providedBy(object: ManifestObject): readonly string[] {
  if (kindKey(object) === 'v1 Namespace') return [namespaceKey(object.name)];
  if (['Role', 'ClusterRole'].includes(object.kind)) return [`role ${object.kind} ${object.name}`];
  return isDefinition(object) ? definedKinds(object) : [];
}

export function isDefinition({ kind, apiVersion }: ManifestObject): boolean {
  return kind === 'CustomResourceDefinition' && apiVersion.startsWith('apiextensions.k8s.io/');
}

/** Returns the kinds that a definition adds, each as `apiVersion kind`. */
function definedKinds(object: ManifestObject): readonly string[] {
  const { spec } = parseDocument(object) as Definition;
  // The server rejects anything but a list.
  const versions: readonly { readonly name?: unknown }[] = Array.isArray(spec?.versions) ? spec.versions : [];
  return versions.map(({ name }) => `${String(spec?.group)}/${String(name)} ${String(spec?.names?.kind)}`);
}
