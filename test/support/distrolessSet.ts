import { busybox } from '../../dev/cluster/realNode/images/busybox/image.ts';
import { distroless } from '../../dev/cluster/realNode/images/distroless/image.ts';
import { workload } from '../../dev/cluster/workload.ts';

/**
 * Returns a StatefulSet for the real node whose container `main` has no shell. It meets the Pod Security
 * level `restricted`. Only its user can read `/data/answer` on its volume. The same file is mounted with
 * `subPath` at `/etc/answer`.
 */
export function distrolessSet(name: string, container: object = {}): object {
  const data = { name: 'data', mountPath: '/data' };
  const securityContext = {
    runAsUser: 1234,
    runAsGroup: 1234,
    allowPrivilegeEscalation: false,
    capabilities: { drop: ['ALL'] },
  };
  const write = ['/bin/sh', '-c', 'umask 077; echo forty-two > /data/answer'];
  const volumeMounts = [
    { ...data, readOnly: true },
    { name: 'data', mountPath: '/etc/answer', subPath: 'answer' },
  ];
  const spec = {
    nodeSelector: { 'kubernetes.io/hostname': 'real-1' },
    terminationGracePeriodSeconds: 1,
    securityContext: { runAsNonRoot: true, seccompProfile: { type: 'RuntimeDefault' } },
    initContainers: [
      { name: 'write', image: busybox.name, command: write, volumeMounts: [data], securityContext },
    ],
    containers: [{ name: 'main', image: distroless.name, volumeMounts, securityContext, ...container }],
  };
  const claim = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Mi' } } };
  return workload('StatefulSet', name, {
    spec: { serviceName: name, volumeClaimTemplates: [{ metadata: { name: 'data' }, spec: claim }] },
    podSpec: spec,
  });
}
