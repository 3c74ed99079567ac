import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readRuleDocs } from '../../../../scripts/lib/ruleDocs.ts';
import { setExample } from '../../../support/examples.ts';
import { find, fixed } from './support.ts';

const pageCodes = new Set(
  [...readRuleDocs()].filter(([, { page }]) => page === 'pod.md').map(([code]) => code),
);

/**
 * Returns the findings of the rules in docs/rules/pod.md and of the API server's validation, as `code@token`.
 */
function reported(text: string): string[] {
  return find(text)
    .filter(({ code, basis }) => pageCodes.has(code) || basis === 'api')
    .map(({ code, range }) => `${code}@${text.slice(range.start, range.end)}`);
}

const container = (lines: string, pod = ''): string => setExample('DaemonSet', { container: lines, pod });
const pod = (lines: string): string => setExample('DaemonSet', { pod: lines });
const mounts = (lines: string, security = ''): string =>
  container(`${security}volumeMounts:\n${lines}`, 'volumes:\n- name: a\n  emptyDir: {}\n');

const accepted: Readonly<Record<string, string>> = {
  'an empty port name': container('ports:\n- name: ""\n  containerPort: 80\n'),
  'the same port for two protocols': container(
    'ports:\n- containerPort: 53\n  hostPort: 53\n  protocol: UDP\n- containerPort: 53\n  hostPort: 53\n  protocol: TCP\n',
  ),
  'the same host port for two addresses': container(
    'ports:\n- containerPort: 80\n  hostPort: 80\n  hostIP: 127.0.0.1\n- containerPort: 81\n  hostPort: 80\n',
  ),
  'the same port name in two containers': setExample('DaemonSet', {
    container: 'ports:\n- name: http\n  containerPort: 80\n',
    pod: 'initContainers:\n- name: i\n  image: i:1\n  ports:\n  - name: http\n    containerPort: 81\n',
  }),
  'names of variables with dots, dashes, spaces and leading digits': container(
    ['a.b', 'a-b', '1A', '"A B"']
      .map((name) => `- name: ${name}\n  value: x\n`)
      .join('')
      .replace(/^/, 'env:\n'),
  ),
  'an empty value with valueFrom': container(
    'env:\n- name: A\n  value: ""\n  valueFrom:\n    fieldRef:\n      fieldPath: metadata.name\n',
  ),
  'valueFrom that is null': container('env:\n- name: A\n  value: x\n  valueFrom: null\n'),
  'a single label or annotation': container(
    `env:\n- name: A\n  valueFrom:\n    fieldRef:\n      fieldPath: metadata.labels['app.kubernetes.io/name']\n`,
  ),
  'the former field for the node name': container(
    'env:\n- name: A\n  valueFrom:\n    fieldRef:\n      fieldPath: spec.host\n',
  ),
  'a divisor of one unit': container(
    'env:\n- name: A\n  valueFrom:\n    resourceFieldRef:\n      resource: limits.memory\n      divisor: 1Mi\n',
  ),
  'huge pages of any size': container(
    'env:\n- name: A\n  valueFrom:\n    resourceFieldRef:\n      resource: limits.hugepages-2Mi\n',
  ),
  'a reference that ends with a dash': container('envFrom:\n- configMapRef:\n    name: base-\n'),
  'paths that differ by a slash': mounts('- name: a\n  mountPath: /a\n- name: a\n  mountPath: /a/\n'),
  'a relative mount path': mounts('- name: a\n  mountPath: data\n'),
  'dots in file names': mounts('- name: a\n  mountPath: /a\n  subPath: a..b/.c\n'),
  'a relative host path': pod('volumes:\n- name: a\n  hostPath:\n    path: var/log\n'),
  'a volume without a source': pod('volumes:\n- name: a\n'),
  'a source that is null': pod('volumes:\n- name: a\n  emptyDir: {}\n  hostPath: null\n'),
  'a projected volume without sources': pod('volumes:\n- name: a\n  projected: {}\n'),
  'probes with 0, which means the default': container(
    'livenessProbe:\n  tcpSocket:\n    port: 80\n  successThreshold: 0\n  failureThreshold: 0\n',
  ),
  'a readiness probe with several successes': container(
    'readinessProbe:\n  grpc:\n    port: 80\n  successThreshold: 3\n',
  ),
  'a probe that is null': container('livenessProbe: null\n'),
  'a sleep as long as the grace period': container('lifecycle:\n  preStop:\n    sleep:\n      seconds: 30\n'),
  'a limit in another unit': container(
    'resources:\n  requests:\n    memory: 1024Mi\n    cpu: 1000m\n  limits:\n    memory: 1Gi\n    cpu: "1"\n',
  ),
  'an extended resource with only a limit': container('resources:\n  limits:\n    nvidia.com/gpu: 1\n'),
  'resources of kubernetes.io': container('resources:\n  requests:\n    example.kubernetes.io/x: 1\n'),
  'capabilities without a prefix': container(
    'securityContext:\n  allowPrivilegeEscalation: false\n  capabilities:\n    add: [SYS_ADMIN]\n',
  ),
  'root and runAsNonRoot': pod('securityContext:\n  runAsNonRoot: true\n  runAsUser: 0\n'),
  'a Windows pod without Linux fields': pod('os:\n  name: windows\nhostPID: false\n'),
  'a toleration of everything': pod('tolerations:\n- operator: Exists\n'),
  'the same toleration twice': pod(
    'tolerations:\n- key: a\n  operator: Exists\n- key: a\n  operator: Exists\n',
  ),
  'Gt with a string': pod(
    'affinity:\n  nodeAffinity:\n    requiredDuringSchedulingIgnoredDuringExecution:\n      nodeSelectorTerms:\n      - matchExpressions:\n        - key: a\n          operator: Gt\n          values: [x]\n',
  ),
  'a search domain with an underscore': pod('dnsConfig:\n  searches: [_tcp.example.com., .]\n'),
  'an IPv6 address': pod('hostAliases:\n- ip: 2001:db8::1\n  hostnames: [a]\n'),
  'hostIPC with a network sysctl': pod(
    'hostIPC: true\nsecurityContext:\n  sysctls:\n  - name: net.core.somaxconn\n    value: "1"\n',
  ),
  'a sidecar with probes': pod(
    'initContainers:\n- name: s\n  image: s:1\n  restartPolicy: Always\n  readinessProbe:\n    tcpSocket:\n      port: 1\n',
  ),
  'fields that a StatefulSet overrides': setExample('StatefulSet', {
    pod: 'hostname: a_b\nsubdomain: c_d\n',
  }),
};

