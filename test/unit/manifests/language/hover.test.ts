import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { hovered } from './support.ts';

const set = (spec: string, replicas = 3): string => `apiVersion: apps/v1
kind: StatefulSet
metadata: {name: mongodb, namespace: data}
spec:
  replicas: ${replicas}
  ${spec}
  volumeClaimTemplates: [{metadata: {name: data}}]
`;
const here = (text: string): string => hovered(text).at(-1) ?? '';
const agent = (toleration: string): string => `apiVersion: apps/v1
kind: DaemonSet
metadata: {name: logs}
spec: {template: {spec: {tolerations: [${toleration}]}}}
`;

describe('the hover of a field', () => {
  test('shows type, default and documentation, and whether it is required', () => {
    const [field = ''] = hovered(set('podManagement¦Policy: Parallel'));
    assert.match(
      field,
      /^\*\*podManagementPolicy\*\* · `string` · default `OrderedReady`\n\npodManagementPolicy controls how pods/,
    );
    const [name = ''] = hovered('apiVersion: v1\nkind: Pod\nspec: {containers: [{na¦me: a}]}\n');
    assert.match(name, /^\*\*name\*\* · `string` · required\n\nname of the container/);
  });

  test('shows the version of Kubernetes that introduced the field', () => {
    const [field = ''] = hovered('apiVersion: v1\nkind: Pod\nspec: {hostname¦Override: a}\n');
    assert.match(field, /^\*\*hostnameOverride\*\* · `string` · since Kubernetes 1\.34\n/);
  });

  test('shows nothing for keys of ConfigMaps, on empty lines and in other YAML files', () => {
    assert.deepEqual(hovered('apiVersion: v1\nkind: ConfigMap\ndata: {na¦me: x}\n'), []);
    assert.deepEqual(hovered('apiVersion: v1\n¦\nkind: ConfigMap\n'), []);
    assert.deepEqual(hovered('services: {web: {im¦age: x}}\n'), []);
  });
});

describe('the hover in a StatefulSet', () => {
  test('describes the order of the pods', () => {
    assert.match(
      here(set('podManagementPolicy: Ordered¦Ready')),
      /^3 pods start in order, beginning with `mongodb-0`: each waits until the previous one is ready\./,
    );
    assert.match(
      here(set('podManagementPolicy: Para¦llel')),
      /`mongodb-0` to `mongodb-2`, started and stopped in parallel/,
    );
    assert.match(here(set('podManagementPolicy: Ordered¦Ready', 1)), /^1 pod: `mongodb-0`\.$/);
    assert.match(here(set('podManagementPolicy: Ordered¦Ready', 0)), /^No pods/);
    assert.match(here(set('minReady¦Seconds: 10')), /all 3 pods takes at least 20 s/);
    assert.match(here(set('ordinals: {start¦: 5}')), /^3 pods: `mongodb-5` to `mongodb-7`\.$/);
  });

  test('counts the partition from the first ordinal', () => {
    const text = set('ordinals: {start: 5}\n  updateStrategy: {rollingUpdate: {part¦ition: 2}}');
    assert.match(here(text), /^Only `mongodb-7` gets a new revision/);
  });

  test('describes how the pods are updated', () => {
    const update = (partition: number): string =>
      here(set(`updateStrategy: {rollingUpdate: {part¦ition: ${partition}}}`));
    assert.match(update(0), /from `mongodb-2` down to `mongodb-0`/);
    assert.match(update(1), /^Only the pods from `mongodb-2` down to `mongodb-1`/);
    assert.equal(update(2), 'Only `mongodb-2` gets a new revision. The other pods keep the old one.');
    assert.match(update(3), /^No pod gets a new revision, because .* The last pod is `mongodb-2`/);
    assert.match(here(set('updateStr¦ategy: {type: OnDelete}')), /only after you delete them/);
    for (const most of ['2', '"50%"']) {
      const text = here(set(`updateStr¦ategy: {rollingUpdate: {maxUnavailable: ${most}}}`));
      assert.match(text, /^Updates go from `mongodb-2` down to `mongodb-0`\. If the cluster supports/);
    }
  });

  test('describes Recreate, and names its feature gate only where that is off', () => {
    const recreate = (version?: number): string =>
      hovered(set('updateStr¦ategy: {type: Recreate}'), undefined, version).at(-1) ?? '';
    assert.match(recreate(37), /^An update deletes all pods.* gate StatefulSetRecreateStrategy/);
    for (const version of [38, 99, undefined]) {
      assert.match(recreate(version), /^An update deletes all pods/);
      assert.doesNotMatch(recreate(version), /gate/);
    }
  });

  test('describes what happens to volume claims', () => {
    const policy = here(set('persistentVolumeClaimRetention¦Policy: {whenDeleted: Delete}'));
    assert.match(
      policy,
      /deletes these volume claims and their data: `data-mongodb-0`, `data-mongodb-1`, `data-mongodb-2`/,
    );
    assert.match(policy, /Scaling down keeps the volume claims/);
  });

  test('lists the DNS names of pods', () => {
    assert.match(
      here(set('serviceName: mon¦go')),
      /- `mongodb-0\.mongo\.data\.svc\.cluster\.local`\n[^]*mongodb-2/,
    );
    assert.match(here(set('serviceName: mon¦go', 9)), /- and 4 more$/);
  });

  test('escapes names', () => {
    const text = set('serviceName: "[x](command:evil)`¦"').replace('name: mongodb', 'name: "a`b"');
    assert.match(here(text), /- `` a`b-0\.\[x\]\(command:evil\)`\.data\.svc\.cluster\.local ``/);
  });
});

describe('the hover of a toleration', () => {
  test('describes the effect of the toleration', () => {
    assert.match(
      here(agent('{key: node-role.kuber¦netes.io/control-plane, operator: Exists}')),
      /^Pods also run on control-plane nodes\.$/,
    );
    assert.match(here(agent('{oper¦ator: Exists}')), /^Tolerates all taints\. Pods run on all nodes/);
    assert.match(
      here(agent('{key: a, val¦ue: b, effect: NoExecute, tolerationSeconds: 5}')),
      /taint `a=b:NoExecute`\. Pods are evicted 5 s/,
    );
    assert.match(
      here(agent('{key: node.kubernetes.io/disk-pressure, oper¦ator: Exists, effect: NoSchedule}')),
      /adds this toleration automatically/,
    );
    assert.match(
      here(
        agent(
          '{key: node.kubernetes.io/not-ready, oper¦ator: Exists, effect: NoExecute, tolerationSeconds: 5}',
        ),
      ),
      /automatically\. The controller also removes tolerationSeconds/,
    );
  });
});

describe("the hover of a Secret's value", () => {
  const secret = (part: string, value: string): string =>
    `apiVersion: v1\nkind: Secret\nmetadata: {name: a}\n${part}:\n  p: ${value}\n`;

  test('shows the size of the value, never the value itself', () => {
    assert.deepEqual(hovered(secret('data', 'c2Vj¦cmV0')), ['6 bytes decoded']);
    assert.deepEqual(hovered(secret('stringData', 'sécr¦et')), ['7 bytes decoded']);
    assert.deepEqual(hovered(secret('data', '"no bas¦e64!"')), []);
  });
});

test('uses the configured cluster domain in DNS names', () => {
  assert.match(
    hovered(set('service¦Name: db'), 'Corp.Example.').join(),
    /`mongodb-0\.db\.data\.svc\.corp\.example`/,
  );
});
