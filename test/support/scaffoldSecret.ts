import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { delimiter, dirname, resolve } from 'node:path';
import { promisify } from 'node:util';
import type { Cluster } from '../../dev/cluster/cluster.ts';

/** Runs the command at the top of a scaffold in a shell, if it has one. */
export async function runSecretCommand(
  { kubectlPath, kubeconfig }: Pick<Cluster, 'kubectlPath' | 'kubeconfig'>,
  text: string,
): Promise<void> {
  const [command] = /(?<=^# )kubectl .* create secret .*/m.exec(text) ?? [];
  if (command === undefined) return;
  const PATH = `${dirname(kubectlPath)}${delimiter}${process.env['PATH']}`;
  await promisify(execFile)('sh', ['-c', command], { env: { PATH, KUBECONFIG: resolve(kubeconfig) } });
}

/** Deploys a scaffold without Kube Sets, as its comment says. */
export async function deployWithKubectl(cluster: Cluster, text: string): Promise<void> {
  await cluster.must(['apply', '-f', '-'], { input: text });
  await runSecretCommand(cluster, text);
}

/** Returns the decoded values of a Secret, by key. */
export async function secretValues(
  cluster: Cluster,
  namespace: string,
  name: string,
): Promise<Record<string, string>> {
  const secret = await cluster.get<{ data?: Record<string, string> }>('secret', name, namespace);
  assert.ok(secret, `Secret ${namespace}/${name} doesn't exist`);
  return Object.fromEntries(Object.entries(secret.data ?? {}).map(([key, value]) => [key, atob(value)]));
}
