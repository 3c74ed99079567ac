import assert from 'node:assert/strict';
import { test } from 'node:test';
import { dialogText } from '../../../../src/plans/dialog/dialogText.ts';
import { kindsText } from '../../../../src/plans/model/kindsText.ts';
import { apiWithSet, editing, ownedBy } from '../fakeApi.ts';

test('names the change of a second fix once, while the first one is unfinished', async () => {
  const withVariables = (...names: readonly string[]) => {
    const env = names.map((name) => ({ name, value: '1' }));
    return { template: { spec: { containers: [{ name: 'main', image: 'app:1', env }] } } };
  };
  const api = apiWithSet(withVariables('OLD'));
  api.put('StatefulSet', 'db', { spec: withVariables('OLD', 'FIRST'), status: { updateRevision: 'db-b' } });
  const data = { spec: api.get('StatefulSet', 'db')?.spec };
  api.put('Revision', 'db-b', ownedBy('StatefulSet', 'db'), { revision: 2, data });
  const text = dialogText(await api.plan(editing(api, withVariables('OLD', 'FIRST', 'SECOND')))).join('\n');
  assert.deepEqual(text.match(/FIRST|SECOND/g), ['FIRST', 'SECOND'], text);
});

test('uses the plural for several objects of a kind', () => {
  const textOf = (kind: string, maxLength?: number) =>
    kindsText(
      ['logging', 'shop'].map((name) => ({ apiVersion: 'v1', kind, name })),
      { maxLength },
    );
  assert.equal(textOf('Namespace'), 'namespaces logging and shop');
  assert.equal(textOf('Service'), 'Services logging, shop');
  assert.deepEqual(
    ['StatefulSet', 'NetworkPolicy', 'Ingress', 'Endpoints'].map((kind) => textOf(kind, 20)),
    ['2 StatefulSets', '2 NetworkPolicies', '2 Ingresses', '2 Endpoints'],
  );
});

test('calls pods new only if all of them are, also if their nodes are too long to name', () => {
  const textOf = (ages: readonly ('old' | 'new')[], maxLength?: number) =>
    kindsText(
      ages.map((age, i) => ({ apiVersion: 'v1', kind: 'Pod', name: `agent-${i}`, node: `node-${i}`, age })),
      { maxLength },
    );
  assert.equal(textOf(['new', 'new']), 'the new pods on nodes node-0, node-1');
  assert.equal(textOf(['new', 'new'], 20), '2 new pods');
  assert.equal(textOf(['new', 'old'], 20), '2 pods');
});
