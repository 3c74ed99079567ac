import type { Stored } from './storedState.ts';

const KEY = 'kubesets.clusterIds';
const MAX_ENTRIES = 100;

export type StoredIds = Readonly<Record<typeof KEY, Readonly<Record<string, string>>>>;

/** Stores `WorkerSettings.clusterIds`, so that saved forwards and operations outlast a new token. */
export class ClusterIds {
  readonly #state: Stored<StoredIds>;

  constructor(state: Stored<StoredIds>) {
    this.#state = state;
  }

  get all(): Readonly<Record<string, string>> {
    return this.#state.get(KEY) ?? {};
  }

  async add(own: string, id: string): Promise<void> {
    const others = Object.entries(this.all).filter(([key]) => key !== own);
    await this.#state.update(KEY, Object.fromEntries([...others, [own, id] as const].slice(-MAX_ENTRIES)));
  }
}
