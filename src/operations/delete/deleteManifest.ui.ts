import { deleteObjects } from './deleteObjects.ui.ts';
import { openManifests } from '../apply/manifestDocument.ui.ts';
import type { MakeCommand } from '../../host/command.ts';

/** *Delete Manifest Objects in Order* deletes dependent objects first and waits until each is gone. */
export const deleteManifest: MakeCommand = (deps) => ({
  id: 'kubesets.deleteManifest',
  async run(...args) {
    const manifests = await openManifests(args, deps.worker);
    await deleteObjects(
      deps,
      manifests.flatMap(({ objects }) => objects),
    );
  },
});
