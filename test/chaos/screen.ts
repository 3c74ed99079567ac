import { type ViewName, rowsChanged } from '../../src/views/protocol.ts';
import { rowId } from '../../src/views/rows/keys.ts';
import type { Row } from '../../src/views/rows/rows.ts';
import type { TestWorker } from '../support/worker.ts';

/** A tree view with all rows expanded, updated by the worker's notifications like the real one. */
export class Screen {
  readonly #worker: TestWorker;
  readonly #view: ViewName;
  readonly #below = new Map<string, readonly Row[]>();

  constructor(worker: TestWorker, view: ViewName) {
    this.#worker = worker;
    this.#view = view;
    worker.client.on(rowsChanged, ({ view: of, changes }) => {
      if (of !== view) return;
      for (const { key, row, children } of changes) {
        if (row) this.#replace(row);
        if (children && (key === '' || this.#below.has(key))) this.#again(key);
      }
    });
  }

  /** Loads all rows below a row, like VS Code after a change. */
  async open(key = ''): Promise<void> {
    const rows = await this.#worker.children(this.#view, key);
    this.#below.set(key, rows);
    await Promise.all(rows.filter((row) => row.expandable).map((row) => this.open(row.key)));
  }

  /**
   * Reloads a row's children. Ignores errors, because the session may have ended. The later comparison
   * catches other failures.
   */
  #again(key: string): void {
    this.open(key).catch(() => undefined);
  }

  rows(key = ''): readonly Row[] {
    return (this.#below.get(key) ?? []).flatMap((row) => [
      row,
      ...(row.expandable ? this.rows(row.key) : []),
    ]);
  }

  #replace(row: Row): void {
    for (const [key, rows] of this.#below) {
      if (!rows.some((known) => rowId(known) === rowId(row))) continue;
      this.#below.set(
        key,
        rows.map((known) => (rowId(known) === rowId(row) ? row : known)),
      );
      // Rows without children are collapsed. They are expanded again when they have children.
      if (!row.expandable) this.#below.delete(rowId(row));
      else if (!this.#below.has(row.key)) this.#again(row.key);
    }
  }
}
