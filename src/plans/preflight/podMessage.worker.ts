import type { Message } from '../../kube/api/protobuf.ts';
import {
  CLAIM_SOURCES,
  OWNER,
  POD_METADATA,
  POD_SPEC,
  POD_STATUS,
  PROBE,
} from '../../state/store/protobufMessages.ts';

// The fields of a listed pod that plans read. Field numbers: k8s.io/api/core/v1/generated.proto

const metadata: Message = {
  ...POD_METADATA,
  7: ['generation', 'number'],
  13: ['ownerReferences', { ...OWNER, 5: ['apiVersion', 'string'] }, 'repeated'],
};

const resources: Message = { 1: ['limits', 'quantities'], 2: ['requests', 'quantities'] };

const reference: Message = { 1: ['', { 1: ['name', 'string'] }] };

const configMap: Message = {
  ...reference,
  2: ['items', { 1: ['key', 'string'], 2: ['path', 'string'] }, 'repeated'],
};

const valueFrom: Message = {
  1: ['fieldRef', { 2: ['fieldPath', 'string'] }],
  3: ['configMapKeyRef', { ...reference, 2: ['key', 'string'] }],
};

const container: Message = {
  1: ['name', 'string'],
  2: ['image', 'string'],
  3: ['command', 'string', 'repeated'],
  4: ['args', 'string', 'repeated'],
  5: ['workingDir', 'string'],
  7: ['env', { 1: ['name', 'string'], 2: ['value', 'string'], 3: ['valueFrom', valueFrom] }, 'repeated'],
  8: ['resources', resources],
  9: [
    'volumeMounts',
    {
      1: ['name', 'string'],
      2: ['readOnly', 'boolean'],
      3: ['mountPath', 'string'],
      4: ['subPath', 'string'],
      6: ['subPathExpr', 'string'],
    },
    'repeated',
  ],
  11: ['readinessProbe', PROBE],
  19: ['envFrom', { 1: ['prefix', 'string'], 2: ['configMapRef', reference] }, 'repeated'],
  21: ['volumeDevices', { 1: ['name', 'string'], 2: ['devicePath', 'string'] }, 'repeated'],
  22: ['startupProbe', PROBE],
  24: ['restartPolicy', 'string'],
};

const volume: Message = {
  1: ['name', 'string'],
  2: [
    '',
    {
      ...CLAIM_SOURCES,
      1: ['hostPath', { 1: ['path', 'string'], 2: ['type', 'string'] }],
      2: ['emptyDir', {}],
      6: ['secret', {}],
      7: ['nfs', { 1: ['server', 'string'], 2: ['path', 'string'] }],
      16: ['downwardAPI', {}],
      19: ['configMap', configMap],
      26: ['projected', { 1: ['sources', { 3: ['configMap', configMap] }, 'repeated'] }],
      30: ['image', {}],
    },
  ],
};

const spec: Message = {
  ...POD_SPEC,
  1: ['volumes', volume, 'repeated'],
  2: ['containers', container, 'repeated'],
  4: ['terminationGracePeriodSeconds', 'number'],
  5: ['activeDeadlineSeconds', 'number'],
  20: ['initContainers', container, 'repeated'],
  24: ['priorityClassName', 'string'],
  25: ['priority', 'number'],
  32: ['overhead', 'quantities'],
  40: ['resources', resources],
};

export const POD: Message = { 1: ['metadata', metadata], 2: ['spec', spec], 3: ['status', POD_STATUS] };
