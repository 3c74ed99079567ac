import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import type { Pod, StatefulSet } from '../../../../src/state/objects/objects.ts';
import { blockedRollout } from '../../../../src/state/members/rollout.ts';
import { ordinalMembers } from '../../../../src/state/members/ordinalMembers.ts';
import { trimPod } from '../../../../src/state/objects/trim.ts';
import { NOW, ago, pod, statefulSet } from '../support.ts';

const revision = (hash: string): object => ({ labels: { 'controller-revision-hash': hash } });
const updating = { currentRevision: 'r1', updateRevision: 'r2' };

/**
 * Returns the reason for a blocked rollout, such as `template web-1` or `template web-1 starting`. Returns
 * undefined if the rollout isn't blocked.
 */
function blocked(set: StatefulSet, ...pods: readonly Pod[]): string | undefined {
  const sources = { pods, claims: [], claim: () => undefined, warningsOf: () => [] };
  const found = blockedRollout(set, ordinalMembers(set, sources, NOW).ordinals, NOW);
  if (!found) return undefined;
  return [found.by, ...found.pods.map(({ name }) => name), ...(found.starting ? ['starting'] : [])].join(' ');
}

/** Returns a pod whose container has been running for some seconds without being ready. */
function running(
  name: string,
  hash: string,
  seconds: number,
  readinessProbe?: object,
  startup?: object,
): Pod {
  return trimPod({
    metadata: { name, uid: name, namespace: 'shop', labels: { 'controller-revision-hash': hash } },
    spec: {
      nodeName: 'n1',
      containers: [
        {
          name: 'main',
          ...(readinessProbe ? { readinessProbe } : {}),
          ...(startup ? { startupProbe: startup } : {}),
        },
      ],
    },
    status: {
      phase: 'Running',
      conditions: [{ type: 'Ready', status: 'False' }],
      containerStatuses: [
        {
          name: 'main',
          ready: false,
          started: !startup,
          restartCount: 0,
          state: { running: { startedAt: ago(seconds) } },
        },
      ],
    },
  });
}

test('with Recreate, missing pods wait for the last outdated one', () => {
  for (const podManagementPolicy of ['OrderedReady', 'Parallel']) {
    const spec = { replicas: 3, podManagementPolicy, updateStrategy: { type: 'Recreate' } };
    const set = statefulSet({ spec, status: updating });
    const reasonsWith = (name: string, hash: string) => {
      const pods = [pod(name, set, { ...revision(hash), deleting: true })];
      const sources = { pods, claims: [], claim: () => undefined, warningsOf: () => [] };
      return ordinalMembers(set, sources, NOW).ordinals.map(({ reasons }) => reasons[0]);
    };
    for (const name of ['web-2', 'web-7']) {
      const waiting = { type: 'waitsForOrdinal', pod: name, state: 'terminating' };
      assert.deepEqual(reasonsWith(name, 'r1').slice(0, 2), [waiting, waiting]);
    }
    assert.notEqual(reasonsWith('web-2', 'r2')[0]?.type, 'waitsForOrdinal');
  }
});

