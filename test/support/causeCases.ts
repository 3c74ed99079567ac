import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { globSync, readFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import type { V1StatefulSet } from '@kubernetes/client-node';
import type { Cluster } from '../../dev/cluster/cluster.ts';
import { eventually } from '../../dev/lib/waiting.ts';
import { connect } from '../../src/cli/connect.ts';
import type { Options } from '../../src/cli/options.ts';
import { Session } from '../../src/state/session/session.ts';
import { VolumeUsage } from '../../src/views/polls/volumeUsage.worker.ts';
import {
  investigateSets,
  listedSets,
  toWorkloadStatus,
  type WorkloadStatus,
} from '../../src/views/status.worker.ts';
import { builtFile } from './built.ts';

const fixtures = fileURLToPath(new URL('../fixtures/causes', import.meta.url));

const VIEWER = 'viewer';

/** Matches the advice to read a container's log, which is already shown as evidence. */
export const READ_THE_LOG = /\bread the (?:[\w']+ ){0,3}logs?\b/i;

/**
 * A manifest with a broken set, whose name isn't `first`. Its comments describe the case:
 * - `want`: a pattern for the first 40 characters of the summary, which is about what the tree shows.
 * - `says`: patterns for the whole cause, including its evidence and its remedy.
 * - `advises`: patterns for the remedy.
 * - `severity`: a pattern for the severity. The default is a warning or an error.
 * - `never`: a pattern that no summary may match, for as long as any case is being played.
 * - `stays`: a pattern for the severity in all answers after the first one that names the cause.
 * - `never advises`: the same for remedies.
 * - `viewer`: a pattern for `<severity>: <summary>` of a user with the role `view` in the namespace, if that
 *   can't agree with the administrator's. `docs/clusters.md` lists these exceptions.
 * - `before` and `step`: commands to run before and after the manifest is applied. They can use the functions
 *   in `steps.sh`.
 * - `restart`: why the cause may be gone after a restart of the set. Otherwise, it must stay.
 * - `log`: a line that the pods have logged.
 */
interface CauseCase {
  readonly namespace: string;
  readonly file: string;
  readonly want: RegExp;
  readonly lines: (key: string) => readonly string[];
}

function causeCases(folder: string): readonly CauseCase[] {
  return globSync('*.yaml', { cwd: join(fixtures, folder) })
    .sort()
    .map((name) => {
      const file = join(fixtures, folder, name);
      const text = readFileSync(file, 'utf8').split('\n');
      const lines = (key: string) =>
        text.filter((line) => line.startsWith(`# ${key}: `)).map((line) => line.slice(key.length + 4));
      return {
        namespace: basename(name, '.yaml'),
        file,
        want: new RegExp(lines('want').join('|'), 'i'),
        lines,
      };
    });
}

async function play(cluster: Cluster, { namespace, file, lines }: CauseCase): Promise<void> {
  await cluster.create('', { apiVersion: 'v1', kind: 'Namespace', metadata: { name: namespace } });
  await cluster.create(namespace, {
    apiVersion: 'rbac.authorization.k8s.io/v1',
    kind: 'RoleBinding',
    metadata: { name: VIEWER },
    roleRef: { kind: 'ClusterRole', name: 'view' },
    subjects: [{ kind: 'User', name: VIEWER }],
  });
  await eventually('the ServiceAccount', () => cluster.get('serviceaccount', 'default', namespace));
  const commands = ['source steps.sh', ...lines('before'), 'k apply -f "$FILE"', ...lines('step')];
  const env = {
    ...process.env,
    NS: namespace,
    FILE: file,
    KUBECTL: cluster.kubectlPath,
    KUBECONFIG: cluster.kubeconfig,
  };
  await promisify(execFile)('bash', ['-c', commands.join('\n')], { cwd: fixtures, env });
  if (lines('log').length === 0) return;
  const log = join(cluster.dir, `${namespace}.log`);
  await writeFile(
    log,
    lines('log')
      .map((line) => `${new Date().toISOString()} stdout F ${line}\n`)
      .join(''),
  );
  for (const { metadata } of await cluster.list<{ metadata: { name: string } }>('pods', namespace))
    await cluster.mapLogs({ namespace, name: metadata.name, file: log });
}

/** Runs `cli status` as a process. */
export function cliStatus(
  kubeconfig: string,
  ...args: readonly string[]
): Promise<{ code: unknown; stdout: string; stderr: string }> {
  return new Promise((resolve) => {
    execFile(
      process.execPath,
      [builtFile('cli.js'), 'status', '--kubeconfig', kubeconfig, ...args],
      (error, stdout, stderr) => resolve({ code: error?.code ?? 0, stdout, stderr }),
    );
  });
}

export async function statuses(
  kubeconfig: string,
  ...args: readonly string[]
): Promise<readonly WorkloadStatus[]> {
  const { stdout, stderr } = await cliStatus(kubeconfig, '--format', 'json', ...args);
  assert.equal(stderr, '');
  return stdout
    .split('\n')
    .filter(Boolean)
    .map((line) => JSON.parse(line) as WorkloadStatus);
}

/** Like {@link statuses}, for several namespaces at once. A process for each would take too long. */
async function statusesIn(
  kubeconfig: string,
  namespaces: readonly string[],
): Promise<readonly WorkloadStatus[]> {
  if (namespaces.length === 0) return [];
  const { target, client } = await connect({ kubeconfig } as Options);
  const log = (level: string, message: string) => assert.notEqual(level, 'error', message);
  const session = new Session({ target, client, clock: client.clock, log });
  const volumes = new VolumeUsage({ session, clock: client.clock, log, changed: () => undefined });
  try {
    session.setNamespaces(namespaces, []);
    session.start();
    const { rows, sources } = await investigateSets(session, volumes, await listedSets(session), log);
    return rows.map((row) => toWorkloadStatus(row, sources));
  } finally {
    volumes.dispose();
    session.dispose();
  }
}

function isExpected({ want, lines }: CauseCase, { cause, severity }: WorkloadStatus): boolean {
  if (!cause) return false;
  const whole = [cause.summary, cause.evidence, cause.remedy].join('\n');
  const [severities = 'warning|error'] = lines('severity');
  const hasAll = (key: string, text: string) =>
    lines(key).every((pattern) => new RegExp(pattern, 'i').test(text));
  return (
    want.test(cause.summary.slice(0, 40)) &&
    hasAll('says', whole) &&
    hasAll('advises', cause.remedy) &&
    new RegExp(severities).test(severity)
  );
}

const headline = ({ severity, cause }: WorkloadStatus): string => `${severity}: ${cause?.summary ?? ''}`;

/** The answers to the administrator, and to a user with the role `view` in the namespace of each case. */
type Answers = Readonly<Record<'admin' | 'viewer', readonly WorkloadStatus[]>>;

function answersAbout({ namespace }: CauseCase, { admin, viewer }: Answers): Answers {
  const isOwn = (status: WorkloadStatus) => status.namespace === namespace && status.name !== 'first';
  return { admin: admin.filter(isOwn), viewer: viewer.filter(isOwn) };
}

/** Returns whether the viewer got the administrator's severity, and the same cause or an admitted gap. */
function agree(one: CauseCase, { admin, viewer }: Answers): boolean {
  const [exception] = one.lines('viewer');
  if (exception) return viewer.some((status) => new RegExp(exception).test(headline(status)));
  const expected = admin.filter((status) => isExpected(one, status));
  return viewer.some(({ severity, cause }) => {
    const admitsGap = /couldn't (?:be )?read/i.test(`${cause?.summary} ${cause?.evidence}`);
    return expected.some(
      (other) => other.severity === severity && (admitsGap || other.cause?.code === cause?.code),
    );
  });
}

/**
 * Plays all cases, and waits up to `timeout` ms until `cli status` has named the cause of each, and the
 * viewer agrees. Returns all answers.
 */
async function playAll(cluster: Cluster, cases: readonly CauseCase[], timeout: number): Promise<AllAnswers> {
  const queue = cases.values();
  await Promise.all(
    Array.from({ length: 6 }, async () => {
      for (const one of queue) await play(cluster, one);
    }),
  );
  const kubeconfig = await cluster.user(VIEWER);
  const seen = { admin: [] as WorkloadStatus[], viewer: [] as WorkloadStatus[] };
  const isOpen = (one: CauseCase) => {
    const own = answersAbout(one, seen);
    return !own.admin.some((status) => isExpected(one, status)) || !agree(one, own);
  };
  for (const end = Date.now() + timeout; Date.now() < end; await sleep(3_000)) {
    const namespaces = cases.filter(isOpen).map(({ namespace }) => namespace);
    const [admin, viewer] = await Promise.all([
      statuses(cluster.kubeconfig),
      statusesIn(kubeconfig, namespaces),
    ]);
    seen.admin.push(...admin);
    seen.viewer.push(...viewer);
    if (!cases.some(isOpen)) break;
  }
  const restarted = await restartAll(cluster, cases, seen.admin);
  for (const { namespace } of cases) await cluster.removeNamespace(namespace);
  return { ...seen, restarted };
}

type AllAnswers = Answers & { readonly restarted: readonly WorkloadStatus[] };

const isProblem = ({ severity }: WorkloadStatus): boolean => severity === 'warning' || severity === 'error';

function staysAfterRestart(one: CauseCase, before: readonly WorkloadStatus[]): boolean {
  const isNamed = (status: WorkloadStatus) => status.namespace === one.namespace && isExpected(one, status);
  return one.lines('restart').length === 0 && before.filter(isNamed).some(isProblem);
}

/** Restarts the broken sets like kubectl, and waits until their causes are named again. */
async function restartAll(
  cluster: Cluster,
  all: readonly CauseCase[],
  before: readonly WorkloadStatus[],
): Promise<readonly WorkloadStatus[]> {
  const cases = all.filter((one) => staysAfterRestart(one, before));
  const annotations = { 'kubectl.kubernetes.io/restartedAt': new Date().toISOString() };
  const sets = cases.flatMap(
    (one) => before.find((status) => status.namespace === one.namespace && isExpected(one, status)) ?? [],
  );
  for (const { kind, name, namespace } of sets)
    await cluster.patch(kind.toLowerCase(), name, namespace, {
      spec: { template: { metadata: { annotations } } },
    });
  for (const { kind, name, namespace } of sets)
    await eventually(`the restart of ${namespace}/${name}`, async () => {
      const set = await cluster.get<V1StatefulSet>(kind.toLowerCase(), name, namespace);
      return set?.status?.observedGeneration === set?.metadata?.generation;
    });
  const seen: WorkloadStatus[] = [];
  const isOpen = (one: CauseCase) =>
    !seen.some((status) => status.namespace === one.namespace && isExpected(one, status));
  // A pod that the kubelet rejects is replaced at once, so its cause shows only briefly. Reading only the
  // open cases gives many more samples.
  for (const end = Date.now() + 120_000; Date.now() < end; await sleep(500)) {
    const namespaces = cases.filter(isOpen).map(({ namespace }) => namespace);
    seen.push(...(await statusesIn(cluster.kubeconfig, namespaces)));
    if (!cases.some(isOpen)) break;
  }
  return seen;
}

/** Defines two tests for each case in a folder of `test/fixtures/causes`, and one about restarts. */
export function testCauses(cluster: Cluster, folder: string, timeout: number): void {
  const cases = causeCases(folder);
  let seen: Promise<AllAnswers> | undefined;
  // The first test that runs also plays all cases, waits for their causes, and restarts their pods.
  const options = { timeout: 4 * timeout };
  for (const one of cases) {
    const answers = async () => answersAbout(one, await (seen ??= playAll(cluster, cases, timeout)));
    test(`names the cause of ${one.namespace}`, options, async (t) => {
      const { admin: own } = await answers();
      const summaries = [...new Set(own.map(headline))].join(' | ');
      t.diagnostic(summaries);
      assert.ok(
        own.some((status) => isExpected(one, status)),
        JSON.stringify(own.at(-1)),
      );
      for (const pattern of one.lines('never')) assert.doesNotMatch(summaries, new RegExp(pattern, 'i'));
      for (const pattern of one.lines('stays'))
        for (const { severity } of own.slice(own.findIndex((status) => isExpected(one, status))))
          assert.match(severity, new RegExp(pattern));
      assertAdvice(one, own);
    });
    test(
      `gives a user with one namespace the same answer about ${one.namespace}, or admits a gap`,
      options,
      async (t) => {
        const own = await answers();
        t.diagnostic([...new Set(own.viewer.map(headline))].join(' | '));
        assert.ok(agree(one, own), JSON.stringify({ admin: own.admin.at(-1), viewer: own.viewer.at(-1) }));
        assertAdvice(one, own.viewer);
      },
    );
  }
  test('still names each cause after a restart', options, async (t) => {
    const { admin, restarted } = await (seen ??= playAll(cluster, cases, timeout));
    const staying = cases.filter((one) => staysAfterRestart(one, admin));
    t.diagnostic(`${staying.length} of ${cases.length} cases`);
    assert.notEqual(staying.length, 0);
    const hidden = staying.flatMap((one) => {
      const { admin: own } = answersAbout(one, { admin: restarted, viewer: [] });
      return own.some((status) => isExpected(one, status))
        ? []
        : `${one.namespace}: ${own.map(headline).at(-1)}`;
    });
    assert.deepEqual(hidden, []);
  });
}

function assertAdvice({ lines }: CauseCase, answers: readonly WorkloadStatus[]): void {
  const causes = answers.flatMap(({ cause, otherCauses = [] }) => (cause ? [cause, ...otherCauses] : []));
  for (const pattern of [READ_THE_LOG, ...lines('never advises')])
    for (const { remedy } of causes) assert.doesNotMatch(remedy, new RegExp(pattern, 'i'));
}
