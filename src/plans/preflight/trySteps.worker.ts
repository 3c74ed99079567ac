import * as l10n from '@vscode/l10n';
import { hasCode, UserError } from '../../base/errors.ts';
import { sentence } from '../../base/text.ts';
import { dryRun } from '../../kube/api/api.ts';
import { isFromWebhook, isUnanswered } from '../../kube/api/failedReads.ts';
import type { Permission } from '../../kube/api/types.ts';
import { ApiError } from '../../kube/http/serverErrors.ts';
import type { Risk } from '../dialog/riskTypes.ts';
import { combined, type Draft, isAllowed } from '../draft.worker.ts';
import { permissionText } from '../model/changeText.ts';
import { groupOf, hasType, isSet, types } from '../model/item.ts';
import { handlerOf, type Step } from '../steps/table.worker.ts';
import { inParallel, type Snapshot } from './snapshot.worker.ts';

/**
 * Checks the permissions of the steps, and sends each of their writes as a dry run. Returns the steps with
 * what the server would add to them, and a refusal if one of them would fail.
 * @throws UserError if the server can't be reached
 */
export async function trySteps(snapshot: Snapshot, steps: readonly Step[]): Promise<Draft> {
  const drafts = await tryAll(snapshot, steps);
  const unproven = drafts.flatMap(({ steps, risks }) =>
    steps.filter((step) => risks !== undefined || !isProvenByDryRun(step)),
  );
  const reviewed = unproven.filter((step) => !handlerOf(step).skipsAccessReview);
  const refusals = await checkPermissions(snapshot, requiredPermissions(reviewed));
  return refusals.length > 0 ? { steps, risks: refusals } : combined(drafts);
}

/** An access review can be wrong, so it isn't asked about a write that the server has just accepted. */
function isProvenByDryRun(step: Step): boolean {
  const handler = handlerOf(step);
  return handler.dryRun !== undefined && handler.permissions(step).length === 1;
}

/** The other steps must not fail halfway, or keep data only if admission leaves their writes alone. */
function canRunUntried({ type, object }: Step): boolean {
  return ['patch', 'deletePod', 'replacePod', 'delete'].includes(type) && !hasType(object, types.Volume);
}

async function tryAll(snapshot: Snapshot, steps: readonly Step[]): Promise<readonly Draft[]> {
  const removal = steps.findIndex(
    ({ type, object }) => type === 'delete' && groupOf(object) === 'admissionregistration.k8s.io',
  );
  const drafts: Draft[] = [];
  await inParallel([...steps.entries()], async ([at, step]) => {
    drafts[at] = await tryStep(snapshot, step, removal >= 0 && at > removal);
  });
  return drafts;
}

/** With `isAdmissionRemoved`, an earlier step deletes a webhook or policy, so a rejection proves nothing. */
async function tryStep(snapshot: Snapshot, step: Step, isAdmissionRemoved: boolean): Promise<Draft> {
  const handler = handlerOf(step);
  const isOptional = canRunUntried(step);
  const api = isOptional ? dryRun(snapshot.checker, (text) => snapshot.warnings.add(text)) : snapshot.dryRun;
  const untried: Draft = { steps: [step], risks: [{ code: 'unchecked', type: 'admission' }] };
  try {
    const item = snapshot.items.get(step.object.uid ?? '');
    const set = item && isSet(item) ? item.raw : undefined;
    const mutation = await handler.dryRun?.(step, api, snapshot.signal, set);
    return { steps: [mutation ? { ...step, mutation } : step] };
  } catch (error) {
    // The object has just changed. The step detects that when it runs, by UID and generation.
    if (hasCode(error, 'conflict', 'not-found')) return { steps: [step] };
    if (isOptional && isUnanswered(error)) return untried;
    if (!isRejection(error)) throw error;
    if (isAdmissionRemoved || error.message.includes('does not support dry run')) return untried;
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
  return error instanceof ApiError && (isFromWebhook(error) || hasCode(error, 'forbidden', 'invalid'));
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
