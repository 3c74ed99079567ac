import assert from 'node:assert/strict';
import { test } from 'node:test';
import { container } from '../../systems/support.ts';
import { apiWithSet, db } from '../fakeApi.ts';
import { predicted, scale, statefulSet, templateWith } from '../support.ts';

function risk(pods: number, replicas: number, ...server: Parameters<typeof container>): string {
  const { risks } = predicted(
    statefulSet({ pods, spec: { template: templateWith(container(...server)) } }),
    scale(replicas),
  );
  return risks
    .flatMap(({ code, message }) => (['members', 'separate-servers'].includes(code) ? message : []))
    .join();
}

test('warns of separate servers that a script could join only when the first pod is added', () => {
  const script = { command: ['/start.sh'] };
  assert.match(risk(1, 2, 'postgres', {}, script), /^db: Unless a script or file sets up replication/);
  assert.equal(risk(2, 3, 'postgres', {}, script), '');
  assert.match(risk(2, 3, 'postgres'), /^db: The pods will be 3 separate PostgreSQL servers/);
  assert.equal(risk(3, 2, 'postgres'), '');
  assert.equal(risk(0, 1, 'postgres'), '');
});

test("names the commands for Kafka's dynamic quorum and for Redis Cluster", () => {
  const kafka = (roles: string) => ['bitnami/kafka', { KAFKA_CFG_PROCESS_ROLES: roles }] as const;
  assert.match(risk(3, 4, ...kafka('controller')), /add-controller/);
  assert.match(
    risk(3, 2, ...kafka('controller')),
    /^db: Removed pods count as failed.*remove-controller"\.$/,
  );
  assert.match(risk(3, 2, ...kafka('controller,broker')), /reassign-partitions.*remove-controller/);
  const redis = ['redis', {}, { args: ['--cluster-enabled', 'yes'] }] as const;
  assert.match(risk(3, 4, ...redis), /add-node/);
  assert.match(risk(3, 2, ...redis), /reshard/);
});

for (const evidence of ['note', 'claims']) {
  test(`doesn't warn of separate servers that ran before a stop, known from the ${evidence}`, async () => {
    const api = apiWithSet({ replicas: 0, template: templateWith(container('postgres')) });
    for (const pod of ['db-0', 'db-1']) api.remove('Pod', pod);
    if (evidence === 'note') {
      const annotations = { 'kubesets/stopped': 'replicas=2,generation=1,uid=db' };
      api.put('StatefulSet', 'db', { metadata: { annotations } });
      for (const claim of ['data-db-0', 'data-db-1']) api.remove('Claim', claim);
    }
    const warns = async (replicas: number) => {
      const { risks } = await api.plan({ type: 'scaleSeveral', scalings: [{ set: db, replicas }] });
      return risks.some(({ code }) => code === 'separate-servers');
    };
    assert.deepEqual([await warns(2), await warns(3)], [false, true]);
  });
}
