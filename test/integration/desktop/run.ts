import assert from 'node:assert/strict';
import { join } from 'node:path';
import type { Cluster } from '../../../dev/cluster/cluster.ts';
import { eventually } from '../../../dev/lib/waiting.ts';
import type { Counts } from '../../../scripts/lib/outcome.ts';
import { statefulSet } from '../../e2e/sets.ts';
import { echoServer } from '../../support/echo.ts';
import { runInVsCode, type RunOptions } from '../run.ts';
import { target } from './target.ts';

/**
 * Tests the installed package against a cluster. It is meant for desktop VS Code, because Electron has its
 * own Node.js and TLS library, but it also runs in the server. The package must have been built.
 */
export async function runDesktop(options: RunOptions & { readonly cluster: Cluster }): Promise<Counts> {
  const { cluster } = options;
  const { namespace, name, port } = target;
  assert.match(cluster.server, /^https:/);
  const echo = await echoServer();
  try {
    await cluster.apply({ apiVersion: 'v1', kind: 'Namespace', metadata: { name: namespace } });
    await cluster.mapPort({ namespace, port, targetPort: echo.port });
    await cluster.create(namespace, statefulSet(name, 1, { ports: [port] }));
    await eventually(`the pod of ${name}`, async () => {
      const set = await cluster.get<{ status: { readyReplicas?: number } }>('sts', name, namespace);
      return set?.status.readyReplicas === 1;
    });
    const files = [join(import.meta.dirname, 'forward.test.ts')];
    return await runInVsCode('desktop', files, { ...options, env: { KUBECONFIG: cluster.kubeconfig } });
  } finally {
    await echo.close();
    await cluster.removeNamespace(namespace);
  }
}
