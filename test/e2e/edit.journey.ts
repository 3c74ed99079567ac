import assert from 'node:assert/strict';
import { workload } from '../../dev/cluster/workload.ts';
import { untilPasses } from '../../dev/lib/waiting.ts';
import { toYaml } from '../../src/manifests/yaml/scalars.ts';
import type { LiveSet } from '../cluster/controllers.ts';
import { replaceText } from './findings.ts';
import { journey } from './journey.ts';
import { daemonSet, statefulSet } from './sets.ts';

const namespace = 'edit';
const overlay = toYaml({ namespace, resources: ['../base'] });
const cache = workload('StatefulSet', 'cache', {
  podSpec: { nodeSelector: { disk: 'sdd' }, containers: [{ name: 'main', image: 'cache:1' }] },
});
const greedy = workload('StatefulSet', 'greedy', {
  namespace,
  podSpec: { containers: [{ name: 'main', image: 'db:1', resources: { requests: { cpu: '96' } } }] },
});
const options = {
  files: {
    '.gitignore': 'local/\n',
    'local/cache.yaml': toYaml(cache),
    'greedy.yaml': toYaml(greedy),
    'base/agent.yaml': toYaml(daemonSet('agent')),
    'base/kustomization.yaml': 'resources: [agent.yaml]',
    'dev/kustomization.yaml': overlay,
    'prod/kustomization.yaml': overlay,
  },
  settings: {
    'files.autoSave': 'afterDelay',
    'files.autoSaveDelay': 50,
    'kubesets.protectedContexts': ['*'],
  },
};

