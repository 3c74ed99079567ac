import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import type { Pod } from '../../../../src/state/objects/objects.ts';
import { type Phase, PodHistory, type PodPhase } from '../../../../src/state/members/podHistory.ts';
import { podState } from '../../../../src/state/members/podState.ts';
import { NOW, pod, statefulSet } from '../support.ts';

const web = statefulSet();
const phaseOf = (of: Pod): PodPhase => ({ pod: of, state: podState(of, NOW, 0).state });

/**
 * Formats each phase as its state and start time, such as `starting -60`. Times are in seconds relative to
 * {@link NOW}.
 */
const text = (phases: readonly Phase[]): string[] =>
  phases.map(({ state, since }) => `${state} ${Math.round((since - NOW) / 1000)}`);

describe('the history of a pod', () => {
  test("derives the first phases from the pod's timestamps", () => {
    const history = new PodHistory();
    const ready = pod('web-0', web, { created: 300, readyFor: 280 });
    assert.deepEqual(text(history.changed('k', phaseOf(ready), NOW)), ['unknown -300', 'ready -280']);
  });

  test("has an unknown phase before the pod's last transition", () => {
    const flapping = pod('web-0', web, { created: 90_000, readyFor: 30 });
    const phases = new PodHistory().changed('k', phaseOf(flapping), NOW);
    assert.deepEqual(text(phases), ['unknown -90000', 'ready -30']);
  });

  test("doesn't say that a pod was starting or terminating while it may have been ready", () => {
    const first = (current: PodPhase) => text(new PodHistory().changed('k', current, NOW));
    const recovered = pod('web-0', web, { created: 540, readyFor: 30 });
    assert.deepEqual(first(phaseOf(recovered)), ['unknown -540', 'ready -30']);
    const deleted = { ...recovered, meta: { ...recovered.meta, deleting: NOW - 5_000 } };
    assert.deepEqual(first(phaseOf(deleted)), ['unknown -540', 'terminating -5']);
    const restarted = { ...recovered, conditions: [{ type: 'Ready', status: 'False', since: NOW - 9_000 }] };
    assert.deepEqual(first({ pod: restarted, state: 'starting' }), ['unknown -540', 'starting -9']);
  });

  test('shows no node for an unobserved start, which includes the wait for a node', () => {
    const phases = new PodHistory().changed('k', phaseOf(pod('web-0', web)), NOW);
    assert.deepEqual(
      phases.map(({ node }) => node),
      [undefined, 'n1'],
    );
  });

  test('continues when a pod is re-created', () => {
    const history = new PodHistory();
    const old = pod('web-0', web, { created: 300, readyFor: 280 });
    const deleted = pod('web-0', web, { uid: old.meta.uid, created: 300, deleting: true });
    history.changed('k', phaseOf(deleted), NOW, phaseOf(old));
    history.vacant('k', 'missing', NOW + 5_000, phaseOf(deleted));
    const next = pod('web-0', web, { node: '', created: -6 });
    const bound = pod('web-0', web, { uid: next.meta.uid, created: -6, node: 'n2', phase: 'Pending' });
    history.changed('k', phaseOf(next), NOW + 6_000);
    const phases = history.changed('k', phaseOf(bound), NOW + 8_000);
    assert.deepEqual(text(phases), [
      'unknown -300',
      'ready -280',
      'terminating 0',
      'missing 5',
      'pending 6',
      'starting 8',
    ]);
    assert.deepEqual([phases.at(1)?.node, phases.at(-1)?.node], ['n1', 'n2']);
  });

  test("ignores changes that don't affect the state", () => {
    const history = new PodHistory();
    const first = pod('web-0', web);
    const before = history.changed('k', phaseOf(first), NOW);
    assert.equal(history.changed('k', phaseOf(first), NOW + 9_000), before);
  });

  test('keeps a limited number of phases and pods', () => {
    const history = new PodHistory();
    const ready = pod('web-0', web);
    let phases: readonly Phase[] = [];
    for (let i = 0; i < 500; i++) {
      const state = i % 2 === 0 ? 'notReady' : 'ready';
      phases = history.changed('k', { pod: ready, state }, NOW + i * 10_000);
    }
    assert.equal(phases.length, 60);
    for (let i = 0; i < 6_000; i++) history.changed(`k${i}`, phaseOf(ready), NOW);
    assert.ok(!history.has('k') && !history.has('k500') && history.has('k5999'));
  });
});
