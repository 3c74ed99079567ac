import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { reasonText } from '../../../../src/state/causes/reasonText.ts';
import { claimName, parseOrdinal, podName } from '../../../../src/domain/names.ts';
import type { Claim, Pod, StatefulSet, Warning } from '../../../../src/state/objects/objects.ts';
import { ordinalMembers, type OrdinalMembers } from '../../../../src/state/members/ordinalMembers.ts';
import { lookUpCause, causeText } from '../../../../src/state/causes/cause.ts';
import { NOW, ago, claim, node, pod, statefulSet, warning, warningsOf } from '../support.ts';
import { fc } from '../../../support/fastCheck.ts';

const TEMPLATES = { volumeClaimTemplates: [{ metadata: { name: 'data' } }] };

function read(
  set: StatefulSet,
  pods: readonly Pod[],
  more: { claims?: readonly Claim[]; warnings?: readonly Warning[]; lost?: boolean } = {},
): OrdinalMembers {
  const { claims = [], warnings = [] } = more;
  const lookup = { node: () => (more.lost ? undefined : node('n1', { ready: false })) };
  return ordinalMembers(
    set,
    {
      pods,
      claims,
      claim: (_, name) => claims.find(({ meta }) => meta.name === name),
      warningsOf: warningsOf(warnings),
      ...(more.lost === undefined ? {} : lookup),
    },
    NOW,
  );
}

const brief = (found: OrdinalMembers): string[] => found.ordinals.map((s) => `${s.name} ${s.state}`);

test('parses the ordinal after the name of the set', () => {
  assert.equal(parseOrdinal('web', 'web-12'), 12);
  assert.equal(parseOrdinal('web', 'web-shop-1'), undefined);
  assert.equal(parseOrdinal('web-1', 'web-1-0'), 0);
  assert.equal(parseOrdinal('web', 'web'), undefined);
  assert.equal(parseOrdinal('web', 'web-'), undefined);
  assert.equal(parseOrdinal('web', 'web-x1'), undefined);
  assert.equal(parseOrdinal('web', 'web-2147483648'), undefined, 'exceeds int32');
  assert.equal(claimName('data', 'web', 2), 'data-web-2');
});

