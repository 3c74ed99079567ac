import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Cause, lookUpCause } from '../../../../src/state/causes/cause.ts';
import { logTail } from '../../../../src/state/causes/logTail.ts';

function causeOf(output: string): Cause {
  const { failure, error } = logTail({ container: 'main', run: 1, hasEnded: true }, output);
  return lookUpCause({
    type: 'container',
    name: 'main',
    reason: 'CrashLoopBackOff',
    message: '',
    ended: { reason: 'Error', exitCode: 1 },
    logError: error,
    ...(failure && { failure }),
  });
}

for (const output of [
  'exec /scripts/start.sh: no such file or directory\n',
  // containerd drops the CR at the end of a line.
  '/start.sh: set: line 2: illegal option -\n',
  '/start.sh: 2: set: Illegal option -\r\n',
  '/start.sh: 3: \r: not found\n',
  '/start.sh: line 2: set: pipefail\r: invalid option name\n',
  "/start.sh: line 3: $'\\r': command not found\nready\nsleep: invalid number '86400\r'\n",
  "/start.sh: line 1: syntax error near unexpected token `$'do\\r''\n",
  '/usr/bin/env: ‘bash\\r’: No such file or directory\n',
  "env: can't execute 'bash\r': No such file or directory\n",
  'bash: /start.sh: /bin/sh^M: bad interpreter: No such file or directory\n',
]) {
  test(`names line endings after ${JSON.stringify(output)}`, () => {
    assert.match(causeOf(output).remedy, /Windows line endings.*\.gitattributes/);
  });
}

for (const output of [
  '/start.sh: 2: set: Illegal option -o pipefail\n',
  '/start.sh: line 3: serve: command not found\r\n',
  'open /etc/app.yaml: no such file or directory\n',
  `/env.sh: line 3: $'\\r': command not found\n${'Serving a request\n'.repeat(80)}No space left on device\n`,
]) {
  test(`doesn't blame line endings for ${JSON.stringify(output.slice(-50))}`, () => {
    assert.doesNotMatch(causeOf(output).remedy, /line endings/);
  });
}
