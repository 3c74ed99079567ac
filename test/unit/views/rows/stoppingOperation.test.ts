import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import type { Claim, Pod, StatefulSet } from '../../../../src/state/objects/objects.ts';
import {
  readNote,
  readStoppingOperation,
  STALE_AFTER,
  STOP_NOTE,
  successorNote,
} from '../../../../src/state/objects/stopNote.ts';
import { trimClaim } from '../../../../src/state/objects/trim.ts';
import { commands } from '../../../../src/commands.ts';
import { computeContextValue } from '../../../../src/host/command.ts';
import { formatMark, RESTORE_MARK, type RestoreMark } from '../../../../src/state/objects/restoreMark.ts';
import { RECREATION_MARK } from '../../../../src/state/objects/unfinishedWork.ts';
import { REPAIR_LABEL } from '../../../../src/state/objects/repair.ts';
import { childRows, rootRows } from '../../../../src/views/rows/rowTree.ts';
import type { Row } from '../../../../src/views/rows/rows.ts';
import { toWorkloadStatus } from '../../../../src/views/status.worker.ts';
import { explainSet } from '../../../../src/views/rows/explanations.ts';
import { rowCause, rowSeverity } from '../../../../src/views/rows/rowCause.ts';
import { setRow } from '../../../../src/views/rows/setRows.ts';
import { present } from '../../../../src/views/text/present.ts';
import { NOW, pod, rowSources, statefulSet } from '../../state/support.ts';

const BACKUP = 'replicas=3,operation=backup,restart=3,run=r1';
const RESTORE = 'replicas=3,operation=restore,restart=3,run=r1';
const NOTE = { run: 'r1', renewedAt: undefined, mayHaveRun: false };

function raw(fields: string, { uid = 'u1', generation = 4, replicas = 0 } = {}) {
  const annotations = { [STOP_NOTE]: `${fields},generation=4,uid=u1` };
  return { metadata: { uid, generation, annotations }, spec: { replicas } };
}

describe('the operation in a stop note', () => {
  test('is read together with the count', () => {
    assert.deepEqual(readStoppingOperation(raw(BACKUP)), { ...NOTE, operation: 'backup', restart: 3 });
    assert.equal(readNote(raw(BACKUP))?.replicas, 3);
  });

  test('needs no count for a set that was stopped before, and survives a re-creation', () => {
    const set = raw('operation=restore,restart=0,run=r1');
    assert.deepEqual(readStoppingOperation(set), { ...NOTE, operation: 'restore', restart: 0 });
    assert.equal(readNote(set), undefined);
    assert.equal(successorNote(set, 'u2'), 'operation=restore,restart=0,run=r1,generation=1,uid=u2');
  });

  test('outlasts edits, but not a start or another set', () => {
    assert.equal(readStoppingOperation(raw(BACKUP, { generation: 5 }))?.mayHaveRun, false);
    assert.equal(readStoppingOperation(raw(`${BACKUP},spec=1`, { generation: 6 }))?.mayHaveRun, true);
    assert.equal(readStoppingOperation(raw(BACKUP, { generation: 6 })), undefined);
    for (const change of [{ uid: 'u2' }, { replicas: 1 }])
      assert.equal(readStoppingOperation(raw(BACKUP, change)), undefined);
  });

  test('is ignored if it is incomplete or unknown', () => {
    for (const fields of [
      'replicas=3',
      'operation=copy,restart=3,run=r1',
      'operation=backup,run=r1',
      'operation=backup,restart=-1,run=r1',
      'operation=backup,restart=3,run=',
    ])
      assert.equal(readStoppingOperation(raw(fields)), undefined, fields);
  });
});

function web(fields?: string, replicas = 0): StatefulSet {
  return statefulSet({
    generation: 4,
    metadata: fields ? raw(fields).metadata : {},
    spec: { replicas, volumeClaimTemplates: [{ metadata: { name: 'data' } }] },
  });
}

function claim(name: string, annotations = {}): Claim {
  return trimClaim({
    metadata: { name, uid: name, namespace: 'shop', annotations },
    status: { phase: 'Bound' },
  });
}

