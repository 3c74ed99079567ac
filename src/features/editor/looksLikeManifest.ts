import type { Manifest } from '../../manifests/yaml/parse.ts';

/** Returns whether a file contains Kubernetes objects, possibly incomplete ones. */
export function looksLikeManifest({ documents, text }: Manifest): boolean {
  if (documents.some(({ objects }) => objects.length > 0)) return true;
  return /^["']?(?:apiVersion|kind)["']?[ \t]*:/im.test(text);
}

/** The beginning of an object in a file that has only comments: `kind: Stat`, `Stat` or `k8s-stat`. */
const begun = /^(?:---\s*)?(?:kind:[ \t]*)?(?:[A-Za-z][\w-]*)?$/;

/**
 * Returns whether a file gets completions and hovers: it is a manifest, or the beginning of one, and isn't a
 * template.
 */
export function isManifestOrDraft(manifest: Manifest): boolean {
  if (manifest.templated) return false;
  return looksLikeManifest(manifest) || begun.test(manifest.text.replace(/#.*/g, '').trim());
}
