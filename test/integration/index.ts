import { appendFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { format } from 'node:util';
import Mocha from 'mocha';

/**
 * Runs the suites in VS Code's extension host. Writes a report to the file in KUBESETS_SUITE_REPORT, because
 * VS Code adds its own messages to the console. The last line of the report proves that all tests have run.
 * This is necessary because VS Code reports a crash as success.
 */
export async function run(): Promise<void> {
  const report = process.env['KUBESETS_SUITE_REPORT'];
  if (report === undefined) throw new Error('KUBESETS_SUITE_REPORT is not set');
  Mocha.reporters.Base.consoleLog = (...parts: unknown[]): void =>
    appendFileSync(report, `${format(...parts)}\n`);
  const grep = process.env['KUBESETS_SUITE_GREP'];
  const mocha = new Mocha({ ui: 'bdd', color: false, timeout: 30_000, ...(grep ? { grep } : {}) });
  const suites = join(__dirname, 'suite');
  // An extension activates once in each window, so only the first file can observe it. All others can run in
  // any order.
  const rank = (file: string): number => (file === 'activation.test.cjs' ? 0 : 1);
  for (const file of readdirSync(suites).sort((a, b) => rank(a) - rank(b))) mocha.addFile(join(suites, file));
  const failed = await new Promise<number>((resolve) => {
    const failing: string[] = [];
    const runner = mocha.run((failures) => {
      const { passes = 0, pending = 0 } = runner.stats ?? {};
      // JSON keeps each failure on one line.
      for (const failure of failing) appendFileSync(report, `✖ ${JSON.stringify(failure)}\n`);
      appendFileSync(report, `${passes} passed, ${failures} failed, ${pending} skipped\n`);
      resolve(failures);
    });
    runner.on('pending', (test) => appendFileSync(report, `Skipped: ${test.fullTitle()}\n`));
    runner.on('fail', (test, error: Error) => failing.push(`${test.fullTitle()}: ${error.message}`));
  });
  if (failed > 0) throw new Error(`${failed} failed`);
}
