import * as l10n from '@vscode/l10n';
import * as agent from './agentParts.ts';
import { destinationQuestions } from './common.ts';
import type { System, Destination } from './system.ts';
import { pieces, stop, type Piece } from './template.ts';

/** Fluentd from fluent/fluentd-kubernetes-daemonset. The Elasticsearch variant of the image is configured through environment variables. */
export function fluentd(): System {
  return {
    id: 'fluentd',
    kind: 'DaemonSet',
    title: 'Fluentd',
    description: l10n.t('Sends container logs to Elasticsearch'),
    questions: [...destinationQuestions(['DaemonSet'], 'fluentd', 'logging'), agent.nodesQuestion()],
    render({ destination, answer }) {
      return [
        agent.serviceAccount(destination),
        ...agent.logReaderRole(destination),
        daemonSet(destination, answer('nodes')),
      ];
    },
  };
}

function daemonSet(destination: Destination, nodes: string): readonly Piece[] {
  return pieces`${agent.daemonSetHead(destination)}${agent.logAgentPod(destination.name, nodes)}${container(destination)}      volumes:
        - name: logs
          hostPath:
            path: /var/log
            type: Directory
        - name: state
          hostPath:
            path: /var/lib/fluentd
            type: DirectoryOrCreate
`;
}

function container(destination: Destination): readonly Piece[] {
  return pieces`      containers:
        - name: fluentd
          # For amd64. For arm64, use v1.19.3-debian-elasticsearch9-arm64-1.1.
          image: fluent/fluentd-kubernetes-daemonset:${stop('tag', 'v1.19.3-debian-elasticsearch9-1.1')}
          ports:
            - name: metrics
              containerPort: 24231
          env:
            - name: FLUENT_ELASTICSEARCH_HOST
              value: "${stop('host', 'elasticsearch.logging.svc')}"
            - name: FLUENT_ELASTICSEARCH_PORT
              value: "${stop('port', '9200')}"
            - name: FLUENT_ELASTICSEARCH_SCHEME
              value: "${stop('scheme', 'https')}"
            # Optional Secret for Elasticsearch.
            - name: FLUENT_ELASTICSEARCH_USER
              valueFrom:
                secretKeyRef:
                  name: ${stop('credentials', 'elasticsearch-credentials')}
                  key: username
                  optional: true
            - name: FLUENT_ELASTICSEARCH_PASSWORD
              valueFrom:
                secretKeyRef:
                  name: ${stop('credentials', 'elasticsearch-credentials')}
                  key: password
                  optional: true
            # The log format of containerd and CRI-O. The image's default is for Docker.
            - name: FLUENT_CONTAINER_TAIL_PARSER_TYPE
              value: cri
            - name: FLUENT_CONTAINER_TAIL_PARSER_TIME_FORMAT
              value: "%Y-%m-%dT%H:%M:%S.%N%:z"
            # Skips Fluentd's own log. Update this if you rename the DaemonSet or change its namespace.
            - name: FLUENT_CONTAINER_TAIL_EXCLUDE_PATH
              value: ${agent.ownLogs(destination, 'fluentd')}
            # Stores the read position of each file in /var/lib/fluentd. Both are required, relative to /var/log.
            - name: FLUENT_POS_DIR
              value: ../lib/fluentd
            - name: FLUENT_POS_EXTRA_DIR
              value: ../lib/fluentd
            # Limits the watch to the pods of this node.
            - name: K8S_NODE_NAME
              valueFrom:
                fieldRef:
                  fieldPath: spec.nodeName
            # Disables systemd logs, because the journal isn't mounted.
            - name: FLUENTD_SYSTEMD_CONF
              value: disable
          readinessProbe:
            httpGet:
              path: /metrics
              port: metrics
            periodSeconds: 10
            timeoutSeconds: 5
          livenessProbe:
            httpGet:
              path: /metrics
              port: metrics
            periodSeconds: 20
            timeoutSeconds: 5
            failureThreshold: 6
          resources:
            requests:
              cpu: ${stop('cpu', '100m')}
              memory: ${stop('memory', '256Mi')}
            limits:
              memory: ${stop('memoryLimit', '512Mi')}
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop: ["ALL"]
          volumeMounts:
            - name: logs
              mountPath: /var/log
              readOnly: true
            - name: state
              mountPath: /var/lib/fluentd
`;
}
