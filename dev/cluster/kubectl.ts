import { spawn } from 'node:child_process';

/** The result of a command. `code` is its exit code, or 128 if a signal ended it. */
export interface Answer {
  readonly stdout: string;
  readonly stderr: string;
  readonly code: number;
}

export interface KubectlOptions {
  readonly input?: string;
  /** The kubeconfig to use instead of the administrator's. */
  readonly kubeconfig?: string;
}

/** Runs the cluster's version of kubectl. Returns the result even if the command fails. */
export function runKubectl(
  cluster: { readonly kubectl: string; readonly kubeconfig: string; readonly dir: string },
  args: readonly string[],
  options: KubectlOptions = {},
): Promise<Answer> {
  const kubeconfig = options.kubeconfig ?? cluster.kubeconfig;
  const child = spawn(cluster.kubectl, [
    '--kubeconfig',
    kubeconfig,
    '--cache-dir',
    `${cluster.dir}/cache`,
    ...args,
  ]);
  let stdout = '';
  let stderr = '';
  child.stdout.setEncoding('utf8').on('data', (text: string) => (stdout += text));
  child.stderr.setEncoding('utf8').on('data', (text: string) => (stderr += text));
  // If the command exits before it has read all input, its own output contains the reason.
  child.stdin.on('error', () => undefined);
  child.stdin.end(options.input ?? '');
  return new Promise((resolve, reject) => {
    child.once('error', reject);
    child.once('close', (code) => resolve({ stdout, stderr, code: code ?? 128 }));
  });
}
