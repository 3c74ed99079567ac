import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import * as fs from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { download } from '../../../../src/features/files/download.worker.ts';
import { previewUpload, upload } from '../../../../src/features/files/upload.worker.ts';
import {
  describeWithEachToolSet,
  FakeContainer,
  HOSTILE,
  ignore,
  isRoot,
  newFolder,
  temp,
} from './fakeContainer.ts';

const asRoot = { skip: !isRoot && 'Needs root' };
const contentsOf = (folder: string, path = '') => ({
  path,
  source: { type: 'contents', localPaths: [folder] } as const,
});

/** Returns the text of each file, and `/` for each folder. */
function treeOf(folder: string) {
  const read = (path: string) => (fs.statSync(path).isDirectory() ? '/' : fs.readFileSync(path, 'latin1'));
  const names = fs.readdirSync(folder, { recursive: true, encoding: 'utf8' });
  return Object.fromEntries(names.map((name) => [name, read(join(folder, name))]));
}

/** Passes each write through `change`. If that returns undefined, the connection is lost. */
function withInput(box: FakeContainer, change: (data: Buffer) => Buffer | undefined) {
  const start = box.start.bind(box);
  box.start = async (command) => {
    const program = await start(command);
    let isLost = false;
    const write = async (data: Uint8Array) => {
      const changed = change(Buffer.from(data));
      isLost ||= !changed;
      return changed ? program.write(changed) : program.disconnect();
    };
    async function* output() {
      for await (const chunk of program.output) if (!isLost) yield chunk;
    }
    return { ...program, write, output: output() };
  };
}

