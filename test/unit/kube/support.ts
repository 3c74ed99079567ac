import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import { createServer as createSecureServer } from 'node:https';
import type { AddressInfo, Socket } from 'node:net';
import type { SecureContextOptions } from 'node:tls';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Client } from '../../../src/kube/client.ts';
import type { ClusterEntry, ClusterIdentity, UserEntry } from '../../../src/kube/auth/types.ts';

export function targetFor(
  server: string,
  user: Partial<UserEntry> = {},
  cluster: Partial<ClusterEntry> = {},
): ClusterIdentity {
  return {
    context: { name: 'ctx', cluster: 'c', server, user: 'u', namespace: 'default', current: true },
    cluster: { name: 'c', server, insecure: false, disableCompression: false, ...cluster },
    user: { name: 'u', ...user },
  };
}

export function clientFor(
  server: string,
  user: Partial<UserEntry> = {},
  cluster: Partial<ClusterEntry> = {},
): Client {
  return new Client(targetFor(server, user, cluster), {
    env: { PATH: process.env['PATH'] },
    log: () => undefined,
  });
}

type Handler = (request: IncomingMessage, response: ServerResponse, url: URL) => void;

/**
 * A fake API server for behavior that a real one can't produce on demand. Passes every request to `handle`.
 * Without a certificate it uses plain HTTP, over which the client sends no credentials.
 */
export class FakeApiServer {
  readonly #server: Server;
  readonly #scheme: string;
  readonly #sockets = new Set<Socket>();
  readonly requests: string[] = [];
  handle: Handler = (_request, response) => response.writeHead(404).end();

  constructor(tls?: SecureContextOptions) {
    const answer = (request: IncomingMessage, response: ServerResponse): void => {
      this.requests.push(request.url ?? '');
      this.handle(request, response, new URL(request.url ?? '', 'http://fake'));
    };
    this.#scheme = tls ? 'https' : 'http';
    this.#server = tls ? createSecureServer(tls, answer) : createServer(answer);
    this.#server.on('connection', (socket) => {
      this.#sockets.add(socket);
      socket.on('close', () => this.#sockets.delete(socket));
    });
  }

  get url(): string {
    return `${this.#scheme}://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  get open(): number {
    return this.#sockets.size;
  }

  async start(): Promise<this> {
    await new Promise<void>((resolve) => this.#server.listen(0, '127.0.0.1', resolve));
    return this;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const socket of this.#sockets) socket.destroy();
    await new Promise((resolve) => this.#server.close(resolve));
  }
}

/** Creates a certificate authority, and a certificate for 127.0.0.1. */
export async function testCertificate(): Promise<{ ca: string; cert: string; key: string }> {
  // The certificate library takes longer to load than most test files take to run.
  const { createAuthority, issueCertificate } = await import('../../../dev/cluster/pki.ts');
  const folder = await mkdtemp(join(tmpdir(), 'kubesets-certificate-'));
  try {
    await createAuthority(folder);
    const files = await issueCertificate(folder, 'server', { name: 'server', addresses: ['127.0.0.1'] });
    const [ca = '', cert = '', key = ''] = await Promise.all(
      [join(folder, 'ca.crt'), files.cert, files.key].map((path) => readFile(path, 'utf8')),
    );
    return { ca, cert, key };
  } finally {
    await rm(folder, { recursive: true });
  }
}

export function answerStatus(response: ServerResponse, code: number, reason: string, message = reason): void {
  response.writeHead(code, { 'content-type': 'application/json' });
  response.end(JSON.stringify({ kind: 'Status', status: 'Failure', code, reason, message }));
}
