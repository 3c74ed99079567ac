import * as vscode from 'vscode';
import type { Disposable } from '../../base/disposable.ts';
import type { Clock } from '../../base/timers.ts';
import { latestLines, type LogPart, SHOWN, type ShownLine } from './logs.ts';

/**
 * The pause (ms) after an update is a multiple of the time that it took, so that the window has time for
 * other work. VS Code replaces a long text as a whole, which takes much longer than appending to a short one.
 */
const PAUSE = { least: 100, factor: 2, most: 2_000 };

/** After this time (ms), VS Code must have dropped an update. */
const LOST_AFTER_MS = 120_000;

/** The maximum delay (ms) before VS Code reports the scrolling caused by a change of the text. */
const SCROLL_DELAY_MS = 20;

/** If an editor shows at most this many last lines, revealing the end can scroll up. */
const OVERSCROLLED_LINES = 7;

interface View {
  readonly top: number;
  readonly isFollowing: boolean;
  /** True from when the lines of a reader have moved until the editor has scrolled to them. */
  readonly isMoving?: true;
}

interface Text {
  readonly lines: readonly ShownLine[];
  /** The first line after the heading. */
  readonly first?: ShownLine;
  readonly isNewView?: boolean;
}

interface Deps {
  readonly clock: Clock;
  /** The lines that always stay at the top. */
  readonly heading: readonly string[];
  /** The line to show while the log has none. */
  readonly placeholder: string;
  /** Makes VS Code ask for the text again, unless it is still opening the document. */
  readonly update: () => void;
  /** Returns the visible editors of the document. */
  readonly editors: () => readonly vscode.TextEditor[];
}

/**
 * Shows the latest lines of a log in a read-only document. An editor either follows the end of the log, or
 * has a reader, whose lines stay in view.
 */
export class LogDocument {
  readonly #deps: Deps;
  /** Keyed by column, because VS Code creates a new editor whenever a tab is shown again. */
  readonly #views = new Map<vscode.ViewColumn | undefined, View>();
  #lines: readonly ShownLine[] = [];
  #isPartial = false;
  #caveat: string | undefined;
  /** What has changed since VS Code last asked for the text. */
  #pending: 'lines' | 'view' | undefined;
  /** The text in the editors. */
  #shown: Text = { lines: [] };
  /** The update that is on its way, until the window has also scrolled. */
  #sent: (Text & { readonly at: number }) | undefined;
  /** When the text last changed, and by how many lines that can scroll an editor up. */
  #change = { at: -Infinity, lines: 0 };
  #pauseEndsAt = -Infinity;
  #timer: Disposable | undefined;
  /** The editor of each request to show the end that may not have taken effect yet. */
  readonly #scrolling: vscode.TextEditor[] = [];

  constructor(deps: Deps) {
    this.#deps = deps;
  }

  /** The {@link ShownLine.end} of the last line in the editors, if newer lines wait for a reader. */
  get heldAt(): number | undefined {
    return this.#isHeld() ? this.#shown.lines.findLast(({ end }) => end < Infinity)?.end : undefined;
  }

