import * as l10n from '@vscode/l10n';
import { isMap } from '../../base/json.ts';
import type { RawObject } from '../../kube/api/types.ts';
import { invalidError } from './errors.ts';

/** The annotation with the manifest of the last `kubectl apply`. It includes the values of a Secret. */
export const LAST_APPLIED = 'kubectl.kubernetes.io/last-applied-configuration';

/**
 * Returns the manifest of an object's last apply, which is empty if there was none.
 * @throws UserError (`invalid`) if the annotation isn't JSON
 */
export function lastApplied({ metadata }: RawObject): RawObject {
  try {
    const manifest: unknown = JSON.parse(metadata?.annotations?.[LAST_APPLIED] || '{}');
    return isMap(manifest) ? manifest : {};
  } catch {
    // The parser's message can quote a Secret.
    throw invalidError(
      l10n.t('Invalid JSON in the annotation {0}.', LAST_APPLIED),
      l10n.t('Remove the annotation from the object in the cluster.'),
    );
  }
}

/**
 * Returns a manifest as `kubectl apply` sends it: with its namespace, and with a copy of itself in the
 * annotation (`GetModifiedConfiguration` in k8s.io/kubectl/pkg/util).
 */
export function withLastApplied(manifest: RawObject, namespace: string | undefined): RawObject {
  const given = manifest.metadata?.annotations ?? {};
  // The server rejects anything but a map, and names the field.
  if (!isMap(given)) return manifest;
  const annotations = Object.fromEntries(
    Object.entries(given)
      .filter(([key]) => key !== LAST_APPLIED)
      .map(([key, value]) => [key, value ?? '']),
  );
  const metadata = { ...manifest.metadata, namespace, annotations };
  const copy = `${goJson({ ...manifest, metadata })}\n`;
  return { ...manifest, metadata: { ...metadata, annotations: { ...annotations, [LAST_APPLIED]: copy } } };
}

/**
 * Formats JSON byte for byte like Go, so that kubectl and Kube Sets find each other's annotation unchanged:
 * with sorted keys, and with escapes for HTML. Accepts a bigint as a number.
 */
export function goJson(value: unknown): string {
  if (typeof value === 'bigint') return String(value);
  if (Array.isArray(value)) return `[${value.map(goJson).join(',')}]`;
  if (!isMap(value)) return JSON.stringify(value).replaceAll(/[<>&\u2028\u2029]/g, escaped);
  const keys = Object.keys(value).filter((key) => value[key] !== undefined);
  const members = keys.sort().map((key) => `${goJson(key)}:${goJson(value[key])}`);
  return `{${members.join(',')}}`;
}

function escaped(character: string): string {
  return `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`;
}
