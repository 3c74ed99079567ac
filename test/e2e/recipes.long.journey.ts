import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { copyFile, mkdtemp, readFile } from 'node:fs/promises';
import { basename, delimiter, dirname, join } from 'node:path';
import { test } from 'node:test';
import { promisify } from 'node:util';
import type { V1Pod, V1Secret, V1StorageClass } from '@kubernetes/client-node';
import { type Cluster, type ClusterOptions, startCluster } from '../../dev/cluster/cluster.ts';
import { condaForge } from '../../dev/cluster/condaForge.ts';
import { nodeObject, realNodeName } from '../../dev/cluster/nodes.ts';
import { addDisk } from '../../dev/cluster/realNode/disks.ts';
import { busybox } from '../../dev/cluster/realNode/images/busybox/image.ts';
import { fakeFluentd } from '../../dev/cluster/realNode/images/fluentd/image.ts';
import { postgres } from '../../dev/cluster/realNode/images/postgres/image.ts';
import { layout } from '../../dev/cluster/realNode/layout.ts';
import { untilPasses } from '../../dev/lib/waiting.ts';
import { fluentd } from '../../src/manifests/scaffold/fluentd.ts';
import { postgresql } from '../../src/manifests/scaffold/postgresql.ts';
import { scaffold } from '../../src/manifests/scaffold/scaffold.ts';
import { recommended } from '../../src/systems/images.ts';
import { skip } from '../cluster/realNodeSupport.ts';
import {
  addRow,
  apply,
  assertRows,
  backUp,
  choose,
  chooseFolder,
  confirm,
  deploy,
  sql,
  START_TIMEOUT_MS,
  type Task,
  untilReady,
} from './databaseTasks.ts';
import { journey } from './journey.ts';

// Follows docs/recipes.md step by step, with the scaffolds of PostgreSQL and Fluentd on the real node.

const run = promisify(execFile);
const { tag } = recommended('postgres');

function recipe(
  namespace: string,
  title: string,
  follow: (task: Task) => Promise<void>,
  options: ClusterOptions = {},
): void {
  if (skip) return void test(title, { skip });
  const ownCluster = () =>
    startCluster({ nodes: 0, realNode: true, images: [postgres, busybox], ...options });
  const manifest = (name: string) => scaffold(postgresql(), { name, namespace }, randomBytes).text;
  const agent = scaffold(fluentd(), { name: 'agent', namespace }, randomBytes).text;
  const files = { 'db.yaml': manifest('db'), 'audit.yaml': manifest('audit'), 'agent.yaml': agent };
  journey(namespace, title, { ownCluster, files, closesWindow: true }, async (context) => {
    await context.window.openView('Kube Sets');
    await context.window.fold('Nodes');
    await follow({ ...context, namespace });
  });
}

async function select({ window }: Task, labels: readonly string[], view: string): Promise<void> {
  await window.idle();
  // A plain click replaces the earlier selection, in which Ctrl+click would deselect a row.
  for (const [i, label] of labels.entries())
    await window.row(label, view).click(i === 0 ? {} : { modifiers: ['Control'] });
}

/** Waits until the pods have these images, and are ready. */
function untilPods({ cluster, namespace }: Task, ...images: readonly string[]): Promise<void> {
  const describe = ({ metadata, spec, status }: V1Pod) =>
    !metadata?.deletionTimestamp && status?.containerStatuses?.[0]?.ready && spec?.containers[0]?.image;
  return untilPasses(
    async () => assert.deepEqual((await cluster.list<V1Pod>('pods', namespace)).map(describe), images),
    START_TIMEOUT_MS,
  );
}

async function edit({ window }: Task, from: string | RegExp, to: string, file = 'db.yaml'): Promise<void> {
  await window.openFile(file);
  const before = await window.editorText();
  const after = before.replace(from, to);
  assert.notEqual(after, before);
  await window.bridge.run(async ({ Range, window: { activeTextEditor } }, text) => {
    const editor = activeTextEditor!;
    await editor.edit((builder) => builder.replace(new Range(0, 0, editor.document.lineCount, 0), text));
    await editor.document.save();
  }, after);
}

