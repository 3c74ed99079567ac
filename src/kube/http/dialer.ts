import { X509Certificate } from 'node:crypto';
import { request as httpRequest } from 'node:http';
import { request as httpsRequest } from 'node:https';
import { connect as netConnect, isIP, type Socket } from 'node:net';
import { unescape } from 'node:querystring';
import {
  checkServerIdentity,
  connect as tlsConnect,
  createSecureContext,
  DEFAULT_CIPHERS,
  getCACertificates,
  type ConnectionOptions,
  type SecureContext,
} from 'node:tls';
import * as l10n from '@vscode/l10n';
import { SocksClient } from 'socks';
import { UserError } from '../../base/errors.ts';
import { DisposableStore } from '../../base/disposable.ts';
import { onAbort } from '../../base/waiting.ts';
import type { PodSocket } from './webSocket.ts';

const CONNECT_TIMEOUT = 15_000;

/** The TLS options for a connection. Certificates and keys are PEM-encoded. */
export interface TlsMaterial {
  readonly ca?: string;
  readonly cert?: string;
  readonly key?: string;
  readonly insecure: boolean;
  readonly serverName?: string;
}

/** Shared by connections with the same TLS material, because parsing it takes as long as a handshake. */
interface Shared {
  readonly of: TlsMaterial;
  readonly secureContext: SecureContext;
  session?: Buffer;
}

/** Opens all sockets to an API server. Handles TLS, proxies and timeouts. */
export class Dialer {
  readonly #server: URL;
  readonly #proxy: URL | undefined;
  readonly #open = new Set<Socket>();
  #shared: Shared | undefined;
  #disposed = false;

  constructor(server: URL, proxy: URL | undefined) {
    this.#server = server;
    this.#proxy = proxy;
  }

  /**
   * Returns a connected socket that uses one of `protocols` (ALPN). Rejects with the system's error, a
   * UserError, or the signal's reason.
   */
  async dial(tls: TlsMaterial, signal?: AbortSignal, protocols = ['http/1.1']): Promise<Socket> {
    const controller = new AbortController();
    const timer = setTimeout(() => controller.abort(timedOut()), CONNECT_TIMEOUT);
    const subscription = onAbort(signal, (reason) => controller.abort(reason));
    try {
      const secure = this.#server.protocol === 'https:';
      // Reject invalid certificates before a tunnel is open.
      if (secure) this.#sharedBy(tls);
      const tunnel = this.#proxy ? await this.#viaProxy(this.#proxy, tls, controller.signal) : undefined;
      const socket = secure ? this.#encrypt(tls, tunnel, protocols) : (tunnel ?? netConnect(this.#address));
      this.#keep(socket);
      await ready(socket, secure ? 'secureConnect' : 'connect', controller.signal);
      socket.setNoDelay(true);
      // Detect a dead connection even when it is idle. After 8 s, the system sends up to 10 probes, one per
      // second.
      socket.setKeepAlive(true, 8_000);
      return socket;
    } finally {
      clearTimeout(timer);
      subscription.dispose();
    }
  }

