import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { globSync, readFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { root } from '../../dev/lib/paths.ts';
import { untilPasses } from '../../dev/lib/waiting.ts';
import * as contributions from '../../src/host/contributions.ts';
import { toYaml } from '../../src/manifests/yaml/scalars.ts';
import { journey } from './journey.ts';
import { statefulSet } from './sets.ts';
import type { JourneyWindow } from './window.ts';

// Crosses the manifest commands, CodeLenses and code actions with every kind of tab. Each manifest has a set
// with its own name, which tells what a command has acted on. `open.yaml` is always open in the background.

const namespace = 'tabs';
const SETS = ['open', 'work', 'old', 'json', 'untitled', 'virtual', 'foreign', 'prod-web', 'web', 'live'];

function manifest(name: string, image = 'app:2'): { metadata: object } {
  return { ...statefulSet(name, 0, { image }), metadata: { name, namespace } };
}

interface Tab {
  readonly schemes: readonly string[];
  open(window: JourneyWindow): Promise<unknown>;
  /** The set that the commands act on, or their refusal. */
  readonly target: string | RegExp;
  readonly diff?: RegExp;
  /** Whether the tab's title has the button Apply Manifest. */
  readonly hasButton?: true;
  /** Whether the document with the cursor has CodeLenses and code actions for the target. */
  readonly hasLenses?: true;
}

const file = (name: string) => (window: JourneyWindow) => window.openFile(name);

async function openUri(window: JourneyWindow, uri: string): Promise<void> {
  await window.bridge.run(
    async ({ Uri, window }, text) => void (await window.showTextDocument(Uri.parse(text))),
    uri,
  );
}

async function untilActive(window: JourneyWindow, scheme: string): Promise<void> {
  const active = () => window.bridge.run(({ window }) => window.activeTextEditor?.document.uri.scheme);
  await untilPasses(async () => assert.equal(await active(), scheme));
}

/** Opens a file of a fake file system or content provider, whose files all have the same text. */
const fake =
  (scheme: string, type: 'writable' | 'readOnly' | 'text', name: string) => async (window: JourneyWindow) => {
    await window.bridge.run(
      ({ workspace }, scheme, type, text) => {
        const ignore = () => ({ dispose() {} });
        const files = {
          onDidChangeFile: ignore,
          watch: ignore,
          stat: () => ({ type: 1, ctime: 0, mtime: 0, size: text.length }),
          readFile: () => Buffer.from(text),
          readDirectory: () => [],
          ...Object.fromEntries(
            ['createDirectory', 'writeFile', 'delete', 'rename'].map((name) => [name, ignore]),
          ),
        };
        if (type === 'text')
          workspace.registerTextDocumentContentProvider(scheme, { provideTextDocumentContent: () => text });
        else
          workspace.registerFileSystemProvider(scheme, files as never, { isReadonly: type === 'readOnly' });
      },
      scheme,
      type,
      toYaml(manifest(name)),
    );
    await openUri(window, `${scheme}:/${name}.yaml`);
  };

const gitDiff = (side: 'Primary' | 'Secondary') => async (window: JourneyWindow) => {
  await window.openFile('work.yaml');
  await window.command('git.openChange');
  await window.page.locator('.tabs-container .tab.active', { hasText: 'Working Tree' }).waitFor();
  await window.command(`workbench.action.compareEditor.focus${side}Side`);
  await untilActive(window, side === 'Primary' ? 'file' : 'git');
};

/** Runs a command in a file, and closes that file. */
const from = (name: string, command: string) => async (window: JourneyWindow) => {
  await window.openFile(name);
  await window.command(command);
  await window.bridge.run(async ({ window: { tabGroups } }, label) => {
    await tabGroups.close(tabGroups.all.flatMap(({ tabs }) => tabs).filter((tab) => tab.label === label));
  }, name.split('/').at(-1));
};

const ofLive = (title: string, scheme: string) => async (window: JourneyWindow) => {
  await window.menu('live', title);
  await untilActive(window, scheme);
};

const NOT_A_FILE = /This tab doesn't show one of your files/;
const editable = { hasButton: true, hasLenses: true } as const;

const tabs: Readonly<Record<string, Tab>> = {
  'a file': { schemes: ['file'], open: file('work.yaml'), target: 'work', ...editable },
  'a JSON file': { schemes: ['file'], open: file('set.json'), target: 'json' },
  'an untitled file': {
    schemes: ['untitled'],
    open: (window) =>
      window.bridge.run(
        async ({ window, workspace }, content) => {
          await window.showTextDocument(await workspace.openTextDocument({ language: 'yaml', content }));
        },
        toYaml(manifest('untitled')),
      ),
    target: 'untitled',
    ...editable,
  },
  'a file of a virtual workspace': {
    schemes: ['fake-fs'],
    open: fake('fake-fs', 'writable', 'virtual'),
    target: 'virtual',
    ...editable,
  },
  'a patch': { schemes: ['file'], open: file('prod/patch.yaml'), target: 'prod-web', ...editable },
  'a base': { schemes: ['file'], open: file('base/web.yaml'), target: 'prod-web', ...editable },
  'a kustomization': {
    schemes: ['file'],
    open: file('prod/kustomization.yaml'),
    target: 'prod-web',
    hasButton: true,
  },
  'a kustomization with another name': {
    schemes: ['file'],
    open: file('prod/kustomization-canary.yaml'),
    target: /Kustomize reads only files with one of these names/,
  },
  'a patch whose kustomization has a merge conflict': {
    schemes: ['file'],
    open: file('merging/patch.yaml'),
    target: /The kustomization can't be built/,
    hasButton: true,
  },
  'another file': { schemes: ['file'], open: file('notes.md'), target: 'open' },
  "the right side of Git's diff": {
    schemes: ['file'],
    open: gitDiff('Primary'),
    target: 'work',
    ...editable,
  },
  "the left side of Git's diff": {
    schemes: ['git'],
    open: gitDiff('Secondary'),
    target: 'work',
    hasButton: true,
  },
  "Git's version alone": {
    schemes: ['git'],
    async open(window) {
      await from('work.yaml', 'git.openHEADFile')(window);
      await untilActive(window, 'git');
    },
    target: 'work',
  },
  'the diff of staged changes': {
    schemes: ['git'],
    async open(window) {
      await window.bridge.run(
        async ({ commands, extensions, Uri }, path) => {
          type Git = { getAPI(version: 1): { toGitUri(uri: unknown, ref: string): unknown } };
          const git = extensions.getExtension<Git>('vscode.git')!.exports.getAPI(1);
          await commands.executeCommand(
            'vscode.diff',
            ...['HEAD', ''].map((ref) => git.toGitUri(Uri.file(path), ref)),
          );
        },
        join(window.folder, 'work.yaml'),
      );
      await untilActive(window, 'git');
    },
    target: 'work',
  },
  'an unknown read-only file': {
    schemes: ['fake-history'],
    open: fake('fake-history', 'readOnly', 'foreign'),
    target: NOT_A_FILE,
  },
  'an unknown text': {
    schemes: ['fake-text'],
    open: fake('fake-text', 'text', 'foreign'),
    target: NOT_A_FILE,
  },
  'the diff of one object': {
    schemes: [contributions.diffScheme],
    open: from('work.yaml', 'kubesets.diffManifest'),
    target: 'work',
    hasButton: true,
  },
  'the diff of several objects': {
    schemes: [contributions.diffScheme],
    open: from('prod/patch.yaml', 'kubesets.diffManifest'),
    target: 'prod-web',
    hasButton: true,
  },
  'a revision': {
    schemes: [contributions.diffScheme],
    async open(window) {
      await window.menu('live', 'Show Revisions');
      await window.choices.first().waitFor();
      await window.accept();
      await untilActive(window, contributions.diffScheme);
    },
    target: NOT_A_FILE,
  },
  'a plan': {
    schemes: [contributions.planScheme],
    open: (window) => openUri(window, `${contributions.planScheme}:/Plan?closed`),
    target: 'open',
  },
  'Show YAML': {
    schemes: [contributions.yamlScheme],
    open: ofLive('Show YAML', contributions.yamlScheme),
    target: NOT_A_FILE,
  },
  'a live edit': {
    schemes: [contributions.editScheme],
    open: ofLive('Edit Workload', contributions.editScheme),
    target: /This editor shows a live object/,
  },
  'a log': {
    schemes: [contributions.logScheme],
    open: ofLive('Show Pod Logs', contributions.logScheme),
    target: 'open',
  },
  'a page': {
    schemes: [],
    async open(window) {
      await window.menu('live', 'Show Details');
      await window.webview.getByRole('heading').first().waitFor();
    },
    target: 'open',
  },
  'a rendered chart': {
    schemes: [contributions.renderedScheme],
    async open(window) {
      await from('chart/templates/set.yaml', 'kubesets.showRenderedChart')(window);
      await window.command('workbench.action.focusLastEditorGroup');
      await untilActive(window, contributions.renderedScheme);
    },
    target: /output of a Helm chart.*Use Helm/,
    diff: /Check Upgrade with Cluster/,
  },
  'a rendered overlay': {
    schemes: [contributions.renderedScheme],
    async open(window) {
      await from('prod/patch.yaml', 'kubesets.showRenderedChart')(window);
      await window.command('workbench.action.focusLastEditorGroup');
      await untilActive(window, contributions.renderedScheme);
    },
    target: 'prod-web',
  },
  // The real one needs a real node. Like it, the fake is writable.
  "a volume's file": {
    schemes: [contributions.filesScheme],
    open: fake(contributions.filesScheme, 'writable', 'foreign'),
    target: NOT_A_FILE,
  },
  "a rule's page": {
    schemes: [contributions.ruleScheme],
    open: (window) => openUri(window, `${contributions.ruleScheme}:/unknown-field.md`),
    target: 'open',
  },
  'an installation guide': {
    schemes: [contributions.installScheme],
    open: (window) => openUri(window, `${contributions.installScheme}:/guide.sh?cilium`),
    target: 'open',
  },
};

test('the table of tabs has each of our URI schemes', () => {
  const declared = Object.entries(contributions).filter(([name]) => name.endsWith('Scheme'));
  const covered = Object.values(tabs).flatMap(({ schemes }) => schemes);
  for (const [name, scheme] of declared) {
    assert.ok(covered.includes(scheme as string), `${name} has no entry`);
    assert.ok((scheme as string).startsWith(contributions.schemePrefix), name);
  }
  const registration =
    /(?:register(?:TextDocumentContent|FileSystem)Provider|new LiveDocuments)\(\s*([^,)]+)/g;
  const registered = globSync(join(root, 'src/**/*.ts'))
    .flatMap((path) => [...readFileSync(path, 'utf8').matchAll(registration)])
    // LiveDocuments passes on its argument.
    .flatMap(([, name]) => (name === 'scheme' ? [] : name));
  assert.deepEqual(registered.sort(), declared.map(([name]) => name).sort());
});

function setsIn(text: string): string {
  return SETS.filter((name) => new RegExp(String.raw`(?<![\w-])${name}(?![\w-]|\.json)`).test(text)).join();
}

async function refusal(window: JourneyWindow): Promise<string> {
  const text = await window.page.locator('.notification-toast').first().innerText();
  await window.command('notifications.clearAll');
  await window.page.locator('.notification-toast').waitFor({ state: 'detached' });
  // VS Code shows no fourth toast within 800 ms.
  await sleep(300);
  return text;
}

/** Runs a command as the palette does, and cancels its dialog. Returns the dialog's text. */
async function dialogOf(window: JourneyWindow, command: string): Promise<string> {
  const dialog = window.page.locator('.monaco-dialog-box');
  const cancel = async (): Promise<string> => {
    const text = await dialog.innerText();
    await dialog.getByRole('button', { name: 'Cancel' }).click();
    await dialog.waitFor({ state: 'detached' });
    return text;
  };
  return (await Promise.all([cancel(), window.command(command)]))[0];
}

/** Returns the paths of the documents that the active tab compares. */
function compared(window: JourneyWindow): Promise<string> {
  return window.bridge.run(({ window }) => {
    type Diff = { modified?: { path: string }; textDiffs?: Diff[] };
    const { input, label = '' } = window.tabGroups.activeTabGroup.activeTab ?? {};
    const diffs = (input as Diff).textDiffs ?? [input as Diff];
    return label.includes('(after apply)') ? diffs.map(({ modified }) => modified?.path).join() : '';
  });
}

/** Returns the tooltips of the CodeLenses for a set, and the titles of the code actions on its kind. */
function offers(window: JourneyWindow): Promise<{ lenses: string; actions: string }> {
  return window.bridge.run(async ({ commands, window, Range }) => {
    const document = window.activeTextEditor?.document;
    if (!document) return { lenses: '', actions: '' };
    type Offer = { command?: { command: string; title: string; tooltip?: string } };
    const at = document.positionAt(Math.max(0, document.getText().indexOf('kind: StatefulSet')));
    const lenses = await commands.executeCommand<Offer[]>('vscode.executeCodeLensProvider', document.uri, 50);
    const provider = 'vscode.executeCodeActionProvider';
    const actions = await commands.executeCommand<Offer[]>(
      provider,
      document.uri,
      new Range(at, at),
      'kubesets',
    );
    return {
      lenses: lenses.flatMap(({ command }) => (command?.title === 'Restart' ? command.tooltip : [])).join(),
      actions: actions.map(({ command }) => command?.title).join(),
    };
  });
}

async function check(window: JourneyWindow, { target, diff, hasButton, hasLenses }: Tab): Promise<void> {
  const button = window.page.locator(
    '.editor-group-container.active .editor-actions [aria-label^="Apply Manifest"]',
  );
  await untilPasses(async () => {
    await window.idle();
    const { lenses, actions } = await offers(window);
    const expected = hasLenses ? target : '';
    assert.deepEqual([setsIn(lenses), setsIn(actions)], [expected, expected]);
    assert.equal(await button.count(), hasButton ? 1 : 0);
  });
  for (const command of ['kubesets.applyManifest', 'kubesets.deleteManifest']) {
    if (typeof target === 'string') assert.equal(setsIn(await dialogOf(window, command)), target, command);
    else assert.match(await window.command(command).then(() => refusal(window)), target);
  }
  await window.command('kubesets.diffManifest');
  if (typeof target === 'string')
    await untilPasses(async () => assert.equal(setsIn(await compared(window)), target));
  else assert.match(await refusal(window), diff ?? target);
}

const overlay = { namePrefix: 'prod-', resources: ['../base'], patches: [{ path: 'patch.yaml' }] };
const files = {
  'open.yaml': toYaml(manifest('open')),
  'work.yaml': toYaml(manifest('old')),
  'set.json': JSON.stringify(manifest('json')),
  'notes.md': toYaml(manifest('foreign')),
  'base/web.yaml': toYaml(manifest('web')),
  'base/kustomization.yaml': toYaml({
    resources: ['web.yaml'],
    configMapGenerator: [{ name: 'settings', namespace, literals: ['a=b'] }],
  }),
  'prod/kustomization.yaml': toYaml(overlay),
  'prod/kustomization-canary.yaml': toYaml({
    apiVersion: 'kustomize.config.k8s.io/v1beta1',
    kind: 'Kustomization',
    ...overlay,
  }),
  'merging/kustomization.yaml':
    'namespace: shop\n<<<<<<< HEAD\nnameSuffix: -a\n=======\nnameSuffix: -b\n>>>>>>> b\npatches: [{path: patch.yaml}]\n',
  'merging/patch.yaml': 'apiVersion: v1\nkind: ConfigMap\nmetadata: {name: settings}\n',
  'prod/patch.yaml': toYaml({
    apiVersion: 'apps/v1',
    kind: 'StatefulSet',
    metadata: { name: 'web', namespace },
    spec: { minReadySeconds: 1 },
  }),
  'chart/Chart.yaml': 'apiVersion: v2\nname: chart\nversion: 0.1.0\n',
  'chart/templates/set.yaml': toYaml(manifest('foreign')),
};

journey(
  namespace,
  'manifest commands, CodeLenses and code actions act on what each kind of tab stands for',
  { files, settings: { 'git.enabled': true }, newWindow: 'trusted', closesWindow: true },
  async ({ window, cluster, t }) => {
    const git = (...args: readonly string[]) =>
      execFileSync('git', args, { cwd: window.folder, stdio: 'pipe' });
    git('init');
    git('add', '.');
    git('-c', 'user.name=test', '-c', 'user.email=test@example.com', 'commit', '--message=Add');
    await writeFile(join(window.folder, 'work.yaml'), toYaml(manifest('work')));
    for (const name of SETS) {
      // A prefix doesn't change the selector.
      const set = statefulSet(name.replace('prod-', ''), Number(name === 'live'), { image: 'app:1' });
      await cluster.create(namespace, { ...set, metadata: { name } });
    }
    await window.openView('Kube Sets');
    await window.until('live', /^1\/1 ready/);
    await window.bridge.run(
      async ({ extensions }) => void (await extensions.getExtension('vscode.git')!.activate()),
    );
    await untilPasses(async () => {
      await window.command('git.openRepository', window.folder);
      const changes = await window.bridge.run(({ extensions }) => {
        type Git = { getAPI(version: 1): { repositories: { state: { workingTreeChanges: unknown[] } }[] } };
        const git = extensions.getExtension<Git>('vscode.git')!.exports.getAPI(1);
        return git.repositories[0]?.state.workingTreeChanges.length;
      });
      assert.equal(changes, 1);
    });

    for (const [name, tab] of Object.entries(tabs)) {
      t.diagnostic(name);
      await window.closeEditors();
      await window.openFile('open.yaml');
      await tab.open(window);
      await window.milestone(name.replace(/\W+/g, '-'));
      await check(window, tab);
    }
    await window.noToasts();
  },
);
