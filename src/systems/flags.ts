/** Variables from which start scripts take further arguments, or the path of a configuration file. */
const argumentVariable = /(?:^|_)(?:ARGS|FLAGS|OPTS|OPTIONS|CONF|CONFIG)(?:_|$)/;

/** Joins a container's words with the variables that add arguments. Other variables never contain flags. */
export function joinArguments(
  words: readonly string[],
  env: ReadonlyMap<string, string | undefined>,
): string {
  const line = words.join(' ');
  const referenced = new Set([...line.matchAll(/\$[({]?(\w+)/g)].map(([, name]) => name));
  const added = [...env].filter(([name]) => referenced.has(name) || argumentVariable.test(name));
  return [line, ...added.map(([, value = '']) => value)].join(' ');
}

/** Returns the flags of a command line, without their values. The `-dev` of `shop-dev` isn't a flag. */
export function flagsIn(line: string): readonly string[] {
  return line.match(/(?<![\w./-])-[\w.-]+/g) ?? [];
}
