import assert from 'node:assert/strict';
import {
  chmod,
  mkdtemp,
  open,
  type FileHandle,
  readdir,
  readFile,
  rm,
  stat,
  writeFile,
} from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { after, test } from 'node:test';
import { UserError } from '../../../../src/base/errors.ts';
import { LogFile, save } from '../../../../src/features/logs/logFile.worker.ts';

const folder = await mkdtemp(join(tmpdir(), 'kubesets-log-'));
after(() => rm(folder, { recursive: true }));

async function read(parts: AsyncIterable<readonly string[] | undefined>): Promise<(readonly string[])[]> {
  const all: (readonly string[])[] = [];
  for await (const part of parts) all.push(part ?? ['overwritten']);
  return all;
}

const lines = (from: number, to: number): readonly string[] =>
  Array.from({ length: to - from }, (_, i) => `line ${from + i} ${'ü'.repeat(20)}`);

test('reads all lines forwards and backwards, from a file that no other program can open', async () => {
  const file = await LogFile.create(join(folder, 'new'));
  assert.deepEqual(await readdir(join(folder, 'new')), []);
  const all = lines(0, 60_000);
  for (let i = 0; i < all.length; i += 1_000) await file.append(all.slice(i, i + 1_000));
  assert.deepEqual((await read(file.forwards())).flat(), all);
  const backwards = await read(file.backwards(0, file.end));
  assert.ok(backwards.length > 1);
  assert.deepEqual(backwards.reverse().flat(), all);
  const { end } = file;
  await file.append(['new', 'newer']);
  assert.deepEqual(await read(file.backwards(end, file.end)), [['new', 'newer']]);
  file.dispose();
});

test('keeps the latest lines within its limit', async () => {
  const file = await LogFile.create(folder, 64_000);
  const all = lines(0, 10_000);
  for (let i = 0; i < all.length; i += 10) await file.append(all.slice(i, i + 10));
  const [overwritten, ...kept] = (await read(file.forwards())).flat();
  assert.equal(overwritten, 'overwritten');
  assert.ok(file.isCut && kept.length > 1_000 && kept.length < 1_500, `${kept.length} lines`);
  assert.deepEqual(kept, all.slice(-kept.length));
  assert.deepEqual((await read(file.backwards(0, file.end))).reverse().flat(), kept);
  file.dispose();
});

test('a log file can still be read to its end after it was closed', async () => {
  const file = await LogFile.create(folder);
  await file.append(lines(0, 60_000));
  const parts = file.forwards();
  const first = await parts.next();
  file.dispose();
  const rest = await read(parts);
  assert.equal((first.value as readonly string[]).length + rest.flat().length, 60_000);
});

async function* failing(): AsyncGenerator<string> {
  yield 'some lines\n';
  await Promise.resolve();
  throw new UserError({ code: 'invalid', message: 'Too slow.', remedy: 'Simplify it.' });
}

/** Permissions don't apply to root. */
function withoutRoot(): Disposable {
  const isRoot = process.geteuid?.() === 0;
  if (isRoot) process.seteuid?.(65_534);
  return { [Symbol.dispose]: () => isRoot && process.seteuid?.(0) };
}

test('creates or replaces a file only if saving succeeds', async () => {
  const path = join(folder, 'saved.log');
  await assert.rejects(save(path, failing()), {
    message: "Can't save the log: Too slow.",
    remedy: 'Simplify it.',
  });
  assert.ok(!(await readdir(folder)).some((name) => /^saved|\.tmp$/.test(name)));
  await writeFile(path, 'earlier');
  await chmod(path, 0o660);
  const { mode } = await stat(path);
  await assert.rejects(save(path, failing()));
  assert.equal(await readFile(path, 'utf8'), 'earlier');
  await save(path, Readable.from(['later']));
  assert.equal(await readFile(path, 'utf8'), 'later');
  assert.equal((await stat(path)).mode, mode);
});

test('saving needs permission to write the file, but not its folder', async (t) => {
  using _user = withoutRoot();
  const own = await mkdtemp(join(tmpdir(), 'kubesets-save-'));
  t.after(() => chmod(own, 0o700).then(() => rm(own, { recursive: true })));
  const path = join(own, 'saved.log');
  await writeFile(path, 'earlier', { mode: 0o400 });
  await assert.rejects(save(path, Readable.from(['later'])), UserError);
  assert.equal(await readFile(path, 'utf8'), 'earlier');
  await chmod(path, 0o600);
  await chmod(own, 0o500);
  await save(path, Readable.from(['later']));
  assert.equal(await readFile(path, 'utf8'), 'later');
});

test("writes into another user's file instead of replacing it, and keeps its text if saving fails", async (t) => {
  const shared = await mkdtemp(join(folder, 'shared-'));
  const path = join(shared, 'x'.repeat(250));
  await writeFile(path, 'earlier');
  const { ino } = await stat(path);
  // Only root can create a file for another user. For the same reason, saving can't give a new file to its
  // owner.
  await using file = await open(path);
  t.mock.method(Object.getPrototypeOf(file) as FileHandle, 'chown', () =>
    Promise.reject(Object.assign(new Error('Not permitted'), { code: 'EPERM' })),
  );
  await assert.rejects(save(path, failing()));
  assert.equal(await readFile(path, 'utf8'), 'earlier');
  await save(path, Readable.from(['later']));
  assert.deepEqual([(await stat(path)).ino, await readFile(path, 'utf8')], [ino, 'later']);
  assert.equal((await readdir(shared)).length, 1);
});
