import { createHash, randomUUID } from 'node:crypto';
import * as l10n from '@vscode/l10n';
import { UserError } from '../../base/errors.ts';
import { maskCredentials } from '../../base/mask.ts';
import type { Clock } from '../../base/timers.ts';
import { MAX_ERROR_CHARS, type Program } from '../../kube/api/exec.ts';
import { NO_FILE, OTHER_CONTENT } from './fileText.ts';
import { exitCodes, TRAILER_DIGITS } from './scripts.ts';

/** A way to the files of a volume: a container that mounts it at `root`. */
export interface Access {
  readonly root: string;
  /** The folder below `root` at which paths start, such as `/data`. Unlike `root`, it could be a link. */
  readonly prefix?: string;
  readonly signal: AbortSignal;
  readonly clock: Clock;
  /** What users can do if the container's user can't read a file. */
  readonly deniedRemedy?: string;
  start(command: readonly string[]): Promise<Program>;
  /** Checks again that a change is allowed. @throws UserError */
  recheck?(): Promise<unknown>;
}

/** The first character of a trailer, which occurs nowhere else in it. */
const MARKER_START = '@';

/** Scripts hang if a network file system doesn't respond, or if their last bytes are lost. In ms. */
export const MAX_SILENCE = 60_000;

export type Chunks = AsyncIterable<Uint8Array> | Iterable<Uint8Array>;

export interface ScriptOptions {
  readonly args?: readonly string[];
  readonly input?: Chunks;
  /** How long (ms) the script may neither send nor receive. The default is {@link MAX_SILENCE}. */
  readonly maxSilence?: number;
  /** Gets each error message, and returns whether the output is useful despite it. */
  readonly tolerates?: (error: string) => boolean;
}

/**
 * Runs one of `scripts` on a path, and yields its output. With a final slash, the script runs inside that
 * folder. The output is valid only if the iteration ends without an error.
 * @throws UserError if the script fails, or if its output is incomplete or damaged
 */
export async function* runScript(
  access: Access,
  script: string,
  path: string,
  { args = [], input = [], maxSilence = MAX_SILENCE, tolerates }: ScriptOptions = {},
): AsyncGenerator<Buffer> {
  const marker = MARKER_START + randomUUID();
  const [folder, name] = splitPath(path);
  const place = [access.root, (access.prefix ?? '') + folder, name];
  const program = await access.start(['/bin/sh', '-c', script, 'sh', marker, ...place, ...args]);
  const sending = new AbortController();
  let failure: Error | undefined;
  const fail = (error: Error): void => {
    failure ??= error;
    program.disconnect();
  };
  const silence = silenceTimer(access.clock, maxSilence, () => fail(timedOut(path)));
  send(program, silence.watch(input), sending.signal).catch(fail);
  try {
    const trailer = yield* untilTrailer(silence.watch(program.output), marker);
    sending.abort();
    if (!trailer || failure) {
      access.signal.throwIfAborted();
      throw failure ?? interrupted(path);
    }
    const errors = await finish(program, access.clock, trailer.exitCode);
    const serious = errors.lines.filter((line) => !tolerates?.(line));
    const isTolerated = trailer.exitCode === 1 && errors.isComplete && serious.length === 0;
    if (trailer.exitCode !== 0 && !isTolerated)
      throw scriptError(access, trailer.exitCode, path, serious.length > 0 ? serious : errors.lines);
    if (!trailer.isIntact) throw damaged(path);
  } finally {
    silence.dispose();
    sending.abort();
    program.disconnect();
  }
}

/** Calls `onSilence` once none of the watched streams has had a chunk for `ms`. */
function silenceTimer(clock: Clock, ms: number, onSilence: () => void) {
  let lastChunkAt = clock.now();
  const check = (): void => {
    if (clock.now() - lastChunkAt >= ms) onSilence();
    else timer = clock.after(1000, check);
  };
  let timer = clock.after(1000, check);
  return {
    async *watch<T>(chunks: AsyncIterable<T> | Iterable<T>): AsyncGenerator<T> {
      for await (const chunk of chunks) {
        lastChunkAt = clock.now();
        yield chunk;
      }
    },
    dispose: () => timer.dispose(),
  };
}

const DD_STATISTICS = /^\d+(?:\+\d+ records| bytes)/;

/** How long (ms) to wait for error messages after the trailer. */
const ERRORS_WAIT = 3_000;

/** Lets a script end, and returns its errors if needed. A failed write ends only with its connection. */
async function finish(
  program: Program,
  clock: Clock,
  exitCode: number,
): Promise<{ readonly lines: readonly string[]; readonly isComplete: boolean }> {
  void program.write(Buffer.from('\n'));
  const hasOwnMessage = Object.values<number>(exitCodes).includes(exitCode) && exitCode !== exitCodes.denied;
  if (hasOwnMessage) return { lines: [], isComplete: false };
  const timer = clock.after(ERRORS_WAIT, () => program.disconnect());
  const { status, errors } = await program.ended;
  timer.dispose();
  const lines = errors.split('\n').filter((line) => line !== '' && !DD_STATISTICS.test(line));
  return { lines, isComplete: status !== undefined && lines.length > 0 && errors.length < MAX_ERROR_CHARS };
}