  dispose(): void {
    this.#disposed = true;
    for (const socket of this.#open) socket.destroy();
  }

  #keep(socket: Socket): void {
    if (this.#disposed) socket.destroy();
    this.#open.add(socket);
    // Without a listener, an error could crash the thread. Code that uses the socket also receives the error.
    socket.on('error', () => undefined);
    socket.once('close', () => this.#open.delete(socket));
  }

  get #address(): { readonly host: string; readonly port: number } {
    return { host: hostOf(this.#server), port: portOf(this.#server) };
  }

  #sharedBy(tls: TlsMaterial): Shared {
    if (this.#shared?.of !== tls) this.#shared = { of: tls, secureContext: buildSecureContext(tls) };
    return this.#shared;
  }

  /** Returns the options that verify a host. As in kubectl, they apply to the API server and its proxy. */
  #trust(tls: TlsMaterial, host: string): ConnectionOptions {
    const name = tls.serverName ?? host;
    return {
      ...(isIP(name) ? {} : { servername: name }),
      // Like Go, don't fall back to the common name.
      checkServerIdentity: (_host, certificate) =>
        checkServerIdentity(name, { ...certificate, subject: { ...certificate.subject, CN: '' } }),
      rejectUnauthorized: !tls.insecure,
      secureContext: this.#sharedBy(tls).secureContext,
    };
  }

  #encrypt(tls: TlsMaterial, tunnel: Socket | undefined, protocols: string[]): Socket {
    const shared = this.#sharedBy(tls);
    const socket = tlsConnect({
      ...(tunnel ? { socket: tunnel } : this.#address),
      ...this.#trust(tls, this.#address.host),
      ALPNProtocols: protocols,
      session: shared.session,
    });
    socket.on('session', (next: Buffer) => (shared.session = next));
    tunnel?.on('error', (error) => socket.destroy(error));
    socket.once('close', () => tunnel?.destroy());
    return socket;
  }

  async #viaProxy(proxy: URL, tls: TlsMaterial, signal: AbortSignal): Promise<Socket> {
    return proxy.protocol.startsWith('socks') ? this.#viaSocks(proxy) : this.#viaConnect(proxy, tls, signal);
  }

  async #viaSocks(proxy: URL): Promise<Socket> {
    const { socket } = await SocksClient.createConnection({
      proxy: {
        host: hostOf(proxy),
        port: Number(proxy.port || 1080),
        type: 5,
        ...(proxy.username === '' ? {} : { userId: unescape(proxy.username) }),
        ...(proxy.password === '' ? {} : { password: unescape(proxy.password) }),
      },
      command: 'connect',
      destination: this.#address,
      timeout: CONNECT_TIMEOUT,
    }).catch((error: unknown) => {
      // Don't keep the error as the cause, because its options contain the password.
      throw proxyError(l10n.t('SOCKS proxy {0} failed: {1}.', proxy.host, (error as Error).message));
    });
    return socket;
  }

  async #viaConnect(proxy: URL, tls: TlsMaterial, signal: AbortSignal): Promise<Socket> {
    const target = `${this.#server.hostname}:${portOf(this.#server)}`;
    const credentials = `${unescape(proxy.username)}:${unescape(proxy.password)}`;
    const send = proxy.protocol === 'https:' ? httpsRequest : httpRequest;
    return new Promise((resolve, reject) => {
      const request = send({
        host: hostOf(proxy),
        port: portOf(proxy),
        method: 'CONNECT',
        path: target,
        agent: false,
        ...(proxy.protocol === 'https:' ? this.#trust(tls, hostOf(proxy)) : {}),
        signal,
        headers: {
          host: target,
          ...(credentials === ':'
            ? {}
            : { 'proxy-authorization': `Basic ${Buffer.from(credentials).toString('base64')}` }),
        },
      });
      request.once('connect', (response, socket: Socket, head: Buffer) => {
        if (response.statusCode === 200) {
          if (head.length > 0) socket.unshift(head);
          resolve(socket);
          return;
        }
        socket.destroy();
        reject(rejectedByProxy(proxy, response.statusCode ?? 0));
      });
      request.once('error', reject);
      request.end();
    });
  }
}

/**
 * Trusts what Go's crypto/x509 trusts: each certificate in `ca`, even if it isn't a root, or else the roots
 * of the system.
 * @throws UserError (`bad-kubeconfig`, `credentials`) for invalid certificates or keys
 */
function buildSecureContext({ ca, cert, key, insecure }: TlsMaterial): SecureContext {
  const roots = (): string[] =>
    insecure ? [] : [...getCACertificates('default'), ...getCACertificates('system')];
  const trust = ca ? { ca: certificatesIn(ca), allowPartialTrustChain: true } : { ca: roots() };
  // Like Go, accept 1024-bit RSA keys. Electron's BoringSSL already does, and has no security levels.
  const level = process.versions['electron'] ? {} : { ciphers: `${DEFAULT_CIPHERS}:@SECLEVEL=1` };
  try {
    return createSecureContext({ ...trust, ...level, cert, key });
  } catch (error) {
    if (cert === undefined) throw error;
    throw new UserError(
      {
        code: 'credentials',
        message: l10n.t('Invalid client certificate or key: {0}.', (error as Error).message),
        remedy: l10n.t('Correct the kubeconfig, or sign in to the cluster again.'),
      },
      { cause: error },
    );
  }
}

/** Returns the valid certificates in a PEM file. Node would ignore everything after the first invalid one. */
function certificatesIn(pem: string): string[] {
  const blocks = pem.match(/-----BEGIN CERTIFICATE-----[^-]*-----END CERTIFICATE-----/g) ?? [];
  const valid = blocks.flatMap((block) => {
    try {
      return [new X509Certificate(block).toString()];
    } catch {
      return []; // Go skips it, too.
    }
  });
  if (valid.length > 0) return valid;
  throw new UserError({
    code: 'bad-kubeconfig',
    message: l10n.t('The certificate authority contains no valid certificate.'),
    remedy: l10n.t('Check `certificate-authority-data` in the kubeconfig. It must be a PEM file in base64.'),
  });
}

