import { readFile } from 'node:fs/promises';
import { homedir } from 'node:os';
import { redacted, UserError } from '../base/errors.ts';
import { kubeconfigPaths, loadKubeconfig } from '../kube/auth/kubeconfig.ts';
import type { ClusterIdentity } from '../kube/auth/types.ts';
import { Client } from '../kube/client.ts';
import { type Options, UsageError } from './options.ts';

/**
 * Returns a read-only client for the context in the options. The caller disposes it.
 * @throws UsageError if the kubeconfig or the context can't be used
 */
export async function connect(options: Options): Promise<{ target: ClusterIdentity; client: Client }> {
  const paths = await kubeconfigPaths(
    options.kubeconfig === undefined ? [] : [options.kubeconfig],
    process.env,
    homedir(),
  );
  const target = await loadKubeconfig(paths, { readFile, env: process.env })
    .then((kubeconfig) => kubeconfig.target(options.context))
    .catch((error: unknown) => {
      // The usual remedies name settings and commands of VS Code.
      throw error instanceof UserError ? new UsageError(redacted(error).message) : error;
    });
  const client = new Client(target, {
    env: process.env,
    log: () => undefined,
    isReadOnly: () => true,
    onPluginOutput: (text) => process.stderr.write(text),
  });
  client.allowSignIn();
  return { target, client };
}
