import * as l10n from '@vscode/l10n';
import * as agent from './agentParts.ts';
import type { Destination, ScaffoldDefinition } from './definition.ts';
import { logAgentQuestions, type LogStore, logStore } from './logOutput.ts';
import * as parts from './parts.ts';
import { nameScalar } from './template.ts';
import { type Fragment, yaml } from './yamlTag.ts';

/** Filebeat, based on elastic/beats, deploy/kubernetes/filebeat-kubernetes.yaml, which also has no probes. */
export function filebeat(): ScaffoldDefinition {
  return {
    id: 'filebeat',
    kind: 'DaemonSet',
    title: 'Filebeat',
    description: l10n.t('Collects container logs, and prints them or sends them to Elasticsearch'),
    ...logAgentQuestions('filebeat'),
    whyPrivileged: agent.mountsHostPaths,
    render(input) {
      const { destination, answer } = input;
      const store = logStore(input);
      return [
        agent.serviceAccount(destination),
        ...agent.logReaderRole(destination, '"namespaces", "pods", "nodes"'),
        configMap(destination, store),
        daemonSet(destination, answer('nodes'), store),
      ];
    },
  };
}

function configMap(destination: Destination, store: LogStore | undefined): Fragment {
  return yaml`
    # Restart the DaemonSet after a change: Filebeat reads this only when it starts.
    apiVersion: v1
    kind: ConfigMap
    ${parts.metadata(destination)}
    data:
      filebeat.yml: |
        filebeat.inputs:
          - type: filestream
            id: container-logs
            paths: ["/var/log/containers/*.log"]
            ${agent.agentLogsComment}
            prospector.scanner.exclude_files: ['${agent.agentLogs('[^_]*')}']
            prospector.scanner.symlinks: true
            prospector.scanner.fingerprint.enabled: true
            file_identity.fingerprint: ~
            parsers:
              - container: ~
        processors:
          - add_kubernetes_metadata:
              node: \${NODE_NAME}
              # Loads the pods before reading logs. Otherwise, the first lines have no
              # pod metadata.
              wait_for_metadata: true
              matchers:
                - logs_path:
                    logs_path: /var/log/containers/
        ${store ? elasticsearchOutput(store) : standardOutput}
  `;
}

const standardOutput = yaml`
  # Writes to the pod's own log.
  # For other outputs, see https://www.elastic.co/docs/reference/beats/filebeat
  output.console:
    pretty: false
`;

function elasticsearchOutput({ scheme, host, port }: LogStore): Fragment {
  const authority = yaml`
    # For a private certificate authority, mount its certificate and set
    # ssl.certificate_authorities.
  `;
  return yaml`
    # Keeps unsent logs on the node. When the queue is full, reading pauses.
    queue.disk:
      max_size: 512MB
    output.elasticsearch:
      ${scheme === 'https' && authority}
      hosts: ["${scheme}://${host}:${port}"]
      username: \${ELASTICSEARCH_USERNAME}
      password: \${ELASTICSEARCH_PASSWORD}
  `;
}

function daemonSet(destination: Destination, nodes: string, store: LogStore | undefined): Fragment {
  const { name } = destination;
  return yaml`
    apiVersion: apps/v1
    kind: DaemonSet
    ${parts.metadata(destination)}
    spec:
      ${parts.selector(name)}
      ${agent.updateStrategy}
      template:
        ${parts.podMetadata(name)}
        spec:
          ${agent.logAgentPod(name, nodes)}
          containers:
            - name: ${agent.logAgentName}
              image: docker.elastic.co/beats/filebeat-wolfi:9.5.2
              args: ["-c", "/etc/filebeat/filebeat.yml", "-e"]
              env:
                ${parts.fromField('NODE_NAME', 'spec.nodeName')}
                ${store?.env}
              ${parts.resources('100m', '200Mi')}
              ${parts.containerSecurity}
              volumeMounts:
                - name: config
                  mountPath: /etc/filebeat
                  readOnly: true
                ${agent.logMounts}
                # Stores the read position of each file, and any unsent logs.
                - name: state
                  mountPath: /usr/share/filebeat/data
          volumes:
            - name: config
              configMap:
                name: ${nameScalar(name)}
                defaultMode: 0640
            ${agent.logVolumes('/var/lib/filebeat-data')}
  `;
}
