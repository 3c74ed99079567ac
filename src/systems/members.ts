import * as l10n from '@vscode/l10n';
import { joinArguments } from './flags.ts';
import { imageFacts } from './images.ts';
import { kafkaVariables } from './kafka.ts';
import {
  fieldsOf,
  firstValue,
  isBitnami,
  isLoopbackHost,
  itemsOf,
  detectServer,
  type Server,
} from './server.ts';

// Patterns that identify a voting member by its arguments and variables. Only systems that also have
// non-voting members are listed.
const voting: Readonly<Record<string, RegExp>> = {
  mongodb: /--replSet\b|\bMONGODB_REPLICA_SET_NAME\b/,
  kafka: /\bcontroller\b/i,
  consul: /(?<!\S)-server(?![\w-]|=false)/,
  vault: /(?<![\w-])raft(?![\w-])/,
  nats: /(?<!\S)(?:-js|--jetstream|--?cluster)(?![\w-])/,
};

/** Returns whether a server is one of the members of which a majority must be available. */
export function isVoter(server: Server): boolean {
  const { quorum, system } = server.facts;
  // Brokers mention the controllers, too.
  const roles = system === 'kafka' ? firstValue(server.env, kafkaVariables('process.roles')) : undefined;
  return quorum && (voting[system]?.test(roles ?? joinSettings(server)) ?? true);
}

/**
 * A shell command that succeeds only while a ZooKeeper member serves clients. In contrast, `ruok` and the
 * admin server's commands also succeed without a quorum.
 */
export const zookeeperReadiness = 'echo srvr | nc 127.0.0.1 2181 | grep -q Mode:';

/** Returns the arguments and variable names, as in `--quiet NAME=`. Most values can be any text. */
function joinSettings({ words, env }: Server): string {
  return [joinArguments(words, env), ...[...env.keys()].map((name) => `${name}=`)].join(' ');
}

export function isRedisCluster(server: Server): boolean {
  return (
    ['redis', 'valkey'].includes(server.facts.system) &&
    /--cluster-enabled[ =]"?yes|REDIS_NODES=/.test(joinSettings(server))
  );
}

/**
 * How the pods of a StatefulSet become members of one system.
 * - `separate`: they don't. Each pod is a server with its own data. Unless `isCertain`, a script or a file
 *   could change that.
 * - `listed`: `variable` lists all members, of which `count` are pods of the set.
 * - `registered`: members are recorded in the system's own data, so they stay members after their pods are
 *   gone.
 */
export type Membership = { readonly server: Server } & (
  | { readonly type: 'separate'; readonly isCertain: boolean }
  | { readonly type: 'listed'; readonly variable: string; readonly count: number }
  | { readonly type: 'registered'; readonly joinsManually: boolean }
);

type Fields = ReturnType<typeof fieldsOf>;

/** Returns the membership of a StatefulSet, given as JSON, if its containers show it. */
export function detectMembership(statefulSet: unknown): Membership | undefined {
  const { metadata, spec } = fieldsOf(statefulSet);
  const { template, volumeClaimTemplates } = fieldsOf(spec);
  const pod = fieldsOf(fieldsOf(template)['spec']);
  const container = itemsOf(pod['containers'])
    .map(fieldsOf)
    .find((candidate) => detectServer(candidate));
  const server = detectServer(container);
  if (!container || !server) return undefined;
  const list = memberList(server, String(fieldsOf(metadata)['name']));
  if (list) return list;
  if (isPrimary(server)) return { type: 'separate', server, isCertain: true };
  if (lacksClustering(server)) {
    const isCertain = isBitnami(server)
      ? !container['command'] && !container['envFrom']
      : isOfficial(server) && !mayBeConfigured(server, container, pod, volumeClaimTemplates);
    if (isCertain || isSingleByDefault(server)) return { type: 'separate', server, isCertain };
  }
  return registration(server, pod);
}

