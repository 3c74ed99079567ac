import type { ResourceName, WatchedObject } from '../../../../src/state/store/resources.ts';
import { Store } from '../../../../src/state/store/store.ts';
import { FakeClock } from '../../fakeClock.ts';
import { NOW } from '../../state/support.ts';

/** A store and a clock that a test changes by hand. */
export class FakeCluster {
  readonly store = new Store('ctx');
  readonly clock = new FakeClock();
  readonly loading = new Set<string>();

  constructor(objects: Partial<Record<ResourceName, readonly WatchedObject[]>>) {
    this.clock.advance(NOW);
    for (const [resource, list] of Object.entries(objects)) {
      this.store.apply(resource, resource as ResourceName, { type: 'replace', objects: list });
    }
  }

  get sources() {
    const unlisted = (what: string) => (this.loading.has(what) ? 'loading' : undefined);
    return { view: this.store, now: this.clock.date(), unlisted };
  }

  put(resource: ResourceName, object: WatchedObject): void {
    const meta = { ...object.meta, resourceVersion: crypto.randomUUID() };
    this.store.apply(resource, resource, { type: 'put', object: { ...object, meta } });
  }

  remove(resource: ResourceName, { meta }: WatchedObject): void {
    this.store.apply(resource, resource, { type: 'remove', uid: meta.uid });
  }
}
