import assert from 'node:assert/strict';
import { readFile, writeFile } from 'node:fs/promises';
import { untilPasses } from '../../dev/lib/waiting.ts';
import { plugin } from '../unit/kube/auth/plugins.ts';
import { journey } from './journey.ts';
import { statefulSet } from './sets.ts';

// test/cluster/state/connectionProblems.test.ts has the text of each problem. This journey shows each way to
// present one.
const namespace = 'welcome';

journey(
  namespace,
  'leads from a missing kubeconfig through a sign-in to the workloads of a namespace',
  { noKubeconfig: true },
  async ({ window, cluster, kubeconfig }) => {
    const good = JSON.parse(await readFile(cluster.kubeconfig, 'utf8')) as object;
    const write = (fields: object): Promise<void> =>
      writeFile(kubeconfig, JSON.stringify({ ...good, ...fields }));
    const writePlugin = async (script: string): Promise<void> => {
      const { apiVersion, command } = await plugin(script);
      await write({
        users: [{ name: 'admin', user: { exec: { apiVersion, command, interactiveMode: 'Never' } } }],
      });
    };
    const sets = window.view('Sets');
    const refresh = async (): Promise<void> => {
      await sets.locator('.pane-header').hover();
      await sets.locator('.pane-header [aria-label^=Refresh]').click();
    };
    const welcomes = (text: RegExp): Promise<void> =>
      untilPasses(async () => assert.match(await window.welcome(), text));
    const says = (text: RegExp): Promise<void> =>
      untilPasses(async () => assert.match(await window.message(), text));
    await cluster.create(namespace, statefulSet('web', 1));
    await cluster.create('default', statefulSet('other', 0));

    await window.openView('Kube Sets');
    await welcomes(/No clusters found.*Try Again.*Scaffold StatefulSet/s);
    await window.milestone('no-kubeconfig');
    await window.command('workbench.action.quickOpen', '>Kube Sets: Sca');
    await window.choices.filter({ hasText: 'Scaffold StatefulSet' }).waitFor();
    assert.equal(await window.choices.filter({ hasText: 'Kube Sets: Scale' }).count(), 0);
    await window.command('workbench.action.closeQuickOpen');
    await write({ 'current-context': '' });
    await refresh();
    await welcomes(/has no current context.*Select Context/s);

    // Below a message, rows take the place of buttons.
    await writePlugin('echo "Session expired: run login-tool" >&2; exit 3');
    await refresh();
    await says(/exit code 3\.\s*Session expired: run login-tool/);
    await sets.getByRole('button', { name: 'Sign In' }).waitFor();
    await window.milestone('failing-plugin');

    // A plugin prints a device code, like kubelogin for AKS.
    const prompt = 'To sign in, open the page https://login.example/device and enter the code AB12CD34E.';
    await writePlugin(`echo '${prompt}' >&2; exec sleep 600`);
    await refresh();
    await untilPasses(async () => assert.equal(await window.message(), `Signing in to kube-sets: ${prompt}`));
    // Unlike a toast, an entry in this list doesn't disappear by itself.
    await window.command('notifications.showList');
    const notification = window.page.locator('.notifications-center .notification-list-item', {
      hasText: prompt,
    });
    await notification.getByRole('button', { name: 'Copy Code and Open Page' }).waitFor();
    await window.milestone('device-code');
    await notification.getByRole('button', { name: 'Copy Message' }).click();
    await untilPasses(async () =>
      assert.equal(await window.bridge.run(({ env }) => env.clipboard.readText()), prompt),
    );
    // On a busy machine, the failing plugin above can run long enough for a notification, too.
    await window.command('notifications.clearAll');

    await write({});
    await refresh();
    await window.until('web', /1\/1 ready/);
    await says(/^$/);
    assert.equal(await window.headline(), 'kube-sets');

    // The status bar offers a changed kubeconfig.
    const item = window.page.locator('.statusbar-item[id$="kubesets.context"]');
    await cluster.must(['config', '--kubeconfig', kubeconfig, 'rename-context', 'kube-sets', 'production']);
    await item.filter({ hasText: /kube-sets.*\(kubeconfig changed\)/ }).click();
    await item.filter({ hasText: 'production' }).waitFor();

    const checked = window.choices.locator('.monaco-checkbox.checked, input:checked');
    const selectNamespace = async (label: string): Promise<void> => {
      await window.palette('Select Namespaces');
      await window.choices.filter({ hasText: 'All namespaces' }).waitFor();
      // Earlier journeys leave more namespaces than the list shows at once.
      await window.input.fill(label);
      await window.choices.filter({ hasText: label }).locator('.monaco-checkbox, input').first().click();
      // The extension unchecks the previous choice.
      await window.page
        .locator('.quick-input-count', { hasText: /^1 Selected/ })
        .waitFor({ state: 'attached' });
      await checked.waitFor();
      await window.accept();
    };
    await window.row('other').waitFor();
    await selectNamespace(namespace);
    await window.row('other').waitFor({ state: 'detached' });
    await window.until('web', /1\/1 ready/);
    await window.milestone('one-namespace');

    // Enter alone changes neither the context nor the namespaces.
    for (const [command, first] of [
      ['Select Context', 'production'],
      ['Select Namespaces', 'All namespaces'],
    ] as const) {
      await window.palette(command);
      await window.choices.first().filter({ hasText: first }).waitFor();
      await window.accept();
      await window.input.waitFor({ state: 'hidden' });
      await window.idle();
      await item.filter({ hasText: `production · ${namespace}` }).waitFor();
    }

    // Enter selects what is typed or highlighted, although it isn't checked.
    await window.palette('Select Namespaces');
    await window.choices.filter({ hasText: 'All namespaces' }).waitFor();
    await window.type('default');
    await window.row('other').waitFor();
    await window.row('web').waitFor({ state: 'detached' });
    await window.palette('Select Namespaces');
    await window.choices.filter({ hasText: 'All namespaces' }).waitFor();
    await window.input.fill('kube-');
    await window.input.press('ArrowDown');
    const highlighted = await window.choices.and(window.page.locator('.focused')).innerText();
    await window.page.keyboard.press('Enter');
    await item.filter({ hasText: `production · ${highlighted.trim()}` }).waitFor();
    await selectNamespace('All namespaces');
    await window.row('other').waitFor();
    await window.noToasts();
  },
);
