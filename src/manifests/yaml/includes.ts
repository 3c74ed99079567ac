/** Only a file of the same folder can be included. Block scalars are indented, so they can't match. */
const directive = /^\uFEFF?#[ \t]*kubesets-include:[ \t]*([\w.-]+\.ya?ml)[ \t]*$/gm;

/** Returns the names of the files that belong to a manifest: `# kubesets-include: mongodb_secret.yaml`. */
export function includedFiles(text: string): readonly string[] {
  return [...text.matchAll(directive)].map(([, name = '']) => name);
}
