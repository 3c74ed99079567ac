import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { hasCode } from '../../../src/base/errors.ts';
import type { Choice } from '../../../src/host/quickInput.ts';
import { type PodFacts, podFacts } from '../../../src/state/members/podState.ts';
import { trimPod } from '../../../src/state/objects/trim.ts';
import { window } from '../../support/fakeVscode.ts';

const { pickTarget } = await import('../../../src/features/shell/openDebugContainer.ui.ts');
const { openShell } = await import('../../../src/features/shell/openShell.ui.ts');
const { showPodLogs } = await import('../../../src/features/logs/showPodLogs.ui.ts');

const ready = { ready: true, started: true, state: { running: {} } };
const unready = { ...ready, ready: false };
const waiting = (reason: string): object => ({ state: { waiting: { reason } } });

type Statuses = Readonly<Record<string, object>>;

function podWith(containers: Statuses, initContainers: Statuses = {}): PodFacts {
  const list = (statuses: Statuses) =>
    Object.entries(statuses).map(([name, status]) => ({ name, ...status }));
  const pod = trimPod({
    metadata: { name: 'db-0', namespace: 'shop', uid: 'uid' },
    spec: { containers: list(containers), initContainers: list(initContainers) },
    status: { containerStatuses: list(containers), initContainerStatuses: list(initContainers) },
  });
  return podFacts(pod, { context: 'test', clusterId: 'id' }, true);
}

const deps = { worker: { request: () => Promise.resolve({ plan: { steps: [{}], risks: [] } }) } } as never;
const repair = (facts: PodFacts): Promise<unknown> =>
  pickTarget(deps, facts, (pod, container) => ({ type: 'repair', pod, container }));

/** Returns the choices that a command shows, and cancels it. */
async function choicesOf(t: TestContext, run: () => Promise<unknown>): Promise<readonly string[]> {
  let choices: readonly Choice[] = [];
  t.mock.method(window, 'showQuickPick', async (items: Promise<readonly Choice[]>) => {
    choices = await items;
  });
  await run().catch((error: unknown) => assert.ok(hasCode(error, 'cancelled'), String(error)));
  return choices.map(({ label, description }) => [label, description ?? []].flat().join(': '));
}

const crashing = podWith({ sidecar: ready, exporter: unready, mongodb: waiting('CrashLoopBackOff') });
const byUrgency = ['mongodb: CrashLoopBackOff', 'exporter: Not ready', 'sidecar'];
const clicked = { row: { type: 'ordinal', key: '0', pod: crashing } };

test('a repair and a log list the failing container first, with its state', async (t) => {
  assert.deepEqual(await choicesOf(t, () => repair(crashing)), byUrgency);
  assert.deepEqual(await choicesOf(t, () => showPodLogs(deps, clicked)), [...byUrgency, 'All containers']);
});

test('a shell lists a crashed container last, because it needs one that runs', async (t) => {
  const pod = podWith({ mongodb: waiting('CrashLoopBackOff'), sidecar: ready, exporter: unready });
  const row = { ...clicked.row, pod };
  assert.deepEqual(await choicesOf(t, () => openShell(deps, { row })), byUrgency.toReversed());
});

test('a failing init container comes before the containers that wait for it', async (t) => {
  const pod = podWith({ main: waiting('PodInitializing') }, { setup: waiting('CrashLoopBackOff') });
  assert.deepEqual(await choicesOf(t, () => repair(pod)), [
    'setup: CrashLoopBackOff (init container setup)',
    'main: PodInitializing',
  ]);
});

test('a container that runs between two crashes comes first, too', async (t) => {
  const pod = podWith({ exporter: unready, mongodb: { ...unready, restartCount: 3 } });
  assert.deepEqual(await choicesOf(t, () => repair(pod)), [
    'mongodb: Not ready · 3 restarts',
    'exporter: Not ready',
  ]);
});
