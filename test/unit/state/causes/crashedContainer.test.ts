import assert from 'node:assert/strict';
import { test } from 'node:test';
import { crashedContainer } from '../../../../src/state/causes/containerReasons.ts';
import { ago, NOW, pod, statefulSet } from '../support.ts';

const running = { state: { running: {} }, started: true, restartCount: 1 };
const lastRun = (exitCode: number, secondsAgo: number) => ({
  lastState: { terminated: { exitCode, startedAt: ago(secondsAgo + 60), finishedAt: ago(secondsAgo) } },
});

const containers = {
  healthy: { ...running, ready: true, restartCount: 0 },
  recovered: { ...running, ready: true, ...lastRun(1, 86_400) },
  unready: { ...running, ready: false, ...lastRun(1, 86_400) },
  looping: { ...running, ready: true, restartCount: 5, ...lastRun(1, 10) },
  crashing: { state: { waiting: { reason: 'CrashLoopBackOff' } }, ready: false, ...lastRun(1, 10) },
  completing: { state: { waiting: { reason: 'CrashLoopBackOff' } }, ready: false, ...lastRun(0, 10) },
};

function chosen(...names: readonly (keyof typeof containers)[]): string | undefined {
  const containerStatuses = names.map((name) => ({ name, ...containers[name] }));
  const ready = containerStatuses.every((status) => status.ready);
  return crashedContainer(pod('web-0', statefulSet(), { ready, status: { containerStatuses } }), NOW)?.name;
}

test('chooses the container that the state of the pod blames', () => {
  assert.equal(chosen('unready', 'crashing'), 'crashing');
  assert.equal(chosen('recovered', 'completing'), 'completing');
  assert.equal(chosen('completing', 'crashing'), 'completing');
});

test('prefers a restart loop to an old crash', () => {
  assert.equal(chosen('recovered', 'looping'), 'looping');
});

test('falls back to an old crash, preferably of a container that is not ready', () => {
  assert.equal(chosen('recovered', 'unready'), 'unready');
  assert.equal(chosen('healthy', 'recovered'), 'recovered');
  assert.equal(chosen('healthy'), undefined);
});
