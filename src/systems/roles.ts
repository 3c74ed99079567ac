import { recently } from '../base/memo.ts';
import { anyOf } from '../base/patterns.ts';
import type { Files } from './configMaps.ts';
import { type Fields, fieldsOf, itemsOf, textOf } from './container.ts';
import { imageName, parseImageReference } from './imageReference.ts';
import { systemFacts } from './images.ts';
import { fileName } from './mounts.ts';

// The one answer to "which container is the server?".

/**
 * - `server`: it runs a server, or we can't rule that out.
 * - `script`: it has a known image, and its command only runs clients and the shell's tools.
 * - `helper`: like a script, but with an unknown image, such as BusyBox. People may work in it.
 * - `sidecar`: it exports the metrics of another container, proxies its traffic, or is a native sidecar.
 */
export type ContainerRole = 'server' | 'script' | 'helper' | 'sidecar';

export interface ClassifiedContainer {
  readonly container: Fields;
  readonly role: ContainerRole;
}

/**
 * Returns the containers and native sidecars of a pod spec, which is given as JSON, with their roles.
 * `filesOf` returns the files that a container mounts. Without it, a script in a file can't be read.
 */
export function classifyContainers(
  podSpec: unknown,
  filesOf: (container: Fields) => Files = () => new Map(),
): readonly ClassifiedContainer[] {
  const { containers, initContainers } = fieldsOf(podSpec);
  const nativeSidecars = itemsOf(initContainers).filter(
    (init) => fieldsOf(init)['restartPolicy'] === 'Always',
  );
  const all = [...itemsOf(containers), ...nativeSidecars].map(fieldsOf);
  const isKnown = (container: Fields): boolean => systemFacts(imageOf(container)) !== undefined;
  // Without a known system, the first container is the pod's purpose, even if it is a script.
  const main = all.some(isKnown) ? undefined : all[0];
  const roleOf = (container: Fields, index: number): ContainerRole => {
    if (container === main) return 'server';
    const isScript = startsNoServer(container, isKnown(container), filesOf(container));
    if (isKnown(container)) return isScript ? 'script' : 'server';
    const isNative = index >= itemsOf(containers).length;
    if (index > 0 && (isNative || isSidecarImage(imageOf(container)))) return 'sidecar';
    return isScript ? 'helper' : 'server';
  };
  return all.map((container, index) => ({ container, role: roleOf(container, index) }));
}

const imageOf = ({ image }: Fields): string => textOf(image) ?? '';

/** Recognizes exporters of metrics, and the proxies that Istio and Linkerd inject. */
function isSidecarImage(image: string): boolean {
  const { repository } = parseImageReference(image);
  return imageName(image).includes('exporter') || /\/(?:proxyv2|linkerd\/proxy)$/.test(repository);
}

const SHELLS = new Set(['sh', 'bash', 'ash', 'dash']);

/** The words that can come before a program. */
const PREFIXES = new Set('! { } do done elif else exec fi if then time timeout until while'.split(' '));

/** Programs that neither serve nor start others. Any program that isn't listed may be a server. */
const TOOLS = new Set(
  [
    ': [ [[ break cd continue echo exit export false for local printf read return set shift test trap true',
    'awk basename cat chmod chown cp curl cut date dirname grep gzip head hostname ln ls mkdir mv rm rsync',
    'find sed seq sleep sort tail tar tee touch tr wait wc wget',
    'clickhouse-client cqlsh etcdctl etcdutl mc nodetool rabbitmqadmin rabbitmqctl zkCli.sh',
  ].flatMap((line) => line.split(' ')),
);

/** The clients of MongoDB, PostgreSQL, MySQL, Redis and Kafka. */
const CLIENTS = anyOf(
  /^mongo(?:sh|dump|restore|export|import|stat|top)?$/,
  /^(?:psql|pg_(?:isready|dump|dumpall|restore|basebackup))$/,
  /^(?:mysql|mariadb)(?:-?admin|-?dump)?$/,
  /^(?:redis|valkey)-(?:cli|benchmark)$/,
  /^kafka-(?:topics|configs|acls|console-\w+|\w+-perf-test)(?:\.sh)?$/,
);

