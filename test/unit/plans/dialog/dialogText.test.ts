import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  dialogText,
  dialogTitle,
  fittingLines,
  describePlace,
} from '../../../../src/plans/dialog/dialogText.ts';
import { summarizePlan } from '../../../../src/plans/dialog/planText.ts';
import { planWith, podObject, risk } from '../../operations/support.ts';
import { describeRisks } from '../../../../src/plans/dialog/riskTypes.ts';
import { describeChanges } from '../../../../src/plans/model/changeText.ts';
import { diff } from '../../../../src/plans/model/diff.ts';
import type { DescribedEffect } from '../../../../src/plans/plan.ts';

const set = { apiVersion: 'apps/v1', kind: 'StatefulSet', namespace: 'shop', name: 'db' } as const;
const scale = { known: { paths: ['spec.replicas'] } };
const deletion = (name: string): DescribedEffect => ({
  ...podObject(name),
  action: 'delete',
  losesData: false,
});
const change = (name: string, path: string): DescribedEffect => ({
  ...set,
  name,
  action: 'update',
  losesData: false,
  changes: [{ path, from: '2', to: '1' }],
});

test('says what a routine change deletes and keeps, and then its remarks', () => {
  const plan = planWith({
    effects: [change('db', 'spec.replicas'), deletion('db-1')],
    kept: [{ ...podObject('data-db-1'), kind: 'PersistentVolumeClaim' }],
    risks: [risk('other', 'managed', 'Managed by Helm.')],
  });
  assert.deepEqual(dialogText(plan, scale), [
    'This deletes pod db-1, and keeps volume claim data-db-1.',
    'Managed by Helm.',
  ]);
});

test("doesn't mention a kept claim if the data is outside it", () => {
  const plan = planWith({
    effects: [deletion('db-1')],
    kept: [{ ...podObject('data-db-1'), kind: 'PersistentVolumeClaim' }],
    risks: [risk('data', 'container-files', 'The data is lost.')],
  });
  assert.deepEqual(dialogText(plan), ['The data is lost.', 'This deletes pod db-1.']);
});

test("doesn't repeat the headline below the title, but has that of another risk", () => {
  const headline = "db-1 won't come back, because the quota for pods is too low.";
  const obstacle = { ...risk('availability', 'obstacle', `${headline} Raise the quota.`), headline };
  const [outage] = describeRisks([
    { code: 'no-ready-pod', kind: 'StatefulSet', set: 'db', isTemporary: true },
  ]);
  const plan = planWith({ risks: [obstacle, outage ?? assert.fail()] });
  assert.equal(dialogTitle('Delete pod db-1?', plan), `Delete pod db-1? ${headline}`);
  assert.deepEqual(dialogText(plan, scale), [
    'Raise the quota.',
    'No pod of db will be ready. That lasts until a new pod has started.',
  ]);
});

test('says if effects or warnings are left out, but never leaves out a deletion', () => {
  const changes = ['a', 'b', 'c'].map((name) => change(name, `spec.${name}`));
  const linesWith = (count: number) => {
    const risks = Array.from({ length: count }, (_, i) =>
      risk('availability', 'budget', `${'Long '.repeat(40)}${i}.`),
    );
    return dialogText(planWith({ effects: [...changes, deletion('db-1')], risks })).slice(3);
  };
  const effects = 'This deletes pod db-1, and changes StatefulSet a (a 2 → 1).';
  assert.deepEqual(linesWith(3), [`${effects} Show Plan has more.`]);
  assert.deepEqual(linesWith(5), [`${effects} Show Plan has 2 more warnings.`]);
});

test('keeps all short warnings, and a rollout, before it has remarks', () => {
  const risks = ['A.', 'B.', 'C.', 'D.', 'E.'].map((text) => risk('data', 'node-not-ready', text));
  assert.equal(
    dialogText(planWith({ risks, effects: [deletion('db-1')] })).join(' '),
    'A. B. C. D. E. This deletes pod db-1.',
  );
  const remarks = risks.map(({ message }) => risk('other', 'warning', message));
  const effects = [
    change('db', `spec.${'x'.repeat(100)}`),
    { ...deletion('db-0'), action: 'recreate' } as const,
  ];
  assert.equal(dialogText(planWith({ risks: remarks, effects }))[1], 'It re-creates pod db-0.');
});

