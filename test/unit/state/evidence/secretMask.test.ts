import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SecretMask } from '../../../../src/state/evidence/secretMask.ts';
import type { StoreView } from '../../../../src/state/store/storeView.ts';
import { CrashingSet, PASSWORD } from '../../../support/crashingSet.ts';

const log = (): void => undefined;

/** Calls each member of a view, so a new one must be added here. */
function readAll(view: StoreView): Record<keyof StoreView, unknown> {
  const [set, pod] = [view.set('db'), view.pod('db-0')];
  assert.ok(set?.kind === 'StatefulSet' && pod);
  return {
    context: view.context,
    clusterId: view.clusterId,
    nodes: view.nodes,
    sets: view.sets(),
    set,
    setNamed: view.setNamed('StatefulSet', 'shop', 'db'),
    networkPlugins: view.networkPlugins(),
    pod,
    podNamed: view.podNamed('shop', 'db-0'),
    podNames: view.podNames('shop'),
    podsOf: view.podsOf('db'),
    podsOn: view.podsOn('n1'),
    unreadyPodsOn: view.unreadyPodsOn('n1'),
    nodesWithPods: view.nodesWithPods(),
    node: view.node('n1'),
    claim: view.claim('shop', 'data'),
    podsWithTerminatingClaims: view.podsWithTerminatingClaims(),
    claimsOf: view.claimsOf(set),
    retainedClaims: view.retainedClaims(),
    warningsOf: view.warningsOf('db-0'),
    podEvidenceOf: view.podEvidenceOf('db-0'),
    vacancyOf: view.vacancyOf('db'),
    historyOf: view.historyOf('db'),
    currentHashesOf: view.currentHashesOf('db'),
    evictionsLike: view.evictionsLike(pod.meta),
    rejectedPod: view.rejectedPod(pod.meta.owner?.uid ?? '', pod.meta.name),
  };
}

/** A pod lists the values to mask. No text is made from that list. */
const withoutCredentials = (key: string, value: unknown): unknown =>
  key === 'credentials' ? undefined : value;

const membersWith = (text: string, view: StoreView): readonly string[] =>
  Object.entries(readAll(view)).flatMap(([name, value]) =>
    JSON.stringify([value], withoutCredentials).includes(text) ? name : [],
  );

const WITH_OUTPUT = [
  'pod',
  'podNamed',
  'podsOf',
  'podsOn',
  'unreadyPodsOn',
  'podsWithTerminatingClaims',
  'warningsOf',
  'podEvidenceOf',
];

test('no member of the view has the value of a Secret, and the store is unchanged', async () => {
  await using set = await new CrashingSet().start();
  const session = await set.investigate();
  const mask = new SecretMask(session, log);
  const view = await mask.view(session.store.podsOf('db'));
  assert.deepEqual(membersWith(PASSWORD, view), []);
  assert.deepEqual(membersWith('tried ***', view), WITH_OUTPUT);
  assert.deepEqual(membersWith(PASSWORD, session.store), WITH_OUTPUT);
  assert.equal(mask.isComplete, true);
});

for (const [why, secretStatus, readSecrets] of [
  ['a Secret is forbidden', 403, true],
  ['the server fails', 500, true],
  ['a Secret was deleted after the start', 404, true],
  ['readSecrets is off', 200, false],
] as const)
  test(`no member of the view has the pod's output if ${why}`, async () => {
    await using set = await new CrashingSet({ secretStatus }).start();
    const session = await set.investigate();
    const mask = new SecretMask(session, log, { readSecrets, omitsUnmasked: true });
    const view = await mask.view(session.store.podsOf('db'));
    assert.deepEqual(membersWith('tried', view), []);
    assert.equal(view.podEvidenceOf('db-0')?.failedReads?.['log'], mask.omission);
    assert.equal(
      set.server.requests.some((request) => request.includes('/secrets')),
      readSecrets,
    );
  });

test('a pod without Secrets keeps its output, even if another pod of its set loses it', async () => {
  await using set = await new CrashingSet({ secretStatus: 403, usesSecret: [true, false] }).start();
  const session = await set.investigate();
  const view = await new SecretMask(session, log, { omitsUnmasked: true }).view(session.store.podsOf('db'));
  assert.deepEqual(view.podEvidenceOf('db-0')?.logs, []);
  assert.deepEqual(view.podEvidenceOf('db-1')?.logs?.[0]?.lines, ['tried nothing']);
});
