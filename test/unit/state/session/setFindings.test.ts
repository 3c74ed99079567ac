import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { StatefulSet } from '../../../../src/state/objects/objects.ts';
import { quorumFindings } from '../../../../src/state/session/setFindings.ts';
import { node, pod, rowSources, statefulSet } from '../support.ts';

const MONGODB = { name: 'main', image: 'mongo:8.0', args: ['--replSet', 'rs0'] };
const ETCD = { name: 'main', image: 'quay.io/coreos/etcd:v3.6.0' };

function set(name: string, replicas: number, container: object = MONGODB, instance?: string): StatefulSet {
  const metadata = { labels: { 'app.kubernetes.io/instance': instance } };
  return statefulSet({ name, metadata, spec: { replicas }, template: { containers: [container] } });
}

interface Case {
  /** The node of each pod of the first set. */
  readonly on: readonly string[];
  readonly sets?: readonly [StatefulSet, ...StatefulSet[]];
  readonly nodes?: readonly string[] | 'denied';
  readonly deleting?: boolean;
  readonly expected?: string;
}

const crowded = ['n1', 'n2', 'n1'];
const TWO_OF_THREE = 'Node n1 has 2 of the 3 pods';
const alone = {
  name: 'main',
  image: 'zookeeper:3.9',
  env: [{ name: 'ZOO_SERVERS', value: 'server.1=localhost:2888:3888' }],
};

const cases: Record<string, Case> = {
  'two of three members': { on: crowded, expected: TWO_OF_THREE },
  'spread members': { on: ['n1', 'n2', 'n3'] },
  'half of the members': { on: ['n1', 'n1', 'n2', 'n3'], sets: [set('db', 4)] },
  'two members': { on: ['n1', 'n1'], sets: [set('db', 2)] },
  'unscheduled pods': { on: ['n1', '', ''] },
  'terminating pods': { on: crowded, deleting: true },
  'the leftovers of a scale-down': { on: ['n1', 'n2', 'n3', 'n1', 'n1'] },
  "a system that doesn't vote": { on: crowded, sets: [set('db', 3, { name: 'main', image: 'nginx' })] },
  'separate servers': { on: crowded, sets: [set('db', 3, alone)] },
  'a cluster with one node': { on: ['n1', 'n1', 'n1'], nodes: ['n1'] },
  'unlisted nodes, with pods on one': { on: ['n1', 'n1', 'n1'], nodes: 'denied' },
  'unlisted nodes, with pods on two': { on: crowded, nodes: 'denied', expected: TWO_OF_THREE },
  'two of three members beside an arbiter': { on: crowded, sets: [set('db', 3), set('arbiter', 1)] },
  'both members beside an arbiter': {
    on: ['n1', 'n1'],
    sets: [set('db', 2), set('arbiter', 1)],
    expected: 'Node n1 has 2 of the 2 pods',
  },
  'another system and another release in the namespace': {
    on: crowded,
    sets: [set('db', 3), set('etcd', 3, ETCD), set('other', 3, MONGODB, 'other')],
    expected: TWO_OF_THREE,
  },
};

for (const [name, given] of Object.entries(cases)) {
  const { on, sets = [set('db', 3)], nodes = ['n1', 'n2', 'n3'], deleting = false, expected } = given;
  test(`${expected ? 'names a' : 'names no'} node with a majority for ${name}`, () => {
    const { view } = rowSources({
      statefulsets: sets,
      pods: on.map((node, ordinal) => pod(`db-${ordinal}`, sets[0], { node, deleting })),
      ...(nodes !== 'denied' && { nodes: nodes.map((name) => node(name)) }),
    });
    const [finding] = quorumFindings(sets[0], view);
    assert.equal(finding?.message.split(',')[0], expected);
  });
}
