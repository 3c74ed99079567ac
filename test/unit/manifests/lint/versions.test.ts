import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import docs from '../../../../src/manifests/language/fieldDocs.json' with { type: 'json' };
import { LintCache } from '../../../../src/manifests/lint/cache.ts';
import { fieldsOf } from '../../../../src/manifests/schema/fields.ts';
import { newestVersion, parseVersion } from '../../../../src/manifests/schema/versions.ts';
import { setExample } from '../../../support/examples.ts';
import { labels } from '../language/support.ts';
import { find, fixed } from './support.ts';

test('there is documentation for every field that users can set', () => {
  const all: Readonly<Record<string, Readonly<Record<string, string>>>> = docs;
  assert.ok(Object.keys(all).length > 200);
  for (const type of Object.keys(all)) {
    for (const { name, type: of } of fieldsOf(type)?.values() ?? []) {
      if (name !== 'status' && of !== 'ManagedFieldsEntry') assert.ok(all[type]?.[name], `${type}.${name}`);
    }
  }
});

test('reads types and versions from the field tables', () => {
  const field = (type: string, name: string) => {
    const { holds, type: of, required, since, until } = fieldsOf(type)?.get(name) ?? {};
    return `${holds} ${of}${required ? '!' : ''} ${since ?? ''}-${until ?? ''}`;
  };
  assert.equal(field('PodSpec', 'containers'), 'list Container! -');
  assert.equal(field('ConfigMap', 'binaryData'), 'map bytes -');
  assert.equal(field('ResourceRequirements', 'limits'), 'map quantity -');
  assert.equal(field('UserInfo', 'extra'), 'undefined undefined -');
  assert.equal(field('NetworkPolicyIngressRule', 'from'), 'list NetworkPolicyPeer -');
  assert.equal(field('ServicePort', 'targetPort'), 'one intOrString -');
  assert.equal(field('EnvVarSource', 'fileKeyRef'), 'one FileKeySelector 34-');
  assert.equal(field('PodSpec', 'workloadRef'), 'one WorkloadReference 35-35');
  assert.equal(fieldsOf('string'), undefined);
});

test('parses versions, and treats very old ones as the oldest known one', () => {
  assert.equal(parseVersion('1.34'), 34);
  assert.equal(parseVersion('v1.35.4+k3s1'), 35);
  assert.equal(parseVersion('1.34+'), 34);
  assert.equal(parseVersion('v1.29.1'), 33);
  assert.equal(parseVersion('1.99'), 99);
  assert.equal(parseVersion('latest'), undefined);
});

const pod = (spec: string): string => `apiVersion: v1
kind: Pod
metadata:
  name: web
spec:
  containers:
  - name: web
    image: registry.example/web:1.4.2
${spec}`;

const fileKeyRef = pod(`    env:
    - name: TOKEN
      valueFrom:
        fileKeyRef:
          volumeName: settings
          path: token.env
          key: TOKEN
    volumeMounts:
    - name: settings
      mountPath: /settings
  volumes:
  - name: settings
    emptyDir: {}
`);

const found = (text: string, version: number): string[] =>
  find(text, [], { version })
    .filter(({ code }) => /^(?:field-unsupported|field-ignored|unknown-field)$/.test(code))
    .map(({ severity, path, message }) => `${severity} ${path}: ${message}`);

test('names the version that a field requires', () => {
  const path = 'spec.containers[0].env[0].valueFrom.fileKeyRef';
  assert.deepEqual(found(fileKeyRef, 33), [
    `error ${path}: fileKeyRef requires Kubernetes 1.34. The target version is 1.33.`,
  ]);
  assert.deepEqual(found(fileKeyRef, 34), [
    `warning ${path}: fileKeyRef is ignored unless feature gate EnvFiles is enabled. The gate is off by default in Kubernetes 1.34.`,
  ]);
  assert.match(errors(fileKeyRef, 34)[0] ?? '', /valueFrom: One of fieldRef, .* is required/);
  assert.deepEqual(found(fileKeyRef, 35), []);
  const workload = pod('  workloadRef:\n    name: a\n    podGroup: b\n');
  assert.match(found(workload, 36)[0] ?? '', /workloadRef was removed in Kubernetes 1\.36/);
  assert.match(found(workload, 35)[0] ?? '', /^warning spec\.workloadRef: workloadRef is ignored/);
});

