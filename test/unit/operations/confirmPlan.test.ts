import assert from 'node:assert/strict';
import { test } from 'node:test';
import { rowOf } from '../../../src/host/selection.ts';
import { commands, env, fake } from '../../support/fakeVscode.ts';
import type { Question } from '../../../src/operations/confirm.ui.ts';
import { fakePlanner, planWith, podObject, risk } from './support.ts';
import type { Failure, Plan, DescribedEffect } from '../../../src/plans/plan.ts';

const { confirmPlan } = await import('../../../src/operations/confirm.ui.ts');

const pod = podObject('db-0');
const question: Question = {
  target: { context: 'ctx' },
  operation: { type: 'deletePods', pods: [pod] },
  message: (place) => `Delete pod db-0 in ${place}?`,
  action: 'Delete',
  name: 'db-0',
};
const evacuate: Question = {
  ...question,
  operation: { type: 'cordon', nodes: [{ name: 'n1' }], unschedulable: true },
  message: () => 'Cordon n1?',
  action: 'Cordon',
  name: 'n1',
};
const withAlternative: Question = {
  ...question,
  decision: () => ({
    placeHolder: 'Select',
    choices: [{ label: 'Go On' }, { label: 'Cordon Instead', instead: evacuate }],
  }),
};
const losing = planWith({ risks: [risk('data', 'data-loss', 'Data loss.')], terms: ['second'] });
const canceled = { code: 'cancelled' };

/** Starts a confirmation in which the user gives these answers. */
function confirm(
  answers: readonly string[],
  responses: Parameters<typeof fakePlanner>[0] = {},
  asked = question,
) {
  const worker = fakePlanner(responses);
  fake.reset(...answers);
  return { ...worker, result: confirmPlan(worker.deps, asked) };
}

async function buttonsFor(plan: Plan, asked = question): Promise<readonly string[]> {
  await assert.rejects(confirm([], { plan: () => plan }, asked).result, canceled);
  return fake.buttons[0] ?? [];
}

test('runs the confirmed plan, and nothing if the dialog is canceled', async () => {
  const confirmed = confirm(['Delete']);
  assert.deepEqual(await confirmed.result, planWith());
  assert.partialDeepStrictEqual(confirmed.runs, [
    {
      target: { context: 'ctx' },
      operation: question.operation,
      confirmed: { terms: ['first'] },
    },
  ]);
  const { result, runs } = confirm([]);
  await assert.rejects(result, canceled);
  assert.deepEqual(runs, []);
});

test("Enter doesn't confirm a plan that does more than kubectl would", async () => {
  assert.deepEqual(await buttonsFor(planWith()), ['Delete', 'Show Plan']);
  for (const type of ['recreateSets', 'replacePods', 'restartPods', 'deleteClaims'] as const) {
    const [first] = await buttonsFor(planWith({ extras: [{ type, names: ['db'] }] }));
    assert.equal(first, 'Show Plan', type);
  }
});

test('shows data first, then availability, then the rest', async () => {
  const risks = [
    risk('detail', 'unchecked', 'Detail.'),
    risk('other', 'managed', 'Managed.'),
    risk('availability', 'budget', 'Budget.'),
    ...losing.risks,
  ];
  const effects: DescribedEffect[] = [{ ...pod, action: 'recreate', losesData: false }];
  await buttonsFor(planWith({ risks, effects }), { ...question, detail: 'Note.' });
  assert.deepEqual(fake.texts('dialog')[0]?.split(/\n+/), [
    'Data is at risk. Delete pod db-0 in ctx/shop?',
    'Data loss.',
    'Warning: Budget.',
    'Re-creates pod db-0.',
    'Managed.',
    'Note.',
  ]);
});

