import assert from 'node:assert/strict';
import { test } from 'node:test';
import { lookUpCause } from '../../../../src/state/causes/cause.ts';
import { explainPod, isProblem } from '../../../../src/state/causes/podReasons.ts';
import type { PodEvidence } from '../../../../src/state/objects/podEvidence.ts';
import type { Node, Warning } from '../../../../src/state/objects/objects.ts';
import { NOW, ago, claim, node, pod, statefulSet, warning, type PodOptions } from '../support.ts';

// Waiting for minutes needs a fake clock. The cluster tests cover what a real cluster shows within seconds.

interface Situation {
  readonly pod: PodOptions;
  readonly warnings?: readonly Warning[];
  readonly evidence?: PodEvidence;
  readonly node?: Node;
}

/** Returns the code of the pod's problem, or undefined if it has none. */
function problemOf(situation: Situation): string | undefined {
  const subject = pod('web-0', statefulSet(), { uid: 'web-0', ...situation.pod });
  const facts = explainPod(
    subject,
    undefined,
    {
      node: () => situation.node ?? node('n1'),
      claim: (_, name) => claim(name, { phase: 'Pending' }),
      warningsOf: (uid) => (uid === 'web-0' ? (situation.warnings ?? []) : []),
      podEvidenceOf: () => situation.evidence,
    },
    NOW,
  );
  const [reason] = facts.reasons;
  return isProblem(facts) ? (reason ? lookUpCause(reason).code : facts.state) : undefined;
}

const event = (reason: string, minutes: number, message = reason): Warning =>
  warning('web-0', reason, message, minutes * 60);
const pending = (minutes: number, status: object = {}): PodOptions => ({
  phase: 'Pending',
  created: minutes * 60,
  status,
});
const unschedulable = (minutes: number, message: string): PodOptions => ({
  ...pending(minutes, {
    conditions: [{ type: 'PodScheduled', status: 'False', reason: 'Unschedulable', message }],
  }),
  node: '',
});

/**
 * How each state comes about after some minutes, the longest time that is normal, a time that isn't, and the
 * cause then.
 */
const STATES: Readonly<Record<string, readonly [(minutes: number) => Situation, number, number, string]>> = {
  'a slow image pull': [
    (minutes) => ({ pod: pending(minutes), evidence: { progress: [event('Pulling', minutes)] } }),
    25,
    35,
    'pull-slow',
  ],
  'a pod without containers': [
    (minutes) => ({ pod: pending(minutes), evidence: { progress: [] } }),
    4,
    6,
    'creation-slow',
  ],
  'a sandbox that keeps changing': [
    (minutes) => ({
      pod: pending(minutes),
      evidence: { progress: [{ ...event('SandboxChanged', 0), first: NOW - minutes * 60_000, count: 20 }] },
    }),
    4,
    6,
    'sandbox-changed',
  ],
  'a pod whose events may not be read': [(minutes) => ({ pod: pending(minutes) }), 25, 35, 'creation-slow'],
  'an init container that took 40 minutes in another pod': [
    (minutes) => ({
      pod: pending(minutes, {
        initContainerStatuses: [{ name: 'restore', state: { running: { startedAt: ago(minutes * 60) } } }],
      }),
      evidence: { usualInit: { restore: 40 * 60_000 } },
    }),
    70,
    90,
    'init-slow',
  ],
  'a volume that is being created': [
    (minutes) => ({
      pod: {
        ...unschedulable(
          minutes,
          '0/1 nodes are available: pod has unbound immediate PersistentVolumeClaims.',
        ),
        claims: ['data'],
      },
      evidence: { provisioners: { data: { name: 'disk.example.com', hasAnswered: true } } },
    }),
    9,
    11,
    'provisioner-silent',
  ],
  'a pod without an answer from its scheduler': [
    (minutes) => ({ pod: { ...pending(minutes), node: '' }, evidence: { schedulerName: 'other' } }),
    0.5,
    2,
    'scheduler-silent',
  ],
  'a pod for which the autoscaler adds a node': [
    (minutes) => {
      const scaleUp = event('TriggeredScaleUp', minutes);
      return {
        pod: unschedulable(minutes, '0/1 nodes are available: 1 Insufficient cpu.'),
        evidence: { progress: [{ ...scaleUp, first: scaleUp.last }] },
      };
    },
    4,
    6,
    'insufficient-resources',
  ],
  'a volume that is detached from its previous node': [
    (minutes) => ({
      pod: pending(minutes),
      warnings: [event('FailedAttachVolume', minutes, 'Multi-Attach error')],
    }),
    0.25,
    1,
    'volume-attached-elsewhere',
  ],
  'a pod on a joining node': [
    (minutes) => {
      const joining = node('n1', { ready: false });
      return {
        pod: pending(minutes),
        node: { ...joining, meta: { ...joining.meta, created: NOW - minutes * 60_000 } },
      };
    },
    4,
    6,
    'node-not-ready',
  ],
};

for (const [what, [after, normal, long, code]] of Object.entries(STATES)) {
  test(`${what} is fine after ${normal} minutes, but not after ${long}`, () => {
    assert.deepEqual([problemOf(after(normal)), problemOf(after(long))], [undefined, code]);
  });
}

test('only a warning about the step that the pod is stuck on counts', () => {
  const attach = event('FailedAttachVolume', 3, 'Multi-Attach error for volume "a"');
  const harmless = event('DNSConfigForming', 0);
  const stuck = (warnings: readonly Warning[], ...progress: readonly Warning[]) =>
    problemOf({ pod: pending(4), warnings, evidence: { progress } });
  assert.equal(stuck([attach, harmless]), 'volume-attached-elsewhere');
  assert.equal(stuck([attach, harmless], event('SuccessfulAttachVolume', 2)), undefined);
  assert.equal(stuck([attach, event('FailedMount', 1, 'secret "tls" not found')]), 'object-missing');
});

test('a ready pod that keeps restarting is a problem until it has run longer than before', () => {
  const restarted = (minutes: number): Situation => {
    const terminated = {
      exitCode: 137,
      reason: 'OOMKilled',
      startedAt: ago((minutes + 5) * 60),
      finishedAt: ago(minutes * 60),
    };
    const status = {
      name: 'main',
      ready: true,
      restartCount: 4,
      state: { running: {} },
      lastState: { terminated },
    };
    return { pod: { status: { containerStatuses: [status] } } };
  };
  assert.deepEqual([problemOf(restarted(2)), problemOf(restarted(12))], ['restart-loop', undefined]);
});
