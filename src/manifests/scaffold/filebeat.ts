import * as l10n from '@vscode/l10n';
import * as agent from './agentParts.ts';
import { destinationQuestions } from './common.ts';
import type { System, Destination } from './system.ts';
import { nameScalar, pieces, stop, type Piece } from './template.ts';
import * as parts from './parts.ts';

/** Filebeat, based on elastic/beats, deploy/kubernetes/filebeat-kubernetes.yaml. */
export function filebeat(): System {
  return {
    id: 'filebeat',
    kind: 'DaemonSet',
    title: 'Filebeat',
    description: l10n.t('Sends container logs to Elasticsearch'),
    questions: [...destinationQuestions(['DaemonSet'], 'filebeat', 'logging'), agent.nodesQuestion()],
    render({ destination, answer }) {
      return [
        agent.serviceAccount(destination),
        ...agent.logReaderRole(destination, '"namespaces", "pods", "nodes"'),
        configMap(destination),
        daemonSet(destination, answer('nodes')),
      ];
    },
  };
}

function configMap(destination: Destination): readonly Piece[] {
  return pieces`# Restart the DaemonSet after a change: Filebeat reads this only when it starts.
apiVersion: v1
kind: ConfigMap
${parts.metadata(destination)}data:
  filebeat.yml: |
    filebeat.inputs:
      - type: filestream
        id: container-logs
        paths: ["/var/log/containers/*.log"]
        # Skips Filebeat's own log. Update this if you rename the DaemonSet or change its namespace.
        prospector.scanner.exclude_files: ['${agent.ownLogs(destination, 'filebeat', '.*')}']
        prospector.scanner.symlinks: true
        prospector.scanner.fingerprint.enabled: true
        file_identity.fingerprint: ~
        parsers:
          - container: ~
    processors:
      - add_kubernetes_metadata:
          host: \${NODE_NAME}
          matchers:
            - logs_path:
                logs_path: /var/log/containers/
    output.elasticsearch:
      hosts: ["${stop('hosts', 'https://elasticsearch.elasticsearch.svc:9200')}"]
      username: \${ELASTICSEARCH_USERNAME:}
      password: \${ELASTICSEARCH_PASSWORD:}
`;
}

function optionalSecret(variable: string, key: string): readonly Piece[] {
  return pieces`            - name: ${variable}
              valueFrom:
                secretKeyRef:
                  name: ${stop('credentials', 'elasticsearch-credentials')}
                  key: ${key}
                  optional: true
`;
}

function daemonSet(destination: Destination, nodes: string): readonly Piece[] {
  const { name } = destination;
  return pieces`${agent.daemonSetHead(destination)}${agent.logAgentPod(destination.name, nodes)}      containers:
        - name: filebeat
          image: docker.elastic.co/beats/filebeat-wolfi:${stop('tag', '9.5.2')}
          args: ["-c", "/etc/filebeat/filebeat.yml", "-e"]
          env:
${parts.fromField('NODE_NAME', 'spec.nodeName')}            # Optional Secret for Elasticsearch.
${optionalSecret('ELASTICSEARCH_USERNAME', 'username')}${optionalSecret('ELASTICSEARCH_PASSWORD', 'password')}          readinessProbe:
            exec:
              command: ["filebeat", "test", "config", "-c", "/etc/filebeat/filebeat.yml"]
            periodSeconds: 60
            timeoutSeconds: 20
${parts.resources('100m', '200Mi')}${parts.containerSecurity}          volumeMounts:
            - name: config
              mountPath: /etc/filebeat
              readOnly: true
            - name: logs
              mountPath: /var/log
              readOnly: true
            # Stores the read position of each file.
            - name: state
              mountPath: /usr/share/filebeat/data
      volumes:
        - name: config
          configMap:
            name: ${nameScalar(name)}
            defaultMode: 0640
        - name: logs
          hostPath:
            path: /var/log
            type: Directory
        - name: state
          hostPath:
            path: /var/lib/filebeat-data
            type: DirectoryOrCreate
`;
}
