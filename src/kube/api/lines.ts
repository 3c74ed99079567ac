import { StringDecoder } from 'node:string_decoder';
import * as l10n from '@vscode/l10n';
import { UserError } from '../../base/errors.ts';

/** The maximum line length in characters. Kubernetes objects are at most a few MB, so they always fit. */
const LONGEST = 64 << 20;

/** Splits a byte stream into lines. Omits line feeds and empty lines. */
export class LineSplitter {
  readonly #decoder = new StringDecoder('utf8');
  readonly #cutAt: number | undefined;
  readonly #mark: string;
  #rest = '';

  /**
   * Cuts lines into pieces of at most `cutAt` characters (at least 2 more than `mark`). If `cutAt` is
   * undefined, {@link push} throws a UserError for lines over 64 MB. For `mark`, see {@link cutLine}.
   */
  constructor(cutAt?: number, mark = '') {
    this.#mark = mark;
    this.#cutAt = cutAt;
  }

  /** Returns the lines, or pieces of lines, that `chunk` completes. */
  push(chunk: Uint8Array): string[] {
    const most = this.#cutAt ?? LONGEST;
    const bytes = Buffer.from(chunk.buffer, chunk.byteOffset, chunk.byteLength);
    const lines = this.#decoder.write(bytes).split('\n');
    lines[0] = this.#rest + lines[0];
    const isLong = lines.some((line) => line.length > most);
    if (isLong && this.#cutAt === undefined) throw tooLong();
    const pieces = isLong ? lines.flatMap((line) => cutLine(line, most, this.#mark)) : lines;
    this.#rest = pieces.pop() ?? '';
    return pieces.filter((piece) => piece !== '');
  }

  /** Returns the text after the last line feed, or ''. */
  end(): string {
    const rest = this.#rest + this.#decoder.end();
    this.#rest = '';
    return rest;
  }
}

/**
 * Splits a line into pieces of up to `most` UTF-16 code units. All but the first start with `mark`. Never
 * splits a surrogate pair.
 */
export function cutLine(line: string, most: number, mark = ''): readonly string[] {
  const pieces: string[] = [];
  let from = 0;
  let prefix = '';
  while (prefix.length + line.length - from > most) {
    const limit = from + most - prefix.length;
    const isInside = (line.codePointAt(limit - 1) ?? 0) > 0xffff;
    const end = limit - (isInside ? 1 : 0);
    pieces.push(prefix + line.slice(from, end));
    from = end;
    prefix = mark;
  }
  return [...pieces, prefix + line.slice(from)];
}

function tooLong(): UserError {
  return new UserError({
    code: 'server',
    message: l10n.t('The server sent a line longer than {0} MB.', LONGEST >> 20),
  });
}
