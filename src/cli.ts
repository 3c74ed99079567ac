// The command line: `lint`, `status` and `plan`.
import packageJson from '../package.json' with { type: 'json' };
import { logText, redacted, UserError, withRemedy } from './base/errors.ts';
import { maskCredentials } from './base/mask.ts';
import { lintPaths, type LintResult } from './cli/lint.ts';
import { help, type Options, parseOptions, UsageError } from './cli/options.ts';
import { jsonLines } from './cli/result.ts';
import { readRuleDocs, sarifLog } from './cli/sarif.ts';
import { coverageText, painted, plain, summary, textReport } from './cli/text.ts';
import { rules } from './manifests/lint/rules.ts';
import { yamlSyntax } from './manifests/lint/syntax.ts';
import { renderRules } from './render/rules.ts';

/** Prints the findings, and returns the exit code. */
function report({ results, mask, ...coverage }: LintResult, { format }: Options): number {
  const { stdout, stderr } = process;
  // `hasColors` considers NO_COLOR and TERM.
  const paint = stdout.isTTY && stdout.hasColors() ? painted : plain;
  const findings = results.flatMap((result) => result.findings);
  if (format === 'sarif') {
    const docs = readRuleDocs(new URL('../docs/rules/', import.meta.url));
    const log = sarifLog(results, [yamlSyntax, ...renderRules, ...rules], docs, packageJson);
    stdout.write(`${JSON.stringify(log, undefined, 2)}\n`);
  } else {
    for (const result of results)
      stdout.write(format === 'json' ? jsonLines(result) : textReport(result, paint));
  }
  const hasErrors = findings.some(({ severity }) => severity === 'error');
  const isEmpty = coverage.objects === 0 && !hasErrors;
  const notes = format === 'text' ? stdout : stderr;
  if (isEmpty) notes.write('Nothing could be checked\n');
  else if (format === 'text') stdout.write(summary(findings, coverage.checked));
  notes.write(mask.text(coverageText(coverage)));
  return isEmpty ? 2 : Number(hasErrors);
}

async function run(args: readonly string[]): Promise<number> {
  try {
    const options = parseOptions(args);
    if (options.wants) {
      process.stdout.write(options.wants === 'help' ? help : `${packageJson.version}\n`);
      return 0;
    }
    const { command } = options;
    if (command === 'plan') return Number(await (await import('./cli/plan.ts')).printPlan(options));
    if (command === 'status') return Number(await (await import('./cli/status.ts')).printStatus(options));
    return report(await lintPaths(options), options);
  } catch (error) {
    process.stderr.write(`${errorText(error)}\n`);
    return 2;
  }
}

/** Describes an error without the values that it may quote. A defect is shown with its stack trace. */
function errorText(error: unknown): string {
  if (error instanceof UserError) return maskCredentials(withRemedy(redacted(error)));
  if (error instanceof UsageError) return maskCredentials(error.message);
  if (!(error instanceof Error && 'syscall' in error)) return logText(error);
  const { code, path, message } = error as NodeJS.ErrnoException;
  if (code === 'ENAMETOOLONG' || /\n|\{"/.test(path ?? ''))
    return 'An argument is a text, not a path. To check a text, pass it on standard input, and use "-".';
  return path && (code === 'ENOENT' || code === 'ENOTDIR') ? `${path} doesn't exist.` : message;
}

// A reader such as `head` may close the pipe early.
process.stdout.on('error', (error: NodeJS.ErrnoException) => {
  if (error.code !== 'EPIPE') throw error;
  process.exit();
});
process.exitCode = await run(process.argv.slice(2));