function registration(server: Server, pod: Fields): Membership | undefined {
  const { system } = server.facts;
  const needsAdding = isRedisCluster(server) || (['kafka', 'mongodb'].includes(system) && isVoter(server));
  if (!needsAdding && system !== 'kafka' && system !== 'cassandra') return undefined;
  // Bitnami's MongoDB joins by itself, and a sidecar could do the same.
  const isHelped = hasSidecar(pod) || (system === 'mongodb' && isBitnami(server));
  return { type: 'registered', server, joinsManually: needsAdding && !isHelped };
}

/** Returns the variables that can list all members, and those that can have a member's own ID. */
function listVariables({ facts, env }: Server): { lists: readonly string[]; ids: readonly string[] } {
  if (facts.system === 'zookeeper')
    return { lists: ['ZOO_SERVERS', 'ZOOKEEPER_SERVERS'], ids: ['ZOO_MY_ID', 'ZOOKEEPER_SERVER_ID'] };
  const isController = firstValue(env, kafkaVariables('process.roles'))?.includes('controller');
  return {
    lists: isController ? kafkaVariables('controller.quorum.voters') : [],
    ids: kafkaVariables('node.id'),
  };
}

/**
 * Finds a list such as `server.1=zk-1.zk:2888:3888 …` or `0@kafka-0.kafka:9093,…`. It can also have members
 * of other sets.
 */
function memberList(server: Server, set: string): Membership | undefined {
  const { env, commandLine } = server;
  const { lists, ids } = listVariables(server);
  const variable = lists.find((name) => env.get(name));
  // A script can change the list, or give some pods another role.
  if (
    variable === undefined ||
    commandLine.includes(variable) ||
    /PROCESS_ROLES|process\.roles/.test(commandLine)
  )
    return undefined;
  const hosts = (env.get(variable) ?? '')
    .split(/[\s,;]/)
    .filter((member) => member.includes(':'))
    .map((member) => member.slice(member.search(/[=@]/) + 1, member.indexOf(':')));
  const isOwn = (host: string): boolean =>
    host.startsWith(`${set}-`) && /^\d+(?:\.|$)/.test(host.slice(set.length + 1));
  const isAlone = hosts.length === 1 && hosts.every(isLoopbackHost);
  // If all pods have the same ID, each one is the only member.
  if (isAlone && ids.every((name) => !env.has(name) || env.get(name) !== undefined))
    return { type: 'separate', server, isCertain: true };
  const count = isAlone ? 1 : hosts.filter(isOwn).length;
  return count === 0 ? undefined : { type: 'listed', server, variable, count };
}

/** Returns what happens if a set has another number of replicas than its list of members. */
export function listMismatchText(
  { variable, count }: { variable: string; count: number },
  replicas: number,
): string {
  return replicas > count
    ? l10n.t(
        "Pods that {0} doesn't list can't join (it lists {1} of {2}). Add them there first.",
        variable,
        count,
        replicas,
      )
    : l10n.t(
        '{0} lists {1} pods, but replicas is {2}. Missing members count as failed.',
        variable,
        count,
        replicas,
      );
}

/** A pattern for each system's clustering settings. Undefined if the official image has none. */
const joins: Readonly<Record<string, RegExp | undefined>> = {
  mongodb: /--replSet\b|--configsvr|--shardsvr/,
  postgres: undefined,
  mysql: /--server-id|--group-replication|--wsrep|--gtid/i,
  mariadb: /--server-id|--wsrep|--gtid|MARIADB_REPLICATION/i,
  redis: /--cluster-enabled|--replicaof|--slaveof|--sentinel/,
  valkey: /--cluster-enabled|--replicaof|--sentinel/,
  zookeeper: /server\.\d+=|ZOO_SERVERS|ZOOKEEPER_SERVERS/,
  kafka: /\bKAFKA_(?:CONTROLLER_QUORUM|ZOOKEEPER_CONNECT)/,
  cassandra: /\bCASSANDRA_(?:SEEDS|NAME)=/,
  elasticsearch: /discovery[._]|seed_hosts|initial_master_nodes/,
};

