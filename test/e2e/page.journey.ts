import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import axe from 'axe-core';
import type { Cluster } from '../../dev/cluster/cluster.ts';
import { kwokObject, unreadyLabel } from '../../dev/cluster/kwok.ts';
import { untilPasses } from '../../dev/lib/waiting.ts';
import { journey } from './journey.ts';
import { daemonSet, statefulSet } from './sets.ts';
import type { JourneyWindow } from './window.ts';

const namespace = 'page';
const HOSTILE = '<img src=x onerror=alert(1)>$(zap)[a](command:kubesets.delete)\u202e';
const SHOWN = '<img src=x onerror=alert(1)>$(zap)[a](command:kubesets.delete)\ufffd';

journey(
  namespace,
  'shows workloads and nodes on one page, and repairs them from there',
  {},
  async ({ window, cluster }) => {
    const page = window.webview;
    const heading = (name: string): Promise<void> => page.getByRole('heading', { name, level: 1 }).waitFor();
    const focus = (): Promise<string | undefined> =>
      page
        .locator('body')
        .evaluate<string | undefined, void>(
          'document.activeElement.ariaLabel ?? document.activeElement.textContent',
        );
    const queue = statefulSet('queue', 1) as { spec: { template: { spec: object } } };
    Object.assign(queue.spec.template.spec, { nodeSelector: { 'kubernetes.io/hostname': 'cordoned-1' } });
    await cluster.create(
      namespace,
      statefulSet('db', 2, { image: `db:${HOSTILE.replaceAll(' ', '/')}` }),
      queue,
      daemonSet('agent'),
    );
    await window.openView('Kube Sets');
    await window.row(namespace).waitFor();
    await window.until('db', /^2\/2/);
    await crash(cluster);

    // A click opens the page, and the tree keeps the focus.
    await window.until('db', /onerror/);
    await window.row('db').locator('.label-name').click();
    await heading('db');
    await page.getByText('1/2 ready').waitFor();
    assert.ok(await window.view('Sets').evaluate('document.activeElement.matches(".pane .monaco-list")'));
    await page.getByRole('button', { name: 'Search for Error' }).waitFor();

    // A pod is selected on the page of its set. Its name, log and events stay text.
    await window.expand('db');
    await window.row('db-1').locator('.label-name').click();
    await page.locator('details mark', { hasText: `FATAL: ${SHOWN}` }).waitFor({ state: 'attached' });
    await page.getByRole('cell', { name: `Event ${SHOWN}` }).waitFor();
    assert.equal(await page.locator('img, a, .codicon-zap').count(), 0);
    assert.ok(await page.locator('html').evaluate('document.documentElement.scrollWidth <= innerWidth'));
    await page.locator('.problem + .findings', { hasText: 'Service db' }).waitFor();
    await window.milestoneInThemes('crash');
    await assertAccessible(window);

    // Everything works by keyboard.
    await window.row('db').locator('.label-name').click();
    await page.locator('.details').waitFor({ state: 'detached' });
    await window.command('workbench.action.focusActiveEditorGroup');
    const { keyboard } = window.page;
    const stops: (string | undefined)[] = [];
    await untilPasses(async () => assert.ok(await page.locator('body').evaluate('document.hasFocus()')));
    for (let i = 0; i < 14; i++) stops.push(await keyboard.press('Tab').then(focus));
    assert.deepEqual(
      stops.map((text) => text?.trim()),
      [
        'Show Pod Logs',
        'Edit Workload',
        'Scale',
        'Restart',
        'Copy as Markdown',
        'More Actions: db',
        'Last log lines of main before it exited',
        'Search for Error',
        'db-0',
        'worker-1',
        'Show Pod Logs: db-0',
        'Open Shell: db-0',
        'Port Forward: db-0',
        'More Actions: db-0',
      ],
    );
    await keyboard.press('ArrowDown');
    await keyboard.press('Enter');
    await page.getByRole('button', { name: 'db-1', expanded: true }).waitFor();

    await page.getByRole('button', { name: 'Copy as Markdown' }).press('Enter');
    await untilPasses(async () =>
      assert.match(
        await window.bridge.run(({ env }) => env.clipboard.readText()),
        /^StatefulSet page\/db: 1\/2 ready[^]*Cause:/m,
      ),
    );

    // A line opens a log. The page continues where it was.
    await page.getByRole('button', { name: 'Show Pod Logs: db-1' }).click();
    await untilPasses(async () => assert.match(await window.editorText(), /FATAL/));
    await window.command('workbench.action.closeActiveEditor');
    await page.getByRole('button', { name: 'db-1', expanded: true }).waitFor();

    // Lines and the header have the menus of the tree, also in half an editor.
    await window.command('workbench.action.editorLayoutTwoColumns');
    await page.getByRole('button', { name: 'Show Pod Logs: db-0' }).waitFor({ state: 'hidden' });
    const first = page.getByRole('button', { name: 'db-0', exact: true });
    await first.click({ button: 'right' });
    await window.menuItem('Delete Pod').waitFor();
    await window.milestone('half-with-menu');
    await window.clickMenuItem('Delete Pod');
    assert.match((await window.dialog('Cancel')).message, /Delete pod db-0 /);
    await assertAccessible(window);
    await window.command('workbench.action.editorLayoutSingle');
    await page.getByRole('button', { name: 'More Actions: db', exact: true }).press('Enter');
    await window.menuItem('Delete Workload').waitFor();
    await window.closeWebviewMenu();
    // VS Code does this only if it polls the webview's focus at the right moment.
    await page.locator('body').evaluate('window.focus()');
    assert.equal(await focus(), 'More Actions: db');
    await keyboard.press('Enter');
    await window.clickMenuItem('Show YAML');
    await untilPasses(async () => assert.match(await window.editorText(), /^kind: StatefulSet/m));
    await window.command('workbench.action.closeActiveEditor');

    // A key applies to the focused pod if it can, and otherwise to the set.
    await first.press('Shift+R');
    assert.match((await window.dialog('Cancel')).message, /Restart db /);
    await page.getByRole('button', { name: 'db-1', exact: true }).press('Shift+L');
    await untilPasses(async () => assert.match((await window.tabs())[0] ?? '', /db-1/));
    await window.command('workbench.action.closeActiveEditor');

    await window.row('agent').locator('.label-name').click();
    await page.getByRole('cell', { name: 'Excluded', exact: true }).nth(1).waitFor();
    await window.milestone('daemonset');
    await assertAccessible(window);

    // The cause leads to its node, and the remedy repairs the set.
    await window.menu('queue', 'Show Details');
    await page.locator('.evidence', { hasText: /nodes are available.*unschedulable/ }).waitFor();
    await page.getByRole('button', { name: 'Show Node cordoned-1' }).click();
    await heading('cordoned-1');
    await page.getByRole('button', { name: 'Uncordon' }).waitFor();
    await window.milestone('node');
    await assertAccessible(window);
    await window.row('queue').locator('.label-name').click();
    await heading('queue');
    await page.getByRole('button', { name: 'Uncordon' }).click();
    assert.match((await window.dialog('Uncordon')).message, /^Uncordon node cordoned-1 in \S+\?$/);
    await page.getByText('1/1 ready').waitFor();
    // A missing Service is a finding, but no problem.
    const findings = page.getByRole('list', { name: 'Findings' });
    await findings.getByText("Service queue doesn't exist, so the pods have no DNS names.").waitFor();
    await window.milestone('finding');
    assert.equal(await page.locator('.problem').count(), 0);
    assert.deepEqual(await window.tabs(), ['queue']);
    await cluster.patch('node', 'cordoned-1', undefined, { spec: { unschedulable: true } });

    await window.palette('Go to Workload');
    await window.choices.filter({ hasText: 'queue' }).waitFor();
    await window.milestone('go-to');
    await window.type('db-1');
    await page.getByRole('button', { name: 'db-1', expanded: true }).waitFor();

    await window.command('kubesets.showMap');
    await page.getByRole('button', { name: 'Show as Table' }).waitFor();
    await page.getByRole('heading', { name: /^Nodes in \S+$/ }).waitFor();
    await assertAccessible(window);
    await window.noToasts();
  },
);

