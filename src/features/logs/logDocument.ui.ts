import * as vscode from 'vscode';
import type { Disposable } from '../../base/disposable.ts';
import type { Clock } from '../../base/timers.ts';
import { latestLines, type LogPart, SHOWN } from './logs.ts';

/** The minimum time between updates, and how long to wait for VS Code to process one, in ms. */
const UPDATE = { interval: 100, timeout: 2_000 };

/**
 * VS Code applies only the difference to a text of up to this many characters. It replaces a longer one as a
 * whole, which takes several frames.
 */
const DIFFED_CHARACTERS = 100_000;

/**
 * A log is busy once it has grown for `after` ms without a pause of `gap` ms. Its text is then cut to `kept`
 * whenever it gets too long for a cheap update. All lines return after `quiet` ms without a new one.
 */
const BUSY = { after: 500, gap: 300, quiet: 2_000, kept: { lines: 300, characters: 40_000 } };

/** The maximum delay (ms) before VS Code reports the scrolling caused by dropped lines. */
const SCROLL_DELAY_MS = 20;

/** If an editor shows at most this many last lines, revealing the end scrolls up. */
const OVERSCROLLED_LINES = 7;

/** The number of consecutive lines that identify a position. */
const ANCHOR_LINES = 3;

interface View {
  readonly top: number;
  readonly isFollowing: boolean;
}

/** Shows the latest lines of a log in a read-only document. Editors can follow the end of the log. */
export class LogDocument {
  readonly #clock: Clock;
  readonly #heading: readonly string[];
  readonly #update: () => void;
  /** Keyed by column, because VS Code creates a new editor whenever a tab is shown again. */
  readonly #views = new Map<vscode.ViewColumn | undefined, View>();
  /** The first line to show in each column after the text was replaced. */
  readonly #anchors = new Map<vscode.ViewColumn | undefined, number>();
  #lines: readonly string[] = [];
  /** The number of first lines that the text leaves out while the log is busy. */
  #hidden = 0;
  /** When the log began to grow without a pause, and when it last did. */
  #growth = { since: 0, at: -Infinity };
  #quietTimer: Disposable | undefined;
  /** The number of lines that were dropped or hidden since the text was replaced. */
  #dropped = 0;
  #isPartial = false;
  #caveat: string | undefined;
  #timer: Disposable | undefined;
  /** The text that VS Code requested last. `dropped` is the value of `#dropped` for this text. */
  #given = { isProcessed: true, isCurrent: true, dropped: 0, lines: [] as readonly string[] };
  #processedAt = -Infinity;
  /** The number of lines in the text that VS Code processed last. */
  #lineCount = 0;
  /** The value of `#dropped` for the text that the editors show, and when that value last changed. */
  #shown = { dropped: 0, at: -Infinity };
  /** The editor of each request to scroll that may not have taken effect yet. */
  readonly #scrolling: vscode.TextEditor[] = [];

  /** `heading` always stays at the top. `update` makes VS Code ask for the text again. */
  constructor(clock: Clock, heading: readonly string[], update: () => void) {
    this.#clock = clock;
    this.#heading = heading;
    this.#update = update;
  }

  get isEmpty(): boolean {
    return this.#lines.length === 0;
  }

