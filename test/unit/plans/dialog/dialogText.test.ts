import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fittingLines } from '../../../../src/base/shortened.ts';
import { alarms, describePlace, dialogText, dialogTitle } from '../../../../src/plans/dialog/dialogText.ts';
import { isDangerous } from '../../../../src/plans/dialog/outcomes.ts';
import { summarizePlan } from '../../../../src/plans/planText.ts';
import { describeRisks, type Risk } from '../../../../src/plans/dialog/riskTypes.ts';
import { describeChanges } from '../../../../src/plans/model/changeText.ts';
import { diff } from '../../../../src/plans/model/diff.ts';
import { nameKey } from '../../../../src/plans/model/item.ts';
import type { DescribedEffect, Plan } from '../../../../src/plans/plan.ts';
import { assertReadableDialog } from '../../../support/dialogRules.ts';
import { planWith, podObject, risk } from '../../operations/support.ts';
import { predicted, restart, scale, statefulSet, templateWith } from '../support.ts';

const set = { apiVersion: 'apps/v1', kind: 'StatefulSet', namespace: 'shop', name: 'db' } as const;
const claim = (name: string) => ({ ...podObject(name), kind: 'PersistentVolumeClaim' });
const deletion = (name: string): DescribedEffect => ({
  ...podObject(name),
  action: 'delete',
  losesData: false,
});
const scaledDown = (name: string): DescribedEffect => ({ ...deletion(name), cause: 'controller' });
const change = (name: string, path: string): DescribedEffect => ({
  ...set,
  name,
  action: 'update',
  losesData: false,
  changes: [{ path, from: '2', to: '1' }],
});
const down = (name: string, isTemporary = false): Risk => ({
  code: 'no-ready-pod',
  kind: set.kind,
  set: name,
  isTemporary,
});
const noQuorum = (name: string): Risk => ({ code: 'majority', set: name, ready: 1, members: 3, peers: [] });
const helm = (name: string): Risk => ({
  code: 'managed',
  manager: { type: 'helm', kind: '', name },
  action: 'update',
});
const upgrade = (name: string): Risk => ({
  code: 'database-version',
  namespace: 'shop',
  set: name,
  title: 'PostgreSQL',
  writer: 'postgres:16',
  reader: 'postgres:17',
  change: { type: 'version', from: '16', to: '17', isUpgrade: true },
  upgradeTool: 'pg_upgrade',
  suggestsHold: false,
});
const workloads = { [nameKey(podObject('zk-1'))]: { ...set, name: 'zk' } };
const withRisks = (...risks: readonly Risk[]): Plan => planWith({ risks: describeRisks(risks), workloads });
const whole = (plan: Plan): readonly string[] => [dialogTitle('Go on?', plan), ...dialogText(plan)];

test('has the worst outcome in the title, and a line for each further kind, in any order of the risks', () => {
  const risks: readonly Risk[] = [
    helm('shop'),
    { code: 'empty-dir', kind: 'Deployment', name: 'gateway', volumes: ['storage'], hasClaims: false },
    noQuorum('redis'),
    {
      code: 'drain-blocked',
      type: 'budget',
      budget: 'zk',
      awaited: [],
      isDeadlock: false,
      objects: [podObject('zk-1')],
    },
    down('billing', true),
  ];
  for (const plan of [withRisks(...risks), withRisks(...risks.toReversed())]) {
    assert.deepEqual(whole(plan), [
      'billing is down until a new pod is ready. Go on?',
      'Blocked: zk (by its budget)',
      'No quorum: redis (1 of 3 ready)',
      'Files lost: gateway (emptyDir storage)',
      'Helm release shop may undo this.',
    ]);
    assertReadableDialog(plan);
  }
});

test("a database's emptyDir is worse than an outage", () => {
  const lost: Risk = {
    code: 'empty-dir',
    kind: 'StatefulSet',
    name: 'cache',
    volumes: ['data'],
    hasClaims: false,
    isDatabase: true,
  };
  const [title, , outage] = whole(withRisks(down('web'), lost));
  assert.deepEqual([title, outage], ['cache will lose data. Go on?', 'Down: web']);
});

test('names several workloads with the same outcome once', () => {
  assert.deepEqual(whole(withRisks(down('a'), down('b'), helm('a'), helm('b'))), [
    'a, b go down. Go on?',
    'Helm release a may undo this. Likewise: Helm release b.',
  ]);
  assert.deepEqual(whole(withRisks(...['a', 'b', 'c', 'd', 'e'].map((name) => down(name)))), [
    'a, b, c and 2 more go down. Go on?',
    'Down: a, b, c, d, e',
  ]);
  assert.deepEqual(whole(withRisks(down('a', true), down('b'))), [
    'b goes down. Go on?',
    'Down: a (until a new pod is ready), b',
  ]);
});

