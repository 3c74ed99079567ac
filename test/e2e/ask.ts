import { connect } from 'node:net';

/**
 * Sends a line to a local port and returns the response. Returns undefined if the connection fails or closes
 * without a response.
 */
export function ask(port: number, line: string): Promise<string | undefined> {
  return new Promise((resolve) => {
    const socket = connect(port, '127.0.0.1', () => socket.write(line));
    socket.on('error', () => undefined); // a `close` event follows
    socket.once('close', () => resolve(undefined));
    socket.once('data', (data) => {
      resolve(data.toString());
      socket.destroy();
    });
  });
}