  /** Returns the text for VS Code. `present` is the document's text, unless VS Code is opening it. */
  give(present?: string): string {
    const { clock, heading, placeholder } = this.#deps;
    const omitted = vscode.l10n.t(
      'Earlier lines omitted. Pause the log to see more, or save it to get all loaded lines. Select Log Time Range loads older ones.',
    );
    const head = this.#caveat === undefined ? omitted : `${this.#caveat} ${omitted}`;
    const [first] = this.#lines;
    const lines = heading
      .concat(this.#isPartial ? [`[${head}]`] : [], first ? [] : [placeholder])
      .map((text) => ({ text, end: 0 }))
      .concat(this.#lines);
    // VS Code would replace half of a surrogate pair, and the texts would then never be equal.
    const text = lines.map((line) => `${line.text.toWellFormed()}\n`).join('');
    const given = { lines, first, isNewView: this.#pending === 'view', at: clock.now() };
    this.#pending = undefined;
    // VS Code reports only a text that differs.
    this.#sent = present === undefined || present === text ? undefined : given;
    if (!this.#sent) this.#shown = given;
    return text;
  }

  /** Appends or replaces whole lines. */
  add({ text, ends, starts, isNewView, caveat }: LogPart): void {
    if (starts || caveat) this.#caveat = caveat;
    const added = text
      .split('\n')
      .slice(0, -1)
      .map((line, i) => ({ text: line, end: ends?.[i] ?? Infinity }));
    const lines = starts ? added : this.#lines.concat(added);
    // The notice at the end of a paused log must not cut its text.
    this.#lines = isNewView || ends?.length === 0 ? lines : latestLines(lines, SHOWN);
    this.#isPartial = (starts ? starts === 'later' : this.#isPartial) || this.#lines.length < lines.length;
    this.#pending = isNewView ? 'view' : (this.#pending ?? 'lines');
    this.#schedule();
  }

  /** Call this after the document has changed. */
  changed(): void {
    const { clock, editors } = this.#deps;
    const [before, sent] = [this.#shown, this.#sent];
    if (!sent) return;
    this.#shown = sent;
    const last = before.lines.length - 1;
    // In a new view, all lines may wrap differently.
    const moved = sent.isNewView ? Infinity : last - (findLine(before, last, sent) ?? -Infinity);
    this.#change = { at: clock.now(), lines: moved };
    for (const [column, view] of this.#views) {
      if (view.isFollowing) continue;
      const top = findLine(before, view.top, sent);
      if (top === undefined) this.#views.delete(column);
      else if (top !== view.top || sent.isNewView) this.#views.set(column, { ...view, top, isMoving: true });
    }
    for (const editor of editors()) this.#scroll(editor, sent.lines.length < before.lines.length);
    afterWindow(() => {
      const pause = (clock.now() - sent.at) * PAUSE.factor;
      this.#pauseEndsAt = clock.now() + Math.min(PAUSE.most, Math.max(PAUSE.least, pause));
      if (this.#sent === sent) this.#sent = undefined;
      this.#schedule();
    });
  }

  /** Call this when the visible editors have changed. */
  editorsChanged(): void {
    for (const editor of this.#deps.editors()) this.#scroll(editor);
    this.#schedule();
  }

  /**
   * An editor stops following the log when the user scrolls up, even if the end stays visible, and resumes
   * when the user scrolls down to the end. All other scrolling comes from layout changes, for example when a
   * panel opens.
   */
  scrolled(editor: vscode.TextEditor): void {
    const top = topOf(editor);
    const bottom = editor.visibleRanges.at(-1)?.end.line ?? 0;
    const before = this.#viewOf(editor);
    if (before.isMoving) return;
    const isAtEnd = bottom >= editor.document.lineCount - 2;
    // Undo a request to show the end that took effect after the user scrolled up.
    if (!before.isFollowing && top > before.top && this.#scrolling.includes(editor)) {
      scrollTo(editor, before.top);
      return;
    }
    const moved = this.#deps.clock.now() - this.#change.at > SCROLL_DELAY_MS ? 0 : this.#change.lines;
    const isFollowing =
      (isAtEnd && (top > before.top || isHeldAtEnd(editor, before.top))) ||
      (before.isFollowing && top >= before.top - moved);
    this.#views.set(editor.viewColumn, { top, isFollowing });
    if (isFollowing && !isAtEnd) this.#revealEnd(editor);
    if (isFollowing) this.#schedule();
  }

  #viewOf(editor: vscode.TextEditor): View {
    return this.#views.get(editor.viewColumn) ?? { top: topOf(editor), isFollowing: true };
  }

  /** Scrolls to the end of the log, or to the lines of a reader. */
  #scroll(editor: vscode.TextEditor, hasShrunk = false): void {
    const view = this.#viewOf(editor);
    const column = editor.viewColumn;
    this.#views.set(column, view);
    if (view.isFollowing) this.#revealEnd(editor, hasShrunk && isOverscrolled(editor, topOf(editor)));
    if (!view.isMoving) return;
    scrollTo(editor, view.top);
    afterWindow(() => {
      if (this.#views.get(column) === view)
        this.#views.set(column, { top: topOf(editor), isFollowing: false });
    });
  }

  /** If the editor is past its text, the end counts as visible. Only centering it then scrolls back. */
  #revealEnd(editor: vscode.TextEditor, isPastText = false): void {
    this.#scrolling.push(editor);
    // The last line is empty, and a low editor must show the end of the one before it.
    const last = editor.document.lineCount - 1;
    const end = new vscode.Range(Math.max(0, last - 1), Number.MAX_SAFE_INTEGER, last, 0);
    editor.revealRange(end, isPastText ? vscode.TextEditorRevealType.InCenter : undefined);
    afterWindow(() => void this.#scrolling.shift());
  }

  /** Returns whether an update would drop first lines, which moves the others, while a user reads them. */
  #isHeld(): boolean {
    const { first } = this.#shown;
    if (this.#pending !== 'lines' || !first || first === this.#lines[0]) return false;
    const visible = this.#deps.editors().map((editor) => this.#viewOf(editor));
    return (visible.length > 0 ? visible : [...this.#views.values()]).some((view) => !view.isFollowing);
  }

  #schedule(): void {
    const { clock, update } = this.#deps;
    this.#timer?.dispose();
    if (!this.#pending) return;
    if (this.#sent) {
      this.#timer = clock.after(this.#sent.at + LOST_AFTER_MS - clock.now(), () => {
        this.#sent = undefined;
        this.#schedule();
      });
      return;
    }
    const wait = this.#pending === 'view' ? 0 : this.#pauseEndsAt - clock.now();
    this.#timer = clock.after(Math.max(0, wait), () => {
      if (!this.#sent && !this.#isHeld()) update();
    });
  }
}

/** Runs `done` when the window has handled all earlier requests. `revealRange` returns no promise. */
function afterWindow(done: () => void): void {
  vscode.commands.executeCommand('noop').then(done, done);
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

/** This is exact only without sticky scroll and surrounding lines, which package.json turns off for logs. */
function scrollTo(editor: vscode.TextEditor, top: number): void {
  editor.revealRange(new vscode.Range(top, 0, top, 0), vscode.TextEditorRevealType.AtTop);
}

/**
 * Returns where a line of one text is in another, or the next line if a filter hides it. Returns undefined if
 * the other text has dropped the line, or has none after it.
 */
function findLine(from: Text, line: number, to: Text): number | undefined {
  const isStored = ({ end }: ShownLine): boolean => end > 0 && end < Infinity;
  // A notice keeps its distance from the nearest line.
  const anchor = from.lines.slice(line).find(isStored) ?? from.lines.findLast(isStored);
  if (!anchor) return undefined;
  const at = to.lines.findIndex((other) => isStored(other) && other.end >= anchor.end);
  if (at < 0) return undefined;
  if (to.lines[at]?.end !== anchor.end) return to.lines.find(isStored) === to.lines[at] ? undefined : at;
  return Math.max(0, at + line - from.lines.findIndex(({ end }) => end === anchor.end));
}