for (const [title, text] of Object.entries(accepted)) {
  test(`accepts ${title}`, () => assert.deepEqual(reported(text), []));
}

const rejected: Readonly<Record<string, readonly [text: string, found: readonly string[]]>> = {
  'container names with dots': [
    pod('initContainers:\n- name: my.app\n  image: a:1\n'),
    ['invalid-format@my.app'],
  ],
  'an empty valueFrom': [container('env:\n- name: A\n  valueFrom: {}\n'), ['one-of-fields@valueFrom']],
  'an envFrom without a source': [container('envFrom:\n- prefix: A_\n'), ['one-of-fields@prefix']],
  'the second of two handlers, in the order of the API server': [
    container('livenessProbe:\n  tcpSocket:\n    port: 80\n  exec:\n    command: [x]\n'),
    ['one-of-fields@tcpSocket'],
  ],
  'fields that variables do not support': [
    container('env:\n- name: A\n  valueFrom:\n    fieldRef:\n      fieldPath: metadata.labels\n'),
    ['invalid-format@metadata.labels'],
  ],
  'a divisor in other units': [
    container(
      'env:\n- name: A\n  valueFrom:\n    resourceFieldRef:\n      resource: limits.memory\n      divisor: 1024\n',
    ),
    ['invalid-format@1024'],
  ],
  'probes with a quoted port number': [
    container('livenessProbe:\n  httpGet:\n    port: "80"\n'),
    ['invalid-format@"80"'],
  ],
  'a sleep longer than the default grace period': [
    container('lifecycle:\n  preStop:\n    sleep:\n      seconds: 31\n'),
    ['number-too-large@31'],
  ],
  'a limit with a smaller unit': [
    container('resources:\n  requests:\n    memory: 1Gi\n  limits:\n    memory: 1G\n'),
    ['request-over-limit@1Gi'],
  ],
  'an extended resource without a limit': [
    container('resources:\n  requests:\n    nvidia.com/gpu: 1\n'),
    ['resource-not-shared@resources'],
  ],
  'a fraction of a device': [
    container('resources:\n  limits:\n    nvidia.com/gpu: 0.5\n'),
    ['resource-fraction@0.5'],
  ],
  'huge pages without other resources, and not a multiple of their size': [
    container('resources:\n  limits:\n    hugepages-2Mi: 3Mi\n'),
    ['resource-fraction@resources', 'resource-fraction@3Mi'],
  ],
  'a path with ..': [
    pod('volumes:\n- name: a\n  hostPath:\n    path: /a/../b\n'),
    ['invalid-format@/a/../b'],
  ],
  'file names reserved for the kubelet': [
    pod('volumes:\n- name: a\n  configMap:\n    name: a\n    items:\n    - key: a\n      path: ..data\n'),
    ['invalid-format@..data'],
  ],
  'bidirectional mounts of unprivileged containers': [
    mounts('- name: a\n  mountPath: /a\n  mountPropagation: Bidirectional\n'),
    ['required-with-field@Bidirectional'],
  ],
  'an address with leading zeros': [
    pod('hostAliases:\n- ip: 010.0.0.1\n  hostnames: [a]\n'),
    ['invalid-format@010.0.0.1'],
  ],
  'a toleration key with a value': [
    pod('tolerations:\n- key: a=b\n  operator: Exists\n'),
    ['invalid-format@a=b'],
  ],
  'tolerationSeconds without an effect': [
    pod('tolerations:\n- key: a\n  operator: Exists\n  tolerationSeconds: 5\n'),
    ['required-with-field@key'],
  ],
  'an unsupported node field': [
    pod(
      'affinity:\n  nodeAffinity:\n    preferredDuringSchedulingIgnoredDuringExecution:\n    - weight: 1\n      preference:\n        matchFields:\n        - key: metadata.namespace\n          operator: In\n          values: [a]\n',
    ),
    ['invalid-format@metadata.namespace'],
  ],
  'duplicate ports with hostNetwork': [
    pod(
      'hostNetwork: true\ninitContainers:\n- name: i\n  image: i:1\n  ports:\n  - containerPort: 1\n  - containerPort: 1\n',
    ),
    ['host-network-port-duplicate@1'],
  ],
  'containers that request more than the pod': [
    setExample('DaemonSet', {
      pod: 'resources:\n  requests:\n    cpu: 100m\n',
      container: 'resources:\n  requests:\n    cpu: 200m\n',
    }),
    ['pod-resources@100m'],
  ],
};

