import type { KubeObject, Manifest } from '../../manifests/yaml/parse.ts';

/** The kinds that install charts, with their API groups. */
const RELEASE_KINDS = new Set([
  'helm.toolkit.fluxcd.io HelmRelease',
  'helm.fluxcd.io HelmRelease',
  'argoproj.io Application',
  'argoproj.io ApplicationSet',
  'helm.cattle.io HelmChart',
]);

export function declaresRelease({ apiVersion, kind }: KubeObject): boolean {
  return RELEASE_KINDS.has(`${apiVersion.split('/')[0]} ${kind}`);
}

/** Returns whether a manifest may declare a release, or have variables that Flux replaces. */
export function needsRendering({ documents, text, templated }: Manifest): boolean {
  const objects = templated ? [] : documents.flatMap((document) => document.objects);
  return objects.some(declaresRelease) || (objects.length > 0 && text.includes('${'));
}