test('keeps the advice of each database, and ends with that of the worst', () => {
  const advice = 'A new major version needs a dump or pg_upgrade. Back up the data first.';
  assert.deepEqual(whole(withRisks(helm('shop'), down('a', true), upgrade('a'), upgrade('b'))), [
    "PostgreSQL 17 can't use the existing data of a. Go on?",
    'This upgrades a from PostgreSQL 16 to 17.',
    `Data at risk: PostgreSQL 17 can't use the existing data of b. This upgrades b from PostgreSQL 16 to 17. ${advice}`,
    'Down: a (until a new pod is ready)',
    'Helm release shop may undo this.',
    advice,
  ]);
});

test('shows no remark while a danger is left to Show Plan, and names the workloads of that danger', () => {
  const lines = dialogText(withRisks(helm('shop'), ...['a', 'b', 'c', 'd', 'e', 'f'].map(upgrade)));
  assert.deepEqual(lines.slice(-3, -1), ['Data at risk: e, f', 'Show Plan has 3 more.']);
  assert.doesNotMatch(lines.join(), /Helm/);
});

test('only a danger has the warning icon, whatever Enter confirms', () => {
  const extras = [{ type: 'restartPods', names: ['db-0'] }] as const;
  const plans = {
    helm: withRisks(helm('shop')),
    extra: planWith({ extras }),
    scaleDown: planWith({ effects: [scaledDown('db-1')] }),
    outage: withRisks(down('db')),
    quorum: withRisks(noQuorum('db')),
    data: withRisks(upgrade('db')),
  };
  const having = (check: (plan: Plan) => boolean) =>
    Object.entries(plans).flatMap(([name, plan]) => (check(plan) ? name : []));
  assert.deepEqual(having(alarms), ['outage', 'quorum', 'data']);
  assert.deepEqual(having(isDangerous), ['extra', 'outage', 'quorum', 'data']);
});

test('says that pods take turns only if they do', () => {
  assert.deepEqual(
    dialogText(
      predicted(
        statefulSet({ spec: { template: { ...templateWith({}), metadata: { labels: { app: 'db' } } } } }),
        restart,
      ),
    ),
    ['3 pods restart one at a time. At least 2 pods stay ready.'],
  );
  const deleting = predicted(
    statefulSet({ pods: 5, unready: [1], spec: { podManagementPolicy: 'Parallel' } }),
    () =>
      ['db-0', 'db-1'].map((name) => ({
        type: 'deletePod',
        extra: false,
        object: { ...podObject(name), uid: name },
      })),
  );
  assert.match(dialogText(deleting).join(), /Re-creates pods db-0, db-1\. At least 3/);
});

test('says what a scale-down deletes, changes and keeps', () => {
  const plan = { ...predicted(statefulSet(), scale(2)), kept: [claim('data-db-2')] };
  assert.deepEqual(dialogText(plan, { known: { changed: set } }), [
    'Deletes pod db-2.',
    'Changes: replicas 3 → 2',
    'Keeps volume claim data-db-2.',
  ]);
});

test('says that an added pod gets its earlier data', () => {
  const effects = [{ ...deletion('db-2'), action: 'create' }] as const;
  assert.deepEqual(dialogText(planWith({ effects, reusedClaims: [claim('data-db-2')] })), [
    'Creates pod db-2. The earlier data in data-db-2 is used again.',
  ]);
  const risks = describeRisks([{ code: 'stopped-meanwhile', set: 'db', replicas: 3, isRunning: false }]);
  const restoring = planWith({ effects, risks, reusedClaims: [claim('data-db-2')] });
  assert.doesNotMatch(dialogText(restoring).join(), /earlier data/);
});

test("doesn't mention a kept claim if the data is outside it", () => {
  const plan = planWith({
    effects: [deletion('db-1')],
    kept: [claim('data-db-1')],
    risks: [risk('data', 'container-files', 'The data is lost.')],
  });
  assert.deepEqual(dialogText(plan), ['The data is lost.', 'Deletes pod db-1.']);
});

test('an extra hides only its own claim, and a deleted namespace has more than is listed', () => {
  const own = { ...deletion('data'), kind: 'PersistentVolumeClaim' };
  const plan = planWith({
    steps: [{ type: 'deleteClaim', extra: false, object: { ...podObject('data'), kind: own.kind }, set }],
    extras: [{ type: 'deleteClaims', names: ['data'] }],
    effects: [own, { ...own, namespace: 'blog' }],
  });
  assert.equal(dialogText(plan)[1], 'Deletes volume claim blog/data.');
  const known = { deleted: [{ kind: 'Namespace', name: 'shop' }] };
  assert.deepEqual(dialogText(planWith(), { known }), ['Deletes everything in the namespace.']);
});

