import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, readFile, writeFile } from 'node:fs/promises';
import { createServer, type AddressInfo } from 'node:net';
import { join } from 'node:path';
import type { Cluster } from '../../dev/cluster/cluster.ts';
import { pkiFolder } from '../../dev/cluster/components.ts';
import { condaForge } from '../../dev/cluster/condaForge.ts';

export interface NginxOptions {
  /** More directives for the `server` block, such as `proxy_read_timeout 1s;` or `http2 on;`. */
  readonly directives?: string;
  /** The path under which the API is served, such as `/k8s/clusters/c-1`. */
  readonly prefix?: string;
  /** The paths of the server's certificate chain and key. The default is the API server's own. */
  readonly certificate?: { readonly cert: string; readonly key: string };
}

/**
 * A real nginx in front of an API server. It terminates TLS, so clients need a token instead of a
 * certificate.
 */
export interface Nginx extends AsyncDisposable {
  /** The URL for a kubeconfig, in the form `https://127.0.0.1:port<prefix>`. */
  readonly server: string;
  /** Writes a kubeconfig for this gateway, and returns its path. Get a token with `kubectl create token`. */
  kubeconfig(token: string, namespace?: string): Promise<string>;
  /** Returns one line per finished request, such as `GET /api HTTP/1.1 200`. */
  accessLog(): Promise<string>;
  /** Returns nginx's errors, such as `upstream timed out`. */
  errorLog(): Promise<string>;
}

/**
 * Installs nginx if necessary, and starts it on 127.0.0.1. It passes WebSockets on, and otherwise has nginx's
 * defaults.
 */
export async function startNginx(cluster: Cluster, options: NginxOptions = {}): Promise<Nginx> {
  const installed = await condaForge('nginx', '1.30', (line) => process.stderr.write(`${line}\n`));
  const dir = await mkdtemp(join(cluster.dir, 'nginx-'));
  const pki = pkiFolder(cluster.dir);
  const { directives = '', prefix = '' } = options;
  const { cert, key } = options.certificate ?? {
    cert: join(pki, 'server.crt'),
    key: join(pki, 'server.key'),
  };

  // nginx inherits this socket, so no other program can take the port, and connections wait until nginx is
  // ready.
  const listener = createServer().listen(0, '127.0.0.1');
  await once(listener, 'listening');
  const address = `127.0.0.1:${(listener.address() as AddressInfo).port}`;
  const temporary = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'];
  await writeFile(
    join(dir, 'nginx.conf'),
    `daemon off;
master_process off;
${process.getuid?.() === 0 ? 'user root;' : ''}
pid nginx.pid;
error_log error.log;
events {}
http {
  ${temporary.map((name) => `${name}_temp_path ${name};`).join(' ')}
  log_format short '$request $status';
  access_log access.log short;
  map $http_upgrade $connection_upgrade { default upgrade; '' close; }
  server {
    listen ${address} ssl;
    ssl_certificate "${cert}";
    ssl_certificate_key "${key}";
    ${directives.includes('proxy_http_version') ? '' : 'proxy_http_version 1.1;'}
    proxy_set_header Upgrade $http_upgrade;
    proxy_set_header Connection $connection_upgrade;
    ${directives}
    location ${prefix}/ { proxy_pass ${cluster.server}/; }
  }
}
`,
  );
  // Tests may read the logs before nginx has started.
  for (const log of ['access.log', 'error.log']) await writeFile(join(dir, log), '');
  const args = ['-p', dir, '-c', 'nginx.conf', '-e', 'error.log'];
  const child = spawn(join(installed, 'sbin/nginx'), args, {
    env: { NGINX: '3;' },
    stdio: ['ignore', 'ignore', 'inherit', (listener as unknown as { _handle: { fd: number } })._handle.fd],
  });
  listener.close();
  await once(child, 'spawn');
  const ended = once(child, 'exit');
  const kill = (): void => void child.kill('SIGKILL');
  process.once('exit', kill);

  const server = `https://${address}${prefix}`;
  return {
    server,
    async kubeconfig(token, namespace) {
      const path = join(dir, `${crypto.randomUUID()}.kubeconfig`);
      const config = {
        clusters: [{ name: 'nginx', cluster: { server, 'certificate-authority': join(pki, 'ca.crt') } }],
        users: [{ name: 'nginx', user: { token } }],
        contexts: [{ name: 'nginx', context: { cluster: 'nginx', user: 'nginx', namespace } }],
        'current-context': 'nginx',
      };
      await writeFile(path, JSON.stringify(config), { mode: 0o600 });
      return path;
    },
    accessLog: () => readFile(join(dir, 'access.log'), 'utf8'),
    errorLog: () => readFile(join(dir, 'error.log'), 'utf8'),
    async [Symbol.asyncDispose]() {
      process.off('exit', kill);
      kill();
      await ended;
    },
  };
}
