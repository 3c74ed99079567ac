import type * as vscode from 'vscode';
import type { SetRef } from '../../state/objects/refs.ts';

/** A StatefulSet that is being re-created. `manifest` is its definition as JSON. */
export interface Replacement {
  readonly set: SetRef;
  readonly manifest: string;
}

const KEY = 'replacements';

/** Remembers replacements until they are complete, so that an interrupted one can be resumed in any window. */
export class Replacements {
  readonly #memento: vscode.Memento;

  constructor(memento: vscode.Memento) {
    this.#memento = memento;
  }

  get unfinished(): readonly Replacement[] {
    // Earlier versions saved `clusterId` as `targetId`. Without it, the set could be created in another cluster.
    const saved = this.#memento.get<(Replacement & { set: { targetId?: string } })[]>(KEY) ?? [];
    return saved.map(({ set: { targetId, ...set }, manifest }) => ({
      set: targetId === undefined ? set : { ...set, clusterId: targetId },
      manifest,
    }));
  }

  async add(replacement: Replacement): Promise<void> {
    await this.#memento.update(KEY, [...this.#without(replacement), replacement]);
  }

  async remove(replacement: Replacement): Promise<void> {
    await this.#memento.update(KEY, this.#without(replacement));
  }

  #without({ set }: Replacement): readonly Replacement[] {
    return this.unfinished.filter((one) => one.set.uid !== set.uid);
  }
}
