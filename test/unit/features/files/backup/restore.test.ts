import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import * as fs from 'node:fs';
import { join } from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import { cancelled } from '../../../../../src/base/errors.ts';
import { type ApiRequest, changes } from '../../../../../src/kube/api/api.ts';
import { dialogText, dialogTitle } from '../../../../../src/plans/dialog/dialogText.ts';
import { findRefusal } from '../../../../../src/plans/planFacts.ts';
import { summarizeMarks } from '../../../../../src/state/objects/restoreMark.ts';
import { readNote } from '../../../../../src/state/objects/stopNote.ts';
import { backingUp, restoring } from '../../../operations/backup/support.ts';
import { apiError, db } from '../../../plans/fakeApi.ts';
import { type FakeContainer, newFolder } from '../fakeContainer.ts';
import { CLAIMS, FakeSet, undoing } from './fakeSet.ts';
import { asRoot, giveToUser, mount, newVolume, USER } from './volumes.ts';

const volumes = (user = 0, bin = '/usr/bin') => CLAIMS.map(() => newVolume(bin, user));

function newSet(password: string, containers = volumes(), bytes = 100, mounted?: object): FakeSet {
  for (const container of containers) {
    container.put(`data/${password}`, randomBytes(bytes));
    giveToUser(container.root);
  }
  return new FakeSet(containers, password, mounted);
}

async function newBackup(bytes?: number, user = 0) {
  const source = newSet('new', volumes(user), bytes);
  return { folder: await source.backUp(), saved: source.data };
}

/** Makes a file that not even root can delete, in a folder that can be renamed. */
function addUndeletable(t: TestContext, container: FakeContainer | undefined): void {
  const folder = join(container?.put('data/frozen/file', '') ?? assert.fail(), '..');
  execFileSync('mount', ['--bind', '-o', 'ro', folder, folder]);
  t.after(() =>
    execFileSync('find', [container?.root ?? '', '-name', 'frozen', '-prune', '-exec', 'umount', '{}', ';']),
  );
}

const writes = (request: ApiRequest, text: string): boolean =>
  changes(request) && JSON.stringify(request.body).includes(text);
const assertRuns = (set: FakeSet, data: FakeSet['data']) =>
  assert.deepEqual([set.data, set.replicas, set.marks], [data, 2, [undefined, undefined]]);
const dialogOf = async ({ api }: FakeSet, operation: Parameters<FakeSet['run']>[0]) => {
  const plan = await api.plan(operation);
  return [dialogTitle('Go on?', plan), ...dialogText(plan)].join(' ');
};

/** Closes the window right before the write that has this text, or before a later one. */
async function interrupt(set: FakeSet, folder: string, text: string, skipped = 0): Promise<void> {
  set.onRequest = (request) => {
    if (!writes(request, text) || skipped-- > 0) return;
    set.isClosed = () => true;
    throw apiError(401);
  };
  await assert.rejects(set.restore(folder), /The restore is unfinished/);
  set.reopen();
}

