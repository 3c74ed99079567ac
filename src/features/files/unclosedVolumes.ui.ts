import type { Stored } from '../../host/storedState.ts';
import type { Volume } from './protocol.ts';

const KEY = 'unclosedVolumes';
const MAX_VOLUMES = 20;

export type StoredVolumes = Readonly<Record<typeof KEY, readonly (readonly [key: string, volume: Volume])[]>>;

/** Remembers the volumes that the user hasn't closed, so that their editors can be saved after a reload. */
export class UnclosedVolumes {
  readonly #state: Stored<StoredVolumes>;

  constructor(workspaceState: Stored<StoredVolumes>) {
    this.#state = workspaceState;
  }

  /** The volumes by the key in their URIs, oldest first. */
  get all(): ReadonlyMap<string, Volume> {
    return new Map(this.#state.get(KEY));
  }

  /** Remembers a volume, or without one, forgets the key. */
  async update(key: string, volume: Volume | undefined): Promise<void> {
    const entries = [...this.all].filter(([other]) => other !== key);
    if (volume) entries.push([key, volume]);
    await this.#state.update(KEY, entries.slice(-MAX_VOLUMES));
  }
}
