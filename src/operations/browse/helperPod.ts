import type {
  V1Container,
  V1Job,
  V1PodSecurityContext,
  V1PodSpec,
  V1PodTemplateSpec,
} from '@kubernetes/client-node';
import type { Json } from '../../kube/api/types.ts';

/** The window keeps the Job's deadline this far ahead, so the Job ends with it even if no pod started. */
export const LEASE_SECONDS = 45;
export const MAX_HOURS = 8;

/** The pod template of a claim's StatefulSet, and the name of the claim's volume in it. */
export interface Origin {
  readonly spec: Json<V1PodSpec>;
  readonly volume: string;
}

export interface HelperOptions {
  readonly claim: string;
  readonly image: string;
  readonly user: number;
  readonly origin: Origin | undefined;
  readonly tolerations: Json<V1PodSpec>['tolerations'];
  readonly resources: Json<V1Container>['resources'];
  readonly readOnly: boolean;
  /** Further groups, which the user can then give to files. */
  readonly groups?: readonly number[] | undefined;
}

/** Returns the user, groups and SELinux options with which a set's pods access the volume. */
export function identityOf(origin: Origin | undefined): Json<V1PodSecurityContext> {
  if (!origin) return {};
  const { spec, volume } = origin;
  const container = spec.containers?.find(({ volumeMounts }) =>
    volumeMounts?.some(({ name }) => name === volume),
  );
  const { runAsUser, runAsGroup, seLinuxOptions } = {
    ...spec.securityContext,
    ...container?.securityContext,
  };
  const { fsGroup, supplementalGroups = [] } = spec.securityContext ?? {};
  // With fsGroup, the kubelet would change the group and mode of every file.
  return {
    runAsUser,
    runAsGroup,
    seLinuxOptions,
    supplementalGroups: supplementalGroups.concat(fsGroup ?? []),
  };
}

/** Returns a pod that only mounts a claim. Unless it runs as root, it meets Pod Security's `restricted`. */
export function helperPod(options: HelperOptions): Json<V1PodTemplateSpec> {
  const { claim, image, user, origin, tolerations, resources, readOnly, groups = [] } = options;
  const { imagePullSecrets, nodeSelector } = origin?.spec ?? {};
  const identity = identityOf(origin);
  const isRoot = user === 0;
  return {
    metadata: {
      // With the labels of the set, its Services would select the pod.
      labels: { 'app.kubernetes.io/managed-by': 'kube-sets', 'sidecar.istio.io/inject': 'false' },
      annotations: { 'linkerd.io/inject': 'disabled' },
    },
    spec: {
      restartPolicy: 'Never',
      terminationGracePeriodSeconds: 3,
      automountServiceAccountToken: false,
      enableServiceLinks: false,
      nodeSelector: { ...nodeSelector, 'kubernetes.io/os': 'linux' },
      tolerations,
      // The pod is never ready, in case a webhook adds labels that a Service selects.
      readinessGates: [{ conditionType: 'kubesets/never-ready' }],
      imagePullSecrets,
      securityContext: {
        ...identity,
        supplementalGroups: [...new Set([...(identity.supplementalGroups ?? []), ...groups])],
        runAsUser: user,
        runAsGroup: identity.runAsGroup ?? user,
        runAsNonRoot: !isRoot,
        seccompProfile: { type: 'RuntimeDefault' },
      },
      containers: [
        {
          name: 'files',
          image,
          // The signal and the pause let an upload remove its temporary file.
          command: [
            '/bin/sh',
            '-c',
            `trap 'kill -TERM -1; sleep 2; exit' TERM; sleep ${MAX_HOURS * 3600} & wait`,
          ],
          volumeMounts: [{ name: 'volume', mountPath: '/volume', readOnly }],
          resources,
          securityContext: {
            allowPrivilegeEscalation: false,
            readOnlyRootFilesystem: true,
            // Root needs these to use the files of other users, and to keep their owner.
            capabilities: { drop: ['ALL'], add: isRoot ? ['CHOWN', 'DAC_OVERRIDE', 'FOWNER', 'FSETID'] : [] },
          },
        },
      ],
      volumes: [{ name: 'volume', persistentVolumeClaim: { claimName: claim, readOnly } }],
    },
  };
}

/** Kubernetes deletes an ended Job with its pod. A bare pod would stay, and block its claim's deletion. */
export function helperJob(name: string, template: Json<V1PodTemplateSpec>): Json<V1Job> {
  return {
    apiVersion: 'batch/v1',
    kind: 'Job',
    metadata: { name },
    spec: { backoffLimit: 0, ttlSecondsAfterFinished: 0, activeDeadlineSeconds: LEASE_SECONDS, template },
  };
}
