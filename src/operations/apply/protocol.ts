import type { ErrorData } from '../../base/errors.ts';
import type { ManifestObject, FieldCause } from '../../kube/api/types.ts';
import { request } from '../../rpc/messages.ts';
import type { Where } from '../../state/protocol.ts';
import type { FieldChange } from '../model/explainChange.ts';

export type ApplyOutcome =
  | {
      readonly type: 'created' | 'configured' | 'unchanged';
      readonly warnings: readonly string[];
      /** The changes to the object, if the outcome is `configured`. */
      readonly changes?: readonly FieldChange[];
    }
  | { readonly type: 'conflict'; readonly error: ErrorData; readonly causes: readonly FieldCause[] }
  | { readonly type: 'failed'; readonly error: ErrorData; readonly causes: readonly FieldCause[] }
  /** The document can't be validated, because it needs an object that doesn't exist yet, such as its namespace. */
  | { readonly type: 'deferred' };

/**
 * An object before and after a document is applied, as YAML.
 * The status and server-managed fields are omitted, and Secret values are masked.
 */
export interface Comparison {
  readonly outcome: ApplyOutcome;
  /** The object in the cluster. Absent if it doesn't exist yet. */
  readonly live?: string;
  /**
   * The object after the apply. Absent if the server rejects the document.
   * For a `conflict`, this is the result of taking over the conflicting fields.
   */
  readonly after?: string;
}

export interface DiffRequest {
  readonly objects: readonly ManifestObject[];
  readonly where: Where;
}

export const applyRequests = {
  /** Returns what an apply would change, without applying anything. */
  diff: request<DiffRequest, readonly Comparison[]>('diff'),
};
