import assert from 'node:assert/strict';
import { test } from 'node:test';
import { commands } from '../../../../src/commands.ts';
import { pageButtons } from '../../../../src/features/page/buttons.ts';
import { computeContextValue } from '../../../../src/host/command.ts';
import { pageCause } from '../../../../src/views/rows/rowCause.ts';
import type { SetRow } from '../../../../src/views/rows/rows.ts';
import { setRow } from '../../../../src/views/rows/setRows.ts';
import { pod, rowSources, statefulSet } from '../../state/support.ts';

const volumeClaimTemplates = [{ metadata: { name: 'data' }, spec: {} }];
const set = statefulSet({ spec: { replicas: 1, volumeClaimTemplates } });
const healthy = setRow(set, rowSources({ statefulsets: [set], pods: [pod('web-0', set)] }));
const full = { ...healthy, fullVolume: { claim: 'data-web-0', bytes: { used: 95, total: 100 } } } as SetRow;

function buttonsIn(wanted: string, row: SetRow): readonly string[] {
  return pageButtons(commands, row, computeContextValue(commands, row, {}, pageCause(row)), [])
    .filter(({ place }) => place === wanted)
    .map(({ command }) => command);
}

test('the header has only everyday commands', () => {
  assert.deepEqual(buttonsIn('tools', healthy), ['showLogs', 'editWorkload', 'scaleSet', 'restartSet']);
});

test('the main button of a full volume grows it, if its class allows that', () => {
  assert.deepEqual(buttonsIn('banner', full), ['growVolumes', 'browseFiles']);
  assert.deepEqual(buttonsIn('banner', { ...full, fixedClass: 'local' }), ['browseFiles']);
});

test("the advice for a full volume warns against deleting a database's files", () => {
  for (const row of [full, { ...full, fixedClass: 'local' }])
    assert.match(pageCause(row)?.remedy ?? '', /^(?!.*delete files).*Never delete a database's own files/i);
});
