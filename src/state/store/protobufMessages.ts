import type { Message } from '../../kube/api/protobuf.ts';

// The fields that src/state/objects/trim.ts reads; a test compares the two. Field numbers:
// k8s.io/api/core/v1/generated.proto and k8s.io/apimachinery/pkg/apis/meta/v1/generated.proto

export const OWNER: Message = {
  1: ['kind', 'string'],
  3: ['name', 'string'],
  4: ['uid', 'string'],
  6: ['controller', 'boolean'],
};

const metadata: Message = {
  1: ['name', 'string'],
  3: ['namespace', 'string'],
  5: ['uid', 'string'],
  6: ['resourceVersion', 'string'],
  8: ['creationTimestamp', 'time'],
  9: ['deletionTimestamp', 'time'],
  10: ['deletionGracePeriodSeconds', 'number'],
  11: ['labels', 'strings'],
  13: ['ownerReferences', OWNER, 'repeated'],
};

const condition: Message = {
  1: ['type', 'string'],
  2: ['status', 'string'],
  4: ['lastTransitionTime', 'time'],
  5: ['reason', 'string'],
  6: ['message', 'string'],
};

const containerState: Message = {
  1: ['waiting', { 1: ['reason', 'string'], 2: ['message', 'string'] }],
  2: ['running', { 1: ['startedAt', 'time'] }],
  3: [
    'terminated',
    {
      1: ['exitCode', 'number'],
      2: ['signal', 'number'],
      3: ['reason', 'string'],
      4: ['message', 'string'],
      5: ['startedAt', 'time'],
      6: ['finishedAt', 'time'],
    },
  ],
};

const containerStatus: Message = {
  1: ['name', 'string'],
  2: ['state', containerState],
  3: ['lastState', containerState],
  4: ['ready', 'boolean'],
  5: ['restartCount', 'number'],
  9: ['started', 'boolean'],
};

const probeHandler: Message = { 1: ['', { 1: ['exec', { 1: ['command', 'string', 'repeated'] }] }] };

export const PROBE: Message = {
  ...probeHandler,
  2: ['initialDelaySeconds', 'number'],
  4: ['periodSeconds', 'number'],
  6: ['failureThreshold', 'number'],
};

const container: Message = {
  1: ['name', 'string'],
  2: ['image', 'string'],
  3: ['command', 'string', 'repeated'],
  4: ['args', 'string', 'repeated'],
  6: [
    'ports',
    { 1: ['name', 'string'], 3: ['containerPort', 'number'], 4: ['protocol', 'string'] },
    'repeated',
  ],
  7: ['env', { 1: ['name', 'string'], 2: ['value', 'string'] }, 'repeated'],
  8: ['resources', { 1: ['limits', 'quantities'], 2: ['requests', 'quantities'] }],
  10: ['livenessProbe', probeHandler],
  11: ['readinessProbe', PROBE],
  22: ['startupProbe', PROBE],
  24: ['restartPolicy', 'string'],
};

const nodeSelector: Message = {
  1: [
    'nodeSelectorTerms',
    {
      2: [
        'matchFields',
        { 1: ['key', 'string'], 2: ['operator', 'string'], 3: ['values', 'string', 'repeated'] },
        'repeated',
      ],
    },
    'repeated',
  ],
};

/** The fields that src/state/needs/claims.ts reads. */
export const CLAIM_SOURCES: Message = {
  10: ['persistentVolumeClaim', { 1: ['claimName', 'string'] }],
  29: ['ephemeral', {}],
};

export const VOLUME: Message = { 1: ['name', 'string'], 2: ['', CLAIM_SOURCES] };

export const POD_METADATA: Message = { ...metadata, 14: ['finalizers', 'string', 'repeated'] };

export const POD_SPEC: Message = {
  1: ['volumes', VOLUME, 'repeated'],
  2: ['containers', container, 'repeated'],
  10: ['nodeName', 'string'],
  11: ['hostNetwork', 'boolean'],
  18: [
    'affinity',
    { 1: ['nodeAffinity', { 1: ['requiredDuringSchedulingIgnoredDuringExecution', nodeSelector] }] },
  ],
  20: ['initContainers', container, 'repeated'],
};

export const POD_STATUS: Message = {
  1: ['phase', 'string'],
  2: ['conditions', condition, 'repeated'],
  3: ['message', 'string'],
  4: ['reason', 'string'],
  7: ['startTime', 'time'],
  8: ['containerStatuses', containerStatus, 'repeated'],
  10: ['initContainerStatuses', containerStatus, 'repeated'],
};

export const POD: Message = {
  1: ['metadata', { ...POD_METADATA, 7: ['generation', 'number'], 12: ['annotations', 'strings'] }],
  2: ['spec', POD_SPEC],
  3: ['status', POD_STATUS],
};

export const NODE: Message = {
  1: ['metadata', metadata],
  2: [
    'spec',
    {
      4: ['unschedulable', 'boolean'],
      5: [
        'taints',
        { 1: ['key', 'string'], 2: ['value', 'string'], 3: ['effect', 'string'], 4: ['timeAdded', 'time'] },
        'repeated',
      ],
    },
  ],
  3: [
    'status',
    {
      2: ['allocatable', 'quantities'],
      4: ['conditions', condition, 'repeated'],
      7: ['nodeInfo', { 4: ['kernelVersion', 'string'], 7: ['kubeletVersion', 'string'] }],
    },
  ],
};

export const CLAIM: Message = {
  1: ['metadata', { ...metadata, 12: ['annotations', 'strings'] }],
  2: [
    'spec',
    {
      2: ['resources', { 2: ['requests', 'quantities'] }],
      3: ['volumeName', 'string'],
      5: ['storageClassName', 'stringOrEmpty'],
    },
  ],
  3: ['status', { 1: ['phase', 'string'], 3: ['capacity', 'quantities'] }],
};
