/** Limits the number of jobs that run at the same time. */
export class Jobs {
  #free: number;
  readonly #waiting: { readonly rank: number; readonly start: () => void }[] = [];

  constructor(limit: number) {
    this.#free = limit;
  }

  /** Runs a job when there is room for it. Waiting jobs with a lower `rank` start first. */
  async run<T>(rank: number, job: () => Promise<T>): Promise<T> {
    await new Promise<void>((start) => {
      this.#waiting.push({ rank, start });
      this.#startNext();
    });
    try {
      return await job();
    } finally {
      // Let the caller add its next job first, which may have a lower rank than the waiting ones.
      setImmediate(() => {
        this.#free++;
        this.#startNext();
      });
    }
  }

  #startNext(): void {
    if (this.#free === 0) return;
    const next = this.#waiting.sort((a, b) => a.rank - b.rank).shift();
    if (!next) return;
    this.#free--;
    next.start();
  }
}
