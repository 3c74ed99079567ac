import { readFile } from 'node:fs/promises';
import { systemClock } from '../../src/base/timers.ts';
import { Client } from '../../src/kube/client.ts';
import { loadKubeconfig } from '../../src/kube/auth/kubeconfig.ts';
import { podConnector } from '../../src/features/forward/tunnel/podConnector.worker.ts';
import { Forward } from '../../src/features/forward/forward.worker.ts';

// Runs our port forward in a separate process, like kubectl. Arguments: kubeconfig, namespace, pod, port.
// Sends the local port to the parent process.

const [kubeconfig = '', namespace = '', name = '', port = ''] = process.argv.slice(2);
const config = await loadKubeconfig([kubeconfig], { readFile: (path) => readFile(path, 'utf8') });
const client = new Client(config.target(), { env: {}, log: () => undefined });
const forward = new Forward({
  identity: { context: 'bench', namespace, member: { type: 'pod', name }, remotePort: Number(port) },
  localPort: 0,
  member: {
    targetPod: { type: 'ready', name, uid: 'bench', sandbox: 'bench', ports: [] },
    onDidChange: () => ({ dispose: () => undefined }),
    dispose: () => undefined,
  },
  connector: podConnector(client),
  clock: systemClock,
});
await forward.start();
process.send?.(forward.localPort);
process.on('disconnect', () => process.exit(0));
