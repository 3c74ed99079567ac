import assert from 'node:assert/strict';
import { test } from 'node:test';
import { lint } from '../../../src/manifests/lint/lint.ts';
import { parse } from '../../../src/manifests/yaml/parse.ts';
import { Agreement, judgeOf, shown } from '../../support/agreement.ts';

// Tests fields and values that exist only in some versions of Kubernetes. Set KUBERNETES_VERSION=1.34 to test
// another version.

const judge = judgeOf('versions');

const pod = (container: string, spec = '', volume = 'emptyDir: {}'): string => `apiVersion: v1
kind: Pod
metadata: {name: web}
spec:
  containers:
  - name: web
    image: registry.example/web:1.4.2
    volumeMounts: [{name: data, mountPath: /data}]
    ${container}
  volumes:
  - name: data
    ${volume}
  ${spec}
`;
const projected = (source: string): string => pod('', '', `projected: {sources: [${source}]}`);
const statefulSet = (strategy: string): string => `apiVersion: apps/v1
kind: StatefulSet
metadata: {name: web}
spec:
  selector: {matchLabels: {a: b}}
  updateStrategy: {${strategy}}
  template:
    metadata: {labels: {a: b}}
    spec: {containers: [{name: web, image: a}]}
`;
const certificate = 'signerName: example.com/a, keyType: ED25519, credentialBundlePath: a';

/** Pods with a field that depends on a feature gate. The keys are the paths of the fields. */
const gated: Readonly<Record<string, string>> = {
  'spec.volumes.0.emptyDir.mode': pod('', '', 'emptyDir: {mode: 0750}'),
  'spec.volumes.0.secret.defaultUser': pod('', '', 'secret: {secretName: a, defaultUser: 1000}'),
  'spec.containers.0.volumeMounts.0.bindMountOptions': pod('').replace(
    'mountPath: /data',
    'mountPath: /data, bindMountOptions: [noexec]',
  ),
  'spec.containers.0.lifecycle.stopSignal': pod('lifecycle: {stopSignal: SIGUSR1}', 'os: {name: linux}'),
  'spec.containers.0.livenessProbe.httpGet.protocol': pod(
    'livenessProbe: {httpGet: {port: 80, protocol: HTTP1}}',
  ),
  'spec.containers.0.livenessProbe.grpc.mode': pod('livenessProbe: {grpc: {port: 80, mode: TLS}}'),
  'spec.containers.0.restartPolicyRules': pod(
    'restartPolicyRules: [{action: Restart, exitCodes: {operator: In, values: [1]}}]\n    restartPolicy: Never',
  ),
  'spec.schedulingGroup': pod('', 'schedulingGroup: {podGroupName: a}'),
  'spec.evictionResponders': pod('', 'evictionResponders: [{name: example.com/a, priority: 1}]'),
  'spec.containers.0.hostCgroupNamespace': pod('hostCgroupNamespace: true'),
  'spec.podNetwork': pod('', 'podNetwork: Default'),
  'spec.hostnameOverride': pod('', 'hostnameOverride: a'),
  'spec.resources': pod('', 'resources: {requests: {cpu: 1}}'),
  'spec.volumes.0.projected.sources.0.clusterTrustBundle': projected(
    '{clusterTrustBundle: {name: a, path: a}}',
  ),
  'spec.volumes.0.projected.sources.0.podCertificate': projected(`{podCertificate: {${certificate}}}`),
};

