import type { TestEvent } from 'node:test/reporters';

/** A line of the report: a completed test, or the runner's own counts at the end. */
export type Counted =
  | { readonly type: 'passed' | 'file' }
  | { readonly type: 'failed'; readonly name: string; readonly why: string }
  | { readonly type: 'skipped'; readonly name: string; readonly why: string }
  | { readonly type: 'end'; readonly passed: number; readonly tests: number };

/**
 * Returns whether a test stands for a whole file. node:test reports such a test if the file has no tests or
 * fails to load.
 */
function isFile(data: { readonly name: string; readonly nesting: number; readonly file?: string }): boolean {
  return data.nesting === 0 && data.file !== undefined && data.file.endsWith(data.name);
}

function counted(event: TestEvent): Counted | undefined {
  if (event.type === 'test:summary') {
    const { passed, tests } = event.data.counts;
    return { type: 'end', passed, tests };
  }
  if (event.type !== 'test:pass' && event.type !== 'test:fail') return undefined;
  const { data } = event;
  const suite = data.details.type === 'suite';
  // A skipped suite counts as one test, because it never declares its tests.
  const skip = data.skip ?? data.todo;
  if (skip !== undefined)
    return { type: 'skipped', name: data.name, why: typeof skip === 'string' ? skip : 'No reason given' };
  if (event.type === 'test:pass') return suite ? undefined : { type: isFile(data) ? 'file' : 'passed' };
  const error = event.data.details.error as Error & { failureType?: string };
  // The failed tests in this suite are already counted.
  if (error.failureType === 'subtestsFailed') return undefined;
  const { cause } = error;
  return {
    type: 'failed',
    name: data.name,
    why: cause instanceof Error ? cause.message : error.message,
  };
}

/**
 * A reporter for node:test. Writes a line of JSON ({@link Counted}) after each test, so that the results
 * survive if the process is killed. A suite counts as a failure only if the error is in the suite itself
 * rather than in one of its tests.
 */
async function* count(source: AsyncIterable<TestEvent>): AsyncGenerator<string> {
  for await (const event of source) {
    const line = counted(event);
    if (line) yield `${JSON.stringify(line)}\n`;
  }
}

// node:test requires a default export.
export { count as default };
