import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { mkdir, mkdtemp } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { startCluster } from '../../dev/cluster/cluster.ts';
import { addDisk } from '../../dev/cluster/realNode/disks.ts';
import { busybox } from '../../dev/cluster/realNode/images/busybox/image.ts';
import { postgres } from '../../dev/cluster/realNode/images/postgres/image.ts';
import { postgresql } from '../../src/manifests/scaffold/postgresql.ts';
import { scaffold } from '../../src/manifests/scaffold/scaffold.ts';
import { skip } from '../cluster/realNodeSupport.ts';
import {
  addRow,
  assertRows,
  backUp,
  choose,
  chooseFolder,
  confirm,
  deploy,
  START_TIMEOUT_MS,
  type Task,
  untilReady,
} from './databaseTasks.ts';
import { journey } from './journey.ts';
import { createSmallVolume } from './smallVolume.ts';
import { stallingImage } from './stallingImage/image.ts';

// Interrupts Back Up and Restore, with the scaffold of PostgreSQL on the real node.

function backupJourney(namespace: string, title: string, walk: (task: Task) => Promise<void>): void {
  if (skip) return void test(title, { skip });
  const ownCluster = () =>
    startCluster({ nodes: 0, realNode: true, images: [postgres, busybox, stallingImage] });
  const files = { 'db.yaml': scaffold(postgresql(), { name: 'db', namespace }, randomBytes).text };
  journey(namespace, title, { ownCluster, files, closesWindow: true }, async (context) => {
    await context.window.openView('Kube Sets');
    await context.window.fold('Nodes');
    await walk({ ...context, namespace });
  });
}

async function useImage({ window }: Task, image: string): Promise<void> {
  await window.bridge.run(async ({ workspace }, name) => {
    await workspace.getConfiguration().update('kubesets.debugImage', name, true);
  }, image);
  await window.idle();
}

/** Runs a command up to its dialog, and confirms it. */
async function start(task: Task, command: string, folder: string, button: string): Promise<string> {
  await mkdir(join(folder, 'marker'), { recursive: true });
  await task.window.menu('db', command);
  await chooseFolder(task, folder, 'marker');
  return confirm(task, button);
}

async function untilMessage({ window, t }: Task, text: RegExp, milestone: string): Promise<void> {
  await window.page
    .locator('.notification-toast')
    .getByText(text)
    .first()
    .waitFor({ timeout: START_TIMEOUT_MS });
  t.diagnostic(await window.toast(text));
  await window.milestone(milestone);
}

function untilCopying(task: Task): Promise<void> {
  return untilMessage(task, /data-db-0: \S+ of /, 'copying');
}

/** Reloads the window, and waits until the note of its run is stale. */
async function reload({ window }: Task, running: string, interrupted: string): Promise<void> {
  await window.reload();
  await window.until('db', running);
  await window.milestone('running');
  await window.until('db', interrupted, START_TIMEOUT_MS);
}

async function assertPresentData(task: Task): Promise<void> {
  await untilReady(task, 'db');
  await assertRows(task, 'db-0', 'book', 'pen');
  const find = [
    'find',
    '/var/lib/postgresql',
    '-maxdepth',
    '3',
    '-name',
    '.kubesets-restore-*',
    '-print',
    '-o',
    '-name',
    'lost+found',
    '-prune',
  ];
  assert.equal(await task.cluster.must(['exec', '-n', task.namespace, 'db-0', '--', ...find]), '');
}

backupJourney(
  'backup-undo',
  'keeps the present data after Cancel, and goes back after a reload',
  async (task) => {
    const { window, cluster, namespace } = task;
    await addDisk(cluster, namespace, 'data-db-0');
    await deploy(task);
    const folder = await backUp(task);
    await untilReady(task, 'db');
    await addRow(task, 'db-0', 'pen');
    await useImage(task, stallingImage.name);

    await start(task, 'Restore…', folder, 'Replace Data');
    await untilCopying(task);
    await window.toast('Restoring db', 'Cancel');
    await untilMessage(task, /^Nothing was restored, and db has its present data\.$/, 'kept');
    await assertPresentData(task);
    await window.milestone('cancelled');

    await start(task, 'Restore…', folder, 'Replace Data');
    await untilCopying(task);
    await reload(task, 'Restoring', 'Restore interrupted');
    await window.menu('db', 'Show Details');
    const button = window.webview.getByRole('button', { name: 'Restore…' }).first();
    await button.waitFor();
    await window.milestone('interrupted');
    await button.click();
    await choose(task, 'Go Back');
    assert.match(await confirm(task, 'Go Back'), /Undo the restore of db/);
    await untilMessage(task, /^db has its data from before the restore\.$/, 'undone');
    await assertPresentData(task);
  },
);

backupJourney(
  'backup-room',
  'starts a set after an interrupted backup, and asks again without room',
  async (task) => {
    const { window, cluster, namespace } = task;
    // The database takes about 50 MiB.
    await createSmallVolume(cluster, namespace, 80, '20Gi');
    await deploy(task);
    await useImage(task, stallingImage.name);
    const dialog = await start(task, 'Back Up…', await mkdtemp(join(cluster.dir, 'backup-')), 'Back Up');
    assert.match(dialog, /Keep this window open.* take a dump/);
    await untilCopying(task);
    await reload(task, 'Backing up', 'Backup interrupted');
    await window.milestone('interrupted');
    await window.inline('db', 'Start');
    assert.match(await confirm(task, 'Scale'), /db to 1/);
    await untilReady(task, 'db');

    await useImage(task, busybox.name);
    const folder = await backUp(task);
    await untilReady(task, 'db');
    await addRow(task, 'db-0', 'pen');
    await start(task, 'Restore…', folder, 'Replace Data');
    const question = window.page.locator('.monaco-dialog-box', { hasText: 'No room for both copies' });
    await question.waitFor({ timeout: START_TIMEOUT_MS });
    // The set runs while the user decides.
    await assertPresentData(task);
    await confirm(task, 'Delete Data First');
    await untilMessage(task, /^Restored db/, 'restored');
    await untilReady(task, 'db');
    await assertRows(task, 'db-0', 'book');
  },
);
