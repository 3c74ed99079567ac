import type { RecommendedImage } from '../../systems/images.ts';
import type { Destination } from './definition.ts';
import { nameScalar } from './template.ts';
import { type Fragment, yaml } from './yamlTag.ts';

// YAML fragments that most manifests share.

export interface Port {
  readonly name: string;
  readonly port: number;
}

/** Returns one of an image's ports under a name. The first is the port for clients. */
export function namedPort({ ports, system }: RecommendedImage, name: string, index = 0): Port {
  const port = ports[index];
  if (port === undefined) throw new Error(`${system} has no port ${index}`);
  return { name, port };
}

export function image({ repository, tag }: RecommendedImage): Fragment {
  return yaml`${repository}:${tag}`;
}

export function metadata({ name, namespace }: Destination, suffix = ''): Fragment {
  return yaml`
    metadata:
      name: ${nameScalar(name + suffix)}
      namespace: ${nameScalar(namespace)}
      labels:
        app.kubernetes.io/name: ${nameScalar(name)}
  `;
}

/** Returns the labels that select pods. `component` tells the StatefulSets of one system apart. */
export function podLabels(name: string, component?: string): Fragment {
  return yaml`
    app.kubernetes.io/name: ${nameScalar(name)}
    ${component !== undefined && `app.kubernetes.io/component: ${component}`}
  `;
}

/** Returns the `selector` of a workload or a PodDisruptionBudget. */
export function selector(name: string, component?: string): Fragment {
  return yaml`
    selector:
      matchLabels:
        ${podLabels(name, component)}
  `;
}

/** Returns the `metadata` of a pod template, with the labels that {@link selector} matches. */
export function podMetadata(name: string, component?: string): Fragment {
  return yaml`
    metadata:
      labels:
        ${podLabels(name, component)}
  `;
}

/** Returns the headless Service. With `peers`, the DNS names of pods resolve before they are ready. */
export function headlessService(
  destination: Destination,
  ports: readonly Port[],
  {
    suffix = '',
    component,
    peers = true,
    firstOrdinal = 0,
  }: {
    readonly suffix?: string;
    readonly component?: string;
    readonly peers?: boolean;
    readonly firstOrdinal?: number;
  } = {},
): Fragment {
  const { name, namespace } = destination;
  const own = name + suffix;
  const unready = yaml`
    # Members must find each other before they are ready.
    publishNotReadyAddresses: true
  `;
  return yaml`
    # Gives each pod a stable DNS name, such as
    # ${own}-${firstOrdinal}.${own}.${namespace}.svc.
    apiVersion: v1
    kind: Service
    ${metadata(destination, suffix)}
    spec:
      clusterIP: None
      ${peers && unready}
      selector:
        ${podLabels(name, component)}
      ports:
        ${ports.map(servicePort)}
  `;
}

export function clientService(
  destination: Destination,
  ports: readonly Port[],
  component?: string,
): Fragment {
  return yaml`
    # For clients: forwards connections to any ready pod.
    apiVersion: v1
    kind: Service
    ${metadata(destination, '-client')}
    spec:
      selector:
        ${podLabels(destination.name, component)}
      ports:
        ${ports.map(servicePort)}
  `;
}

function servicePort({ name, port }: Port): Fragment {
  return yaml`
    - name: ${name}
      port: ${port}
      targetPort: ${name}
  `;
}

export function containerPorts(ports: readonly Port[]): Fragment {
  return yaml`
    ports:
      ${ports.map(containerPort)}
  `;
}

function containerPort({ name, port }: Port): Fragment {
  return yaml`
    - name: ${name}
      containerPort: ${port}
  `;
}

export function fromSecret(variable: string, secretName: string, key: string): Fragment {
  return yaml`
    - name: ${variable}
      valueFrom:
        secretKeyRef:
          name: ${nameScalar(secretName)}
          key: ${key}
  `;
}

/**
 * Returns the variables for an image's credentials. Each key of `login` is either in `names`, such as the
 * user's name, or in the Secret.
 */
export function loginVariables(
  { login = {} }: RecommendedImage,
  secretName: string,
  names: Readonly<Record<string, string>> = {},
): readonly Fragment[] {
  return Object.entries(login).map(([key, [variable = '']]) => {
    const value = names[key];
    return value === undefined ? fromSecret(variable, secretName, key) : plainVariable(variable, value);
  });
}

export function plainVariable(variable: string, value: string): Fragment {
  return yaml`
    - name: ${variable}
      value: ${value}
  `;
}

/** The comment above the credentials of a system that reads them only at its first start. */
export const firstStartOnly = yaml`
  # These take effect only on an empty volume.
  # Later, change a password both in the Secret and in the database.
`;

/**
 * Returns a startup and a readiness probe, by default with the same check. Both must pass without the right
 * password, because that of a database can differ from the one in its Secret.
 */
