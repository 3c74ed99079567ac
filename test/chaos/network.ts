import { once } from 'node:events';
import { connect, createServer, type Server, type Socket } from 'node:net';
import { freePorts } from '../../dev/cluster/processes.ts';
import { setTimeout as sleep } from 'node:timers/promises';

export const BUFFER = 256 << 10;

/** `down` is from the API server to the worker. */
type Direction = 'up' | 'down';
type Links = 'existing' | 'new' | 'all';

interface Link {
  readonly client: Socket;
  readonly server: Socket;
  /** Directions that are blocked until {@link FaultyNetwork.release}. */
  readonly held: Set<Direction>;
  /** True if the connection is permanently dead but both sides consider it open. */
  lost: boolean;
  /**
   * The number of bytes that the worker can still receive. Then the connection ends, even in the middle of a
   * message.
   */
  left: number;
}

/** A TCP proxy in front of the API server that simulates network faults. */
export class FaultyNetwork implements AsyncDisposable {
  readonly #target: number;
  readonly #server: Server;
  readonly #links = new Set<Link>();
  readonly #heldForNew = new Set<Direction>();
  /** For each direction, resolves when all waiting packets have passed the bottleneck. */
  readonly #queues = { up: Promise.resolve(), down: Promise.resolve() };
  #port = 0;
  #losesNew = false;
  #release = Promise.withResolvers<void>();

  /** The latency in each direction, in ms. */
  latency = 0;
  /** The bandwidth limit for each direction, in bytes per second. All connections share it. */
  rate = Infinity;
  /** How many bytes of one connection can be on their way in each direction. */
  buffer = BUFFER;
  /** The number of connections that were opened, and of bytes that the worker has received. */
  connections = 0;
  receivedBytes = 0;
  /** The time at which the worker received the last byte (performance.now()). */
  receivedAt = performance.now();

  constructor(target: number) {
    this.#target = target;
    // Continue to send the response after the worker has closed its side.
    this.#server = createServer({ allowHalfOpen: true }, (client) => this.#accept(client));
  }

  get port(): number {
    return this.#port;
  }

  /** Accepts connections, always on the same port. */
  async listen(): Promise<void> {
    if (this.#server.listening) return;
    // Reserved, so that no other test takes the port while connections are refused.
    if (this.#port === 0) [this.#port = 0] = await freePorts(1);
    await once(this.#server.listen(this.#port, '127.0.0.1'), 'listening');
  }

  /** Refuses new connections until {@link listen}. Existing connections stay open. */
  refuse(): void {
    this.#server.close();
  }

  /** Blocks these directions, like packet loss. Delivers the data after {@link release}. */
  hold(links: Links, directions: readonly Direction[]): void {
    for (const direction of directions) {
      if (links !== 'new') for (const link of this.#links) link.held.add(direction);
      if (links !== 'existing') this.#heldForNew.add(direction);
    }
  }

  release(): void {
    this.#heldForNew.clear();
    this.#losesNew = false;
    for (const link of this.#links) link.held.clear();
    this.#release.resolve();
    this.#release = Promise.withResolvers<void>();
  }

  /**
   * Silently drops all data while both sides still consider the connection open. If `links` includes new
   * connections, it affects those opened from now until {@link release}.
   */
  lose(links: Links, share = 1): void {
    if (links !== 'existing') this.#losesNew = true;
    if (links !== 'new') for (const link of this.#some(share)) this.#lose(link);
  }

  reset(share = 1): void {
    for (const { client, server } of this.#some(share)) {
      client.resetAndDestroy();
      server.resetAndDestroy();
    }
  }

  /** Closes existing connections cleanly after this many more bytes, even in the middle of a message. */
  truncate(bytes: number, share = 1): void {
    for (const link of this.#some(share)) link.left = bytes;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.reset();
    if (this.#server.listening) await new Promise((resolve) => this.#server.close(resolve));
  }

  #some(share: number): readonly Link[] {
    const links = [...this.#links];
    return links.filter((_, i) => Math.floor((i + 1) * share) > Math.floor(i * share));
  }

  #accept(client: Socket): void {
    const server = connect({ port: this.#target, host: '127.0.0.1', allowHalfOpen: true });
    const link: Link = { client, server, held: new Set(this.#heldForNew), lost: false, left: Infinity };
    this.#links.add(link);
    this.connections++;
    for (const socket of [client, server]) {
      socket.setNoDelay(true);
      socket.on('error', () => undefined); // a `close` event follows
    }
    client.once('close', () => {
      this.#links.delete(link);
      server.destroy();
    });
    server.once('close', () => {
      if (!link.lost && !client.destroyed) client.resetAndDestroy();
    });
    if (this.#losesNew) this.#lose(link);
    void this.#carry(link, 'up', client, server);
    void this.#carry(link, 'down', server, client);
  }

  #lose(link: Link): void {
    link.lost = true;
    link.server.destroy();
  }

  async #carry(link: Link, direction: Direction, from: Socket, to: Socket): Promise<void> {
    const underway: { readonly size: number; readonly arrival: Promise<void> }[] = [];
    let last = Promise.resolve();
    let size = 0;
    try {
      // The TCP handshake takes a round trip.
      if (direction === 'up' && this.latency > 0) await sleep(2 * this.latency);
      for await (const chunk of from.iterator({ destroyOnReturn: false }) as AsyncIterable<Buffer>) {
        for (const packet of this.#packets(chunk)) {
          last = Promise.all([last, this.#travel(direction, packet.length)]).then(async () => {
            while (link.held.has(direction)) await this.#release.promise;
            await this.#deliver(link, direction, packet, to);
          });
          last.catch(() => undefined); // It is awaited later.
          underway.push({ size: packet.length, arrival: last });
          size += packet.length;
          while (size > this.buffer) {
            const oldest = underway.shift();
            await oldest?.arrival;
            size -= oldest?.size ?? 0;
          }
        }
      }
      await last;
      while (link.held.has(direction)) await this.#release.promise;
      if (!link.lost) to.end();
    } catch {
      // One side broke the connection, and `close` notifies the other.
    }
    from.destroy();
  }

  /** Splits data into parts that take up to 50 ms at the current rate. */
  *#packets(chunk: Buffer): Generator<Buffer> {
    for (let rest = chunk; rest.length > 0;) {
      const size = Math.min(rest.length, Math.ceil(this.rate / 20));
      yield rest.subarray(0, size);
      rest = rest.subarray(size);
    }
  }

  /** Waits while a packet queues behind those of all connections, and crosses the network. */
  async #travel(direction: Direction, size: number): Promise<void> {
    this.#queues[direction] = this.#queues[direction].then(async () => {
      if (this.rate < Infinity) await sleep((1000 * size) / this.rate);
    });
    await this.#queues[direction];
    if (this.latency > 0) await sleep(this.latency);
  }

  async #deliver(link: Link, direction: Direction, bytes: Buffer, to: Socket): Promise<void> {
    if (link.lost) return;
    if (direction === 'down') {
      this.receivedAt = performance.now();
      this.receivedBytes += bytes.length;
      if (bytes.length >= link.left) {
        link.lost = true;
        to.end(bytes.subarray(0, link.left));
        link.server.destroy();
        return;
      }
      link.left -= bytes.length;
    }
    if (!to.write(bytes)) await once(to, 'drain');
  }
}