journey(
  namespace,
  "edits a live workload without losing anyone's changes, and prefers its source",
  options,
  async ({ window, cluster }) => {
    const shows = (expected: RegExp) =>
      untilPasses(async () => assert.match(await window.editorText(), expected));
    // Earlier journeys can leave findings in other documents.
    const findings = (expected: RegExp) =>
      untilPasses(async () => {
        const messages = await window.bridge.run(({ languages }) =>
          languages
            .getDiagnostics()
            .flatMap(([uri, all]) =>
              uri.scheme === 'kubesets-edit' ? all.map(({ message }) => message) : [],
            ),
        );
        assert.match(messages.join('\n'), expected);
      });
    // Not Ctrl+S, but VS Code's own command, which ends only after the plan.
    const save = () => window.palette('File: Save');
    const liveSpec = async () => (await cluster.get<LiveSet>('statefulset', 'db', namespace))?.spec;
    await cluster.create(namespace, statefulSet('db', 0), daemonSet('agent'));
    await cluster.must(['-n', namespace, 'annotate', 'sts/db', 'vault={{- with secret "a" }}\n{{ end }}']);
    await window.openView('Kube Sets');
    await window.until('agent', /^([1-9])\/\1 ready/);
    await window.menu('db', 'Edit Workload');
    await shows(/^# The live StatefulSet/);

    // An abandoned edit is gone.
    await replaceText(window, 'replicas: 0', 'replicas: 7\n  typo: 1');
    // A budget may exist, although the document has none.
    await findings(/^(?![^]*Missing PodDisruptionBudget)[^]*Unknown field "typo"/);
    const uri = await window.bridge.run(({ window: { activeTextEditor } }) =>
      activeTextEditor!.document.uri.toString(),
    );
    await window.closeEditors();
    await assert.rejects(
      window.bridge.run(({ workspace, Uri }, closed) => workspace.fs.stat(Uri.parse(closed)), uri),
    );
    await window.menu('db', 'Edit Workload');
    await shows(/replicas: 0/);

    // The linter and completion work, and Auto Save shows no plan.
    await replaceText(window, 'replicas: 0', 'replica: 1');
    await findings(/Unknown field "replica"/);
    const completions = await window.bridge.run(async ({ commands, window: { activeTextEditor } }) => {
      const { document } = activeTextEditor!;
      const position = document.positionAt(document.getText().indexOf('OrderedReady'));
      return JSON.stringify(
        await commands.executeCommand('vscode.executeCompletionItemProvider', document.uri, position),
      );
    });
    assert.match(completions, /Parallel/);
    await replaceText(window, 'replica: 1', 'replicas: 1');
    await replaceText(window, 'busybox:1.37', 'busybox:mine');
    await window.idle();
    assert.equal(await window.page.locator('.monaco-dialog-box').count(), 0);
    await window.milestone('editor');

    // The text survives a canceled plan and a move to another group.
    await save();
    assert.match((await window.dialog('Cancel')).detail, /busybox:mine/);
    await window.toast(/haven't been applied/);
    await window.command('notifications.clearAll');
    await window.command('workbench.action.moveEditorToNextGroup');
    await window.menu('db', 'Edit Workload');
    await shows(/busybox:mine/);

    await cluster.must(['-n', namespace, 'set', 'image', 'sts/db', 'main=busybox:theirs']);
    await save();
    await window.toast(/Someone else has changed/, 'Reload from Cluster');
    await shows(/replicas: 1.*busybox:theirs/s);
    await window.page.locator('.monaco-diff-editor', { hasText: 'mine' }).waitFor();
    await window.milestone('conflict');
    await save();
    await window.dialog('Apply');
    await window.page.getByText('is a protected context').first().waitFor();
    assert.equal((await liveSpec())?.replicas, 0);
    await window.type('db');
    await window.until('db', /^1\/1 ready/);
    assert.equal((await liveSpec())?.template?.spec?.containers?.[0]?.image, 'busybox:theirs');
    await untilPasses(async () => assert.deepEqual(await window.tabs(), []));
    await findings(/^$/);

    await window.menu('agent', 'Edit Workload');
    await shows(/^apiVersion/);
    await window.toast(/source of agent.*the kustomization that you use for/, 'Edit Live Workload Instead');
    await shows(/^# The live DaemonSet/);

    // Saving while closing the editor still applies the edit.
    await replaceText(window, 'busybox:1.37', 'busybox:closed');
    await window.page.locator('.tab.active.dirty .tab-actions a').click();
    await window.page
      .locator('.monaco-dialog-box')
      .getByRole('button', { name: 'Save', exact: true })
      .click();
    await window.page.locator('.monaco-dialog-box', { hasText: 'busybox:closed' }).waitFor();
    await window.dialog('Apply');
    await window.page.getByText('is a protected context').first().waitFor();
    await window.type('agent');
    await untilPasses(async () =>
      assert.match(JSON.stringify(await cluster.get('daemonset', 'agent', namespace)), /busybox:closed/),
    );

    await untilPasses(async () => assert.doesNotMatch((await window.tabs()).join(), /live/));
    await window.bridge.run(({ workspace }) =>
      workspace.getConfiguration().update('files.autoSave', 'off', true),
    );

    // Fix in Editor finds an open file that Git ignores, and selects the wrong value.
    await cluster.create(namespace, cache);
    await window.openFile('local/cache.yaml');
    await window.until('cache', /disk/);
    await window.row('cache').click();
    await window.webview.getByRole('button', { name: 'Fix in Editor' }).first().click();
    await window.toast(/source of cache/);
    await shows(/^apiVersion/);
    assert.equal(await window.selectedText(), 'sdd');
    await window.milestone('fix');

    // The notification of a fix in a plain manifest applies it.
    await window.command('notifications.clearAll');
    await cluster.apply(greedy);
    await window.until('greedy', /cpu/i);
    await window.inline('greedy', 'Fix in Editor');
    await window.toast(/Proposed: .*cpu/);
    await window.milestone('proposal');
    await window.toast(/Proposed: .*cpu/, 'Save and Apply…');
    assert.match((await window.dialog('Cancel')).message, /Apply StatefulSet greedy to/);
  },
);
