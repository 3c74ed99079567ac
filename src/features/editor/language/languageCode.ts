// The entry point of the completion and hover chunk, which is loaded on demand. Use only dynamic imports for this file.
import type { FieldDocs } from '../../../manifests/language/hover.ts';

export { complete } from '../../../manifests/language/complete.ts';
export { docText, hoverAt } from '../../../manifests/language/hover.ts';
export { Scope } from '../../../manifests/workspace/scope.ts';

/** Loads the documentation for all fields. It is loaded separately because it is larger than the code. */
export async function loadDocs(): Promise<FieldDocs> {
  return (await import('../../../manifests/language/fieldDocs.json', { with: { type: 'json' } })).default;
}
