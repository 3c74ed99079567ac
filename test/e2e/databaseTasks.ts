import assert from 'node:assert/strict';
import { mkdtemp, readdir } from 'node:fs/promises';
import { basename, join } from 'node:path';
import type { Journey } from './journey.ts';

// The steps that journeys with the scaffold of PostgreSQL share.

export const START_TIMEOUT_MS = 90_000;

/** A journey, and the namespace of its databases. */
export interface Task extends Journey {
  readonly namespace: string;
}

/** Reports the dialog's text and buttons, clicks one, and returns the text. */
export async function confirm({ window, t }: Task, button: string): Promise<string> {
  const box = window.page.locator('.monaco-dialog-box');
  await box.waitFor();
  await window.milestone('dialog');
  const text = (await box.innerText()).replace(/\n+/g, ' | ');
  t.diagnostic(text);
  await window.dialog(button);
  return text;
}

export async function choose({ window, t }: Task, label: string): Promise<void> {
  await window.choices.filter({ hasText: label }).first().waitFor();
  await window.milestone('choices');
  t.diagnostic((await window.choices.allInnerTexts()).join(' | ').replace(/\n+/g, ': '));
  await window.choose(label);
}

/** Selects a local folder, and waits for an entry that shows that the dialog has entered it. */
export async function chooseFolder({ window }: Task, folder: string, entry: string): Promise<void> {
  await window.choices.filter({ hasText: '..' }).first().waitFor();
  await window.input.fill(`${folder}/`);
  await window.choices.filter({ hasText: entry }).waitFor();
  await window.accept();
}

export function sql({ cluster, namespace }: Task, pod: string, statement: string): Promise<string> {
  // Unlike the socket, the pod's address requires the Secret's password.
  const psql = 'PGPASSWORD=$POSTGRES_PASSWORD psql -h "$HOSTNAME" -U app -Atc "$0"';
  return cluster.must(['exec', '-n', namespace, pod, '--', 'sh', '-c', psql, statement]);
}

export async function addRow(task: Task, pod: string, item: string): Promise<void> {
  await sql(
    task,
    pod,
    `CREATE TABLE IF NOT EXISTS orders (item text); INSERT INTO orders VALUES ('${item}')`,
  );
}

export async function assertRows(task: Task, pod: string, ...items: readonly string[]): Promise<void> {
  const rows = await sql(task, pod, 'SELECT item FROM orders');
  task.t.diagnostic(`Rows of ${pod}: ${rows.trim().replaceAll('\n', ', ')}`);
  assert.deepEqual(rows.trim().split('\n'), items);
}

export function untilReady({ window }: Task, set: string, count = 1): Promise<void> {
  return window.until(set, `${count}/${count} ready`, START_TIMEOUT_MS);
}

export async function apply(task: Task, file = 'db.yaml', button = 'Apply'): Promise<string> {
  await task.window.openFile(file);
  await task.window.palette('Apply Manifest');
  return confirm(task, button);
}

export async function deploy(task: Task, set = 'db', count = 1): Promise<void> {
  await apply(task, `${set}.yaml`);
  await untilReady(task, set, count);
  for (let ordinal = 0; ordinal < count; ordinal++) await addRow(task, `${set}-${ordinal}`, 'book');
}

/** Takes three actions: the command, the place and the dialog. Returns the backup's folder. */
export async function backUp(task: Task): Promise<string> {
  const { window, cluster, t } = task;
  const place = await mkdtemp(join(cluster.dir, 'backup-'));
  const marker = basename(await mkdtemp(join(place, 'marker')));
  await window.menu('db', 'Back Up…');
  await chooseFolder(task, place, 'marker');
  assert.match(
    await confirm(task, 'Back Up'),
    /db is (?:stopped|down until the copy is done).* The backup has the password/,
  );
  await window.page
    .getByText(/^Backed up db/)
    .first()
    .waitFor({ timeout: START_TIMEOUT_MS });
  t.diagnostic(await window.toast('Backed up db'));
  await window.milestone('backed-up');
  await window.command('notifications.clearAll');
  return join(place, (await readdir(place)).find((name) => name !== marker) ?? '');
}
