import assert from 'node:assert/strict';
import { test } from 'node:test';
import { lookUpCause } from '../../../../src/state/causes/cause.ts';
import type { Situation, Values } from '../../../../src/state/causes/causeType.ts';
import type { Reason } from '../../../../src/state/causes/reason.ts';
import { causeTypes, type CauseCode } from '../../../../src/state/causes/table.ts';
import { explainSet } from '../../../../src/views/rows/explanations.ts';
import { remedyText } from '../../../../src/views/rows/rowCause.ts';
import { setRow } from '../../../../src/views/rows/setRows.ts';
import { pod, rowSources, statefulSet } from '../support.ts';

const situations: readonly Situation[] = [
  { hasHostNetwork: true },
  {},
  { downPeer: 'web-1' },
  { hasReadyPeer: true },
  { killedBy: 'startup' },
  { isTiedToNode: true },
  ...['configMap', 'hostPath'].map((type) => ({ mount: { type, isReadOnly: false } })),
];
const withDefault = (fallback: string, values: Values = {}): Values =>
  new Proxy(values, { get: (_, name: string) => values[name] ?? fallback });
const valueSets = [
  withDefault(''),
  withDefault('x', { error: 'No permission. Ask for it. Try again.' }),
  withDefault('', {
    probe: 'Readiness',
    output: 'connection refused',
    of: 'inodes',
    kind: 'secret',
    name: 'cluster.id',
    signal: 'SIGKILL',
  }),
];
const rowFacts = [
  {},
  { canRollBack: true },
  { canRollBack: true, introduced: 'image web:2' },
  { followsChange: true },
  { mayBeCorrected: true, updatesOnDelete: true },
  { freedPercent: 5 },
  { fixedClass: 'a' },
] as const;

// OrderedReady holds back two pods, which adds another hint.
const set = statefulSet({ spec: { replicas: 3 } });
const sources = rowSources({ statefulsets: [set], pods: [pod('web-0', set, { ready: false })] });
const row = setRow(set, sources);

function* reasonsOf(cause: CauseCode): Iterable<Reason> {
  const object = { kind: 'Container', name: 'main' } as const;
  const inner = ['restart-loop', 'network-plugin-missing'].includes(cause)
    ? ({ type: 'nodeNotReady' } as const)
    : undefined;
  for (const values of valueSets)
    for (const situation of situations)
      yield { type: 'found', cause, values, evidence: 'x', object, situation, inner };
}

const causes = (Object.keys(causeTypes) as CauseCode[])
  .flatMap((code) => [...reasonsOf(code)])
  .flatMap((reason) => {
    const unready = { member: 'web-0', isProblem: true, state: 'failing', reason } as const;
    return rowFacts.map((facts) => ({
      reason,
      ...(explainSet({ ...row, ...facts, unready }, sources)[0] ?? assert.fail()),
    }));
  });

test('every next step has at most two sentences, with all its hints', () => {
  const long = causes.filter(({ cause }) => /[.?!] .*[.?!] /.test(cause.remedy));
  assert.deepEqual([...new Set(long.map(({ cause }) => cause.code))], []);
  assert.deepEqual([...new Set(causes.map(({ cause }) => cause.code))], Object.keys(causeTypes));
});

test("Roll Back keeps the cause's own advice, and always warns about upgraded data", () => {
  const rollbacks = causes.filter(({ cause }) => cause.command === 'rollBack');
  assert.notEqual(rollbacks.length, 0);
  for (const { reason, cause, circumstances } of rollbacks) {
    assert.ok(cause.remedy.startsWith(lookUpCause(reason).remedy), cause.code);
    assert.match([...circumstances, cause.remedy].join(' '), /upgraded no data/);
    assert.match(remedyText(cause), /upgraded no data/);
  }
});

test('a failure that programs share gets the advice for only one of them', () => {
  for (const [message, own, foreign] of [
    ['initdb: error: directory "/data" exists but is not empty', /PGDATA/, /--datadir/],
    ['--initialize specified but the data directory has files in it', /--datadir/, /PGDATA/],
    ["chown: changing ownership of '/data/db': Operation not permitted", /runAsUser/, /PGDATA/],
    ['-> RDB CRC error', /RDB file/, /aof/],
    [
      'fatal error while waiting for the controller to acknowledge that we are caught up',
      /voters/,
      /server\.N/,
    ],
    ['Invalid cluster.id in: /meta. Expected a, but read b', /cluster ID/, /ZooKeeper/],
  ] as const) {
    const { remedy } = lookUpCause({
      type: 'container',
      name: 'main',
      reason: 'Error',
      ended: { reason: 'Error', exitCode: 1, message },
    });
    assert.match(remedy, own);
    assert.doesNotMatch(remedy, foreign);
  }
});

for (const [message, otherAdvice] of [
  ['secret "login" not found', /^Create it/],
  ["couldn't find key password in Secret shop/login", /^Add the key/],
] as const) {
  test(`${message}: the next step names both ways to generate it, only if the set asks for that`, () => {
    const remedy = (name: string): string => {
      const env = [{ name: 'PASSWORD', valueFrom: { secretKeyRef: { name, key: 'password' } } }];
      const owner = statefulSet({
        metadata: { annotations: { 'kubesets/generate-secret': name } },
        template: { containers: [{ name: 'main', env }] },
      });
      const state = { waiting: { reason: 'CreateContainerConfigError', message } };
      const waiting = pod('web-0', owner, {
        phase: 'Pending',
        status: { containerStatuses: [{ name: 'main', state }] },
      });
      const rows = rowSources({ statefulsets: [owner], pods: [waiting] });
      return explainSet(setRow(owner, rows), rows)[0]?.cause.remedy ?? '';
    };
    assert.match(remedy('login'), /restore .* Apply Manifest, or .*kubectl/);
    assert.match(remedy('other'), otherAdvice);
  });
}
