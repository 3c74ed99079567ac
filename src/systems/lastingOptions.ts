import type { Files } from './configMaps.ts';
import { type Container, Expansion } from './container.ts';
import { joinArguments } from './flags.ts';
import { withoutClients } from './roles.ts';

/** An option, or a key at the start of a line or of quoted text, with its value. */
const OPTION = /(?:^[ \t]{0,40}|--|["'])(\w[\w.-]*)(?:[ \t=:"']{1,40}([^\s"';=:-][^\s"';]*))?/gm;

/**
 * Returns the value of an option such as `--innodb-page-size`, from a server's command line or else from its
 * files. A switch has the value `yes`. If files disagree, it lists their values, separated by commas.
 */
export function readOption(option: string, container: Container, files: Files): string | undefined {
  const valueIn = (text: string): string | undefined => {
    const options = [...withoutClients(text).matchAll(OPTION)];
    const last = options.findLast(([, name = '']) => keyOf(name) === keyOf(option));
    return last && new Expansion().expandScript(last[2] ?? 'yes', container.env);
  };
  const inFiles = () => new Set([...files.values()].flatMap((text) => valueIn(text) ?? []));
  return valueIn(joinArguments(container)) ?? ([...inFiles()].sort().join() || undefined);
}

function keyOf(name: string): string {
  return name.replaceAll(/[-_]/g, '').toLowerCase();
}
