import { setTimeout as sleep } from 'node:timers/promises';
import type { Api } from './api.ts';

interface Named {
  readonly metadata: { readonly uid: string };
}

interface List<T> {
  readonly metadata: { readonly resourceVersion: string };
  readonly items: readonly T[];
}

/**
 * Reports each object of a collection, and then each change, until the process ends. Lists again when the
 * watch ends, also while the API server is unavailable.
 */
export async function followObjects<T extends Named>(
  api: Api,
  path: string,
  see: (object: T, isDeleted: boolean) => void,
): Promise<never> {
  const known = new Map<string, T>();
  const report = (object: T, isDeleted: boolean): void => {
    if (isDeleted) known.delete(object.metadata.uid);
    else known.set(object.metadata.uid, object);
    see(object, isDeleted);
  };
  for (;;) {
    try {
      const { metadata, items } = await api.get<List<T>>(path);
      const listed = new Set(items.map((object) => object.metadata.uid));
      for (const [uid, object] of known) if (!listed.has(uid)) report(object, true);
      for (const object of items) report(object, false);
      const from = `watch=1&allowWatchBookmarks=true&resourceVersion=${metadata.resourceVersion}`;
      await api.watch<T>(`${path}?${from}`, (type, object) => {
        if (['ADDED', 'MODIFIED', 'DELETED'].includes(type)) report(object, type === 'DELETED');
      });
    } catch (error) {
      console.error(`${path}: ${String(error)}`);
    }
    await sleep(500);
  }
}
