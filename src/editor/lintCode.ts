// The entry point of the linter chunk, which is loaded on demand. Use only dynamic imports for this file.
export { ignoreFixes } from '../lint/ignore.ts';
export { lint } from '../lint/lint.ts';
export { LintCache } from '../lint/cache.ts';
export { rules } from '../lint/rules.ts';
export { yamlSyntax } from '../lint/syntax.ts';
