/** Yields each input with its result, after starting the next one. So a program runs while we lint. */
export function* startAhead<T>(
  inputs: Iterable<string>,
  start: (input: string) => Promise<T>,
): Generator<readonly [string, Promise<T>]> {
  let current: readonly [string, Promise<T>] | undefined;
  for (const input of inputs) {
    const result = start(input);
    // It can fail before its turn, when the caller gets the error.
    void Promise.allSettled([result]);
    if (current) yield current;
    current = [input, result];
  }
  if (current) yield current;
}
