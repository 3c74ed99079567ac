import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { ESLint, type Linter } from 'eslint';
import { root } from '../../dev/lib/paths.ts';

// Uses the project's configuration, so that these tests also fail if the rule is turned off.
const eslint = new ESLint({
  cwd: root,
  overrideConfig: { languageOptions: { parserOptions: { projectService: false } } } satisfies Linter.Config,
  ruleFilter: ({ ruleId }) => ruleId === 'no-restricted-syntax',
});

async function messages(code: string): Promise<string> {
  const results = await eslint.lintText(code, { filePath: join(root, 'test/unit/base/a.test.ts') });
  return results.flatMap((result) => result.messages.map(({ message }) => message)).join('\n');
}

test('rejects real time in unit tests', async () => {
  for (const code of [
    'setTimeout(done, 10);',
    'globalThis.setInterval(done, 10);',
    "globalThis['setTimeout'](done, 10);",
    "import { setTimeout as sleep } from 'node:timers/promises';",
    "import timers from 'node:timers'; timers.setTimeout(done, 10);",
    "const { setTimeout: sleep } = await import('timers/promises');",
    "import { scheduler as tasks } from 'node:timers/promises';",
    'await timers.scheduler.wait(10);',
    'Atomics.wait(shared, 0, 0, 10);',
    'AbortSignal.timeout(10);',
    'await delay(systemClock, 10);',
    'await poll(check, { clock: systemClock, interval: 10 });',
    'systemClock.after(10, done);',
    "import { systemClock as clock } from './timers.ts';",
    "import { eventually } from './waiting.ts';",
    "import { untilPasses } from './waiting.ts';",
    'setTimeout(done, 10); // eslint-disable-line no-restricted-syntax',
  ])
    assert.match(await messages(code), /No real time in unit tests/, code);
});

test('allows fake time, and turns of the event loop', async () => {
  for (const code of [
    "t.mock.timers.enable({ apis: ['setTimeout'] });",
    "import { systemClock } from './timers.ts'; t.mock.method(systemClock, 'after', after);",
    'await delay(new FakeClock(), 10);',
    "import { setImmediate } from 'node:timers/promises';",
  ])
    assert.equal(await messages(code), '', code);
});
