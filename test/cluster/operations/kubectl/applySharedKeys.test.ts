import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import type { V1Service } from '@kubernetes/client-node';
import { sharedCluster } from '../../../../dev/cluster/cluster.ts';
import { clientOf } from '../../support.ts';
import { applying, performWith, planWith } from '../clientSupport.ts';
import { written, type Manifest } from '../deleteSupport.ts';
import { noClaims, Scenario } from '../scenarioSupport.ts';

// Lists in which several items have the same merge key. `kubectl apply` loses or confuses such items.

const cluster = await sharedCluster();
const here = await Scenario.start(cluster, 'shared-keys');
const { namespace } = here;
const client = await clientOf(cluster.kubeconfig);
after(async () => {
  client.dispose();
  await here[Symbol.asyncDispose]();
  await cluster.stop();
});

const plan = (object: Manifest) =>
  planWith(client, { type: 'apply', namespace, objects: [written(object)], files: ['-f', 'app.yaml'] });
const apply = (object: Manifest) => performWith(client, applying(namespace, written(object)));

const metrics = { name: 'metrics', port: 24231 };
const udp = { name: 'udp', port: 5140, protocol: 'UDP' };
const tcp = { name: 'tcp', port: 5140 };
const service = (name: string, ports: readonly object[], type = 'ClusterIP') =>
  here.object('v1', 'Service', name, { spec: { type, ports } });
const portsOf = async (name: string) => (await here.get<V1Service>('service', name))?.spec?.ports;

test('removes, adds, changes and reorders Service ports that share a number', async () => {
  for (const ports of [
    [metrics, udp, tcp],
    [metrics, udp],
    [metrics, udp, tcp],
    [metrics, udp, { ...tcp, targetPort: 514 }],
    [tcp, udp, metrics],
    [tcp],
    [metrics],
    [udp, tcp, metrics],
  ]) {
    await apply(service('syslog', ports));
    const expected = ports.map((port) => ({ protocol: 'TCP', targetPort: port.port, ...port }));
    assert.deepEqual(await portsOf('syslog'), expected);
    assert.deepEqual((await plan(service('syslog', ports))).steps, []);
  }
});

test('keeps node ports, and the ports and fields that others have added', async () => {
  await apply(service('shared', [udp, tcp], 'NodePort'));
  const ports = [{ ...tcp, name: 'sctp', protocol: 'SCTP' }, { ...udp, appProtocol: 'syslog' }, tcp, metrics];
  await cluster.patch('service', 'shared', namespace, { spec: { ports } });
  const expected = (await portsOf('shared'))?.filter(({ name }) => name !== 'tcp');
  await apply(service('shared', [udp], 'NodePort'));
  assert.deepEqual(await portsOf('shared'), expected);
});

test('shows no kubectl command if that would lose an item', async () => {
  await apply(service('command', [udp, tcp]));
  assert.deepEqual((await plan(service('command', [udp]))).kubectl, []);
  assert.equal((await plan(service('command', [udp, tcp, metrics]))).kubectl.length, 1);
});

test('applies container ports, variables and spread constraints that share a key', async () => {
  const port = (protocol: string) => ({ containerPort: 53, protocol });
  const variable = (value: string) => ({ name: 'MODE', value });
  const spread = (whenUnsatisfiable: string) => ({ topologyKey: 'zone', maxSkew: 1, whenUnsatisfiable });
  for (const [ports, env, topologySpreadConstraints] of [
    [[port('UDP')], [variable('a')], [spread('DoNotSchedule')]],
    [
      [port('UDP'), port('TCP')],
      [variable('a'), variable('b')],
      [spread('DoNotSchedule'), spread('ScheduleAnyway')],
    ],
    [[port('TCP'), port('UDP')], [variable('a'), variable('c')], [spread('ScheduleAnyway')]],
    [[port('UDP')], [variable('a')], [spread('DoNotSchedule')]],
  ]) {
    const pod = { topologySpreadConstraints };
    await apply(here.manifest('dns', { replicas: 0, spec: noClaims, pod, container: { ports, env } }));
    const { spec } = (await here.set('dns')).spec?.template ?? {};
    const [container] = spec?.containers ?? [];
    assert.deepEqual(
      [container?.ports, container?.env, spec?.topologySpreadConstraints],
      [ports, env, topologySpreadConstraints],
    );
  }
});

test('changes a variable that is listed twice, with another one between', async () => {
  for (const value of ['old', 'new']) {
    const env = ['MODE', 'OTHER', 'MODE'].map((name, at) => ({ name, value: `${value}-${at}` }));
    const set = here.manifest('twice', { replicas: 0, spec: noClaims, container: { env } });
    await apply(set);
    const live = (await here.set('twice')).spec?.template?.spec?.containers?.[0]?.env ?? [];
    // The server may move items with the same name next to each other.
    assert.deepEqual(
      Object.groupBy(live, ({ name = '' }) => name),
      Object.groupBy(env, ({ name }) => name),
    );
    assert.equal((await plan(set)).effects.length, 0);
  }
});