/** The entrypoints of known images run their arguments. That of another image can do anything with them. */
function startsNoServer({ command, args, lifecycle }: Fields, isKnownImage: boolean, files: Files): boolean {
  if (fieldsOf(lifecycle)['postStart']) return false;
  const words = [...itemsOf(command), ...itemsOf(args)].flatMap((word) => textOf(word) ?? []);
  const [program = '', ...rest] = words;
  if (!SHELLS.has(fileName(program)))
    return (isKnownImage || itemsOf(command).length > 0) && isHarmless(words, files);
  const option = rest.findIndex((word) => /^-[a-z]+$/.test(word) && word.includes('c'));
  return option < 0 ? isHarmless(words, files) : runsOnlyTools(rest[option + 1] ?? '', files);
}

/** Returns whether a command runs a tool, or a readable script that only runs tools. */
function isHarmless([program = '', ...args]: readonly string[], files: Files): boolean {
  const path = SHELLS.has(fileName(program)) ? args.find((word) => !word.startsWith('-')) : program;
  const script = files.get(path ?? '');
  if (script !== undefined) return runsOnlyTools(script, new Map());
  return TOOLS.has(fileName(program)) || CLIENTS.test(fileName(program));
}

/** Removes the comments of a script, and the commands of clients, whose flags aren't the server's. */
export function withoutClients(script: string): string {
  const commands = script.replaceAll('\\\n', ' ').split(/(?<=[;&|\n])/);
  const isClient = (command: string): boolean => CLIENTS.test(fileName(command.trim().split(/\s/)[0] ?? ''));
  return commands.filter((command) => !isClient(command) && !command.trim().startsWith('#')).join('');
}

function runsOnlyTools(script: string, files: Files): boolean {
  return programsIn(script).every((words) => isHarmless(words, files));
}

/** Returns the words of a script's commands, apart from calls of its own functions and of tools. */
const programsIn = recently((script): readonly (readonly string[])[] => {
  const code = withoutText(script);
  const functions = new Set(code.match(/\b\w+(?= ?\(\))/g));
  const isPrefix = (word: string): boolean => PREFIXES.has(word) || /^(?:\w+=|\d+s?$)/.test(word);
  return code.split(/[;&|\n()`]/).flatMap((command) => {
    const words = command.split(/\s+/).filter(Boolean);
    const start = words.findIndex((word) => !isPrefix(word));
    const program = words[start];
    return program === undefined || functions.has(program) || TOOLS.has(program) ? [] : [words.slice(start)];
  });
});

/** Quoted text, an escaped character, a comment, a redirection, the kubelet's `$(NAME)`, or arithmetic. */
const TEXT = anyOf(
  /'[^']*'|"(?:[^"\\]|\\[^])*"|\\[^]/g,
  /(?<!\S)#.*|>&|&>|\$\([A-Z_\d]+\)|\$\(\([^()]*\)\)/g,
);

/** Removes the parts of a shell script that run nothing. A quoted word becomes `_`, an unknown program. */
function withoutText(script: string): string {
  return withoutHereDocuments(script).replace(TEXT, (text) => {
    if (text.startsWith('#') || text === '\\\n') return ' ';
    const commands = text.startsWith('"') ? text.match(/\$\((?![A-Z_\d]+\))[^()]*|`[^`]*`/g) : undefined;
    return `_${commands?.map((command) => `${command})`).join('') ?? ''}`;
  });
}

function withoutHereDocuments(script: string): string {
  const lines: string[] = [];
  let delimiter: string | undefined;
  for (const line of script.split('\n')) {
    if (delimiter === undefined) {
      lines.push(line);
      delimiter = /(?<!<)<<-? ?['"]?([A-Za-z]\w*)/.exec(line)?.[1];
    } else if (line.trim() === delimiter) delimiter = undefined;
  }
  // Without its end, it wasn't a here-document.
  return delimiter === undefined ? lines.join('\n') : script;
}
