import type { Memento } from 'vscode';

const KEY = 'kubesets.clusterIds';
const MAX_ENTRIES = 100;

/** Stores `WorkerSettings.clusterIds`, so that saved forwards and operations outlast a new token. */
export class ClusterIds {
  readonly #state: Memento;

  constructor(state: Memento) {
    this.#state = state;
  }

  get all(): Readonly<Record<string, string>> {
    return this.#state.get(KEY, {});
  }

  async add(own: string, id: string): Promise<void> {
    const others = Object.entries(this.all).filter(([key]) => key !== own);
    await this.#state.update(KEY, Object.fromEntries([...others, [own, id]].slice(-MAX_ENTRIES)));
  }
}
