import * as l10n from '@vscode/l10n';
import type { Disposable } from '../../../base/disposable.ts';
import { UserError } from '../../../base/errors.ts';
import type { Clock } from '../../../base/timers.ts';
import type { Carrier, CarrierEvents } from './carrier.worker.ts';

/** How long (ms) to wait for the kubelet's error message after the data has ended. Usually, both arrive together. */
const ERROR_DELAY = 500;

/** The tunnel that carries the streams. */
export interface PairHost {
  readonly clock: Clock;
  /** Sends bytes through the tunnel. Returns false if the send buffer is full. */
  send(bytes: Buffer): boolean;
  hasRoom(): boolean;
  fin(): void;
  pause(): void;
  resume(): void;
  isPaused(): boolean;
  terminate(): void;
  /** Prevents further connections in this tunnel. */
  taint(): void;
  /** Ends the connection. If `clean` is false, one side is still open, so the stream must be reset. */
  release(clean: boolean): void;
}

/** One connection in a tunnel. It consists of a data stream and a stream for the kubelet's error messages. */
export class StreamPair implements Carrier {
  /** Settles when the kubelet has accepted or rejected the data stream. */
  readonly opened: Promise<void>;
  readonly #streams: { readonly error: number; readonly data: number };
  readonly #host: PairHost;
  readonly #accepted = Promise.withResolvers<void>();
  #replied = false;
  #finSent = false;
  #finSeen = false;
  #errorEnded = false;
  #errorTimer: Disposable | undefined;
  #over = false;
  #events: CarrierEvents | undefined;
  /** Events that arrived before `start`. */
  #early: ((events: CarrierEvents) => void)[] | undefined = [];

  constructor(streams: { readonly error: number; readonly data: number }, host: PairHost) {
    this.#streams = streams;
    this.#host = host;
    this.opened = this.#accepted.promise;
  }

  start(events: CarrierEvents): void {
    this.#events = events;
    const early = this.#early ?? [];
    this.#early = undefined;
    if (!this.#over) this.#host.resume();
    for (const emit of early) emit(events);
  }

  write(bytes: Buffer): boolean {
    return this.#over || this.#host.send(bytes);
  }

  get hasRoom(): boolean {
    return this.#over || this.#host.hasRoom();
  }

  finish(): boolean {
    if (!this.#over && !this.#finSent) this.#host.fin();
    this.#finSent = true;
    return true;
  }

  pause(): void {
    if (!this.#over) this.#host.pause();
  }

  resume(): void {
    if (!this.#over) this.#host.resume();
  }

  get isPaused(): boolean {
    return !this.#over && this.#host.isPaused();
  }

  close(): void {
    this.#end('ended');
  }

  terminate(): void {
    if (this.#over) return;
    this.#end('ended');
    this.#host.terminate();
  }

  onReply(stream: number): void {
    if (stream !== this.#streams.data || this.#replied) return;
    this.#replied = true;
    this.#accepted.resolve();
  }

  onData(stream: number, bytes: Buffer): void {
    if (this.#over) return;
    if (stream === this.#streams.data) this.#emit((events) => events.data(bytes));
    else if (stream === this.#streams.error) {
      // The kubelet's information about the pod may be outdated, for example after its sandbox was restarted.
      this.#host.taint();
      this.#emit((events) => events.errorText(bytes.toString('utf8')));
    }
  }

  onFin(stream: number): void {
    if (this.#over) return;
    if (stream === this.#streams.error) this.#errorEnded = true;
    else if (stream === this.#streams.data) this.#finSeen = true;
    if (!this.#finSeen) return;
    if (this.#errorEnded) return this.#end('ended');
    // After closing the data stream, the runtime may still report an error or read from the client.
    this.#errorTimer ??= this.#host.clock.after(ERROR_DELAY, () => this.#emit((events) => events.fin()));
  }

  onReset(stream: number): void {
    if (stream === this.#streams.error) return this.onFin(stream);
    if (stream !== this.#streams.data) return;
    const message = l10n.t('Connection closed by the kubelet');
    if (!this.#replied) this.#accepted.reject(new UserError({ code: 'server', message }));
    this.#finSeen = this.#finSent = true; // a reset ends both directions
    this.#end('lost', message);
  }

  onLost(error: UserError): void {
    this.#host.taint();
    if (!this.#replied) this.#accepted.reject(error);
    this.#end('lost', error.message);
  }

  onRoom(): void {
    this.#events?.room();
  }

  #emit(emit: (events: CarrierEvents) => void): void {
    if (!this.#early) return emit(this.#events as CarrierEvents);
    // This list stays short, because the first event pauses the tunnel.
    this.#early.push(emit);
    if (!this.#over) this.#host.pause();
  }

  #end(how: 'ended' | 'lost', message?: string): void {
    if (this.#over) return;
    this.#over = true;
    this.#errorTimer?.dispose();
    this.#host.release(this.#finSent && this.#finSeen);
    this.#emit((events) => events.closed(how, message));
  }
}