test('names the deletion of an object whose change was the question', () => {
  const plan = planWith({ effects: [{ ...set, action: 'delete', losesData: false, cause: 'owner' }] });
  assert.deepEqual(dialogText(plan, { known: { changed: set } }), ['Deletes StatefulSet db.']);
  assert.deepEqual(dialogText(plan, { known: { deleted: [set] } }), []);
});

test('names the namespaces in the effects if there are several', () => {
  const effects = [scaledDown('db-1'), { ...change('db', 'spec.replicas'), namespace: 'blog' }];
  assert.deepEqual(dialogText(planWith({ effects })), [
    'Deletes pod shop/db-1.',
    'Changes: StatefulSet blog/db (replicas 2 → 1)',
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
      ...describeRisks([noQuorum(long)]),
      ...many.map((text) => risk('other', 'warning', text)),
    ],
  });
  const place = describePlace(plan, `${long}-prod`);
  const title = dialogTitle(`Delete pod ${long} in ${place}?`, plan);
  assert.match(title, /^x.* will lose its quorum\. Delete pod .*-prod\/.*\?$/);
  assert.ok(title.length <= 401, title);
  const lines = dialogText(plan, { note: long });
  assert.equal(lines[0], 'Only 1 of 3 will be ready.');
  assert.ok(lines.includes('Deletes 300 pods.'));
  assert.equal(lines.at(-1), 'Show Plan has 597 more.');
  for (const shown of [lines, fittingLines(many)]) {
    const text = shown.join('\n');
    assert.ok(text.split('\n').length <= 7 && text.length < 1_500, text);
  }
  assert.equal(fittingLines(many).at(-1), 'and 297 more');
  assert.equal(
    summarizePlan(plan).length,
    plan.risks.length + plan.effects.length,
    'a language model gets all risks',
  );
});

test('a lost quorum is worse than a blocked pod, or claims whose volumes are retained', () => {
  const plan = withRisks(
    {
      code: 'claims-at-risk',
      rule: 'ownership',
      objects: [],
      areVolumesRetained: true,
      areVolumesKnown: true,
    },
    { code: 'excluded', set: 'agent', nodes: ['n1'] },
    noQuorum('db'),
  );
  assert.equal(dialogTitle('Restart?', plan), 'db will lose its quorum. Restart?');
});

test('a pod without a successor is dangerous, unless its controller no longer needs it', () => {
  const titleWith = (cause: DescribedEffect['cause']) =>
    dialogTitle('Go on?', planWith({ effects: [{ ...deletion('db-1'), cause }] }));
  assert.equal(titleWith(undefined), "db-1 won't come back. Go on?");
  assert.equal(titleWith('owner'), "db-1 won't come back. Go on?");
  assert.equal(titleWith('controller'), 'Go on?');
});

