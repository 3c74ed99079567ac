import { HELPER_PREFIX } from '../../src/domain/names.ts';
import { volumesFolder } from './cleanUp.ts';
import { realNodeName } from './nodes.ts';

// The control plane and the simulated pods are processes of this machine. These admission policies reject the
// requests that would make them run a command, or delete a folder of the user.

const apiVersion = 'admissionregistration.k8s.io/v1';
const writes = ['CREATE', 'UPDATE'];

interface Policy {
  readonly name: string;
  readonly rule: Readonly<Record<'apiGroups' | 'resources' | 'operations', readonly string[]>>;
  /** A CEL expression that is true for allowed requests. */
  readonly expression: string;
  readonly message: string;
  /** If true, the expression must hold for each pod in the request's namespace, which it gets as `params`. */
  readonly readsPods?: boolean;
}

/** KWOK refuses these requests too, because it has no Exec objects, but its message has no remedy. */
const noCommands: Policy = {
  name: 'simulated-pods',
  rule: { apiGroups: [''], resources: ['pods/exec', 'pods/attach'], operations: ['CONNECT'] },
  expression: `params.metadata.name != request.name || params.spec.?nodeName.orValue('') == '${realNodeName}'`,
  message:
    'This pod is simulated, so it has no shell and no files. For real containers, start with --real-node.',
  readsPods: true,
};

/** Back Up tries its temporary pod as a dry run, so this policy lets it refuse before it asks anything. */
export const noTemporaryPods = (hasRealNode: boolean): Policy => ({
  name: 'simulated-volumes',
  rule: { apiGroups: [''], resources: ['pods'], operations: ['CREATE'] },
  expression: [
    `!request.name.startsWith('${HELPER_PREFIX}')`,
    ...(hasRealNode ? ['!object.spec.?nodeSelector.?simulated.hasValue()'] : []),
  ].join(' || '),
  message: hasRealNode
    ? 'This workload runs on simulated nodes, which have no files.'
    : 'The nodes are simulated, so they have no files. For real containers, start with --real-node.',
});

const policies: readonly Policy[] = [
  {
    name: 'simulated-ports',
    rule: {
      apiGroups: ['kwok.x-k8s.io'],
      resources: ['portforwards', 'clusterportforwards'],
      operations: writes,
    },
    expression: 'object.spec.forwards.all(forward, !has(forward.command))',
    message: "A simulated pod can't run a command.",
  },
  // The controller manager deletes the folder of a released hostPath volume if its path contains /tmp/.
  {
    name: 'local-folders',
    rule: { apiGroups: [''], resources: ['persistentvolumes'], operations: writes },
    expression: [
      '!has(object.spec.hostPath)',
      "object.spec.persistentVolumeReclaimPolicy == 'Retain'",
      `object.spec.hostPath.path.matches('^${volumesFolder}[0-9a-f-]+$')`,
    ].join(' || '),
    message:
      'A hostPath is a folder of your computer. Use the reclaim policy "Retain", so that it is never deleted.',
  },
];

/** Returns the ValidatingAdmissionPolicies that protect this machine, and their bindings. */
export function hostPolicies(kubeletRefuses: boolean, others: readonly Policy[]): readonly object[] {
  return policies
    .concat(kubeletRefuses ? [] : noCommands, others)
    .flatMap(({ name, rule, expression, message, readsPods }) => [
      {
        apiVersion,
        kind: 'ValidatingAdmissionPolicy',
        metadata: { name },
        spec: {
          paramKind: readsPods ? { apiVersion: 'v1', kind: 'Pod' } : undefined,
          matchConstraints: { resourceRules: [{ ...rule, apiVersions: ['*'] }] },
          validations: [{ expression, message }],
        },
      },
      {
        apiVersion,
        kind: 'ValidatingAdmissionPolicyBinding',
        metadata: { name },
        spec: {
          policyName: name,
          paramRef: readsPods ? { selector: {}, parameterNotFoundAction: 'Allow' } : undefined,
          validationActions: ['Deny'],
        },
      },
    ]);
}
