import type { TileState } from '../map.ts';
import { drawSymbol, readColors } from './symbols.ts';

export interface Entry {
  readonly state: TileState;
  readonly text: string;
}

const SIZE = 12;

/** Explains the symbols. A click on an entry highlights one state. */
export class Legend {
  readonly #element: HTMLElement;
  readonly #onSelect: () => void;
  #text = '';
  selected: TileState | undefined;

  constructor(element: HTMLElement, onSelect: () => void) {
    this.#element = element;
    this.#onSelect = onSelect;
  }

  show(entries: readonly Entry[]): void {
    const text = JSON.stringify(entries);
    if (text === this.#text) return;
    this.#text = text;
    // If only the numbers change, keep the buttons to preserve the focus.
    const buttons = [...this.#element.querySelectorAll('button')];
    const states = buttons.map(({ dataset }) => dataset['state']).join();
    if (states === entries.map(({ state }) => state).join()) {
      for (const [i, button] of buttons.entries()) setText(button, entries[i]?.text ?? '');
      return;
    }
    this.#element.replaceChildren(...entries.map((entry) => this.#button(entry)));
    this.paint();
    if (this.selected === undefined || entries.some(({ state }) => state === this.selected)) return;
    this.selected = undefined;
    this.#onSelect();
  }

  /** Draws the symbols again after the theme has changed. */
  paint(): void {
    const colors = readColors();
    for (const button of this.#element.querySelectorAll('button')) {
      const canvas = button.querySelector('canvas');
      const context = canvas?.getContext('2d');
      if (!canvas || !context) continue;
      canvas.width = canvas.height = Math.round(SIZE * devicePixelRatio);
      context.scale(devicePixelRatio, devicePixelRatio);
      drawSymbol(context, button.dataset['state'] as TileState, { x: 0, y: 0, size: SIZE }, colors);
    }
  }

  #button({ state, text }: Entry): HTMLButtonElement {
    const button = document.createElement('button');
    const canvas = document.createElement('canvas');
    canvas.ariaHidden = 'true';
    button.dataset['state'] = state;
    button.ariaPressed = String(state === this.selected);
    button.append(canvas, document.createElement('span'));
    setText(button, text);
    button.addEventListener('click', () => {
      this.selected = this.selected === state ? undefined : state;
      for (const other of this.#element.querySelectorAll('button'))
        other.ariaPressed = String(other.dataset['state'] === this.selected);
      this.#onSelect();
    });
    return button;
  }
}

function setText(button: HTMLButtonElement, text: string): void {
  const span = button.querySelector('span');
  if (span) span.textContent = text;
}
