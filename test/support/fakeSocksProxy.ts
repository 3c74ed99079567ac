import { once } from 'node:events';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';

export interface FakeSocksProxy extends AsyncDisposable {
  readonly url: string;
  /** The port of each tunnel. */
  readonly ports: readonly number[];
}

/**
 * Starts a SOCKS5 proxy (RFC 1928) that supports only CONNECT, and connects to the requested port of
 * 127.0.0.1, whatever the host is.
 */
export async function fakeSocksProxy(): Promise<FakeSocksProxy> {
  const ports: number[] = [];
  const open = new Set<Socket>();
  const server = createServer((socket) => {
    open.add(socket.on('error', () => socket.destroy()));
    socket.once('data', () => {
      socket.write(Buffer.of(5, 0));
      socket.once('data', (request) => {
        const port = request.readUInt16BE(request.length - 2);
        ports.push(port);
        const up = connect(port, '127.0.0.1', () => {
          socket.write(Buffer.of(5, 0, 0, 1, 127, 0, 0, 1, 0, 0));
          up.pipe(socket).pipe(up);
        });
        open.add(up.on('error', () => socket.destroy()));
      });
    });
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  return {
    url: `socks5://127.0.0.1:${(server.address() as AddressInfo).port}`,
    ports,
    async [Symbol.asyncDispose]() {
      for (const socket of open) socket.destroy();
      await server[Symbol.asyncDispose]();
    },
  };
}
