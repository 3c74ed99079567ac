import * as l10n from '@vscode/l10n';
import * as node from './agentParts.ts';
import { imageQuestion, pathQuestion, destinationQuestions, textScalar } from './common.ts';
import type { System, Destination } from './system.ts';
import { nameScalar, pieces, stop, type Piece } from './template.ts';
import * as parts from './parts.ts';

export function genericDaemonSet(): System {
  return {
    id: 'daemonset',
    kind: 'DaemonSet',
    title: l10n.t('Other agent'),
    description: l10n.t('Reads a host path, and stores its own state on the node'),
    questions: [
      ...destinationQuestions(['DaemonSet'], 'agent', 'agents'),
      imageQuestion('registry.example.com/agent:1.0.0'),
      pathQuestion('reads', l10n.t('Host path to read'), '/var/log'),
      node.nodesQuestion(),
    ],
    render({ destination, answer }) {
      return [
        node.serviceAccount(destination),
        agent(destination, textScalar(answer('image')), answer('reads'), answer('nodes')),
      ];
    },
  };
}

function agent(destination: Destination, image: string, hostPath: string, nodes: string): readonly Piece[] {
  const { name } = destination;
  return pieces`${node.daemonSetHead(destination)}      serviceAccountName: ${nameScalar(name)}
      automountServiceAccountToken: ${stop('token', 'false')} # set to true if the agent uses the Kubernetes API
      terminationGracePeriodSeconds: 30
${node.tolerations(nodes)}      nodeSelector:
        kubernetes.io/os: linux
      securityContext:
        runAsUser: 0 # many files of a node are readable only by root
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: agent
          image: ${image}
          env:
${parts.fromField('NODE_NAME', 'spec.nodeName')}${parts.resources('50m', '128Mi')}${parts.containerSecurity}          volumeMounts:
            - name: host
              mountPath: ${textScalar(`/host${hostPath === '/' ? '' : hostPath}`)}
              readOnly: true
            - name: state
              mountPath: /var/lib/agent
      volumes:
        - name: host
          hostPath:
            path: ${textScalar(hostPath)}
            type: Directory
        # Kept on the node when the pod is replaced.
        - name: state
          hostPath:
            path: /var/lib/${name}
            type: DirectoryOrCreate
`;
}
