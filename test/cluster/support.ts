import { readFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { connect, type AddressInfo, type Socket } from 'node:net';
import type { Cluster } from '../../dev/cluster/cluster.ts';
import { Client } from '../../src/kube/client.ts';
import { loadKubeconfig } from '../../src/kube/auth/kubeconfig.ts';
import type { ClusterEntry, ClusterIdentity, UserEntry } from '../../src/kube/auth/types.ts';

export async function targetOf(kubeconfig: string): Promise<ClusterIdentity> {
  return (await loadKubeconfig([kubeconfig], { readFile: (p) => readFile(p, 'utf8') })).target();
}

/** Returns a client for this kubeconfig, optionally with another user or cluster entry. */
export async function clientOf(
  kubeconfig: string,
  user?: Partial<UserEntry>,
  cluster?: Partial<ClusterEntry>,
): Promise<Client> {
  const target = await targetOf(kubeconfig);
  return new Client(
    {
      ...target,
      user: user ? { name: 'test', ...user } : target.user,
      cluster: { ...target.cluster, ...cluster },
    },
    { env: { PATH: process.env['PATH'] }, log: () => undefined },
  );
}

/** Returns a StatefulSet with a headless Service, as YAML. */
export function statefulSet(name: string, replicas: number, more = ''): string {
  return `apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: ${name}
spec:
  serviceName: ${name}
  replicas: ${replicas}
  selector: {matchLabels: {app: ${name}}}
  template:
    metadata: {labels: {app: ${name}}}
    spec:
      terminationGracePeriodSeconds: 0
      containers:
        - {name: main, image: main}
${more}`;
}

export const claimTemplate = `  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}
`;

/** A local CONNECT proxy that records tunnels and can break them. */
export class TestProxy implements AsyncDisposable {
  readonly #server = createServer();
  readonly #sockets = new Set<Socket>();
  /** One entry per tunnel, in the form `<target> <Proxy-Authorization header>`. */
  readonly tunnels: string[] = [];

  async start(): Promise<this> {
    this.#server.on('connect', (request, socket: Socket) => {
      this.tunnels.push(`${request.url} ${request.headers['proxy-authorization'] ?? ''}`.trim());
      const [host = '', port] = (request.url ?? '').split(':');
      const up = connect(Number(port), host, () => {
        socket.write('HTTP/1.1 200 OK\r\n\r\n');
        up.pipe(socket).pipe(up);
      });
      for (const s of [up, socket]) {
        this.#sockets.add(s);
        s.on('error', () => undefined);
        s.on('close', () => this.#sockets.delete(s));
      }
    });
    await new Promise<void>((resolve) => this.#server.listen(0, '127.0.0.1', resolve));
    return this;
  }

  url(credentials = ''): string {
    return `http://${credentials}127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  cut(): void {
    for (const socket of this.#sockets) socket.resetAndDestroy();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.cut();
    await new Promise((resolve) => this.#server.close(resolve));
  }
}

/** Returns the API server's minor version, such as 34. */
export async function minorVersionOf({ api }: Cluster): Promise<number> {
  return parseInt((await api.get<{ minor: string }>('/version')).minor);
}
