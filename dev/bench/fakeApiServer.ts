import { once } from 'node:events';
import { readFile, writeFile } from 'node:fs/promises';
import type { IncomingHttpHeaders, IncomingMessage, ServerResponse } from 'node:http';
import { Agent, createServer, request } from 'node:https';
import type { AddressInfo } from 'node:net';
import { dirname, join } from 'node:path';
import type { Cluster } from '../cluster/cluster.ts';
import { certificateFiles, issueCertificate } from '../cluster/pki.ts';

interface FakeApiServer extends Disposable {
  readonly kubeconfig: string;
}

/**
 * Starts a server that replays the lists of a real API server, byte for byte and over TLS. It records each
 * page when it is first requested, and passes all other requests on. Unlike the real server, it leaves the
 * machine's processors to the client.
 */
export async function startFakeApiServer(cluster: Cluster): Promise<FakeApiServer> {
  const folder = dirname(cluster.stateFile);
  const pki = join(folder, 'pki');
  const read = async (file: string): Promise<{ cert: Buffer; key: Buffer }> => {
    const { cert, key } = certificateFiles(pki, file);
    return { cert: await readFile(cert), key: await readFile(key) };
  };
  const { cert: ca } = await read('ca');
  const agent = new Agent({ keepAlive: true, ca, ...(await read('admin')) });
  const pages = new Map<string, { readonly headers: IncomingHttpHeaders; readonly body: Buffer }>();

  const respond = (incoming: IncomingMessage, response: ServerResponse): void => {
    const { method, url = '', headers } = incoming;
    const key = `${headers.accept} ${url}`;
    const page = pages.get(key);
    if (page) return void response.writeHead(200, page.headers).end(page.body);
    const outgoing = request(cluster.server + url, { method, headers, agent }, (answer) => {
      response.writeHead(answer.statusCode ?? 0, answer.headers).flushHeaders();
      answer.pipe(response);
      if (answer.statusCode !== 200 || !/[?&]limit=/.test(url)) return;
      const chunks: Buffer[] = [];
      answer.on('data', (chunk: Buffer) => chunks.push(chunk));
      answer.on('end', () => pages.set(key, { headers: answer.headers, body: Buffer.concat(chunks) }));
    });
    outgoing.on('error', (error) => response.destroy(error));
    response.on('close', () => outgoing.destroy());
    incoming.pipe(outgoing);
  };

  await issueCertificate(pki, 'fake', { name: 'fake', addresses: ['127.0.0.1'] });
  const server = createServer({ ...(await read('fake')), ca, requestCert: true }, respond).listen(
    0,
    '127.0.0.1',
  );
  await once(server, 'listening');
  const address = `https://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const kubeconfig = join(folder, 'fake.kubeconfig');
  await writeFile(kubeconfig, (await readFile(cluster.kubeconfig, 'utf8')).replace(cluster.server, address));
  return {
    kubeconfig,
    [Symbol.dispose]: () => {
      server.close().closeAllConnections();
      agent.destroy();
    },
  };
}
