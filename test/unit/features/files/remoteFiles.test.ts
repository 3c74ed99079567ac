import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import * as fs from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { test } from 'node:test';
import tar from 'tar-stream';
import {
  folderSizes,
  listFolder,
  measure,
  readFile,
  removeEntry,
  streamFile,
  writeFile,
} from '../../../../src/features/files/remoteFiles.worker.ts';
import { runScript } from '../../../../src/features/files/runScript.worker.ts';
import { scripts } from '../../../../src/features/files/scripts.ts';
import { download, extract, localName } from '../../../../src/features/files/download.worker.ts';
import { upload } from '../../../../src/features/files/upload.worker.ts';
import {
  describeWithEachToolSet,
  FakeContainer,
  type Fault,
  HOSTILE,
  ignore,
  isRoot,
  newFolder,
  temp,
} from './fakeContainer.ts';

async function contentOf(content: string) {
  const chunks = [Buffer.from(content)];
  return { ...(await measure(chunks)), chunks };
}

/** Returns a progress listener that acts once the content of a large file is being sent. */
function midway(act: () => void): (done: number) => void {
  return (done) => {
    if (done > 100_000) act();
  };
}

/**
 * Changes the chunk that has byte 100,000, far from the trailer. If `change` returns undefined, the output
 * ends there.
 */
function inContent(change: (chunk: Buffer) => Buffer | undefined): Fault {
  return async function* (output) {
    let remaining = 100_000;
    for await (const chunk of output) {
      const changed = remaining >= 0 && remaining < chunk.length ? change(chunk) : chunk;
      if (!changed) return;
      remaining -= chunk.length;
      yield changed;
    }
  };
}

