import type { V1Status } from '@kubernetes/client-node/dist/gen/models/V1Status.js';
import * as l10n from '@vscode/l10n';
import type { RawData } from 'ws';
import { UserError } from '../../base/errors.ts';
import { systemClock } from '../../base/timers.ts';
import { poll } from '../../base/waiting.ts';
import {
  ERROR,
  parseFrame,
  parseStatus,
  PROTOCOLS,
  RESIZE,
  STDERR,
  STDIN,
  STDOUT,
} from '../../kube/api/exec.ts';
import { podPath } from '../../kube/api/paths.ts';
import type { Client } from '../../kube/client.ts';
import type { PodSocket } from '../../kube/http/webSocket.ts';
import type { PodRef } from '../../state/objects/refs.ts';
import { readSamePod } from '../../state/session/stream.ts';
import { noShell } from './noShell.ts';

/** The command is a constant, so text from the cluster can never become part of it. */
const COMMAND = [
  '/bin/sh',
  '-c',
  'export TERM=xterm-256color; command -v bash >/dev/null 2>&1 && exec bash || exec sh',
];
const MAX_BUFFERED = 1 << 20;

/** containerd reports a missing shell in the status, and CRI-O and Docker as the only output. */
const MISSING_SHELL = /\/bin\/sh["'`][^\n]{0,80}(?:no such file|not found)/i;
const MAX_COMPLAINT_CHARS = 500;

const CTRL_C = '\x03';
/** How many characters of the output backlog to show after Ctrl-C. */
const MAX_BACKLOG_CHARS = 4_000;
/** After Ctrl-C, output counts as backlog until it pauses for `silence` ms, or for up to `most` ms. */
const ARRIVED = { silence: 200, most: 1_000 };

export interface ShellListener {
  /** Reading from the server pauses until the returned promise resolves. */
  onText(text: string): void | Promise<void>;
  /** Called once with the exit status or an error. Never called after `close()`. */
  onEnd(end: { readonly exitCode: number } | { readonly error: UserError }): void;
}

/** Opens bash, or else sh, in a container. Rejects if the pod was replaced or the container has ended. */
export async function openShell(
  client: Client,
  pod: PodRef,
  container: string | undefined,
  size: { readonly columns: number; readonly rows: number },
  listener: ShellListener,
  signal?: AbortSignal,
): Promise<Shell> {
  const live = await readSamePod(client, pod, signal);
  const { containerStatuses = [], initContainerStatuses = [] } = live.status ?? {};
  const { name, state } =
    [...containerStatuses, ...initContainerStatuses].find((status) => status.name === container) ?? {};
  if (name && (state?.terminated || state?.waiting?.reason === 'CrashLoopBackOff'))
    throw noShell(l10n.t("Container {0} isn't running.", name));
  const query = { container, stdin: true, stdout: true, stderr: false, tty: true, command: COMMAND };
  const socket = await client.connect(podPath(pod, 'exec'), query, PROTOCOLS, signal);
  const shell = new Shell(socket, listener);
  shell.resize(size.columns, size.rows);
  return shell;
}

interface Interrupted {
  readonly since: number;
  readonly timer: NodeJS.Timeout;
  /** The last characters of the output since Ctrl-C. */
  text: string;
}

export class Shell {
  readonly #socket: PodSocket;
  readonly #listener: ShellListener;
  readonly #decoder = new TextDecoder();
  #ended = false;
  #status: V1Status | undefined;
  /** The beginning of the output. */
  #head = '';
  /** The number of output chunks that the listener hasn't processed yet. */
  #pending = 0;
  /** When the listener last finished a chunk that had paused the socket. */
  #processedAt = -Infinity;
  #interrupted: Interrupted | undefined;

  constructor(socket: PodSocket, listener: ShellListener) {
    this.#socket = socket;
    this.#listener = listener;
    socket.on('message', (data) => this.#receive(data));
    socket.once('close', () => this.#end());
  }

  /** Resolves when more text can be written. */
  async write(text: string): Promise<void> {
    if (this.#ended) return;
    if (text.includes(CTRL_C)) this.#interrupt();
    this.#send(STDIN, text);
    const hasRoom = (): boolean => this.#ended || this.#socket.bufferedAmount <= MAX_BUFFERED;
    await poll(hasRoom, { clock: systemClock, interval: 20 });
  }

  resize(columns: number, rows: number): void {
    if (!this.#ended) this.#send(RESIZE, JSON.stringify({ Width: columns, Height: rows }));
  }

  close(): void {
    this.#ended = true;
    this.#socket.close();
    // The server might not respond to the closing handshake.
    setTimeout(() => this.#socket.terminate(), 2000).unref();
  }

  #send(channel: number, text: string): void {
    this.#socket.send(Buffer.concat([Buffer.of(channel), Buffer.from(text, 'utf8')]));
  }

  #receive(data: RawData): void {
    if (this.#ended) return;
    const { channel, payload } = parseFrame(data);
    if (channel === STDOUT || channel === STDERR) this.#emit(this.#decoder.decode(payload, { stream: true }));
    else if (channel === ERROR && payload.length > 0) this.#status = parseStatus(payload.toString('utf8'));
  }

  #emit(text: string): void {
    this.#head += text.slice(0, MAX_COMPLAINT_CHARS - this.#head.length);
    if (this.#interrupted) return this.#skip(this.#interrupted, text);
    const taken = text === '' ? undefined : this.#listener.onText(text);
    if (!taken) return;
    this.#pending++;
    this.#socket.pause();
    void taken.finally(() => {
      this.#processedAt = performance.now();
      if (--this.#pending === 0) this.#socket.resume();
    });
  }

  /** Skips the output from before Ctrl-C, like a local terminal. A listener can be megabytes behind. */
  #interrupt(): void {
    // Between two chunks, nothing is pending even if there is a backlog.
    const isBehind = this.#pending > 0 || performance.now() - this.#processedAt < ARRIVED.silence;
    if (!isBehind || this.#interrupted) return;
    const timer = setTimeout(() => this.#showRest(), ARRIVED.silence);
    this.#interrupted = { since: performance.now(), timer, text: '' };
    this.#socket.resume();
  }

  #skip(interrupted: Interrupted, text: string): void {
    interrupted.text = (interrupted.text + text).slice(-MAX_BACKLOG_CHARS);
    if (performance.now() - interrupted.since > ARRIVED.most) this.#showRest();
    else interrupted.timer.refresh();
  }

  #showRest(): void {
    if (!this.#interrupted) return;
    const { text, timer } = this.#interrupted;
    clearTimeout(timer);
    this.#interrupted = undefined;
    // Resume at the start of a line, because truncating the text may have split a control sequence.
    if (!this.#ended) this.#emit(text.length < MAX_BACKLOG_CHARS ? text : text.slice(text.indexOf('\n') + 1));
  }

  #end(): void {
    if (this.#ended) return;
    this.#showRest();
    this.#ended = true;
    this.#listener.onEnd(parseEnd(this.#status, this.#head));
  }
}

function parseEnd(status: V1Status | undefined, output: string): { exitCode: number } | { error: UserError } {
  if (status?.status === 'Success') return { exitCode: 0 };
  const [firstLine = ''] = output.trimStart().split('\n');
  if ([status?.message ?? '', firstLine].some((text) => MISSING_SHELL.test(text)))
    return { error: noShell(l10n.t('This container has no shell.')) };
  const exitCode = parseExitCode(status);
  if (exitCode !== undefined) return { exitCode };
  if (!status) {
    return {
      error: new UserError({ code: 'unreachable', message: l10n.t('Lost connection to the shell.') }),
    };
  }
  const message = status.message ?? '';
  return { error: new UserError({ code: 'server', message: l10n.t("Can't start a shell: {0}", message) }) };
}

function parseExitCode(status: V1Status | undefined): number | undefined {
  const cause = status?.details?.causes?.find((c) => c.reason === 'ExitCode')?.message;
  // Some kubelets mention the exit code only in the message.
  const code = cause ?? /\bexit (?:status|code) (\d+)$/.exec(status?.message ?? '')?.[1];
  return code !== undefined && /^\d+$/.test(code) ? Number(code) : undefined;
}
