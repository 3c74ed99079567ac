import type { LogLine } from './logLines.ts';

/** A burst has this many characters, which is half of a pipe's buffer, within this time. */
const BURST = { characters: 32 << 10, ms: 1_000 };
/** A run that ends within this time (ms) after a burst has ended during it. A busy node is late. */
const AFTER_BURST_MS = 5_000;
/** Fewer characters between two pauses of this length show that the runtime has caught up with a burst. */
const CALM = { characters: 1 << 10, ms: 100 };

/**
 * Looks for signs that the log of a run lacks its last lines. When a container exits, a busy runtime drops
 * the output that it hasn't read yet, and the kubelet ends the log without an error.
 */
export class LogEnd {
  /** The size of the lines since a timestamp. */
  #window = { since: -Infinity, characters: 0 };
  /** The timestamp of the latest line of a burst, and when it was received. */
  #burst: { readonly at: number; readonly receivedAt: number } | undefined;
  #latest = 0;
  #charactersSincePause = 0;
  /** Whether the last line had no line break. */
  isInLine = false;

  add(lines: readonly LogLine[], isInLine: boolean, now: number): void {
    this.isInLine = isInLine;
    for (const { at, raw } of lines) {
      if (at - this.#latest >= CALM.ms) this.#notePause();
      this.#charactersSincePause += raw.length;
      // The rest of a long line has no timestamp.
      if (at > 0) this.#latest = at;
      if (Math.abs(this.#latest - this.#window.since) > BURST.ms)
        this.#window = { since: this.#latest, characters: 0 };
      this.#window.characters += raw.length;
      if (this.#window.characters >= BURST.characters) this.#burst = { at: this.#latest, receivedAt: now };
    }
  }

  #notePause(): void {
    if (this.#charactersSincePause < CALM.characters) {
      this.#burst = undefined;
      this.#window.characters = 0;
    }
    this.#charactersSincePause = 0;
  }

  /** @param endedBy the end of the run by its node's clock. Undefined or Infinity if it is unknown. */
  isInBurst(now: number, endedBy = Infinity): boolean {
    if (!this.#burst) return false;
    const { at, receivedAt } = this.#burst;
    const quietMs = endedBy === Infinity ? Math.max(this.#latest - at, now - receivedAt) : endedBy - at;
    return quietMs <= AFTER_BURST_MS;
  }
}
