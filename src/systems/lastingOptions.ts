import type { Files } from './configMaps.ts';
import { type Container, Expansion } from './container.ts';
import { joinArguments } from './flags.ts';
import { withoutClients } from './roles.ts';

/**
 * Returns the value of an option such as `--innodb-page-size`, from a server's command line or else from its
 * files. A switch has the value `yes`.
 */
export function readOption(option: string, container: Container, files: Files): string | undefined {
  const key = option.slice(2).replaceAll('-', '[-_]');
  const pattern = new RegExp(
    `(?:^[ \\t]*|--)${key}(?![\\w.-])(?:[ \\t=:"']+([^\\s"';=:-][^\\s"';]*))?`,
    'gim',
  );
  for (const text of [joinArguments(container), [...files.values()].join('\n')]) {
    const last = [...withoutClients(text).matchAll(pattern)].at(-1);
    if (last) return new Expansion().expandScript(last[1] ?? 'yes', container.env);
  }
  return undefined;
}
