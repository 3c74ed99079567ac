import * as l10n from '@vscode/l10n';
import type { ChoiceQuestion, Destination } from './definition.ts';
import { metadata } from './parts.ts';
import { nameScalar } from './template.ts';
import { type Fragment, yaml } from './yamlTag.ts';

// Parts that most node agents have in common.

export function nodesQuestion(
  suggestion: 'ordinary' | 'controlPlane' | 'every' = 'ordinary',
): ChoiceQuestion {
  return {
    type: 'choice',
    id: 'nodes',
    title: l10n.t('Nodes'),
    default: suggestion,
    options: [
      {
        value: 'ordinary',
        label: l10n.t('Nodes without taints'),
        detail: l10n.t('Excludes the control plane'),
      },
      {
        value: 'controlPlane',
        label: l10n.t('Nodes without taints, and the control plane'),
        detail: l10n.t('Tolerates node-role.kubernetes.io/control-plane'),
      },
      {
        value: 'every',
        label: l10n.t('All nodes'),
        detail: l10n.t('Tolerates all taints, including those that evict pods'),
      },
    ],
  };
}

export function tolerations(nodes: string): Fragment {
  if (nodes === 'controlPlane') {
    return yaml`
      tolerations:
        - key: node-role.kubernetes.io/control-plane
          operator: Exists
          effect: NoSchedule
    `;
  }
  if (nodes === 'every') {
    return yaml`
      tolerations:
        - operator: Exists # all taints, including those that evict pods
    `;
  }
  return yaml`
    tolerations: [] # excludes nodes with taints, such as the control plane
  `;
}

export function serviceAccount(destination: Destination): Fragment {
  return yaml`
    apiVersion: v1
    kind: ServiceAccount
    ${metadata(destination)}
  `;
}

/** Returns the ClusterRole and binding with which a log agent reads the metadata of pods. */
export function logReaderRole(
  destination: Destination,
  resources = '"namespaces", "pods"',
): readonly Fragment[] {
  const { name, namespace } = destination;
  // Includes the namespace, so that the scaffold can be used in several namespaces.
  const roleName = nameScalar(`${name}-${namespace}`);
  const roleMetadata = yaml`
    metadata:
      name: ${roleName}
      labels:
        app.kubernetes.io/name: ${nameScalar(name)}
  `;
  return [
    yaml`
      # Required to add pod names and labels to log entries.
      apiVersion: rbac.authorization.k8s.io/v1
      kind: ClusterRole
      ${roleMetadata}
      rules:
        - apiGroups: [""]
          resources: [${resources}]
          verbs: ["get", "list", "watch"]
    `,
    yaml`
      apiVersion: rbac.authorization.k8s.io/v1
      kind: ClusterRoleBinding
      ${roleMetadata}
      roleRef:
        apiGroup: rbac.authorization.k8s.io
        kind: ClusterRole
        name: ${roleName}
      subjects:
        - kind: ServiceAccount
          name: ${nameScalar(name)}
          namespace: ${nameScalar(namespace)}
    `,
  ];
}

/** The reason why an agent with `hostPath` volumes needs a privileged namespace. */
export const mountsHostPaths = yaml`
  # The agent mounts folders of its node, which the Pod Security level "baseline"
  # forbids.
`;

/** Takes the place of `priorityClassName`, because no built-in class works in every cluster. */
export const priorityAdvice = yaml`
  # To preempt other pods on a full node, set priorityClassName. Some clusters allow
  # system-node-critical only in namespaces that have a ResourceQuota for it.
`;

/** The `updateStrategy` of a DaemonSet. */
export const updateStrategy = yaml`
  updateStrategy:
    type: RollingUpdate
    rollingUpdate:
      # The number of nodes that are updated at the same time.
      maxUnavailable: 10%
`;

/** The container name of all log agents, by which they skip each other's logs. */
export const logAgentName = 'node-log-agent';

/**
 * Returns a pattern for the log files of all log agents. The kubelet names them
 * `<pod>_<namespace>_<container>-<ID>.log`. `wildcard` matches any text: `*` in a glob, `[^_]*` in a regular
 * expression.
 */
export function agentLogs(wildcard = '*'): string {
  return `/var/log/containers/${wildcard}_${wildcard}_${logAgentName}-${wildcard}.log`;
}

export const agentLogsComment = yaml`
  # Skips containers named ${logAgentName}.
  # An agent that reads its own output loops endlessly.
`;

/** Returns the beginning of a log agent's pod spec, up to `containers`. */
export function logAgentPod(name: string, nodes: string): Fragment {
  return yaml`
    serviceAccountName: ${nameScalar(name)}
    ${priorityAdvice}
    terminationGracePeriodSeconds: 30
    ${tolerations(nodes)}
    nodeSelector:
      kubernetes.io/os: linux
    securityContext:
      runAsUser: 0 # container logs are readable only by root
      seccompProfile:
        type: RuntimeDefault
  `;
}

/** The `volumeMounts` items for the logs in {@link logVolumes}. */
export const logMounts = yaml`
  - name: logs
    mountPath: /var/log
    readOnly: true
  - name: docker-logs
    mountPath: /var/lib/docker/containers
    readOnly: true
`;

/** Returns the volumes `logs`, `docker-logs` and `state` of a log agent. */
export function logVolumes(statePath: string): Fragment {
  return yaml`
    - name: logs
      hostPath:
        path: /var/log
        type: Directory
    # With the Docker runtime, /var/log has only links to this folder.
    # It has no type, so that the pod also starts on nodes without Docker.
    - name: docker-logs
      hostPath:
        path: /var/lib/docker/containers
    - name: state
      hostPath:
        path: ${statePath}
        type: DirectoryOrCreate
  `;
}
