import type * as vscode from 'vscode';
import type { SavedSet } from '../../plans/model/savedSet.ts';

const KEY = 'replacements';

/** Remembers sets until their re-creation is complete, so that an interrupted one can be resumed in any window. */
export class SavedSets {
  readonly #memento: vscode.Memento;

  constructor(memento: vscode.Memento) {
    this.#memento = memento;
  }

  get unfinished(): readonly SavedSet[] {
    return this.#memento.get<SavedSet[]>(KEY) ?? [];
  }

  async update({ saved, isDone }: { readonly saved: SavedSet; readonly isDone: boolean }): Promise<void> {
    const others = this.unfinished.filter((one) => one.set.uid !== saved.set.uid);
    await this.#memento.update(KEY, isDone ? others : [...others, saved]);
  }
}
