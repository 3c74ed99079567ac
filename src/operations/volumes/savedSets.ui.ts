import type { Stored } from '../../host/storedState.ts';
import type { SavedSet } from '../../plans/model/savedSet.ts';

const KEY = 'replacements';

export type StoredSets = Readonly<Record<typeof KEY, readonly SavedSet[]>>;

/** Remembers sets during their re-creation, so that any window can resume it after an interruption. */
export class SavedSets {
  readonly #memento: Stored<StoredSets>;

  constructor(memento: Stored<StoredSets>) {
    this.#memento = memento;
  }

  get unfinished(): readonly SavedSet[] {
    return this.#memento.get(KEY) ?? [];
  }

  async update({ saved, isDone }: { readonly saved: SavedSet; readonly isDone: boolean }): Promise<void> {
    const others = this.unfinished.filter((other) => other.set.uid !== saved.set.uid);
    await this.#memento.update(KEY, isDone ? others : [...others, saved]);
  }
}
