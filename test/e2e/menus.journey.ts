import assert from 'node:assert/strict';
import type { Locator } from 'playwright-core';
import { unreadyLabel } from '../../dev/cluster/kwok.ts';
import { workload } from '../../dev/cluster/workload.ts';
import { untilPasses } from '../../dev/lib/waiting.ts';
import type { Driver } from './driver.ts';
import { journey } from './journey.ts';

const namespace = 'menus';

function statefulSet(name: string, labels: object, more: object = {}): object {
  const containers = ['main', 'agent'].map((container) => ({ name: container, image: `${container}:1` }));
  return workload('StatefulSet', name, {
    namespace,
    spec: { serviceName: name, ...more },
    podLabels: labels,
    podSpec: { terminationGracePeriodSeconds: 0, containers },
  });
}

async function select(...rows: readonly Locator[]): Promise<void> {
  for (const [i, row] of rows.entries()) await row.click(i === 0 ? {} : { modifiers: ['Control'] });
}

const configMap = (name: string): string =>
  `apiVersion: v1\nkind: ConfigMap\nmetadata: {name: ${name}, namespace: ${namespace}}\n`;

/** Its API version has a quick fix. */
const manifest = `apiVersion: apps/v1beta2
kind: StatefulSet
metadata: {name: db, namespace: ${namespace}}
spec:
  selector: {matchLabels: {app: db}}
  template:
    metadata: {labels: {app: db}}
    spec: {containers: [{name: main, image: 'main:1'}]}
`;

/** Returns our titles in the palette, including those that VS Code adds for the views. */
async function paletteTitles(window: Driver): Promise<readonly string[]> {
  const prefix = 'Kube Sets: ';
  await window.idle();
  await window.command('workbench.action.quickOpen', `>${prefix}`);
  const focused = window.choices.and(window.page.locator('.focused')).locator('.label-name').first();
  const titles: string[] = [];
  // The list renders only the items that fit, so this moves through it until it starts again.
  for (let title = await focused.innerText(); !titles.includes(title); title = await focused.innerText()) {
    titles.push(title);
    await window.page.keyboard.press('ArrowDown');
  }
  await window.page.keyboard.press('Escape');
  return titles.filter((title) => title.startsWith(prefix)).map((title) => title.slice(prefix.length));
}

