import { execFile } from 'node:child_process';
import { mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { UserError } from '../../../src/base/errors.ts';
import { Client } from '../../../src/kube/client.ts';
import { loadKubeconfig } from '../../../src/kube/auth/kubeconfig.ts';
import { ensureKubectl } from '../../../dev/cluster/binaries.ts';
import { folder } from '../../unit/kube/auth/plugins.ts';
import { FakeApiServer, testCertificate } from '../../unit/kube/support.ts';

export const kubectl = await ensureKubectl(() => undefined);
export const { ca, ...tls } = await testCertificate();

/**
 * The Authorization header that the server received. `anonymous` means a request without this header.
 * `nothing` means no request.
 */
type Sent = string;

/** Sends one request with kubectl and one with our client. Both read the preferences in `kuberc`. */
export async function both(
  secure: boolean,
  config: { readonly cluster?: object; readonly user: object },
  kuberc?: string,
): Promise<{ readonly ours: Sent; readonly theirs: Sent }> {
  await using server = await new FakeApiServer(secure ? tls : undefined).start();
  let seen: Sent = 'nothing';
  server.handle = (request, response) => {
    seen = request.headers.authorization ?? 'anonymous';
    response.setHeader('content-type', 'application/json').end('{}');
  };
  const env = { PATH: process.env['PATH'], HOME: join(folder, 'home') };
  const file = join(env.HOME, '.kube/kuberc');
  await mkdir(dirname(file), { recursive: true });
  if (kuberc === undefined) await rm(file, { force: true });
  else await writeFile(file, kuberc);
  const authority = secure ? { 'certificate-authority-data': Buffer.from(ca).toString('base64') } : {};
  const path = join(folder, 'config.json');
  const text = JSON.stringify({
    apiVersion: 'v1',
    kind: 'Config',
    'current-context': 'c',
    clusters: [{ name: 'c', cluster: { server: server.url, ...authority, ...config.cluster } }],
    users: [{ name: 'u', user: config.user }],
    contexts: [{ name: 'c', context: { cluster: 'c', user: 'u' } }],
  });
  await writeFile(path, text);

  await new Promise<void>((resolve) => {
    const args = ['--kubeconfig', path, 'get', '--raw', '/api'];
    // kubectl's exit code doesn't matter, only what the server has received.
    const child = execFile(kubectl, args, { env }, () => resolve());
    child.stdin?.end();
  });
  const theirs = seen;
  seen = 'nothing';
  const kubeconfig = await loadKubeconfig([path], { readFile: (p) => readFile(p, 'utf8') });
  try {
    const client = new Client(kubeconfig.target(), { env, log: () => undefined });
    await client.json({ path: '/api' }).finally(() => client.dispose());
  } catch (error) {
    if (!(error instanceof UserError)) throw error;
  }
  return { ours: seen, theirs };
}
