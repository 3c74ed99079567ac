import { openLog } from '../support/logs.ts';
import type { TestWorker } from '../support/worker.ts';
import type { PodRef } from '../../src/state/objects/refs.ts';
import { logRequests, logData } from '../../src/features/logs/protocol.ts';
import { streamEnded } from '../../src/state/protocol.ts';

/** Follows a log with numbered lines, one per second, to detect missing and repeated lines. */
export class LogReader {
  readonly faults: string[] = [];
  /** The time of the last line (performance.now()). */
  receivedAt = performance.now();
  /** True if the log ended because a permission was revoked. A user would have to reopen the log. */
  denied = false;
  #last: number | undefined;

  readonly #worker: TestWorker;

  constructor(worker: TestWorker) {
    this.#worker = worker;
    worker.client.on(logData, ({ text, starts }) => {
      // If `starts` is set, this text replaces the previous one and can repeat lines.
      if (starts) this.#last = undefined;
      this.#take(text);
    });
    worker.client.on(streamEnded, ({ error }) => {
      if (error?.code === 'forbidden') this.denied = true;
      else this.faults.push(`the log ended: ${error?.message ?? 'no error'}`);
    });
  }

  async follow(pod: PodRef): Promise<void> {
    this.denied = false;
    this.#last = undefined;
    await this.#worker.client.request(logRequests.openLog, openLog(pod));
  }

  #take(text: string): void {
    for (const line of text.split('\n')) {
      const number = Number(/line (\d+)$/.exec(line)?.[1]);
      if (Number.isNaN(number)) continue;
      // After a pod is re-created, the latest lines of its log are sent again.
      const restarted = number === 1 || (this.#last !== undefined && this.#last - number > 900);
      if (this.#last !== undefined && number !== this.#last + 1 && !restarted) {
        this.faults.push(`line ${number} after line ${this.#last}`);
      }
      this.#last = number;
      this.receivedAt = performance.now();
    }
  }
}