describeWithEachToolSet((bin) => {
  test('hostile names never reach the parser of a shell', async () => {
    const box = new FakeContainer(bin);
    for (const name of HOSTILE) box.put(`${name}/${name}`, 'old');
    for (const entries of [await listFolder(box, ''), await folderSizes(box, '')])
      assert.deepEqual(entries.map(({ name }) => name).sort(), HOSTILE.toSorted());
    const { localPath } = await download(box, '', { folder: newFolder(), name: 'all' }, ignore);
    for (const name of HOSTILE) {
      const path = `/${name}/${name}`;
      assert.equal(fs.readFileSync(localPath + path, 'utf8'), 'old');
      await writeFile(box, path, await contentOf(name), (await readFile(box, path)).checksum);
      assert.equal(fs.readFileSync(box.root + path, 'utf8'), name);
      assert.deepEqual(fs.readdirSync(join(box.root, name)), [name]);
      await removeEntry(box, `/${name}`);
    }
    assert.deepEqual(fs.readdirSync(box.root), []);
  });

  test('archives everything around a skipped path', async () => {
    const box = new FakeContainer(bin);
    for (const path of ['.a', '..b', 'c/*/skipped', 'c/d', 'e/f']) box.put(path, path);
    const folder = join(newFolder(), 'copy');
    await extract(runScript(box, scripts.archive, '/', { args: ['./c/*'] }), folder);
    assert.deepEqual(fs.readdirSync(folder, { recursive: true, encoding: 'utf8' }).sort(), [
      '..b',
      '.a',
      'c',
      'c/d',
      'e',
      'e/f',
    ]);
  });

  test('follows no link, and opens no pipe', async () => {
    const box = new FakeContainer(bin);
    const outside = new FakeContainer(bin);
    const secret = outside.put('secret', 'secret');
    fs.symlinkSync(outside.root, join(box.root, 'folder'));
    fs.symlinkSync(secret, join(box.root, 'file'));
    fs.linkSync(join(box.root, 'file'), join(box.root, 'hard'));
    execFileSync('mkfifo', [join(box.root, 'pipe')]);
    await assert.rejects(listFolder(box, '/folder'), /symbolic link/);
    await assert.rejects(removeEntry(box, '/folder/secret'), /symbolic link/);
    for (const path of ['/file', '/pipe']) {
      await assert.rejects(readFile(box, path), /isn't a regular file/);
      await assert.rejects(writeFile(box, path, await contentOf('x'), 'any'), /isn't a regular file/);
    }
    for (const path of ['', '/..', '/../x']) await assert.rejects(removeEntry(box, path), /Invalid path/);
    const { localPath, skipped } = await download(box, '', { folder: newFolder(), name: 'all' }, ignore);
    assert.deepEqual(
      [fs.readdirSync(localPath), skipped.toSorted()],
      [[], ['file', 'folder', 'hard', 'pipe']],
    );
    box.prefix = '/folder';
    await assert.rejects(removeEntry(box, '/secret'), /symbolic link/);
    box.prefix = '';
    await removeEntry(box, '/folder');
    assert.equal(fs.readFileSync(secret, 'utf8'), 'secret');
  });

  test('saving keeps owner and mode, and never leaves half a file', async () => {
    const box = new FakeContainer(bin);
    const file = box.put('conf', 'one');
    fs.chmodSync(file, 0o640);
    if (isRoot) fs.chownSync(file, 12, 34);
    const before = fs.statSync(file);
    const { checksum } = await readFile(box, '/conf');
    await writeFile(box, '/conf', await contentOf('two'), checksum);
    const { uid, gid, mode } = fs.statSync(file);
    assert.deepEqual([uid, gid, mode], [before.uid, before.gid, before.mode]);

    const three = await contentOf('three');
    await assert.rejects(writeFile(box, '/conf', three, checksum), /has changed since/);
    await assert.rejects(writeFile(box, '/conf', three, 'none'), /already exists/);
    for (const sent of ['thr', 'thr33'])
      await assert.rejects(
        writeFile(box, '/conf', { ...three, chunks: [Buffer.from(sent)] }, 'any'),
        /discarded/,
      );
    await Promise.all(box.ends);
    assert.deepEqual([fs.readdirSync(box.root), fs.readFileSync(file, 'utf8')], [['conf'], 'two']);
  });

  test('replaces nothing if a pod returns or the user cancels after the last byte', async () => {
    for (const reason of ['in use', 'cancelled']) {
      const box = new FakeContainer(bin);
      box.put('conf', 'old');
      const contents = () =>
        fs.readdirSync(box.root).map((name) => fs.readFileSync(join(box.root, name), 'utf8'));
      box.recheck = () => {
        assert.deepEqual(contents(), ['new', 'old']);
        if (reason === 'in use') return Promise.reject(new Error(reason));
        box.abort.abort(new Error(reason));
        return Promise.resolve();
      };
      await assert.rejects(writeFile(box, '/conf', await contentOf('new'), 'any'), { message: reason });
      await Promise.all(box.ends);
      assert.deepEqual(contents(), ['old']);
    }
  });

  test('a new file belongs to the owner of its folder', { skip: !isRoot && 'Needs root' }, async () => {
    const box = new FakeContainer(bin);
    fs.chownSync(box.root, 12, 34);
    await writeFile(box, '/new', await contentOf('new'), 'none');
    assert.equal(fs.statSync(join(box.root, 'new')).uid, fs.statSync(box.root).uid);
  });

  test('tells a missing file from an unreadable one, and names its owner', async (t) => {
    const box = new FakeContainer(bin);
    fs.chmodSync(box.put('key', 'secret'), 0);
    box.put('closed/file', 'secret');
    fs.chmodSync(join(box.root, 'closed'), 0);
    t.after(() => fs.chmodSync(join(box.root, 'closed'), 0o700));
    for (const folder of [temp, bin, box.root]) if (folder.startsWith(temp)) fs.chmodSync(folder, 0o755);
    if (isRoot) box.uid = 12;
    const denied = new RegExp(`belongs to user ${process.getuid?.()}`);
    await assert.rejects(listFolder(box, '/closed'), denied);
    await assert.rejects(readFile(box, '/key'), denied);
    await assert.rejects(
      download(box, '', { folder: newFolder(), name: 'all' }, ignore),
      /Permission denied/,
    );
    for (const path of ['/none', '/none/file', '/key/file'])
      await assert.rejects(readFile(box, path), { code: 'not-found' });
    box.put('disk/file', 'data');
    fs.mkdirSync(join(box.root, 'disk/lost+found'), 0);
    t.after(() => fs.rmdirSync(join(box.root, 'disk/lost+found')));
    const { skipped } = await download(box, '/disk', { folder: newFolder(), name: 'disk' }, ignore);
    assert.deepEqual(skipped, ['lost+found']);
    fs.chmodSync(join(box.root, 'disk/file'), 0);
    await assert.rejects(
      download(box, '/disk', { folder: newFolder(), name: 'disk' }, ignore),
      /Permission denied/,
    );
  });

  test('a download reports files that grow, change or disappear meanwhile', async () => {
    const changes: Record<string, (file: string) => void> = {
      nothing: ignore,
      grows: (file) => fs.appendFileSync(file, 'more'),
      rewritten: (file) => fs.writeFileSync(file, 'new', { flag: 'r+' }),
      deleted: (file) => fs.rmSync(file),
    };
    for (const [name, change] of Object.entries(changes)) {
      const box = new FakeContainer(bin);
      const files = ['a', 'b'].map((file) => box.put(file, Buffer.alloc(4 << 20)));
      box.put('quiet', 'quiet');
      for (const file of files) fs.utimesSync(file, 1, 1);
      const changeOnce = midway(() => files.splice(0).forEach((file) => change(file)));
      const { localPath, hasChanged, skipped } = await download(
        box,
        '',
        { folder: newFolder(), name },
        changeOnce,
      );
      assert.equal(hasChanged, name !== 'nothing', name);
      assert.deepEqual([...fs.readdirSync(localPath), ...skipped].sort(), ['a', 'b', 'quiet']);
      assert.equal(fs.readFileSync(join(localPath, 'quiet'), 'utf8'), 'quiet');
    }
  });

  test('keeps a complete download whose original has disappeared', async () => {
    const box = new FakeContainer(bin);
    box.put('old/dump', 'data');
    const remove = () => fs.rmSync(join(box.root, 'old'), { recursive: true, force: true });
    const { localPath, hasChanged } = await download(
      box,
      '/old/dump',
      { folder: newFolder(), name: 'dump' },
      remove,
    );
    assert.deepEqual([fs.readFileSync(localPath, 'utf8'), hasChanged], ['data', true]);
  });

  test('a file that shrinks meanwhile fails its download', async () => {
    const box = new FakeContainer(bin);
    const folder = newFolder();
    for (const path of ['', '/log']) {
      const file = box.put('log', Buffer.alloc(8 << 20));
      await assert.rejects(
        download(
          box,
          path,
          { folder, name: 'copy' },
          midway(() => fs.truncateSync(file)),
        ),
        /shrank|short read|discarded/,
      );
    }
    assert.deepEqual(fs.readdirSync(folder), []);
  });

  test('gives up if the last byte never arrives', async () => {
    const box = new FakeContainer(bin);
    box.put('file', 'data');
    box.fault = async function* (output) {
      for await (const chunk of output) {
        yield chunk.subarray(0, -1);
        box.clock.advance(60_000);
      }
    };
    await assert.rejects(text(streamFile(box, '/file')), { code: 'timeout' });
  });

  test('reads all of a file that was replaced after its size was read', async () => {
    const box = new FakeContainer(bin);
    const file = box.put('dump', 'old');
    box.fault = async function* (output) {
      for await (const chunk of output) {
        fs.renameSync(box.put('temp', 'much longer'), file);
        yield chunk;
      }
    };
    assert.equal(Buffer.from((await readFile(box, '/dump')).content).toString(), 'much longer');
  });

  test("keeps names apart that aren't UTF-8", async () => {
    const box = new FakeContainer(bin);
    for (const name of ['ä', 'ö']) fs.mkdirSync(Buffer.from(join(box.root, name), 'latin1'));
    const { localPath } = await download(box, '', { folder: newFolder(), name: 'all' }, ignore);
    assert.deepEqual(fs.readdirSync(localPath), ['%e4', '%f6']);
  });

  test('transfers files of any size, and replaces no local file', async () => {
    const box = new FakeContainer(bin);
    for (const size of [0, 1, 1 << 20, (2 << 20) + 7]) {
      const local = new FakeContainer(bin);
      const content = randomBytes(size);
      const source = { type: 'entries', localPaths: [local.put('a.db', content)] } as const;
      await upload(box, { path: '', source, replaced: ['a.db'] }, ignore);
      await download(box, '/a.db', { folder: local.root, name: 'a.db' }, ignore);
      assert.ok(fs.readFileSync(join(local.root, 'a (2).db')).equals(content));
    }
  });

  test('lost or changed output gives an error and no file', async () => {
    const box = new FakeContainer(bin);
    box.put('folder/file', randomBytes(2 << 20));
    const folder = newFolder();
    const faults = [
      () => undefined,
      (chunk: Buffer) => chunk.subarray(1),
      (chunk: Buffer) => Buffer.alloc(chunk.length),
    ];
    for (const change of faults) {
      box.fault = inContent(change);
      for (const path of ['/folder', '/folder/file'])
        await assert.rejects(
          download(box, path, { folder, name: 'copy' }, ignore),
          /discarded|Lost connection/,
        );
    }
    assert.deepEqual(fs.readdirSync(folder), []);
  });

  test('reads a file however the output is split', async () => {
    const box = new FakeContainer(bin);
    box.put('log', '@'.repeat(5000));
    box.fault = async function* (output) {
      for await (const chunk of output) for (const byte of chunk) yield Buffer.of(byte);
    };
    assert.equal(await text(streamFile(box, '/log')), '@'.repeat(5000));
  });
});

test('a hostile archive writes nothing outside the chosen folder', async () => {
  const outside = newFolder();
  fs.writeFileSync(join(outside, 'secret'), 'secret');
  const archives = [
    [{ name: '../pwned' }],
    [{ name: join(outside, 'pwned') }],
    [{ name: 'link', type: 'symlink', linkname: outside }, { name: 'link/pwned' }],
    [{ name: 'link', type: 'link', linkname: '../secret' }],
  ] as const;
  for (const headers of archives) {
    const archive = tar.pack();
    for (const header of headers) archive.entry({ ...header }, '');
    archive.finalize();
    const folder = join(outside, 'chosen');
    const extracting = extract(archive as AsyncIterable<Buffer>, folder);
    if (JSON.stringify(headers).includes('../')) await assert.rejects(extracting, /Invalid path/);
    else await extracting;
    fs.rmSync(folder, { recursive: true });
    assert.deepEqual(fs.readdirSync(outside), ['secret']);
  }
});

test('escapes the names that are paths or devices on Windows', () => {
  assert.deepEqual(
    ['..\\x', 'C:x', '.. ', 'NUL.txt', 'console.log'].map((name) => localName(name, 'win32')),
    ['..%5cx', 'C%3ax', '..%20', '%4eUL.txt', 'console.log'],
  );
});
