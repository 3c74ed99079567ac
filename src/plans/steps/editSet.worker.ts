import * as l10n from '@vscode/l10n';
import { UserError } from '../../base/errors.ts';
import { isMap, isSameJson } from '../../base/json.ts';
import { MERGE_PATCH, type Api } from '../../kube/api/api.ts';
import type { RawObject } from '../../kube/api/types.ts';
import { objectLabel } from '../model/changeText.ts';
import type { AnySet } from '../model/item.ts';
import { merged } from '../model/mergePatch.ts';
import { permissionOn } from './helpers/permissions.ts';
import {
  FIELD_MANAGER,
  pathOf,
  readSame,
  retryOnConflict,
  untilObserved,
} from './helpers/requests.worker.ts';
import { simulatePatch } from './patch.worker.ts';
import type { BaseStep, StepHandler } from './stepHandler.ts';

/** Changes the fields of a set that the user has edited. Its dry run is a part of planning. After a re-creation, its object has no UID. */
export interface EditSetStep extends BaseStep {
  readonly type: 'editSet';
  /** A merge patch. */
  readonly patch: object;
  /** The set that the patch was made for. */
  readonly before: RawObject;
  /** What the dry run has changed, with defaults and the changes of admission, as a merge patch. */
  readonly result: object;
}

export const editSetHandler: StepHandler<EditSetStep> = {
  type: 'editSet',
  isSlow: false,
  text: ({ object }) => l10n.t('Patch {0}', objectLabel(object)),
  permissions: ({ object }) => [permissionOn(object, 'patch')],
  // The patch replaces whole lists. Pasted later, it would overwrite the changes of others.
  kubectl: () => undefined,
  canDeleteData: () => 'indirectly',
  simulate({ object, result }, { model }) {
    const set = model.named(object, object.namespace, object.name);
    if (set) simulatePatch(model, set, result);
  },
  async run(step, { client, signal }) {
    // A new set takes the first template that its controller sees as that of the existing pods.
    if (step.object.uid === undefined) await untilObserved(client, step.object, signal);
    await sendEdit(client, step, signal);
  },
};

/**
 * Patches a set, and returns the server's response.
 * @throws UserError if the server rejects the patch, or (`conflict`) if someone else has changed one of its fields
 */
export function sendEdit(
  api: Api,
  { object, patch, before }: Pick<EditSetStep, 'object' | 'patch' | 'before'>,
  signal: AbortSignal | undefined,
): Promise<AnySet> {
  return retryOnConflict(async () => {
    const live = await readSame(api, object, signal);
    if (!hasSameFields(before, live, patch)) {
      const message = l10n.t(
        '{0} {1} was changed in the meantime. Your change was canceled.',
        object.kind,
        object.name,
      );
      throw new UserError({ code: 'conflict', message });
    }
    const { uid, resourceVersion } = live.metadata ?? {};
    return api.json<AnySet>({
      method: 'PATCH',
      path: pathOf(object),
      query: { fieldManager: FIELD_MANAGER, fieldValidation: 'Strict' },
      contentType: MERGE_PATCH,
      body: merged(patch, { metadata: { uid, resourceVersion } }),
      signal,
    });
  });
}

/** Compares the fields that a patch replaces. */
function hasSameFields(a: unknown, b: unknown, patch: unknown): boolean {
  if (!isMap(patch)) return isSameJson(a, b);
  const fieldOf = (value: unknown, key: string): unknown => (isMap(value) ? value[key] : undefined);
  return Object.entries(patch).every(([key, inner]) =>
    hasSameFields(fieldOf(a, key), fieldOf(b, key), inner),
  );
}
