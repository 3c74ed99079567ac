import assert from 'node:assert/strict';
import { test } from 'node:test';
import { describeForUser } from '../../../../src/plans/model/changeText.ts';
import { templateChanges } from '../../../../src/plans/simulation/revisions.ts';
import { RESTARTED_AT } from '../../../../src/state/objects/templateChange.ts';
import { fake, window } from '../../../support/fakeVscode.ts';
import { rolloutRequests } from '../../../../src/operations/rollout/protocol.ts';
import { planWith } from '../support.ts';

const { rollBack, showRevisions } = await import('../../../../src/operations/rollout/revisions.ui.ts');

const set = { kind: 'StatefulSet', context: 'ctx', namespace: 'shop', name: 'db', uid: '1' };

test('Show Revisions lists the revisions, and compares two selected revisions', async () => {
  const compared: string[] = [];
  const differences = {
    show: (title: string, [{ comparison }]: [{ comparison: { live: string; after: string } }]) =>
      Promise.resolve(void compared.push(`${title}: ${comparison.live} ${comparison.after}`)),
  };
  const run = (numbers: readonly number[], ...answers: readonly string[]): Promise<void> => {
    const revisions = numbers.map((number) => ({
      number,
      name: `r${number}`,
      template: `v${number}`,
      created: Date.now(),
      pods: [],
      images: [],
      changes: [],
    }));
    const worker = { request: () => Promise.resolve(revisions) };
    fake.reset(...answers);
    return showRevisions({ worker, differences } as never, { row: { type: 'statefulset', set } });
  };
  await run([3, 2, 1], 'Revision 3', 'Revision 1');
  assert.match(fake.texts('pick')[0] ?? '', /Revision 3\nRevision 2\nRevision 1/);
  await run([1], 'Revision 1');
  assert.deepEqual(compared, ['db: revision 1 ↔ revision 3: v1 v3', 'db: revision 1: v1 v1']);
});

test('a revision shows the values of its variables, but no credential, and calls a restart so', async (t) => {
  const template = (env: Record<string, string>, annotations = {}) => ({
    metadata: { annotations },
    spec: {
      containers: [{ name: 'main', env: Object.entries(env).map(([name, value]) => ({ name, value })) }],
    },
  });
  const pairs = [
    [template({ LEVEL: 'info' }), template({ LEVEL: 'debug' })],
    [template({ DB_PASS: 'a' }), template({ DB_PASS: 'b' })],
    [template({ URL: 'pg://db' }), template({ URL: 'pg://me:hunter2@db' })],
    [template({}), template({}, { [RESTARTED_AT]: '2027-01-01T00:00:00Z' })],
  ] as const;
  const revisions = pairs.map(([before, after]) => ({
    created: 0,
    pods: [],
    images: [],
    changes: describeForUser(templateChanges(before, after), 'StatefulSet'),
  }));
  const { mock } = t.mock.method(window, 'showQuickPick');
  const worker = { request: () => Promise.resolve(revisions) };
  fake.reset();
  await assert.rejects(showRevisions({ worker } as never, { row: { type: 'statefulset', set } }), {
    code: 'cancelled',
  });
  const items = (await mock.calls[0]?.arguments[0]) as unknown as { detail: string }[];
  assert.deepEqual(
    items.map(({ detail }) => detail),
    [
      'main: env[LEVEL].value info → debug',
      'main: env[DB_PASS].value changed',
      'main: env[URL].value changed',
      'Restarted',
    ],
  );
});

test('Roll Back says what each revision would change now', async (t) => {
  const image = (from: string, to: string) => ({
    path: 'spec.template.spec.containers[main].image',
    from,
    to,
  });
  const restart = { path: `spec.template.metadata.annotations.${RESTARTED_AT}` };
  const revisions = [[], [], [restart], [image('db:3', 'db:1'), restart]].map((rollbackChanges) => ({
    created: 0,
    pods: [],
    images: [],
    changes: [image('db:0', 'db:1')],
    rollbackChanges,
  }));
  const request = (type: unknown) =>
    Promise.resolve(type === rolloutRequests.revisions ? revisions : { plan: planWith() });
  const { mock } = t.mock.method(window, 'showQuickPick');
  fake.reset();
  await assert.rejects(rollBack({ worker: { request } } as never, { row: { type: 'statefulset', set } }), {
    code: 'cancelled',
  });
  const items = (await mock.calls[0]?.arguments[0]) as unknown as { detail: string }[];
  assert.deepEqual(
    items.map(({ detail }) => detail),
    ['Same as the current template', 'Changes only the time of the last restart', 'main: image db:3 → db:1'],
  );
});
