import { readFile, rm, writeFile } from 'node:fs/promises';
import { dump, load } from 'js-yaml';

interface Kubeconfig {
  readonly clusters: readonly [{ readonly cluster: { readonly server: string } }];
  readonly users: readonly [{ user: Readonly<Record<string, unknown>> }];
}

/** Like `aws eks get-token`, it needs the network and a login, and fails if one of them is missing. */
const SCRIPT = `
const fs = require('node:fs');
const { base, port, status } = JSON.parse(fs.readFileSync(process.argv[1], 'utf8'));
const fail = (message) => { console.error(message); process.exit(255); };
fs.appendFileSync(base + '.runs', '.');
if (fs.existsSync(base + '.out')) fail('Token has expired and refresh failed');
const offline = () => fail('Could not connect to the endpoint URL');
setTimeout(offline, 2000);
require('node:tls').connect({ host: '127.0.0.1', port, rejectUnauthorized: false }, () => {
  const expirationTimestamp = new Date(Date.now() + 31000).toISOString();
  const apiVersion = 'client.authentication.k8s.io/v1beta1';
  const credential = { apiVersion, kind: 'ExecCredential', status: { ...status, expirationTimestamp } };
  fs.writeSync(1, JSON.stringify(credential));
  process.exit();
}).on('error', offline);`;

export interface FakePlugin {
  runs(): Promise<number>;
  signOut(): Promise<void>;
  /** Signs in as in a terminal, without a change to the kubeconfig. */
  signIn(): Promise<void>;
}

/**
 * Rewrites a kubeconfig to use a fake credential plugin. It returns `token`, or else the user's certificate.
 * The credential expires after 31 s, so it is due for renewal after a few seconds.
 */
export async function useFakePlugin(kubeconfig: string, token?: string): Promise<FakePlugin> {
  const config = load(await readFile(kubeconfig, 'utf8')) as Kubeconfig;
  const [entry] = config.users;
  const pem = async (key: string): Promise<string> =>
    `${key}-data` in entry.user
      ? atob(String(entry.user[`${key}-data`]))
      : readFile(String(entry.user[key]), 'utf8');
  const status = token
    ? { token }
    : { clientCertificateData: await pem('client-certificate'), clientKeyData: await pem('client-key') };
  const base = `${kubeconfig}.plugin`;
  const port = Number(new URL(config.clusters[0].cluster.server).port);
  await writeFile(base, JSON.stringify({ base, port, status }), { mode: 0o600 });
  await writeFile(`${base}.runs`, '');
  const apiVersion = 'client.authentication.k8s.io/v1beta1';
  entry.user = { exec: { apiVersion, command: process.execPath, args: ['-e', SCRIPT, base] } };
  await writeFile(kubeconfig, dump(config));
  return {
    runs: async () => (await readFile(`${base}.runs`)).length,
    signOut: () => writeFile(`${base}.out`, ''),
    signIn: () => rm(`${base}.out`, { force: true }),
  };
}
