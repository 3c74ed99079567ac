/** The annotation that marks a node as simulated. KWOK ignores all other nodes. */
export const simulatedNode = { key: 'kwok.x-k8s.io/node', value: 'fake' } as const;

/**
 * Pod annotations that slow down a simulated pod. The values are Go durations such as `1500ms`. `create`
 * keeps the pod Pending without an address. `ready` keeps it in ContainerCreating. `terminate` keeps it
 * Terminating (default: {@link terminatingMs}).
 */
export const delays = {
  create: 'kubesets.test/create-delay',
  ready: 'kubesets.test/ready-delay',
  terminate: 'kubesets.test/terminate-delay',
} as const;

/** Annotations that keep a pod in ContainerCreating, until the pod is patched with {@link released}. */
export const held = { [delays.ready]: '1h' };
export const released = { metadata: { annotations: { [delays.ready]: '0s' } } };

/** This label makes a simulated node not ready. */
export const notReadyLabel = 'kubesets.test/not-ready';

/** With this label, a pod's containers run but never become ready. */
export const unreadyLabel = 'kubesets.test/unready';

/** This annotation is set on a simulated pod once its local process accepts connections. */
export const listensAnnotation = 'kubesets.test/listens';

/** The fake kubelet sets this annotation once a simulated pod's Secrets and ConfigMaps exist. */
export const configuredAnnotation = 'kubesets.test/configured';

/**
 * Returns whether this is the official MongoDB image. If the cluster runs databases, pods with this image get
 * a real server.
 */
export function isDatabaseImage(image: string): boolean {
  return new RegExp(databaseImage).test(image);
}

const databaseImage = '^(docker[.]io/)?(library/)?mongo(:|@|$)';

/** How long a pod stays Terminating by default, in ms. */
export const terminatingMs = 300;

const api = 'kwok.x-k8s.io/v1alpha1';

type Expression = { readonly key: string; readonly operator: string; readonly values?: readonly string[] };

const absent = (key: string): Expression => ({ key, operator: 'DoesNotExist' });
const present = (key: string): Expression => ({ key, operator: 'Exists' });
const among = (key: string, ...values: string[]): Expression => ({ key, operator: 'In', values });
const annotation = (key: string): string => `.metadata.annotations["${key}"]`;
const label = (key: string): string => `.metadata.labels["${key}"]`;
const condition = (type: string): string => `.status.conditions.[] | select( .type == "${type}" ) | .status`;

function stage(
  name: string,
  kind: 'Node' | 'Pod',
  matchExpressions: readonly Expression[],
  next: object,
  delay?: { readonly from: string; readonly ms: number },
): object {
  return {
    apiVersion: api,
    kind: 'Stage',
    metadata: { name },
    spec: {
      resourceRef: { apiGroup: 'v1', kind },
      selector: { matchExpressions },
      ...(delay
        ? {
            delay: {
              durationMilliseconds: delay.ms,
              durationFrom: { expressionFrom: annotation(delay.from) },
            },
          }
        : {}),
      next,
    },
  };
}

const nodeStatus = (ready: boolean): string => `{{ $now := Now }}
conditions:
{{ range NodeConditions }}
- type: {{ .type | Quote }}
  lastHeartbeatTime: {{ $now | Quote }}
  lastTransitionTime: {{ $now | Quote }}
{{ if eq .type "Ready" }}
  status: ${ready ? '"True"' : '"False"'}
  reason: ${ready ? 'KubeletReady' : 'KubeletNotReady'}
  message: ${ready ? '"kubelet is posting ready status"' : '"container runtime network not ready: simulated"'}
{{ else }}
  status: {{ .status | Quote }}
  reason: {{ .reason | Quote }}
  message: {{ .message | Quote }}
{{ end }}
{{ end }}
addresses:
- type: InternalIP
  address: {{ NodeIP | Quote }}
- type: Hostname
  address: {{ .metadata.name | Quote }}
daemonEndpoints:
  kubeletEndpoint:
    Port: {{ NodePort }}
nodeInfo:
  architecture: amd64
  operatingSystem: linux
  bootID: ""
  machineID: ""
  systemUUID: ""
  kernelVersion: simulated
  osImage: simulated
  containerRuntimeVersion: kwok://{{ Version }}
  kubeletVersion: kwok-{{ Version }}
  kubeProxyVersion: kwok-{{ Version }}
`;

const addresses = `{{ with NodeIPsWith .spec.nodeName }}
hostIP: {{ index . 0 | Quote }}
hostIPs:
{{ range . }}
- ip: {{ . | Quote }}
{{ end }}
{{ end }}
{{ with or .status.podIP ( and .spec.hostNetwork NodeIP ) PodIP }}
podIP: {{ . | Quote }}
podIPs: [{ ip: {{ . | Quote }} }]
{{ end }}
`;

