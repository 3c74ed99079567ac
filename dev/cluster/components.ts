import { join } from 'node:path';
import type { Binaries } from './binaries.ts';
import { etcdSocket } from './etcd.ts';
import { kwokKinds, simulatedNode } from './kwok.ts';

/** The ports of one run, all on 127.0.0.1. */
export interface Ports {
  readonly server: number;
  readonly controllerManager: number;
  readonly scheduler: number;
  readonly kwok: number;
  /** The port that simulated nodes report: KWOK's, or that of the fake kubelet. */
  readonly kubelet: number;
}

export interface Component {
  readonly name: string;
  readonly command: string;
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string>>;
}

export interface ComponentOptions {
  readonly dir: string;
  readonly ports: Ports;
  readonly binaries: Binaries;
  readonly apiServerFlags: readonly string[];
  readonly isLean: boolean;
  readonly hostAccess: boolean;
}

/**
 * With one thread, a Go program that is mostly idle spends less time on waking threads and on collecting
 * garbage in parallel.
 */
function environment(isLean: boolean): Component['env'] {
  return isLean ? { GOMAXPROCS: '1' } : {};
}

/** Makes the API server reject pods whose ServiceAccount doesn't exist, as real clusters do. */
export const checkServiceAccounts = '--enable-admission-plugins=ServiceAccount';

export function pkiFolder(dir: string): string {
  return join(dir, 'pki');
}

export function etcdFolder(dir: string): string {
  return join(dir, 'etcd');
}

export function kubeconfigFile(dir: string, user: string): string {
  return join(dir, `${user}.kubeconfig`);
}

export function etcd({ dir, binaries, isLean }: ComponentOptions): Component {
  return {
    name: 'etcd',
    command: binaries.etcd,
    env: environment(isLean),
    args: [
      '--data-dir',
      etcdFolder(dir),
      '--log-level',
      'warn',
      '--listen-client-urls',
      `unix://${etcdSocket(dir)}`,
      // etcd requires a host and a port here. Nothing connects to this address.
      '--advertise-client-urls',
      'unix://unused:0',
      // A file in the working directory, which is the cluster's folder. With a path, etcd would open an
      // abstract socket, which has no permissions.
      '--listen-peer-urls',
      'unix://etcd-peer:0',
      // The data is temporary, so it doesn't have to survive a power failure.
      '--unsafe-no-fsync',
      '--quota-backend-bytes',
      '8589934592',
    ],
  };
}

/** Without priority and fairness there are no queues, so the server would reject a burst of requests. */
const withoutRequestLimits = [
  '--enable-priority-and-fairness=false',
  '--max-requests-inflight=0',
  '--max-mutating-requests-inflight=0',
];

export function apiServer({ dir, ports, binaries, apiServerFlags, isLean }: ComponentOptions): Component {
  const pki = pkiFolder(dir);
  return {
    name: 'kube-apiserver',
    command: binaries.apiServer,
    env: environment(isLean),
    args: [
      '--etcd-servers',
      `unix://${etcdSocket(dir)}`,
      '--bind-address',
      '127.0.0.1',
      '--secure-port',
      String(ports.server),
      // On a machine without a network, the server can't detect its own address. Don't publish its endpoints,
      // because nothing uses them.
      '--advertise-address',
      '127.0.0.1',
      '--endpoint-reconciler-type',
      'none',
      '--tls-cert-file',
      join(pki, 'server.crt'),
      '--tls-private-key-file',
      join(pki, 'server.key'),
      '--client-ca-file',
      join(pki, 'ca.crt'),
      '--service-account-key-file',
      join(pki, 'sa.key'),
      '--service-account-signing-key-file',
      join(pki, 'sa.key'),
      '--service-account-issuer',
      'https://kubernetes.default.svc',
      '--authorization-mode',
      'Node,RBAC',
      '--allow-privileged=true',
      '--enable-admission-plugins',
      'NodeRestriction',
      // A new namespace gets its ServiceAccount a moment later. Don't reject pods that are created before
      // that.
      ...(apiServerFlags.includes(checkServiceAccounts)
        ? []
        : ['--disable-admission-plugins', 'ServiceAccount']),
      '--service-cluster-ip-range',
      '10.0.0.0/16',
      '--kubelet-client-certificate',
      join(pki, 'admin.crt'),
      '--kubelet-client-key',
      join(pki, 'admin.key'),
      '--kubelet-preferred-address-types',
      'InternalIP',
      // This certificate lets the server forward requests to extension API servers, such as metrics-server.
      // Those servers then trust the user name in the request headers.
      '--requestheader-client-ca-file',
      join(pki, 'ca.crt'),
      '--requestheader-allowed-names',
      'admin',
      '--requestheader-username-headers',
      'X-Remote-User',
      '--requestheader-group-headers',
      'X-Remote-Group',
      '--requestheader-extra-headers-prefix',
      'X-Remote-Extra-',
      '--proxy-client-cert-file',
      join(pki, 'admin.crt'),
      '--proxy-client-key-file',
      join(pki, 'admin.key'),
      ...(isLean ? withoutRequestLimits : []),
      ...apiServerFlags,
    ],
  };
}

