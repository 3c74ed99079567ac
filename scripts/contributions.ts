// `npm run generate` writes the commands and menus of src/commands.ts to package.json, and their
// titles to package.nls.json. A test asserts that both are up to date.
import { writeFileSync } from 'node:fs';
import manifest from '../package.json' with { type: 'json' };
import texts from '../package.nls.json' with { type: 'json' };
import { commands, inYaml } from '../src/commands.ts';
import { commandEntries, type Command } from '../src/host/command.ts';

type MenuItem = NonNullable<Command['menus']>[number];

const inTree = 'view =~ /^kubesets[.]/';
const onPage = 'webviewId == kubesets.page';

/** Joins `when` clauses. A clause with `||` needs its own parentheses. */
function and(...clauses: readonly (string | undefined)[]): string {
  return clauses.filter((clause) => clause !== undefined && clause !== 'true').join(' && ') || 'true';
}

/**
 * Returns the items of a command for rows. They look for its name in the row's context value. No clause may
 * depend on the selection: VS Code redraws a tree when a key of its menus changes, and loses the highlights.
 */
function* rowItems(name: string, { rows, remedy, icon, rowMenu = {} }: Command): Iterable<MenuItem> {
  if (!rows && !remedy) return;
  const { group = '3_operate', when, more, button } = rowMenu;
  const isOffered = and(String.raw`viewItem =~ /\b${name}\b/`, when);
  const isRemedy = String.raw`viewItem =~ /\bremedy:${name}\b/`;
  const isUnderMore = more && and(more, remedy && `!(${isRemedy})`);
  const isAtTop = and(isOffered, isUnderMore && `!(${isUnderMore})`);
  yield { menu: 'view/item/context', when: and(inTree, isAtTop), group };
  yield { menu: 'webview/context', when: and(onPage, isAtTop), group };
  if (more) yield { menu: 'kubesets.more', when: and(isOffered, isUnderMore), group };
  // A second button would hide the row's description. Only Fix in Editor can join another remedy.
  const yieldsToFix = name === 'fixInEditor' ? undefined : '!(viewItem =~ /remedy:fixInEditor/)';
  const buttons = [
    remedy && icon && and(isRemedy, yieldsToFix),
    button && and(isOffered, button, '!(viewItem =~ /remedy:/)'),
  ];
  for (const clause of buttons)
    if (clause) yield { menu: 'view/item/context', when: and(inTree, clause), group: 'inline@0' };
}

function createMenus(): object {
  const commandPalette: object[] = [];
  const submenu = (when: string) => ({ submenu: 'kubesets.more', when, group: '7_more' });
  const inExplorer = {
    submenu: 'kubesets.explorer',
    when: `${inYaml} || explorerResourceIsFolder`,
    group: 'z_kubesets',
  };
  const menus: Record<string, { command?: string; when: string; group: string }[]> = {
    'view/item/context': [submenu(and(inTree, 'viewItem =~ /isSet|isPod/'))],
    'webview/context': [submenu(and(onPage, 'viewItem =~ /isSet|isPod/'))],
    'explorer/context': [inExplorer],
  };
  for (const [name, entry] of commandEntries(commands)) {
    const command = `kubesets.${name}`;
    const ifAllowed = (when: string) => and(when, entry.changes && '!kubesets.readOnly');
    commandPalette.push({ command, when: entry.palette ? ifAllowed(entry.palette) : 'false' });
    const others = (entry.menus ?? []).map((item) => ({ ...item, when: ifAllowed(item.when) }));
    for (const { menu, when, group } of [...rowItems(name, entry), ...others]) {
      const items = (menus[menu] ??= []);
      const position = items.filter((item) => item.group.startsWith(`${group}@`)).length + 1;
      items.push({ command, when, group: group.includes('@') ? group : `${group}@${position}` });
    }
  }
  return { commandPalette, ...menus };
}

/** Returns the contents that the files should have, by their names. */
export function generateContributions(): Readonly<Record<string, object>> {
  const declarations = commandEntries(commands).map(([name, { icon }]) => ({
    command: `kubesets.${name}`,
    title: `%command.${name}%`,
    category: 'Kube Sets',
    ...(icon && { icon: `$(${icon})` }),
  }));
  const contributes = { ...manifest.contributes, commands: declarations, menus: createMenus() };
  const titles = commandEntries(commands).map(([name, { title }]) => [`command.${name}`, title()] as const);
  const otherTexts = Object.entries(texts).filter(([key]) => !key.startsWith('command.'));
  return {
    'package.json': { ...manifest, contributes },
    'package.nls.json': Object.fromEntries([...titles, ...otherTexts]),
  };
}

if (import.meta.main) {
  for (const [file, content] of Object.entries(generateContributions()))
    writeFileSync(new URL(`../${file}`, import.meta.url), `${JSON.stringify(content, null, 2)}\n`);
}
