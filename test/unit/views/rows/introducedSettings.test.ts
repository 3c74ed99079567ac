import assert from 'node:assert/strict';
import { test } from 'node:test';
import { introducedSettings } from '../../../../src/state/causes/introducedSettings.ts';
import type { Store } from '../../../../src/state/store/store.ts';
import { findSuspects } from '../../../../src/views/polls/investigations.worker.ts';
import { explainSet } from '../../../../src/views/rows/explanations.ts';
import { setRow } from '../../../../src/views/rows/setRows.ts';
import { node, pod, type PodOptions, rowSources, statefulSet, warning } from '../../state/support.ts';

const withState = (state: object): PodOptions => ({
  ready: false,
  status: { containerStatuses: [{ name: 'main', ready: false, restartCount: 1, state }] },
});
const waiting = (reason: string, message: string) => withState({ waiting: { reason, message } });
const unschedulable = (why: string): PodOptions => ({
  node: '',
  status: {
    conditions: [
      {
        type: 'PodScheduled',
        status: 'False',
        reason: 'Unschedulable',
        message: `0/1 nodes are available: 1 ${why}.`,
      },
    ],
  },
});
const noImage = waiting('ErrImagePull', 'pull "web:2": not found');
const noSecret = waiting('CreateContainerConfigError', 'secret "token" not found');
const noKey = waiting('CreateContainerConfigError', "couldn't find key b in Secret shop/token");
const noCpu = unschedulable('Insufficient cpu');
const noLabel = unschedulable("node(s) didn't match Pod's node affinity/selector");
const killed = withState({ terminated: { reason: 'OOMKilled', exitCode: 137 } });
const crashed = withState({ terminated: { reason: 'Error', exitCode: 1 } });

const main = (fields: object = {}, ...others: object[]) => ({
  containers: [{ name: 'main', image: 'web:1', ...fields }, ...others],
});
const secrets = (...names: string[]) => main({ envFrom: names.map((name) => ({ secretRef: { name } })) });
const key = (name: string) =>
  main({ env: [{ name: 'A', valueFrom: { secretKeyRef: { name: 'token', key: name } } }] });
const cpu = (amount: string) => main({ resources: { requests: { cpu: amount } } });
const memory = (amount: string) => main({ resources: { limits: { memory: amount } } });

/** Explains an update from `before` to `after` that waits for web-1. A string is a FailedCreate event. */
function explain(failure: PodOptions | string, before: object, after: object, world: World = {}) {
  const { generation = 1, replicas = 2 } = world;
  const set = statefulSet({ spec: { replicas }, status: { updateRevision: 'r2', updatedReplicas: 1 } });
  const labels = { 'controller-revision-hash': 'r2' };
  const isMissing = typeof failure === 'string';
  const sources = rowSources({
    statefulsets: [set],
    pods: [
      ...(replicas > 1 ? [pod('web-0', set)] : []),
      ...(isMissing ? [] : [pod(`web-${replicas - 1}`, set, { ...failure, labels })]),
    ],
    statefulsetWarnings: isMissing ? [warning(set.meta.uid, 'FailedCreate', failure)] : [],
    nodes: [node('n1')],
  });
  const readsRevisions = findSuspects(setRow(set, sources)).some(
    ({ uid, member }) => uid === set.meta.uid && member === undefined,
  );
  const changesSince = [
    { name: 'r2', fields: [] },
    { name: 'r1', fields: ['some'], introduced: introducedSettings(before, after) },
  ];
  (sources.view as Store).setHistory(set, { generation, revisions: [], changesSince });
  const [{ cause, circumstances } = assert.fail()] = explainSet(setRow(set, sources), sources);
  const setting = /The new template introduced this setting: (.*?)\.(?: [A-Z]|$)/.exec(
    circumstances.join(' '),
  );
  return { cause, setting: setting?.[1], readsRevisions };
}

interface World {
  /** The generation whose revisions were read. */
  readonly generation?: number;
  readonly replicas?: number;
}

for (const [name, failure, before, after, setting] of [
  ['another image', noImage, main(), main({ image: 'web:2' }), 'image web:2'],
  ['the image of another container', noImage, main(), main({}, { name: 'b', image: 'b:2' }), undefined],
  ['a new Secret', noSecret, secrets('a'), secrets('a', 'token'), 'Secret "token"'],
  ['a Secret that was deleted', noSecret, secrets('token'), secrets('a', 'token'), undefined],
  ['another key', noKey, key('a'), key('b'), 'key "b" of Secret "token"'],
  ['a higher request', noCpu, cpu('1'), cpu('20'), 'requests.cpu'],
  ['a lower request', noCpu, cpu('30'), cpu('20'), undefined],
  [
    'a limit that is the request',
    noCpu,
    main(),
    main({ resources: { limits: { cpu: '9' } } }),
    'requests.cpu',
  ],
  ['a toleration', noCpu, cpu('1'), { ...cpu('1000m'), tolerations: [{}] }, undefined],
  ['a first selector', noLabel, main(), { ...main(), nodeSelector: { a: 'b' } }, 'nodeSelector a=b'],
  ['a lower limit', killed, memory('1Gi'), memory('64Mi'), 'limits.memory 64Mi'],
  ['a first limit', killed, main(), memory('64Mi'), 'limits.memory 64Mi'],
  ['a higher limit', killed, memory('32Mi'), memory('64Mi'), undefined],
  ['any change before a crash', crashed, main(), main({ image: 'web:2' }), undefined],
] as const)
  test(`${setting ? 'blames' : "doesn't blame"} the new template for ${name}`, () => {
    const { cause, setting: blamed } = explain(failure, before, after);
    assert.equal(blamed, setting);
    assert.equal(cause.command, 'rollBack');
    if (setting) assert.doesNotMatch(cause.remedy, /If the new template/);
  });

test('still warns of upgraded data if a container may have run', () => {
  const { cause } = explain(killed, memory('1Gi'), memory('64Mi'));
  assert.match(cause.facts?.join() ?? '', /safe only if the new template has upgraded no data/);
});

test("doesn't warn of upgraded data if no container has started", () => {
  const state = { waiting: { reason: 'ErrImagePull', message: 'pull "web:2": not found' } };
  const status = { containerStatuses: [{ name: 'main', ready: false, restartCount: 0, state }] };
  const { cause } = explain({ ready: false, status }, main(), main({ image: 'web:2' }));
  assert.equal(cause.command, 'rollBack');
  assert.doesNotMatch([cause.remedy, ...(cause.facts ?? [])].join(), /upgraded/);
});

test('ignores the revisions of an earlier generation', () => {
  assert.equal(explain(noCpu, cpu('1'), cpu('20'), { generation: 0 }).setting, undefined);
});

test('names the setting without an older pod, but advises no rollback', () => {
  const { cause, setting, readsRevisions } = explain(noCpu, cpu('1'), cpu('20'), { replicas: 1 });
  assert.deepEqual([setting, cause.command, readsRevisions], ['requests.cpu', undefined, true]);
});

test('names the setting for which admission rejects the new pod', () => {
  const after = { ...main(), serviceAccountName: 'db' };
  const { setting, readsRevisions } = explain('serviceaccount "db" not found', main(), after);
  assert.deepEqual([setting, readsRevisions], ['ServiceAccount "db"', true]);
});