for (const [title, [text, found]] of Object.entries(rejected)) {
  test(`reports ${title}`, () => assert.deepEqual(reported(text), found));
}

test('checks mounts in all kinds with pods', () => {
  const job = `apiVersion: batch/v1
kind: CronJob
metadata:
  name: a
spec:
  schedule: "0 * * * *"
  jobTemplate:
    spec:
      template:
        spec:
          restartPolicy: Never
          containers:
          - name: a
            image: a:1
            volumeMounts:
            - name: data
              mountPath: /data
`;
  assert.deepEqual(reported(job), ['mount-without-volume@data']);
  assert.deepEqual(reported(fixed(job, /emptyDir/)), []);
});

test('only checks existing fields of patches', () => {
  const patch = (lines: string): string =>
    `apiVersion: apps/v1\nkind: DaemonSet\nmetadata:\n  name: web\nspec:\n  template:\n    spec:\n      containers:\n      - name: web\n${lines}`;
  const silent = patch(
    '        livenessProbe:\n          periodSeconds: 5\n        volumeMounts:\n        - name: a\n          mountPath: /a\n          mountPropagation: Bidirectional\n',
  );
  assert.deepEqual(reported(silent), []);
  assert.deepEqual(reported(patch('        ports:\n        - name: A_B\n          containerPort: 1\n')), [
    'invalid-format@A_B',
  ]);
});

