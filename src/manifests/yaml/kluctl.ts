/**
 * The files that mark the root of a Kluctl project. Kluctl changes and generates the files below it, so they
 * needn't be valid as they are written.
 */
export const kluctlNames: readonly string[] = ['.kluctl.yaml', '.kluctl.yml'];
