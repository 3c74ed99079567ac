import { mapAt, stringAt, at, mapsAt } from '../../yaml/nodes.ts';
import type { SetView } from '../../yaml/objects.ts';
import { defaults } from '../../schema/defaults.ts';
import { integerIn } from '../../schema/given.ts';
import { mayShareNamespace, type KeysOf, type Located } from '../../workspace/scope.ts';
import type { RuleContext } from '../rule.ts';
import { commandLine } from '../programs/images.ts';
import { knowsVariables, type Known } from '../programs/startScript.ts';

/** Returns a StatefulSet's replica count, which defaults to 1. Returns undefined if the value isn't an integer. */
export function replicasOf({ kind, spec }: SetView): number | undefined {
  return kind === 'StatefulSet' && spec
    ? integerIn(spec, 'replicas', defaults.StatefulSetSpec.replicas)
    : undefined;
}

export function autoscalerOf({ set, scope }: Pick<RuleContext, 'set' | 'scope'>): Located | undefined {
  if (!set || set.name === undefined) return undefined;
  return scope
    .by('HorizontalPodAutoscaler', scaledBy, `${set.kind}/${set.name}`)
    .find(({ object }) => mayShareNamespace(object.namespace, set.namespace));
}

const scaledBy: KeysOf = ({ node }) => {
  const target = mapAt(node, 'spec', 'scaleTargetRef');
  return [`${stringAt(target, 'kind')}/${stringAt(target, 'name')}`];
};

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