test('reports nothing inside a field that the target version lacks', () => {
  const text = pod('  schedulingGroup:\n    podGroupName: 5\n');
  assert.equal(find(text, [], { version: 35 }).filter(({ severity }) => severity === 'error').length, 1);
  assert.doesNotMatch(fixed(text, undefined, [], { version: 35 }), /schedulingGroup/);
});

test('checks an unchanged file again when the target version changes', () => {
  const cache = new LintCache();
  const count = (version: number): number => find(fileKeyRef, [], { version, cache }).length;
  const before = count(37);
  assert.equal(count(33), before + 1);
  assert.equal(count(37), before);
});

const errors = (text: string, version: number): string[] =>
  find(text, [], { version })
    .filter(({ severity }) => severity === 'error')
    .map(({ path, message }) => `${path}: ${message}`);

test('names the version that allows a value', () => {
  const service = 'apiVersion: v1\nkind: Service\nmetadata:\n  name: 1web\nspec:\n  ports:\n  - port: 80\n';
  assert.deepEqual(errors(service, 35), [
    'metadata.name: Invalid name "1web": it must start with a letter. Kubernetes 1.36 and newer versions allow this.',
  ]);
  assert.deepEqual(errors(service, 36), []);

  const container = (policy: string): string => pod(`    restartPolicy: ${policy}\n`);
  assert.match(
    errors(container('Always'), 33)[0] ?? '',
    /restartPolicy isn't allowed.* Kubernetes 1\.34 and newer versions allow this\.$/,
  );
  assert.deepEqual(errors(container('Always'), 34), []);
  const init = pod('  initContainers:\n  - name: first\n    image: a:1\n    restartPolicy: Never\n');
  assert.match(
    errors(init, 33)[0] ?? '',
    /^spec\.initContainers\[0\]\.restartPolicy: Unsupported value "Never"/,
  );
  assert.deepEqual(errors(init, 34), []);
});

test("doesn't check the values of ignored fields", () => {
  const ignored = (text: string): string[] =>
    find(text, [], { version: 34 })
      .filter(({ code }) => code === 'field-ignored')
      .map(({ path }) => path);
  const never = pod('    restartPolicy: Never\n');
  assert.deepEqual(ignored(never), ['spec.containers[0].restartPolicy']);
  for (const text of [never, pod('  hostnameOverride: A\n')]) {
    assert.deepEqual(errors(text, 34), []);
    assert.notEqual(find(text, [], { version: 34 }).length, 0);
  }
});

const autoscaler = (minReplicas: number): string => `apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata:
  name: web
spec:
  minReplicas: ${minReplicas}
  maxReplicas: 3
  scaleTargetRef:
    apiVersion: apps/v1
    kind: Deployment
    name: web
  metrics:
  - type: External
    external:
      metric:
        name: queue
      target:
        type: Value
        value: 1
`;

test('allows an autoscaler to scale to zero since Kubernetes 1.37', () => {
  assert.match(
    errors(autoscaler(0), 36)[0] ?? '',
    /^spec\.minReplicas: .* Kubernetes 1\.37 and newer versions allow this\.$/,
  );
  assert.deepEqual(errors(autoscaler(0), 37), []);
  assert.equal(errors(autoscaler(-1), 37).length, 1);
});

test('accepts CIDR ranges with host bits before Kubernetes 1.36', () => {
  const policy = (cidr: string, except: string): string => `apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: web
spec:
  podSelector: {}
  ingress:
  - from:
    - ipBlock:
        cidr: ${cidr}
        except: [${except}]
`;
  const blurred = policy('10.1.2.3/8', '10.2.3.4/16');
  assert.equal(errors(blurred, 36).length, 2);
  assert.deepEqual(errors(blurred, 35), []);
  assert.equal(errors(policy('10.0.0/8', '10.2.0.0/16'), 35).length, 1);
  assert.equal(errors(policy('10.0.0.0/8', '11.0.0.0/16'), 35).length, 1);
});

test('checks maxUnavailable of StatefulSets since Kubernetes 1.37', () => {
  const set = (maxUnavailable: string): string =>
    setExample('StatefulSet', {
      spec: `updateStrategy:\n  rollingUpdate:\n    maxUnavailable: ${maxUnavailable}`,
    });
  for (const value of ['0', '0%', '150%', 'all']) {
    assert.deepEqual(errors(set(value), 36), [], value);
    assert.equal(errors(set(value), 37).length, 1, value);
  }
  assert.deepEqual(errors(set('2'), 37), []);
});