const conditions = (ready: boolean): string => `{{ $now := Now }}
conditions:
- { type: PodReadyToStartContainers, status: "True", lastTransitionTime: {{ $now | Quote }} }
- { type: Initialized, status: "True", lastTransitionTime: {{ $now | Quote }} }
${['Ready', 'ContainersReady']
  .map((type) =>
    ready
      ? `- { type: ${type}, status: "True", lastTransitionTime: {{ $now | Quote }} }`
      : `- { type: ${type}, status: "False", reason: ContainersNotReady, message: 'containers with unready status: [{{ range .spec.containers }}{{ .name }} {{ end }}]', lastTransitionTime: {{ $now | Quote }} }`,
  )
  .join('\n')}
{{ range .spec.readinessGates }}
- { type: {{ .conditionType | Quote }}, status: "True", lastTransitionTime: {{ $now | Quote }} }
{{ end }}
`;

const initContainers = `initContainerStatuses:
{{ range .spec.initContainers }}
- name: {{ .name | Quote }}
  image: {{ .image | Quote }}
  imageID: ""
  ready: true
  restartCount: 0
{{ if eq .restartPolicy "Always" }}
  started: true
  state: { running: { startedAt: {{ $now | Quote }} } }
{{ else }}
  started: false
  state: { terminated: { exitCode: 0, reason: Completed, startedAt: {{ $now | Quote }}, finishedAt: {{ $now | Quote }} } }
{{ end }}
{{ end }}
`;

const podRunning = (ready: boolean): string => `${conditions(ready)}containerStatuses:
{{ range .spec.containers }}
- name: {{ .name | Quote }}
  image: {{ .image | Quote }}
  imageID: ""
  ready: ${ready}
  started: true
  restartCount: 0
  state: { running: { startedAt: {{ $now | Quote }} } }
{{ end }}
${initContainers}${addresses}phase: Running
startTime: {{ $now | Quote }}
`;

const podCreating = `${conditions(false)}containerStatuses:
{{ range .spec.containers }}
- name: {{ .name | Quote }}
  image: {{ .image | Quote }}
  imageID: ""
  ready: false
  started: false
  restartCount: 0
  state: { waiting: { reason: ContainerCreating } }
{{ end }}
phase: Pending
startTime: {{ $now | Quote }}
`;

const podSucceeded = `{{ $now := Now }}
containerStatuses:
{{ range .spec.containers }}
- name: {{ .name | Quote }}
  image: {{ .image | Quote }}
  imageID: ""
  ready: false
  started: false
  restartCount: 0
  state: { terminated: { exitCode: 0, reason: Completed, startedAt: {{ $now | Quote }}, finishedAt: {{ $now | Quote }} } }
{{ end }}
phase: Succeeded
`;

const living = absent('.metadata.deletionTimestamp');
/**
 * Without a grace period, the API server removes the pod itself. KWOK can miss that, and deletes by name, so
 * it would delete the pod's successor.
 */
const inGracePeriod = among('.metadata.deletionGracePeriodSeconds > 0 | tostring', 'true');
const pending = among('.status.phase', 'Pending');
const started = present('.status.startTime');
const isDatabase = `[ .spec.containers.[].image | test("${databaseImage}") ] | any | tostring`;
const owner = '.metadata.ownerReferences.[].kind';

/** What a simulated pod waits for. */
interface Gates {
  /** If true, pods with MongoDB's image become ready only when {@link listensAnnotation} is set. */
  readonly databases: boolean;
  /** If true, pods run only when {@link configuredAnnotation} is set. */
  readonly fakeKubelet: boolean;
}