  /** Returns the text for VS Code. */
  give(): string {
    const omitted = vscode.l10n.t(
      'Earlier lines omitted. Pause the log to see more, or save it to get all loaded lines. Select Log Time Range loads older ones.',
    );
    const head = this.#caveat === undefined ? omitted : `${this.#caveat} ${omitted}`;
    const lines = this.#heading.concat(
      this.#isPartial || this.#hidden > 0 ? [`[${head}]`] : [],
      this.#lines.slice(this.#hidden),
    );
    this.#given = { isProcessed: false, isCurrent: true, dropped: this.#dropped, lines };
    return lines.map((line) => `${line}\n`).join('');
  }

  /** Appends or replaces whole lines. */
  add({ text, starts, isNewView, caveat }: LogPart): void {
    if (starts || caveat) this.#caveat = caveat;
    const added = text.split('\n').slice(0, -1);
    if (isNewView) {
      this.#replace(added, starts === 'later');
      return;
    }
    const lines = starts ? added : this.#lines.concat(added);
    const kept = latestLines(lines, SHOWN);
    const from = lines.length - kept.length;
    const removed = from + (starts ? this.#lines.length : 0);
    this.#dropped += Math.max(0, removed - this.#hidden);
    this.#hidden = Math.max(0, this.#hidden - removed);
    this.#isPartial = starts === 'later' || from > 0 || (this.#isPartial && !starts);
    this.#lines = kept;
    this.#noteGrowth();
    this.#given.isCurrent = false;
    this.#schedule();
  }

  #noteGrowth(): void {
    const now = this.#clock.now();
    this.#growth = { since: now - this.#growth.at < BUSY.gap ? this.#growth.since : now, at: now };
    this.#quietTimer?.dispose();
    this.#quietTimer = this.#clock.after(BUSY.quiet, () => {
      if (this.#hidden === 0) return;
      this.#hide(0);
      this.#given.isCurrent = false;
      this.#schedule();
    });
  }

  /** Cuts only a text that is already too long, because VS Code is slow to find so large a difference. */
  #cutIfBusy(): void {
    const { since, at } = this.#growth;
    if (at - since < BUSY.after || this.#clock.now() - at >= BUSY.gap) return;
    const characters = this.#given.lines.reduce((sum, line) => sum + line.length + 1, 0);
    if (characters > DIFFED_CHARACTERS)
      this.#hide(this.#lines.length - latestLines(this.#lines, BUSY.kept).length);
  }

  #hide(count: number): void {
    this.#dropped += count - this.#hidden;
    this.#hidden = count;
  }

  /** Replaces all lines now. Editors that don't follow the log keep their first visible line. */
  #replace(lines: readonly string[], isPartial: boolean): void {
    this.#anchors.clear();
    for (const [column, view] of this.#views) {
      if (view.isFollowing) continue;
      const top = Math.max(view.top, this.#heading.length);
      const at = findLines(lines, this.#given.lines.slice(top, top + ANCHOR_LINES));
      if (at < 0) this.#views.delete(column);
      else this.#anchors.set(column, at + Math.min(view.top, this.#heading.length) + (isPartial ? 1 : 0));
    }
    this.#shown.dropped = -1;
    this.#lines = lines;
    this.#hidden = 0;
    this.#dropped = 0;
    this.#isPartial = isPartial;
    // VS Code ignores the update if it is still opening the document. `processed` then repeats it.
    this.#given.isCurrent = false;
    this.#timer?.dispose();
    this.#timer = undefined;
    this.#update();
  }

  /** Call this after the document has changed or editors were opened. Scrolls those that follow the log. */
  processed(editors: readonly vscode.TextEditor[]): void {
    this.#given.isProcessed = true;
    this.#processedAt = this.#clock.now();
    const { dropped, lines } = this.#given;
    const hasShrunk = lines.length < this.#lineCount;
    this.#lineCount = lines.length;
    if (dropped !== this.#shown.dropped) this.#shown = { dropped, at: this.#clock.now() };
    this.#timer?.dispose();
    this.#timer = undefined;
    this.#schedule();
    for (const editor of editors) {
      const anchor = this.#anchors.get(editor.viewColumn);
      const view = this.#views.get(editor.viewColumn) ?? { top: topOf(editor), isFollowing: true };
      this.#views.set(editor.viewColumn, { ...view, top: anchor ?? view.top });
      if (anchor !== undefined) reveal(editor, anchor, vscode.TextEditorRevealType.AtTop);
      else if (view.isFollowing) this.#revealEnd(editor, hasShrunk && isOverscrolled(editor, topOf(editor)));
    }
    this.#anchors.clear();
  }

  /**
   * An editor stops following the log when the user scrolls up, even if the end stays visible, and resumes
   * when the user scrolls down to the end. All other scrolling comes from layout changes, for example when a
   * panel opens.
   */
  scrolled(editor: vscode.TextEditor): void {
    const top = topOf(editor);
    const bottom = editor.visibleRanges.at(-1)?.end.line ?? 0;
    const now = this.#clock.now();
    const before = this.#views.get(editor.viewColumn) ?? { top, isFollowing: true };
    const isAtEnd = bottom >= editor.document.lineCount - 2;
    // Undo a request to show the end that took effect after the user scrolled up.
    if (!before.isFollowing && top > before.top && this.#scrolling.includes(editor)) {
      reveal(editor, before.top, vscode.TextEditorRevealType.AtTop);
      return;
    }
    const isScrolledUp = top < before.top && now - this.#shown.at > SCROLL_DELAY_MS;
    const isFollowing =
      (isAtEnd && (top > before.top || isHeldAtEnd(editor, before.top))) ||
      (before.isFollowing && !isScrolledUp);
    this.#views.set(editor.viewColumn, { top, isFollowing });
    if (isFollowing && !isAtEnd) this.#revealEnd(editor);
    if (isFollowing) this.#schedule();
  }

  /** If the editor is past its text, the end counts as visible. Only centering it then scrolls back. */
  #revealEnd(editor: vscode.TextEditor, isPastText = false): void {
    this.#scrolling.push(editor);
    reveal(
      editor,
      editor.document.lineCount - 1,
      isPastText ? vscode.TextEditorRevealType.InCenter : undefined,
    );
    // `revealRange` returns no promise. The window handles requests in order, so it has scrolled when it
    // responds to the next one.
    const done = (): void => void this.#scrolling.shift();
    vscode.commands.executeCommand('noop').then(done, done);
  }

  #schedule(): void {
    if (this.#given.isCurrent) return;
    const idle = this.#clock.now() - this.#processedAt;
    const wait = this.#given.isProcessed ? Math.max(0, UPDATE.interval - idle) : UPDATE.timeout;
    this.#timer ??= this.#clock.after(wait, () => {
      this.#timer = undefined;
      // Dropping lines would move the text while a user reads it.
      const views = [...this.#views.values()];
      const isFollowed = views.length === 0 || views.some((view) => view.isFollowing);
      if (views.every((view) => view.isFollowing)) this.#cutIfBusy();
      if (isFollowed || this.#given.dropped === this.#dropped) this.#update();
    });
  }
}

function topOf(editor: vscode.TextEditor): number {
  return editor.visibleRanges[0]?.start.line ?? 0;
}

/** Returns whether VS Code itself scrolls up from `top` when the text shrinks or the editor grows. */
function isHeldAtEnd(editor: vscode.TextEditor, top: number): boolean {
  const hasSpaceBelow = vscode.workspace
    .getConfiguration('editor', editor.document)
    .get('scrollBeyondLastLine', true);
  return !hasSpaceBelow || isOverscrolled(editor, top);
}

function isOverscrolled({ document }: vscode.TextEditor, top: number): boolean {
  return document.lineCount - top <= OVERSCROLLED_LINES;
}

function reveal(editor: vscode.TextEditor, line: number, type?: vscode.TextEditorRevealType): void {
  editor.revealRange(new vscode.Range(line, 0, line, 0), type);
}

/** Returns the last position of `wanted` in `lines`, or -1. */
function findLines(lines: readonly string[], wanted: readonly string[]): number {
  let at = lines.length - wanted.length;
  while (at >= 0 && !wanted.every((line, i) => lines[at + i] === line)) at--;
  return at;
}