describe('the members of a StatefulSet', () => {
  test('returns every ordinal, and explains that new pods wait for the lowest unready one', () => {
    const set = statefulSet({ spec: { replicas: 4, ordinals: { start: 5 } } });
    const found = read(set, [pod('web-6', set, { ready: false }), pod('web-5', set)]);
    assert.deepEqual(brief(found), ['web-5 ready', 'web-6 notReady', 'web-7 waiting', 'web-8 waiting']);
    assert.deepEqual(found.ordinals[3]?.reasons, [
      { type: 'waitsForOrdinal', pod: 'web-6', state: 'notReady' },
    ]);
  });

  test('reports no waiting pods if podManagementPolicy is Parallel', () => {
    const set = statefulSet({ spec: { replicas: 2, podManagementPolicy: 'Parallel' } });
    assert.deepEqual(brief(read(set, [])), ['web-0 missing', 'web-1 missing']);
  });

  test('reports that a pod waits for another pod to terminate', () => {
    const set = statefulSet({ spec: { replicas: 2 } });
    const going = pod('web-0', set, { deleting: true });
    assert.deepEqual(brief(read(set, [going])), ['web-0 terminating', 'web-1 waiting']);
    assert.equal(going.meta.deleting, NOW, 'deletionTimestamp minus the grace period');
  });

  test('prefers the new pod while the old one still exists', () => {
    const set = statefulSet({ spec: { replicas: 1 } });
    const old = pod('web-0', set, { uid: 'old', created: 60, deleting: true });
    const young = pod('web-0', set, { uid: 'young', created: 1 });
    for (const pods of [
      [old, young],
      [young, old],
    ]) {
      assert.equal(read(set, pods).ordinals[0]?.pod?.meta.uid, 'young');
    }
  });

  test("shows a missing pod's newest event as the reason", () => {
    const set = statefulSet({ spec: { replicas: 1 } });
    const quota =
      'create Pod web-0 in StatefulSet web failed error: pods "web-0" is forbidden: exceeded quota';
    const other = 'create Pod web-01 in StatefulSet web failed error: no';
    const old = 3000;
    const uid = set.meta.uid;
    const found = read(set, [], {
      warnings: [
        warning(uid, 'FailedCreate', other, 1),
        warning(uid, 'FailedCreate', quota, 100),
        warning(uid, 'FailedCreate', quota.replace('quota', 'old'), 200),
      ],
    });
    assert.deepEqual(found.ordinals[0], {
      ordinal: 0,
      name: 'web-0',
      state: 'missing',
      reasons: [{ type: 'event', reason: 'FailedCreate', message: quota }],
    });
    const again = read(set, [], { warnings: [warning(uid, 'FailedCreate', quota, old)] });
    assert.equal(again.ordinals[0]?.reasons.length, 1, 'until the event expires');
  });

  test("shows the controller's last error as the reason for all missing pods, unless a pod has been created since", () => {
    const set = statefulSet({ spec: { replicas: 4, podManagementPolicy: 'Parallel' } });
    const quota = '(combined from similar events): create Pod web-2 in StatefulSet web failed error: quota';
    const warnings = [warning(set.meta.uid, 'FailedCreate', quota, 600)];
    const causes = (created: number): number[] =>
      read(set, [pod('web-0', set, { created })], { warnings }).ordinals.map((s) => s.reasons.length);
    assert.deepEqual(causes(700), [0, 1, 1, 1]);
    assert.deepEqual(causes(100), [0, 0, 1, 0]);
  });

  test('a pod can be missing because of a terminating claim, a deleted set or an unprocessed change', () => {
    const set = statefulSet({ spec: { replicas: 1, ...TEMPLATES } });
    const claims = [claim('data-web-0', { deleting: true })];
    assert.deepEqual(read(set, [], { claims }).ordinals[0]?.reasons, [
      { type: 'claim', name: 'data-web-0', phase: 'Bound', deleting: true },
    ]);
    const going = statefulSet({ deleting: true, spec: { replicas: 2 } });
    const facts = read(going, []).ordinals.map((s) => s.reasons);
    assert.deepEqual(facts, [[{ type: 'setDeleting' }], [{ type: 'setDeleting' }]]);
    const ahead = statefulSet({ generation: 2, spec: { replicas: 1 } });
    assert.deepEqual(read(ahead, []).ordinals[0]?.reasons, [{ type: 'notObserved' }]);
  });

  test("for a pending pod, shows the state of its claim before the scheduler's message", () => {
    const set = statefulSet({ spec: { replicas: 1, ...TEMPLATES } });
    const message = '0/5 nodes are available: pod has unbound immediate PersistentVolumeClaims.';
    const conditions = [{ type: 'PodScheduled', status: 'False', reason: 'Unschedulable', message }];
    const waiting = pod('web-0', set, { node: '', claims: ['data-web-0'], status: { conditions } });
    const scheduler = { type: 'unschedulable', message } as const;
    const data = claim('data-web-0', { phase: 'Pending' });
    const found = read(set, [waiting], { claims: [data] });
    assert.equal(found.ordinals[0]?.state, 'pending');
    const unbound = { type: 'claim', name: 'data-web-0', phase: 'Pending', deleting: false } as const;
    assert.deepEqual(
      found.ordinals[0].reasons.map((reason) => lookUpCause(reason).code),
      ['claim-unbound', 'unschedulable'],
    );
    const why = 'storageclass.storage.k8s.io "fast" not found';
    const warnings = [warning(data.meta.uid, 'ProvisioningFailed', why)];
    const explained = read(set, [waiting], { claims: [data], warnings });
    assert.deepEqual(explained.ordinals[0]?.reasons, [{ ...unbound, message: why }, scheduler]);
  });

  test('ignores a claim that waits for its pod (WaitForFirstConsumer)', () => {
    const set = statefulSet({ spec: { replicas: 1, ...TEMPLATES } });
    const message = '0/5 nodes are available: 5 Insufficient cpu.';
    const conditions = [{ type: 'PodScheduled', status: 'False', reason: 'Unschedulable', message }];
    const waiting = pod('web-0', set, { node: '', claims: ['data-web-0'], status: { conditions } });
    const found = read(set, [waiting], { claims: [claim('data-web-0', { phase: 'Pending' })] });
    assert.deepEqual(found.ordinals[0]?.reasons, [{ type: 'unschedulable', message }]);
  });

  test("reports first that a node was deleted or isn't ready", () => {
    const set = statefulSet({ spec: { replicas: 1 } });
    const going = pod('web-0', set, { deleting: true });
    assert.deepEqual(read(set, [going], { lost: false }).ordinals[0]?.reasons, [
      { type: 'nodeNotReady', node: 'n1' },
    ]);
    assert.deepEqual(read(set, [going], { lost: true }).ordinals[0]?.reasons, [{ type: 'nodeGone' }]);
  });

  test('the next pod waits until a ready pod is available', () => {
    const set = statefulSet({ spec: { replicas: 2, minReadySeconds: 40 } });
    const found = read(set, [pod('web-0', set, { readyFor: 30 })]);
    assert.deepEqual(brief(found), ['web-0 ready', 'web-1 waiting']);
    assert.deepEqual(found.ordinals[1]?.reasons.map(reasonText), ['Waiting for web-0 (not available yet)']);
    assert.deepEqual(found.ordinals[0]?.reasons, [{ type: 'settling', until: NOW + 10_000 }]);
    assert.deepEqual(brief(read(set, [pod('web-0', set, { readyFor: 40 })])), [
      'web-0 ready',
      'web-1 missing',
    ]);
  });

  test("explains why containers fail, and uses the kubelet's warnings for starting containers", () => {
    const set = statefulSet({ spec: { replicas: 2, podManagementPolicy: 'Parallel' } });
    const state = { waiting: { reason: 'CrashLoopBackOff', message: 'back-off 5m0s' } };
    const crashing = pod('web-0', set, {
      ready: false,
      status: { containerStatuses: [{ name: 'main', restartCount: 7, state }] },
    });
    const starting = pod('web-1', set, { phase: 'Pending', uid: 'p1' });
    const found = read(set, [crashing, starting], {
      warnings: [
        warning('p1', 'FailedScheduling', 'long over'),
        warning('p1', 'FailedMount', 'MountVolume.SetUp failed', 60),
      ],
    });
    assert.deepEqual(found.ordinals[0]?.reasons, [
      { type: 'container', name: 'main', reason: 'CrashLoopBackOff', message: 'back-off 5m0s' },
    ]);
    assert.equal(found.ordinals[1]?.state, 'starting');
    assert.deepEqual(found.ordinals[1].reasons, [
      { type: 'event', reason: 'FailedMount', message: 'MountVolume.SetUp failed' },
    ]);
  });

  test('mentions the last exit of a restarted container until the pod is ready again', () => {
    const set = statefulSet({ spec: { replicas: 3, podManagementPolicy: 'Parallel' } });
    const again = (ordinal: number, started: boolean, finished: number): Pod => {
      const terminated = { reason: 'OOMKilled', exitCode: 137, finishedAt: ago(finished) };
      const status = {
        name: 'main',
        started,
        restartCount: 1,
        state: { running: {} },
        lastState: { terminated },
      };
      return pod(podName('web', ordinal), set, { ready: false, status: { containerStatuses: [status] } });
    };
    const found = read(set, [again(0, true, 31), again(1, true, 600), again(2, false, 31)]);
    const text = found.ordinals.map(
      ({ state, reasons: [first] }) => `${state}: ${first && causeText(first)}`,
    );
    assert.deepEqual(text, [
      'notReady: OOMKilled',
      'notReady: Container main is not ready',
      'starting: OOMKilled',
    ]);
  });

  test('separates leftover pods and retained claims from the ordinals of the set', () => {
    const set = statefulSet({ spec: { replicas: 1, ordinals: { start: 2 }, ...TEMPLATES } });
    const pods = [10, 9, 2, 1].map((n) => pod(podName('web', n), set, { claims: [`data-web-${n}`] }));
    const claims = [12, 9, 3, 2, 0].map((n) => claim(`data-web-${n}`));
    const found = read(set, pods, { claims: [...claims, claim('data-web-shop-7')] });
    assert.deepEqual(
      found.leftovers.map((s) => s.name),
      ['web-1', 'web-9', 'web-10'],
    );
    assert.deepEqual(
      found.retained.map((c) => c.meta.name),
      ['data-web-0', 'data-web-3', 'data-web-12'],
    );
  });

  test("returns every ordinal once for random pods, and a pod waits only for a lower ordinal that isn't ready", async () => {
    const options = fc.record({
      ordinal: fc.nat(12),
      ready: fc.boolean(),
      deleting: fc.boolean(),
      node: fc.constantFrom('n1', ''),
      phase: fc.constantFrom('Running', 'Pending', 'Failed'),
    });
    await fc.assert(
      fc.property(
        fc.record({
          replicas: fc.nat(8),
          start: fc.nat(4),
          policy: fc.constantFrom('OrderedReady', 'Parallel'),
        }),
        fc.uniqueArray(options, { selector: (o) => o.ordinal }),
        ({ replicas, start, policy }, all) => {
          const set = statefulSet({ spec: { replicas, ordinals: { start }, podManagementPolicy: policy } });
          const pods = all.map(({ ordinal, ...rest }) => pod(podName('web', ordinal), set, rest));
          const found = read(set, pods);
          assert.deepEqual(
            found.ordinals.map((s) => s.ordinal),
            Array.from({ length: replicas }, (_, i) => start + i),
          );
          const shown = [...found.ordinals, ...found.leftovers].flatMap((s) => s.pod?.meta.uid ?? []);
          assert.deepEqual(shown.sort(), pods.map((p) => p.meta.uid).sort(), 'contains every pod once');
          const lowest = found.ordinals.find((s) => s.state !== 'ready');
          for (const member of found.ordinals) {
            if (member.pod) assert.notEqual(member.state, 'waiting');
            else if (policy === 'Parallel' || member === lowest) assert.equal(member.state, 'missing');
            else assert.equal(member.state, 'waiting');
            const [reason] = member.reasons;
            if (reason?.type !== 'waitsForOrdinal') continue;
            assert.equal(reason.pod, lowest?.name);
            assert.ok(member.ordinal > (lowest?.ordinal ?? Infinity));
          }
        },
      ),
    );
  });
});

test('limits the number of missing pods of a huge set, but lists every existing pod', () => {
  const set = statefulSet({ spec: { replicas: 2 ** 31 - 1 } });
  const found = read(set, [pod('web-70000', set), pod('web-0', set), pod('web-10000', set)]);
  assert.equal(found.ordinals.length, 10_002);
  assert.deepEqual(brief(found).slice(-3), ['web-9999 waiting', 'web-10000 ready', 'web-70000 ready']);
});
