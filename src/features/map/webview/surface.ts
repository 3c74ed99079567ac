import type { Part, Scene } from './scene.ts';
import { readColors, type Colors } from './symbols.ts';
import { neighbor, type Selectable } from './selection.ts';

interface Parts {
  readonly window: HTMLElement;
  readonly canvas: HTMLCanvasElement;
  /** Makes the window scrollable by extending its content to the height of the drawing. */
  readonly spacer: HTMLElement;
  /** Outlines the focused target. Moving this element doesn't require drawing the canvas again. */
  readonly ring: HTMLElement;
  readonly tooltip: HTMLElement;
  /** Screen readers read this text when it changes. */
  readonly announcement: HTMLElement;
}

const KEYS: Readonly<Record<string, readonly [number, number]>> = {
  ArrowLeft: [-1, 0],
  ArrowRight: [1, 0],
  ArrowUp: [0, -1],
  ArrowDown: [0, 1],
};

/** Draws the visible part of a scene, and handles mouse and keyboard. */
export class Surface {
  readonly #parts: Parts;
  readonly #onOpen: (name: string) => void;
  #scene: Scene | undefined;
  #colors: Colors = readColors();
  #frame = 0;
  #isResized = true;
  /** If true, the next frame draws everything. Otherwise, it draws only the changed targets. */
  #isWhole = true;
  readonly #changed = new Set<string>();
  #focused: string | undefined;
  #hovered: string | undefined;

  constructor(parts: Parts, onOpen: (name: string) => void) {
    this.#parts = parts;
    this.#onOpen = onOpen;
    const { window, canvas } = parts;
    new ResizeObserver(() => this.resize()).observe(window);
    // VS Code changes the attributes of the page when the theme changes.
    new MutationObserver(() => this.#readTheme()).observe(document.documentElement, { attributes: true });
    new MutationObserver(() => this.#readTheme()).observe(document.body, { attributes: true });
    window.addEventListener('scroll', () => this.redraw());
    canvas.addEventListener('pointermove', (event) => this.#hover(event));
    canvas.addEventListener('pointerleave', () => this.#describe(undefined));
    canvas.addEventListener('click', (event) => this.#click(event));
    canvas.addEventListener('keydown', (event) => this.#press(event));
    canvas.addEventListener('blur', () => this.#describe(undefined));
  }

  show(scene: Scene): void {
    this.#scene = scene;
    this.resize();
  }

  resize(): void {
    this.#isResized = true;
    this.redraw();
  }

  /** Redraws the targets with these names. By default, redraws everything. */
  redraw(names?: readonly string[]): void {
    if (names) for (const name of names) this.#changed.add(name);
    else this.#isWhole = true;
    if (this.#frame === 0) this.#frame = requestAnimationFrame(() => this.#draw());
  }

  #readTheme(): void {
    this.#colors = readColors();
    this.redraw();
  }

  #draw(): void {
    this.#frame = 0;
    const { window, canvas, spacer } = this.#parts;
    const scene = this.#scene;
    const context = canvas.getContext('2d');
    if (!scene || !context || window.clientWidth === 0) return;
    if (this.#isResized) {
      this.#isResized = false;
      const size = { width: window.clientWidth, height: window.clientHeight };
      scene.resize(size);
      canvas.width = Math.round(size.width * devicePixelRatio);
      canvas.height = Math.round(size.height * devicePixelRatio);
      canvas.style.width = `${size.width}px`;
      canvas.style.height = `${size.height}px`;
      // The canvas already fills the height of the window.
      spacer.style.height = `${Math.max(0, scene.height - size.height)}px`;
    }
    const top = window.scrollTop;
    context.setTransform(devicePixelRatio, 0, 0, devicePixelRatio, 0, 0);
    if (this.#isWhole) context.clearRect(0, 0, canvas.width, canvas.height);
    const style = getComputedStyle(document.body);
    context.font = `${style.fontSize} ${style.fontFamily}`;
    context.translate(0, -top);
    const part: Part = { top, bottom: top + window.clientHeight };
    scene.draw(context, this.#isWhole ? part : { ...part, only: new Set(this.#changed) }, this.#colors);
    this.#isWhole = false;
    this.#changed.clear();
    this.#placeRing();
  }

  #placeRing(): void {
    const { ring } = this.#parts;
    const target = this.#find(this.#focused);
    ring.hidden = !target;
    if (!target) return;
    const left = Math.max(0, target.x - 3);
    const [width, height] = [target.x + target.width + 2 - left, target.height + 5];
    const sizes = { left, top: target.y - 3, width, height };
    for (const [name, size] of Object.entries(sizes)) ring.style.setProperty(name, `${size}px`);
  }

  #find(id: string | undefined): Selectable | undefined {
    return id === undefined ? undefined : this.#scene?.targets.find((target) => target.id === id);
  }

  #at({ offsetX, offsetY }: MouseEvent): Selectable | undefined {
    const y = offsetY + this.#parts.window.scrollTop;
    return this.#scene?.targets.findLast(
      (target) =>
        offsetX >= target.x &&
        offsetX < target.x + target.width &&
        y >= target.y &&
        y < target.y + target.height,
    );
  }

  #hover(event: PointerEvent): void {
    const target = this.#at(event);
    this.#parts.canvas.style.cursor = target ? 'pointer' : '';
    if (target?.id !== this.#hovered) this.#describe(target);
  }

  #click(event: MouseEvent): void {
    const target = this.#at(event);
    if (!target) return;
    this.#focused = target.id;
    this.#placeRing();
    this.#onOpen(target.name);
  }

  #press(event: KeyboardEvent): void {
    const targets = this.#scene?.targets ?? [];
    const focused = this.#find(this.#focused);
    if ((event.key === 'Enter' || event.key === ' ') && focused) this.#onOpen(focused.name);
    else if (event.key === 'Escape') this.#describe(undefined);
    else {
      const direction = KEYS[event.key];
      const next = event.key === 'Home' ? targets[0] : event.key === 'End' ? targets.at(-1) : undefined;
      if (!direction && !next) return;
      const target = next ?? (focused && direction ? neighbor(targets, focused, direction) : targets[0]);
      if (target) this.#focus(target);
    }
    event.preventDefault();
  }

  #focus(target: Selectable): void {
    const { window, announcement } = this.#parts;
    this.#focused = target.id;
    if (target.y < window.scrollTop) window.scrollTop = target.y - 30;
    const bottom = target.y + target.height;
    if (bottom > window.scrollTop + window.clientHeight) window.scrollTop = bottom - window.clientHeight + 8;
    this.#describe(target);
    announcement.textContent = this.#scene?.describe(target).join(', ') ?? '';
    this.#placeRing();
  }

  #describe(target: Selectable | undefined): void {
    const { tooltip, window } = this.#parts;
    this.#hovered = target?.id;
    tooltip.hidden = target === undefined;
    if (!target) return;
    tooltip.replaceChildren(
      ...(this.#scene?.describe(target) ?? []).map((text) => {
        const line = document.createElement('div');
        line.textContent = text;
        return line;
      }),
    );
    const bounds = window.getBoundingClientRect();
    const y = bounds.top + target.y - window.scrollTop;
    const below = y + target.height + 6;
    const isBelow = below + tooltip.offsetHeight < innerHeight;
    tooltip.style.top = `${isBelow ? below : y - tooltip.offsetHeight - 6}px`;
    tooltip.style.left = `${Math.max(4, Math.min(bounds.left + target.x, innerWidth - tooltip.offsetWidth - 8))}px`;
  }
}
