import { appendFile, chmod } from 'node:fs/promises';
import type { Api } from './api.ts';
import { isProvisioned } from './cleanUp.ts';
import { followObjects } from './followObjects.ts';
import { volumesFile } from './state.ts';

interface Volume {
  readonly metadata: { readonly uid: string };
  readonly spec: { readonly hostPath?: { readonly path: string } };
}

/**
 * Watches provisioned volumes until the process ends. Records their paths for the clean-up. Also makes them
 * writable for all users. Otherwise, only containers that run as root could write to them, because fsGroup
 * has no effect on hostPath volumes.
 */
export function followVolumes(api: Api, dir: string): Promise<never> {
  const seen = new Set<string>();
  const see = async ({ spec }: Volume): Promise<void> => {
    const path = spec.hostPath?.path;
    if (path === undefined || !isProvisioned(path) || seen.has(path)) return;
    seen.add(path);
    await appendFile(volumesFile(dir), `${path}\n`);
    await chmod(path, 0o777);
  };
  return followObjects<Volume>(api, '/api/v1/persistentvolumes', (volume, isDeleted) => {
    if (!isDeleted) see(volume).catch((error: unknown) => console.error(`volumes: ${String(error)}`));
  });
}