export function probes(check: Fragment, startupFailures: number, readinessCheck = check): Fragment {
  return yaml`
    startupProbe:
      ${check}
      periodSeconds: 5
      failureThreshold: ${startupFailures}
      timeoutSeconds: 3
    readinessProbe:
      ${readinessCheck}
      periodSeconds: 5
      timeoutSeconds: 3
  `;
}

/** Returns the variable that sets the heap of a JVM. */
export function heap({ image, system }: RecommendedImage, mebibytes: number): Fragment {
  if (!image.heap) throw new Error(`The first image of ${system} needs the field heap.`);
  const { variable, format } = image.heap;
  return yaml`
    # The heap: about half of the memory limit.
    - name: ${variable}
      value: "${format(mebibytes)}"
  `;
}

export function fromField(variable: string, path: string): Fragment {
  return yaml`
    - name: ${variable}
      valueFrom:
        fieldRef:
          fieldPath: ${path}
  `;
}

/** Returns a PodDisruptionBudget that keeps enough members available for a quorum. */
export function disruptionBudget(destination: Destination, component?: string): Fragment {
  const suffix = component === undefined ? '' : `-${component}`;
  return yaml`
    apiVersion: policy/v1
    kind: PodDisruptionBudget
    ${metadata(destination, suffix)}
    spec:
      # Node drains evict one member at a time.
      maxUnavailable: 1
      # Evicts a member that isn't ready only if all others are ready.
      unhealthyPodEvictionPolicy: IfHealthyBudget
      ${selector(destination.name, component)}
  `;
}

export function spread(name: string, component?: string): Fragment {
  return yaml`
    # Prefers different nodes, but doesn't require them.
    topologySpreadConstraints:
      - maxSkew: 1
        topologyKey: kubernetes.io/hostname
        whenUnsatisfiable: ScheduleAnyway
        labelSelector:
          matchLabels:
            ${podLabels(name, component)}
  `;
}

/** Returns the security fields of a pod whose image runs as `uid`. */
export function podSecurity({ uid }: RecommendedImage, user: string): Fragment {
  return yaml`
    enableServiceLinks: false
    automountServiceAccountToken: false
    securityContext:
      runAsNonRoot: true
      runAsUser: ${uid} # ${user} in the image
      runAsGroup: ${uid}
      fsGroup: ${uid} # makes the volume writable
      fsGroupChangePolicy: OnRootMismatch
      seccompProfile:
        type: RuntimeDefault
  `;
}

/** The `securityContext` of a container that needs no privileges. */
export const containerSecurity = yaml`
  securityContext:
    allowPrivilegeEscalation: false
    capabilities:
      drop: ["ALL"]
`;

/** Like {@link containerSecurity}, for a container that writes only to its volumes. */
export const readOnlyContainer = yaml`
  ${containerSecurity}
    readOnlyRootFilesystem: true
`;

/** Returns the writable folders of a {@link readOnlyContainer}. `paths` has a path for each volume name. */
export function temporaryFolders(paths: Readonly<Record<string, string>>): {
  mounts: readonly Fragment[];
  volumes: readonly Fragment[];
} {
  return {
    mounts: Object.entries(paths).map(([name, path]) => volumeMount(name, path)),
    volumes: Object.keys(paths).map(emptyDir),
  };
}

function volumeMount(name: string, path: string): Fragment {
  return yaml`
    - name: ${name}
      mountPath: ${path}
  `;
}

function emptyDir(name: string): Fragment {
  return yaml`
    - name: ${name}
      emptyDir: {}
  `;
}

/** Returns the `resources` of a container. */
export function resources(cpu: string, memory: string): Fragment {
  return yaml`
    resources:
      requests:
        cpu: ${cpu}
        memory: ${memory}
      limits:
        # No CPU limit, because it would throttle the container.
        memory: ${memory}
  `;
}

/** Returns the `volumeClaimTemplates`. `sizes` has the default size for each name. */
export function claims(set: string, sizes: Readonly<Record<string, string>>): Fragment {
  const templates = Object.entries(sizes).map(([name, size], i) => claim(name, size, i === 0));
  return yaml`
    # Each pod gets its own claim, data-${set}-<ordinal>.
    # Claims are kept when the StatefulSet is deleted.
    volumeClaimTemplates:
      ${templates}
  `;
}

function claim(name: string, size: string, first: boolean): Fragment {
  return yaml`
    - metadata:
        name: ${name}
      spec:
        ${first && '# Uses the default StorageClass. Set storageClassName for another one.'}
        accessModes: ["ReadWriteOnce"]
        resources:
          requests:
            storage: ${size}
  `;
}

/** Returns a comma-separated list in double quotes, with one item on each line. */
export function listValue(items: readonly string[]): Fragment {
  // YAML ignores an escaped line break in double quotes, and the indentation after it.
  const lines = items.join(',\\\n') + '"';
  return yaml`
    value: "\\
      ${lines}
  `;
}
