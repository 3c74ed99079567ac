import { isMap, isSameJson } from '../../base/json.ts';
import type { RawObject } from '../../kube/api/types.ts';
import { defaults, storedDefault } from '../../manifests/schema/defaults.ts';
import { LAST_APPLIED } from '../../plans/model/lastApplied.ts';
import { merged, SERVER_METADATA } from '../../plans/model/mergePatch.ts';
import { STOP_NOTE } from '../../state/objects/stopNote.ts';

/** A merge patch that removes the fields that the server, kubectl or *Scale* maintains. */
const WITHOUT_SERVER_FIELDS = {
  status: null,
  metadata: {
    ...SERVER_METADATA,
    deletionTimestamp: null,
    deletionGracePeriodSeconds: null,
    annotations: {
      [LAST_APPLIED]: null,
      [STOP_NOTE]: null,
      'deprecated.daemonset.template.generation': null,
    },
  },
};

function pickDefaults<Type extends keyof typeof defaults>(
  type: Type,
  ...fields: (keyof (typeof defaults)[Type] & string)[]
) {
  return Object.fromEntries(fields.map((field) => [field, storedDefault(type, field)]));
}

const container = { ...defaults.Container, resources: {} };
const probe = pickDefaults('Probe', 'successThreshold');
const fileVolume = pickDefaults('ConfigMapVolumeSource', 'defaultMode');

/**
 * The defaults that nobody wants to read, by the key of the map or list that has them. The server must
 * restore each of them if a request omits it (pkg/apis/core/v1/defaults.go), or else hiding it would be a
 * change.
 */
const HIDDEN_DEFAULTS = new Map<string, Readonly<Record<string, unknown>>>(
  Object.entries({
    metadata: { annotations: {}, creationTimestamp: null },
    spec: {
      ...pickDefaults('StatefulSetSpec', 'revisionHistoryLimit'),
      ...pickDefaults('PodSpec', 'restartPolicy', 'dnsPolicy', 'schedulerName'),
      ...defaults.PersistentVolumeClaimSpec,
      securityContext: {},
    },
    containers: container,
    initContainers: container,
    ports: defaults.ContainerPort,
    livenessProbe: probe,
    readinessProbe: probe,
    startupProbe: probe,
    httpGet: pickDefaults('HTTPGetAction', 'scheme'),
    fieldRef: defaults.ObjectFieldSelector,
    configMap: fileVolume,
    secret: fileVolume,
    projected: fileVolume,
    downwardAPI: fileVolume,
    hostPath: { type: '' },
    volumeClaimTemplates: { ...defaults.PersistentVolumeClaim, status: { phase: 'Pending' } },
  }),
);

/** Returns a StatefulSet or DaemonSet without its status, the server's metadata and common defaults. */
export function editable({ apiVersion, kind, ...rest }: RawObject): RawObject {
  // Rebuilding the object puts `apiVersion` and `kind` first.
  return withoutDefaults(merged({ apiVersion, kind, ...rest }, WITHOUT_SERVER_FIELDS), '') as RawObject;
}

function withoutDefaults(value: unknown, parentKey: string): unknown {
  if (Array.isArray(value)) return value.map((item) => withoutDefaults(item, parentKey));
  if (!isMap(value)) return value;
  const hidden: Readonly<Record<string, unknown>> = {
    ...HIDDEN_DEFAULTS.get(parentKey),
    // The server copies the name to this deprecated field.
    ...(parentKey === 'spec' && { serviceAccount: value['serviceAccountName'] }),
  };
  const shown = Object.entries(value).filter(([key, field]) => !isSameJson(field, hidden[key]));
  return Object.fromEntries(shown.map(([key, field]) => [key, withoutDefaults(field, key)]));
}