export function controllerManager(options: ComponentOptions): Component {
  const { dir, ports, binaries, apiServerFlags, isLean } = options;
  const pki = pkiFolder(dir);
  return {
    name: 'kube-controller-manager',
    command: binaries.controllerManager,
    env: environment(isLean),
    args: [
      '--kubeconfig',
      kubeconfigFile(dir, 'controller-manager'),
      '--leader-elect=false',
      '--bind-address',
      '127.0.0.1',
      '--secure-port',
      String(ports.controllerManager),
      '--service-account-private-key-file',
      join(pki, 'sa.key'),
      '--root-ca-file',
      join(pki, 'ca.crt'),
      '--use-service-account-credentials=true',
      '--enable-hostpath-provisioner=true',
      ...apiServerFlags.filter((flag) => flag.startsWith('--feature-gates=')),
      // After a conflict, the controller binds or releases a volume only at its next resync. The default is
      // 15 s.
      ...(isLean ? ['--pvclaimbinder-sync-period=2s'] : []),
      // A quota can keep counting a deleted pod until the next resync. The default is five minutes.
      ...(isLean ? ['--resource-quota-sync-period=20s'] : []),
      '--kube-api-qps',
      '500',
      '--kube-api-burst',
      '1000',
    ],
  };
}

export function scheduler({ dir, ports, binaries, isLean }: ComponentOptions): Component {
  return {
    name: 'kube-scheduler',
    command: binaries.scheduler,
    env: environment(isLean),
    args: [
      '--kubeconfig',
      kubeconfigFile(dir, 'scheduler'),
      '--leader-elect=false',
      '--bind-address',
      '127.0.0.1',
      '--secure-port',
      String(ports.scheduler),
      // If the scheduler misses the binding of a claim, it otherwise tries the pod again only after five
      // minutes. It looks for such pods every 30 s, so a pod can still wait for 35 s.
      '--pod-max-in-unschedulable-pods-duration',
      '5s',
      '--kube-api-qps',
      '500',
      '--kube-api-burst',
      '1000',
    ],
  };
}

export function kwok({ dir, ports, binaries, isLean, hostAccess }: ComponentOptions): Component {
  const pki = pkiFolder(dir);
  return {
    name: 'kwok',
    command: binaries.kwok,
    env: environment(isLean),
    args: [
      '--kubeconfig',
      kubeconfigFile(dir, 'kwok'),
      '--config',
      join(dir, 'kwok.yaml'),
      '--manage-all-nodes=false',
      '--manage-nodes-with-annotation-selector',
      `${simulatedNode.key}=${simulatedNode.value}`,
      '--enable-crds',
      kwokKinds(hostAccess)
        .map(({ kind }) => kind)
        .join(','),
      '--node-ip',
      '127.0.0.1',
      '--node-name',
      'localhost',
      '--node-port',
      String(ports.kubelet),
      '--server-address',
      `127.0.0.1:${ports.kwok}`,
      '--node-lease-duration-seconds',
      '40',
      '--tls-cert-file',
      join(pki, 'server.crt'),
      '--tls-private-key-file',
      join(pki, 'server.key'),
    ],
  };
}
