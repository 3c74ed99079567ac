import * as l10n from '@vscode/l10n';
import { hasCode, UserError } from '../../base/errors.ts';
import { sentence } from '../../base/text.ts';
import type { Permission } from '../../kube/api/types.ts';
import { ApiError } from '../../kube/http/serverErrors.ts';
import { groupOf, isSet } from '../model/item.ts';
import { inParallel, type Snapshot } from './snapshot.worker.ts';
import { handlerOf, type Step } from '../steps/table.worker.ts';
import { combined, isAllowed, type Draft } from '../draft.worker.ts';
import { permissionText } from '../dialog/planText.ts';
import type { Risk } from '../dialog/riskTypes.ts';

/**
 * Checks the permissions of the steps, and sends each of their writes as a dry run. Returns the steps with
 * what the server would add to them, and a refusal if one of them would fail.
 * @throws UserError if the server can't be reached
 */
export async function trySteps(snapshot: Snapshot, steps: readonly Step[]): Promise<Draft> {
  const checked = steps.filter((step) => !handlerOf(step).skipsAccessReview);
  const tried = tryAll(snapshot, steps);
  tried.catch(() => undefined); // A missing permission explains more.
  const refusals = await checkPermissions(snapshot, requiredPermissions(checked));
  return refusals.length > 0 ? { steps, risks: refusals } : tried;
}

async function tryAll(snapshot: Snapshot, steps: readonly Step[]): Promise<Draft> {
  const removal = steps.findIndex(
    ({ type, object }) => type === 'delete' && groupOf(object) === 'admissionregistration.k8s.io',
  );
  const drafts: Draft[] = [];
  await inParallel([...steps.entries()], async ([at, step]) => {
    drafts[at] = await tryStep(snapshot, step, removal >= 0 && at > removal);
  });
  return combined(drafts);
}

/** With `isAdmissionRemoved`, an earlier step deletes a webhook or policy, so a rejection proves nothing. */
async function tryStep(snapshot: Snapshot, step: Step, isAdmissionRemoved: boolean): Promise<Draft> {
  const handler = handlerOf(step);
  try {
    const item = snapshot.items.get(step.object.uid ?? '');
    const set = item && isSet(item) ? item.raw : undefined;
    const mutation = await handler.dryRun?.(step, snapshot.dryRun, snapshot.signal, set);
    return { steps: [mutation ? { ...step, mutation } : step] };
  } catch (error) {
    // The object has just changed. The step detects that when it runs, by UID and generation.
    if (hasCode(error, 'conflict', 'not-found')) return { steps: [step] };
    if (!isRejection(error)) throw error;
    if (isAdmissionRemoved || error.message.includes('does not support dry run'))
      return { steps: [step], risks: [{ code: 'unchecked', type: 'admission' }] };
    const message = l10n.t(
      'Can\'t make this change, because "{0}" would fail: {1}',
      handler.text(step),
      sentence(error.message),
    );
    return { steps: [step], risks: [{ code: 'rejected', level: 'refusal', message }] };
  }
}

/** Returns whether validation or admission has rejected a write. */
export function isRejection(error: unknown): error is UserError {
  if (!(error instanceof UserError)) return false;
  if (error.reason === 'Mutated') return true;
  const isFromWebhook = /failed calling webhook|denied the request/.test(error.message);
  return error instanceof ApiError && (hasCode(error, 'forbidden', 'invalid') || isFromWebhook);
}

export function requiredPermissions(steps: readonly Step[]): readonly Permission[] {
  const all = steps.flatMap((step) => handlerOf(step).permissions(step));
  return [...new Map(all.map((permission) => [JSON.stringify(permission), permission])).values()];
}

export async function checkPermissions(
  snapshot: Snapshot,
  permissions: readonly Permission[],
): Promise<readonly Risk[]> {
  const missing = new Set<Permission>();
  await inParallel(permissions, async (permission) => {
    if (!(await isAllowed(snapshot, permission))) missing.add(permission);
  });
  const texts = new Set(permissions.filter((permission) => missing.has(permission)).map(permissionText));
  if (texts.size === 0) return [];
  return [{ code: 'forbidden', level: 'refusal', message: deniedText([...texts].join(', ')) }];
}

export function deniedText(permissions: string): string {
  return l10n.t(
    "You don't have permission to {0}. Ask your cluster administrator for a role that allows this.",
    permissions,
  );
}