test('an extra hides only its own claim, and a deleted namespace has more than is listed', () => {
  const own = { ...deletion('data'), kind: 'PersistentVolumeClaim' };
  const plan = planWith({
    steps: [{ type: 'deleteClaim', extra: false, object: { ...podObject('data'), kind: own.kind }, set }],
    extras: [{ type: 'deleteClaims', names: ['data'] }],
    effects: [own, { ...own, namespace: 'blog' }],
  });
  assert.equal(dialogText(plan)[1], 'This deletes volume claim blog/data.');
  const known = { deleted: [{ kind: 'Namespace', name: 'shop' }] };
  assert.deepEqual(dialogText(planWith(), { known }), ['This deletes everything in the namespace.']);
});

test('names the deletion of an object whose change was the question', () => {
  const plan = planWith({ effects: [{ ...set, action: 'delete', losesData: false, cause: 'owner' }] });
  assert.deepEqual(dialogText(plan, { known: { changed: set } }), ['This deletes StatefulSet db.']);
  assert.deepEqual(dialogText(plan, { known: { deleted: [set] } }), []);
});

test('names the namespaces in the effects if there are several', () => {
  const effects = [deletion('db-1'), { ...change('db', 'spec.replicas'), namespace: 'blog' }];
  assert.deepEqual(dialogText(planWith({ effects })), [
    'This deletes pod shop/db-1, and changes StatefulSet blog/db (replicas 2 → 1).',
  ]);
});

test('fits hundreds of risks with hostile names, and keeps the cluster and the worst risk visible', () => {
  const long = 'x\n'.repeat(5_000);
  const many = Array.from({ length: 300 }, (_, i) => `${i}${long}`);
  const plan = planWith({
    steps: [{ type: 'deletePod', extra: false, object: { ...podObject(long), namespace: long } }],
    effects: many.map(deletion),
    risks: [
      ...many.map((text) => risk('availability', 'lint', text)),
      { ...risk('availability', 'majority', 'No majority.'), headline: `${long} will lose its quorum.` },
      ...many.map((text) => risk('other', 'warning', text)),
    ],
  });
  const place = describePlace(plan, `${long}-prod`);
  const title = dialogTitle(`Delete pod ${long} in ${place}?`, plan);
  assert.match(title, /^Delete pod .*-prod \(namespace .*\)\? .* will lose its quorum\.$/);
  assert.ok(title.length < 400, title);
  const lines = dialogText(plan, { note: long });
  assert.equal(lines[0], 'No majority.');
  assert.match(lines.at(-1) ?? '', /^This deletes .* Show Plan has 599 more warnings\.$/);
  for (const shown of [lines, fittingLines(many)]) {
    const text = shown.join('\n');
    assert.ok(text.split('\n').length <= 4 && text.length < 1_500, text);
  }
  assert.equal(fittingLines(many).at(-1), 'and 297 more');
  assert.equal(summarizePlan(plan).flat().length, plan.risks.length + 1, 'a language model gets all risks');
});

test('a lost quorum is worse than a blocked pod, or claims whose volumes are retained', () => {
  const risks = describeRisks([
    {
      code: 'claims-at-risk',
      rule: 'ownership',
      objects: [],
      areVolumesRetained: true,
      areVolumesKnown: true,
    },
    { code: 'excluded', set: 'agent', nodes: ['n1'] },
    { code: 'majority', set: 'db', ready: 1, members: 3, peers: [] },
  ]);
  assert.equal(dialogTitle('Restart?', planWith({ risks })), 'Restart? db will lose its quorum.');
});

test('a pod without a successor is dangerous, unless its controller no longer needs it', () => {
  const titleWith = (cause: DescribedEffect['cause']) =>
    dialogTitle('Go on?', planWith({ effects: [{ ...deletion('db-1'), cause }] }));
  assert.equal(titleWith(undefined), "Go on? db-1 won't come back.");
  assert.equal(titleWith('owner'), "Go on? The pods won't come back.");
  assert.equal(titleWith('controller'), 'Go on?');
});

test('only a new pod in the same namespace is a successor', () => {
  const deleted = deletion('db-1');
  const titleWith = (namespace: string | undefined) =>
    dialogTitle('Go on?', planWith({ effects: [deleted, { ...deleted, namespace, action: 'create' }] }));
  assert.equal(titleWith(deleted.namespace), 'Go on?');
  assert.equal(titleWith('other'), "Go on? db-1 won't come back.");
});

