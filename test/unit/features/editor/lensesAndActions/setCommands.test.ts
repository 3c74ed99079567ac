import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { commands } from '../../../../../src/commands.ts';
import {
  lightbulbCommands,
  setAt,
} from '../../../../../src/features/editor/lensesAndActions/setCommands.ui.ts';
import { parse } from '../../../../../src/manifests/yaml/parse.ts';

const manifest = `apiVersion: v1
kind: Namespace
metadata:
  name: db
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: mongodb
  namespace: db
spec:
  template:
    spec:
      containers:
        - name: mongodb
          image: mongo
          ports:
            - containerPort: 27017
              name: mongodb
            - containerPort: 53
              protocol: UDP
---
# An agent.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: fluentd
spec:
  template:
    spec:
      containers:
        - ports: [{ containerPort: 24231 }]
`;

function commandsAt(text: string, marker: string, add = 0): readonly string[] {
  const offset = text.indexOf(marker) + add;
  assert.ok(offset >= 0, marker);
  const set = setAt(parse(text), offset);
  if (!set) return [];
  return lightbulbCommands(commands, set).map(({ command }) =>
    [command.replace('kubesets.', ''), set.kind, set.namespace ?? '-', set.name, set.port ?? '-'].join(' '),
  );
}

const ofMongodb = ['portForward', 'deletePod', 'showLogs'].map((id) => `${id} StatefulSet db mongodb -`);
const ofFluentd = ['portForward', 'deletePod', 'showLogs'].map((id) => `${id} DaemonSet - fluentd -`);

describe('the lightbulb', () => {
  it('returns commands on the lines with apiVersion, kind and name', () => {
    assert.deepEqual(commandsAt(manifest, 'kind: StatefulSet'), ofMongodb);
    assert.deepEqual(commandsAt(manifest, 'kind: StatefulSet', 5), ofMongodb);
    assert.deepEqual(commandsAt(manifest, 'kind: DaemonSet'), ofFluentd);
    assert.deepEqual(commandsAt(manifest, 'apiVersion: apps/v1\nkind: D', 3), ofFluentd);
    assert.deepEqual(commandsAt(manifest, '  name: mongodb'), ofMongodb);
    assert.deepEqual(commandsAt(manifest, '  name: fluentd', 15), ofFluentd);
    assert.deepEqual(commandsAt(manifest.replaceAll('\n', '\r\n'), 'kind: DaemonSet', 15), ofFluentd);
    assert.deepEqual(commandsAt(manifest.replace('Set\n', 'Set # here\n'), '# here', 4), ofMongodb);
  });

  it('returns nothing on other lines of a set', () => {
    for (const marker of [
      'metadata:\n  name: mongodb',
      '  namespace: db',
      'spec:',
      'image: mongo',
      '# An agent',
    ])
      assert.deepEqual(commandsAt(manifest, marker, 1), [], marker);
  });

  it('offers to delete a pod only to users who may do that', () => {
    for (const access of [{ readOnly: true }, { denied: { db: ['delete pods'] } }] as const) {
      const live = { context: 'test', server: 's', namespace: 'default', ...access };
      const found = lightbulbCommands(
        commands,
        { kind: 'StatefulSet', namespace: 'db', name: 'mongodb' },
        live,
      );
      assert.deepEqual(
        found.map(({ title }) => title),
        ['Port Forward to a Pod of mongodb…', 'Show Pod Logs…'],
      );
    }
  });

  it('offers to forward the port at the cursor', () => {
    const port = ['portForward StatefulSet db mongodb 27017'];
    assert.deepEqual(commandsAt(manifest, 'containerPort: 27017', 2), port);
    assert.deepEqual(commandsAt(manifest, '27017', 1), port);
    assert.deepEqual(commandsAt(manifest, '            - containerPort: 27017'), port);
    assert.deepEqual(commandsAt(manifest, 'name: mongodb\n            - container', 7), port);
    assert.deepEqual(commandsAt(manifest, '24231', 5), ['portForward DaemonSet - fluentd 24231']);
  });

  it('offers no port forward for a UDP port', () => {
    assert.deepEqual(commandsAt(manifest, 'protocol: UDP', 2), []);
    assert.deepEqual(commandsAt(manifest, 'ports:', 2), []);
  });

  it('returns nothing for other objects', () => {
    assert.deepEqual(commandsAt(manifest, 'kind: Namespace'), []);
    assert.deepEqual(commandsAt(manifest.replace('apps/v1', 'kruise.io/v1'), 'kind: StatefulSet'), []);
    assert.deepEqual(commandsAt('apiVersion: apps/v1\nkind: StatefulSet\n', 'kind'), []);
    assert.deepEqual(commandsAt(manifest.replace('name: mongodb', 'name: {{ .Values.name }}'), 'image'), []);
    assert.deepEqual(commandsAt('not: [a\nmanifest', 'not'), []);
    assert.equal(setAt(parse(''), 0), undefined);
  });
});