/** Fakes what a kubelet reports about a crash of `db-1`. */
async function crash(cluster: Cluster): Promise<void> {
  const pod = { namespace, name: 'db-1' };
  const file = join(cluster.dir, 'db-1.log');
  const lines = ['x'.repeat(5_000), `\u001b[31mFATAL: ${HOSTILE}`];
  await writeFile(file, lines.map((line) => `${new Date().toISOString()} stdout F ${line}\n`).join(''));
  await cluster.apply(kwokObject('Logs', pod, { logs: [{ logsFile: file, previousLogsFile: file }] }));
  await cluster.must(['-n', namespace, 'label', 'pod/db-1', `${unreadyLabel}=true`]);
  await cluster.must(['-n', namespace, 'wait', 'pod/db-1', '--for=condition=Ready=false']);
  const main = {
    name: 'main',
    image: 'db',
    imageID: '',
    ready: false,
    restartCount: 3,
    state: { waiting: { reason: 'CrashLoopBackOff' } },
    lastState: { terminated: { reason: 'Error', exitCode: 1 } },
  };
  await cluster.patch('pod', 'db-1/status', namespace, { status: { containerStatuses: [main] } });
  const uid = await cluster.must(['-n', namespace, 'get', 'pod/db-1', '-o', 'jsonpath={.metadata.uid}']);
  await cluster.create(namespace, {
    apiVersion: 'v1',
    kind: 'Event',
    metadata: { name: 'hostile' },
    type: 'Warning',
    reason: HOSTILE,
    involvedObject: { kind: 'Pod', ...pod, uid },
    message: `Event ${HOSTILE} ${'y'.repeat(2_000)}`,
  });
}

async function assertAccessible({ webview }: JourneyWindow): Promise<void> {
  const root = webview.locator('html');
  await root.evaluate(`${axe.source}; undefined`);
  const { violations, passes } = await root.evaluate<axe.AxeResults, void>('axe.run(document)');
  assert.ok(passes.some(({ id }) => id === 'color-contrast'));
  assert.deepEqual(
    violations.flatMap(({ id, nodes }) =>
      nodes.map(({ html, failureSummary }) => `${id}: ${html} ${failureSummary}`),
    ),
    [],
  );
}
