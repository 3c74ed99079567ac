import { subscribe } from 'node:diagnostics_channel';
import type { AddressInfo, Server, Socket } from 'node:net';

// Observes the TCP sockets of this thread from the moment of the import, so that tests find leaks without
// help from the code under test. Unlike `process.getActiveResourcesInfo()`, it knows the ports, and includes
// sockets that don't keep the process alive.

const listeners = new Set<Server>();
/** The open sockets that servers have accepted, with their local ports. */
const accepted = new Map<Socket, number | undefined>();
/**
 * The open sockets of clients, with their remote ports. The port is undefined until the socket has connected.
 */
const connections = new Map<Socket, number | undefined>();

subscribe('tracing:net.server.listen:asyncEnd', (message) => {
  const { server } = message as { server: Server };
  listeners.add(server);
  server.once('close', () => listeners.delete(server));
});

subscribe('net.server.socket', (message) => {
  const { socket } = message as { socket: Socket };
  accepted.set(socket, socket.localPort);
  socket.once('close', () => accepted.delete(socket));
});

subscribe('net.client.socket', (message) => {
  const { socket } = message as { socket: Socket };
  connections.set(socket, undefined);
  socket.once('connect', () => connections.set(socket, socket.remotePort));
  socket.once('close', () => connections.delete(socket));
});

/** Returns the number of addresses on which this thread listens with a port. */
export function listenersOn(port: number): number {
  const listening = [...listeners].filter((server) => server.listening);
  return listening.filter((server) => (server.address() as AddressInfo).port === port).length;
}

/** Returns the number of open connections that this thread has accepted on a port. */
export function acceptedOn(port: number): number {
  return [...accepted.values()].filter((localPort) => localPort === port).length;
}

/**
 * Returns the number of open connections from this thread to a server. Includes all that are still being
 * opened, because their port is unknown. Ignores the pool of `cluster.api`, which stays open.
 */
export function connectionsTo(url: string): number {
  const port = Number(new URL(url).port);
  const toServer = [...connections].filter(
    ([, remotePort]) => remotePort === port || remotePort === undefined,
  );
  return toServer.filter(([socket]) => !belongsToHttpAgent(socket)).length;
}

/** Returns the numbers of all open connections, including those that are being opened. */
export function allConnections(): { readonly incoming: number; readonly outgoing: number } {
  return { incoming: accepted.size, outgoing: connections.size };
}

/** An `http.Agent` waits for this event to reuse a socket. The extension uses no such agent. */
function belongsToHttpAgent(socket: Socket): boolean {
  return socket.listenerCount('free') > 0;
}