const cases = [
  ...Object.values(gated),
  pod('', 'workloadRef: {name: a, podGroup: b}'),
  pod('env: [{name: A, valueFrom: {fileKeyRef: {volumeName: data, path: a, key: A}}}]'),
  pod('', '', 'image: {reference: registry.example/data:1}'),
  pod('', 'podNetwork: Isolated'),
  pod('lifecycle: {stopSignal: SIGINT}'),
  ...['SIGINT', 'SIGRTMIN+15', 'SIGRTMAX-14', 'SIGRTMAX-15', 'INT', '""'].map((signal) =>
    pod(`lifecycle: {stopSignal: ${signal}}`, 'os: {name: linux}'),
  ),
  ...['SIGINT', 'SIGKILL'].map((signal) => pod(`lifecycle: {stopSignal: ${signal}}`, 'os: {name: windows}')),
  pod('', 'os: {name: linux}\n  initContainers: [{name: a, image: a, lifecycle: {stopSignal: SIGINT}}]'),
  ...['HTTP2', 'h2c', 'HTTP2, scheme: HTTPS', 'HTTP2, host: a'].map((protocol) =>
    pod(`livenessProbe: {httpGet: {port: 80, protocol: ${protocol}}}`),
  ),
  pod('livenessProbe: {grpc: {port: 80, mode: tls}}'),
  ...['01777', '02000'].map((mode) => pod('', '', `emptyDir: {mode: ${mode}}`)),
  pod('', '', 'secret: {secretName: a, defaultUser: -1}'),
  pod('', '', 'configMap: {name: a, items: [{key: a, path: a, user: -1}]}'),
  pod(
    '',
    'resources: {limits: {cpu: 1}}\n  initContainers: [{name: a, image: a, resources: {requests: {cpu: 1}, limits: {cpu: 2}}}]',
  ),
  projected('{podCertificate: {signerName: example.com/a, keyType: MLDSA65, keyPath: a}}'),
  pod('restartPolicy: OnFailure'),
  pod('restartPolicy: Bogus'),
  pod('', 'hostnameOverride: A'),
  pod('', '', 'image: {}'),
  pod('', '', 'hostPath: {path: /a}\n    image: {reference: a}'),
  pod('', 'initContainers: [{name: a, image: a, restartPolicy: Never}]'),
  pod(
    '',
    'initContainers: [{name: a, image: a, resizePolicy: [{resourceName: cpu, restartPolicy: RestartContainer}]}]',
  ),
  pod('', 'hostAliases: [{ip: 010.0.0.1, hostnames: [a]}]'),
  projected('{clusterTrustBundle: {path: a}}'),
  projected('{clusterTrustBundle: {name: a, signerName: example.com/a, path: a}}'),
  projected('{clusterTrustBundle: {name: a}}'),
  projected('{clusterTrustBundle: {name: a, path: ../a}}'),
  projected('{clusterTrustBundle: {name: a, path: a}, secret: {name: a}}'),
  projected('{podCertificate: {signerName: example.com/a, keyType: ED25519}}'),
  projected('{podCertificate: {signerName: example.com/a, keyType: RSA, keyPath: a}}'),
  projected(`{podCertificate: {${certificate}, maxExpirationSeconds: 60}}`),
  'apiVersion: v1\nkind: Service\nmetadata: {name: 1web}\nspec: {ports: [{port: 80}]}\n',
  'apiVersion: v1\nkind: Service\nmetadata: {name: web}\nspec: {ports: [{port: 80}], trafficDistribution: PreferSameNode}\n',
  ...['10.1.2.3/8', '010.0.0.0/8'].map(
    (cidr) =>
      `apiVersion: networking.k8s.io/v1\nkind: NetworkPolicy\nmetadata: {name: web}\nspec: {podSelector: {}, ingress: [{from: [{ipBlock: {cidr: ${cidr}}}]}]}\n`,
  ),
  ...['0', '0%', '1', '150%'].map((most) =>
    statefulSet(`type: RollingUpdate, rollingUpdate: {maxUnavailable: ${most}}`),
  ),
  ...['Recreate', 'Recreate, rollingUpdate: null', 'Recreate, rollingUpdate: {partition: 0}'].map((type) =>
    statefulSet(`type: ${type}`),
  ),
  ...[0, -1].map(
    (minReplicas) => `apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: web}
spec:
  minReplicas: ${minReplicas}
  maxReplicas: 3
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}
  metrics: [{type: External, external: {metric: {name: queue}, target: {type: Value, value: 1}}}]
`,
  ),
];

test('rejects the same fields and values as this version of the API server', async () => {
  const agreement = new Agreement();
  for (const text of cases) await agreement.add(judge(), text, '');
  const { falseAlarms, missed } = agreement;
  assert.equal(agreement.accepted + agreement.rejected, cases.length);
  assert.ok(
    falseAlarms.length + missed.length === 0,
    `false errors:${shown(falseAlarms)}\nnot found:${shown(missed)}`,
  );
});

test('reports the fields that the API server drops', async () => {
  const version = await judge().version();
  const fields = Object.entries(gated);
  let accepted = 0;
  for (const [path, text] of fields) {
    const verdict = await judge().verdict(text);
    if (!verdict?.accepted) continue;
    accepted++;
    const value = path
      .split('.')
      .reduce<unknown>((node, key) => (node as Record<string, unknown> | undefined)?.[key], verdict.stored);
    const findings = lint({ uri: 'file:///a.yaml', manifest: parse(text) }, [], { version });
    assert.equal(
      findings.some(({ code }) => code === 'field-ignored'),
      value === undefined,
      `${path}: ${JSON.stringify(value)}`,
    );
  }
  // Older versions reject the newer fields.
  assert.ok(accepted >= 6, `only ${accepted} of ${fields.length} accepted`);
});