/** The stages of simulated nodes and their pods, in order. */
function stages({ databases, fakeKubelet }: Gates): readonly object[] {
  // If a pod has a local process, it becomes ready when the process accepts connections. Only databases have
  // local processes.
  const played = databases ? [among(isDatabase, 'true')] : undefined;
  const simulated = databases ? [among(isDatabase, 'false')] : [];
  const configured = fakeKubelet ? [present(annotation(configuredAnnotation))] : [];
  const waits = fakeKubelet ? [] : [present(annotation(delays.ready))];
  return [
    stage(
      'node-ready',
      'Node',
      [absent(label(notReadyLabel)), { key: condition('Ready'), operator: 'NotIn', values: ['True'] }],
      { statusTemplate: nodeStatus(true) },
    ),
    stage(
      'node-not-ready',
      'Node',
      [present(label(notReadyLabel)), { key: condition('Ready'), operator: 'NotIn', values: ['False'] }],
      { statusTemplate: nodeStatus(false) },
    ),
    stage(
      'pod-create',
      'Pod',
      [living, pending, absent('.status.startTime'), ...waits, ...simulated],
      { statusTemplate: podCreating },
      { from: delays.create, ms: 0 },
    ),
    stage(
      'pod-ready-at-once',
      'Pod',
      [
        living,
        pending,
        absent('.status.startTime'),
        absent(annotation(delays.ready)),
        absent(label(unreadyLabel)),
        ...simulated,
        ...configured,
      ],
      { statusTemplate: podRunning(true) },
      { from: delays.create, ms: 0 },
    ),
    stage(
      'pod-ready',
      'Pod',
      [living, pending, started, absent(label(unreadyLabel)), ...simulated, ...configured],
      { statusTemplate: podRunning(true) },
      { from: delays.ready, ms: 0 },
    ),
    stage('pod-unready', 'Pod', [living, pending, present(label(unreadyLabel)), ...configured], {
      statusTemplate: podRunning(false),
    }),
    stage(
      'pod-recovers',
      'Pod',
      [
        living,
        among('.status.phase', 'Running'),
        absent(label(unreadyLabel)),
        among(condition('Ready'), 'False'),
      ],
      {
        statusTemplate: podRunning(true),
      },
    ),
    stage(
      'pod-fails-its-probe',
      'Pod',
      [
        living,
        among('.status.phase', 'Running'),
        present(label(unreadyLabel)),
        among(condition('Ready'), 'True'),
      ],
      {
        statusTemplate: podRunning(false),
      },
    ),
    stage('pod-complete', 'Pod', [living, among('.status.phase', 'Running'), among(owner, 'Job')], {
      statusTemplate: podSucceeded,
    }),
    stage(
      'pod-delete',
      'Pod',
      [inGracePeriod, absent('.metadata.finalizers')],
      { delete: true },
      { from: delays.terminate, ms: terminatingMs },
    ),
    // A kubelet also ends pods with finalizers. Otherwise, a pod and its ephemeral claims would wait for each
    // other.
    stage(
      'pod-end',
      'Pod',
      [among('.metadata.finalizers.[]', 'foregroundDeletion'), inGracePeriod],
      { delete: true },
      { from: delays.terminate, ms: terminatingMs },
    ),
    ...(played
      ? [
          stage('pod-create-played', 'Pod', [living, pending, absent('.status.startTime'), ...played], {
            statusTemplate: podCreating,
          }),
          stage(
            'pod-ready-played',
            'Pod',
            [living, pending, started, present(annotation(listensAnnotation)), ...played],
            { statusTemplate: podRunning(true) },
            { from: delays.ready, ms: 0 },
          ),
        ]
      : []),
  ];
}

const configuration = {
  apiVersion: 'config.kwok.x-k8s.io/v1alpha1',
  kind: 'KwokConfiguration',
  options: {
    enableDebuggingHandlers: true,
    // The address range of pods. Services ignore pods with a loopback address.
    cidr: '10.244.0.1/16',
    nodeLeaseParallelism: 4,
    podPlayStageParallelism: 16,
    nodePlayStageParallelism: 8,
  },
};

/** Returns KWOK's configuration file: its options, the stages, and other objects. */
export function kwokConfiguration(gates: Gates, others: readonly object[]): string {
  return [configuration, ...stages(gates), ...others]
    .map((document) => JSON.stringify(document))
    .join('\n---\n');
}

interface Kind {
  readonly kind: string;
  readonly plural: string;
  readonly scope: 'Cluster' | 'Namespaced';
}

const streamKinds: readonly Kind[] = [
  { kind: 'PortForward', plural: 'portforwards', scope: 'Namespaced' },
  { kind: 'ClusterPortForward', plural: 'clusterportforwards', scope: 'Cluster' },
  { kind: 'Logs', plural: 'logs', scope: 'Namespaced' },
  { kind: 'ClusterLogs', plural: 'clusterlogs', scope: 'Cluster' },
];

const execKinds: readonly Kind[] = [
  { kind: 'Exec', plural: 'execs', scope: 'Namespaced' },
  { kind: 'ClusterExec', plural: 'clusterexecs', scope: 'Cluster' },
];

/**
 * Returns KWOK's custom resource kinds. They configure the port forwards and logs of pods while the cluster
 * is running, and with `hostAccess` their commands.
 */
export function kwokKinds(hostAccess: boolean): readonly Kind[] {
  return hostAccess ? [...streamKinds, ...execKinds] : streamKinds;
}

/**
 * Returns the CustomResourceDefinitions for {@link kwokKinds}. They have no schema, because KWOK validates
 * the objects itself.
 */
export function kwokDefinitions(hostAccess: boolean): readonly object[] {
  return kwokKinds(hostAccess).map(({ kind, plural, scope }) => ({
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: `${plural}.kwok.x-k8s.io` },
    spec: {
      group: 'kwok.x-k8s.io',
      scope,
      names: { kind, listKind: `${kind}List`, plural, singular: kind.toLowerCase() },
      versions: [
        {
          name: 'v1alpha1',
          served: true,
          storage: true,
          schema: { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } },
          subresources: { status: {} },
        },
      ],
    },
  }));
}

export function kwokObject(
  kind: string,
  metadata: { name: string; namespace?: string },
  spec: object,
): object {
  return { apiVersion: api, kind, metadata, spec };
}
