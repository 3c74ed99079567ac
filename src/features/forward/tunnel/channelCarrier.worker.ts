import type { RawData, WebSocket } from 'ws';
import * as l10n from '@vscode/l10n';
import { KEEP, RESUME, type Carrier, type CarrierEvents } from './carrier.worker.ts';
import { ChannelHead } from './channels.worker.ts';

const DATA = 0;
const ERROR = 1;
const OPEN = 1; // WebSocket.OPEN and WebSocket.CLOSED, without loading the library here
const CLOSED = 3;
/** The WebSocket close codes that mean the pod closed the connection: "normal closure" and "no status". */
const ORDERLY = [1000, 1005];

/**
 * Uses a `v4.channel.k8s.io` WebSocket for a single connection.
 * Every API server supports this protocol, but the protocol can't relay a client's FIN.
 * The WebSocket must be paused and have no listeners. Each of the two channels starts with the port number.
 */
export class ChannelCarrier implements Carrier {
  readonly #ws: WebSocket;
  readonly #heads: readonly [ChannelHead, ChannelHead];
  #events: CarrierEvents | undefined;
  #broke: string | undefined;

  constructor(ws: WebSocket, port: number) {
    this.#ws = ws;
    this.#heads = [new ChannelHead(port), new ChannelHead(port)];
    ws.on('error', this.#onError);
  }

  start(events: CarrierEvents): void {
    this.#events = events;
    const ws = this.#ws;
    ws.on('message', this.#onMessage).on('close', this.#onClose);
    if (ws.readyState === CLOSED) this.#onClose(1006);
    ws.resume();
  }

  write(bytes: Buffer): boolean {
    const frame = Buffer.allocUnsafe(bytes.length + 1);
    frame[0] = DATA;
    frame.set(bytes, 1);
    this.#ws.send(frame, this.#onSent);
    return this.#ws.bufferedAmount <= KEEP;
  }

  get hasRoom(): boolean {
    return this.#ws.bufferedAmount <= RESUME;
  }

  finish(): boolean {
    return false;
  }

  pause(): void {
    this.#ws.pause();
  }

  resume(): void {
    this.#ws.resume();
  }

  get isPaused(): boolean {
    return this.#ws.isPaused;
  }

  close(): void {
    this.#ws.resume(); // a paused WebSocket would never report its close
    if (this.#ws.readyState === OPEN) this.#ws.close(1000);
  }

  terminate(): void {
    this.#ws.resume();
    this.#ws.terminate();
  }

  readonly #onSent = (): void => {
    if (this.hasRoom) this.#events?.room();
  };

  readonly #onMessage = (raw: RawData): void => {
    const frame = raw as Buffer; // a Buffer, because binaryType is nodebuffer
    const channel = frame[0];
    if (channel !== DATA && channel !== ERROR) return;
    const payload = this.#heads[channel].skip(frame.subarray(1));
    if (payload === undefined) {
      this.#broke = l10n.t('Invalid response from the API server');
      this.terminate();
    } else if (payload.length > 0) {
      if (channel === ERROR) this.#events?.errorText(payload.toString('utf8'));
      else this.#events?.data(payload);
    }
  };

  readonly #onError = (error: Error): void => {
    this.#broke ??= error.message;
  };

  readonly #onClose = (code: number): void => {
    this.#ws.off('message', this.#onMessage).off('close', this.#onClose);
    const events = this.#events;
    this.#events = undefined;
    if (this.#broke !== undefined) events?.closed('lost', this.#broke);
    else if (ORDERLY.includes(code)) events?.closed('ended');
    else events?.closed('lost', l10n.t('Lost connection to the API server'));
  };
}
