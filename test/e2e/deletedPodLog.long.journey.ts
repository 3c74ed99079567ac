import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { startCluster } from '../../dev/cluster/cluster.ts';
import { busybox } from '../../dev/cluster/realNode/images/busybox/image.ts';
import { workload } from '../../dev/cluster/workload.ts';
import { untilPasses } from '../../dev/lib/waiting.ts';
import { skip } from '../cluster/realNodeSupport.ts';
import { journey } from './journey.ts';

const namespace = 'deleted-pod-log';
const title = 'a tab still has every line of a deleted pod after each log command';
const ownCluster = () => startCluster({ nodes: 0, realNode: true, images: [busybox] });

/** Writes 100 lines that no other run has. */
const SCRIPT = `
  run=$(cat /proc/sys/kernel/random/uuid)
  trap "echo last words; sleep 1; exit 0" TERM; trap "exit 1" USR1
  seq 1 100 | sed "s/^/$run /"
  sleep 100000 & wait`;
const container = (name: string) => ({ name, image: busybox.name, command: ['sh', '-c', SCRIPT] });
const names = ['main', 'side', 'third'];

if (skip) test(title, { skip });
else
  journey(namespace, title, { ownCluster }, async ({ window, cluster }) => {
    const kubectl = (...args: readonly string[]): Promise<string> => cluster.must(['-n', namespace, ...args]);
    /** Returns kubectl's lines of a container, as a merged log shows them. */
    const linesOf = (name: string): Promise<readonly string[]> =>
      untilPasses(async () => {
        const lines = (await kubectl('logs', 'talk-0', '-c', name)).trimEnd().split('\n');
        assert.equal(lines.length, 100);
        return lines.map((line) => `talk-0/${name} ${line}`);
      }, 60_000);
    const shows = (lines: readonly string[]): Promise<void> =>
      untilPasses(async () => {
        const shown = new Set((await window.editorText()).split('\n'));
        assert.deepEqual(
          lines.filter((line) => !shown.has(line)),
          [],
        );
      }, 60_000);
    const isActive = (name: RegExp): Promise<void> =>
      window.page.locator('.tabs-container .tab.active', { hasText: name }).waitFor();
    const showPodLogs = async (): Promise<void> => {
      await window.menu('talk-0', 'Show Pod Logs');
      await window.choose('All containers');
      await isActive(/^talk-0\.pods\.log/);
    };

    const podSpec = { containers: names.map(container) };
    await cluster.create(namespace, workload('StatefulSet', 'talk', { spec: { replicas: 1 }, podSpec }));
    await window.openView('Kube Sets');
    await window.expand('talk');
    await window.until('talk-0', /^Ready/, 180_000);
    await showPodLogs();
    const deleted = (await Promise.all(names.map(linesOf))).flat();
    await shows(deleted);

    const containers = [...names, 'added'].map(container);
    await cluster.patch('sts', 'talk', namespace, { spec: { template: { spec: { containers } } } });
    deleted.push(...names.map((name) => `talk-0/${name} last words`));
    await shows([...deleted, ...(await linesOf('added')), ...(await linesOf('third'))]);
    const notices = (await window.editorText()).match(/^\[.*\]$/gm) ?? [];
    assert.deepEqual(
      notices.slice(1).filter((notice) => !notice.startsWith('[Waiting for talk-0: ')),
      ['[Pod talk-0 has ended. Waiting for its replacement…]', '[Pod talk-0 was re-created.]'],
    );
    await window.milestone('re-created');

    const crashed = await linesOf('main');
    await kubectl('exec', 'talk-0', '-c', 'main', '--', 'sh', '-c', '(sleep 0.2; kill -USR1 1) >&- 2>&- &');
    await shows(['[talk-0/main was restarted: exit code 1.]']);
    await window.palette('Toggle Log of Previous Container');
    await isActive(/^talk-0\.previous\.pods\.log/);
    await shows(crashed);
    await window.palette('Toggle Log of Previous Container');
    await isActive(/^talk-0\.pods\.log/);
    await shows(deleted);

    for (const [range, name] of [
      ['Last 5 minutes', /^talk-0\.since-/],
      ['Everything', /^talk-0\.everything\./],
    ] as const) {
      await window.palette('Select Log Time Range');
      await window.choose(range);
      await isActive(name);
      await shows(await linesOf('added'));
      await window.palette('Select Log Time Range');
      await window.choose('Latest lines');
      await isActive(/^talk-0\.pods\.log/);
      await shows(deleted);
    }

    await window.palette('Filter Log');
    await window.type('last words');
    await shows(['[Filter: last words]']);
    await window.palette('Filter Log');
    await window.type('');
    await shows(deleted);
    await window.palette('Toggle Log Timestamps');
    await untilPasses(async () => assert.match(await window.editorText(), /^talk-0\/main \S+Z last words$/m));
    for (const command of [
      'Toggle Log Timestamps',
      'Toggle Raw JSON in Log',
      'Toggle Raw JSON in Log',
      'Pause Log',
      'Resume Log',
    ]) {
      await window.palette(command);
      await window.idle();
      await shows(deleted);
    }

    await window.palette('Pause Log');
    await shows([...deleted, '[Paused. Use Resume Log to show new lines.]']);
    await showPodLogs();
    await untilPasses(async () => assert.doesNotMatch(await window.editorText(), /^\[Paused/m));
    await shows(deleted);
    assert.equal((await window.tabs()).length, 4);
    await window.milestone('tabs');

    await window.palette('Save Log');
    await untilPasses(async () => assert.match(await window.input.inputValue(), /talk-0\.pods\.log$/));
    await window.accept();
    await untilPasses(async () =>
      assert.equal(await readFile(join(window.folder, 'talk-0.pods.log'), 'utf8'), await window.editorText()),
    );
    await shows(deleted);
    await window.noToasts();
  });
