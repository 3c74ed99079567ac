// The linter, completion, hovers and navigation. `CodeLoader` loads this file on demand, so import only types
// from it.
import type { FieldDocs } from '../../manifests/language/hover.ts';

export { complete } from '../../manifests/language/complete.ts';
export { docText, hoverAt } from '../../manifests/language/hover.ts';
export { linksIn } from '../../manifests/language/links.ts';
export { possibleRenames, rename, renameable } from '../../manifests/language/rename.ts';
export { LintCache } from '../../manifests/lint/cache.ts';
export { fixLabel } from '../../manifests/lint/cautions.ts';
export { ignoreFixes } from '../../manifests/lint/ignore.ts';
export { lint } from '../../manifests/lint/lint.ts';
export { reconcileWithBuilds } from '../../manifests/lint/sources.ts';
export { Names } from '../../manifests/workspace/names.ts';
export { placeOf } from '../../manifests/workspace/occurrence.ts';
export { Scope } from '../../manifests/workspace/scope.ts';
export { omissionsIn } from './diagnostics/omissions.ts';

/** Loads the documentation for all fields. It is large, and only hovers and completions need it. */
export async function loadDocs(): Promise<FieldDocs> {
  return (await import('../../manifests/language/fieldDocs.json', { with: { type: 'json' } })).default;
}