test('handles values of any type', () => {
  for (const value of ['[]', '{}', '1', 'x', '[1, [x], {a: b}]', '{a: [1]}', 'null', '~', 'true']) {
    for (const field of [
      'ports',
      'env',
      'envFrom',
      'volumeMounts',
      'volumeDevices',
      'resources',
      'livenessProbe',
      'lifecycle',
      'securityContext',
      'resizePolicy',
      'restartPolicyRules',
      'name',
      'image',
    ])
      find(container(`${field}: ${value}\n`));
    for (const field of [
      'volumes',
      'tolerations',
      'affinity',
      'topologySpreadConstraints',
      'dnsConfig',
      'hostAliases',
      'os',
      'securityContext',
      'schedulingGates',
      'resourceClaims',
      'initContainers',
      'hostNetwork',
      'resources',
    ])
      find(pod(`${field}: ${value}\n`));
  }
});

test('fixes preserve comments and formatting', () => {
  const probe = container('livenessProbe:\n  httpGet:\n    port: "8080" # the app\n');
  assert.match(fixed(probe, /8080/), /port: 8080 # the app\n/);
  const port = container("ports:\n- {name: 'Web_Port', containerPort: 80}\n");
  assert.match(fixed(port, /web-port/), /\{name: 'web-port', containerPort: 80\}/);
  const gpu = container('resources:\n  requests:\n    nvidia.com/gpu: 1 # one\n');
  assert.match(fixed(gpu, /limit/), /nvidia.com\/gpu: 1 # one\n {10}limits:\n {12}nvidia.com\/gpu: 1\n/);
  const toleration = pod(
    'tolerations:\n- key: a\n  operator: Exists\n  effect: NoSchedule\n  tolerationSeconds: 5\n',
  );
  assert.match(fixed(toleration, /NoExecute/), /effect: NoExecute\n {8}tolerationSeconds: 5\n/);
});

test('ignores errors in volumes that a claim template replaces', () => {
  const text = setExample('StatefulSet', {
    spec: 'volumeClaimTemplates:\n- metadata:\n    name: data\n  spec:\n    accessModes: [ReadWriteOnce]\n    resources:\n      requests:\n        storage: 1Gi\n',
    pod: 'volumes:\n- name: data\n  hostPath:\n    path: ../x\n  emptyDir: {}\n- name: data\n  persistentVolumeClaim: {}\n',
  });
  const errors = (from: string): string[] =>
    find(from)
      .filter(({ severity, basis }) => severity === 'error' && basis === 'api')
      .map(({ code }) => code);
  assert.deepEqual(errors(text), []);
  assert.deepEqual(errors(text.replace('name: data\n        hostPath', 'name: other\n        hostPath')), [
    'one-of-fields',
    'invalid-format',
  ]);
});

test('accepts a priority that matches a PriorityClass in the workspace', () => {
  const set = pod('priority: 5\n');
  const codes = (others: readonly string[]): string[] =>
    find(set, others)
      .filter(({ code }) => code === 'priority-number')
      .map(({ code }) => code);
  const usual =
    'apiVersion: scheduling.k8s.io/v1\nkind: PriorityClass\nmetadata:\n  name: usual\nvalue: 5\nglobalDefault: true\n';
  assert.deepEqual(codes([]), ['priority-number']);
  assert.deepEqual(codes([usual]), []);
  assert.deepEqual(codes([usual.replace('5', '6')]), ['priority-number']);
});
