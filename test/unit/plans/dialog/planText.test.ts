import assert from 'node:assert/strict';
import { test } from 'node:test';
import { namesText, shortChangeText } from '../../../../src/plans/model/changeText.ts';
import { dialogText } from '../../../../src/plans/dialog/dialogText.ts';
import { planText } from '../../../../src/plans/planText.ts';
import { item, patch, predicted, remove, statefulSet, templateWith } from '../support.ts';

test('lists consecutive ordinals as ranges, and counts the names that it omits', () => {
  const names = [
    'data-db-10',
    'backup',
    ...Array.from({ length: 9 }, (_, i) => `data-db-${i}`),
    'log-db-0',
    'log-db-1',
  ];
  assert.equal(namesText(names), 'backup, data-db-0 to data-db-8, data-db-10, log-db-0, log-db-1');
  assert.equal(namesText(names, 1), 'backup and 12 more');
});

test('counts 31 claims with long names in the dialog, and lists all in the complete plan', () => {
  const ownerReferences = [{ kind: 'StatefulSet', uid: 'db', controller: true }];
  for (const length of [60, 240]) {
    const names = Array.from({ length: 31 }, (_, i) => `${'x'.repeat(length)}-${i}-data`);
    const claims = names.map((name) =>
      item('Claim', name, { ownerReferences }, { spec: { volumeName: 'pv' } }),
    );
    const plan = predicted([...statefulSet({ pods: 0 }), ...claims], remove);
    const line = dialogText(plan)[0] ?? '';
    assert.match(line, /^31 volume claims /);
    assert.match(line, / and 28 more\.$/);
    const text = planText(plan);
    for (const name of names)
      assert.ok(text.includes(`- PersistentVolumeClaim shop/${name} (delete, loses data)`), name);
  }
});

test('a variable that moves to a Secret is one change', () => {
  const variable = 'spec.template.spec.containers[db].env[PASSWORD]';
  const changes = [{ path: `${variable}.value`, to: '' }, { path: `${variable}.valueFrom` }];
  assert.equal(shortChangeText(changes), 'variable PASSWORD');
});

test('never hides Retain → Delete behind other fields', () => {
  const spec = (version: number, policy: string): object => ({
    template: templateWith(...Array.from({ length: 5 }, () => ({ image: `app:${version}` }))),
    persistentVolumeClaimRetentionPolicy: { whenDeleted: policy, whenScaled: policy },
  });
  const plan = predicted(statefulSet({ spec: spec(1, 'Retain') }), patch(spec(2, 'Delete')));
  const text = dialogText(plan).join('\n');
  assert.match(text, /whenDeleted: Delete.*\n.*whenScaled: Delete/);
  assert.match(text, /whenDeleted Retain → Delete; whenScaled Retain → Delete; image app:1 → app:2/);
});

test('has a total, a block for each workload with the worst first, each field once, and the steps last', () => {
  const [web, ...ofWeb] = statefulSet({ name: 'web', pods: 2 });
  const [db, ...ofDb] = statefulSet({ pods: 1 });
  const update = patch({ template: templateWith({ image: 'app:2' }) });
  const plan = predicted([web, db, ...ofWeb, ...ofDb], () => [update(web), update(db)]);
  assert.deepEqual(planText(plan).split('\n# Steps\n')[0]?.split('\n'), [
    'Plan: 2 to change, 3 to re-create.',
    '',
    '# StatefulSet shop/db',
    '  ! Down: StatefulSet db will have no ready pod until a new one has started.',
    '  ~ StatefulSet db (change)',
    '      ~ c0: image app:1 → app:2',
    '  -/+ Pod db-0 (re-create, new revision)',
    '',
    '# StatefulSet shop/web',
    '  ~ StatefulSet web (change)',
    '      ~ c0: image app:1 → app:2',
    '  -/+ Pod web-1 (re-create, new revision)',
    '  -/+ Pod web-0 (re-create, new revision)',
    '  Ready pods now: 2. At least 1 pod stays ready.',
    '',
  ]);
});
