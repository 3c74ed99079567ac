import assert from 'node:assert/strict';
import { test } from 'node:test';
import { lookUpCause } from '../../../../src/state/causes/cause.ts';

// Errors that only resemble damaged data. dataCauses.realNode.long.test.ts has the real ones.

for (const [code, exitCode, message] of [
  ['crash', 134, 'double free or corruption (out)'],
  ['crash', 134, 'malloc(): corrupted top size'],
  ['crash', 134, 'corrupted size vs. prev_size'],
  ['crash', 134, 'corrupted double-linked list'],
  ['crash', 1, 'java.io.EOFException'],
  ['crash', 1, 'Fatal error loading the DB, check server logs. Exiting.'],
  ['crash', 1, 'ERROR Unable to load database on disk'],
  ['crash', 1, 'ERROR: stopping to avoid data corruption'],
  ['crash', 1, 'ERROR: the file is corrupt or from a newer version'],
  ['crash', 1, "ImportError: bad magic number in 'app'"],
  ['crash-signal', 137, 'ERROR: corrupt request'],
  ['crash-signal', 139, 'ERROR: address already in use'],
] as const) {
  test(`doesn't blame the data for “${message}”`, () => {
    const ended = { reason: 'Error', exitCode, message };
    assert.equal(
      lookUpCause({ type: 'container', name: 'main', reason: 'CrashLoopBackOff', message: '', ended }).code,
      code,
    );
  });
}