test('only a new pod in the same namespace is a successor', () => {
  const deleted = deletion('db-1');
  const titleWith = (namespace: string | undefined) =>
    dialogTitle('Go on?', planWith({ effects: [deleted, { ...deleted, namespace, action: 'create' }] }));
  assert.equal(titleWith(deleted.namespace), 'Go on?');
  assert.equal(titleWith('other'), "db-1 won't come back. Go on?");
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
  assert.deepEqual(linesWith('get secrets'), ['Re-creates pod db-0.']);
  assert.deepEqual(linesWith('list nodes'), ['Deletes pod db-0 for re-creation.']);
  assert.deepEqual(linesWith('create pods'), ['Deletes pod db-0 for re-creation.']);
  assert.match(linesWith('list nodes', true).join(), /Couldn't check/);
});

test('names new claims with random names once', () => {
  const effect = { ...deletion('agent-*-scratch'), kind: 'PersistentVolumeClaim', action: 'create' } as const;
  assert.deepEqual(dialogText(planWith({ effects: [effect, effect] })), [
    'Creates volume claim agent-*-scratch.',
  ]);
});

test("doesn't promise to re-create a blocking pod if its successor has an obstacle", () => {
  const extras = [{ type: 'replacePods', names: ['db-1'] }] as const;
  const risks = [risk('availability', 'obstacle', 'The quota for pods is too low.')];
  assert.match(dialogText(planWith({ extras })).join(' '), /^Also re-creates the unready db-1/);
  assert.match(dialogText(planWith({ extras, risks })).join(' '), /^Also deletes the unready db-1/);
});

test('shows old → new for what matters most, and counts the rest', () => {
  const textOf = (before: object, after: object): string => {
    const pod = ({ init, ...fields }: { init?: string }) => ({
      spec: {
        template: {
          spec: { initContainers: [{ name: 'init', image: init }], containers: [{ name: 'db', ...fields }] },
        },
      },
    });
    const changes = describeChanges(diff(pod(before), pod(after)), set.kind);
    const effects = [{ ...set, action: 'update', losesData: false, changes }] as const;
    return dialogText(planWith({ effects }), { known: { changed: set } })
      .join(' ')
      .replace('Changes: ', '');
  };
  const env = (value: string, ...names: string[]) => ({ env: names.map((name) => ({ name, value })) });
  const memory = (amount: string) => ({ resources: { limits: { memory: amount } } });
  const pinned = (tag: string, digit: string) => ({
    image: `registry.example.com/library/db${tag}@sha256:${digit.repeat(64)}`,
  });
  assert.equal(textOf({ command: ['db'] }, { args: ['db'] }), 'command removed; args added');
  assert.equal(textOf(env('1', 'A', 'B'), env('1', 'B', 'A')), 'env reordered');
  assert.equal(
    textOf(
      { args: ['a'], ...memory('384Mi') },
      { args: ['b'], ...env('1', 'TZ'), workingDir: '/', ...memory('512Mi') },
    ),
    'memory limit 384Mi → 512Mi; 3 more fields',
  );
  assert.equal(textOf({ resources: {} }, memory('1Gi')), 'resource limits {memory: 1Gi} added');
  assert.equal(textOf(pinned(':4.1', 'a'), pinned(':4.2', 'b')), 'image db:4.1 → db:4.2');
  assert.equal(textOf(pinned('', 'a'), pinned('', 'b')), 'image db@sha256:aaaaaaaa… → db@sha256:bbbbbbbb…');
  assert.equal(textOf({ init: 'db:1', image: 'db:1' }, { init: 'db:2', image: 'db:2' }), 'image db:1 → db:2');
  assert.match(
    textOf({ init: 'tools:1', image: 'db:1' }, { init: 'tools:2', image: 'db:2' }),
    /^image db:1 → db:2; an init/,
  );
  assert.equal(textOf(env('old-secret', 'PASSWORD'), env('new-secret', 'PASSWORD')), 'variable PASSWORD');
});

test("doesn't take a StatefulSet for the Deployment that its name starts with, or for its twin", () => {
  const twin = { ...set, namespace: 'blog', name: 'billing-db' };
  const owners = {
    a: { ...set, kind: 'Deployment', name: 'billing' },
    b: { ...twin, namespace: 'shop' },
    c: twin,
  };
  const risks = describeRisks(
    ['shop', 'blog'].map((namespace) => ({ ...down('billing-db', true), namespace }) as Risk),
  );
  assert.equal(
    dialogTitle('Go on?', planWith({ risks, workloads: owners })),
    'blog/billing-db, shop/billing-db are down until new pods are ready. Go on?',
  );
});

test('repeated warnings push out no other one, and the gravest advice on nodes comes first', () => {
  const budgets = ['a', 'b', 'c', 'd'].map((budget): Risk => ({
    code: 'budget',
    budget,
    needed: 2,
    ready: 1,
  }));
  assert.match(
    dialogText(withRisks(...budgets, { code: 'primary', objects: [podObject('db-0')] })).join(),
    /primary/,
  );
  const nodes = ['n1', 'n2', 'n3', 'n4'].map((node, i): Risk => ({
    code: i === 0 ? 'node-ready' : 'node-not-ready',
    node,
  }));
  assert.match(dialogText(withRisks(...nodes))[0] ?? '', /^Node n2 is not ready.* Likewise: n3, n4\.$/);
});

test('the change of an image comes before those of other objects', () => {
  const others = ['a', 'b', 'c'].map((name) => ({ ...change(name, `data.${name}`), kind: 'ConfigMap' }));
  const effects = [...others, change('db', 'spec.template.spec.containers[db].image')];
  assert.match(
    dialogText(planWith({ effects })).join(),
    /^Changes: StatefulSet db \(image 2 → 1\), .* and 1 more$/,
  );
});

test('names helm rollback, but never beside a danger to data', () => {
  const rollback = { ...helm('shop'), isHelmRollback: true };
  const textsWith = (...others: readonly Risk[]) => {
    const plan = planWith({ risks: describeRisks([rollback, ...others]) });
    return [dialogText(plan).join('\n'), plan.risks.map(({ message }) => message).join('\n')];
  };
  for (const text of textsWith(down('db'))) assert.match(text, /helm history and helm rollback/);
  for (const text of textsWith(upgrade('db'))) {
    assert.match(text, /Helm release shop/);
    assert.doesNotMatch(text, /helm (history|rollback)/);
  }
});
