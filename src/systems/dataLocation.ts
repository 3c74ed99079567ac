import { fieldsOf, itemsOf, textOf } from './container.ts';
import { findProgramNames, joinArguments } from './flags.ts';
import type { SystemFacts } from './images.ts';
import { cleanPath, contains, isPersistent, type Mount, mountAt, type Storage } from './mounts.ts';
import {
  type DataLayout,
  findLayout,
  findOwnDirectories,
  findSetting,
  isVariable,
  MAX_DIRECTORIES,
  type ServerContainer,
  type Setting,
  withSettingsOfFiles,
} from './serverSettings.ts';

// The one answer to "where is the data?". It chooses a server's directories, finds their mounts, and judges
// how certain that is. The linter and the plans only choose the words.

/** Why a directory counts as the data directory. */
export type Basis =
  /** A readable setting names it. The `name` is absent for a syntax that the system's definition reads. */
  | { readonly type: 'setting'; readonly name?: string }
  /** It is the image's default, and no readable setting names another one. */
  | { readonly type: 'default' }
  /** It is only the usual one. `setting` identifies the unreadable value, if one is known to exist. */
  | { readonly type: 'unreadable'; readonly setting?: string };

/** Where a well-known system keeps its data. */
export interface DataLocation {
  readonly facts: SystemFacts;
  readonly path: string;
  readonly basis: Basis;
  /**
   * - `likely`: a script, a configuration file or a rebuilt image could move the directory.
   * - `doubtful`: it isn't persistent, but there are signs that the server doesn't use it. That is no reason
   *   to call the data safe.
   */
  readonly certainty: 'certain' | 'likely' | 'doubtful';
  /** The mount at or above the directory. */
  readonly mount: Mount | undefined;
  readonly storage: Storage;
  /** A VOLUME of the image, which hides the persistent volume above the directory. */
  readonly hidingVolume: string | undefined;
}

/** Returns the data directories, and then the directory of the transaction log. */
export function locateDirectories(serverContainer: ServerContainer): readonly DataLocation[] {
  const layout = findLayout(serverContainer);
  const container = withSettingsOfFiles(serverContainer, layout);
  const { image } = container.server.facts;
  const logDirectory = layout.directory === image.dataPaths?.[0] ? image.dataPaths?.[1] : undefined;
  if (logDirectory === undefined) return locate(container, layout);
  const logLayout = { ...layout, directory: logDirectory, settings: image.logSettings ?? [] };
  // A setting for one directory is no sign that the other one has moved.
  const without = (names: readonly string[]): ServerContainer => ({
    ...container,
    settings: container.settings.filter(({ name }) => !names.includes(name)),
  });
  const data = locate(without(logLayout.settings), layout);
  // In a configuration file, the log is with the data unless it has its own setting.
  const setting = findSetting(container, layout);
  const isFromFile = setting !== undefined && !isVariable(setting.name);
  const hasOwnLog = !isFromFile || findSetting(container, logLayout) !== undefined;
  return hasOwnLog ? [...data, ...locate(without(layout.settings), logLayout)] : data;
}

function locate(container: ServerContainer, layout: DataLayout): readonly DataLocation[] {
  const { server, mounts } = container;
  const { paths, basis } = chooseDirectories(container, layout);
  const subfolder = server.facts.data?.findSubfolder?.(server) ?? '';
  const mayBeUnused = isUnfamiliar(container, layout, basis);
  const mayBeMoved = hasSignsOfMove(container, layout, basis) && mounts.some(canKeepData);
  const certaintyOfBasis = isCertain(container, layout, basis) ? 'certain' : 'likely';
  return paths.map((path) => {
    const innermost = mountAt(mounts, cleanPath(`${path}/${subfolder}`));
    const hidingVolume = innermost && findHidingVolume(innermost, path, layout);
    const mount = hidingVolume === undefined ? innermost : undefined;
    const storage = mount?.storage ?? 'container';
    const isDoubtful = (mayBeUnused && !mount) || (mayBeMoved && !isPersistent({ storage }));
    const certainty = isDoubtful ? 'doubtful' : certaintyOfBasis;
    return { facts: server.facts, path, basis, certainty, mount, storage, hidingVolume };
  });
}

function chooseDirectories(
  container: ServerContainer,
  layout: DataLayout,
): { paths: readonly string[]; basis: Basis } {
  const ownDirectories = findOwnDirectories(container);
  if (ownDirectories === 'unreadable')
    return { paths: usualPaths(container, layout), basis: { type: 'unreadable' } };
  const setting = ownDirectories ? undefined : findSetting(container, layout);
  const values = ownDirectories ?? setting?.value.split(',', MAX_DIRECTORIES).map((path) => path.trim());
  if (!values)
    return { paths: layout.directory ? [cleanPath(layout.directory)] : [], basis: { type: 'default' } };
  if (values[0]?.startsWith('/') === false) {
    const value = setting ? withKey(setting, container.fields) : values.join();
    return { paths: usualPaths(container, layout), basis: { type: 'unreadable', setting: value } };
  }
  const paths = values.slice(0, MAX_DIRECTORIES).filter((path) => path.startsWith('/'));
  return { paths: paths.map(cleanPath), basis: { type: 'setting', name: setting?.name } };
}

/** Returns the directory that stands in for an unreadable one. Prefers a usual one that has a volume. */
function usualPaths({ server, mounts }: ServerContainer, { directory }: DataLayout): readonly string[] {
  if (directory === undefined) return [];
  const usual = [...(server.facts.data?.usualMounts ?? []), cleanPath(directory)];
  const mounted = usual.filter((path) => mounts.some((mount) => mount.path === path && isPersistent(mount)));
  return (mounted.length > 0 ? mounted : usual).slice(0, 1);
}

