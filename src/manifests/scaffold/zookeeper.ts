import * as l10n from '@vscode/l10n';
import { recommended } from '../../systems/images.ts';
import { destinationQuestions } from './common.ts';
import type { Destination, ScaffoldDefinition } from './definition.ts';
import * as parts from './parts.ts';
import { nameScalar } from './template.ts';
import { type Fragment, yaml } from './yamlTag.ts';

const facts = recommended('zookeeper');
const client = parts.namedPort(facts, 'client');
const server = parts.namedPort(facts, 'server', 1);
const election = parts.namedPort(facts, 'leader-election', 2);
const ports = [client, server, election, parts.namedPort(facts, 'admin', 3)];

/** ZooKeeper from the official image (31z4/zookeeper-docker), which is configured with ZOO_* variables. */
export function zookeeper(): ScaffoldDefinition {
  return {
    id: 'zookeeper',
    kind: 'StatefulSet',
    title: 'ZooKeeper',
    questions: [
      ...destinationQuestions(['StatefulSet', 'Service'], 'zookeeper', 'zookeeper'),
      {
        type: 'choice',
        id: 'replicas',
        isTopology: true,
        title: l10n.t('Members'),
        default: '3',
        options: [
          { value: '3', label: l10n.t('3 members'), detail: l10n.t('Survives the loss of one member') },
          { value: '5', label: l10n.t('5 members'), detail: l10n.t('Survives the loss of two members') },
        ],
      },
    ],
    render({ destination, answer }) {
      return [
        parts.headlessService(destination, ports, { firstOrdinal: 1 }),
        parts.clientService(destination, [client]),
        parts.disruptionBudget(destination),
        statefulSet(destination, Number(answer('replicas'))),
      ];
    },
  };
}

/** Returns the lines of `ZOO_SERVERS`, such as `server.1=zookeeper-1.zookeeper…:2888:3888;2181`. */
function servers({ name, namespace, domain }: Destination, members: number): readonly string[] {
  const host = (id: number): string => `${name}-${id}.${name}.${namespace}.svc.${domain}`;
  return Array.from(
    { length: members },
    (_, i) => `server.${i + 1}=${host(i + 1)}:${server.port}:${election.port};${client.port}`,
  );
}

function statefulSet(destination: Destination, members: number): Fragment {
  const { name } = destination;
  return yaml`
    apiVersion: apps/v1
    kind: StatefulSet
    ${parts.metadata(destination)}
    spec:
      serviceName: ${nameScalar(name)}
      # If you change this, change ZOO_SERVERS, too.
      replicas: ${members}
      # Member IDs start at 1.
      ordinals:
        start: 1
      # Starts all members at once, because none is ready before a majority has joined.
      podManagementPolicy: Parallel
      ${parts.selector(name)}
      template:
        ${parts.podMetadata(name)}
        spec:
          terminationGracePeriodSeconds: ${facts.grace}
          ${parts.podSecurity(facts, 'zookeeper')}
          ${parts.spread(name)}
          containers:
            - name: zookeeper
              image: ${parts.image(facts)}
              ${parts.containerPorts(ports)}
              env:
                ${parts.fromField('ZOO_MY_ID', "metadata.labels['apps.kubernetes.io/pod-index']")}
                - name: ZOO_SERVERS
                  value: >-
                    ${servers(destination, members)}
                - name: ZOO_STANDALONE_ENABLED
                  value: "false"
                # Listens on all addresses, because a starting pod can't always resolve
                # its own name.
                - name: ZOO_CFG_EXTRA
                  value: quorumListenOnAllIPs=true
                # Removes old snapshots every 12 hours. By default, they are kept.
                - name: ZOO_AUTOPURGE_PURGEINTERVAL
                  value: "12"
                # A re-created pod has a new address. By default, it can take two minutes
                # to rejoin.
                - name: JVMFLAGS
                  value: -Dsun.net.inetaddr.ttl=2 -Dzookeeper.fastleader.maxNotificationInterval=3000
                ${parts.heap(facts, 256)}
              # Succeeds without a quorum, so that a member isn't restarted while it
              # waits for others.
              startupProbe:
                httpGet:
                  path: /commands/ruok
                  port: admin
                periodSeconds: 5
                failureThreshold: 60
              # Succeeds only while this member is part of a quorum.
              readinessProbe:
                exec:
                  command: ["sh", "-c", "echo srvr | nc 127.0.0.1 2181 | grep -q Mode:"]
                periodSeconds: 5
                timeoutSeconds: 5
              ${parts.resources('100m', '512Mi')}
              ${parts.containerSecurity}
              volumeMounts:
                - name: data
                  mountPath: ${facts.dataPath}
                # A separate volume for the transaction log keeps writes fast.
                - name: datalog
                  mountPath: /datalog
      ${parts.claims(name, { data: '5Gi', datalog: '5Gi' })}
  `;
}
