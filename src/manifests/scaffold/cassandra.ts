import * as l10n from '@vscode/l10n';
import { destinationQuestions, sizeQuestion } from './common.ts';
import type { System, Destination } from './system.ts';
import { pieces, stop, type Piece } from './template.ts';
import * as parts from './parts.ts';

const cql = { name: 'cql', port: 9042 };
const ports = [{ name: 'intra-node', port: 7000 }, { name: 'jmx', port: 7199 }, cql];

/**
 * Cassandra from the official image. Its `docker-entrypoint.sh` (docker-library/cassandra) writes the CASSANDRA_* variables to
 * cassandra.yaml. The data center and rack settings require GossipingPropertyFileSnitch. Nodes must join one at a time.
 */
export function cassandra(): System {
  return {
    id: 'cassandra',
    kind: 'StatefulSet',
    title: 'Cassandra',
    description: l10n.t('Official image with one or three nodes'),
    questions: [
      ...destinationQuestions(['StatefulSet', 'Service'], 'cassandra', 'cassandra'),
      {
        type: 'choice',
        id: 'replicas',
        title: l10n.t('Nodes'),
        default: '3',
        options: [
          { value: '3', label: l10n.t('3 nodes'), detail: l10n.t('Supports replication') },
          { value: '1', label: l10n.t('1 node'), detail: l10n.t('For development') },
        ],
      },
      sizeQuestion('20Gi'),
    ],
    render({ destination, answer }) {
      const several = answer('replicas') !== '1';
      return [
        parts.headlessService(destination, ports),
        parts.clientService(destination, [cql]),
        ...(several ? [parts.disruptionBudget(destination)] : []),
        statefulSet(destination, answer('replicas'), several, answer('size')),
      ];
    },
  };
}

function statefulSet(
  destination: Destination,
  replicas: string,
  several: boolean,
  size: string,
): readonly Piece[] {
  const { name, namespace } = destination;
  const ordinals = several ? [0, 1] : [0];
  const host = (n: number): string => `${name}-${n}.${name}.${namespace}.svc.${destination.domain}`;
  // YAML ignores an escaped line break in double quotes.
  const seeds = ordinals
    .map((n) => `                ${host(n)}${n === ordinals.length - 1 ? '"' : ',\\'}\n`)
    .join('');
  return pieces`${parts.statefulSetHead(
    destination,
    pieces`  # Before you scale down, run "nodetool decommission" in the last pod. Otherwise its data is lost.
  replicas: ${replicas}
`,
  )}      # Time for "nodetool drain" to write the data in memory.
      terminationGracePeriodSeconds: 600
${parts.podSecurity(999, 'cassandra')}${several ? parts.spread(name) : ''}      containers:
        - name: cassandra
          image: cassandra:${stop('tag', '5.0.9')}
${parts.containerPorts(ports)}          env:
            - name: CASSANDRA_CLUSTER_NAME
              value: "${stop('cluster', name)}"
            # The nodes through which a new node joins the cluster.
            - name: CASSANDRA_SEEDS
              value: "\\
${seeds}            - name: CASSANDRA_ENDPOINT_SNITCH
              value: GossipingPropertyFileSnitch
            - name: CASSANDRA_DC
              value: "${stop('dc', 'dc1')}"
            - name: CASSANDRA_RACK
              value: "${stop('rack', 'rack1')}"
            # Set both heap sizes or neither.
            - name: MAX_HEAP_SIZE
              value: "${stop('heap', '1G')}"
            - name: HEAP_NEWSIZE
              value: "${stop('newHeap', '200M')}"
${parts.fromField('POD_IP', 'status.podIP')}          lifecycle:
            preStop:
              exec:
                command: ["nodetool", "drain"]
          startupProbe:
            tcpSocket:
              port: cql
            periodSeconds: 10
            failureThreshold: 90
          # Ready when the node's own state is "up, normal". Starting nodetool takes seconds, so this runs rarely.
          readinessProbe:
            exec:
              command: ["sh", "-c", 'nodetool status | grep -q "^UN  *$POD_IP "']
            periodSeconds: 30
            timeoutSeconds: 20
${parts.resources('500m', '2Gi')}${parts.containerSecurity}          volumeMounts:
            - name: data
              mountPath: /var/lib/cassandra
${parts.claims(name, [{ name: 'data', size }])}`;
}
