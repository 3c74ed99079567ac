import assert from 'node:assert/strict';
import { test } from 'node:test';
import { repairContainerFor, repairGreeting } from '../../../../src/operations/repair/repairContainer.ts';
import { lookUpCause } from '../../../../src/state/causes/cause.ts';

const pod = { spec: { volumes: [{ name: 'data', persistentVolumeClaim: {} }] } };
const redis = (mount: object) => ({
  name: 'main',
  image: 'redis:8',
  args: ['--requirepass', 'hunter2'],
  volumeMounts: [{ name: 'data', mountPath: '/data', ...mount }],
});

test('puts no password and no hostile path into a command line', () => {
  const text = repairGreeting(pod, redis({ mountPath: '/d;reboot' })).join('\n');
  assert.match(text, /--requirepass \*\*\*.*If you are root.*--fix VOLUME\//s);
});

test("names a subPathExpr so that a shell finds only this pod's folder", () => {
  const target = redis({ subPathExpr: '$(POD)' });
  assert.match(repairGreeting(pod, target).join(), /\/kubesets\/data\/\$\{POD\}/);
  assert.deepEqual(repairContainerFor(target).volumeMounts, [
    { name: 'data', mountPath: '/kubesets/data', readOnly: false },
  ]);
});

test('offers no repair for a lock that a process holds, or for errors that only sound like damage', () => {
  const isOffered = (logError: string): boolean =>
    lookUpCause({
      type: 'container',
      name: 'main',
      reason: 'Error',
      ended: { reason: 'Error', exitCode: 1 },
      logError,
    }).command === 'repairPod';
  for (const line of ['lock file "postmaster.pid" is empty', 'wal: crc mismatch'])
    assert.ok(isOffered(line), line);
  for (const line of [
    'Unable to lock ./ibdata1 error: 11',
    'Failed to acquire lock on file .lock',
    'Invalid or corrupt jarfile a.jar',
    'unable to lock memory',
  ])
    assert.ok(!isOffered(line), line);
});