async function stop(task: Task): Promise<void> {
  await task.window.menu('db', 'Scale');
  await task.window.type('0');
  await confirm(task, 'Scale');
  await untilPods(task);
}

async function start(task: Task): Promise<void> {
  const { window, t } = task;
  await window.menu('db', 'Scale');
  t.diagnostic(await window.validation('Before: 1'));
  await window.milestone('earlier-count');
  await window.accept();
  await confirm(task, 'Scale');
  await untilReady(task, 'db');
}

/** Deletes a pod, and waits until it is re-created and ready. */
async function replacePod(task: Task, pod: string): Promise<void> {
  const read = () => task.cluster.get<V1Pod>('pod', pod, task.namespace);
  const old = await read();
  await task.window.menu(pod, 'Delete Pod');
  await confirm(task, 'Delete');
  await untilPasses(async () => {
    const now = await read();
    assert.notEqual(now?.metadata?.uid, old?.metadata?.uid);
    assert.ok(now?.status?.containerStatuses?.[0]?.ready);
  }, START_TIMEOUT_MS);
  await task.window.until(pod, /^Ready/);
}

async function showClaim({ window }: Task, claim: string): Promise<void> {
  await window.expand('db');
  await window.expand('Retained volumes');
  await window.row(claim).waitFor();
  await window.idle();
}

/** Takes three actions, too. */
async function restore(task: Task, folder: string): Promise<void> {
  const { window } = task;
  await mkdtemp(join(folder, 'marker'));
  await window.menu('db', 'Restore…');
  await chooseFolder(task, folder, 'marker');
  assert.match(await confirm(task, 'Replace Data'), /is replaced with the backup of db/);
  await window.page
    .getByText(/^Restored db/)
    .first()
    .waitFor({ timeout: START_TIMEOUT_MS });
  await window.milestone('restored');
  await window.command('notifications.clearAll');
  await untilReady(task, 'db');
}

/** Runs kubectl commands in a shell, as a user whose context has the namespace. */
async function shell({ cluster, namespace }: Task, script: string): Promise<string> {
  const KUBECONFIG = join(cluster.dir, 'recipe-kubeconfig');
  await copyFile(cluster.kubeconfig, KUBECONFIG);
  const PATH = `${dirname(cluster.kubectlPath)}${delimiter}${process.env['PATH']}`;
  // Without HOME, kubectl writes its cache into the working directory.
  const env = { KUBECONFIG, PATH, HOME: cluster.dir };
  await run('kubectl', ['config', 'set-context', '--current', '--namespace', namespace], { env });
  return (await run('sh', ['-c', script], { env })).stdout;
}

async function printed(pattern: RegExp, page = 'recipes'): Promise<string> {
  const recipes = await readFile(join(import.meta.dirname, `../../docs/${page}.md`), 'utf8');
  return pattern.exec(recipes)?.[1] ?? assert.fail(`The recipes don't match ${pattern}.`);
}

