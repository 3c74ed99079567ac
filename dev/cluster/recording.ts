// Kubernetes has unit tests for its validation. This module records the objects that these tests validate, as
// test cases for our linter.
import { spawn } from 'node:child_process';
import { copyFile, cp, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { brotliCompressSync, brotliDecompressSync, constants } from 'node:zlib';
import { UserError } from '../../src/base/errors.ts';
import { knownKind } from '../../src/manifests/schema/kinds.ts';
import { moduleOf, releaseOf, requireGo, type Log } from './binaries.ts';
import { clusterSource } from './paths.ts';

interface Manifest {
  readonly apiVersion: string;
  readonly kind: string;
}

/** The folder of the committed recordings, with one file per version. */
const folder = join(clusterSource, '..', '..', 'test', 'fixtures', 'kubernetes-tests');

/** The API groups that the linter validates, by their folder names in Kubernetes' source. */
const groups = [
  'apps',
  'autoscaling',
  'batch',
  'core',
  'networking',
  'policy',
  'rbac',
  'scheduling',
  'storage',
];

/** Returns the recorded objects of a version such as `1.36`. Records them first if necessary. */
export async function recordedManifests(version: string, log: Log): Promise<readonly Manifest[]> {
  const file = join(folder, `${version}.json.br`);
  const recording = await readFile(file).catch(() => undefined);
  if (recording) return JSON.parse(brotliDecompressSync(recording).toString()) as readonly Manifest[];
  const manifests = await record(version, log);
  const text = Buffer.from(JSON.stringify(manifests));
  const params = {
    [constants.BROTLI_PARAM_LGWIN]: constants.BROTLI_MAX_WINDOW_BITS,
    [constants.BROTLI_PARAM_SIZE_HINT]: text.length,
  };
  await writeFile(file, brotliCompressSync(text, { params }));
  return manifests;
}

/** Runs Kubernetes' unit tests against instrumented copies of its packages. */
async function record(version: string, log: Log): Promise<readonly Manifest[]> {
  log(`Recording the unit tests of Kubernetes ${version} (several minutes)…`);
  const go = await requireGo('Recording the unit tests of Kubernetes');
  const temp = await mkdtemp(join(tmpdir(), 'kubesets-recording-'));
  try {
    const source = join(clusterSource, 'recorder');
    await cp(join(source, 'record'), join(temp, 'record'), { recursive: true });
    await copyFile(join(source, 'instrument.go'), join(temp, 'instrument.go'));
    const release = releaseOf(version);
    await writeFile(join(temp, 'go.mod'), await moduleOf(release));
    const output = join(temp, 'recording.jsonl');
    const variables = { RECORDING: output };
    const run = (...args: readonly string[]): Promise<string> => runGo(go, args, temp, variables);
    const kubernetes = await run('list', '-mod=mod', '-m', '-f', '{{.Dir}}', 'k8s.io/kubernetes');
    await run('run', 'instrument.go', kubernetes.trim(), ...groups);
    await run('test', '-mod=mod', '-vet=off', '-parallel=1', ...groups.map((group) => `./${group}`));
    return unique(await readFile(output, 'utf8'));
  } finally {
    await rm(temp, { recursive: true, force: true });
  }
}

async function runGo(
  go: string,
  args: readonly string[],
  cwd: string,
  variables: NodeJS.ProcessEnv,
): Promise<string> {
  const env = { ...process.env, CGO_ENABLED: '0', GOFLAGS: '', GOWORK: 'off', ...variables };
  const child = spawn(go, args, { cwd, env, stdio: ['ignore', 'pipe', 'pipe'] });
  let [printed, errors] = ['', ''];
  child.stdout.setEncoding('utf8').on('data', (text: string) => (printed += text));
  child.stderr.setEncoding('utf8').on('data', (text: string) => (errors += text));
  const code = await new Promise<number | null>((resolve, reject) => {
    child.once('error', reject);
    child.once('close', resolve);
  });
  if (code === 0) return printed;
  throw new UserError({
    code: 'not-found',
    message: `"go ${args.join(' ')}" ended with ${code}: ${(errors + printed).slice(-4000)}`,
    remedy: 'Check that the Go module proxy can be reached (`go env GOPROXY`).',
  });
}

/**
 * Returns the recorded objects without duplicates, in a stable order that compresses well. Omits kinds that
 * the linter doesn't validate.
 */
function unique(recording: string): readonly Manifest[] {
  return [...new Set(recording.split('\n'))]
    .filter(Boolean)
    .sort()
    .map((line) => JSON.parse(line) as Manifest)
    .filter(({ apiVersion, kind }) => knownKind(apiVersion, kind));
}
