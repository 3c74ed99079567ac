import assert from 'node:assert/strict';
import { existsSync, globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import manifest from '../../package.json' with { type: 'json' };
import texts from '../../package.nls.json' with { type: 'json' };
import { root } from '../../dev/lib/paths.ts';
import { generateContributions } from '../../scripts/contributions.ts';
import { commands } from '../../src/commands.ts';
import { commandEntries } from '../../src/host/command.ts';
import { filesViewId, problems, viewIds } from '../../src/host/contributions.ts';

interface Entry {
  /** Absent for a submenu. */
  readonly command?: string | undefined;
  readonly when?: string;
  readonly group?: string;
}

interface Setting {
  readonly default?: unknown;
  readonly markdownDescription?: string;
  readonly scope?: string;
}

const { contributes } = manifest;
const menus: Readonly<Record<string, readonly Entry[]>> = contributes.menus;
const configuration: readonly { readonly properties: object }[] = contributes.configuration;
const settings = new Map<string, Setting>(
  configuration.flatMap(({ properties }) => Object.entries(properties) as [string, Setting][]),
);

/** Destructive commands. They must not be inline buttons, which are easily clicked by mistake. */
const destructive = ['kubesets.deletePod', 'kubesets.deleteManifest', 'kubesets.stopAllForwards'];

const table = new Map(commandEntries(commands).map(([name, command]) => [`kubesets.${name}`, command]));
const commandIds = [...table.keys()];

const source = (pattern: string): string =>
  globSync(pattern, { cwd: root })
    .map((file) => readFileSync(join(root, file), 'utf8'))
    .join('\n');

describe('package.json', () => {
  test('has the current commands and menus (npm run generate)', () => {
    assert.deepEqual({ 'package.json': manifest, 'package.nls.json': texts }, generateContributions());
  });

  test('contributes exactly the views in the code', () => {
    const ids = contributes.views.kubesets.map(({ id }) => id);
    assert.deepEqual(ids, [...Object.values(viewIds), filesViewId]);
  });

  test('hides commands elsewhere in read-only and protected contexts as the table says', () => {
    const { 'view/item/context': _rows, 'webview/context': _page, 'kubesets.more': _more, ...others } = menus;
    const entries: readonly Entry[] = [...Object.values(others).flat(), ...contributes.keybindings];
    for (const [id, { changes, unprotectedOnly }] of table) {
      const clauses = entries.filter(({ command }) => command === id).map(({ when = '' }) => when);
      for (const when of clauses) {
        if (when === 'false') continue;
        assert.equal(when.includes('!kubesets.readOnly'), changes === true, `${id}: ${when}`);
        assert.ok(!unprotectedOnly, `${id}: only rows can hide a command in protected contexts`);
      }
    }
  });

  test('gives the page the keys of the Sets view', () => {
    const keysOf = (place: string, focus: string) =>
      contributes.keybindings
        .filter(({ args }) => args === place)
        .map(({ command, key, when }) => ({ command, key, when: when.replace(focus, '') }));
    assert.deepEqual(
      keysOf('page', 'activeWebviewPanelId == kubesets.page && !focusedView'),
      keysOf('sets', 'focusedView == kubesets.sets && listFocus'),
    );
  });

  test('has no destructive inline buttons', () => {
    const inline = (menus['view/item/context'] ?? []).filter(({ group }) => group?.startsWith('inline'));
    for (const { command = '' } of inline) assert.ok(!destructive.includes(command), command);
    for (const command of destructive) assert.ok(commandIds.includes(command));
  });

  test('limits menu entries to specific views', () => {
    for (const menu of ['view/title', 'view/item/context']) {
      for (const { command, when } of menus[menu] ?? [])
        assert.match(when ?? '', /(^|&& )view (==|=~)/, `${command} in ${menu}`);
    }
  });

  test('has a welcome view for each problem', () => {
    const named = contributes.viewsWelcome.flatMap(({ view, when }) => {
      if (when === undefined || when.endsWith('kubesets.hasPausedForwards')) return [];
      const problem = /^kubesets\.problem == (\w+)$/.exec(when)?.[1];
      assert.ok(problem && (problems as readonly string[]).includes(problem), `${view}: ${when}`);
      return view === viewIds.sets ? [problem] : [];
    });
    const expected = problems.filter((problem) => problem !== 'none');
    assert.deepEqual(named.sort(), [...expected].sort());
  });

  test('has a text for each %key%, and no unused texts', () => {
    const used = [...readFileSync(join(root, 'package.json'), 'utf8').matchAll(/"%([^%"]+)%"/g)].map(
      (match) => match[1],
    );
    assert.deepEqual([...new Set(used)].sort(), Object.keys(texts).sort());
    for (const [key, text] of Object.entries(texts)) assert.notEqual(text.trim(), '', key);
  });

  test('links only to existing commands', () => {
    const known = new Set<string>([...commandIds, ...Object.values(viewIds).map((id) => `${id}.focus`)]);
    for (const text of Object.values(texts)) {
      for (const [, command = ''] of text.matchAll(/command:(kubesets[\w.]+)/g))
        assert.ok(known.has(command), command);
    }
  });

  test('only the extension completes the steps of the walkthrough', () => {
    const code = source('src/host/walkthrough.ts');
    for (const { id: walkthrough, steps } of contributes.walkthroughs) {
      assert.ok(code.includes(`#${walkthrough}#`), walkthrough);
      for (const { id, media, completionEvents } of steps) {
        assert.ok(existsSync(join(root, media.svg)), media.svg);
        assert.deepEqual(completionEvents, ['onEvent:never']);
        assert.ok(code.includes(`'${id}'`), id);
      }
    }
  });

  test('gives every setting a default, a description and a scope', () => {
    assert.ok(settings.size > 0);
    for (const [name, setting] of settings) {
      assert.ok(name.startsWith('kubesets.'), name);
      assert.notEqual(setting.default, undefined, `${name}: default`);
      assert.match(setting.markdownDescription ?? '', /^%.+%$/, `${name}: description`);
      assert.ok(['application', 'machine', 'resource'].includes(setting.scope ?? ''), `${name}: scope`);
    }
  });

  test("doesn't let workspaces change settings that affect clusters", () => {
    const { restrictedConfigurations } = manifest.capabilities.untrustedWorkspaces;
    const users = [...settings].filter(([, { scope }]) => scope !== 'resource');
    assert.deepEqual([...restrictedConfigurations].sort(), users.map(([name]) => name).sort());
    for (const [name, { scope }] of settings)
      if (!/^kubesets\.(?:lint|completion|codeLens|kubernetesVersion)\b/.test(name))
        assert.match(String(scope), /^(?:application|machine)$/, name);
    // A user's machine settings have no effect in remote windows, so a protected context wouldn't be
    // protected there.
    for (const name of ['kubesets.protectedContexts', 'kubesets.readOnlyContexts', 'kubesets.readSecrets'])
      assert.equal(settings.get(name)?.scope, 'application', name);
  });

  test('refers to existing icons, snippets and translations', () => {
    const files = [
      manifest.icon,
      contributes.viewsContainers.activitybar[0]?.icon ?? '',
      ...contributes.snippets.map(({ path }) => path),
      join(manifest.l10n, 'bundle.l10n.json'),
    ];
    for (const file of files) assert.ok(existsSync(join(root, file)), file);
  });
});

