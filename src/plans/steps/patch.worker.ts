import * as l10n from '@vscode/l10n';
import type { RawObject } from '../../kube/api/types.ts';
import { objectLabel } from '../model/changeText.ts';
import { merged } from '../model/mergePatch.ts';
import type { Model } from '../model/model.ts';
import type { StepObject } from '../model/refs.ts';
import { releaseUpdatedPods } from './helpers/hold.worker.ts';
import { kubectlPath, specPatch } from './helpers/kubectl.ts';
import { patchSame, permissionOn, tryPatch } from './helpers/requests.worker.ts';
import type { BaseStep, StepHandler } from './stepHandler.ts';

/** Changes fields of an object. */
export interface PatchStep extends BaseStep {
  readonly type: 'patch';
  /** A merge patch. A map with `$patch: replace` replaces the old map. */
  readonly patch: object;
  readonly subresource?: 'scale';
  /** The kubectl command, if there is a better one than `patch`. */
  readonly kubectl?: readonly string[];
  /** True if the patch raises the partition while the controller updates pods. */
  readonly holdsRollout?: boolean;
}

export const patchHandler: StepHandler<PatchStep> = {
  type: 'patch',
  text: ({ object }) => l10n.t('Patch {0}', objectLabel(object)),
  permissions: ({ object, subresource }) => [permissionOn(object, 'patch', subresource)],
  kubectl({ object, patch, kubectl }) {
    if (kubectl) return [kubectl];
    const { spec } = patch as { spec: object };
    return [['patch', kubectlPath(object), '--type=merge', '-p', specPatch(spec)]];
  },
  canDeleteData: () => false,
  simulate: ({ object, patch }, { model }) => simulatePatch(model, object, patch),
  dryRun: ({ object, patch, subresource }, api, signal, set) =>
    tryPatch(api, object, patch, { signal, subresource }, set),
  async run({ object, patch, subresource, holdsRollout }, { client, signal }) {
    await patchSame(client, object, () => patch, { signal, subresource });
    if (holdsRollout) await releaseUpdatedPods(client, object);
  },
};

export function simulatePatch(model: Model, object: StepObject, patch: object): void {
  const item = model.find(object);
  if (item) model.update(item, merged(item.raw, patch) as RawObject);
}
