import { hasCode } from '../base/errors.ts';
import { isUnanswered } from '../kube/api/failedReads.ts';
import { accessReview } from '../kube/api/typedClients.ts';
import type { Permission } from '../kube/api/types.ts';
import type { RefusalCode, Risk } from './dialog/riskTypes.ts';
import { type SetItem, stepObject } from './model/item.ts';
import type { ObjectRef } from './model/refs.ts';
import type { Plan } from './plan.ts';
import type { Snapshot } from './preflight/snapshot.worker.ts';
import type { Trial } from './steps/helpers/clientSideApply.worker.ts';
import type { KubectlCommand } from './steps/helpers/kubectl.ts';
import type { PatchStep } from './steps/patch.worker.ts';
import type { Step } from './steps/table.worker.ts';

/** The part of a plan that is specific to an operation. Everything else follows from the steps. */
export interface Draft extends Pick<Plan, 'outcomes' | 'drain' | 'debugContainer' | 'greeting'> {
  readonly steps: readonly Step[];
  /** The objects of a manifest before and after the plan. Their Secret values must stay in the worker. */
  readonly trials?: readonly Trial[] | undefined;
  readonly risks?: readonly Risk[];
  /** What else the user confirms. A later plan with a key that wasn't confirmed or covered asks again. */
  readonly terms?: readonly {
    readonly key: string;
    readonly covers: readonly string[];
    readonly news: string;
  }[];
  readonly kept?: readonly ObjectRef[];
  /** The one command that does what all `apply` or `evictPod` steps do. */
  readonly command?: KubectlCommand;
  /** The risks that would only repeat what the user has asked for, or what the draft says better. */
  readonly omittedRisks?: readonly Risk['code'][];
}

/** Returns the draft of an operation that isn't possible in the current state. */
export function refused(code: RefusalCode, message: string): Draft {
  return { steps: [], risks: [{ code, level: 'refusal', message }] };
}

/** Returns false only if an access review denies the permission. If it fails, the server decides later. */
export async function isAllowed({ checker, signal }: Snapshot, permission: Permission): Promise<boolean> {
  try {
    return (await accessReview(checker, permission, signal)).allowed;
  } catch (error) {
    if (hasCode(error, 'forbidden', 'not-found', 'invalid') || isUnanswered(error)) return true;
    throw error;
  }
}

export function patchSet(
  set: SetItem,
  change: Pick<PatchStep, 'extra' | 'patch' | 'subresource' | 'kubectl' | 'holdsRollout'>,
): Draft {
  return { steps: [{ type: 'patch', object: stepObject(set), group: set.uid, ...change }] };
}

export function combined(drafts: readonly Draft[]): Draft {
  return { steps: drafts.flatMap(({ steps }) => steps), risks: drafts.flatMap(({ risks = [] }) => risks) };
}
