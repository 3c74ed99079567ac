import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { untilPasses } from '../../dev/lib/waiting.ts';
import { ask } from './ask.ts';
import { journey } from './journey.ts';
import { statefulSet } from './sets.ts';

const namespace = 'forwards';
const view = 'Forwards';

journey(
  namespace,
  'manages port forwards in their view, and reaches pods by name from a terminal',
  { settings: { 'kubesets.protectedContexts': [] } },
  async ({ window, cluster, t }) => {
    // The server listens on the pods' port, so a forward must use another local port.
    const server = createServer((request, response) => response.end(`${request.headers.host} answers\n`));
    // Below the ephemeral ports, which any connection could take during the reload.
    const port = 21_900;
    await once(server.listen(port, '127.0.0.1'), 'listening');
    t.after(() => server.close());
    await cluster.mapPort({ namespace, port, targetPort: port });
    const spec = { clusterIP: 'None', selector: { app: 'web' } };
    const service = { apiVersion: 'v1', kind: 'Service', metadata: { name: 'web' }, spec };
    await cluster.create(namespace, service, statefulSet('web', 2, { ports: [port] }));
    /** Waits for a row, and returns its label, which starts with the local port. */
    const rowTo = (target: string): Promise<string> =>
      untilPasses(async () => {
        const labels = await window.labels(view);
        return labels.find((label) => label.endsWith(`→ ${target}`)) ?? assert.fail(labels.join(', '));
      });
    const answers = (label: string): Promise<void> =>
      untilPasses(async () =>
        assert.match((await ask(parseInt(label), 'GET / HTTP/1.0\r\n\r\n')) ?? '', /^HTTP\/1\.1 200/),
      );
    await window.openView('Kube Sets');
    await window.row(namespace).waitFor();
    await window.until('web', /2\/2 ready/);

    // No other entry of the palette comes before the command.
    for (const typed of ['Kube Sets: Port Forward', 'Port Forward']) {
      await window.page.keyboard.press('F1');
      await window.input.fill(`>${typed}`);
      const first = window.choices.first().locator('.label-name').first();
      await untilPasses(async () => assert.equal(await first.innerText(), 'Kube Sets: Port Forward'));
      if (typed !== 'Port Forward') await window.page.keyboard.press('Escape');
    }
    await window.page.keyboard.press('Enter');
    await window.page.getByPlaceholder('Type the name of a StatefulSet, DaemonSet or pod').waitFor();
    await window.choose('web');
    await window.choose('web-1');
    const one = await rowTo('web-1');
    await window.until(one, new RegExp(`^${port} in use by another program`), 60_000, view);
    assert.match(await window.descriptionInSight(one, view), /^\d+ in use/);
    await window.milestone('taken');
    await answers(one);

    // This is a remote window, so VS Code also forwards the local port. It uses the same number.
    await window.menu(one, 'Copy Address', view);
    await untilPasses(async () =>
      assert.match(
        await window.bridge.run(({ env }) => env.clipboard.readText()),
        new RegExp(`:${parseInt(one)}/?$`),
      ),
    );
    const opened = window.page.context().waitForEvent('page');
    await window.menu(one, 'Open in Browser', view);
    const browserTab = await opened;
    await browserTab.getByText(/:\d+ answers/).waitFor();
    assert.match(browserTab.url(), new RegExp(`^http:.*\\b${parseInt(one)}/$`));
    await browserTab.close();
    await window.inline(one, 'Stop Port Forward', view);
    await window.row(one, view).waitFor({ state: 'detached' });
    assert.equal(await ask(parseInt(one), 'ping'), undefined);

    // The forwards of a set share a row. They come back after a reload, even if no view is visible.
    await window.menu('web', 'Port Forward All');
    const all = await rowTo('web');
    await window.menu('web', 'Edit Workload');
    await untilPasses(async () => assert.match(await window.editorText(), /^# The live/));
    await window.openView('Explorer');
    await window.reload();
    await answers(all);
    // A live edit doesn't come back.
    await untilPasses(async () => assert.deepEqual(await window.tabs(), []));
    assert.equal(await window.view('Sets').isVisible(), false);
    await window.openView('Kube Sets');
    await window.unfold(view);
    assert.equal(await rowTo('web'), all);
    assert.deepEqual(await window.labels(view), [namespace, all]);
    await window.expand(all);
    for (const pod of ['web-0', 'web-1']) await answers(await rowTo(pod));
    await window.milestone('restored');

    await window.menu('web', 'Connect by Name');
    const names = await rowTo(`names in ${namespace}`);
    await window.toast(
      `now work in programs that use the SOCKS5 proxy on localhost:${parseInt(names)}`,
      'Open Terminal',
    );
    await untilPasses(async () => assert.match(await window.terminalText(), /Services and pods in/));
    await window.terminal(`curl -s http://web-1.web:${port} http://example.com`);
    await untilPasses(async () => assert.match(await window.terminalText(), /^web-1\.web:\d+ answers/m));
    await window.until(names, /^Unknown name example\.com/, 60_000, view);
    await window.milestone('terminal');
    await window.inline(names, 'Stop Port Forward', view);
    await window.row(names, view).waitFor({ state: 'detached' });

    // A deletion stops forwards even if it keeps the pods, and says so.
    await window.menu('web', 'Delete Workload');
    await window.choose('Delete Without Pods');
    assert.match((await window.dialog('Cancel')).detail, new RegExp(`local ports .*${parseInt(all)}.* stop`));

    // In a protected context, they wait for a click.
    const status = (text: string) => window.page.locator('.statusbar-item', { hasText: text });
    await status('2 port forwards').waitFor();
    await window.bridge.run(({ workspace }) =>
      workspace.getConfiguration().update('kubesets.protectedContexts', ['*'], true),
    );
    await window.reload();
    await window.until('web', /2\/2 ready/);
    await window.idle();
    assert.equal(await ask(parseInt(all), 'ping'), undefined);
    await window.view(view).getByRole('button', { name: 'Resume Port Forwards' }).waitFor();
    await status('2 port forwards paused').click();
    await window.page.locator('.quick-input-list', { hasText: `${namespace}/web` }).waitFor();
    await window.milestone('paused');
    await window.page.keyboard.press('Enter');
    await answers(all);
    await status('paused').waitFor({ state: 'detached' });
    await window.inline(all, 'Stop Port Forward', view);
    await status('port forward').waitFor({ state: 'detached' });
    await window.noToasts();
  },
);
