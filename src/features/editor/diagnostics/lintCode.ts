// The entry point of the linter chunk, which is loaded on demand. Use only dynamic imports for this file.
export { ignoreFixes } from '../../../manifests/lint/ignore.ts';
export { lint } from '../../../manifests/lint/lint.ts';
export { LintCache } from '../../../manifests/lint/cache.ts';
export { rules } from '../../../manifests/lint/rules.ts';
export { yamlSyntax } from '../../../manifests/lint/syntax.ts';
