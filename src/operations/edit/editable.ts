import { isMap, isSameJson } from '../../base/json.ts';
import type { RawObject } from '../../kube/api/types.ts';
import { merged } from '../../plans/model/mergePatch.ts';

/** Removes the fields that the server or kubectl maintains. */
const WITHOUT_SERVER_FIELDS = {
  status: null,
  metadata: {
    uid: null,
    resourceVersion: null,
    generation: null,
    creationTimestamp: null,
    deletionTimestamp: null,
    deletionGracePeriodSeconds: null,
    managedFields: null,
    annotations: {
      'kubectl.kubernetes.io/last-applied-configuration': null,
      'deprecated.daemonset.template.generation': null,
    },
  },
};

const container = {
  terminationMessagePath: '/dev/termination-log',
  terminationMessagePolicy: 'File',
  resources: {},
};
const probe = { successThreshold: 1 };
const files = { defaultMode: 0o644 };

/**
 * The defaults that nobody wants to read, by the key of the map or list that has them. The server must restore each of them if a request
 * omits it (pkg/apis/core/v1/defaults.go), or else hiding it would be a change.
 */
const HIDDEN_DEFAULTS = new Map<string, Readonly<Record<string, unknown>>>(
  Object.entries({
    metadata: { annotations: {}, creationTimestamp: null },
    spec: {
      revisionHistoryLimit: 10,
      restartPolicy: 'Always',
      dnsPolicy: 'ClusterFirst',
      schedulerName: 'default-scheduler',
      securityContext: {},
      volumeMode: 'Filesystem',
    },
    containers: container,
    initContainers: container,
    ports: { protocol: 'TCP' },
    livenessProbe: probe,
    readinessProbe: probe,
    startupProbe: probe,
    httpGet: { scheme: 'HTTP' },
    fieldRef: { apiVersion: 'v1' },
    configMap: files,
    secret: files,
    projected: files,
    downwardAPI: files,
    hostPath: { type: '' },
    volumeClaimTemplates: { apiVersion: 'v1', kind: 'PersistentVolumeClaim', status: { phase: 'Pending' } },
  }),
);

/** Returns a StatefulSet or DaemonSet without its status, the server's metadata and common defaults. */
export function editable({ apiVersion, kind, ...rest }: RawObject): RawObject {
  return withoutDefaults(merged({ apiVersion, kind, ...rest }, WITHOUT_SERVER_FIELDS), '') as RawObject;
}

function withoutDefaults(value: unknown, parentKey: string): unknown {
  if (Array.isArray(value)) return value.map((item) => withoutDefaults(item, parentKey));
  if (!isMap(value)) return value;
  const defaults: Readonly<Record<string, unknown>> = {
    ...HIDDEN_DEFAULTS.get(parentKey),
    // The server copies the name to this deprecated field.
    ...(parentKey === 'spec' && { serviceAccount: value['serviceAccountName'] }),
  };
  const shown = Object.entries(value).filter(([key, field]) => !isSameJson(field, defaults[key]));
  return Object.fromEntries(shown.map(([key, field]) => [key, withoutDefaults(field, key)]));
}
