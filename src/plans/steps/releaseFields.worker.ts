import type { V1ManagedFieldsEntry } from '@kubernetes/client-node';
import * as l10n from '@vscode/l10n';
import { dryRun, type Api } from '../../kube/api/api.ts';
import type { Json } from '../../kube/api/types.ts';
import { objectLabel } from '../model/changeText.ts';
import { merged } from '../model/mergePatch.ts';
import type { StepObject } from '../model/refs.ts';
import { permissionOn } from './helpers/permissions.ts';
import { FIELD_MANAGER, mutatedError, patchSame, tryPatch } from './helpers/requests.worker.ts';
import type { BaseStep, StepHandler } from './stepHandler.ts';

/** Gives up the fields that Kube Sets manages, so that the next server-side apply of another tool has no conflict. */
export interface ReleaseFieldsStep extends BaseStep {
  readonly type: 'releaseFields';
  readonly includesApplied?: boolean;
  readonly handsOver?: boolean;
  /** An earlier patch of a subresource. Admission of the object itself first sees its result in this step. */
  readonly earlierPatch?: object | undefined;
}

export const releaseFieldsHandler: StepHandler<ReleaseFieldsStep> = {
  type: 'releaseFields',
  isSlow: false,
  text: ({ object }) =>
    l10n.t('Give up the changed fields of {0}, so that the next apply has no conflict', objectLabel(object)),
  permissions: ({ object }) => [permissionOn(object, 'patch')],
  kubectl: () => [],
  canDeleteData: () => false,
  // Controllers ignore who manages a field.
  simulate: () => undefined,
  dryRun: ({ object, earlierPatch = {} }, api, signal) =>
    assertNoSideEffects(api, object, earlierPatch, signal),
  riskIfSkipped: ({ object }) => ({ code: 'breaks-deploy', level: 'other', message: conflictText(object) }),
  async run(step, { client }) {
    await assertNoSideEffects(dryRun(client), step.object, {}, undefined);
    await releaseFields(client, step);
  },
};

/** kubectl doesn't send this update, so it must have no other effect. Admission can add some, even to an update that changes nothing. */
async function assertNoSideEffects(
  api: Api,
  object: StepObject,
  patch: object,
  signal: AbortSignal | undefined,
): Promise<void> {
  if (await tryPatch(api, object, patch, { signal })) throw mutatedError(conflictText(object));
}

function conflictText({ name }: StepObject): string {
  return l10n.t(
    'The next server-side apply of {0}, such as helm upgrade, may need --force-conflicts. Admission would change or reject the update that prevents this.',
    name,
  );
}

type Entry = Json<V1ManagedFieldsEntry>;

export function isOwnPatch({ manager, operation }: Entry): boolean {
  return manager === FIELD_MANAGER && operation === 'Update';
}

/** The field managers of Helm, Flux and Argo CD. */
export const DEPLOYERS = ['helm', 'helm-controller', 'kustomize-controller', 'argocd-controller'];

/**
 * Removes our entries from `managedFields`. With `handsOver`, the tool that applied the object gets the fields of the pod template, so that
 * its next apply also removes those that its manifest lacks. With `includesApplied`, a deployment tool gets all our fields for the same reason.
 */
export async function releaseFields(
  client: Api,
  { object, includesApplied, handsOver }: Pick<ReleaseFieldsStep, 'object' | 'includesApplied' | 'handsOver'>,
): Promise<void> {
  await patchSame(client, object, ({ metadata: { managedFields: all = [] } = {} }) => {
    const isOurs = (entry: Entry): boolean =>
      includesApplied ? entry.manager === FIELD_MANAGER : isOwnPatch(entry);
    const others = all.filter((entry) => !isOurs(entry));
    // The server ignores an empty list.
    if (others.length === all.length || others.length === 0) return undefined;
    const templateOf = ({ fieldsV1 }: Entry): unknown =>
      (fieldsV1 as { 'f:spec'?: { 'f:template'?: object } })['f:spec']?.['f:template'];
    const heir = others.find(
      (entry) =>
        entry.operation === 'Apply' &&
        (includesApplied ? DEPLOYERS.includes(entry.manager ?? '') : handsOver && templateOf(entry)),
    );
    const applied = all.find((entry) => isOurs(entry) && !isOwnPatch(entry))?.fieldsV1 as object | undefined;
    const fields = includesApplied
      ? (applied ?? {})
      : { 'f:spec': { 'f:template': all.filter(isOurs).map(templateOf).find(Boolean) ?? {} } };
    const managedFields = others.map((entry) =>
      entry === heir ? merged(entry, { fieldsV1: fields }) : entry,
    );
    return { metadata: { managedFields } };
  });
}
