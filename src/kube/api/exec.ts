import { Readable } from 'node:stream';
import type { V1Status } from '@kubernetes/client-node/dist/gen/models/V1Status.js';
import type { RawData } from 'ws';
import { onAbort } from '../../base/waiting.ts';
import type { Client } from '../client.ts';
import { podPath } from './paths.ts';

// Channels of the remote command protocol: k8s.io/kubernetes/…/remotecommand, versions 4 and 5.
export const STDIN = 0;
export const STDOUT = 1;
export const STDERR = 2;
export const ERROR = 3;
export const RESIZE = 4;
export const PROTOCOLS = ['v5.channel.k8s.io', 'v4.channel.k8s.io'];

/** Further error messages of a program are dropped. */
export const MAX_ERROR_CHARS = 65_536;
/** The connection pauses while this many frames are unread. A frame has up to 32 KB. */
const MAX_UNREAD_FRAMES = 64;

export interface ExecTarget {
  readonly pod: { readonly namespace: string; readonly name: string };
  readonly container: string;
}

/** A program that runs in a container. */
export interface Program {
  /** Standard output. It also ends without an error if the connection is lost. */
  readonly output: AsyncIterable<Buffer>;
  /** Resolves when the connection has closed. `status` is undefined if it closed before the program ended. */
  readonly ended: Promise<{ readonly status: V1Status | undefined; readonly errors: string }>;
  /** Writes to standard input. Resolves when the data was sent or dropped. */
  write(data: Uint8Array): Promise<void>;
  /** Closes the connection. Kubernetes doesn't stop the program, but closes its input. */
  disconnect(): void;
}

/** Starts a program without a shell or a terminal. Disconnects when the signal aborts. */
export async function startProgram(
  client: Client,
  { pod, container }: ExecTarget,
  command: readonly string[],
  { stdin = false, signal }: { readonly stdin?: boolean; readonly signal: AbortSignal },
): Promise<Program> {
  const query = { container, stdin, stdout: true, stderr: true, command };
  const socket = await client.connect(podPath(pod, 'exec'), query, PROTOCOLS, signal);
  const output = new Readable({
    objectMode: true,
    highWaterMark: MAX_UNREAD_FRAMES,
    read: () => socket.resume(),
  });
  let errors = '';
  let status = '';
  socket.on('message', (data) => {
    const { channel, payload } = parseFrame(data);
    if (channel === STDOUT && !output.push(payload)) socket.pause();
    if (channel === STDERR) errors = (errors + payload.toString()).slice(0, MAX_ERROR_CHARS);
    if (channel === ERROR) status = (status + payload.toString()).slice(0, MAX_ERROR_CHARS);
  });
  const closed = new Promise((resolve) => socket.once('close', resolve));
  const subscription = onAbort(signal, () => socket.terminate());
  return {
    output,
    ended: closed.then(() => {
      subscription.dispose();
      output.push(null);
      return { status: status === '' ? undefined : parseStatus(status), errors };
    }),
    write: (data) =>
      new Promise((resolve) => socket.send(Buffer.concat([Buffer.of(STDIN), data]), () => resolve())),
    disconnect: () => socket.terminate(),
  };
}

const MAX_OUTPUT_CHARS = 8_192;
/** Programs hang if a network file system doesn't respond. */
const TIMEOUT = 15_000;

/** Runs a brief program, and returns the start of its output. After a timeout, `status` is undefined. */
export async function runProgram(
  client: Client,
  target: ExecTarget,
  command: readonly string[],
  signal: AbortSignal,
): Promise<Awaited<Program['ended']> & { readonly output: string }> {
  const program = await startProgram(client, target, command, { signal });
  const timer = client.clock.after(TIMEOUT, () => program.disconnect());
  let output = '';
  for await (const chunk of program.output) output = (output + chunk.toString()).slice(0, MAX_OUTPUT_CHARS);
  timer.dispose();
  signal.throwIfAborted();
  return { ...(await program.ended), output };
}

export function parseFrame(data: RawData): {
  readonly channel: number | undefined;
  readonly payload: Buffer;
} {
  const frame = Array.isArray(data) ? Buffer.concat(data) : (data as Buffer);
  return { channel: frame[0], payload: frame.subarray(1) };
}

export function parseStatus(text: string): V1Status {
  try {
    return JSON.parse(text) as V1Status;
  } catch {
    return { status: 'Failure', message: text }; // Older servers send plain text.
  }
}