journey(
  namespace,
  'menus fit their rows, work by keyboard, and apply to all selected rows or files',
  {
    files: {
      'one.yaml': configMap('one'),
      'two.yaml': configMap('two'),
      'db.yaml': manifest,
      'list.json': '{}',
    },
  },
  async ({ window, cluster }) => {
    const { page } = window;
    const claim = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Mi' } } };
    const volumeClaimTemplates = [{ metadata: { name: 'data' }, spec: claim }];
    await cluster.apply(
      statefulSet('db', {}, { replicas: 2, podManagementPolicy: 'Parallel', volumeClaimTemplates }),
    );

    const file = (hasText: string) => page.locator('.explorer-folders-view .monaco-list-row', { hasText });
    const configMaps = async () =>
      (await cluster.kubectl(['get', 'configmaps', '-n', namespace, '-o', 'name'])).stdout;
    const planTab = page.locator('.tab.active', { hasText: 'Plan: Apply one and 1 more' });
    const confirmButton = page.locator('.editor-actions').getByRole('button', { name: 'Confirm Plan' });
    const showPlan = async (): Promise<void> => {
      await select(file('one.yaml'), file('two.yaml'));
      await file('two.yaml').click({ button: 'right' });
      await window.clickMenuItem('Apply Manifest');
      await window.dialog('Show Plan');
      await planTab.waitFor();
      await confirmButton.waitFor();
      await untilPasses(async () => assert.match((await window.lenses()).join(), /^\s*Apply,Cancel$/));
    };
    await showPlan();
    assert.equal(await page.locator('.editor-group-container').count(), 2, 'the diff and the plan');
    await window.milestone('plan-and-diff');
    await window.command('workbench.action.closeActiveEditor');
    await planTab.waitFor({ state: 'detached' });

    // A closed plan can't be confirmed anymore.
    await window.command('workbench.action.reopenClosedEditor');
    await window.command('kubesets.confirmPlan');
    await window.idle();
    assert.deepEqual([await confirmButton.count(), await window.lenses()], [0, []]);
    assert.equal(await page.locator('.monaco-dialog-box').count(), 0);
    assert.doesNotMatch(await configMaps(), /one|two/);
    await window.closeEditors();

    await showPlan();
    await page.locator('.codelens-decoration a', { hasText: 'Apply' }).click();
    await planTab.waitFor({ state: 'detached' });
    await untilPasses(async () => assert.match(await configMaps(), /one\n.*two/));
    await window.closeEditors();
    await window.command('notifications.clearAll');

    await window.openView('Kube Sets');
    await window.row(namespace).waitFor();
    await window.until('db', /2\/2 ready/);

    await window.openFile('db.yaml');
    const titles = await paletteTitles(window);
    // VS Code adds a command for each view.
    assert.ok(titles.filter((title) => !title.startsWith('Focus on')).length <= 30, titles.join(', '));
    for (const title of ['Apply Manifest', 'Delete Pod', 'More Actions…', 'Port Forward', 'Show Pod Logs'])
      assert.ok(titles.includes(title), `${title} in ${titles.join(', ')}`);
    assert.doesNotMatch(titles.join(), /Chart|Helm|Values|Repair|Rollout|Fix in Editor|Stop/);
    await window.cursorAt('apps/v1beta2');
    const actions = await window.lightbulb('apps/v1');
    assert.match(actions[0] ?? '', /apps\/v1/);
    assert.deepEqual(actions.slice(actions.indexOf('Port Forward to a Pod of db…')), [
      'Port Forward to a Pod of db…',
      'Delete Pod…',
      'Show Pod Logs…',
    ]);
    await page.keyboard.press('Escape');
    await window.moreActions('db', 'Show YAML');
    await untilPasses(async () => assert.match(await window.editorText(), /creationTimestamp/));
    await window.openFile('list.json');
    assert.ok((await paletteTitles(window)).includes('Apply Manifest'));
    await window.closeEditors();

    await cluster.apply(statefulSet('web', { [unreadyLabel]: 'true' }));
    for (const row of ['db', 'db-0', 'web', 'web-0']) await window.expand(row);
    await window.until('agent', /^Not ready/i);
    // A row's button leaves room for the start of its state.
    assert.match(await window.descriptionInSight('db'), /^2\/2 ready/);
    assert.match(await window.descriptionInSight('web-0'), /^.{18}/);
    await window.milestone('button');
    await window.menu('db-1', 'Copy Name');
    await untilPasses(async () =>
      assert.equal(await window.bridge.run(({ env }) => env.clipboard.readText()), 'db-1'),
    );
    const withProblem = await paletteTitles(window);
    for (const title of ['Fix in Editor', 'Repair Pod', 'Finish Repair'])
      assert.ok(withProblem.includes(title), title);
    // A healthy set may have nine entries, and its pods seven.
    for (const [label, entries] of Object.entries({
      db: 'Show Details, Show Pod Logs, Port Forward, Edit Workload, Scale, Restart, Roll Back, More Actions, Delete Workload',
      'db-0': 'Show Details, Show Pod Logs, Open Shell, Browse Files, Port Forward, More Actions, Delete Pod',
      'data-db-0': 'Show YAML, Browse Files, Measure Volume Usage, Grow Volumes, Replace Volume',
      agent: 'Show Pod Logs, Open Shell, Open Debug Container, Repair Pod',
    })) {
      await window.openMenu(label);
      const shown = page.locator('.monaco-menu [role=menuitem] .action-label');
      await untilPasses(async () => assert.equal((await shown.allInnerTexts()).join(', '), entries));
      await window.milestone(label);
      await page.keyboard.press('Escape');
    }

    // Uses only the keyboard: opens the view, moves to a row, and runs the first item of its menu.
    await window.command('workbench.action.toggleSidebarVisibility');
    await window.palette('Kube Sets: Focus on Sets View');
    await window.view('Sets').locator('.monaco-list:focus').waitFor();
    await window.row('data-db-0').waitFor();
    const focused = window.view('Sets').locator('.monaco-list-row.focused .label-name');
    await page.keyboard.press('Home');
    for (let presses = 0; presses < 20 && (await focused.innerText()) !== 'data-db-0'; presses++)
      await page.keyboard.press('ArrowDown');
    // An update of the view would close the menu as it opens (see `openMenu`).
    await window.idle();
    await page.keyboard.press('Shift+F10');
    await window.menuItem('Show YAML').waitFor();
    await page.keyboard.press('Home');
    await page.locator('.monaco-menu .action-item.focused', { hasText: 'Show YAML' }).waitFor();
    await page.keyboard.press('Enter');
    await untilPasses(async () => assert.match(await window.editorText(), /^kind: PersistentVolumeClaim$/m));

    // A command applies to the selection only if its row is part of it.
    await select(window.row('db-0'), window.row('db-1'));
    await window.menu('db-1', 'Delete Pod');
    await window.confirmSelection();
    await window.page.locator('.monaco-dialog-box').waitFor();
    await window.milestone('delete-pods');
    assert.match((await window.dialog('Cancel')).message, /Delete 2 pods in /);
    await window.menu('web-0', 'Delete Pod');
    assert.match((await window.dialog('Cancel')).message, /Delete pod web-0 in /);

    const containerStatuses = [
      { name: 'main', ready: true, started: true, state: { running: {} } },
      { name: 'agent', ready: false, restartCount: 4, state: { waiting: { reason: 'CrashLoopBackOff' } } },
    ];
    const patch = JSON.stringify({ status: { containerStatuses } });
    await cluster.must([
      'patch',
      'pod',
      'web-0',
      '-n',
      namespace,
      '--subresource=status',
      '--type=merge',
      '-p',
      patch,
    ]);
    await window.until('agent', /4 restarts/);
    await window.palette('Repair Pod');
    await window.choose('web');
    await window.choose('web-0');
    await untilPasses(async () =>
      assert.match(await window.choices.first().innerText(), /^agent\s*CrashLoopBackOff/),
    );
    await window.milestone('containers');
    await page.keyboard.press('Escape');
    await window.noToasts();
  },
);
