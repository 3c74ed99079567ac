import type { ConfirmDeps } from '../plan/confirm.ui.ts';
import { deleteObjects } from './deleteObjects.ui.ts';
import { openManifests } from '../apply/manifestDocument.ui.ts';

/** *Delete Manifest Objects in Order* deletes dependent objects first and waits until each is gone. */
export async function deleteManifest(deps: ConfirmDeps, ...args: readonly unknown[]): Promise<void> {
  const manifests = await openManifests(args, deps.worker);
  await deleteObjects(
    deps,
    manifests.flatMap(({ objects }) => objects),
  );
}