function marked(name: string, fields: Partial<RestoreMark> = {}): Claim {
  const mark = {
    phase: 'swapping',
    run: 'r1',
    backup: 'shop-web-1',
    checksum: 'c',
    places: 'folder:',
    user: 0,
    isLost: false,
  } as const;
  return claim(name, { [RESTORE_MARK]: formatMark({ ...mark, ...fields }) });
}

const renewed = (fields: string, age = 0) => `${fields},renewed=${NOW - age}`;
const offersOf = (row: Row) => computeContextValue(commands, row, {}, rowCause(row)).split(' ');

function show(set: StatefulSet, claims: readonly Claim[] = [], pods: readonly Pod[] = []) {
  const sources = rowSources({ statefulsets: [set], persistentvolumeclaims: claims, pods });
  const row = setRow(set, sources);
  const text = present(row);
  const groups = childRows(row.key, sources).filter(({ type }) => type === 'group');
  return {
    ...text,
    row,
    sources,
    tooltip: text.tooltip.join('\n'),
    causes: explainSet(row, sources).map(({ cause }) => cause),
    verdict: `${toWorkloadStatus(row, sources).severity}: ${text.description}`,
    offers: offersOf(row),
    groups: groups.map((group) => present(group).label),
    claims: groups.flatMap(({ key }) => childRows(key, sources)),
  };
}

for (const [fields, running, interrupted] of [
  [BACKUP, 'Backing up', 'Backup interrupted'],
  [RESTORE, 'Restoring', 'Restore interrupted'],
] as const) {
  describe(`the row of a set that shows "${running}"`, () => {
    test('is progressing, and offers nothing that would be refused', () => {
      const { verdict, icon, causes, offers } = show(web(renewed(fields, STALE_AFTER - 1)));
      assert.deepEqual([verdict, icon], [`progressing: Stopped · ${running}`, 'loading~spin']);
      assert.equal(causes[0]?.summary, running);
      const refused = ['scaleSet', 'editWorkload', 'restartSet', 'growVolumes', 'delete', 'browseFiles'];
      for (const command of [...refused, 'backUpSet', 'restoreSet', 'rollBack', 'holdRollout']) {
        assert.ok(show(web('replicas=3')).offers.includes(command), command);
        assert.ok(!offers.includes(command), command);
      }
    });

    test('turns stale without a change of the set', () => {
      const set = web(renewed(fields, 5_000));
      const updates: number[] = [];
      const more = { setRows: new Map(), expectChange: (at: number) => void updates.push(at) };
      const sources = rowSources({ statefulsets: [set] }, more);
      assert.equal(rowSeverity(setRow(set, sources)), 'progressing');
      const now = Math.min(...updates);
      assert.equal(now, NOW - 5_000 + STALE_AFTER);
      assert.equal(rowSeverity(setRow(set, { ...sources, now })), 'error');
    });

    test('is an error after an interruption, with a button that starts the set', () => {
      for (const note of [fields, renewed(fields, STALE_AFTER)]) {
        const { verdict, tooltip, offers, sources } = show(web(note));
        assert.equal(verdict, `error: ${interrupted} · Stopped`);
        assert.match(tooltip, /Start the StatefulSet, which scales it back to 3/);
        assert.deepEqual(
          offers.filter((name) => name.startsWith('remedy:')),
          ['remedy:startSet'],
        );
        assert.ok(offers.includes('backUpSet') && offers.includes('restoreSet'));
        const [namespace] = rootRows('sets', { ...sources, isBadgeOnly: true }, undefined);
        assert.partialDeepStrictEqual(namespace, { errors: 1 });
      }
    });

    test('has no retained claims, running or interrupted', () => {
      for (const note of [fields, renewed(fields)]) {
        const { row, groups, claims } = show(web(note), [claim('data-web-0')]);
        assert.deepEqual([row.expandable, groups], [true, ['Volumes']]);
        const offers = claims.flatMap(offersOf);
        assert.deepEqual(offers, note === fields ? ['showYaml', 'browseFiles'] : ['showYaml']);
      }
    });
  });
}

