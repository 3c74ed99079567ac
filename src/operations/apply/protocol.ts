import type { ManifestObject } from '../../kube/api/types.ts';
import { request } from '../../rpc/messages.ts';
import type { Where } from '../../state/protocol.ts';
import type { ApplyOutcome } from '../../plans/model/applyOutcome.ts';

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

export const applyRequests = {
  /** Returns what an apply would change, without applying anything. */
  diff: request<{ objects: readonly ManifestObject[]; where: Where }, readonly Comparison[]>('diff'),
};
