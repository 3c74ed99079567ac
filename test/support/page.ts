import { eventually } from '../../dev/lib/waiting.ts';
import type { PageChoices, Page, Subject } from '../../src/features/page/page.ts';
import { pageChanged, pagesShown } from '../../src/features/page/protocol.ts';
import type { Row } from '../../src/views/rows/rows.ts';
import type { TestWorker } from './worker.ts';
import type { Tile } from '../../src/features/map/map.ts';

let lastId = 0;

/** A page of the real worker, without a webview. It replaces the worker's previous page. */
export class TestPage {
  readonly #worker: TestWorker;
  readonly #query: { readonly id: number; readonly subject: Subject | undefined };
  /** The latest page, or the latest notice. */
  content: Page | string | undefined;
  /** The row of the page's subject, and then those of its lines. */
  rows: readonly Row[] = [];
  /** The tiles of the map by name, whether they have arrived all at once or as changes. */
  readonly tiles = new Map<string, Tile>();

  constructor(worker: TestWorker, subject: Subject | undefined, choices: PageChoices = {}) {
    this.#worker = worker;
    this.#query = { id: ++lastId, subject };
    worker.client.on(pageChanged, (update) => {
      if (update.id !== this.#query.id) return;
      if (update.content) this.tiles.clear();
      for (const tile of (update.content ?? update.change)?.tiles ?? []) this.tiles.set(tile.name, tile);
      for (const name of update.change?.removed ?? []) this.tiles.delete(name);
      this.rows = update.rows?.map(([, row]) => row) ?? this.rows;
      this.content = update.page ?? update.notice ?? this.content;
    });
    this.choose(choices);
  }

  /** The row of the page's subject. */
  get row(): Row | undefined {
    return this.rows[0];
  }

  choose(choices: PageChoices): void {
    this.#worker.client.publish(pagesShown, { queries: [{ ...this.#query, ...choices }] });
  }

  /** Waits until `check` no longer throws, and returns the page. Rejects with the last error. */
  async until(check: (page: Page) => void, ms?: number): Promise<Page> {
    let failure: unknown;
    const probe = (): Page | undefined => {
      try {
        if (typeof this.content !== 'object') throw new Error(`No page: ${this.content}`);
        check(this.content);
        return this.content;
      } catch (error) {
        failure = error;
        return undefined;
      }
    };
    return eventually('the page', probe, ms).catch(() => Promise.reject(failure as Error));
  }
}

/** Returns the details of the selected member as lines such as `DNS names: db-0.db.shop.svc`. */
export function selectedText({ selected }: Page): string {
  return (selected?.facts ?? []).map(({ label, lines }) => `${label}: ${lines.join(' | ')}`).join('\n');
}