describeWithEachToolSet((bin) => {
  const filled = (files: Record<string, string | Buffer>) => {
    const box = new FakeContainer(bin);
    for (const [path, content] of Object.entries(files)) box.put(path, content);
    return box;
  };

  test('puts back what a download has saved, into an empty and into a filled volume', async () => {
    const names = [...HOSTILE, '.hidden', '..two', 'l'.repeat(200), '[a](command:b)'];
    const original = filled(Object.fromEntries(names.map((name) => [`${name}/${name}/${name}`, name])));
    original.put('large', randomBytes((2 << 20) + 7));
    original.put('empty', '');
    fs.mkdirSync(join(original.root, 'pg_wal/archive_status'), { recursive: true });
    const { localPath } = await download(original, '', { folder: newFolder(), name: 'all' }, ignore);
    const box = new FakeContainer(bin);
    for (const expected of [0, names.length + 2]) {
      const { replaced } = await previewUpload(box, contentsOf(localPath));
      assert.equal(replaced.length, expected);
      await upload(box, { ...contentsOf(localPath), replaced }, ignore);
      assert.deepEqual(treeOf(box.root), treeOf(original.root));
      for (const name of names) box.put(`${name}/${name}/${name}`, 'changed');
    }
  });

  test('says what it replaces, keeps and skips, and does that', async () => {
    const box = filled({ 'db/a': 'old', 'db/newer/wal': 'stays', 'db/sub/b': 'stays', other: 'stays' });
    const local = filled({ 'db/a': 'new', 'db/sub/c': 'new' });
    fs.symlinkSync('a', join(local.root, 'db/link'));
    const folder = { path: '', source: { type: 'entries', localPaths: [join(local.root, 'db')] } } as const;
    const expected = {
      fileCount: 2,
      size: 6,
      replaced: ['db/a'],
      kept: ['db/newer', 'db/sub/b'],
      skipped: ['db/link'],
    };
    assert.deepEqual(await previewUpload(box, folder), expected);
    assert.deepEqual((await previewUpload(box, contentsOf(local.root))).kept, [...expected.kept, 'other']);
    const before = treeOf(box.root);
    await upload(box, { ...folder, replaced: ['db/a'] }, ignore);
    assert.deepEqual(treeOf(box.root), { ...before, 'db/a': 'new', 'db/sub/c': 'new' });
  });

  test("a private file stays private, and an empty lost+found isn't restored", async () => {
    const [box, local] = [filled({}), filled({ key: 'secret', public: '' })];
    fs.chmodSync(join(local.root, 'key'), 0o600);
    fs.chmodSync(join(local.root, 'public'), 0o664);
    fs.mkdirSync(join(local.root, 'lost+found'));
    await upload(box, { ...contentsOf(local.root), replaced: [] }, ignore);
    const modes = fs
      .readdirSync(box.root)
      .map((name) => `${name} ${(fs.statSync(join(box.root, name)).mode & 0o777).toString(8)}`);
    assert.deepEqual(modes, ['key 600', 'public 644']);
  });

  test('a file from a file system without modes becomes private', async (t) => {
    const modeAfterUpload = async (mode: number) => {
      const [box, local] = [filled({}), filled({ cookie: 'secret' })];
      fs.chmodSync(join(local.root, 'cookie'), mode);
      await upload(box, { ...contentsOf(local.root), replaced: [] }, ignore);
      return (fs.statSync(join(box.root, 'cookie')).mode & 0o777).toString(8);
    };
    assert.equal(await modeAfterUpload(0o666), '600');
    // A Windows drive in WSL.
    assert.equal(await modeAfterUpload(0o777), '600');
    assert.equal(await modeAfterUpload(0o755), '755');
    t.mock.property(process, 'platform', 'win32');
    assert.equal(await modeAfterUpload(0o444), '600');
  });

  test('replaces more files and merges more folders than one command line can name', async () => {
    const names = Array.from({ length: 2000 }, (_, i) => `base/${'d'.repeat(90)}${i % 500}/${i}`);
    const withText = (text: string) => filled(Object.fromEntries(names.map((name) => [name, text])));
    const [box, local] = [withText('old'), withText('new')];
    const modes = () =>
      fs
        .readdirSync(box.root, { recursive: true, encoding: 'utf8' })
        .toSorted()
        .map((name) => fs.statSync(join(box.root, name)).mode);
    const before = modes();
    await upload(box, { ...contentsOf(local.root), replaced: names }, ignore);
    await Promise.all(box.ends);
    assert.deepEqual(treeOf(box.root), treeOf(local.root));
    assert.deepEqual(modes(), before);
  });

  test("refuses an upload that doesn't fit, before it sends anything", async () => {
    const [box, local] = [filled({ a: 'old' }), filled({ a: '' })];
    const { bfree, bsize } = fs.statfsSync(box.root);
    // A sparse file takes no space here, but its copy would.
    fs.truncateSync(join(local.root, 'a'), 2 * bfree * bsize);
    const refusal = { message: /^Not enough space: the upload needs .+, but the volume has .+ free/ };
    await assert.rejects(previewUpload(box, contentsOf(local.root)), refusal);
    const request = { ...contentsOf(local.root), replaced: ['a'] };
    await assert.rejects(
      upload(box, request, () => assert.fail('The upload has started')),
      refusal,
    );
    assert.deepEqual(treeOf(box.root), { a: 'old' });
  });

  test('counts whole blocks and inodes, but only if the file system reports them', async () => {
    const local = filled(Object.fromEntries(Array.from({ length: 100 }, (_, i) => [i, 'x'])));
    /** `facts` has the user, the block size, all, free and unreserved blocks, and all and free inodes. */
    const preview = (facts: string) => {
      const box = filled({});
      const start = box.start.bind(box);
      box.start = (command) =>
        start(command.map((part) => part.replace(/stat -L -c %u \/proc\/self &&.*/, `echo ${facts}`)));
      return previewUpload(box, contentsOf(local.root));
    };
    await assert.rejects(
      preview('999 4096 999 200 50 999 999'),
      /needs 408Ki, but the volume has 200Ki free/,
    );
    await assert.rejects(preview('999 4096 999 200 200 999 50'), /Not enough inodes/);
    // Root may use the reserved blocks.
    await preview('0 4096 999 200 50 999 999');
    // NFS reports the size of its requests as the block size.
    await preview('999 1048576 999 2 2 999 999');
    await preview('999 4096 0 0 0 0 0');
  });

  test('refuses first to replace a folder, a link, or a file with a folder', async () => {
    const box = filled({ 'in/folder/a': '', 'in/file': '' });
    fs.symlinkSync(newFolder(), join(box.root, 'in/link'));
    const cases = {
      'in/folder': /in\/folder is a folder/,
      'in/file/a': /in\/file is a file/,
      'in/link/a': /in\/link is a symbolic link/,
    };
    for (const [path, message] of Object.entries(cases))
      await assert.rejects(previewUpload(box, contentsOf(filled({ [path]: 'new' }).root)), message);
    await assert.rejects(previewUpload(box, contentsOf(newFolder())), /has no files to upload/);
  });

  test("replaces no file that the user hasn't confirmed", async () => {
    const request = { ...contentsOf(filled({ a: 'new', b: 'new' }).root), replaced: [] };
    const [early, late] = [filled({ b: 'theirs' }), filled({})];
    late.recheck = async () => void late.put('b', 'theirs');
    for (const box of [early, late]) {
      await assert.rejects(upload(box, request, ignore), /have changed since you confirmed/);
      await Promise.all(box.ends);
      assert.deepEqual(treeOf(box.root), { b: 'theirs' });
    }
  });

  test('an upload that is cut or damaged halfway says so, and changes nothing', async () => {
    const request = {
      ...contentsOf(filled({ a: 'new', 'b/c': Buffer.alloc(3 << 20, 'x'), z: 'new' }).root),
      replaced: ['a', 'z'],
    };
    const faults = [
      [/^Lost connection.* The upload changed no file/, () => undefined],
      [/data was lost.* The upload changed no file/, (data: Buffer) => data.fill('y')],
    ] as const;
    for (const [message, fault] of faults) {
      const box = filled({ a: 'old', z: 'old' });
      withInput(box, (data) => (data.length > 1 && data.every((byte) => byte === 0x78) ? fault(data) : data));
      await assert.rejects(upload(box, request, ignore), { message });
      await Promise.all(box.ends);
      assert.deepEqual(treeOf(box.root), { a: 'old', z: 'old' });
    }
  });

  test('fails if a local file changes its length meanwhile', async () => {
    for (const size of [1, 2 << 20]) {
      const [box, local] = [filled({}), filled({ a: randomBytes(8 << 20), z: randomBytes(size) })];
      const grow = () => fs.appendFileSync(join(local.root, 'z'), 'more');
      await assert.rejects(
        upload(box, { ...contentsOf(local.root), replaced: [] }, grow),
        /changed during the transfer/,
      );
      await Promise.all(box.ends);
      assert.deepEqual(treeOf(box.root), {});
    }
  });

  test(
    "keeps a replaced file's owner and mode, and gives new entries to their folder's owner",
    asRoot,
    async () => {
      const box = filled({ 'db/key': 'old' });
      fs.chownSync(join(box.root, 'db'), 999, 998);
      fs.chownSync(join(box.root, 'db/key'), 70, 71);
      fs.chmodSync(join(box.root, 'db/key'), 0o400);
      const local = filled({ 'db/key': 'new', 'db/new/file': '', top: '' });
      await upload(box, { ...contentsOf(local.root), replaced: ['db/key'] }, ignore);
      const facts = ['db/key', 'db/new', 'db/new/file', 'top'].map((path) =>
        fs.statSync(join(box.root, path)),
      );
      assert.deepEqual(
        facts.map(({ uid, gid }) => `${uid}:${gid}`),
        ['70:71', '999:998', '999:998', '0:0'],
      );
      assert.equal((facts[0]?.mode ?? 0) & 0o777, 0o400);
    },
  );

  test("changes nothing if the container's user can't write a folder or keep an owner", asRoot, async () => {
    for (const [path, message] of [
      ['roots/a', /roots: Permission denied/],
      ['theirs', /can't keep the owner/],
    ] as const) {
      const box = filled({ 'roots/b': 'old', theirs: 'old' });
      for (const folder of [temp, bin, box.root]) if (folder.startsWith(temp)) fs.chmodSync(folder, 0o755);
      fs.chownSync(box.root, 999, 999);
      box.uid = 999;
      // The script ends only with its connection, which a timer closes.
      box.fault = async function* (output) {
        try {
          yield* output;
        } finally {
          setImmediate(() => box.clock.advance(3_000));
        }
      };
      const before = treeOf(box.root);
      await assert.rejects(
        upload(
          box,
          { ...contentsOf(filled({ a: 'new', [path]: 'new' }).root), replaced: ['theirs'] },
          ignore,
        ),
        message,
      );
      await Promise.all(box.ends);
      assert.deepEqual(treeOf(box.root), before);
    }
  });
});
