import * as l10n from '@vscode/l10n';
import { ExpiringCache } from '../base/cache.ts';
import { abortable } from '../base/waiting.ts';
import { accessReview } from '../kube/api/typedClients.ts';
import type { Permission } from '../kube/api/types.ts';
import { managerOf } from '../state/objects/managers.ts';
import type { ApplyOutcome } from './model/applyOutcome.ts';
import type { Risk } from './model/consequences.ts';
import { stepObject, type Item, type SetItem } from './model/item.ts';
import type { ObjectRef } from './model/refs.ts';
import type { Snapshot } from './preflight/snapshot.worker.ts';
import type { KubectlCommand } from './steps/helpers/kubectl.ts';
import { permissionOn } from './steps/helpers/permissions.ts';
import type { PatchStep } from './steps/patch.worker.ts';
import type { ReleaseFieldsStep } from './steps/releaseFields.worker.ts';
import type { Step } from './steps/table.worker.ts';

/** The part of a plan that is specific to an operation. Everything else follows from the steps. */
export interface Draft {
  readonly steps: readonly Step[];
  readonly risks?: readonly Risk[];
  readonly kept?: readonly ObjectRef[];
  readonly outcomes?: readonly ApplyOutcome[];
  readonly debugContainer?: string;
  readonly greeting?: readonly string[];
  /** The command that does what the `apply` steps do. */
  readonly applyCommand?: KubectlCommand | undefined;
}

/** Returns the draft of an operation that isn't possible in the current state. */
export function refused(code: string, message: string): Draft {
  return { steps: [], risks: [{ code, level: 'refusal', message }] };
}

const reviews = new ExpiringCache(60_000);

export async function isAllowed({ client, signal }: Snapshot, permission: Permission): Promise<boolean> {
  const review = reviews.get(client, JSON.stringify(permission), () => accessReview(client, permission));
  return (await abortable(review, signal)).allowed;
}

/** Returns the steps that patch a set, and that give up the changed fields. */
export async function patchSet(
  snapshot: Snapshot,
  set: SetItem & Item,
  change: Pick<PatchStep, 'patch' | 'subresource' | 'kubectl'>,
  { handsOver = false } = {},
): Promise<Draft> {
  const object = stepObject(set);
  const earlierPatch = change.subresource && change.patch;
  return combined([
    { steps: [{ type: 'patch', object, group: set.uid, ...change }] },
    await releaseAfterPatch(snapshot, set, { object, handsOver, earlierPatch }),
  ]);
}

/**
 * A patch takes fields from their managers, and the next server-side apply would then fail with a conflict. Returns the step that gives
 * them up again, if that is necessary.
 */
export async function releaseAfterPatch(
  snapshot: Snapshot,
  set: SetItem & Item,
  release: Pick<ReleaseFieldsStep, 'object' | 'handsOver' | 'earlierPatch'>,
): Promise<Draft> {
  const { metadata } = set.raw;
  // A manager that uses client-side apply now may switch to server-side apply.
  if (
    !metadata?.managedFields?.some(({ operation }) => operation === 'Apply') &&
    !managerOf(set.kind, metadata)
  )
    return { steps: [] };
  const object = { ...release.object, generation: undefined };
  if (await isAllowed(snapshot, permissionOn(object, 'patch')))
    return { steps: [{ ...release, type: 'releaseFields', object, group: set.uid }] };
  const message = l10n.t(
    'The next server-side apply of {0}, such as helm upgrade, will need --force-conflicts. Preventing this requires permission to patch {1}.',
    set.name,
    set.resource,
  );
  return { steps: [], risks: [{ code: 'breaks-deploy', level: 'other', message }] };
}

export function combined(drafts: readonly Draft[]): Draft {
  return { steps: drafts.flatMap(({ steps }) => steps), risks: drafts.flatMap(({ risks = [] }) => risks) };
}
