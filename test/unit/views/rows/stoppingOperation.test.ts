import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import type { Claim, Pod, StatefulSet } from '../../../../src/state/objects/objects.ts';
import {
  readNote,
  readStoppingOperation,
  RESTORE_MARK,
  STOP_NOTE,
  successorNote,
} from '../../../../src/state/objects/stopNote.ts';
import { trimClaim } from '../../../../src/state/objects/trim.ts';
import type { Store } from '../../../../src/state/store/store.ts';
import { explainSet } from '../../../../src/views/rows/explanations.ts';
import { rowSeverity } from '../../../../src/views/rows/rowCause.ts';
import { setRow } from '../../../../src/views/rows/setRows.ts';
import { present } from '../../../../src/views/text/present.ts';
import { pod, rowSources, statefulSet } from '../../state/support.ts';

const BACKUP = 'replicas=3,operation=backup,restart=3,run=r1';
const RESTORE = 'replicas=3,operation=restore,restart=3,run=r1';

function raw(fields: string, { uid = 'u1', generation = 4, replicas = 0 } = {}) {
  const annotations = { [STOP_NOTE]: `${fields},generation=4,uid=u1` };
  return { metadata: { uid, generation, annotations }, spec: { replicas } };
}

describe('the operation in a stop note', () => {
  test('is read together with the count', () => {
    assert.deepEqual(readStoppingOperation(raw(BACKUP)), { operation: 'backup', restart: 3, run: 'r1' });
    assert.equal(readNote(raw(BACKUP))?.replicas, 3);
  });

  test('needs no count for a set that was stopped before, and survives a re-creation', () => {
    const set = raw('operation=restore,restart=0,run=r1');
    assert.deepEqual(readStoppingOperation(set), { operation: 'restore', restart: 0, run: 'r1' });
    assert.equal(readNote(set), undefined);
    assert.equal(successorNote(set, 'u2'), 'operation=restore,restart=0,run=r1,generation=1,uid=u2');
  });

  test('ends if the set may have run since', () => {
    assert.ok(readStoppingOperation(raw(BACKUP, { generation: 5 })));
    for (const change of [{ generation: 6 }, { uid: 'u2' }, { replicas: 1 }])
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

function marked(name: string): Claim {
  const metadata = { name, uid: name, namespace: 'shop', annotations: { [RESTORE_MARK]: '' } };
  return trimClaim({ metadata, status: { phase: 'Bound' } });
}

function world(set: StatefulSet, claims: readonly Claim[] = [], pods: readonly Pod[] = []) {
  const sources = rowSources({ statefulsets: [set], persistentvolumeclaims: claims, pods });
  const show = () => {
    const row = setRow(set, sources);
    const causes = explainSet(row, sources).map(({ cause }) => cause);
    const text = present(row);
    return {
      ...text,
      tooltip: text.tooltip.join('\n'),
      causes,
      verdict: `${rowSeverity(row)}: ${text.description}`,
    };
  };
  return { store: sources.view as Store, show };
}

describe('the row of a set that an operation has stopped', () => {
  for (const [fields, running, interrupted] of [
    [BACKUP, 'Backing up', 'Backup interrupted'],
    [RESTORE, 'Restoring', 'Restore interrupted'],
  ] as const) {
    test(`shows "${running}" only while this window executes the run`, () => {
      const { store, show } = world(web(fields));
      const changed: string[] = [];
      store.onDidChange(({ sets }) => changed.push(...sets));
      store.markRunning('another');
      const run = store.markRunning('r1');
      assert.deepEqual(changed, ['u1']);
      assert.equal(show().verdict, `progressing: 0/0 ready · ${running}`);
      assert.equal(show().icon, 'loading~spin');
      assert.equal(show().causes[0]?.summary, running);

      run.dispose();
      assert.deepEqual(changed, ['u1', 'u1']);
      const { verdict, icon, tooltip, accessibilityLabel } = show();
      assert.equal(verdict, `warning: ${interrupted} · 0/0 ready`);
      assert.equal(icon, 'warning');
      assert.ok(accessibilityLabel.includes(interrupted));
      assert.match(
        tooltip,
        /running in another window.*\n.*again, which then scales the StatefulSet back to 3/,
      );
      assert.equal(tooltip.includes('use Scale'), fields === BACKUP);
    });
  }

  test("doesn't promise to start a set that was stopped before", () => {
    assert.match(world(web('operation=backup,restart=0,run=r1')).show().tooltip, /stays stopped/);
  });

  test('is healthy after a plain stop, also beside the marked claim of another set', () => {
    assert.equal(world(web('replicas=3'), [marked('data-db-0')]).show().verdict, 'ok: 0/0 ready');
  });
});

describe('the row of a set with a marked claim', () => {
  const claims = [marked('data-web-0')];

  test('shows an interrupted restore, whatever the note has', () => {
    for (const fields of [RESTORE, BACKUP, undefined]) {
      const { verdict, tooltip } = world(web(fields), claims).show();
      assert.equal(verdict, 'warning: Restore interrupted · 0/0 ready');
      assert.match(tooltip, /data-web-0 may be incomplete/);
      assert.equal(tooltip.includes('back to 3'), fields !== undefined);
    }
  });

  test('shows progress while this window restores it', () => {
    const { store, show } = world(web(RESTORE), claims);
    store.markRunning('r1');
    assert.equal(show().verdict, 'progressing: 0/0 ready · Restoring');
  });

  test('is an error if another tool has started it, even with ready pods', () => {
    const set = web(RESTORE, 1);
    assert.match(world(set, claims, [pod('web-0', set)]).show().verdict, /^error: Restore interrupted/);
  });

  test("puts the restore before a pod's failure", () => {
    const set = web(RESTORE, 1);
    const { verdict, causes } = world(set, claims, [pod('web-0', set, { phase: 'Failed' })]).show();
    assert.match(verdict, /^error: Restore interrupted.*web-0/);
    assert.equal(causes[0]?.code, 'started-during-restore');
    assert.equal(causes.length, 2);
  });
});
