import { anyOf } from '../../base/patterns.ts';
import { LineSplitter } from '../../kube/api/lines.ts';
import { isLogReadError } from '../../state/causes/containerReasons.ts';
import { CONTINUED, parseLine } from './logLines.ts';

/** The maximum line length in characters. Longer lines are split to save memory. */
const LONGEST_LINE = 256 << 10;

/** The errors that end a followed log if its container has been removed. */
const NOT_FOUND = anyOf(
  /rpc error: code = NotFound desc = (?:an error occurred when try to|could not) find container/,
  /failed to watch directory "[^"]{1,500}": no such file or directory/,
);

/** The body of a response with a log that has timestamps. It can be read once. */
export class LogResponse {
  readonly #chunks: AsyncIterable<Uint8Array>;
  /** The kubelet's error, once all lines have been read. */
  error: string | undefined;
  /** Whether the latest batch ends without a line break. Only the last one can. */
  isInLine = false;

  constructor(chunks: AsyncIterable<Uint8Array>) {
    this.#chunks = chunks;
  }

  /** Yields the container's lines in batches, which can be empty. */
  async *lines(): AsyncGenerator<readonly string[]> {
    const splitter = new LineSplitter(LONGEST_LINE, CONTINUED);
    for await (const chunk of this.#chunks) yield splitter.push(chunk);
    // After the status 200, the kubelet appends its error, without a timestamp or line break.
    const rest = splitter.end();
    const errorAt = rest.startsWith(CONTINUED) || parseLine(rest).time !== '' ? rest.search(NOT_FOUND) : 0;
    const last = errorAt < 0 ? rest : rest.slice(0, errorAt);
    if (last !== rest) this.error = rest.slice(errorAt);
    this.isInLine = last !== '';
    if (this.isInLine) yield [last];
  }
}

/** Returns whether an error of the kubelet means that it no longer has the log. */
export function isLogRemoved(error: string): boolean {
  return isLogReadError(error) || NOT_FOUND.test(error);
}
