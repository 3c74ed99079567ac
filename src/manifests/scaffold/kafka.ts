import * as l10n from '@vscode/l10n';
import { destinationQuestions, sizeQuestion } from './common.ts';
import type { Objects, System, Destination } from './system.ts';
import { pieces, stop, type Piece, type RandomBytes } from './template.ts';
import * as parts from './parts.ts';

const broker = { name: 'kafka', port: 9092 };
const controller = { name: 'controller', port: 9093 };
/** The ID of the first broker. Controllers have lower IDs. */
const firstBroker = 100;

/**
 * Kafka in KRaft mode from the official image (apache/kafka, docker/). `KAFKA_A_B` sets the property `a.b`. If any property is set, the
 * image ignores its default configuration. Therefore, all required properties must be set.
 */
export function kafka(): System {
  return {
    id: 'kafka',
    kind: 'StatefulSet',
    title: 'Kafka',
    description: l10n.t('Official image in KRaft mode, without ZooKeeper'),
    questions: [
      // The StatefulSets are named <name>-controller and <name>-broker.
      ...destinationQuestions(['StatefulSet', 'Service'], 'kafka', 'kafka', '-controller'.length),
      {
        type: 'choice',
        id: 'shape',
        title: l10n.t('Topology'),
        default: 'cluster',
        options: [
          {
            value: 'cluster',
            label: l10n.t('3 controllers and 3 brokers'),
            detail: l10n.t('Survives the loss of one controller and one broker'),
          },
          {
            value: 'single',
            label: l10n.t('1 pod as controller and broker'),
            detail: l10n.t('For development, without replication'),
          },
        ],
      },
      sizeQuestion('20Gi'),
    ],
    render({ destination, answer, random }) {
      const size = answer('size');
      const id = clusterId(random);
      return answer('shape') === 'single'
        ? singleNode(destination, id, size)
        : cluster(destination, id, size);
    },
  };
}

/** Returns a random UUID in Kafka's format: 22 characters of URL-safe base64. */
function clusterId(random: RandomBytes): string {
  const bytes = random(16);
  bytes[6] = ((bytes[6] ?? 0) & 0x0f) | 0x40;
  bytes[8] = ((bytes[8] ?? 0) & 0x3f) | 0x80;
  const text = btoa(String.fromCharCode(...bytes))
    .replaceAll('+', '-')
    .replaceAll('/', '_')
    .slice(0, 22);
  // Command-line tools would parse a leading dash as an option.
  return text.replace(/^-/, 'A');
}

function cluster(destination: Destination, id: string, size: string): Objects {
  const { name, namespace } = destination;
  const host = (n: number): string =>
    `${n}@${name}-controller-${n}.${name}-controller.${namespace}.svc.${destination.domain}:9093`;
  const voters = [0, 1, 2].map(host);
  const common = [
    variable('CLUSTER_ID', id),
    parts.fromField('KAFKA_NODE_ID', "metadata.labels['apps.kubernetes.io/pod-index']"),
    variable('KAFKA_CONTROLLER_LISTENER_NAMES', 'CONTROLLER'),
    variable('KAFKA_LISTENER_SECURITY_PROTOCOL_MAP', 'CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT'),
    `            - name: KAFKA_CONTROLLER_QUORUM_VOTERS
              value: "\\
${voters.map((voter, i) => `                ${voter}${i < 2 ? ',' : '"'}${i < 2 ? '\\' : ''}\n`).join('')}`,
  ].join('');
  const controllers = [
    common,
    variable('KAFKA_PROCESS_ROLES', 'controller'),
    variable('KAFKA_LISTENERS', 'CONTROLLER://:9093'),
    logDirs,
  ].join('');
  const brokers = [
    common,
    variable('KAFKA_PROCESS_ROLES', 'broker'),
    listeners(destination, `${name}-broker`),
    replication(3, 2),
    logDirs,
  ].join('');
  return [
    parts.headlessService(destination, [controller], { suffix: '-controller', component: 'controller' }),
    parts.headlessService(destination, [broker], { suffix: '-broker', component: 'broker' }),
    parts.clientService(destination, [broker], 'broker'),
    parts.disruptionBudget(destination, 'controller'),
    parts.disruptionBudget(destination, 'broker'),
    statefulSet(destination, {
      component: 'controller',
      replicas: '3',
      start: 0,
      ports: [controller],
      env: controllers,
      size: stop('controllers', '5Gi'),
      memory: '1Gi',
    }),
    statefulSet(destination, {
      component: 'broker',
      replicas: '3',
      start: firstBroker,
      ports: [broker],
      env: brokers,
      size,
      memory: '2Gi',
    }),
  ];
}

