import { appendFile, chmod } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Api } from './api.ts';
import { isProvisioned } from './cleanUp.ts';
import { volumesFile } from './state.ts';

interface Volume {
  readonly spec: { readonly hostPath?: { readonly path: string } };
}

interface VolumeList {
  readonly metadata: { readonly resourceVersion: string };
  readonly items: readonly Volume[];
}

/**
 * Watches provisioned volumes until the process ends. Records their paths for the clean-up. Also makes them
 * writable for all users. Otherwise, only containers that run as root could write to them, because fsGroup
 * has no effect on hostPath volumes.
 */
export async function followVolumes(api: Api, dir: string): Promise<never> {
  const seen = new Set<string>();
  const see = async ({ spec }: Volume): Promise<void> => {
    const path = spec.hostPath?.path;
    if (path === undefined || !isProvisioned(path) || seen.has(path)) return;
    seen.add(path);
    await appendFile(volumesFile(dir), `${path}\n`);
    await chmod(path, 0o777);
  };
  const handle = (volume: Volume): void => {
    see(volume).catch((error: unknown) => console.error(`volumes: ${String(error)}`));
  };
  for (;;) {
    try {
      const list = await api.get<VolumeList>('/api/v1/persistentvolumes');
      for (const volume of list.items) handle(volume);
      const from = `watch=1&allowWatchBookmarks=true&resourceVersion=${list.metadata.resourceVersion}`;
      await api.watch<Volume>(`/api/v1/persistentvolumes?${from}`, (type, volume) => {
        if (type === 'ADDED' || type === 'MODIFIED') handle(volume);
      });
    } catch (error) {
      console.error(`volumes: ${String(error)}`);
    }
    await sleep(500);
  }
}
