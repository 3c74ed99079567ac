import type { ErrorData } from '../../base/errors.ts';
import type { ManifestObject } from '../../kube/api/types.ts';
import type { ApplyOutcome } from '../../plans/model/applyOutcome.ts';
import { request } from '../../rpc/messages.ts';
import type { Where } from '../../state/protocol.ts';

/** An object before and after an apply, as YAML without server-managed fields. Secret values are masked. */
export interface Comparison {
  readonly outcome: ApplyOutcome;
  /** The object in the cluster. Absent if it doesn't exist yet. */
  readonly live?: string;
  /** The object after the apply. Absent if it is rejected. */
  readonly after?: string;
}

export interface ManifestDiff {
  /** One for each object, in order. */
  readonly comparisons: readonly Comparison[];
  /** Why *Apply Manifest* would refuse the objects. */
  readonly refusal?: ErrorData | undefined;
  /** Sentences about what the comparisons don't show. */
  readonly remarks: readonly string[];
}

export const applyRequests = {
  /** Returns what an apply would change, without applying anything. */
  diff: request<{ objects: readonly ManifestObject[]; where: Where }, ManifestDiff>('diff'),
};
