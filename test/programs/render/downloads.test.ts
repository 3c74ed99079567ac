import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import fs, { chmod, readdir, readFile } from 'node:fs/promises';
import { syncBuiltinESMExports } from 'node:module';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { promisify } from 'node:util';
import { Outputs } from '../../../src/features/editor/render/outputs.worker.ts';
import { ChartCache } from '../../../src/render/helm/chartCache.worker.ts';
import type { RemoteChart } from '../../../src/render/protocol.ts';
import { chartRepository } from '../../support/chartRepository.ts';
import { chartFiles, helmFolder } from '../../support/helm.ts';
import { changed, temporaryFolder } from './support.ts';

// Downloads charts with the real Helm from a repository on loopback.

const PASSWORD = 'example-pw-7431';
const newer = changed(chartFiles, 'Chart.yaml', '1.0.0', '1.1.0');

/** Returns a user with an empty home, whose `helm` records the arguments and the output of the real one. */
async function newUser(t: TestContext, folder: string) {
  const helm = join(folder, 'helm');
  const home = await temporaryFolder(t, {
    'values.yaml': 'replicas: 1',
    'bin/helm': `#!/bin/sh
echo "$@" >> "$HOME/record"
"${helm}" "$@" > "$HOME/out$$" 2> "$HOME/err$$"
code=$?
/bin/cat "$HOME/out$$" "$HOME/err$$" >> "$HOME/record"
/bin/cat "$HOME/out$$"
/bin/cat "$HOME/err$$" >&2
exit $code`,
  });
  await chmod(join(home, 'bin/helm'), 0o755);
  const env = { HOME: home, PATH: join(home, 'bin') };
  return {
    home,
    env,
    async addRepository(name: string, url: string, password?: string): Promise<void> {
      const login = password ? ['--username=reader', '--password-stdin'] : [];
      const added = promisify(execFile)(helm, ['repo', 'add', ...login, '--', name, url], { env });
      added.child.stdin?.end(password);
      await added;
    },
    /** Returns the version of the chart, or why there is none. */
    async find(chart: RemoteChart, mayDownload = true): Promise<string | undefined> {
      const found = await new ChartCache(env, { mayDownload }).findOrDownload(chart);
      if (typeof found !== 'string') return found.reason;
      return /^version: (.*)/m.exec(await readFile(join(found, 'Chart.yaml'), 'utf8'))?.[1];
    },
  };
}

const db = (repository: string, version: string): RemoteChart => ({ repository, name: 'db', version });

for (const major of ['3', '4'] as const) {
  const folder = await helmFolder(major);

  test(`uses the login of an added repository, and reveals no password (Helm ${major})`, async (t) => {
    await using repository = await chartRepository(chartFiles);
    const { url } = repository;
    const user = await newUser(t, folder);
    await user.addRepository('public', `${url}-public`);
    repository.requireLogin('reader', PASSWORD);
    assert.match((await user.find(db(url, '1.0.0'))) ?? '', /401/);
    await user.addRepository('private', `${url}/`, PASSWORD);
    assert.equal(await user.find(db(url, '1.0.0')), '1.0.0');

    // Helm's own copy of the index doesn't have this version.
    await repository.publish(chartFiles, newer);
    assert.equal(await user.find(db(`${url}/`, '1.1.0')), '1.1.0');
    assert.equal(await user.find(db('private', '1.1.0')), '1.1.0');
    const index = await readFile(join(user.home, '.cache/helm/repository/private-index.yaml'), 'utf8');
    assert.doesNotMatch(index, /1\.1\.0/);

    assert.match((await user.find(db(`${url}/other`, '1.0.0'))) ?? '', /401/);
    repository.requireLogin('reader', 'changed');
    assert.match((await user.find(db(url, '1.x'))) ?? '', /^the download failed: .*401 Unauthorized$/);

    const record = await readFile(join(user.home, 'record'), 'utf8');
    assert.match(record, /^pull .*private\/db$/m);
    for (const secret of [PASSWORD, btoa(`reader:${PASSWORD}`)]) assert.ok(!record.includes(secret));
  });

  test(`uses a login in the URL of an added repository, and masks it (Helm ${major})`, async (t) => {
    await using repository = await chartRepository(chartFiles);
    repository.requireLogin('reader', PASSWORD);
    const user = await newUser(t, folder);
    await user.addRepository('private', repository.url.replace('//', `//reader:${PASSWORD}@`));
    assert.equal(await user.find(db(repository.url.replace('//', '//reader:old@'), '1.0.0')), '1.0.0');
    repository.requireLogin('reader', 'changed');
    const reason = (await user.find(db(repository.url, '1.x'))) ?? '';
    assert.match(reason, /401/);
    assert.ok(!reason.includes(PASSWORD));
    // A manifest's own login is the second choice.
    assert.equal(await user.find(db(repository.url.replace('//', '//reader:changed@'), '1.x')), '1.0.0');
  });

  test(`an approved download resolves a range again (Helm ${major})`, async (t) => {
    await using repository = await chartRepository(chartFiles);
    const user = await newUser(t, folder);
    await user.addRepository('example', `${repository.url}/added`);
    const charts = [db(repository.url, '1.x'), db(repository.url, ''), db('example', '^1.0.0')];
    for (const chart of charts) assert.equal(await user.find(chart), '1.0.0');
    await repository.publish(chartFiles, newer);
    for (const chart of charts) {
      assert.equal(await user.find(chart, false), '1.0.0');
      assert.equal(await user.find(chart), '1.1.0');
      assert.equal(await user.find(chart, false), '1.1.0');
    }
    assert.equal((await readdir(join(user.home, '.cache/kube-sets/charts'))).length, charts.length);
  });

  test(`the editor offers to update a range, and keeps the chart if that fails (Helm ${major})`, async (t) => {
    const user = await newUser(t, folder);
    const outputs = new Outputs(user.env);
    let charts: readonly RemoteChart[];
    {
      await using repository = await chartRepository(chartFiles);
      await user.addRepository('example', repository.url);
      charts = [db(repository.url, '1.x'), db(repository.url, '1.0.0')];
      assert.deepEqual(await outputs.download(charts, t.signal), []);
    }
    const path = join(user.home, 'values.yaml');
    const request = {
      id: 1,
      type: 'file',
      path,
      values: [],
      workspace: [user.home],
      version: '1.34',
    } as const;
    const offered = [];
    for (const chart of charts)
      offered.push(...(await outputs.render({ ...request, chart }, t.signal)).ranges);
    assert.deepEqual(offered, charts.slice(0, 1));
    assert.deepEqual(await outputs.download(offered, t.signal), ["the chart's repository can't be reached"]);
    for (const chart of charts) assert.equal(await user.find(chart), '1.0.0');
  });
}

test("uses the earlier download of a range if the cache can't be written (fake mkdtemp)", async (t) => {
  await using repository = await chartRepository(chartFiles);
  const user = await newUser(t, await helmFolder());
  assert.equal(await user.find(db(repository.url, '1.x')), '1.0.0');
  // Root can write to any folder.
  const denied = Object.assign(new Error('EROFS'), { syscall: 'mkdtemp' });
  const { mock } = t.mock.method(fs, 'mkdtemp', () => Promise.reject(denied));
  syncBuiltinESMExports();
  t.after(() => (mock.restore(), syncBuiltinESMExports()));
  assert.equal(await user.find(db(repository.url, '1.x')), '1.0.0');
  await assert.rejects(user.find(db(repository.url, '2.x')), /can't be saved: EROFS/);
});
