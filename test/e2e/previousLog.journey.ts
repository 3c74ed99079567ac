import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { kwokObject, unreadyLabel } from '../../dev/cluster/kwok.ts';
import { untilPasses } from '../../dev/lib/waiting.ts';
import { journey } from './journey.ts';
import { statefulSet } from './sets.ts';

const namespace = 'previous-log';

const crashing = {
  name: 'main',
  image: 'app:1',
  imageID: '',
  ready: false,
  restartCount: 3,
  state: { running: {} },
  lastState: { terminated: { reason: 'Error', exitCode: 1 } },
};

journey(
  namespace,
  'the last lines are in view in the log of the previous container, and after a filter',
  {},
  async ({ window, cluster }) => {
    const logFile = async (name: string, count: number): Promise<string> => {
      const file = join(cluster.dir, `${namespace}-${name}.log`);
      const record = (i: number): string => `${new Date().toISOString()} stdout F ${name} ${i + 1}\n`;
      await writeFile(file, Array.from({ length: count }, (_, i) => record(i)).join(''));
      return file;
    };
    const logs = [
      { logsFile: await logFile('new', 500), previousLogsFile: await logFile('old', 100), follow: true },
    ];
    await cluster.apply(kwokObject('Logs', { namespace, name: 'cart-0' }, { logs }));
    await cluster.create(namespace, statefulSet('cart', 1));
    await window.openView('Kube Sets');
    await window.row(namespace).waitFor();
    await window.expand('cart');
    await window.until('cart-0', /^Ready/);
    await cluster.must(['-n', namespace, 'label', 'pod/cart-0', `${unreadyLabel}=true`]);
    await cluster.must(['-n', namespace, 'wait', 'pod/cart-0', '--for=condition=Ready=false']);
    await cluster.patch('pod', 'cart-0/status', namespace, { status: { containerStatuses: [crashing] } });

    const shown = window.page.locator('.editor-group-container.active .view-lines');
    const inView = (...lines: readonly string[]): Promise<void> =>
      untilPasses(async () => {
        const text = (await shown.innerText()).replaceAll('\u00a0', ' ');
        for (const line of lines) assert.ok(text.split('\n').includes(line), `No "${line}" in: ${text}`);
      });
    await window.menu('cart-0', 'Show Pod Logs');
    await inView('new 490', 'new 500');
    await window.palette('Toggle Log of Previous Container');
    await inView('old 90', 'old 100');
    assert.deepEqual(await window.tabs(), ['cart-0.previous', 'cart-0']);
    await window.milestone('previous');

    await window.palette('Toggle Log of Previous Container');
    await inView('new 490', 'new 500');
    await window.palette('Filter Log');
    await window.type('new 1');
    await inView('new 190', 'new 199');
    await window.palette('Pause Log');
    await inView('new 199', '[Paused. Use Resume Log to show new lines.]');
    await window.milestone('paused');
    await window.noToasts();
  },
);