describe('the row of a stopped set', () => {
  test("doesn't offer to start a set that was stopped before its backup", () => {
    const { verdict, tooltip, offers } = show(web('operation=backup,restart=0,run=r1'));
    assert.match(verdict, /^warning/);
    assert.match(tooltip, /stays stopped/);
    assert.ok(!offers.includes('remedy:startSet'));
  });

  test('is healthy after a plain stop, also beside the marked claim of another set', () => {
    const { verdict, groups } = show(web('replicas=3'), [claim('data-web-0'), marked('data-db-0')]);
    assert.deepEqual([verdict, groups], ['ok: Stopped, had 3 pods', ['Retained volumes']]);
  });
});

test('a row has all that its set is in the middle of', () => {
  const workOf = (set: StatefulSet, pods: readonly Pod[] = []) =>
    show(set, [], pods).row.work?.map(({ type }) => type);
  const set = statefulSet({
    metadata: { annotations: { [RECREATION_MARK]: 'old' } },
    spec: { replicas: 1, updateStrategy: { type: 'RollingUpdate', rollingUpdate: { partition: 1 } } },
  });
  const healthy = pod('web-0', set);
  const inRepair = { ...healthy, meta: { ...healthy.meta, labels: { [REPAIR_LABEL]: '1' } } };
  assert.deepEqual(workOf(set, [inRepair]), ['recreation', 'repair', 'hold']);
  assert.deepEqual(workOf(web('replicas=3')), ['stop']);
  assert.equal(workOf(web(undefined, 1)), undefined);
});

describe('the row of a set with a marked claim', () => {
  const claims = [marked('data-web-0')];

  test('is an error that names the backup and offers Restore, whatever the note has', () => {
    for (const fields of [RESTORE, BACKUP, undefined]) {
      const { verdict, tooltip, offers, sources } = show(web(fields), claims);
      assert.equal(verdict, 'error: Restore interrupted: shop-web-1 · Stopped');
      assert.match(tooltip, /data-web-0 may be incomplete/);
      assert.ok(offers.includes('remedy:restoreSet') && !offers.includes('backUpSet'));
      const [namespace] = rootRows('sets', { ...sources, isBadgeOnly: true }, undefined);
      assert.partialDeepStrictEqual(namespace, { errors: 1 });
    }
  });

  test('advises to go back only if the earlier data is there, and otherwise names Replace Volume', () => {
    for (const [one, canGoBack] of [
      [marked('data-web-0', { phase: 'staging' }), true],
      [marked('data-web-0'), true],
      [marked('data-web-0', { phase: 'committed' }), false],
      [marked('data-web-0', { isLost: true }), false],
      [claim('data-web-0', { [RESTORE_MARK]: '' }), false],
    ] as const)
      assert.match(
        show(web(RESTORE), [one]).tooltip,
        canGoBack ? /go back/ : /no backup: use Replace Volume/,
      );
  });

  test('offers Replace Volume and deletion for the marked claims, unless the restore is running', () => {
    const offersFor = (fields: string | undefined) =>
      show(web(fields), [marked('data-web-1'), claim('data-web-0')])
        .claims.filter((row) => offersOf(row).includes('replaceVolume'))
        .map((row) => [row.type === 'claim' && row.member?.ordinal, offersOf(row).includes('deleteClaim')]);
    for (const fields of [RESTORE, undefined]) assert.deepEqual(offersFor(fields), [[1, true]]);
    assert.deepEqual(offersFor(renewed(RESTORE)), []);
    assert.deepEqual(show(web(), claims).groups, ['Volumes']);
  });

  test('shows progress while any window restores it', () => {
    assert.equal(show(web(renewed(RESTORE)), claims).verdict, 'progressing: Stopped · Restoring');
  });

  test('is an error if another tool has started it, even with ready pods', () => {
    const set = web(RESTORE, 1);
    assert.match(show(set, claims, [pod('web-0', set)]).verdict, /^error: Restore interrupted/);
  });

  test("puts the restore before a pod's failure", () => {
    const set = web(RESTORE, 1);
    const { verdict, causes } = show(set, claims, [pod('web-0', set, { phase: 'Failed' })]);
    assert.match(verdict, /^error: Restore interrupted.*web-0/);
    assert.equal(causes[0]?.code, 'started-during-restore');
    assert.equal(causes.length, 2);
  });
});
