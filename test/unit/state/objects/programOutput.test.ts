import assert from 'node:assert/strict';
import { test } from 'node:test';
import { withoutProgramOutput } from '../../../../src/state/objects/programOutput.ts';

test("keeps only the program of a command line that couldn't start", () => {
  const message = (command: string) => `exec: "${command}": executable file not found in $PATH`;
  assert.equal(withoutProgramOutput(message('mysql -u root hunter2'), 'StartError'), message('mysql ***'));
  assert.equal(withoutProgramOutput(message('mysql'), 'StartError'), message('mysql'));
});