describe('a restore', asRoot, () => {
  it('swaps all claims, commits, writes the password, deletes the old files, and starts the set', async () => {
    const [{ folder, saved }, set] = [await newBackup(), newSet('old')];
    const events: string[] = [];
    set.onRequest = (request) => {
      const event = /phase=\w+|"password"|"kubesets\/restoring":null|"replicas":2/.exec(
        JSON.stringify(request.body ?? ''),
      )?.[0];
      const files = set.containers.map(
        ({ root }) =>
          fs
            .readdirSync(root, { recursive: true })
            .filter(
              (path) => /(?:new|old)$/.test(String(path)) && fs.statSync(join(root, String(path))).isFile(),
            ).length,
      );
      if (event && changes(request)) events.push(`${event} ${files.join('+')}`);
    };
    assert.equal(await set.restore(folder), undefined);
    assertRuns(set, saved);
    assert.deepEqual(
      [...new Set(events)],
      [
        'phase=staging 1+1',
        'phase=swapping 2+2',
        'phase=committed 2+2',
        '"password" 2+2',
        'phase=finished 1+1',
        '"kubesets/restoring":null 1+1',
        '"replicas":2 1+1',
      ],
    );
  });

  for (const stage of [/^data-db-0.*data-db-1: /, /^Swapping/])
    it(`starts the set with its present data after Cancel at ${stage.source}`, async () => {
      const [{ folder }, set] = [await newBackup(), newSet('old')];
      const present = set.data;
      set.onReport = (message) => void (stage.test(message) && set.cancellation.abort(cancelled()));
      await assert.rejects(set.restore(folder), { code: 'cancelled' });
      assertRuns(set, present);
    });

  it('finishes after Cancel behind the commit', async () => {
    const [{ folder, saved }, set] = [await newBackup(), newSet('old')];
    set.onRequest = (request) => void (writes(request, 'committed') && set.cancellation.abort(cancelled()));
    await set.restore(folder);
    assertRuns(set, saved);
  });

  it('goes back if the commit is rejected, and finishes if only its answer is lost', async () => {
    const { folder, saved } = await newBackup();
    const rejected = newSet('old');
    const present = rejected.data;
    rejected.onRequest = (request) => {
      if (writes(request, 'committed')) throw apiError(403);
    };
    await assert.rejects(
      rejected.restore(folder),
      /Nothing was restored\..* starting again with its present data/,
    );
    assertRuns(rejected, present);

    const lost = newSet('old');
    lost.onRequest = (request) => {
      if (!writes(request, 'committed')) return;
      lost.onRequest = () => undefined;
      void lost.api.request(request);
      throw apiError(503);
    };
    await lost.restore(folder);
    assertRuns(lost, saved);
  });

  it('rejects a commit that arrives while it goes back', async () => {
    const [{ folder }, set] = [await newBackup(), newSet('old')];
    const present = set.data;
    let late: ApiRequest | undefined;
    const answers: Promise<unknown>[] = [];
    set.onRequest = (request) => {
      if (!late && writes(request, 'committed')) {
        late = request;
        throw apiError(503);
      }
      if (late && request.path.endsWith('data-db-1') && writes(request, 'undoing'))
        answers.push(assert.rejects(set.api.request(late), { code: 'conflict' }));
    };
    await assert.rejects(set.restore(folder), /Nothing was restored/);
    assert.equal((await Promise.all(answers)).length, 1);
    assertRuns(set, present);
  });

  it('checks the second claim before it marks or fills the first', async (t) => {
    const { folder } = await newBackup();
    const set = new FakeSet([newVolume('/usr/bin', 0), mount(t, newVolume('/usr/bin', 0), 'ro')], 'old');
    set.onRequest = (request) => assert.ok(!writes(request, 'kubesets/restoring'));
    await assert.rejects(set.restore(folder), /The volume is read-only/);
    assert.equal(set.replicas, 2);
  });

  it("succeeds, and names the old files that it can't delete", async (t) => {
    const [{ folder }, set] = [await newBackup(), newSet('old')];
    addUndeletable(t, set.containers[0]);
    assert.match(
      (await set.restore(folder)) ?? '',
      /^Couldn't delete data-db-0:\/\.kubesets-restore-data-db-0-\w+ \(/,
    );
    const names = set.containers.map(({ root }) => fs.readdirSync(root).length);
    assert.deepEqual([set.replicas, set.marks, names], [2, [undefined, undefined], [2, 1]]);
    assert.ok(fs.existsSync(join(set.containers[0]?.root ?? '', 'data/new')));
  });

  it("leaves the work to the files' owner if root may not chown, and else changes nothing", async () => {
    const bin = newFolder();
    execFileSync('/usr/bin/busybox', ['--install', '-s', bin]);
    fs.rmSync(join(bin, 'sh'));
    const shell =
      '[ "$(id -u)" != 0 ] || exec /usr/bin/setpriv --bounding-set=-chown /usr/bin/busybox sh "$@"';
    fs.writeFileSync(join(bin, 'sh'), `#!/bin/sh\n${shell}\nexec /usr/bin/busybox sh "$@"`, { mode: 0o755 });
    const [{ folder, saved }, set] = [await newBackup(), newSet('old', volumes(0, bin))];
    await set.restore(folder);
    assertRuns(set, saved);

    const source = newSet('other');
    fs.chownSync(source.containers[1]?.put('log', '') ?? '', 33, 33);
    await assert.rejects(set.restore(await source.backUp()), /Root can't create files with their owners/);
    assertRuns(set, saved);
  });

  it('restores an archive that was repacked with a new checksum', async () => {
    const [{ folder, saved }, set] = [await newBackup(), newSet('old')];
    const script = `old=$(sha256sum <$0 | cut -c-64); gzip -dc $0 | gzip -9 >$0.new; mv $0.new $0
      sed -i "s/$old/$(sha256sum <$0 | cut -c-64)/" backup.json`;
    execFileSync('sh', ['-ec', script, 'data-db-1.tar.gz'], { cwd: folder });
    await set.restore(folder);
    assertRuns(set, saved);
  });

  it('forgets which revision has written the data of a stopped set', async () => {
    const [{ folder }, set] = [await newBackup(), newSet('old')];
    await set.api.run(await set.api.plan({ type: 'scale', set: db, replicas: 0 }));
    const note = () => readNote(set.api.get('StatefulSet', 'db') ?? {});
    assert.equal(note()?.['revision'], 'db-a');
    await set.restore(folder);
    assert.deepEqual([set.replicas, note()?.replicas, note()?.['revision']], [0, 2, undefined]);
  });

  it('saves and replaces only the subPath, in a format that earlier releases refuse', async () => {
    const [source, target] = ['new', 'old'].map((name) =>
      newSet(name, volumes(), 100, { subPath: 'data' }),
    ) as [FakeSet, FakeSet];
    source.containers[0]?.put('photos/cat', '');
    const dog = target.containers[0]?.put('photos/dog', '') ?? '';
    const folder = await source.backUp();
    const { format, claims } = JSON.parse(fs.readFileSync(join(folder, 'backup.json'), 'utf8')) as {
      format: number;
      claims: { leftOut: string[] }[];
    };
    assert.deepEqual([format, claims.map(({ leftOut }) => leftOut)], [2, [['photos'], undefined]]);
    await target.restore(folder);
    assert.deepEqual(
      [fs.readdirSync(join(dog, '..')), fs.readdirSync(join(dog, '../../data'))],
      [['dog'], ['new']],
    );
  });
});

describe('claims on one export', asRoot, () => {
  const onOneFolder = (password: string, mounted?: object): FakeSet => {
    const shared = newVolume('/usr/bin', 0);
    return newSet(password, [shared, shared], 100, mounted);
  };

  it('are restored once if they have the same folder, and refused if their archives differ', async () => {
    const [source, set] = [onOneFolder('new'), onOneFolder('old')];
    const [folder, present] = [await source.backUp(), set.data];
    await assert.rejects(set.restore((await newBackup()).folder), /data-db-0 and data-db-1 share a folder/);
    await interrupt(set, folder, 'committed');
    await set.run(undoing);
    assertRuns(set, present);
    await set.restore(folder);
    assertRuns(set, source.data);
  });

  it("keep each other's folders if their common parent is new", async () => {
    const mounted = { subPathExpr: 'pods/$(POD)' };
    const [source, set] = [onOneFolder('new', mounted), onOneFolder('old', mounted)];
    for (const pod of ['db-0', 'db-1']) source.containers[0]?.put(`pods/${pod}/rows`, pod);
    await set.restore(await source.backUp());
    const paths = fs.readdirSync(join(set.containers[0]?.root ?? '', 'pods'), { recursive: true });
    assert.deepEqual(paths.sort(), ['db-0', 'db-0/rows', 'db-1', 'db-1/rows']);
  });
});

describe('after an interruption', asRoot, () => {
  it('going back starts no pod if a hidden folder is gone', async () => {
    const [{ folder }, set] = [await newBackup(), newSet('old')];
    await interrupt(set, folder, 'committed');
    execFileSync('sh', ['-c', 'rm -r .kubesets-restore-*'], { cwd: set.containers[1]?.root });
    await assert.rejects(set.run(undoing), /db wasn't started\. The hidden folder of data-db-1 is gone/);
    assert.deepEqual([set.marks, set.replicas], [[undefined, 'unknown'], 0]);
  });

  it('going back needs no free inode', async (t) => {
    const full = mount(t, newVolume('/usr/bin', 0), 'nr_inodes=30');
    const [{ folder }, set] = [await newBackup(), newSet('old', [newVolume('/usr/bin', 0), full])];
    fs.mkdirSync(join(full.root, 'lost+found'));
    const present = set.data;
    await interrupt(set, folder, 'committed');
    assert.throws(() => Array.from({ length: 30 }, (_, i) => full.put(`lost+found/${i}`, '')), {
      code: 'ENOSPC',
    });
    await set.run(undoing);
    assertRuns(set, present);
  });

  it('going back works without a claim that was deleted since', async () => {
    const [{ folder }, set] = [await newBackup(), newSet('old')];
    const [present] = set.data.trees;
    await interrupt(set, folder, 'committed');
    set.api.remove('Claim', 'data-db-1');
    await set.run(undoing);
    assert.deepEqual([set.data.trees[0], set.replicas], [present, 2]);
  });

  it('it only finishes if some marks are already removed, but copies again into a replaced claim', async () => {
    const [{ folder, saved }, set] = [await newBackup(), newSet('old')];
    await interrupt(set, folder, '"kubesets/restoring":null', 1);
    assert.match(await dialogOf(set, restoring(folder)), /already has the backup's data/);
    await set.restore(folder);
    assertRuns(set, saved);
    await interrupt(set, folder, 'finished');
    set.api.put('Claim', 'data-db-1', { metadata: { annotations: null } });
    assert.match(await dialogOf(set, restoring(folder)), /is replaced with the backup/);
  });

  it('a window that wakes after its commit writes no password if another one has finished', async () => {
    const [{ folder }, set] = [await newBackup(), newSet('old')];
    const { password } = set.data;
    set.onRequest = () => {
      if (summarizeMarks(set.marks)?.data !== 'committed') return;
      for (const claim of CLAIMS) set.api.put('Claim', claim, { metadata: { annotations: null } });
    };
    await assert.rejects(set.restore(folder), /Another restore has begun/);
    assert.equal(set.data.password, password);
  });

  it("the old files of a committed restore don't take the room of another backup", async (t) => {
    const small = mount(t, newVolume('/usr/bin', 0), 'size=800k');
    const set = newSet('old', [newVolume('/usr/bin', 0), small], 300_000);
    const [{ folder }, other] = [await newBackup(300_000), await newBackup(300_000)];
    await interrupt(set, folder, '"password"');
    await set.restore(other.folder);
    assertRuns(set, other.saved);
  });

  it('going back needs no backup', async () => {
    const [{ folder }, set] = [await newBackup(), newSet('old')];
    const present = set.data;
    await interrupt(set, folder, 'committed');
    assert.deepEqual(
      [summarizeMarks(set.marks)?.data, summarizeMarks(set.marks)?.backup?.backup, set.replicas],
      ['mixed', 'backup', 0],
    );
    fs.rmSync(folder, { recursive: true });
    assert.doesNotMatch(await dialogOf(set, undoing), /lost/);
    await set.run(undoing);
    assertRuns(set, present);
  });

  it('another restore goes back first, so that its failure leaves the data from before both', async () => {
    const [{ folder }, other, set] = [await newBackup(), await newBackup(), newSet('old')];
    const present = set.data;
    await interrupt(set, folder, 'committed');
    set.onReport = (message) => void (message.startsWith('Swapping') && set.cancellation.abort(cancelled()));
    await assert.rejects(set.restore(other.folder), { code: 'cancelled' });
    assertRuns(set, present);
  });

  it('one committed mark is enough: it only finishes, without copying', async () => {
    const [{ folder, saved }, set] = [await newBackup(), newSet('old')];
    await interrupt(set, folder, 'committed', 1);
    assert.deepEqual(
      set.marks.map((mark) => typeof mark === 'object' && mark.phase),
      ['committed', 'swapping'],
    );
    assert.equal(findRefusal(await set.api.plan(undoing))?.code, 'no-undo');
    assert.match(await dialogOf(set, restoring(folder)), /already has the backup's data/);
    set.onReport = (message) => assert.doesNotMatch(message, /^data-db|Going back/);
    await set.restore(folder);
    assertRuns(set, saved);
  });

  it("another backup doesn't just finish a committed restore", async () => {
    const [{ folder }, other, set] = [await newBackup(), await newBackup(), newSet('old')];
    await interrupt(set, folder, '"password"');
    await set.restore(other.folder);
    assertRuns(set, other.saved);
  });

  it('the dialogs say that newer writes are lost if the set has run, and going back removes them', async () => {
    const [{ folder }, set] = [await newBackup(), newSet('old')];
    const present = set.data;
    await interrupt(set, folder, 'committed');
    set.api.put('StatefulSet', 'db', { spec: { replicas: 2 } });
    set.containers[0]?.put('newer', '');
    for (const operation of [undoing, restoring(folder)])
      assert.match(await dialogOf(set, operation), /What it has written since will be lost/);
    await set.run(undoing);
    assertRuns(set, present);
  });

  it('a mark of 1.2.0 has nothing to go back to, also after another failure', async () => {
    const [{ folder, saved }, set] = [await newBackup(), newSet('old')];
    for (const claim of CLAIMS)
      set.api.put('Claim', claim, {
        metadata: { annotations: { 'kubesets/restoring': '2027-01-09T08:30:00.000Z' } },
      });
    assert.equal(findRefusal(await set.api.plan(undoing))?.code, 'no-undo');
    set.onReport = (message) => void (message.startsWith('Swapping') && set.cancellation.abort(cancelled()));
    await assert.rejects(set.restore(folder), /The restore is unfinished\. db wasn't started/);
    assert.deepEqual([set.marks, set.replicas], [['unknown', 'unknown'], 0]);
    set.reopen();
    await set.restore(folder);
    assertRuns(set, saved);
  });
});

describe('without room for both copies', asRoot, () => {
  const BYTES = 300_000;
  /** Returns a set whose second volume is full to its last block. */
  function crowdedSet(t: TestContext, user = 0): FakeSet {
    const containers = [newVolume('/usr/bin', user), mount(t, newVolume('/usr/bin', user), 'size=400k')];
    const set = newSet('old', containers, BYTES);
    assert.throws(() => containers[1]?.put('data/rest', randomBytes(BYTES)), { code: 'ENOSPC' });
    giveToUser(containers[1]?.root ?? '');
    return set;
  }

  for (const user of [0, USER])
    it(`starts the set, and deletes first only when asked to, as user ${user}`, async (t) => {
      const [{ folder, saved }, set] = [await newBackup(BYTES, user), crowdedSet(t, user)];
      const present = set.data;
      await assert.rejects(set.restore(folder), {
        reason: 'NoRoomForBoth',
        message: /backup in data-db-1\./,
      });
      assertRuns(set, present);
      assert.match(
        await dialogOf(set, { ...restoring(folder), mayDeleteFirst: true }),
        /^The present data is deleted first/,
      );
      await set.restore(folder, { mayDeleteFirst: true });
      assertRuns(set, saved);
    });

  it('deletes nothing if a claim with room fails', async (t) => {
    const [{ folder }, set] = [await newBackup(BYTES), crowdedSet(t)];
    const present = set.data;
    set.onReport = (message) =>
      void (message.startsWith('data-db-0: ') && set.cancellation.abort(cancelled()));
    await assert.rejects(set.restore(folder, { mayDeleteFirst: true }), { code: 'cancelled' });
    assertRuns(set, present);
  });

  it("deletes nothing if root can't delete everything", async (t) => {
    const [{ folder }, set] = [await newBackup(BYTES), crowdedSet(t)];
    addUndeletable(t, set.containers[1]);
    const present = set.data;
    await assert.rejects(set.restore(folder, { mayDeleteFirst: true }), /can't be deleted: .*Read-only/);
    assertRuns(set, present);
  });

  it("deletes nothing if the backup wouldn't fit anyway", async (t) => {
    const [{ folder }, set] = [await newBackup(2 * BYTES), crowdedSet(t)];
    const present = set.data;
    await assert.rejects(set.restore(folder, { mayDeleteFirst: true }), /data-db-1 don't fit/);
    assertRuns(set, present);
  });

  it('starts no pod after a failure behind the deletion, and asks again the next time', async (t) => {
    const [{ folder, saved }, set] = [await newBackup(BYTES), crowdedSet(t)];
    set.onReport = (message) => void (message.startsWith('Swapping') && set.cancellation.abort(cancelled()));
    await assert.rejects(set.restore(folder, { mayDeleteFirst: true }), /db wasn't started/);
    assert.deepEqual([set.marks, set.replicas], [[undefined, 'unknown'], 0]);
    set.reopen();
    set.containers[1]?.put('half', randomBytes(BYTES));
    await assert.rejects(set.restore(folder), { reason: 'NoRoomForBoth' });
    await set.restore(folder, { mayDeleteFirst: true });
    assertRuns(set, saved);
  });

  it('asks, too, if the volume fills up during the copy', async (t) => {
    const { folder } = await newBackup(BYTES);
    const set = newSet('old', [newVolume('/usr/bin', 0), mount(t, newVolume('/usr/bin', 0), 'size=400k')]);
    set.onRequest = (request) =>
      void (writes(request, 'phase=staging') && set.containers[1]?.put('late', randomBytes(BYTES)));
    await assert.rejects(set.restore(folder), { reason: 'NoRoomForBoth' });
    assert.deepEqual(
      [set.replicas, fs.readdirSync(set.containers[1]?.root ?? '').sort()],
      [2, ['data', 'late']],
    );
  });
});

describe('a backup', asRoot, () => {
  it("says if only root could restore it, and the namespace doesn't allow root", async () => {
    const set = newSet('old', volumes(USER));
    set.onRequest = ({ body }) => {
      if (JSON.stringify(body ?? '').includes('"runAsUser":0')) throw apiError(403);
    };
    const backUp = () => set.run({ ...backingUp, folder: join(newFolder(), 'backup') });
    assert.equal(await backUp(), undefined);
    set.containers[1]?.put('of-root', '');
    assert.match((await backUp()) ?? '', /^data-db-1 has files of other users/);
  });

  it('fails if a link leads to a claim that it leaves out', async () => {
    const set = newSet('old');
    const { spec } = set.api.get('StatefulSet', 'db')?.spec?.template ?? {};
    const [main] = spec?.containers ?? [];
    const containers = [
      { ...main, volumeMounts: [...(main?.volumeMounts ?? []), { name: 'fast', mountPath: '/fast' }] },
    ];
    const named = [{ name: 'fast', persistentVolumeClaim: { claimName: 'wal' } }];
    set.api.put('StatefulSet', 'db', { spec: { template: { spec: { containers, volumes: named } } } });
    fs.symlinkSync('/fast/wal', join(set.containers[1]?.root ?? '', 'log'));
    await assert.rejects(set.backUp(), /No backup was taken\. The link \/data\/log leads to claim wal/);
  });

  it('says after a failure that there is none, and whether the set runs', async () => {
    const set = newSet('old', volumes(USER));
    fs.chmodSync(join(set.containers[1]?.root ?? '', 'data'), 0);
    await assert.rejects(set.backUp(), {
      message: /^No backup was taken\. .*Permission denied\. db is starting again\.$/,
    });
    set.onRequest = (request) => {
      if (writes(request, '"replicas":2')) throw apiError(403);
    };
    await assert.rejects(set.backUp(), {
      message: /^No backup was taken\..* Couldn't start db again/,
      remedy: /Scale it to 2\.$/,
    });
  });
});
