import * as l10n from '@vscode/l10n';
import { formatNote, STOP_NOTE } from '../../state/objects/stopNote.ts';
import { objectLabel } from '../model/changeText.ts';
import type { AnySet } from '../model/item.ts';
import { kubectlPath } from './helpers/kubectl.ts';
import { patchSame, permissionOn } from './helpers/requests.worker.ts';
import type { BaseStep, StepHandler } from './stepHandler.ts';

/**
 * Notes the count of a StatefulSet that the previous step has stopped, or removes that note. Its object has
 * the generation after that step. Its dry run is a part of planning.
 */
export interface NoteCountStep extends BaseStep {
  readonly type: 'noteCount';
  /** Undefined removes the note. */
  readonly replicas: number | undefined;
  readonly revision?: string | undefined;
}

export const noteCountHandler: StepHandler<NoteCountStep> = {
  type: 'noteCount',
  // The dry run has checked the permission.
  skipsAccessReview: true,
  text: ({ object, replicas }) =>
    replicas === undefined
      ? l10n.t('Remove the annotation {0} from {1}', STOP_NOTE, objectLabel(object))
      : l10n.t('Note the count {0} in the annotation {1} of {2}', replicas, STOP_NOTE, objectLabel(object)),
  permissions: ({ object }) => [permissionOn(object, 'patch')],
  kubectl(step) {
    const note = noteOf(step);
    const change = note === null ? [`${STOP_NOTE}-`] : [`${STOP_NOTE}=${note}`, '--overwrite'];
    return [['annotate', kubectlPath(step.object), ...change]];
  },
  canDeleteData: () => false,
  // No controller reacts to the annotation.
  simulate: () => undefined,
  async run(step, { client, signal }) {
    // An autoscaler or admission may have overruled the previous step. The note would then be false.
    const isAsPlanned = ({ metadata, spec }: AnySet): boolean =>
      metadata?.generation === step.object.generation &&
      (spec?.replicas === 0) === (step.replicas !== undefined);
    const patchOf = (live: AnySet) => (isAsPlanned(live) ? notePatch(step) : undefined);
    await patchSame(client, { ...step.object, generation: undefined }, patchOf, { signal, readsAll: true });
  },
};

export function notePatch(step: NoteCountStep): { readonly metadata: object } {
  return { metadata: { annotations: { [STOP_NOTE]: noteOf(step) } } };
}

function noteOf({ replicas, revision, object: { generation, uid } }: NoteCountStep): string | null {
  return replicas === undefined ? null : formatNote({ replicas, generation, uid, revision });
}