const withStrategy = (strategy: string): string => `apiVersion: apps/v1
kind: StatefulSet
metadata: {name: web}
spec:
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec: {containers: [{name: web, image: 'web:1'}]}
  updateStrategy:
    ${strategy}
`;

test('accepts, suggests and completes the strategy Recreate since Kubernetes 1.38', async () => {
  const messages = (type: string, version: number): string =>
    errors(withStrategy(`type: ${type}`), version).join();
  assert.match(
    messages('Recreate', 37),
    /requires Kubernetes 1\.38, or 1\.37 with feature gate StatefulSetRecreateStrategy\./,
  );
  assert.equal(messages('Recreate', 38) + messages('Recreate', 99), '');
  assert.match(messages('recreate', 37), /Valid values: RollingUpdate, OnDelete\.$/);
  assert.match(messages('recreate', 38), /Did you mean "Recreate"/);
  assert.deepEqual(errors(withStrategy('{type: Recreate, rollingUpdate: null}'), 38), []);
  assert.match(
    errors(withStrategy('{type: Recreate, rollingUpdate: {partition: 1}}'), 38).join(),
    /type: Recreate/,
  );

  const offered = (version: number) => labels(withStrategy('type: ¦'), { version });
  assert.deepEqual(await offered(37), ['RollingUpdate', 'OnDelete']);
  assert.deepEqual(await offered(38), ['RollingUpdate', 'OnDelete', 'Recreate']);
});

test("doesn't claim that a feature gate is off in a version that it doesn't know", () => {
  const codes = (spec: string, version: number | undefined): readonly string[] =>
    find(pod(spec), [], { version }).map(({ code }) => code);
  const future = parseVersion(`v1.${newestVersion + 1}.0`);
  for (const [field, code] of [
    ['    hostCgroupNamespace: true\n', 'field-ignored'],
    ['  podNetwork: Isolated\n', 'field-unsupported'],
  ] as const) {
    assert.ok(codes(field, 38).includes(code));
    assert.deepEqual(codes(field, future), codes('', future));
  }
  assert.ok(codes('  futureField: a\n', future).includes('unknown-field'));
});

test('allows huge amounts of an extended resource since Kubernetes 1.38', () => {
  const count = (amount: string, version: number): number =>
    errors(pod(`    resources: {limits: {example.com/a: ${amount}}}\n`), version).length;
  assert.deepEqual([count('8Pi', 37), count('1Ei', 37), count('1Ei', 38)], [0, 1, 0]);
});

// These values move with each release: see "Support a Kubernetes version" in docs/contributing.md.
describe('without a target version', () => {
  const rejections = (text: string): readonly string[] =>
    find(text)
      .filter(({ basis }) => basis === 'api')
      .map(({ severity, message }) => `${severity}: ${message}`);

  test('warns of a value that only the newer ones of the last three versions reject', () => {
    assert.deepEqual(rejections(withStrategy('rollingUpdate: {maxUnavailable: 0}')), [
      'warning: Must be at least 1. Kubernetes 1.37 rejects this.',
    ]);
    assert.match(
      rejections(pod('    resources: {limits: {cpu: 1, hugepages-2Mi: 8Ei}}\n')).join(),
      /^warning: .* Kubernetes 1\.38 rejects this\.$/,
    );
  });

  test('warns of a value that only the older ones of the last three versions reject', () => {
    assert.deepEqual(rejections(withStrategy('type: Recreate')), [
      'warning: Unsupported value "Recreate". Valid values: RollingUpdate, OnDelete. Kubernetes 1.38 and newer versions allow this.',
    ]);
    for (const text of [autoscaler(0), pod('  securityContext: {seLinuxChangePolicy: MountOption}\n')])
      assert.match(rejections(text).join(), /^warning: .* Kubernetes 1\.37 and newer versions allow this\.$/);
  });

  test('reports an error if all three versions reject a value, even for different reasons', () => {
    assert.match(rejections(pod('  hostAliases: [{ip: 010.0.0.1}]\n')).join(), /^error: /);
    const [only, ...others] = rejections(autoscaler(0).replace(/ {2}metrics:[^]*/, ''));
    assert.match(only ?? '', /^error: .* requires a metric of type Object or External\.$/);
    assert.deepEqual(others, []);
  });

  test('accepts a value that only earlier versions reject', () => {
    assert.deepEqual(rejections(pod('    restartPolicy: Never\n')), []);
  });
});
