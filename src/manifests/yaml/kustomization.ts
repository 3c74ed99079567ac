export const kustomizationNames: readonly string[] = [
  'kustomization.yaml',
  'kustomization.yml',
  'Kustomization',
];

export function isKustomization(uri: string): boolean {
  return kustomizationNames.some((name) => uri.endsWith(`/${name}`));
}

/** Resolves a path against the URI of a kustomization. Returns undefined if the path is invalid. */
export function uriOfPath(path: string, from: string): string | undefined {
  const escaped = path.replace(/[#%?]/g, encodeURIComponent);
  return URL.canParse(escaped, from) ? new URL(escaped, from).href : undefined;
}

/** The fields of a kustomization whose values end up in objects, with the fields that they set. */
export const TRANSFORMERS: Readonly<Record<string, RegExp>> = {
  images: /\.image$/,
  replicas: /\.replicas$/,
  namespace: /\.namespace$/,
  // Flux has its own name for it.
  targetNamespace: /\.namespace$/,
  namePrefix: /name$/i,
  nameSuffix: /name$/i,
  labels: /labels|selector/i,
  commonLabels: /labels|selector/i,
  commonAnnotations: /annotations/,
};
