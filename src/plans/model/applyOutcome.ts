import type { ErrorData } from '../../base/errors.ts';
import type { FieldCause } from '../../kube/api/types.ts';

export type ApplyOutcome =
  | { readonly type: 'created' | 'configured' | 'unchanged'; readonly warnings: readonly string[] }
  | { readonly type: 'failed'; readonly error: ErrorData; readonly causes: readonly FieldCause[] }
  /** The document can't be validated, because its namespace or kind doesn't exist yet. */
  | { readonly type: 'deferred' };
