import { busybox } from '../../dev/cluster/realNode/images/busybox/image.ts';
import { workload } from '../../dev/cluster/workload.ts';

export const RESTRICTED = { 'pod-security.kubernetes.io/enforce': 'restricted' };

/**
 * Returns a container that meets the Pod Security level `restricted`, and mounts the volume `data` at
 * `/data`.
 */
export function restrictedContainer(fields: object): object {
  return {
    name: 'main',
    image: busybox.name,
    volumeMounts: [{ name: 'data', mountPath: '/data' }],
    securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: ['ALL'] } },
    ...fields,
  };
}

/** Returns a StatefulSet for the real node, whose pods run as user 999 and have the claim `data`. */
export function restrictedSet(name: string, container: object, podSpec: object = {}, spec: object = {}) {
  const claim = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '100Mi' } } };
  return workload('StatefulSet', name, {
    spec: { serviceName: name, volumeClaimTemplates: [{ metadata: { name: 'data' }, spec: claim }], ...spec },
    podSpec: {
      nodeSelector: { 'kubernetes.io/hostname': 'real-1' },
      terminationGracePeriodSeconds: 2,
      securityContext: {
        runAsNonRoot: true,
        runAsUser: 999,
        runAsGroup: 999,
        seccompProfile: { type: 'RuntimeDefault' },
      },
      containers: [restrictedContainer(container)],
      ...podSpec,
    },
  });
}