test('cuts a list between its items, and counts the rest', () => {
  const effects = Array.from({ length: 30 }, (_, i) => ({
    ...deletion('mongodb-storage'),
    kind: `Kind${i}`,
  }));
  const items = dialogText(planWith({ effects }))[0]?.split(/, | and /) ?? [];
  assert.equal(items.pop(), `${30 - items.length} more objects.`);
  for (const item of items) assert.match(item, /Kind\d+ mongodb-storage$/);
});

test("leaves what a role can't check to Show Plan, and promises nothing about it", () => {
  const linesWith = (permission: string, hasFailed = false) => {
    const includesAdmission = permission === 'create pods';
    const includesPlacement = permission === 'list nodes';
    const risks = describeRisks([
      {
        code: 'unchecked',
        type: 'new-pods',
        permissions: [permission],
        hasFailed,
        includesAdmission,
        includesPlacement,
      },
    ]);
    return dialogText(planWith({ risks, effects: [{ ...deletion('db-0'), action: 'recreate' }] }));
  };
  assert.deepEqual(linesWith('get secrets'), ['This re-creates pod db-0.']);
  assert.deepEqual(linesWith('list nodes'), ['This deletes pod db-0 for re-creation.']);
  assert.deepEqual(linesWith('create pods'), ['This deletes pod db-0 for re-creation.']);
  assert.match(linesWith('list nodes', true).join(), /Couldn't check/);
});

test('names new claims with random names once', () => {
  const claim = { ...deletion('agent-*-scratch'), kind: 'PersistentVolumeClaim', action: 'create' } as const;
  assert.deepEqual(dialogText(planWith({ effects: [claim, claim] })), [
    'This creates volume claim agent-*-scratch.',
  ]);
});

test("doesn't promise to re-create a blocking pod if its successor has an obstacle", () => {
  const extras = [{ type: 'replacePods', names: ['db-1'] }] as const;
  const risks = [risk('availability', 'obstacle', 'The quota for pods is too low.')];
  assert.match(dialogText(planWith({ extras })).join(' '), /^Pod db-1 will be re-created/);
  assert.match(dialogText(planWith({ extras, risks })).join(' '), /^Pod db-1 will be deleted/);
});

test('says that nodes are cordoned or uncordoned', () => {
  const textOf = (...changes: NonNullable<DescribedEffect['changes']>) => {
    const node = { apiVersion: 'v1', kind: 'Node', action: 'update', losesData: false, changes } as const;
    return dialogText(planWith({ effects: ['a', 'b'].map((name) => ({ ...node, name })) })).join(' ');
  };
  const path = 'spec.unschedulable';
  assert.equal(textOf({ path, from: '', to: 'true' }), 'This cordons nodes a, b.');
  assert.equal(textOf({ path, to: '' }), 'This uncordons nodes a, b.');
  assert.equal(textOf({ path, from: 'true', to: 'false' }), 'This uncordons nodes a, b.');
  assert.equal(
    textOf({ path, from: '', to: 'true' }, { path: 'spec.taints' }),
    'This changes nodes a, b (cordoned; taints).',
  );
});

test('has a verb for removed, added and reordered fields', () => {
  const textOf = (before: object, after: object): string => {
    const pod = (fields: object) => ({
      spec: { template: { spec: { containers: [{ name: 'db', ...fields }] } } },
    });
    const changes = describeChanges(diff(pod(before), pod(after)), set.kind);
    const effects = [{ ...set, action: 'update', losesData: false, changes }] as const;
    return dialogText(planWith({ effects }), { known: { changed: set } }).join(' ');
  };
  const env = (...names: string[]) => ({ env: names.map((name) => ({ name, value: '1' })) });
  assert.equal(textOf({ command: ['db'] }, { args: ['db'] }), 'This removes command and adds args.');
  assert.equal(textOf({}, { workingDir: '/data' }), 'This sets workingDir to /data.');
  assert.equal(textOf({}, { workingDir: '' }), 'This sets workingDir to "".');
  assert.equal(
    textOf({}, { command: ['db'], args: ['a'], ...env('A') }),
    'This adds command, args and 1 more field.',
  );
  assert.equal(textOf(env('A', 'B'), env('B', 'A')), 'This reorders env.');
  assert.equal(textOf(env('A', 'B', 'C'), env('A')), 'This removes variable B and variable C.');
  assert.equal(
    textOf({ image: 'db:1', command: ['db'] }, { image: 'db:2', args: ['db'] }),
    'This changes image db:1 → db:2, removes command and adds 1 more field.',
  );
});