/** Adds the key that a variable takes its value from. The object's name may only have a new hash. */
function withKey(setting: Setting, { env }: ServerContainer['fields']): string {
  const variable = itemsOf(env)
    .map(fieldsOf)
    .find(({ name }) => name === setting.name);
  const { configMapKeyRef, secretKeyRef } = fieldsOf(variable?.['valueFrom']);
  return [setting.value, textOf(fieldsOf(configMapKeyRef ?? secretKeyRef)['key'])].join();
}

/** The runtime mounts a temporary directory at the image's VOLUME, which hides a volume above it. */
function findHidingVolume(mount: Mount, path: string, { volumes = [] }: DataLayout): string | undefined {
  if (!isPersistent(mount)) return undefined;
  return volumes.find(
    (volume) => contains(volume, path) && mount.path !== volume && contains(mount.path, volume),
  );
}

function isCertain(container: ServerContainer, layout: DataLayout, basis: Basis): boolean {
  if (basis.type === 'unreadable' || startOf(container, layout) !== 'direct') return false;
  // A flag overrides any file.
  if (basis.type === 'setting') return basis.name?.startsWith('-') || !hasConfigFile(container, layout);
  return layout.isExact && !hasConfigFile(container, layout) && !mayBeSet(container, layout);
}

/** Returns whether the container may run another program, keep no files, or have a rebuild's own default. */
function isUnfamiliar(container: ServerContainer, layout: DataLayout, basis: Basis): boolean {
  if (startOf(container, layout) === 'other') return true;
  if (basis.type === 'unreadable' && basis.setting === undefined) return true;
  const { telltaleMount } = container.server.facts.image;
  return (
    basis.type !== 'setting' &&
    !layout.isExact &&
    !container.mounts.some(({ path }) => path === telltaleMount)
  );
}

/** Returns whether something that can't be read, or a setting that we don't know, may move the directory. */
function hasSignsOfMove(container: ServerContainer, layout: DataLayout, basis: Basis): boolean {
  if (basis.type === 'unreadable') return true;
  if (basis.type === 'setting') return mayBeOverridden(container, layout, basis.name);
  const { fields, settings } = container;
  const lacksConfigMap = itemsOf(fields['envFrom']).some((source) => !fieldsOf(source)['secretRef']);
  const others = settings.filter(({ value }) => !value.endsWith('.log'));
  return (
    hasHiddenFiles(container, layout) ||
    mayBeSet({ ...container, hasEnvFrom: lacksConfigMap, settings: others }, layout)
  );
}

/** Returns whether something that can't be read may override a setting for the data directory. */
function mayBeOverridden(container: ServerContainer, layout: DataLayout, name?: string): boolean {
  // The command line has the last word.
  if (name === undefined || !container.server.env.has(name)) return false;
  const stronger = layout.settings.slice(0, layout.settings.indexOf(name));
  const mayBeImported = itemsOf(container.fields['envFrom']).length > 0 && stronger.some(isVariable);
  // A rebuild has its own start script.
  return mayBeImported || !layout.isExact || hasHiddenFiles(container, layout);
}

/** Some systems call their data a log, so a claim for logs counts, except in /var/log. */
function canKeepData(mount: Mount): boolean {
  const isForLogs = mount.storage === 'claim' && !mount.isReadOnly && /(?<!^\/var)\/logs?\b/.test(mount.path);
  return isPersistent(mount) && (mount.mayHoldData || isForLogs);
}

/** Returns whether a script or a configuration file, which can't be read, has a say in the server's start. */
function hasHiddenFiles(container: ServerContainer, layout: DataLayout): boolean {
  const { commandLine, facts } = container.server;
  const runsOwnScript =
    facts.image.startScript !== undefined && commandLine.includes(facts.image.startScript);
  const isHiddenInScript =
    startOf(container, layout) !== 'direct' &&
    !runsOwnScript &&
    !findProgramNames(container.server).some((name) => layout.programs.includes(name));
  return isHiddenInScript || (hasConfigFile(container, layout) && container.files.size === 0);
}

/** Returns whether a container starts the server directly or with a script, or runs something else. */
function startOf(
  { server, fields }: ServerContainer,
  { programs }: DataLayout,
): 'direct' | 'script' | 'other' {
  const named = findProgramNames(server);
  const [first = '-'] = server.words;
  const hasOnlyArguments = itemsOf(fields['command']).length === 0 && /^-|\.conf$/.test(first);
  if (hasOnlyArguments || programs.includes(named[0] ?? '')) return 'direct';
  const startsServer = (name: string): boolean =>
    programs.includes(name) || /entrypoint|^(?:start|run|setup|launch)\b/.test(name);
  return named.some(startsServer) ? 'script' : 'other';
}

function hasConfigFile({ server, mounts }: ServerContainer, { configFiles }: DataLayout): boolean {
  const file = /\.(?:conf|cnf|cfg|properties|ya?ml)(?![\w.-])/;
  const flag = /(?<!\S)(?:-f|--?config|--defaults|config_file)\b/;
  const line = joinArguments(server);
  if (file.test(line) || flag.test(line)) return true;
  if (!configFiles) return false;
  return mounts.some(({ path }) => file.test(path) || /\/(?:etc|conf|config)\b/.test(path));
}

/** Returns whether `envFrom` or a setting that the image's definition doesn't list may move the directory. */
function mayBeSet({ hasEnvFrom, mounts, settings }: ServerContainer, layout: DataLayout): boolean {
  if (hasEnvFrom && layout.settings.some(isVariable)) return true;
  return settings.some(({ value }) => {
    const mount = value.startsWith('/') ? mountAt(mounts, value) : undefined;
    return mount?.mayHoldData && isPersistent(mount);
  });
}