describe('blockedRollout', () => {
  const set = (spec: object = {}, status: object = updating): StatefulSet =>
    statefulSet({ spec: { replicas: 2, ...spec }, status });
  const ready = pod('web-0', set(), revision('r1'));

  test('waits for an outdated pod that is starting, if its revision has worked', () => {
    assert.equal(blocked(set(), ready, running('web-1', 'r1', 1, {})), 'outdated web-1 starting');
    assert.equal(blocked(set(), ready, running('web-1', 'r1', 300, {})), 'outdated web-1');
    const readyPeer = pod('web-0', set(), revision('r0'));
    assert.equal(blocked(set(), readyPeer, running('web-1', 'r0', 1, {})), 'outdated web-1 starting');
  });

  test('is blocked at once by the pod of an update that was corrected or undone', () => {
    assert.equal(blocked(set(), ready, running('web-1', 'r0', 1, {})), 'outdated web-1');
    const reverted = set({}, { currentRevision: 'r1', updateRevision: 'r1' });
    assert.equal(blocked(reverted, ready, running('web-1', 'r2', 1, {})), 'outdated web-1');
    const creating = pod('web-1', set(), { ...revision('r0'), phase: 'Pending' });
    assert.equal(blocked(set(), ready, creating), 'outdated web-1');
  });

  test('waits for a new pod in a rollback, as on the way forward', () => {
    const reverted = set({}, { currentRevision: 'r1', updateRevision: 'r1' });
    const outdated = pod('web-0', reverted, revision('r2'));
    assert.equal(blocked(reverted, outdated, running('web-1', 'r1', 1, {})), 'template web-1 starting');
    assert.equal(blocked(reverted, ready, running('web-1', 'r1', 1, {})), undefined);
  });

  test('reports a new pod as starting after its first failed probe, and as failed after five minutes', () => {
    const after = (seconds: number, ...probes: readonly object[]): string | undefined =>
      blocked(set(), ready, running('web-1', 'r2', seconds, ...probes));
    assert.equal(after(0, {}), undefined);
    assert.equal(after(1, {}), 'template web-1 starting');
    assert.equal(after(299, {}), 'template web-1 starting');
    assert.equal(after(300, {}), 'template web-1');
    // The kubelet probes every 2 s, but not in the first 5 s.
    const probe = { initialDelaySeconds: 5, periodSeconds: 2, failureThreshold: 3 };
    assert.equal(after(6, probe), undefined);
    assert.equal(after(7, probe), 'template web-1 starting');
    assert.equal(after(11, probe), 'template web-1 starting');
    assert.equal(after(300, probe), 'template web-1');
    assert.equal(after(1), 'template web-1', 'without a probe');
  });

  test('gives a program as much time to start as its startup probe allows', () => {
    const startup = { periodSeconds: 10, failureThreshold: 60 };
    assert.equal(blocked(set(), ready, running('web-1', 'r2', 599, {}, startup)), 'template web-1 starting');
  });

  test("doesn't report pods that the controller will replace, or that will become ready", () => {
    const failed = { ...revision('r0'), phase: 'Failed' };
    assert.equal(blocked(set(), ready, pod('web-1', set(), failed)), undefined);
    assert.equal(
      blocked(set(), ready, pod('web-1', set(), { ...revision('r0'), deleting: true })),
      undefined,
    );
    const settling = set({ minReadySeconds: 60 });
    assert.equal(blocked(settling, pod('web-0', settling, revision('r0'))), undefined);
    const creating = pod('web-1', set(), { ...revision('r2'), phase: 'Pending' });
    assert.equal(blocked(set(), ready, creating), undefined, 'a normal start');
  });

  test("doesn't report pods that the controller isn't waiting for", () => {
    const stuck = running('web-1', 'r0', 60);
    assert.equal(blocked(set({ podManagementPolicy: 'Parallel' }), ready, stuck), undefined);
    assert.equal(blocked(set({ updateStrategy: { type: 'OnDelete' } }), ready, stuck), undefined);
    const unseen = statefulSet({ spec: { replicas: 2 }, status: updating, generation: 2 });
    assert.equal(blocked(unseen, ready, stuck), undefined);
  });

  test('reports a Parallel set with a partition only if it waits, in every version', () => {
    const parallel = (replicas: number, partition: number, maxUnavailable: number | string) =>
      set({
        replicas,
        podManagementPolicy: 'Parallel',
        updateStrategy: { rollingUpdate: { partition, maxUnavailable } },
      });
    const readyAt = (hash: string, ...ordinals: number[]) =>
      ordinals.map((ordinal) => pod(`web-${ordinal}`, set(), revision(hash)));
    const failing = (ordinal: number, hash = 'r2') => running(`web-${ordinal}`, hash, 60);
    // Since 1.38, 50% are two of the four pods to update. Before, they were three of all six.
    const halfway = [...readyAt('r1', 0, 1, 2, 3), failing(4), failing(5)];
    assert.equal(blocked(parallel(6, 2, '50%'), ...halfway), 'template web-5');
    // Before 1.38, web-0 counts.
    assert.equal(
      blocked(parallel(3, 1, 2), failing(0, 'r1'), ...readyAt('r1', 1), failing(2)),
      'template web-2',
    );
    assert.equal(blocked(parallel(3, 3, 1), ...readyAt('r1', 0, 1), failing(2)), 'outdated web-2');
    // Since 1.38, web-0 doesn't count, and so web-1 is updated.
    assert.equal(blocked(parallel(3, 1, 2), failing(0, 'r1'), ...readyAt('r2', 1), failing(2)), undefined);
  });

  test('expects the current revision for pods below the partition', () => {
    const held = set({ updateStrategy: { type: 'RollingUpdate', rollingUpdate: { partition: 2 } } });
    assert.equal(blocked(held, ready, running('web-1', 'r1', 60)), undefined);
    assert.equal(blocked(held, ready, running('web-1', 'r2', 60)), 'outdated web-1');
  });
});
