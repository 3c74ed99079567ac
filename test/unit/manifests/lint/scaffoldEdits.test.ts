import assert from 'node:assert/strict';
import { test } from 'node:test';
import { kafka } from '../../../../src/manifests/scaffold/kafka.ts';
import { redis } from '../../../../src/manifests/scaffold/redis.ts';
import { scaffold } from '../../../../src/manifests/scaffold/scaffold.ts';
import type { ScaffoldDefinition } from '../../../../src/manifests/scaffold/definition.ts';
import { zookeeper } from '../../../../src/manifests/scaffold/zookeeper.ts';
import { find, fixed } from './support.ts';

// Findings for the changes that users typically make to a scaffold.

function edited(system: ScaffoldDefinition, from: string | RegExp, to: string): string {
  const { text } = scaffold(system, {}, (count) => crypto.getRandomValues(new Uint8Array(count)));
  assert.notEqual(text.replace(from, to), text);
  return text.replace(from, to);
}

const messages = (text: string): string[] => find(text).map(({ message }) => message);

test('ZooKeeper needs Parallel if its readiness probe needs a quorum', () => {
  const ordered = edited(zookeeper(), '  podManagementPolicy: Parallel\n', '');
  assert.deepEqual(messages(ordered), ["ZooKeeper members can't become ready one at a time. Use Parallel."]);
  assert.equal(find(ordered).find(({ code }) => code === 'start-order')?.severity, 'warning');
  assert.deepEqual(messages(fixed(ordered)), []);
  const withProbe = (script: string): string[] => messages(ordered.replace(/echo srvr[^"]*/, script));
  assert.equal(withProbe('zkServer.sh status').length, 1);
  assert.deepEqual(withProbe('echo ruok | nc 127.0.0.1 2181 | grep imok'), []);
  assert.deepEqual(withProbe('echo srvr | nc 127.0.0.1 2181'), []);
});

test("quorum-even doesn't contradict member-list-mismatch", () => {
  const found = find(edited(kafka(), 'replicas: 1', 'replicas: 2')).filter(({ code }) =>
    ['quorum-even', 'member-list-mismatch'].includes(code),
  );
  assert.deepEqual(
    found.map(({ message }) => message),
    [
      "Pods that KAFKA_CONTROLLER_QUORUM_VOTERS doesn't list can't join (it lists 1 of 2). Add them there first.",
    ],
  );
  const two = edited(zookeeper(), / +server\.3=.*\n/, '').replace('replicas: 3', 'replicas: 2');
  assert.ok(find(two).some(({ code }) => code === 'quorum-even'));
});

test('findings about memory name the limit and the setting', () => {
  assert.match(
    messages(edited(redis(), '"128mb"', '"1gb"')).join(),
    /^The memory limit of 256Mi is too small for a maxmemory of 1024Mi: /,
  );
  assert.match(
    messages(edited(kafka(), '-Xmx512m', '-Xmx2g')).join(),
    /^The memory limit of 1Gi is too small for a heap of 2048Mi: /,
  );
});
