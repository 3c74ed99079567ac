import assert from 'node:assert/strict';
import { test } from 'node:test';
import { dump } from 'js-yaml';
import { workload } from '../../../../dev/cluster/workload.ts';
import { applyEdits } from '../../../../src/base/text.ts';
import { find, fixesOf } from './support.ts';

// An operator can add labels to some pods, so no quick fix may take these out of a selector.

function statefulSet(podSpec: object = {}): string {
  const containers = [{ name: 'main', image: 'app:1' }];
  const parts = { spec: { serviceName: 'db', replicas: 2 }, podLabels: { state: 'inactive' } };
  return dump(workload('StatefulSet', 'db', { ...parts, podSpec: { containers, ...podSpec } }));
}

/** Returns the text after each fix, or undefined if there is no finding. */
function fixedTexts(text: string, code: string): readonly string[] | undefined {
  const finding = find(text).find((other) => other.code === code);
  return finding && fixesOf(finding).map(({ edits }) => applyEdits(text, edits));
}

const cases: readonly (readonly [selector: object, fixed: readonly object[] | undefined])[] = [
  [{ app: 'db', role: 'master' }, undefined],
  [{ 'spilo-role': 'replica' }, undefined],
  [{ app: 'db', 'statefulset.kubernetes.io/pod-name': 'db-0' }, undefined],
  [{ app: 'db', duty: 'primary' }, []],
  [{ app: 'bd', duty: 'primary' }, []],
  [{ duty: 'primary' }, []],
  [{ app: 'db', state: 'active' }, []],
  [{ app: 'bd', role: 'master' }, [{ app: 'db', role: 'master' }]],
  [{ 'leader-of': 'db' }, []],
];

function withService(selector: object): string {
  const spec = { clusterIP: 'None', selector };
  return `${dump({ apiVersion: 'v1', kind: 'Service', metadata: { name: 'db' }, spec })}---\n${statefulSet()}`;
}

for (const [selector, fixed] of cases) {
  test(`the fixes of a Service that selects ${JSON.stringify(selector)}`, () => {
    assert.deepEqual(fixedTexts(withService(selector), 'service-selector-mismatch'), fixed?.map(withService));
  });
}

test('no fix removes a further key from the selector that spreads pods', () => {
  for (const labelSelector of [
    { matchLabels: { app: 'db', duty: 'primary' } },
    { matchLabels: { app: 'db' }, matchExpressions: [{ key: 'duty', operator: 'Exists' }] },
  ]) {
    const constraint = {
      maxSkew: 1,
      topologyKey: 'zone',
      whenUnsatisfiable: 'ScheduleAnyway',
      labelSelector,
    };
    const text = statefulSet({ topologySpreadConstraints: [constraint] });
    assert.deepEqual(fixedTexts(text, 'spread-selector-mismatch'), []);
  }
});

test("no fix takes another Service's state for a typo", () => {
  const text = withService({ app: 'db', state: 'active' }).replace('name: db', 'name: clients');
  assert.deepEqual(fixedTexts(text, 'service-selects-nothing'), []);
});

test('no fix gives a selector to a Service whose endpoints Patroni may manage', () => {
  const text = withService({}).replace('clusterIP: None', 'type: ClusterIP');
  assert.deepEqual(fixedTexts(text, 'service-selector-mismatch'), []);
});

test('a budget for the primary needs no second one', () => {
  const spec = { minAvailable: 1, selector: { matchLabels: { 'spilo-role': 'master', app: 'db' } } };
  const budget = dump({
    apiVersion: 'policy/v1',
    kind: 'PodDisruptionBudget',
    metadata: { name: 'db' },
    spec,
  });
  assert.ok(fixedTexts(statefulSet(), 'budget-missing'));
  assert.equal(fixedTexts(`${budget}---\n${statefulSet()}`, 'budget-missing'), undefined);
});
