// The entry point of the completion and hover chunk, which is loaded on demand. Use only dynamic imports for this file.
import type { FieldDocs } from '../language/hover.ts';

export { complete } from '../language/complete.ts';
export { docText, hoverAt } from '../language/hover.ts';
export { Scope } from '../workspace/scope.ts';

/** Loads the documentation for all fields. It is loaded separately because it is larger than the code. */
export async function loadDocs(): Promise<FieldDocs> {
  return (await import('../language/fieldDocs.json', { with: { type: 'json' } })).default;
}
