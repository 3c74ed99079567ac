import assert from 'node:assert/strict';
import { PassThrough } from 'node:stream';
import { text } from 'node:stream/consumers';
import { test } from 'node:test';
import { ContainerLog } from '../../dev/cluster/fakeKubelet/containerLog.ts';
import { findObstacle } from '../../dev/cluster/fakeKubelet/missingObjects.ts';

function read(log: ContainerLog, query: string): Promise<string> {
  const response = new PassThrough();
  log.send(new URLSearchParams(query), response);
  return text(response);
}

function twoLines(): ContainerLog {
  const log = new ContainerLog();
  log.write('one', new Date('2020-01-01T00:00:01Z'));
  log.write('two', new Date('2020-01-01T00:00:02Z'));
  return log;
}

for (const [query, expected] of Object.entries({
  '': 'one\ntwo\n',
  'tailLines=0': '',
  'tailLines=1&timestamps=true': '2020-01-01T00:00:02.000000000Z two\n',
  'sinceTime=2020-01-01T00:00:02Z': 'two\n',
  'sinceSeconds=60': '',
  'limitBytes=5&follow=true': 'one\nt',
})) {
  test(`a container's log selects the lines for "${query}"`, async () => {
    assert.equal(await read(twoLines(), query), expected);
  });
}

test("a container's log is followed until it ends", async () => {
  const log = twoLines();
  const followed = read(log, 'follow=true&tailLines=1');
  log.write('three');
  log.end();
  assert.equal(await followed, 'two\nthree\n');
  assert.equal(await read(log, 'follow=true&tailLines=1'), 'three\n');
});

test('a pod waits neither for optional objects nor for volumes that it does not mount', async () => {
  const containers = [{ name: 'app', envFrom: [{ secretRef: { name: 'a', optional: true } }] }];
  const volumes = [{ name: 'unused', secret: { secretName: 'b' } }];
  assert.equal(
    await findObstacle('shop', { containers, volumes }, () => Promise.resolve(undefined)),
    undefined,
  );
});

test('a pod waits for the items of a volume, and for the variables of an init container', async () => {
  const initContainers = [{ name: 'init', envFrom: [{ configMapRef: { name: 'a' } }] }];
  const containers = [{ name: 'app', volumeMounts: [{ name: 'tls', mountPath: '/tls' }] }];
  const volumes = [{ name: 'tls', secret: { secretName: 'b', items: [{ key: 'crt', path: 'crt' }] } }];
  const withKeys = (keys: readonly string[]) =>
    findObstacle('shop', { initContainers, containers, volumes }, ({ kind }) =>
      Promise.resolve(kind === 'Secret' ? keys : undefined),
    );
  assert.deepEqual(await withKeys([]), {
    reason: 'FailedMount',
    message: 'MountVolume.SetUp failed for volume "tls" : references non-existent secret key: crt',
  });
  assert.deepEqual(await withKeys(['crt']), {
    reason: 'Failed',
    message: 'configmap "a" not found',
    container: 'init',
  });
});
