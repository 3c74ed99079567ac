import { execFile } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { helmFolder } from './helm.ts';

type Files = Readonly<Record<string, string>>;

export interface ChartRepository extends AsyncDisposable {
  readonly url: string;
  /** The paths of all requests. */
  readonly requests: readonly string[];
  /** Replaces the charts. */
  publish(...charts: readonly Files[]): Promise<void>;
  requireLogin(user: string, password: string): void;
}

/**
 * Serves charts on loopback, packaged and indexed by the real Helm. Each repository has its own URL, so no
 * cache has its charts.
 */
export async function chartRepository(...charts: readonly Files[]): Promise<ChartRepository> {
  let served = await packaged(charts);
  let login: string | undefined;
  const requests: string[] = [];
  const server = createServer(({ url = '', headers }, response) => {
    requests.push(url);
    if (login !== undefined && headers.authorization !== login) return void response.writeHead(401).end();
    const body = served.get(url.split('/').at(-1) ?? '');
    response.writeHead(body ? 200 : 404).end(body);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}/${randomUUID().slice(0, 8)}`,
    requests,
    publish: async (...next) => void (served = await packaged(next)),
    requireLogin: (user, password) => void (login = `Basic ${btoa(`${user}:${password}`)}`),
    [Symbol.asyncDispose]: () => server[Symbol.asyncDispose](),
  };
}

async function packaged(charts: readonly Files[]): Promise<ReadonlyMap<string, Buffer>> {
  const root = await mkdtemp(join(tmpdir(), 'kubesets-repository-'));
  const program = join(await helmFolder(), 'helm');
  const helm = (...args: readonly string[]) =>
    promisify(execFile)(program, args, { cwd: root, env: { HOME: root } });
  try {
    for (const [i, files] of charts.entries()) {
      for (const [name, text] of Object.entries(files)) {
        const path = join(root, `chart${i}`, name);
        await mkdir(dirname(path), { recursive: true });
        await writeFile(path, text);
      }
      await helm('package', `chart${i}`, '--destination=served');
    }
    await helm('repo', 'index', 'served');
    const served = new Map<string, Buffer>();
    for (const name of await readdir(join(root, 'served')))
      served.set(name, await readFile(join(root, 'served', name)));
    return served;
  } finally {
    await rm(root, { recursive: true });
  }
}

export function helmRepository(url: string): string {
  return `apiVersion: source.toolkit.fluxcd.io/v1
kind: HelmRepository
metadata: {name: example, namespace: flux-system}
spec: {url: "${url}"}
`;
}

/** Returns a HelmRelease of the chart `db` from {@link helmRepository}, with further lines in its `spec`. */
export function helmRelease(spec: string): string {
  return `apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata:
  name: shop
spec:
  chart:
    spec:
      chart: db
      version: 1.x
      sourceRef: {kind: HelmRepository, name: example, namespace: flux-system}
${spec.replace(/^/gm, '  ')}
`;
}