/** Returns the commands in the code blocks of a recipe, or else its inline code that starts with `prefix`. */
async function commandsOf(title: string, prefix?: string): Promise<readonly string[]> {
  const section = await printed(new RegExp(`## ${title}\n([^]*?)\n## `));
  const pattern = prefix ? new RegExp(`\`(${prefix}[^\`]*)\``, 'g') : /```sh\n([^`]*)```/g;
  return Array.from(section.matchAll(pattern), ([, command = '']) => command);
}

/** Forwards a port to a pod, and returns a function that runs PostgreSQL's clients with that port. */
async function forward(task: Task, pod: string): Promise<(script: string) => Promise<string>> {
  const { window, cluster } = task;
  await window.expand(pod.replace(/-\d+$/, ''));
  await window.menu(pod, 'Port Forward');
  const label = await untilPasses(async () => {
    const labels = await window.labels('Forwards');
    return labels.find((one) => one.endsWith(`→ ${pod}`)) ?? assert.fail(labels.join(', '));
  });
  const programs = join(await condaForge('postgresql', '18', console.error), 'bin');
  return (script) =>
    shell(
      task,
      `cd ${cluster.dir}; PATH=${programs}:$PATH\n${script.replace('-p 5432', `-p ${parseInt(label)}`)}`,
    );
}

/** Gives an image of the real node another name, because there is no registry. */
async function addTag(cluster: Cluster, ...images: readonly [string, string]): Promise<void> {
  const { stdout } = await run('pgrep', ['-of', `^${join(layout(cluster.dir).folder, 'kubelet-binary')}`]);
  const names = images.map((image) => (image.includes('/') ? image : `docker.io/library/${image}`));
  const ctr = ['ctr', '--namespace', 'k8s.io', 'images', 'tag', ...names];
  await run('nsenter', ['--mount', '--target', stdout.trim(), ...ctr]);
}

recipe('recipe-weekend', 'stops two databases for the weekend, and patches their node', async (task) => {
  const { window, t } = task;
  const sets = ['audit', 'db'];
  const assertAllBack = async () => {
    for (const set of sets) {
      await untilReady(task, set);
      await assertRows(task, `${set}-0`, 'book');
    }
  };
  for (const set of sets) await deploy(task, set);

  await select(task, sets, 'Sets');
  await window.menu('db', 'Scale');
  t.diagnostic(await window.validation('Number of pods for each'));
  await window.type('0');
  await confirm(task, 'Scale');
  await untilPods(task);
  await select(task, sets, 'Sets');
  await window.menu('db', 'Scale');
  await choose(task, 'Earlier Counts');
  await confirm(task, 'Scale');
  await assertAllBack();

  await window.unfold('Nodes');
  await window.menu(realNodeName, 'Drain', 'Nodes');
  assert.match(await confirm(task, 'Drain'), /(?:will wait|Waiting) for the node/);
  t.diagnostic(await window.toast(`Node ${realNodeName} is drained`));
  await window.until(realNodeName, /cordoned|drained/i, 60_000, 'Nodes');
  await window.milestone('drained');
  await window.menu(realNodeName, 'Uncordon', 'Nodes');
  await confirm(task, 'Uncordon');
  await assertAllBack();
});

recipe('recipe-backup', 'takes a backup, and restores it, also with kubectl and tar', async (task) => {
  const { cluster, namespace } = task;
  await addDisk(cluster, namespace, 'data-db-0');
  await deploy(task);
  const folder = await backUp(task);
  await untilReady(task, 'db');
  await addRow(task, 'db-0', 'pen');
  await restore(task, folder);
  await assertRows(task, 'db-0', 'book');

  await addRow(task, 'db-0', 'pen');
  await stop(task);
  await shell(task, `cd ${folder}\n${await printed(/```sh\n([^`]*)```/, 'backups')}`);
  await start(task);
  await assertRows(task, 'db-0', 'book');
});

