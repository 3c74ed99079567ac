import { delays, unreadyLabel } from '../../dev/cluster/kwok.ts';

/** A StatefulSet or DaemonSet named `web` whose pod is missing or not ready. */
export interface Broken {
  /** The start of the description in the pod's row. Missing pods have rows, too. */
  readonly row: string;
  readonly kind?: 'StatefulSet' | 'DaemonSet';
  readonly spec?: object;
  readonly labels?: Readonly<Record<string, string>>;
  readonly annotations?: Readonly<Record<string, string>>;
  readonly pod?: object;
  readonly container?: object;
  /** Other objects. If they are namespaced, they are created in the same namespace. */
  readonly others?: readonly object[];
  readonly namespaceLabels?: Readonly<Record<string, string>>;
  /** The status that the kubelet would write. */
  readonly status?: object;
  /** A Warning event from the kubelet. */
  readonly event?: { readonly reason: string; readonly message: string };
  /** If true, every pod's row must show this cause. By default, only one row shows it. */
  readonly everywhere?: true;
}

export const claimTemplate = (spec: object): object => ({
  volumeClaimTemplates: [
    {
      metadata: { name: 'data' },
      spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Mi' } }, ...spec },
    },
  ],
});

const quota = (hard: object): object => ({
  apiVersion: 'v1',
  kind: 'ResourceQuota',
  metadata: { name: 'limited' },
  spec: { hard },
});

/** Pod metadata that keeps a simulated pod from becoming ready, so that the test can write its status. */
const stays = { annotations: { [delays.ready]: '1h' } };
const unready = { labels: { [unreadyLabel]: 'true' } };

const containerStatus = (more: object): object => ({
  name: 'main',
  image: 'web:1',
  imageID: '',
  ready: false,
  started: false,
  restartCount: 0,
  ...more,
});

const waiting = (reason: string, message: string, more: object = {}): object => ({
  containerStatuses: [containerStatus({ state: { waiting: { reason, message } }, ...more })],
});

const crashed = (terminated: object): object =>
  waiting('CrashLoopBackOff', 'back-off 5m0s restarting failed container=main pod=web-0', {
    restartCount: 7,
    lastState: { terminated: { finishedAt: new Date().toISOString(), ...terminated } },
  });

