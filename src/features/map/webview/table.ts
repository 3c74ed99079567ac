export interface TableRow {
  readonly name: string;
  readonly cells: readonly string[];
}

/** The maximum number of rows to add in one frame. More would block the page. */
const BATCH = 100;

/** Shows the content of a map as a table for screen readers. Reuses row elements to preserve the focus and the scroll position. */
export class Table {
  readonly #table: HTMLTableElement;
  readonly #onOpen: (name: string) => void;
  readonly #elements = new Map<string, HTMLTableRowElement>();
  #head = '';
  #rows = new Map<string, TableRow>();
  #frame = 0;

  constructor(table: HTMLTableElement, onOpen: (name: string) => void) {
    this.#table = table;
    table.role = 'table';
    this.#onOpen = onOpen;
  }

  show(caption: string, columns: readonly string[], rows: readonly TableRow[]): void {
    const head = JSON.stringify([caption, columns]);
    if (head !== this.#head) this.#start(caption, columns);
    this.#head = head;
    this.#rows = new Map(rows.map((row) => [row.name, row]));
    for (const [name, element] of this.#elements) {
      if (this.#rows.has(name)) continue;
      element.remove();
      this.#elements.delete(name);
    }
    this.#place();
  }

  /** Updates the text of a row. Returns false if the row must be added or removed, which requires {@link show}. */
  update(name: string, changed: TableRow | undefined): boolean {
    if (!changed) return !this.#rows.has(name);
    if (!this.#rows.has(name)) return false;
    this.#rows.set(name, changed);
    const element = this.#elements.get(name);
    for (const [i, text] of changed.cells.entries()) {
      const cell = element?.cells[i];
      if (i > 0 && cell && cell.textContent !== text) cell.textContent = text;
    }
    return true;
  }

  #start(caption: string, columns: readonly string[]): void {
    this.#elements.clear();
    const title = document.createElement('caption');
    title.textContent = caption;
    const head = document.createElement('thead');
    head.role = 'rowgroup';
    head.append(this.#cells('th', columns));
    this.#table.replaceChildren(title, head);
  }

  /** Updates, moves and adds rows, and continues in the next frame if there are many new ones. */
  #place(): void {
    cancelAnimationFrame(this.#frame);
    let added = 0;
    let previous: HTMLTableRowElement | undefined;
    for (const row of this.#rows.values()) {
      let element = this.#elements.get(row.name);
      if (element) this.update(row.name, row);
      else {
        if (added++ === BATCH) {
          this.#frame = requestAnimationFrame(() => this.#place());
          return;
        }
        element = this.#row(row);
        this.#elements.set(row.name, element);
      }
      if (this.#after(previous) !== element) this.#insert(element, previous);
      previous = element;
    }
  }

  #after(previous: HTMLTableRowElement | undefined): Element | null | undefined {
    const body = previous ? previous.parentElement?.nextElementSibling : this.#table.tBodies[0];
    return previous?.nextElementSibling ?? body?.firstElementChild;
  }

  /** Distributes the rows over several `tbody` elements, because browsers lay out each one as a whole. */
  #insert(element: HTMLTableRowElement, previous: HTMLTableRowElement | undefined): void {
    const body = previous?.parentElement;
    if (previous && body && (previous.nextElementSibling || body.childElementCount < BATCH)) {
      previous.after(element);
      return;
    }
    const next = document.createElement('tbody');
    next.role = 'rowgroup';
    next.append(element);
    (body ?? this.#table.tHead)?.after(next);
  }

  #row({ name, cells }: TableRow): HTMLTableRowElement {
    const row = this.#cells('td', cells);
    const button = document.createElement('button');
    button.className = 'link';
    button.textContent = cells[0] ?? '';
    button.addEventListener('click', () => this.#onOpen(name));
    row.firstElementChild?.replaceChildren(button);
    return row;
  }

  #cells(kind: 'th' | 'td', cells: readonly string[]): HTMLTableRowElement {
    const row = document.createElement('tr');
    row.role = 'row';
    for (const text of cells) {
      const cell = document.createElement(kind);
      cell.role = kind === 'th' ? 'columnheader' : 'cell';
      cell.textContent = text;
      row.append(cell);
    }
    return row;
  }
}
