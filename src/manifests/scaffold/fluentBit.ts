import * as l10n from '@vscode/l10n';
import * as agent from './agentParts.ts';
import { destinationQuestions } from './common.ts';
import type { System, Destination } from './system.ts';
import { nameScalar, pieces, stop, type Piece } from './template.ts';
import * as parts from './parts.ts';

/** Fluent Bit, based on fluent/helm-charts, charts/fluent-bit. */
export function fluentBit(): System {
  return {
    id: 'fluent-bit',
    kind: 'DaemonSet',
    title: 'Fluent Bit',
    description: l10n.t('Lightweight agent that sends container logs to an output of your choice'),
    questions: [...destinationQuestions(['DaemonSet'], 'fluent-bit', 'logging'), agent.nodesQuestion()],
    render({ destination, answer }) {
      return [
        agent.serviceAccount(destination),
        ...agent.logReaderRole(destination),
        configMap(destination),
        daemonSet(destination, answer('nodes')),
      ];
    },
  };
}

function configMap(destination: Destination): readonly Piece[] {
  return pieces`# Restart the DaemonSet after a change: Fluent Bit reads this only when it starts.
apiVersion: v1
kind: ConfigMap
${parts.metadata(destination)}data:
  fluent-bit.yaml: |
    service:
      http_server: on
      http_port: 2020
      health_check: on
    pipeline:
      inputs:
        - name: tail
          path: /var/log/containers/*.log
          # Skips Fluent Bit's own log. Update this if you rename the DaemonSet or change its namespace.
          exclude_path: ${agent.ownLogs(destination, 'fluent-bit')}
          tag: kube.*
          multiline.parser: docker, cri
          # Stores the read position of each file.
          db: /var/lib/fluent-bit/tail.db
          mem_buf_limit: 10MB
          skip_long_lines: on
      filters:
        - name: kubernetes
          match: kube.*
          merge_log: on
          keep_log: off
      outputs:
        # Writes to the pod's own log. For other outputs, see https://docs.fluentbit.io/manual/data-pipeline/outputs
        - name: ${stop('output', 'stdout')}
          match: "*"
`;
}

function daemonSet(destination: Destination, nodes: string): readonly Piece[] {
  const { name } = destination;
  return pieces`${agent.daemonSetHead(destination)}${agent.logAgentPod(destination.name, nodes)}      containers:
        - name: fluent-bit
          image: cr.fluentbit.io/fluent/fluent-bit:${stop('tag', '5.1.1')}
          args: ["--config=/fluent-bit/etc/conf/fluent-bit.yaml"]
          ports:
            - name: http
              containerPort: 2020
          readinessProbe:
            httpGet:
              path: /api/v1/health
              port: http
            periodSeconds: 10
            timeoutSeconds: 5
          livenessProbe:
            httpGet:
              path: /
              port: http
            periodSeconds: 20
            timeoutSeconds: 5
            failureThreshold: 6
${parts.resources('50m', '128Mi')}${parts.containerSecurity}          volumeMounts:
            - name: config
              mountPath: /fluent-bit/etc/conf
              readOnly: true
            - name: logs
              mountPath: /var/log
              readOnly: true
            - name: state
              mountPath: /var/lib/fluent-bit
      volumes:
        - name: config
          configMap:
            name: ${nameScalar(name)}
        - name: logs
          hostPath:
            path: /var/log
            type: Directory
        - name: state
          hostPath:
            path: /var/lib/fluent-bit
            type: DirectoryOrCreate
`;
}
