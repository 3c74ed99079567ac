import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { createServer } from 'node:https';
import { join } from 'node:path';
import { type Duplex, pipeline } from 'node:stream';
import { connect } from 'node:tls';
import { memo } from '../../../src/base/memo.ts';
import type { Api } from '../api.ts';
import { followObjects } from '../followObjects.ts';
import { listensAnnotation } from '../kwok.ts';
import { ContainerLog } from './containerLog.ts';
import { type Pod, podPath } from './pod.ts';

const remedy = 'For real containers, run npm start -- --real-node.';

interface Options {
  readonly api: Api;
  readonly pki: string;
  readonly port: number;
  /** The port of KWOK's server, which carries the port forwards to real servers. */
  readonly kwokPort: number;
  /** Returns the log of a container that has a real server. */
  readonly realLogOf: (podUid: string, container: string) => ContainerLog | undefined;
}

/** Answers the API server's requests for the logs, shells and ports of simulated pods. */
export async function serveKubelet({ api, pki, port, kwokPort, realLogOf }: Options): Promise<void> {
  const files = ['ca.crt', 'server.crt', 'server.key'];
  const [ca, cert, key] = await Promise.all(files.map((file) => readFile(join(pki, file))));

  /** The log that a pod's simulated containers share, by the pod's UID. */
  const notices = new Map<string, ContainerLog>();
  void followObjects<Pod>(api, '/api/v1/pods', ({ metadata: { uid } }, isDeleted) => {
    if (!isDeleted) return;
    notices.get(uid)?.end();
    notices.delete(uid);
  });

  /** Parses a path such as `/containerLogs/<namespace>/<pod>/<container>`. */
  const targetOf = async ({ url = '' }: IncomingMessage) => {
    const { pathname, searchParams: query } = new URL(url, 'https://kubelet');
    const [, action, namespace, name, container = ''] = pathname.split('/');
    const pod = namespace && name ? await api.find<Pod>(podPath({ namespace, name })) : undefined;
    return { action, pod, container, query };
  };

  const respond = async (request: IncomingMessage, response: ServerResponse): Promise<void> => {
    const { action, pod, container, query } = await targetOf(request);
    if (action !== 'containerLogs' || !pod) return void response.writeHead(404).end();
    const problem = whyNoLog(pod, container, query.get('previous') === 'true');
    if (problem !== undefined) return void response.writeHead(400).end(problem);
    response.writeHead(200, { 'content-type': 'text/plain' }).flushHeaders();
    const { uid } = pod.metadata;
    (realLogOf(uid, container) ?? memo(notices, uid, () => notice(pod))).send(query, response);
  };

  const upgrade = async (request: IncomingMessage, socket: Duplex): Promise<void> => {
    const { action, pod } = await targetOf(request);
    if (action !== 'portForward') return refuse(socket, 'This pod is simulated: it has no shell or files.');
    // The row of a forward shows only the first two words.
    if (!pod?.metadata.annotations?.[listensAnnotation])
      return refuse(socket, 'Simulated pod: it has no open ports.');
    const kwok = connect({ host: '127.0.0.1', port: kwokPort, ca }).setNoDelay();
    const headers = request.rawHeaders.map((text, i) => (i % 2 === 0 ? `${text}: ` : `${text}\r\n`));
    kwok.write(`${request.method} ${request.url} HTTP/1.1\r\n${headers.join('')}\r\n`);
    pipeline(socket, kwok, socket, () => kwok.destroy());
  };

  const abort = (stream: Duplex | ServerResponse) => (error: unknown) => {
    console.error(`fake kubelet: ${String(error)}`);
    stream.destroy();
  };
  const server = createServer({ ca, cert, key, requestCert: true, noDelay: true })
    .on('request', (request, response) => void respond(request, response).catch(abort(response)))
    .on('upgrade', (request, socket) => {
      socket.on('error', abort(socket));
      upgrade(request, socket).catch(abort(socket));
    });
  await once(server.listen(port, '127.0.0.1'), 'listening');
}

function notice({ status }: Pod): ContainerLog {
  const log = new ContainerLog();
  log.write(`This pod is simulated: it has no log. ${remedy}`, new Date(status.startTime ?? Date.now()));
  return log;
}

/** Returns the message of a kubelet. */
function whyNoLog({ metadata, status }: Pod, container: string, isPrevious: boolean): string | undefined {
  const subject = `container "${container}" in pod "${metadata.name}"`;
  const hasRestarted = status.containerStatuses?.some((one) => one.name === container && one.restartCount);
  if (isPrevious && !hasRestarted) return `previous terminated ${subject} not found`;
  if (status.phase !== 'Pending') return undefined;
  const statuses = [...(status.initContainerStatuses ?? []), ...(status.containerStatuses ?? [])];
  const reason = statuses.find(({ name }) => name === container)?.state?.waiting?.reason;
  return `${subject} is waiting to start: ${reason ?? 'ContainerCreating'}`;
}

/** Responds with a Status, whose message clients show without a prefix. */
function refuse(socket: Duplex, problem: string): void {
  const message = `${problem} ${remedy}`;
  const body = JSON.stringify({ apiVersion: 'v1', kind: 'Status', status: 'Failure', code: 400, message });
  const headers = `Content-Type: application/json\r\nContent-Length: ${Buffer.byteLength(body)}`;
  socket.end(`HTTP/1.1 400 Bad Request\r\n${headers}\r\nConnection: close\r\n\r\n${body}`);
}