/** Broken sets, by the cause of the problem. */
export const brokenSets: Readonly<Record<string, Broken>> = {
  'Missing StorageClass': {
    row: 'Storage class "fast" not found',
    spec: claimTemplate({ storageClassName: 'fast' }),
  },
  'Missing PersistentVolumeClaim': {
    row: 'Claim "uploads" not found',
    pod: { volumes: [{ name: 'uploads', persistentVolumeClaim: { claimName: 'uploads' } }] },
  },
  'No PersistentVolume for a claim': {
    row: 'No PersistentVolume matches the claim',
    spec: claimTemplate({ storageClassName: '' }),
  },
  'Not enough CPU': {
    row: 'Insufficient cpu on worker-1',
    container: { resources: { requests: { cpu: '100' } } },
  },
  'Node selector without a matching node': {
    row: 'No node matches disk=nvme',
    pod: { nodeSelector: { disk: 'nvme' } },
  },
  'Quota for pods exceeded': {
    row: 'Quota exceeded: pods',
    spec: { replicas: 3, podManagementPolicy: 'Parallel' },
    others: [quota({ pods: '0' })],
    everywhere: true,
  },
  'Quota for pods exceeded (DaemonSet)': {
    row: 'Quota exceeded: pods',
    kind: 'DaemonSet',
    others: [quota({ pods: '0' })],
    everywhere: true,
  },
  'Quota requires a CPU request': {
    row: 'Quota requires cpu to be set',
    others: [quota({ cpu: '1' })],
  },
  'Missing PriorityClass': {
    row: 'PriorityClass "high" not found',
    pod: { priorityClassName: 'high' },
  },
  'Missing ServiceAccount': {
    row: 'ServiceAccount "robot" not found',
    pod: { serviceAccountName: 'robot' },
  },
  'Missing RuntimeClass': {
    row: 'RuntimeClass "gvisor" not found',
    pod: { runtimeClassName: 'gvisor' },
  },
  'Pod Security Standard violated': {
    row: 'PodSecurity baseline: privileged',
    namespaceLabels: { 'pod-security.kubernetes.io/enforce': 'baseline' },
    container: { securityContext: { privileged: true } },
  },
  'LimitRange exceeded': {
    row: 'LimitRange: maximum cpu is 1',
    container: { resources: { limits: { cpu: '2' } } },
    others: [
      {
        apiVersion: 'v1',
        kind: 'LimitRange',
        metadata: { name: 'small' },
        spec: { limits: [{ type: 'Container', max: { cpu: '1' } }] },
      },
    ],
  },
  'Unreachable admission webhook': {
    row: 'Webhook failed: images.example.com',
    namespaceLabels: { 'kubesets.test/webhook': 'dead' },
    others: [
      {
        apiVersion: 'admissionregistration.k8s.io/v1',
        kind: 'ValidatingWebhookConfiguration',
        metadata: { name: 'dead' },
        webhooks: [
          {
            name: 'images.example.com',
            sideEffects: 'None',
            admissionReviewVersions: ['v1'],
            timeoutSeconds: 1,
            clientConfig: { url: 'https://127.0.0.1:1/' },
            namespaceSelector: { matchLabels: { 'kubesets.test/webhook': 'dead' } },
            rules: [{ apiGroups: [''], apiVersions: ['v1'], operations: ['CREATE'], resources: ['pods'] }],
          },
        ],
      },
    ],
  },
  'Too few nodes for pod anti-affinity': {
    row: 'Pod anti-affinity excludes worker-1',
    spec: { replicas: 2 },
    pod: {
      // If the cordoned node could take the pod, that would be the cause.
      nodeSelector: { 'kubernetes.io/hostname': 'worker-1' },
      affinity: {
        podAntiAffinity: {
          requiredDuringSchedulingIgnoredDuringExecution: [
            { topologyKey: 'kubernetes.io/hostname', labelSelector: { matchLabels: { app: 'web' } } },
          ],
        },
      },
    },
  },
  'Memory limit too low': {
    row: 'OOMKilled (limit 64Mi)',
    ...unready,
    container: { resources: { limits: { memory: '64Mi' } } },
    status: crashed({ reason: 'OOMKilled', exitCode: 137 }),
  },
  'Program exits with an error': {
    row: 'no such role "app" (exit code 1)',
    ...unready,
    status: crashed({ reason: 'Error', exitCode: 1, message: 'starting\nFATAL: no such role "app"\n' }),
  },
  'Missing image': {
    row: 'Image not found: web:2',
    ...stays,
    status: waiting(
      'ImagePullBackOff',
      'Back-off pulling image "web:2": ErrImagePull: rpc error: code = NotFound desc = failed to pull and unpack image "docker.io/library/web:2": failed to resolve reference "docker.io/library/web:2": docker.io/library/web:2: not found',
    ),
    event: {
      reason: 'Failed',
      message:
        'Failed to pull image "web:2": rpc error: code = NotFound desc = failed to pull and unpack image "docker.io/library/web:2": not found',
    },
  },
  'No access to an image': {
    row: 'No access to image ghcr.io/team/web:2',
    ...stays,
    status: waiting('ImagePullBackOff', 'Back-off pulling image "ghcr.io/team/web:2"'),
    event: {
      reason: 'Failed',
      message:
        'Failed to pull image "ghcr.io/team/web:2": failed to authorize: failed to fetch anonymous token: unexpected status: 403 Forbidden',
    },
  },
  'Failing liveness probe': {
    row: 'Liveness probe failed: HTTP 500',
    ...unready,
    status: crashed({ reason: 'Error', exitCode: 137 }),
    event: { reason: 'Unhealthy', message: 'Liveness probe failed: HTTP probe failed with statuscode: 500' },
  },
  'Missing Secret': {
    row: 'Secret "db" not found',
    ...stays,
    status: waiting('CreateContainerConfigError', 'secret "db" not found'),
    event: { reason: 'Failed', message: 'Error: secret "db" not found' },
  },
  'Missing key in a Secret': {
    row: 'Key "password" not in Secret "db"',
    ...stays,
    status: waiting('CreateContainerConfigError', "couldn't find key password in Secret shop/db"),
    event: { reason: 'Failed', message: "Error: couldn't find key password in Secret shop/db" },
  },
  'Init container exits with an error': {
    row: 'Exit code 3 (init container migrate)',
    ...stays,
    pod: { initContainers: [{ name: 'migrate', image: 'web:1' }] },
    status: {
      conditions: [
        { type: 'PodScheduled', status: 'True' },
        { type: 'Initialized', status: 'False' },
      ],
      initContainerStatuses: [
        containerStatus({
          name: 'migrate',
          restartCount: 3,
          state: {
            waiting: { reason: 'CrashLoopBackOff', message: 'back-off 40s restarting failed container' },
          },
          lastState: { terminated: { reason: 'Error', exitCode: 3 } },
        }),
      ],
      containerStatuses: [containerStatus({ state: { waiting: { reason: 'PodInitializing' } } })],
    },
  },
  'Failing readiness probe': {
    row: 'Readiness probe failed: HTTP 503',
    ...unready,
    // A failing readiness probe isn't reported until the container has run for 30 s.
    status: {
      containerStatuses: [
        containerStatus({
          started: true,
          state: { running: { startedAt: new Date(Date.now() - 60_000).toISOString() } },
        }),
      ],
    },
    event: { reason: 'Unhealthy', message: 'Readiness probe failed: HTTP probe failed with statuscode: 503' },
  },
  'Missing ConfigMap for a volume': {
    row: 'ConfigMap "web" not found',
    ...stays,
    event: {
      reason: 'FailedMount',
      message: 'MountVolume.SetUp failed for volume "config" : configmap "web" not found',
    },
  },
};
