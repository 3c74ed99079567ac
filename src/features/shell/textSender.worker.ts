import type { Disposable } from '../../base/disposable.ts';
import { Coalescer, type Clock } from '../../base/timers.ts';

/** The number of characters that can be buffered before the source must wait. */
const ROOM = 64 << 10;

/**
 * Sends a stream's text to the main thread, and combines small pieces into one message. Sends one message at a time, and waits `interval`
 * ms between them unless a lot of text is waiting. `send` resolves once the text has been processed. It must not reject.
 */
export class TextSender implements Disposable {
  readonly #send: (text: string) => Promise<void>;
  readonly #soon: Coalescer;
  #waiting = '';
  #sending = Promise.resolve();
  #disposed = false;

  constructor(clock: Clock, interval: number, send: (text: string) => Promise<void>) {
    this.#send = send;
    this.#soon = new Coalescer(clock, interval, () => void this.flush());
  }

  /** Returns a promise if the source must wait before it writes more. */
  write(text: string): Promise<void> | undefined {
    if (this.#disposed) return undefined;
    this.#waiting += text;
    if (this.#waiting.length >= ROOM) return this.flush();
    this.#soon.request();
    return undefined;
  }

  /** Resolves when everything written so far has been processed. */
  flush(): Promise<void> {
    this.#sending = this.#sending.then(() => {
      const text = this.#waiting;
      this.#waiting = '';
      return text === '' ? undefined : this.#send(text);
    });
    return this.#sending;
  }

  /** Discards the text that hasn't been sent. */
  dispose(): void {
    this.#disposed = true;
    this.#waiting = '';
    this.#soon.dispose();
  }
}
