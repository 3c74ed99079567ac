import assert from 'node:assert/strict';
import { test } from 'node:test';
import { testsFor } from '../../scripts/lib/changedTests.ts';

test('test:quick selects the tests of the changed folders and of the whole project', () => {
  const [project, pump, logs, client] = [
    'test/unit/l10n.test.ts',
    'test/unit/features/forward/tunnel/pump.test.ts',
    'test/unit/features/logs/logs.test.ts',
    'test/unit/kube/client.test.ts',
  ] as const;
  const all = [project, pump, logs, client];
  assert.deepEqual(testsFor(['README.md'], all), [project]);
  assert.deepEqual(testsFor(['src/features/forward/types.ts', client], all), [project, pump, client]);
});