test('makes the action the default button only if the plan is not dangerous', async () => {
  const safe = planWith({ risks: [risk('availability', 'budget')], kubectl: [['delete', 'pod/db-0']] });
  assert.deepEqual(await buttonsFor(safe), ['Delete', 'Show Plan']);
  const forced = planWith({ risks: [risk('data', 'forced')] });
  assert.deepEqual(await buttonsFor(forced), ['Show Plan', 'Delete']);
  const outage = planWith({
    risks: [...safe.risks, { ...risk('availability', 'majority'), headline: 'No quorum.' }],
  });
  assert.deepEqual(await buttonsFor(outage), ['Show Plan', 'Delete']);
  assert.match(
    fake.texts('dialog').join(),
    /^No quorum\. Delete pod db-0 in .*\?\nmajority\nWarning: budget$/,
  );
  assert.deepEqual(await buttonsFor(losing), ['Show Plan', 'Delete Data']);
});

test('offers no action in a preview', async () => {
  assert.deepEqual(await buttonsFor(planWith(), { ...question, action: undefined }), ['Show Plan']);
});

test('a second dialog starts with what is new, and keeps what was confirmed', async () => {
  const { result, runs } = confirm(['Delete', 'Delete Data'], {
    results: [{ changed: losing, news: ['More data is at risk.'] }],
  });
  assert.equal(await result, losing);
  assert.deepEqual(
    runs.map(({ confirmed }) => confirmed.terms),
    [['first'], ['first', 'second']],
  );
  assert.match(fake.texts('dialog')[1] ?? '', /^.*\nNew: More data is at risk\.\nData loss\.$/);
});

test('reports a refusal without a dialog, even if it comes with a changed plan', async () => {
  const refused = (code: string): Plan => planWith({ risks: [risk('refusal', code, 'No.')] });
  for (const [reason, code] of [
    ['forbidden', 'forbidden'],
    ['claim-in-use', 'invalid'],
  ] as const) {
    const { result, runs } = confirm(['Delete'], { plan: () => refused(reason) });
    await assert.rejects(result, { code, reason, message: 'No.' });
    assert.deepEqual([runs, fake.texts('dialog')], [[], []]);
  }
  const { result, runs } = confirm(['Delete', 'Delete'], {
    results: [{ changed: refused('claim-in-use'), news: [] }],
  });
  await assert.rejects(result, { reason: 'claim-in-use' });
  assert.equal(runs.length, 1);
});

test('refuses to fight an operator with a warning instead of an error', async (t) => {
  const executed = t.mock.method(commands, 'executeCommand');
  const risks = [{ ...risk('refusal', 'managed', 'Managed.'), objects: [{ ...pod, kind: 'StatefulSet' }] }];
  const { result, runs } = confirm(['Show Managing Resource'], { plan: () => planWith({ risks }) });
  await assert.rejects(result, canceled);
  assert.deepEqual([runs, fake.texts('warning'), fake.answers], [[], ['Managed.'], []]);
  const [command, argument] = executed.mock.calls[0]?.arguments ?? [];
  assert.deepEqual([command, rowOf(argument)?.type], ['kubesets.showManager', 'statefulset']);
});

test("doesn't ask if the plan has no steps", async () => {
  const { result, runs } = confirm([], { plan: () => planWith({ steps: [] }) });
  await result;
  assert.deepEqual([runs, fake.texts('dialog')], [[], []]);
});

test('the plan has the context, the server and the kubectl commands', async () => {
  const kubectl = ['db-0', 'db-1'].map((name) => ['-n', 'shop', 'delete', `pod/${name}`]);
  const { result, opened } = confirm(['Show Plan'], { plan: () => planWith({ kubectl }) });
  await assert.rejects(result, canceled);
  const [header = '', ...sections] = opened.join().split('\n\n');
  assert.match(header, /^Context ctx \(https:\/\/test\), namespace shop$/m);
  assert.deepEqual(sections.at(-1)?.trimEnd().split('\n'), [
    '# kubectl',
    '  kubectl --context ctx -n shop delete pod/db-0 &&',
    '  kubectl --context ctx -n shop delete pod/db-1',
  ]);
});

