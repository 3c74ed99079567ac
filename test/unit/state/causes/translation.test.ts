import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';
import { test } from 'node:test';
import { commands } from '../../../../src/commands.ts';
import { computeContextValue } from '../../../../src/host/command.ts';
import { findResponsibleObject } from '../../../../src/state/causes/responsibleObject.ts';
import { findSharedFailures } from '../../../../src/state/causes/failures.ts';
import type { Reason } from '../../../../src/state/causes/reason.ts';
import { rowCause, rowSeverity } from '../../../../src/views/rows/rowCause.ts';
import { setRow } from '../../../../src/views/rows/setRows.ts';
import { scrambleTexts } from '../../../support/scrambledTexts.ts';
import { pod, rowSources, statefulSet } from '../support.ts';

const event = (reason: string, message: string): Reason => ({ type: 'event', reason, message });
const exit = (message: string): Reason => ({
  type: 'container',
  name: 'main',
  reason: 'Error',
  ended: { reason: 'Error', exitCode: 1, message },
});
const logs = globSync(`${import.meta.dirname}/../../../fixtures/failures/*/*.log`);
const reasons: readonly Reason[] = [
  event('FailedCreate', 'exceeded quota: q, requested: pods=1, used: pods=1'),
  event('FailedCreate', 'violates PodSecurity "restricted:latest": host namespaces (hostPID=true)'),
  event('FailedCreate', 'failed calling webhook "a.example.com"'),
  event('FailedMount', 'configmap "settings" not found'),
  event('FailedMount', "couldn't find key user in Secret shop/db"),
  event('FailedCreatePodSandBox', 'range is full'),
  event('Unhealthy', 'Startup probe failed: liveness'),
  { type: 'unschedulable', message: '0/3 nodes are available: persistentvolumeclaim "a" not found.' },
  {
    type: 'claim',
    name: 'a',
    phase: 'Pending',
    deleting: false,
    message: 'storageclass.storage.k8s.io "fast" not found',
  },
  { type: 'container', name: 'main', reason: 'ErrImagePull', message: 'pull "quay.io/a:1": no such host' },
  ...logs.map((file) => exit(readFileSync(file, 'utf8'))),
];

function outcomeOf(reason: Reason) {
  const set = statefulSet();
  const unready = { member: 'web-0', isProblem: true, state: 'failing', reason } as const;
  const row = { ...setRow(set, rowSources({ statefulsets: [set] })), unready };
  const cause = rowCause(row) ?? assert.fail();
  const incidents = findSharedFailures(
    [{ state: 'failing', reasons: [reason], pod: pod('web-0', set) }],
    'shop',
  );
  return {
    remedy: cause.remedy,
    decisions: [
      cause.code,
      cause.fix,
      rowSeverity(row),
      computeContextValue(commands, row, {}, cause),
      findResponsibleObject(cause, row.set),
      incidents,
    ],
  };
}

test('fixes, buttons, kubectl commands and incidents stay the same if all texts are scrambled', () => {
  for (const reason of reasons) {
    const english = outcomeOf(reason);
    using _ = scrambleTexts();
    const scrambled = outcomeOf(reason);
    assert.match(scrambled.remedy, /^§/);
    assert.deepEqual(scrambled.decisions, english.decisions);
  }
});
