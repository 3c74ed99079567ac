/** Runs before this process exits, even after a signal. */
export type CleanUp = () => Promise<void> | void;

const cleanUps: CleanUp[] = [];
let ending: Promise<void> | undefined;

/** Adds a clean-up. Clean-ups run in reverse order. */
export function atEnd(cleanUp: CleanUp): void {
  cleanUps.push(cleanUp);
}

/** Returns true while the process is exiting. Errors are expected during that time. */
export const isEnding = (): boolean => ending !== undefined;

/** Runs all clean-ups, even if some of them fail, and exits with `code`. Later calls do nothing. */
export function end(code: number): Promise<void> {
  ending ??= (async () => {
    for (const cleanUp of cleanUps.reverse()) {
      try {
        await cleanUp();
      } catch (error) {
        console.error('Cleaning up failed:', error);
      }
    }
    process.exit(code);
  })();
  return ending;
}

/** Cleans up and exits on SIGINT, SIGTERM and SIGHUP, and when the parent process ends. */
export function endOnSignals(onSignal: (signal: NodeJS.Signals) => void): void {
  const numbers = { SIGHUP: 1, SIGINT: 2, SIGTERM: 15 } as const;
  for (const [signal, number] of Object.entries(numbers) as [keyof typeof numbers, number][]) {
    process.on(signal, () => {
      onSignal(signal);
      void end(128 + number);
    });
  }
  const parent = process.ppid;
  setInterval(() => {
    if (process.ppid === parent) return;
    onSignal('SIGTERM');
    void end(129);
  }, 1000).unref();
}
