import { at, mapsAt, stringAt } from '../yaml/nodes.ts';
import { commandLine } from './images.ts';
import { knowsVariables, type Known } from './startScript.ts';

/** For each system, a pattern that matches its clustering arguments and variables. Undefined if the image has no such options. */
const joins: Readonly<Record<string, RegExp | undefined>> = {
  mongodb: /--replSet\b|--configsvr|--shardsvr/,
  postgres: undefined,
  mysql: /--server-id|--group-replication|--wsrep|--gtid/i,
  mariadb: /--server-id|--wsrep|--gtid|MARIADB_REPLICATION/i,
  redis: /--cluster-enabled|--replicaof|--slaveof|--sentinel/,
  valkey: /--cluster-enabled|--replicaof|--sentinel/,
  zookeeper: /server\.\d+=|ZOO_SERVERS/,
  elasticsearch: /discovery|seed_hosts|initial_master_nodes/,
};

/** Returns whether the pods run as independent servers instead of forming a cluster. */
export function staysAlone(one: Known): boolean {
  // Another container could connect the members.
  return one.facts.system in joins && one.set.containers.length === 1 && !joinedElsewhere(one);
}

function joinedElsewhere({ container, set, facts }: Known): boolean {
  const { node } = container;
  if (at(node, 'command') || at(node, 'lifecycle') || !knowsVariables(container)) return true;
  const sign = joins[facts.system];
  const text = `${commandLine(container)} ${container.env.map(({ name }) => name).join(' ')}`;
  if (sign?.test(text) || /--config|\.conf\b|\.cnf\b|config_file/.test(text)) return true;
  const data = new Set([...set.claimTemplates.map(({ name }) => name)]);
  const empty = mapsAt(set.podSpec, 'volumes').filter(
    ({ map }) => at(map, 'emptyDir') ?? at(map, 'persistentVolumeClaim'),
  );
  for (const { map } of empty) data.add(stringAt(map, 'name'));
  return container.mounts.some(
    ({ name }) => !data.has(typeof name?.value === 'string' ? name.value : undefined),
  );
}
