import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { test } from 'node:test';
import { alarms, dialogText, dialogTitle } from '../../../../src/plans/dialog/dialogText.ts';
import { isDangerous } from '../../../../src/plans/dialog/outcomes.ts';
import { describeRisks, type Risk } from '../../../../src/plans/dialog/riskTypes.ts';
import { nameKey } from '../../../../src/plans/model/item.ts';
import { assertReadableDialog } from '../../../support/dialogRules.ts';
import { planWith } from '../../operations/support.ts';
import { riskExamples } from './riskExamples.ts';

// `KUBESETS_UPDATE=1` writes the snapshot. Then read what has changed.
const SNAPSHOT = new URL('riskDialogs.txt', import.meta.url);

test('the dialog of each risk reads as in the snapshot', (t) => {
  t.mock.timers.enable({ apis: ['Date'], now: 3 * 3_600_000 });
  const db = { kind: 'StatefulSet', namespace: 'shop', name: 'db' };
  const blocks = Object.entries(riskExamples).map(([code, values]) => {
    const risks = describeRisks([{ ...values, code } as Risk]);
    const workloads = Object.fromEntries((risks[0]?.objects ?? []).map((object) => [nameKey(object), db]));
    const plan = planWith({ risks, workloads });
    assertReadableDialog(plan);
    const marks = [alarms(plan) && '[warning icon]', isDangerous(plan) && '[Enter: Show Plan]'];
    const lines = dialogText(plan).map((line) => `  ${line}`);
    return [[`# ${code}`, ...marks].filter(Boolean).join(' '), dialogTitle('Go on?', plan), ...lines].join(
      '\n',
    );
  });
  const text = `${blocks.join('\n\n')}\n`;
  if (process.env['KUBESETS_UPDATE']) writeFileSync(SNAPSHOT, text);
  assert.equal(text, readFileSync(SNAPSHOT, 'utf8'));
});