function singleNode(destination: Destination, id: string, size: string): Objects {
  const env = [
    variable('CLUSTER_ID', id),
    variable('KAFKA_NODE_ID', '0'),
    variable('KAFKA_PROCESS_ROLES', 'broker,controller'),
    variable('KAFKA_CONTROLLER_LISTENER_NAMES', 'CONTROLLER'),
    variable('KAFKA_LISTENER_SECURITY_PROTOCOL_MAP', 'CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT'),
    variable('KAFKA_CONTROLLER_QUORUM_VOTERS', '0@localhost:9093'),
    listeners(destination, destination.name, ',CONTROLLER://:9093'),
    replication(1, 1),
    logDirs,
  ].join('');
  return [
    parts.headlessService(destination, [broker], { peers: false }),
    statefulSet(destination, {
      component: undefined,
      replicas: '1',
      start: 0,
      ports: [broker, controller],
      env,
      size,
      memory: '1Gi',
    }),
  ];
}

/** Formats an environment variable. The value is quoted because an ID can look like a number. */
const variable = (name: string, value: string): string =>
  `            - name: ${name}\n              value: "${value}"\n`;

/** Returns the variables for a broker's listeners. A variable must be defined before another one refers to it with `$(…)`. */
function listeners({ domain }: Destination, service: string, more = ''): string {
  return [
    parts.fromField('POD_NAME', 'metadata.name'),
    parts.fromField('POD_NAMESPACE', 'metadata.namespace'),
    variable('KAFKA_LISTENERS', `PLAINTEXT://:9092${more}`),
    '            # The address of this broker for clients.\n',
    variable(
      'KAFKA_ADVERTISED_LISTENERS',
      `PLAINTEXT://$(POD_NAME).${service}.$(POD_NAMESPACE).svc.${domain}:9092`,
    ),
    variable('KAFKA_INTER_BROKER_LISTENER_NAME', 'PLAINTEXT'),
  ].join('');
}

function replication(factor: number, inSync: number): string {
  return [
    variable('KAFKA_DEFAULT_REPLICATION_FACTOR', `${factor}`),
    variable('KAFKA_MIN_INSYNC_REPLICAS', `${inSync}`),
    variable('KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR', `${factor}`),
    variable('KAFKA_TRANSACTION_STATE_LOG_REPLICATION_FACTOR', `${factor}`),
    variable('KAFKA_TRANSACTION_STATE_LOG_MIN_ISR', `${inSync}`),
  ].join('');
}

const logDirs = `            # A subfolder, because Kafka would take the volume's lost+found for a partition.
            - name: KAFKA_LOG_DIRS
              value: /var/lib/kafka/data/logs
`;

interface KafkaSet {
  readonly component: string | undefined;
  readonly replicas: string;
  readonly start: number;
  readonly ports: readonly parts.Port[];
  readonly env: string;
  readonly size: Piece;
  readonly memory: string;
}

function statefulSet(destination: Destination, set: KafkaSet): readonly Piece[] {
  const { component, replicas, start, ports, env, size, memory } = set;
  const suffix = component === undefined ? '' : `-${component}`;
  const several = replicas !== '1';
  const ordinals =
    start === 0
      ? ''
      : `  # Ordinals are node IDs, and the controllers use 0, 1 and 2.\n  ordinals:\n    start: ${start}\n`;
  return pieces`${parts.statefulSetHead(
    destination,
    pieces`  replicas: ${replicas}
${ordinals}${several ? '  # Starts all pods at the same time, because none is ready before a majority has joined.\n  podManagementPolicy: Parallel\n' : ''}`,
    { component },
  )}      # Time to hand over partitions to other brokers.
      terminationGracePeriodSeconds: 120
      # No service links: the image would read their KAFKA_* variables as configuration.
${parts.podSecurity(1000, 'appuser')}${several ? parts.spread(destination.name, component) : ''}      containers:
        - name: ${component ?? 'kafka'}
          image: apache/kafka:${stop('tag', '4.3.1')}
${parts.containerPorts(ports)}          env:
${env}          startupProbe:
            tcpSocket:
              port: ${ports[0]?.name ?? 'kafka'}
            periodSeconds: 5
            failureThreshold: 60
          readinessProbe:
            tcpSocket:
              port: ${ports[0]?.name ?? 'kafka'}
            periodSeconds: 10
${parts.resources('500m', memory, component)}${parts.containerSecurity}          volumeMounts:
            - name: data
              mountPath: /var/lib/kafka/data
${parts.claims(destination.name + suffix, [{ name: 'data', size }])}`;
}
