import type { Files } from './configMaps.ts';
import { type Container, Expansion } from './container.ts';
import { joinArguments } from './flags.ts';
import { withoutClients } from './roles.ts';

/** An option, or a key at the start of a line, with its value. */
const OPTION = /(?:^[ \t]{0,40}|--)(\w[\w.-]*)(?:[ \t=:"']{1,40}([^\s"';=:-][^\s"';]*))?/gm;

/**
 * Returns the value of an option such as `--innodb-page-size`, from a server's command line or else from its
 * files. A switch has the value `yes`.
 */
export function readOption(option: string, container: Container, files: Files): string | undefined {
  for (const text of [joinArguments(container), [...files.values()].join('\n')]) {
    const options = [...withoutClients(text).matchAll(OPTION)];
    const last = options.findLast(([, name = '']) => keyOf(name) === keyOf(option));
    if (last) return new Expansion().expandScript(last[2] ?? 'yes', container.env);
  }
  return undefined;
}

function keyOf(name: string): string {
  return name.replaceAll(/[-_]/g, '').toLowerCase();
}
