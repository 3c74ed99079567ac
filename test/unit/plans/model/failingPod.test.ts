import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isFailing } from '../../../../src/plans/model/failingPod.ts';
import { REPAIR_LABEL } from '../../../../src/state/objects/repair.ts';

const NOW = Date.UTC(2026, 0);
const ago = (seconds: number): string => new Date(NOW - seconds * 1000).toISOString();
const waiting = (reason: string) => ({ state: { waiting: { reason } } });
const running = (seconds: number) => ({ state: { running: { startedAt: ago(seconds) } } });
const exit = (seconds: number) => ({
  terminated: { exitCode: 1, startedAt: ago(100 + seconds), finishedAt: ago(100) },
});
const crashed = { restartCount: 5, lastState: exit(2) };
const backOff = waiting('CrashLoopBackOff');
const ready = { ...running(90), ready: true };
const initializing = waiting('PodInitializing');

type Parts = Partial<Record<'main' | 'sidecar' | 'init' | 'metadata' | 'readinessProbe', object>>;

const cases: readonly (readonly [string, boolean, Parts])[] = [
  ['waits out its back-off', true, { main: backOff }],
  ['has just crashed again', true, { main: { ...crashed, state: exit(2) } }],
  ['runs between two crashes', true, { main: { ...crashed, ...running(2) } }],
  ['is ready between two crashes, without a probe', true, { main: { ...crashed, ...ready, ...running(2) } }],
  ['crashes beside a ready sidecar', true, { main: backOff, sidecar: ready }],
  ['has a crashing init container', true, { main: initializing, init: { ...crashed, ...running(1) } }],
  ["can't mount a volume", true, { main: waiting('ContainerCreating') }],
  ['is new', false, { main: waiting('ContainerCreating'), metadata: { creationTimestamp: ago(1) } }],
  ['has passed its probe', false, { main: { ...crashed, ...ready, ...running(2) }, readinessProbe: {} }],
  ['runs again without a last state', true, { main: { restartCount: 2, lastState: {}, ...running(3) } }],
  ['may have an unreported exit', true, { main: { ...crashed, ...running(20) } }],
  ['has run for half a minute', false, { main: { ...crashed, ...running(30) } }],
  ['ran for minutes last time', false, { main: { ...crashed, ...running(2), lastState: exit(440) } }],
  ['crashes beside a running database', false, { main: backOff, sidecar: { ...ready, name: 'db' } }],
  ['has crashed once', false, { main: { ...crashed, ...running(1), restartCount: 1 } }],
  ['has crashed after a day', false, { main: { ...crashed, state: exit(86_400) } }],
  ['runs an init container', false, { main: initializing, init: running(90) }],
  [
    'has just been initialized',
    false,
    { main: initializing, init: { ...crashed, state: exit(2), ready: true } },
  ],
  ['runs beside a crashing sidecar', false, { main: ready, sidecar: backOff }],
  ['is in repair', false, { main: backOff, metadata: { labels: { [REPAIR_LABEL]: '1767225600' } } }],
];

for (const [name, expected, { main, sidecar, init, metadata, readinessProbe }] of cases) {
  test(`a pod that ${name} ${expected ? 'is' : "isn't"} failing`, () => {
    const pod = {
      metadata: { creationTimestamp: ago(200), ...metadata },
      spec: {
        containers: [
          { name: 'main', readinessProbe },
          { name: 'db', image: 'mongo:8' },
        ],
      },
      status: {
        phase: 'Pending',
        containerStatuses: [{ name: 'main', ...main }, ...(sidecar ? [sidecar] : [])],
        initContainerStatuses: init ? [init] : [],
      },
    };
    assert.equal(isFailing(pod, NOW), expected);
  });
}

test('a pod stays while a container that may be a server works', () => {
  const isFailingBeside = (second: object): boolean => {
    const containers = [
      { name: 'first', image: 'redis:8', command: ['sh', '-c', 'exec redis-server /tmp/s.conf --sentinel'] },
      { name: 'second', image: 'redis:8', ...second },
    ];
    const containerStatuses = [
      { name: 'first', ...backOff },
      { name: 'second', ...ready },
    ];
    return isFailing({ spec: { containers }, status: { containerStatuses } }, NOW);
  };
  assert.equal(isFailingBeside({ args: ['--appendonly', 'yes'] }), false);
  assert.equal(isFailingBeside({ image: 'example.org/cache:1' }), false);
  assert.equal(isFailingBeside({ image: 'busybox', command: ['sleep', '9999'] }), false);
  assert.equal(isFailingBeside({ image: 'oliver006/redis_exporter' }), true);
  assert.equal(isFailingBeside({ command: ['sh', '-c', 'redis-cli ping; sleep infinity'] }), true);
});