/** Bitnami's charts have one StatefulSet for the primary, and another one for its replicas. */
function isPrimary(server: Server): boolean {
  const settings = [server.commandLine, ...[...server.env].map((variable) => variable.join('='))];
  const isMaster =
    isBitnami(server) && settings.some((setting) => /_REPLICATION_MODE=(?:master|primary)\b/.test(setting));
  return isMaster || server.env.get('discovery.type') === 'single-node';
}

/** Returns whether the arguments and variables have no settings for clustering. */
function lacksClustering(server: Server): boolean {
  const { system } = server.facts;
  const settings = joinSettings(server);
  if (
    !(system in joins) ||
    joins[system]?.test(settings) ||
    /_REPLICATION_MODE=|_REPLICA_SET_|REDIS_NODES=/.test(settings)
  )
    return false;
  // Bitnami's charts configure the other systems with scripts.
  return !isBitnami(server) || ['postgres', 'mysql', 'mariadb', 'mongodb'].includes(system);
}

function isSingleByDefault({ facts }: Server): boolean {
  return ['postgres', 'mysql', 'mariadb', 'mongodb', 'redis', 'valkey'].includes(facts.system);
}

/** The images of pgvector and PostGIS only add an extension. */
function isOfficial({ image }: Server): boolean {
  return imageFacts(image) !== undefined || /\/(?:pgvector|postgis)(?:[:@]|$)/.test(image);
}

/** The sources of volumes that hold data, rather than scripts or configuration. */
const DATA_VOLUMES = ['emptyDir', 'persistentVolumeClaim', 'ephemeral'];

/** Returns whether a script, a file or another container could connect the members. */
function mayBeConfigured(server: Server, container: Fields, pod: Fields, claims: unknown): boolean {
  const { command, lifecycle, envFrom, volumeMounts } = container;
  if (
    command ||
    fieldsOf(lifecycle)['postStart'] ||
    /--config|\.conf\b|\.cnf\b|config_file/.test(joinSettings(server))
  )
    return true;
  // These images have no variables for replication.
  if (itemsOf(envFrom).length > 0 && !['postgres', 'mysql'].includes(server.facts.system)) return true;
  if (hasSidecar(pod) || itemsOf(pod['initContainers']).length > 0) return true;
  const data = [
    ...itemsOf(claims).map((claim) => fieldsOf(claim)['metadata']),
    ...itemsOf(pod['volumes']).filter((volume) => DATA_VOLUMES.some((source) => fieldsOf(volume)[source])),
  ].map((item) => fieldsOf(item)['name']);
  return itemsOf(volumeMounts).some((mount) => !data.includes(fieldsOf(mount)['name']));
}

/** Exporters of metrics don't count. */
function hasSidecar({ containers }: Fields): boolean {
  return itemsOf(containers).filter((container) => !isProbablyExporter(container)).length > 1;
}

/** Guesses from the image's name, without registry, folder or tag: no field says what a container does. */
function isProbablyExporter(container: unknown): boolean {
  const image = String(fieldsOf(container)['image']);
  const [name = ''] = image.slice(image.lastIndexOf('/') + 1).split(/[:@]/);
  return name.includes('exporter');
}

/** The commands that add a registered member, move its data away, and remove it. */
export type MemberCommands = Partial<Record<'add' | 'move' | 'remove', string | undefined>>;

export function memberCommands(server: Server): MemberCommands {
  const { system } = server.facts;
  if (system === 'cassandra') return { move: 'nodetool decommission' };
  if (system === 'mongodb') return { add: 'rs.add()', remove: 'rs.remove()' };
  if (system !== 'kafka') return { add: 'redis-cli --cluster add-node', move: 'redis-cli --cluster reshard' };
  const isBroker = firstValue(server.env, kafkaVariables('process.roles')) !== 'controller';
  return {
    add: 'kafka-metadata-quorum add-controller',
    move: isBroker ? 'kafka-reassign-partitions' : undefined,
    remove: isVoter(server) ? 'kafka-metadata-quorum remove-controller' : undefined,
  };
}
