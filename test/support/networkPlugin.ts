import assert from 'node:assert/strict';
import { eventually } from '../../dev/lib/waiting.ts';
import { present } from '../../src/views/text/present.ts';
import { type TestWorker } from './worker.ts';

// networkPlugin.realNode.long.test.ts compares these messages with those of a real kubelet and containerd.

/** The condition of a node without a CNI configuration. */
export const NO_NETWORK = {
  type: 'Ready',
  status: 'False',
  reason: 'KubeletNotReady',
  message:
    'container runtime network not ready: NetworkReady=false reason:NetworkPluginNotReady message:Network plugin returns error: cni plugin not initialized',
};

/** A part of the event FailedCreatePodSandBox, if the CNI plugin fails. */
export const NO_SANDBOX = 'failed to setup network for sandbox';

/** Returns the pod spec of a network plugin. */
export function pluginSpec(container: object = {}, path = '/etc/cni/net.d'): object {
  return {
    hostNetwork: true,
    tolerations: [{ operator: 'Exists' }],
    volumes: [{ name: 'cni', hostPath: { path, type: 'DirectoryOrCreate' } }],
    containers: [
      { name: 'main', image: 'cni:1', volumeMounts: [{ name: 'cni', mountPath: '/cni' }], ...container },
    ],
  };
}

/**
 * Waits until the descriptions of rows match. The key of `wanted` is a row's type and label, such as
 * `node worker-1`.
 */
export async function rowsMatch(worker: TestWorker, wanted: Readonly<Record<string, RegExp>>): Promise<void> {
  await worker.client.show('sets', true);
  let seen = new Map<string, string>();
  const matches = async (): Promise<boolean> => {
    const rows = [...(await worker.all('sets')), ...(await worker.children('nodes'))];
    seen = new Map(rows.map((row) => [`${row.type} ${present(row).label}`, present(row).description]));
    return Object.entries(wanted).every(([name, pattern]) => pattern.test(seen.get(name) ?? ''));
  };
  await eventually('the rows', matches, 60_000).catch(() =>
    assert.fail(`Unexpected rows:\n${[...seen].map((row) => row.join(': ')).join('\n')}`),
  );
}
