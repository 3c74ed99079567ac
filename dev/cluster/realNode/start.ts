import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { kubeconfigFile, pkiFolder } from '../components.ts';
import type { Keeper } from '../keeper.ts';
import { realNodeName } from '../nodes.ts';
import { certificateFiles, issueCertificate, kubeconfigText } from '../pki.ts';
import { bridge, egressProxy } from './bridge.ts';
import { kubeletPort, layout, nodeAddress, type NodeOptions } from './layout.ts';

/**
 * Prepares a proxy through which the API server connects to a kubelet in another network namespace. Returns
 * the API server's flags.
 */
export async function prepareEgress(dir: string): Promise<readonly string[]> {
  const at = layout(dir);
  await mkdir(at.folder, { recursive: true });
  await egressProxy(at.egressSocket, `${nodeAddress}:${kubeletPort}`, at.kubeletSocket);
  const configuration = {
    apiVersion: 'apiserver.k8s.io/v1beta1',
    kind: 'EgressSelectorConfiguration',
    egressSelections: [
      {
        name: 'cluster',
        connection: { proxyProtocol: 'HTTPConnect', transport: { uds: { udsName: at.egressSocket } } },
      },
    ],
  };
  await writeFile(at.egressConfig, JSON.stringify(configuration));
  return ['--egress-selector-config-file', at.egressConfig];
}

/**
 * Starts the node in separate network, mount and process namespaces. The node ends with the process that
 * created the namespaces.
 */
export async function startRealNode(keeper: Keeper, options: NodeOptions): Promise<void> {
  const { dir, serverPort } = options;
  const at = layout(dir);
  const pki = pkiFolder(dir);
  const client = await issueCertificate(pki, 'kubelet', {
    name: `system:node:${realNodeName}`,
    groups: ['system:nodes'],
    dnsNames: [realNodeName],
    addresses: [nodeAddress],
  });
  const text = kubeconfigText({
    server: `https://127.0.0.1:${serverPort}`,
    caFile: certificateFiles(pki, 'ca').cert,
    user: 'kubelet',
    client,
    context: 'kube-sets',
  });
  await writeFile(kubeconfigFile(dir, 'kubelet'), text, { mode: 0o600 });
  await writeFile(join(at.folder, 'options.json'), JSON.stringify(options));
  await bridge({ path: at.apiSocket }, { host: '127.0.0.1', port: serverPort });
  const namespaces = [
    '--net',
    '--mount',
    '--pid',
    '--fork',
    '--kill-child',
    '--mount-proc',
    '--propagation',
    'private',
  ];
  // The shell is the first process of the namespace, so it reaps the container runtime's orphaned processes.
  const first = [
    '/bin/sh',
    '-c',
    '"$0" "$@" & wait',
    process.execPath,
    join(import.meta.dirname, 'inner.ts'),
    dir,
  ];
  keeper.start({ name: 'real-node', command: 'unshare', args: [...namespaces, ...first] });
}