function ready(socket: Socket, event: 'connect' | 'secureConnect', signal: AbortSignal): Promise<void> {
  // A proxy's tunnel is already connected.
  if (event === 'connect' && !socket.connecting && !socket.destroyed) return Promise.resolve();
  return new Promise((resolve, reject) => {
    const subscriptions = new DisposableStore();
    const settle = (error?: Error): void => {
      subscriptions.dispose();
      socket.removeListener('error', settle);
      socket.removeListener('close', onClose);
      socket.removeListener(event, onReady);
      if (error === undefined) return resolve();
      socket.once('error', () => undefined); // The promise reports the error.
      socket.destroy();
      reject(error);
    };
    const onReady = (): void => settle();
    const onClose = (): void => settle(Object.assign(new Error('Closed'), { code: 'ECONNRESET' }));
    socket.once('error', settle);
    socket.once('close', onClose);
    socket.once(event, onReady);
    subscriptions.add(onAbort(signal, settle));
  });
}

const hostOf = (url: URL): string => url.hostname.replace(/^\[|\]$/g, '');
const portOf = (url: URL): number => Number(url.port || (url.protocol === 'https:' ? 443 : 80));
const timedOut = (): Error => Object.assign(new Error('Connecting took too long'), { code: 'ETIMEDOUT' });

function rejectedByProxy(proxy: URL, status: number): UserError {
  return proxyError(
    status === 407
      ? l10n.t('Proxy {0} requires authentication (407).', proxy.host)
      : l10n.t('Proxy {0} rejected the connection to the API server ({1}).', proxy.host, status),
  );
}

function proxyError(message: string): UserError {
  return new UserError({
    code: 'unreachable',
    message,
    remedy: l10n.t('Check `proxy-url` in the kubeconfig, or HTTPS_PROXY and NO_PROXY.'),
  });
}

/** The interval (ms) between checks of a connection. */
const INTERVAL = 4_000;
/** How many checks in a row may find no new data. A dead connection is detected within 16 s. */
const MAX_QUIET = 2;

/** The interval (ms) between HTTP/2 pings. A healthy connection is never quiet for longer than this. */
export const PING_INTERVAL = 4_000;

/**
 * Destroys a connection that has gone silent because the network is down.
 * If neither side sends pings, `isAlive` decides whether to keep it.
 * Counts checks rather than elapsed time, so the connection gets a chance to receive data after the computer
 * wakes from sleep.
 */
export function destroyWhenSilent(
  socket: Socket,
  isAlive?: () => Promise<boolean>,
  interval = INTERVAL,
): void {
  let received = socket.bytesRead;
  let quiet = 0;
  const timer = setInterval(() => {
    if (socket.bytesRead !== received) {
      received = socket.bytesRead;
      quiet = 0;
    } else if (++quiet > MAX_QUIET) {
      socket.destroy(Object.assign(new Error('The connection is silent'), { code: 'ETIMEDOUT' }));
    } else {
      void isAlive?.().then((alive) => {
        if (alive) quiet = 0;
      });
    }
  }, interval);
  timer.unref();
  socket.once('close', () => clearInterval(timer));
}

/** How many bytes the API server and the kubelet can buffer when a pod isn't reading. */
const SMALL = 256 << 10;

/**
 * Pings a WebSocket, and destroys its connection when the network is down.
 * Missing pongs don't prove an outage, because pongs also stop while either side isn't reading. A paused
 * WebSocket therefore stays open. If a lot of data is on its way to the pod, the connection stays open as
 * long as `isReachable` returns true. Omit `isReachable` if the client never sends much data.
 */
export function destroyWhenDead(
  ws: PodSocket,
  socket: Socket,
  isReachable?: () => Promise<boolean>,
  interval = PING_INTERVAL,
): void {
  let written = socket.bytesWritten;
  ws.on('message', () => (written = socket.bytesWritten));
  const pings = setInterval(() => ws.ping(), interval);
  pings.unref();
  ws.once('close', () => clearInterval(pings));
  const isAlive = async (): Promise<boolean> => {
    if (ws.isPaused) return true;
    return isReachable !== undefined && socket.bytesWritten - written > SMALL && isReachable();
  };
  destroyWhenSilent(socket, isAlive, interval);
}
