import type * as vscode from 'vscode';
import type { Volume } from './protocol.ts';

const KEY = 'unclosedVolumes';
const MAX_VOLUMES = 20;

/** Remembers the volumes that the user hasn't closed, so that their editors can be saved after a reload. */
export class UnclosedVolumes {
  readonly #state: vscode.Memento;

  constructor(workspaceState: vscode.Memento) {
    this.#state = workspaceState;
  }

  /** The volumes by the key in their URIs, oldest first. */
  get all(): ReadonlyMap<string, Volume> {
    return new Map(this.#state.get<[string, Volume][]>(KEY));
  }

  /** Remembers a volume, or without one, forgets the key. */
  async update(key: string, volume: Volume | undefined): Promise<void> {
    const entries = [...this.all].filter(([other]) => other !== key);
    if (volume) entries.push([key, volume]);
    await this.#state.update(KEY, entries.slice(-MAX_VOLUMES));
  }
}
