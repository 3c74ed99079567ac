import * as l10n from '@vscode/l10n';
import * as agent from './agentParts.ts';
import type { Destination, ScaffoldDefinition } from './definition.ts';
import { logAgentQuestions, type LogStore, logStore } from './logOutput.ts';
import * as parts from './parts.ts';
import { nameScalar } from './template.ts';
import { type Fragment, yaml } from './yamlTag.ts';

/** Fluent Bit, based on fluent/helm-charts, charts/fluent-bit. */
export function fluentBit(): ScaffoldDefinition {
  return {
    id: 'fluent-bit',
    kind: 'DaemonSet',
    title: 'Fluent Bit',
    description: l10n.t('Lightweight agent that sends container logs to an output of your choice'),
    ...logAgentQuestions('fluent-bit'),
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
    # Restart the DaemonSet after a change: Fluent Bit reads this only when it starts.
    apiVersion: v1
    kind: ConfigMap
    ${parts.metadata(destination)}
    data:
      fluent-bit.yaml: |
        service:
          http_server: on
          http_port: 2020
          health_check: on
          ${store && buffering}
        pipeline:
          inputs:
            - name: tail
              path: /var/log/containers/*.log
              ${agent.agentLogsComment}
              exclude_path: ${agent.agentLogs()}
              tag: kube.*
              multiline.parser: docker, cri
              # Stores the read position of each file.
              db: /var/lib/fluent-bit/tail.db
              # Also reads the logs that began while the agent wasn't running.
              read_from_head: on
              ${store ? 'storage.type: filesystem' : 'mem_buf_limit: 10MB'}
              skip_long_lines: on
          filters:
            - name: kubernetes
              match: kube.*
          outputs:
            ${store ? elasticsearchOutput(store) : standardOutput}
  `;
}

const standardOutput = yaml`
  # Writes to the pod's own log.
  # For other outputs, see https://docs.fluentbit.io/manual/data-pipeline/outputs
  - name: stdout
    match: "*"
`;

const buffering = yaml`
  # Keeps unsent logs on the node.
  storage.path: /var/lib/fluent-bit/buffer
  # The seconds between flushes, and the longest pause between retries.
  # With lower values, an outage can use up all file descriptors.
  flush: 5
  scheduler.cap: 300
`;

// A lower storage.max_chunks_up or net.max_worker_connections would save memory, but both delay the logs of
// a node with many containers.
const bufferingResources = yaml`
  resources:
    requests:
      cpu: 50m
      memory: 128Mi
    limits:
      # After an outage, up to 128 chunks of about 2 MB are sent at once.
      memory: 512Mi
`;

function elasticsearchOutput({ scheme, host, port }: LogStore): Fragment {
  const tls = yaml`
    # For a private certificate authority, mount its certificate and set
    # tls.ca_file.
    tls: on
    tls.verify_hostname: on
  `;
  return yaml`
    - name: es
      match: "*"
      host: ${host}
      port: ${port}
      ${scheme === 'https' && tls}
      http_user: \${ELASTICSEARCH_USERNAME}
      http_passwd: \${ELASTICSEARCH_PASSWORD}
      logstash_format: on
      # Required since Elasticsearch 8.
      suppress_type_name: on
      # In Elasticsearch, the labels "app" and "app.kubernetes.io/name" conflict
      # unless the dots are replaced.
      replace_dots: on
      # Prevents duplicates after a retry.
      generate_id: on
      # Reads responses of any size.
      buffer_size: false
      retry_limit: no_limits
      # When the buffer is full, the oldest logs are dropped.
      storage.total_limit_size: 512M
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
              image: cr.fluentbit.io/fluent/fluent-bit:5.1.1
              args: ["--config=/fluent-bit/etc/conf/fluent-bit.yaml"]
              ports:
                - name: http
                  containerPort: 2020
              ${store && env(store)}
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
              ${store ? bufferingResources : parts.resources('50m', '128Mi')}
              ${parts.readOnlyContainer}
              volumeMounts:
                - name: config
                  mountPath: /fluent-bit/etc/conf
                  readOnly: true
                ${agent.logMounts}
                - name: state
                  mountPath: /var/lib/fluent-bit
          volumes:
            - name: config
              configMap:
                name: ${nameScalar(name)}
            ${agent.logVolumes('/var/lib/fluent-bit')}
  `;
}

function env(store: LogStore): Fragment {
  return yaml`
    env:
      ${store.env}
  `;
}