/** Returns the folder and the name as the scripts expect them. Neither can be mistaken for an option. */
function splitPath(path: string): readonly [folder: string, name: string] {
  if (!path.startsWith('/') || /\/\.\.?(?:\/|$)|\/\/|\0/.test(path))
    throw new UserError({ code: 'invalid', message: l10n.t('Invalid path "{0}".', path) });
  // Decoding has replaced some bytes, so the name could now be that of another file.
  if (path.includes('\uFFFD'))
    throw new UserError({
      code: 'invalid',
      message: l10n.t("The name {0} isn't valid UTF-8. Use a shell.", path),
    });
  const nameStart = path.lastIndexOf('/') + 1;
  return [path.slice(0, nameStart), `./${path.slice(nameStart)}`];
}

async function send(program: Program, input: Chunks, signal: AbortSignal): Promise<void> {
  for await (const chunk of input) {
    if (signal.aborted) return;
    await program.write(chunk);
  }
}

/** Yields the output before the trailer. Returns undefined if the output ends without one. */
async function* untilTrailer(
  output: AsyncIterable<Buffer>,
  marker: string,
): AsyncGenerator<Buffer, { readonly exitCode: number; readonly isIntact: boolean } | undefined> {
  const hash = createHash('md5');
  let held: Buffer = Buffer.alloc(0);
  for await (const chunk of output) {
    const all = held.length === 0 ? chunk : Buffer.concat([held, chunk]);
    const trailer = trailerSoFar(all, marker);
    const data = all.subarray(0, all.length - trailer.length);
    held = all.subarray(data.length);
    hash.update(data);
    if (data.length > 0) yield data;
    const digits = trailer.slice(marker.length);
    if (digits.length === TRAILER_DIGITS)
      return { exitCode: Number(digits.slice(0, 3)), isIntact: digits.slice(3) === hash.digest('hex') };
  }
  return undefined;
}

/** Returns the end of the data that is, or could become, the trailer. */
function trailerSoFar(data: Buffer, marker: string): string {
  const end = data.subarray(-(marker.length + TRAILER_DIGITS)).toString('latin1');
  const start = end.lastIndexOf(MARKER_START);
  return start >= 0 && marker.startsWith(end.slice(start, start + marker.length)) ? end.slice(start) : '';
}

function timedOut(path: string): UserError {
  return new UserError({
    code: 'timeout',
    message: l10n.t('Timed out accessing {0}.', path),
    remedy: l10n.t("Check that the volume's storage responds, and try again."),
  });
}

function interrupted(path: string): UserError {
  return new UserError({
    code: 'unreachable',
    message: l10n.t('Lost connection to the container while accessing {0}.', path),
    remedy: l10n.t('Refresh the files, and try again.'),
  });
}

export function damaged(path: string): UserError {
  return new UserError({
    code: 'conflict',
    message: l10n.t('{0} changed during the transfer, or data was lost. The copy was discarded.', path),
    remedy: l10n.t('Try again. If a server keeps changing it, stop the server first.'),
  });
}

function scriptError(
  { deniedRemedy }: Access,
  exitCode: number,
  path: string,
  errors: readonly string[],
): UserError {
  const invalid = (message: string) => new UserError({ code: 'invalid', message });
  const conflict = (message: string) => new UserError({ code: 'conflict', reason: OTHER_CONTENT, message });
  switch (exitCode) {
    case exitCodes.missing:
      return new UserError({
        code: 'not-found',
        reason: NO_FILE,
        message: l10n.t("{0} doesn't exist.", path),
      });
    case exitCodes.denied:
      return new UserError({
        code: 'invalid',
        message: l10n.t('Permission denied: {0} belongs to user {1}.', path, errors.at(-1) ?? '?'),
        remedy: deniedRemedy,
      });
    case exitCodes.exists:
      return conflict(l10n.t('{0} already exists.', path));
    case exitCodes.link:
      return invalid(l10n.t("{0} is behind a symbolic link. Links aren't followed.", path));
    case exitCodes.notRegular:
      return invalid(l10n.t("{0} isn't a regular file.", path));
    case exitCodes.changed:
      return conflict(l10n.t('{0} has changed since you opened it.', path));
    case exitCodes.incomplete:
      return damaged(path);
    case exitCodes.owner:
      return invalid(
        l10n.t(
          "Can't write to {0}: the container's user can't keep the owner of a replaced file. Use a shell.",
          path,
        ),
      );
    default:
      return invalid(`${path}: ${maskCredentials(errors[0] ?? l10n.t('exit code {0}', exitCode))}`);
  }
}
