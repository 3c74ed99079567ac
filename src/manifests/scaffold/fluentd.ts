import * as l10n from '@vscode/l10n';
import * as agent from './agentParts.ts';
import type { Destination, ScaffoldDefinition } from './definition.ts';
import { logAgentQuestions, type LogStore, logStore } from './logOutput.ts';
import * as parts from './parts.ts';
import { nameScalar } from './template.ts';
import { type Fragment, yaml } from './yamlTag.ts';

// The README of fluent/fluentd-kubernetes-daemonset lists this tag in its release v1.19.3-1.1.
const tag = 'v1.19.3-debian-elasticsearch9-1.1';

/** Fluentd from fluent/fluentd-kubernetes-daemonset, with the image's sources and our own output. */
export function fluentd(): ScaffoldDefinition {
  return {
    id: 'fluentd',
    kind: 'DaemonSet',
    title: 'Fluentd',
    description: l10n.t('Collects container logs, and prints them or sends them to Elasticsearch'),
    ...logAgentQuestions('fluentd'),
    whyPrivileged: agent.mountsHostPaths,
    render(input) {
      const { destination, answer } = input;
      const store = logStore(input);
      return [
        agent.serviceAccount(destination),
        ...agent.logReaderRole(destination),
        configMap(destination, store),
        daemonSet(destination, answer('nodes'), store),
      ];
    },
  };
}

function configMap(destination: Destination, store: LogStore | undefined): Fragment {
  return yaml`
    # Restart the DaemonSet after a change: Fluentd reads this only when it starts.
    apiVersion: v1
    kind: ConfigMap
    ${parts.metadata(destination)}
    data:
      fluent.conf: |
        # The image's settings for metrics, log files and pod metadata.
        @include /fluentd/etc/prometheus.conf
        @include /fluentd/etc/kubernetes.conf
        ${store ? elasticsearchOutput(store) : standardOutput}
      # Replaces the image's parser, which reads only one format.
      tail_container_parse.conf: |
        <parse>
          @type multi_format
          # containerd and CRI-O
          <pattern>
            format cri
            time_format %iso8601
          </pattern>
          # Docker
          <pattern>
            format json
            time_format %iso8601
          </pattern>
        </parse>
  `;
}

const standardOutput = yaml`
  # Writes to the pod's own log. Other outputs: https://docs.fluentd.org/output
  <match **>
    @type stdout
  </match>
`;

function elasticsearchOutput({ scheme, host, port }: LogStore): Fragment {
  const authority = '# For a private certificate authority, mount its certificate and set ca_file.';
  return yaml`
    # In Elasticsearch, the labels "app" and "app.kubernetes.io/name" conflict
    # unless the dots are replaced.
    <filter kubernetes.**>
      @type dedot
      de_dot_nested true
    </filter>
    <match **>
      @type elasticsearch
      ${scheme === 'https' && authority}
      scheme ${scheme}
      host ${host}
      port ${port}
      user "#{ENV['ELASTICSEARCH_USERNAME']}"
      password "#{ENV['ELASTICSEARCH_PASSWORD']}"
      logstash_format true
      # Starts while Elasticsearch is down.
      # Otherwise, the metrics port stays closed and the liveness probe fails.
      verify_es_version_at_startup false
      # For Elasticsearch 8, change this number and the image's tag.
      default_elasticsearch_version 9
      # Keeps using the host above, instead of the addresses of single nodes.
      reload_connections false
      reconnect_on_error true
      # Keeps unsent logs on the node. When the buffer is full, reading pauses.
      <buffer>
        @type file
        path /var/lib/fluentd/buffer
        flush_interval 5s
        chunk_limit_size 2M
        total_limit_size 512M
        retry_forever true
        retry_max_interval 30
      </buffer>
    </match>
  `;
}

const readyWhileRunning = yaml`
  readinessProbe:
    httpGet:
      path: /metrics
      port: metrics
    periodSeconds: 10
    timeoutSeconds: 5
`;

// The image has no curl. The metric is 0 unless a retry is pending (fluent-plugin-prometheus,
// in_prometheus_output_monitor.rb).
const readyWhileSending = yaml`
  # Fails while Fluentd waits to retry a request to Elasticsearch.
  readinessProbe:
    exec:
      command:
        - ruby
        - --disable-gems # halves the CPU time
        - -rnet/http
        - -e
        - exit Net::HTTP.get("127.0.0.1", "/metrics", 24231).scan(/_retry_wait{.*} (.*)/).flatten.all?("0.0")
    initialDelaySeconds: 20
    periodSeconds: 20
    timeoutSeconds: 5
`;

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
              image: fluent/fluentd-kubernetes-daemonset:${tag}
              ports:
                - name: metrics
                  containerPort: 24231
              env:
                # The configuration file, relative to /fluentd/etc.
                - name: FLUENTD_CONF
                  value: custom/fluent.conf
                ${store?.env}
                ${agent.agentLogsComment}
                - name: FLUENT_CONTAINER_TAIL_EXCLUDE_PATH
                  value: ${agent.agentLogs()}
                # Stores the read position of each file in /var/lib/fluentd.
                # Both are required, relative to /var/log.
                - name: FLUENT_POS_DIR
                  value: ../lib/fluentd
                - name: FLUENT_POS_EXTRA_DIR
                  value: ../lib/fluentd
                # Limits the watch to the pods of this node.
                ${parts.fromField('K8S_NODE_NAME', 'spec.nodeName')}
              ${store ? readyWhileSending : readyWhileRunning}
              livenessProbe:
                httpGet:
                  path: /metrics
                  port: metrics
                periodSeconds: 20
                timeoutSeconds: 5
                failureThreshold: 6
              resources:
                requests:
                  cpu: 100m
                  memory: 256Mi
                limits:
                  memory: 512Mi
              ${parts.containerSecurity}
              volumeMounts:
                - name: config
                  mountPath: /fluentd/etc/custom
                  readOnly: true
                - name: config
                  mountPath: /fluentd/etc/tail_container_parse.conf
                  subPath: tail_container_parse.conf
                  readOnly: true
                ${agent.logMounts}
                - name: state
                  mountPath: /var/lib/fluentd
          volumes:
            - name: config
              configMap:
                name: ${nameScalar(name)}
            ${agent.logVolumes('/var/lib/fluentd')}
  `;
}
