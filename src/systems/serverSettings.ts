import { recently } from '../base/memo.ts';
import type { Files } from './configMaps.ts';
import { type Container, type Env, Expansion, type Fields, isBitnami, textOf } from './container.ts';
import type { Directories } from './definition.ts';
import { joinArguments } from './flags.ts';
import { findDataPaths, imageFacts } from './images.ts';
import { cleanPath, contains, fileName, type Mount } from './mounts.ts';
import { withoutClients } from './roles.ts';
import type { Server } from './server.ts';

// Reads what a server's image, variables, arguments and files say about its directories.

/** A variable, or a word of the command line or of a file together with the word before it. */
export interface Setting {
  readonly name: string;
  readonly value: string;
}

/** What a container gets from ConfigMaps. */
export interface Configuration {
  /** The container, with the imported variables. */
  readonly fields: Fields;
  readonly files: Files;
}

export interface ServerContainer extends Configuration {
  readonly server: Server;
  readonly mounts: readonly Mount[];
  readonly settings: readonly Setting[];
  /** True even if the sources were read. They may have changed since the container started. */
  readonly hasEnvFrom: boolean;
}

/** Each directory is compared with all mounts. */
export const MAX_DIRECTORIES = 32;

/** Returns the variables, and then the arguments, which override them. */
export function parseServerSettings(container: Container, expansion: Expansion): readonly Setting[] {
  const { env } = container;
  const line = joinArguments({ env, words: container.words.map(withoutClients) });
  const tokens = expansion.expandScript(line, withAssignments(env, line)).split(/[\s"'=;\\]+/);
  return [
    // A value from another object is unknown, but not empty.
    ...[...env].map(([name, value = `$(${name})`]) => ({ name, value })),
    ...tokens.map((value, i) => ({ name: tokens[i - 1] ?? '', value })),
  ].filter(({ value }) => value !== '');
}

/** Adds the variables to which a script assigns an absolute path. */
function withAssignments(env: Env, script: string): Env {
  const assignments = [...script.matchAll(/\b(\w+)=["']?(\/[^\s"';]*)/g)];
  return new Map([...env, ...assignments.map(([, name = '', path]) => [name, path] as const)]);
}

/** How a server's image chooses its data directory. */
export interface DataLayout {
  readonly directory: string | undefined;
  /** False for copies and rebuilds, which may have another default than `directory`. */
  readonly isExact: boolean;
  readonly settings: readonly string[];
  readonly programs: readonly string[];
  /** The VOLUMEs of the image, which hide a mount above them. Copies and most rebuilds inherit them. */
  readonly volumes: readonly string[] | undefined;
  /** The configuration files that the server reads without being told to. */
  readonly configFiles: RegExp | undefined;
}

/** Returns the flags, variables and keys that move a server's data directory, in the order of precedence. */
export function dataSettings(server: Server): readonly string[] {
  const { image, images, bitnami } = server.facts;
  const own = image.dataSettings ?? [];
  if (imageFacts(server.image) || image !== images[0] || !bitnami?.dataSettings) return own;
  // An unknown copy can be of either image.
  return isBitnami(server) ? bitnami.dataSettings : [...new Set([...bitnami.dataSettings, ...own])];
}

/** Bitnami's start scripts take configuration files from these folders. Sentinel is another server. */
const BITNAMI_FILES = /^\/(?:opt\/)?bitnami\/\w+\/(?:conf|config|etc|mounted-etc)\/(?!sentinel)/;

export function findLayout({ server, fields, mounts }: ServerContainer): DataLayout {
  const { image, bitnami } = server.facts;
  const isExact = imageFacts(server.image) !== undefined;
  const layout = { settings: dataSettings(server), programs: image.programs ?? [] };
  if (!isExact && isBitnami(server)) {
    const { dataDirectory: directory, volumes } = bitnami ?? {};
    return { ...layout, isExact: true, directory, volumes, configFiles: BITNAMI_FILES };
  }
  const mountPaths = mounts.map(({ path }) => path);
  const workingDir = textOf(fields['workingDir']);
  const { dataDirectory, volumes } = findDataPaths(image, server, mountPaths, workingDir);
  const directory = (image.usesWorkingDirectory && workingDir) || dataDirectory;
  return { ...layout, isExact, directory, volumes, configFiles: image.configFiles };
}

/** Returns the directories in a syntax that only the system's definition can read. */
export function findOwnDirectories({ server, fields, files }: ServerContainer): Directories {
  const findDirectories = server.facts.data?.findDirectories;
  if (!findDirectories) return undefined;
  const expansion = new Expansion();
  const expand = (text: string): string => expansion.expandScript(text, withAssignments(server.env, text));
  const expandedFiles = new Map([...files].map(([path, text]) => [path, expand(text)]));
  const directories = findDirectories({ ...server, commandLine: expand(server.commandLine) }, expandedFiles);
  if (directories === 'unreadable') return directories;
  const isRelative = (path: string): boolean => /^[\w.]/.test(path);
  return directories?.map((path) =>
    isRelative(path) ? `${textOf(fields['workingDir']) ?? ''}/${path}` : path,
  );
}

/**
 * Keeps only the files that the server's start uses, and adds their settings. A file is used if the image
 * reads it by itself, if the command line or another used file names it, or if `-config` names its folder.
 */
export function withSettingsOfFiles(container: ServerContainer, layout: DataLayout): ServerContainer {
  const { server, files } = container;
  const flags = container.settings.filter(({ name }) => /^--?config(?:-dir)?$/.test(name));
  const folders = flags.slice(0, MAX_DIRECTORIES).map(({ value }) => cleanPath(value));
  const isInFolder = (path: string): boolean => folders.some((folder) => contains(folder, path));
  const byDefault = [...files.keys()].filter((path) => layout.configFiles?.test(path) || isInFolder(path));
  const named = container.settings.filter(({ name }) => !server.env.has(name)).map(({ value }) => value);
  // The loop also visits the paths that it adds.
  const paths = new Set([...byDefault, ...named]);
  const used = new Map<string, string>();
  const fileSettings: Setting[] = [];
  for (const path of paths) {
    // An init container can write a variant for each pod, such as `server.properties.kafka-0`.
    const file = files.has(path) ? path : path.replace(/(?<=\.(?:conf|properties))\.[^/]*$/, '');
    const text = files.get(file);
    if (text === undefined || used.has(file)) continue;
    used.set(file, text);
    for (const name of findRelativeIncludes(text))
      paths.add(cleanPath(path.slice(0, -fileName(path).length) + name));
    for (const setting of parseFile(text, server)) {
      paths.add(setting.value);
      if (isDirectorySetting(setting.name, server)) fileSettings.push(setting);
    }
  }
  const hasVariable = layout.settings.some((name) => isVariable(name) && server.env.has(name));
  if (hasVariable && server.facts.image.prefersVariables) return { ...container, files: used };
  return { ...container, files: used, settings: [...container.settings, ...fileSettings] };
}

/** Returns the files that a configuration file includes from its own folder. */
const findRelativeIncludes = recently((text): readonly string[] =>
  [...text.matchAll(/^[ \t]{0,40}include[ \t"']{1,40}([\w.][\w./-]*)/gm)].map(([, name = '']) => name),
);

function isDirectorySetting(name: string, server: Server): boolean {
  return dataSettings(server).includes(name) || server.facts.image.logSettings?.includes(name) === true;
}

/** Returns the absolute paths in a configuration file or a script, each with its key. Lists have commas. */
function parseFile(text: string, { env }: Container): readonly Setting[] {
  const { variables, settingsWith } = readFile(text);
  return settingsWith(JSON.stringify(Object.fromEntries([...env].filter(([name]) => variables.has(name)))));
}

/** Many sets can share a file. Its settings differ only with the values of the variables that it mentions. */
const readFile = recently((text) => {
  const code = withoutClients(text.replace(/(?<!\S)#.*|^;.*/gm, ''));
  return {
    variables: new Set(code.match(/(?<=\$[({]?)\w+/g)),
    settingsWith: recently((values) => {
      const env = new Map(Object.entries(JSON.parse(values) as Record<string, string>));
      return settingsIn(new Expansion().expandScript(code, withAssignments(env, code)));
    }),
  };
});

function settingsIn(code: string): readonly Setting[] {
  const words = code
    // The rest of `${UNKNOWN}/db` isn't an absolute path.
    .replace(/(?<=[\w})])[})"']\//g, '_')
    .replaceAll(', ', ',')
    .split(/[\s"'=:;\\[\](){}]+/);
  const settings: Setting[] = [];
  for (const [i, value] of words.entries()) {
    if (!value.startsWith('/')) continue;
    // An item of a list in YAML starts with a dash.
    const keyIndex = words[i - 1] === '-' ? i - 2 : i - 1;
    const key = words[keyIndex] ?? '';
    const list = keyIndex < i - 1 && key.startsWith('/') ? settings.pop() : undefined;
    // Elasticsearch's `path.data` can be nested, beside `path.logs`.
    const isNested = key === 'data' && words.slice(Math.max(0, keyIndex - 3), keyIndex).includes('path');
    if (list) settings.push({ ...list, value: `${list.value},${value}` });
    else settings.push({ name: isNested ? 'path.data' : key, value });
  }
  return settings;
}

/** Returns the setting for the data directory that takes precedence. */
export function findSetting({ server, settings }: ServerContainer, layout: DataLayout): Setting | undefined {
  // A variable that is named like the key of a file has no effect.
  const names = layout.settings.filter((name) => isVariable(name) || !server.env.has(name));
  // Of a flag with one dash and the same flag with two, the last one counts.
  const isSame = (a: string, b: string): boolean =>
    a === b || (names.includes(b) && (a === `-${b}` || b === `-${a}`));
  return names.map((name) => settings.findLast((other) => isSame(name, other.name))).find(Boolean);
}

/** Elasticsearch takes its variables by the names of its settings, such as `path.data`. */
export const isVariable = (setting: string): boolean => /^(?:[A-Z]|path\.)/.test(setting);
