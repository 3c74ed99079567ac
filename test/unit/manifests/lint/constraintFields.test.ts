import assert from 'node:assert/strict';
import { test } from 'node:test';
import { find } from './support.ts';

// Each case names the field that the API server reports.

const pod = 'restartPolicy: Never, containers: [{name: a, image: registry.example/a:1}]';
const job = (fields: string, spec = pod): string => `{template: {spec: {${spec}}}, ${fields}}`;
const indexed = (fields: string): string => job(`completionMode: Indexed, completions: 3, ${fields}`);
const onFailure = (rule: string): string => job(`podFailurePolicy: {rules: [{action: FailJob, ${rule}}]}`);
const target = 'scaleTargetRef: {apiVersion: apps/v1, kind: StatefulSet, name: web}, maxReplicas: 5';
const metric = (fields: string): string => `{${target}, metrics: [{${fields}}]}`;
const policy = (ingress: string): string => `{podSelector: {}, ingress: [${ingress}]}`;
const claim = (fields: string): string =>
  `{accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}, ${fields}}`;

const volumes = (list: string): string => `{${pod}, volumes: [${list}]}`;
const ephemeral = `{name: a, ephemeral: {volumeClaimTemplate: {spec: ${claim('')}}}}`;

const cases: Readonly<Record<string, readonly (readonly [spec: string, field: string | undefined])[]>> = {
  'batch/v1 Job': [
    [job('podReplacementPolicy: Failed, podFailurePolicy: {rules: []}'), undefined],
    [job('podReplacementPolicy: TerminatingOrFailed, podFailurePolicy: {rules: []}'), 'podReplacementPolicy'],
    [job('podFailurePolicy: {rules: []}', pod.replace('Never', 'OnFailure')), 'template.spec.restartPolicy'],
    [job('backoffLimitPerIndex: 1'), 'backoffLimitPerIndex'],
    [job('successPolicy: {rules: [{succeededCount: 1}]}'), 'successPolicy'],
    [indexed('maxFailedIndexes: 1'), 'backoffLimitPerIndex'],
    [indexed('backoffLimitPerIndex: 1, maxFailedIndexes: 4'), 'maxFailedIndexes'],
    [indexed('parallelism: 100001'), 'parallelism'],
    [indexed('successPolicy: {rules: []}'), 'successPolicy.rules'],
    [indexed('successPolicy: {rules: [{}]}'), 'successPolicy.rules[0]'],
    [indexed('successPolicy: {rules: [{succeededIndexes: "0,2", succeededCount: 2}]}'), undefined],
    [
      indexed('successPolicy: {rules: [{succeededIndexes: "2,1"}]}'),
      'successPolicy.rules[0].succeededIndexes',
    ],
    [indexed('successPolicy: {rules: [{succeededCount: 4}]}'), 'successPolicy.rules[0].succeededCount'],
    [onFailure('onExitCodes: {containerName: a, operator: In, values: [1]}'), undefined],
    [
      onFailure('onExitCodes: {containerName: b, operator: In, values: [1]}'),
      'podFailurePolicy.rules[0].onExitCodes.containerName',
    ],
    [onFailure('onExitCodes: {operator: In, values: []}'), 'podFailurePolicy.rules[0].onExitCodes.values'],
    [onFailure('onPodConditions: []'), 'podFailurePolicy.rules[0]'],
    [
      job('podFailurePolicy: {rules: [{action: FailIndex, onExitCodes: {operator: In, values: [1]}}]}'),
      'podFailurePolicy.rules[0].action',
    ],
  ],
  'autoscaling/v2 HorizontalPodAutoscaler': [
    ['{scaleTargetRef: {kind: ReplicationController, name: web}, maxReplicas: 5}', undefined],
    ['{scaleTargetRef: {kind: StatefulSet, name: web}, maxReplicas: 5}', 'scaleTargetRef.apiVersion'],
    ['{maxReplicas: 5}', 'scaleTargetRef'],
    [
      metric('type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 80}}'),
      undefined,
    ],
    [metric('type: Resource'), 'metrics[0].resource'],
    [
      metric('type: Resource, resource: {name: cpu, target: {type: Utilization}}'),
      'metrics[0].resource.target.averageUtilization',
    ],
    [
      metric('type: Pods, pods: {metric: {name: a}, target: {type: AverageValue, averageValue: 0}}'),
      'metrics[0].pods.target.averageValue',
    ],
    [`{${target}, behavior: {scaleUp: {tolerance: -1}}}`, 'behavior.scaleUp.tolerance'],
  ],
  'networking.k8s.io/v1 NetworkPolicy': [
    [policy('{from: [{podSelector: {}, namespaceSelector: {}}]}'), undefined],
    [policy('{from: [{}]}'), 'ingress[0].from[0]'],
    [policy('{from: [{ipBlock: {cidr: 10.0.0.0/8, except: [10.1.0.0/16]}}]}'), undefined],
    [
      policy('{from: [{ipBlock: {cidr: 10.0.0.0/8, except: [11.0.0.0/16]}}]}'),
      'ingress[0].from[0].ipBlock.except[0]',
    ],
    [policy('{ports: [{port: 80, endPort: 90}]}'), undefined],
    [policy('{ports: [{port: http, endPort: 90}]}'), 'ingress[0].ports[0].endPort'],
    [policy('{ports: [{endPort: 90}]}'), 'ingress[0].ports[0].endPort'],
  ],
  'v1 Pod': [
    [volumes('{name: a, image: {reference: a}}'), undefined],
    [volumes('{name: a, image: {pullPolicy: Always}}'), 'volumes[0].image.reference'],
    [
      volumes('{name: a, csi: {driver: a, nodePublishSecretRef: {}}}'),
      'volumes[0].csi.nodePublishSecretRef.name',
    ],
    [volumes(`${ephemeral}, {name: b, persistentVolumeClaim: {claimName: a}}`), undefined],
    [
      volumes(`${ephemeral}, {name: b, persistentVolumeClaim: {claimName: web-a}}`),
      'volumes[1].persistentVolumeClaim.claimName',
    ],
    [
      volumes(
        '{name: a, projected: {sources: [{podCertificate: {signerName: a, keyType: ED25519, keyPath: a}}]}}',
      ),
      'volumes[0].projected.sources[0].podCertificate.signerName',
    ],
    [`{${pod.replace('registry.example/a:1', '" a:1"')}}`, 'containers[0].image'],
  ],
  'v1 Service': [
    ['{type: NodePort, ports: [{port: 80, nodePort: 30080}]}', undefined],
    ['{type: NodePort, ports: [{port: 80, nodePort: 80}]}', 'ports[0].nodePort'],
    ['{type: ExternalName, externalName: db.example.org.}', undefined],
    ['{type: ExternalName}', 'externalName'],
    ['{ports: [{port: 80}], externalIPs: [127.0.0.1]}', 'externalIPs[0]'],
    [
      '{type: LoadBalancer, ports: [{port: 80}], loadBalancerSourceRanges: [10.0.0.0/8, 10.0.0.1]}',
      'loadBalancerSourceRanges[1]',
    ],
  ],
  'policy/v1 PodDisruptionBudget': [
    ['{selector: {}, maxUnavailable: 50%}', undefined],
    ['{selector: {}, maxUnavailable: 101%}', 'maxUnavailable'],
    ['{selector: {}, minAvailable: -1}', 'minAvailable'],
  ],
  'v1 PersistentVolumeClaim': [
    [claim('dataSource: {kind: PersistentVolumeClaim, name: a}'), undefined],
    // The API server drops an invalid dataSource.
    [claim('dataSource: {kind: Pod, name: a}'), undefined],
    [claim('dataSourceRef: {kind: Pod, name: a}'), 'dataSourceRef.kind'],
    [claim('dataSource: {kind: PersistentVolumeClaim, name: ""}'), 'dataSource.name'],
    [claim('').replace('ReadWriteOnce', 'ReadWriteOncePod, ReadWriteOnce'), 'accessModes[0]'],
  ],
};

for (const [type, specs] of Object.entries(cases)) {
  const [apiVersion = '', kind = ''] = type.split(' ');
  for (const [spec, field] of specs) {
    test(`${kind} ${spec}: ${field ?? 'valid'}`, () => {
      const text = `apiVersion: ${apiVersion}\nkind: ${kind}\nmetadata: {name: web}\nspec: ${spec}\n`;
      const errors = find(text).filter(({ severity }) => severity === 'error');
      assert.deepEqual(
        errors.map(({ path }) => path),
        field === undefined ? [] : [`spec.${field}`],
        errors.map(({ message }) => message).join('\n'),
      );
    });
  }
}
