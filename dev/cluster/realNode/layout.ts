import { basename, join } from 'node:path';

/**
 * The node's address and kubelet port. The node has its own network namespace, so they can't conflict with
 * the host.
 */
export const nodeAddress = '10.244.0.1';
export const kubeletPort = 10250;
export const clusterDomain = 'cluster.local';

export interface Layout {
  /** The node's folder, inside the folder of the run. */
  readonly folder: string;
  /** The socket that the node uses to reach the API server. */
  readonly apiSocket: string;
  /** The socket that the API server uses to reach the kubelet. */
  readonly kubeletSocket: string;
  readonly egressSocket: string;
  readonly egressConfig: string;
  /** The file that lists the mount points created on the host, one per line. */
  readonly madeFolders: string;
  /** The unique name of the node's control group, in each hierarchy. */
  readonly controlGroup: string;
}

export function layout(dir: string): Layout {
  const folder = join(dir, 'node');
  return {
    folder,
    apiSocket: join(folder, 'api.sock'),
    kubeletSocket: join(folder, 'kubelet.sock'),
    egressSocket: join(folder, 'egress.sock'),
    egressConfig: join(folder, 'egress.json'),
    madeFolders: join(folder, 'made-folders'),
    controlGroup: basename(dir),
  };
}

/** The files that must be installed or built before the node starts. */
export interface NodeFiles {
  /** The archives of the images. */
  readonly images: readonly string[];
  /** The path of CoreDNS. */
  readonly coreDns: string;
}

/** The options that are passed as JSON to the process inside the namespaces. */
export interface NodeOptions extends NodeFiles {
  readonly dir: string;
  readonly serverPort: number;
  readonly kubelet: string;
}