test('the package contains only files that .vscodeignore allows', () => {
  const lines = readFileSync(join(root, '.vscodeignore'), 'utf8').split('\n').filter(Boolean);
  assert.equal(lines[0], '**', 'excludes everything first');
  for (const line of lines.slice(1)) {
    assert.match(line, /^!/, 'every other line includes files');
    assert.doesNotMatch(line, /^!(src|test|scripts|docs(?!\/rules\/)|\.|\*\*)/, line);
  }
});

test('workflows pin every action to a commit', () => {
  const used = [...source('.github/workflows/*.yml').matchAll(/uses: (?!\.\/)(.+)/g)].map(
    (match) => match[1],
  );
  assert.ok(used.length > 0);
  for (const action of used) assert.match(action ?? '', /^[\w/-]+@[0-9a-f]{40} # v[\d.]+$/);
});

test('any advisory fails the nightly audit, but only a high or critical one fails CI and the release', () => {
  const level = (workflow: string) =>
    /run: npm audit --omit=dev --audit-level=(\w+)$/m.exec(source(`.github/workflows/${workflow}`))?.[1];
  assert.equal(level('long.yml'), 'info');
  assert.equal(level('ci.yml'), 'high');
  assert.match(source('.github/workflows/release.yml'), /uses: \.\/\.github\/workflows\/ci\.yml/);
});

describe('the documentation', () => {
  const readme = source('README.md');
  const docs = readme + source('docs/*.md');

  test('mentions all settings, and no others', () => {
    for (const name of settings.keys()) assert.ok(docs.includes(`\`${name}\``), name);
    for (const [, name = ''] of docs.matchAll(
      /`(kubesets\.(?:lint|portForward|kubeconfig|protected)[\w.]*)`/g,
    ))
      assert.ok(settings.has(name) || commandIds.includes(name), name);
  });

  test('mentions all commands in the palette and in the menus of rows', () => {
    const page = source('docs/commands.md');
    for (const { title, palette, rows } of table.values())
      if (palette ?? rows) assert.ok(page.includes(`**${title()}**`), title());
  });

  test('mentions only existing scripts', () => {
    const scripts: Readonly<Record<string, string>> = manifest.scripts;
    for (const [, name = ''] of docs.matchAll(/npm run (?:--silent )?([\w:-]+)/g))
      assert.ok(name in scripts, name);
  });

  test('links only to existing files and headings', () => {
    for (const page of globSync(['*.md', 'docs/*.md'], { cwd: root })) {
      const text = readFileSync(join(root, page), 'utf8');
      for (const [, target = ''] of text.matchAll(/\]\(([^)\s]+)\)/g)) {
        if (/^(https?|command):/.test(target)) continue;
        const [path = '', heading] = target.split('#');
        const file = path === '' ? join(root, page) : join(root, page, '..', path);
        assert.ok(existsSync(file), `${page}: ${target}`);
        if (heading !== undefined) assert.ok(headings(file).has(heading), `${page}: ${target}`);
      }
    }
  });
});

/** Returns the anchors of a page's headings, as GitHub generates them. */
function headings(file: string): ReadonlySet<string> {
  const found = [...readFileSync(file, 'utf8').matchAll(/^#+ (.+)$/gm)].map((match) => match[1] ?? '');
  return new Set(
    found.map((text) =>
      text
        .toLowerCase()
        .replace(/[^\p{L}\p{N}\s_-]/gu, '')
        .replaceAll(' ', '-'),
    ),
  );
}
