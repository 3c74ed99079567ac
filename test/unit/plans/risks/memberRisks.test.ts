import assert from 'node:assert/strict';
import { test } from 'node:test';
import { container } from '../../systems/support.ts';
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