recipe('recipe-class', 'changes the storage class, and then the name', async (task) => {
  const { window, cluster, namespace, t } = task;
  const standard = await cluster.get<V1StorageClass>('storageclass', 'standard');
  await cluster.create('', { ...standard, metadata: { name: 'fast' } });
  await deploy(task);
  await stop(task);
  const folder = await backUp(task);
  await showClaim(task, 'data-db-0');
  await window.menu('data-db-0', 'Delete Volume Claim');
  await confirm(task, 'Delete with Data');
  await window.row('data-db-0').waitFor({ state: 'hidden' });
  await edit(task, /# Uses the default StorageClass.*/, 'storageClassName: fast');
  await apply(task, 'db.yaml', 'Apply and Re-create');
  await untilReady(task, 'db');
  await restore(task, folder);
  await assertRows(task, 'db-0', 'book');
  const path = '--output=jsonpath={.spec.storageClassName}';
  assert.equal(await cluster.must(['get', '-n', namespace, 'pvc/data-db-0', path]), 'fast');

  await window.menu('db', 'Delete Workload');
  await choose(task, 'Delete, Keep Claims');
  await confirm(task, 'Delete, Keep Claims');
  await untilPods(task);
  await edit(task, /(?<=kind: StatefulSet\nmetadata:\n {2}name: )db/, 'orders');
  // Without the next step, the StatefulSet would start empty.
  assert.match(await apply(task, 'db.yaml', 'Cancel'), /data-db-0/);
  t.diagnostic(await shell(task, await printed(/## Change the name[^]*?```sh\n([^`]*)```/)));
  await apply(task);
  await untilReady(task, 'orders');
  await assertRows(task, 'orders-0', 'book');
});

recipe('recipe-canary', 'upgrades with a canary, and rolls back a failed one', async (task) => {
  const { window, cluster } = task;
  const old = `postgres:${tag}`;
  const next = old.replace(/\d+$/, (patch) => String(Number(patch) + 1));
  const broken = `postgres:${parseInt(tag) + 1}.0`;
  await addTag(cluster, old, next);
  await addTag(cluster, basename(busybox.name), broken);
  // Without an update, only the CodeLens shows the hold.
  const untilHeld = (isHeld: boolean) =>
    untilPasses(async () => assert.equal((await window.lenses()).includes('Continue Rollout'), isHeld));
  const startCanary = async (from: string, to: string): Promise<string> => {
    await window.menu('db', 'Hold Rollout');
    await confirm(task, 'Hold');
    await untilHeld(true);
    await edit(task, `image: ${from}`, `image: ${to}`);
    const text = await apply(task);
    await window.until('db', /on hold/);
    await untilPods(task, from, from);
    await window.menu('db', 'Continue Rollout');
    await choose(task, 'Only db-1');
    await confirm(task, 'Continue');
    return text;
  };
  await edit(task, 'replicas: 1', 'replicas: 2');
  await deploy(task, 'db', 2);
  await backUp(task);
  await untilReady(task, 'db', 2);

  assert.doesNotMatch(await startCanary(old, next), /back up/i);
  await untilPods(task, old, next);
  await assertRows(task, 'db-1', 'book');
  await window.menu('db', 'Continue Rollout');
  await confirm(task, 'Continue');
  await untilPods(task, next, next);
  await untilReady(task, 'db', 2);

  assert.match(await startCanary(next, broken), /Back up the data first/);
  await window.until('db-1', /exit|crash|restart/i, START_TIMEOUT_MS);
  await window.milestone('failed-canary');
  await window.menu('db', 'Roll Back');
  await choose(task, 'Revision 2');
  assert.doesNotMatch(await confirm(task, 'Roll Back'), /downgrade/i);
  await untilPods(task, next, next);
  await window.menu('db', 'Continue Rollout');
  await confirm(task, 'Continue');
  await untilHeld(false);
  for (const pod of ['db-0', 'db-1']) await assertRows(task, pod, 'book');
});

recipe('recipe-password', 'changes a password, first in the Secret', async (task) => {
  const { window, cluster, namespace, t } = task;
  const [patch = ''] = await commandsOf('Change a password');
  const [change = '', check = ''] = await commandsOf('Change a password', 'psql');
  const stored = async () =>
    atob((await cluster.get<V1Secret>('secret', 'db-credentials', namespace))?.data?.['password'] ?? '');
  // The terminal wraps long lines.
  const untilShown = (text: RegExp) =>
    untilPasses(async () => assert.match((await window.terminalText()).replaceAll('\n', '').trimEnd(), text));
  const logIn = async (password: string, answer: RegExp) => {
    await window.terminal(`clear; ${check}`);
    await untilShown(/Password for user app:$/);
    await window.terminal(password);
    await untilShown(answer);
    await untilShown(/\$$/);
  };
  const [accepted, rejected] = [/\(1 row\)/, /password authentication failed/];
  await deploy(task);
  const old = await stored();
  await shell(task, patch);
  const next = await stored();
  assert.match(next, /^[\da-f]{32}$/);
  assert.notEqual(next, old);

  // The user stops halfway, and the pod is re-created meanwhile.
  await window.expand('db');
  await replacePod(task, 'db-0');
  await window.menu('db', 'Copy Password');
  t.diagnostic(await window.toast(/password/i));
  assert.equal(await window.bridge.run(({ env }) => env.clipboard.readText()), next);
  await window.menu('db-0', 'Open Shell');
  await untilShown(/\$$/);
  await logIn(next, rejected);

  await window.terminal(`clear; ${change}`);
  await untilShown(/Enter new password for user "app":$/);
  await window.terminal(next);
  await untilShown(/Enter it again:$/);
  await window.terminal(next);
  await untilShown(/\$$/);
  assert.ok(!(await window.terminalText()).includes(next));
  await logIn(old, rejected);
  await logIn(next, accepted);
  await assertRows(task, 'db-0', 'book');

  const client = await forward(task, 'db-0');
  assert.equal(await client('PGPASSWORD=wrong psql -h localhost -p 5432 -U app -Atc "SELECT 1"'), '1\n');
});

recipe('recipe-dump', 'dumps a running database, and loads the dump into another', async (task) => {
  const [dump = '', load = ''] = await commandsOf('Dump a running database');
  await deploy(task);
  await apply(task, 'audit.yaml');
  const source = await forward(task, 'db-0');
  await source(dump);
  await addRow(task, 'db-0', 'pen');

  await task.window.command('kubesets.stopAllForwards');
  await untilReady(task, 'audit');
  const target = await forward(task, 'audit-0');
  await target(load);
  await assertRows(task, 'audit-0', 'book');
  await addRow(task, 'audit-0', 'ink');
  await target(load);
  await assertRows(task, 'audit-0', 'book');
  await assertRows(task, 'db-0', 'book', 'pen');
});

recipe('recipe-memory', 'gives a pod more memory without a restart', async (task) => {
  const { window, cluster, namespace, t } = task;
  const title = 'Give a pod more memory without a restart';
  const [resize = '', check = ''] = await commandsOf(title);
  const [onDelete = ''] = await commandsOf(title, 'updateStrategy');
  const startTime = () => sql(task, 'db-0', 'SELECT pg_postmaster_start_time()');
  const assertMemory = async (gibibytes: number) => {
    const memory = `${gibibytes}Gi`;
    assert.partialDeepStrictEqual(JSON.parse(await shell(task, check)), {
      requests: { memory },
      limits: { memory },
    });
    // The file depends on the version of control groups.
    const limit =
      'cd /sys/fs/cgroup; if [ -e memory.max ]; then cat memory.max; else cat memory/memory.limit_in_bytes; fi';
    assert.equal(
      Number(await cluster.must(['exec', '-n', namespace, 'db-0', '--', 'sh', '-c', limit])),
      gibibytes * 2 ** 30,
    );
  };
  await deploy(task);
  await window.expand('db');
  const started = await startTime();
  await shell(task, resize.replaceAll('2Gi', '2Ti'));
  await cluster.must(['wait', '-n', namespace, 'pod/db-0', '--for=condition=PodResizePending']);
  await assertMemory(1);
  t.diagnostic(`Without room: ${await window.description('db-0')}`);
  await shell(task, resize);
  await untilPasses(() => assertMemory(2), START_TIMEOUT_MS);

  await window.menu('db-0', 'Delete Pod');
  assert.match(await confirm(task, 'Cancel'), /resize of db-0 is lost/);
  await edit(task, /memory: 1Gi/g, 'memory: 2Gi');
  assert.match(await apply(task, 'db.yaml', 'Cancel'), /db is down until a new pod is ready/);
  await edit(task, 'replicas: 1', `replicas: 1\n  ${onDelete}`);
  await apply(task);
  await window.until('db', /0\/1 updated \(OnDelete\)/);
  assert.equal(await startTime(), started);
  assert.deepEqual(
    await window.bridge.run(({ languages }) =>
      languages.getDiagnostics().flatMap(([, all]) => all.map(({ message }) => message)),
    ),
    [],
  );

  await replacePod(task, 'db-0');
  await assertMemory(2);
  const restarted = await startTime();
  await edit(task, `\n  ${onDelete}`, '');
  await apply(task);
  await cluster.must([
    'wait',
    '-n',
    namespace,
    'statefulset/db',
    '--for=jsonpath={.spec.updateStrategy.type}=RollingUpdate',
  ]);
  await cluster.must(['rollout', 'status', '-n', namespace, 'statefulset/db']);
  assert.equal(await startTime(), restarted);
  await assertRows(task, 'db-0', 'book');
});

recipe(
  'recipe-agent',
  'tries a node agent on one node, goes back, and finishes with another',
  async (task) => {
    const { window, cluster, namespace, t } = task;
    const file = 'agent.yaml';
    const [onDelete = ''] = await commandsOf('Try a new node agent on one node', 'updateStrategy');
    const old = fakeFluentd.name.replace('docker.io/', '');
    const [broken, next] = [`${old}-broken`, `${old}-next`];
    await addTag(cluster, busybox.name, `docker.io/${broken}`);
    await addTag(cluster, fakeFluentd.name, `docker.io/${next}`);
    const podOn = async (node: string) =>
      (await cluster.list<V1Pod>('pods', namespace)).find(({ spec }) => spec?.nodeName === node);
    const nameOn = async (node: string) => (await podOn(node))?.metadata?.name;
    const untilRuns = (node: string, image: string) =>
      untilPasses(async () => {
        const { metadata, spec, status } = (await podOn(node)) ?? {};
        assert.equal(spec?.containers[0]?.image?.replace('docker.io/', ''), image);
        assert.ok(!metadata?.deletionTimestamp && status?.containerStatuses?.[0]?.ready);
      }, START_TIMEOUT_MS);
    await apply(task, file);
    const [strategy = ''] = /updateStrategy:[^]*?maxUnavailable: .*/.exec(await window.editorText()) ?? [];
    await untilReady(task, 'agent', 2);
    await window.expand('agent');
    const other = await nameOn('worker-1');
    const tryOnRealNode = async (image: string) => {
      await edit(task, old, image, file);
      await edit(task, strategy, onDelete, file);
      await apply(task, file);
      await window.until('agent', /0\/2 updated \(OnDelete\)/);
      await untilRuns(realNodeName, old);
      await window.menu(realNodeName, 'Delete Pod');
      await confirm(task, 'Delete');
    };

    await tryOnRealNode(broken);
    await window.until(realNodeName, /exit|crash|restart/i, START_TIMEOUT_MS);
    t.diagnostic(`${await window.description('agent')} | ${await window.description(realNodeName)}`);
    await edit(task, onDelete, strategy, file);
    await edit(task, broken, old, file);
    await apply(task, file);
    await untilRuns(realNodeName, old);
    await untilReady(task, 'agent', 2);

    await tryOnRealNode(next);
    await untilRuns(realNodeName, next);
    await window.until('agent', /1\/2 updated \(OnDelete\)/);
    assert.equal(await nameOn('worker-1'), other);
    const tried = await nameOn(realNodeName);
    await cluster.create('', nodeObject('worker-2'));
    await untilRuns('worker-2', next);
    await edit(task, onDelete, strategy, file);
    await apply(task, file);
    await untilRuns('worker-1', next);
    await untilReady(task, 'agent', 3);
    assert.equal(await nameOn(realNodeName), tried);
  },
  { nodes: 1, images: [fakeFluentd, busybox] },
);
