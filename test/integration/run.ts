import { createWriteStream } from 'node:fs';
import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { downloadAndUnzipVSCode, runTests, TestRunFailedError } from '@vscode/test-electron';
import type { Counts } from '../../scripts/lib/outcome.ts';
import { hostSupport, profile } from '../../dev/vscode/host.ts';
import { browserPath } from '../../dev/vscode/window.ts';
import { bundleSuites } from './bundle.ts';

const root = join(import.meta.dirname, '../..');

export type Host =
  | { readonly is: 'vscode'; readonly executable: string; readonly what: string }
  | { readonly is: 'none'; readonly why: string; readonly remedy: string };

/** Turns off parts of the editor that use processor time, and that no test sees. */
const plain = {
  'breadcrumbs.enabled': false,
  'editor.bracketPairColorization.enabled': false,
  'editor.colorDecorators': false,
  'editor.folding': false,
  'editor.minimap.enabled': false,
  'editor.occurrencesHighlight': 'off',
  'editor.stickyScroll.enabled': false,
  'workbench.editor.languageDetection': false,
  'workbench.localHistory.enabled': false,
};

/** How long the VS Code download may stall before it fails, in ms. */
const downloadTimeout = 15_000;

/**
 * Returns the VS Code to test with. Uses `VSCODE_EXECUTABLE` if it is set. Otherwise, downloads the desktop version, and falls back to the
 * server if that fails. Set `VSCODE_TEST_HOST` to `desktop` or `server` to force either one.
 */
export async function findHost(): Promise<Host> {
  const given = process.env['VSCODE_EXECUTABLE'];
  if (given) return { is: 'vscode', executable: given, what: given };
  const requested = process.env['VSCODE_TEST_HOST'];
  let why = 'VSCODE_TEST_HOST is "server"';
  if (requested !== 'server') {
    try {
      const executable = await downloadAndUnzipVSCode({ version: 'stable', timeout: downloadTimeout });
      return { is: 'vscode', executable, what: 'desktop VS Code' };
    } catch (error) {
      why = `the desktop VS Code can't be downloaded (${(error as Error).message})`;
    }
  }
  const support = hostSupport();
  if (requested === 'desktop' || !support.ok) {
    const remedy = 'Set VSCODE_EXECUTABLE to an installed VS Code.';
    return { is: 'none', why: support.ok ? why : `${why}. ${support.why}`, remedy };
  }
  if (!browserPath()) {
    return {
      is: 'none',
      why: `${why}. No Chromium`,
      remedy: 'Install the package "chromium", or set CHROMIUM.',
    };
  }
  return {
    is: 'vscode',
    executable: join(root, 'dev/vscode/launcher.js'),
    what: `VS Code as a server, because ${why}`,
  };
}

/** Reports lines as they are appended to a file. Call the returned function to stop. */
function follow(file: string, say: (text: string) => void): () => Promise<void> {
  let at = 0;
  const look = async (): Promise<void> => {
    const all = await readFile(file);
    // Only report complete lines, because the file may end in the middle of a character.
    const end = all.lastIndexOf('\n') + 1;
    if (end > at) say(all.subarray(at, end).toString());
    at = Math.max(at, end);
  };
  const timer = setInterval(() => void look(), 250);
  return async () => {
    clearInterval(timer);
    await look();
  };
}

/** Runs the integration tests in test/integration/suite. Streams the report to `say`. Ignores VS Code's exit code. */
export async function runIntegration(options: {
  readonly executable: string;
  readonly grep?: string | undefined;
  readonly say?: (text: string) => void;
}): Promise<Counts> {
  const { say = (text) => void process.stdout.write(text) } = options;
  const runner = await bundleSuites();
  const temp = await mkdtemp(join(tmpdir(), 'kube-sets-integration-'));
  const artifacts = join(root, 'test/artifacts/integration');
  await mkdir(artifacts, { recursive: true });
  const log = createWriteStream(join(artifacts, 'vscode.log'));
  const report = join(temp, 'report.txt');
  await writeFile(report, '');
  const folder = join(temp, 'folder');
  await mkdir(folder);
  const stop = follow(report, say);
  let ending = 'VS Code exited';
  try {
    await runTests({
      vscodeExecutablePath: options.executable,
      extensionDevelopmentPath: root,
      extensionTestsPath: runner,
      launchArgs: [
        folder,
        `--user-data-dir=${await profile(join(temp, 'user'), plain)}`,
        `--extensions-dir=${join(temp, 'extensions')}`,
      ],
      extensionTestsEnv: {
        // Prevents access to the user's own clusters in ~/.kube/config.
        KUBECONFIG: join(temp, 'no-kubeconfig'),
        KUBESETS_SUITE_REPORT: report,
        ...(options.grep ? { KUBESETS_SUITE_GREP: options.grep } : {}),
      },
      stdout: log,
      stderr: log,
    });
  } catch (error) {
    if (!(error instanceof TestRunFailedError)) throw error;
    ending = `VS Code exited with ${error.code ?? error.signal}`;
  } finally {
    await stop();
    log.end();
  }
  const output = await readFile(report, 'utf8');
  await rm(temp, { recursive: true, force: true, maxRetries: 5 });
  const closing = /^(\d+) passed, (\d+) failed, (\d+) skipped\n$/m.exec(output);
  if (closing) {
    const failures = [...output.matchAll(/^✖ (.+)$/gm)].map(
      ([, failure]) => JSON.parse(failure ?? '') as string,
    );
    return {
      passed: Number(closing[1]),
      failed: Number(closing[2]),
      skipped: Number(closing[3]),
      failures,
    };
  }
  const why = `${ending} before the tests completed. See test/artifacts/integration/vscode.log.`;
  say(`${why}\n`);
  return { passed: 0, failed: 1, skipped: 0, failures: [why] };
}
