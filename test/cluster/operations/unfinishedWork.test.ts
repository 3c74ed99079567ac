import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import type { V1StatefulSet } from '@kubernetes/client-node';
import { sharedCluster, testNamespace } from '../../../dev/cluster/cluster.ts';
import { eventually } from '../../../dev/lib/waiting.ts';
import type { Operation } from '../../../src/operations/operation.ts';
import { findRefusal } from '../../../src/plans/planFacts.ts';
import { RESTORE_MARK } from '../../../src/state/objects/restoreMark.ts';
import { formatNote, STOP_NOTE } from '../../../src/state/objects/stopNote.ts';
import { present } from '../../../src/views/text/present.ts';
import { untilReady } from '../controllers.ts';
import { perform, planOf } from './commandSupport.ts';
import { claim, deleting, RecordedWorker, statefulSet } from './deleteSupport.ts';

const cluster = await sharedCluster();
after(() => cluster.stop());

test('a restore blocks other commands, and after its interruption, new claims are a way out', async () => {
  await using ns = await testNamespace(cluster, 'work');
  await using product = await RecordedWorker.start(cluster, ns.name);
  const { worker } = product;
  const namespace = ns.name;
  const kubectl = (...args: string[]) => cluster.must([...args, '-n', namespace]);
  await cluster.create(namespace, statefulSet('db'));
  await kubectl('scale', 'sts/db', '--replicas=2');
  await untilReady(cluster, namespace, 'db');
  await kubectl('scale', 'sts/db', '--replicas=0');
  await eventually('no pods', async () => (await cluster.list('pods', namespace)).length === 0);
  const { uid, generation } = (await cluster.get<V1StatefulSet>('sts', 'db', namespace))?.metadata ?? {};
  const renew = (renewed: number) => {
    const note = formatNote({
      replicas: 2,
      generation,
      uid,
      operation: 'restore',
      restart: 2,
      run: 'a',
      renewed,
    });
    return kubectl('annotate', 'sts/db', '--overwrite', `${STOP_NOTE}=${note}`);
  };
  await kubectl('annotate', 'pvc', '--all', `${RESTORE_MARK}=earlier`);

  const set = { kind: 'StatefulSet', namespace, name: 'db' } as const;
  const scaling = { type: 'scale', set, replicas: 2 } as const;
  const claims = [{ namespace, name: 'data-db-0' }];
  const waysOut: readonly Operation[] = [
    { type: 'replaceVolume', set, ordinal: 0, claims },
    deleting(namespace, [claim('data-db-1')]),
  ];
  const refusalOf = async (operation: Operation) => findRefusal(await planOf(worker, operation))?.code;
  await worker.client.show('sets', true);
  const untilShown = (text: string) =>
    eventually(text, async () =>
      (await worker.all('sets')).some((row) => present(row).description.includes(text)),
    );

  await renew(Date.now());
  for (const operation of [scaling, ...waysOut]) assert.equal(await refusalOf(operation), 'copy-running');
  await untilShown('Restoring');
  // The row changes by itself, a few seconds after this last renewal.
  await renew(Date.now() - 42_000);
  await untilShown('Restore interrupted');
  await untilShown('Half restored');

  for (const operation of waysOut) {
    assert.equal(await refusalOf(scaling), 'restore-unfinished');
    await perform(worker, operation);
  }
  await eventually('no claims', async () => (await cluster.list('pvc', namespace)).length === 0);
  await perform(worker, scaling);
  await untilReady(cluster, namespace, 'db');
});