test("opens the plan even if the user's shell can't run its commands", async (t) => {
  t.mock.property(env, 'shell', 'cmd.exe');
  const { result, opened } = confirm(['Show Plan'], { plan: () => planWith({ kubectl: [['100%']] }) });
  await assert.rejects(result, canceled);
  assert.match(opened.join(), /100% can't be quoted for cmd\.exe/);
});

test('the tab of the plan confirms like the dialog, and closing it cancels', async () => {
  for (const [answers, isProtected, count] of [
    [['Delete Data'], false, 1],
    [[], false, 0],
    [['Delete Data', 'db-0'], true, 1],
    [['Delete Data', 'db-1'], true, 0],
  ] as const) {
    const { result, runs } = confirm(['Show Plan', ...answers], { plan: () => losing, isProtected });
    await Promise.allSettled([result]);
    assert.deepEqual([runs.length, fake.texts('dialog').length, fake.texts('information')], [count, 1, []]);
    assert.deepEqual(fake.texts('tab'), ['Plan: Delete db-0']);
  }
});

test('asks the same question once at a time, unless its plan is open in a tab', async () => {
  const { deps, services, planned } = fakePlanner();
  const [opened, answered] = [Promise.withResolvers<void>(), Promise.withResolvers<boolean>()];
  services.planTabs.ask = () => {
    opened.resolve();
    return answered.promise;
  };
  fake.reset('Show Plan');
  const first = confirmPlan(deps, question);
  await assert.rejects(confirmPlan(deps, question), canceled);
  await opened.promise;
  assert.deepEqual([planned.length, fake.texts('dialog').length], [1, 1]);

  await assert.rejects(confirmPlan(deps, question), canceled);
  assert.equal(fake.texts('dialog').length, 2);
  answered.resolve(true);
  await first;
});

test('opens the complete plan', async () => {
  const { result, opened } = confirm(['Show Plan'], { plan: () => losing });
  await assert.rejects(result, canceled);
  assert.match(opened[0] ?? '', /^Data is at risk\. Delete pod db-0 in [^]*\n# Other\n {2}! Data loss\.\n/);
});

test('plans and confirms an alternative before running it', async () => {
  const { result, planned, runs } = confirm(['Cordon Instead', 'Cordon'], {}, withAlternative);
  await result;
  assert.deepEqual(planned, [question.operation, evacuate.operation]);
  assert.deepEqual(
    runs.map(({ operation }) => operation),
    [evacuate.operation],
  );
});

test('asks for a decision once, and plans again only for an alternative', async () => {
  const { result, planned } = confirm(
    ['Go On', 'Delete', 'Delete Data'],
    { results: [{ changed: losing, news: [] }] },
    withAlternative,
  );
  await result;
  assert.deepEqual([planned.length, fake.texts('pick').length], [1, 1]);
});

test('offers to retain volumes that would be deleted as a side effect', async () => {
  const volume = { apiVersion: 'v1', kind: 'PersistentVolume', name: 'pv' };
  const effects: DescribedEffect[] = [{ ...volume, action: 'delete', cause: 'reclaim', losesData: true }];
  const { result, runs } = confirm(['Retain Volumes First', 'Delete'], {
    plan: ({ retainVolumes }) => (retainVolumes ? planWith() : { ...losing, effects }),
  });
  await result;
  assert.deepEqual(
    runs.map(({ operation }) => operation),
    [{ ...question.operation, retainVolumes: true }],
  );
});

test('offers to retain volumes if only the changed plan deletes them', async () => {
  const effects: DescribedEffect[] = [
    { ...pod, kind: 'PersistentVolume', action: 'delete', cause: 'reclaim', losesData: true },
  ];
  const { result, runs } = confirm(['Delete', 'Retain Volumes First', 'Delete'], {
    results: [{ changed: { ...losing, effects }, news: [] }],
  });
  await result;
  assert.equal(runs[1]?.operation.retainVolumes, true);
  assert.match(fake.texts('dialog')[1] ?? '', /The cluster has changed/);
});

test("requires the alternative's name in a protected context", async () => {
  for (const [typed, count] of [
    ['db-0', 0],
    ['n1', 1],
  ] as const) {
    const { result, runs } = confirm(
      ['Cordon Instead', 'Cordon', typed],
      { isProtected: true },
      withAlternative,
    );
    await (count === 0 ? assert.rejects(result, canceled) : result);
    assert.equal(runs.length, count);
  }
});

test('requires the name again for a changed plan', async () => {
  const changed = confirm(['Delete', 'db-0', 'Delete Data'], {
    isProtected: true,
    results: [{ changed: losing, news: [] }],
  });
  await assert.rejects(changed.result, canceled);
  assert.deepEqual([changed.runs.length, fake.texts('input').length], [1, 2]);
});

const twoPods = planWith({
  steps: ['db-0', 'db-1'].map((name) => ({ type: 'deletePod', extra: false, object: podObject(name) })),
});
const failure: Failure = { object: podObject('db-1'), error: { code: 'conflict', message: 'Replaced.' } };
const results = [{ done: 1, failures: [failure] }];

test('names the objects whose steps failed', async () => {
  await assert.rejects(confirm(['Delete'], { plan: () => twoPods, results }).result, {
    message: 'Pod shop/db-1: Replaced.',
    remedy: 'Completed 1 of 2 steps.',
  });
});

test('Try Again makes a new plan, and runs it only after another confirmation', async () => {
  for (const more of [[], ['Delete Data']]) {
    const plans = [twoPods];
    const responses = { plan: () => plans.pop() ?? losing, results };
    const { result, runs } = confirm(['Delete', 'Try Again', ...more], responses, {
      ...question,
      canRetry: true,
    });
    await (more.length === 0 ? assert.rejects(result, canceled) : result);
    assert.deepEqual(
      runs.map(({ confirmed }) => confirmed.terms.at(-1)),
      ['first', ...more.map(() => 'second')],
    );
    assert.match(fake.texts('dialog')[1] ?? '', /^Completed 1 of 2 steps\.\nPod shop\/db-1: Replaced\./);
    assert.match(fake.texts('dialog')[2] ?? '', /Delete pod db-0 in .*\nData loss\./);
  }
});

for (const [title, asked, answers, runResults] of [
  ['an alternative', withAlternative, ['Cordon Instead', 'Cordon'], []],
  ['another question', { ...question, onPlan: () => evacuate }, ['Cordon'], []],
  ['Try Again', { ...question, canRetry: true }, ['Delete', 'Try Again', 'Delete'], results],
] as const) {
  test(`${title} is planned and run in the cluster of the first plan`, async () => {
    const cluster = { context: 'ctx', clusterId: 'first' };
    const responses = { clusterId: 'first', plan: () => twoPods, results: runResults };
    const { result, targets, runs } = confirm(answers, responses, asked);
    await result;
    assert.deepEqual([targets[1], runs.at(-1)?.target], [cluster, cluster]);
  });
}

test('runs only in the cluster of the plan, even if the question names only a context', async () => {
  const { result, runs } = confirm(['Delete'], { clusterId: 'first' });
  await result;
  assert.deepEqual(runs[0]?.target, { context: 'ctx', clusterId: 'first' });
});

test('tells the worker which pods the confirmed plan spares', async () => {
  const { result, runs } = confirm(['Delete'], { plan: () => planWith({ sparedPods: ['db-1'] }) });
  await result;
  assert.deepEqual(runs[0]?.confirmed.sparedPods, ['db-1']);
});

test('the command can prevent the run after the confirmation', async () => {
  const beforeRun = () => assert.fail('Edited');
  const { result, runs } = confirm(['Delete'], {}, { ...question, beforeRun });
  await assert.rejects(result, { message: 'Edited' });
  assert.deepEqual(runs, []);
});
