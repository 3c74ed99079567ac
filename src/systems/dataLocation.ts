import { memo } from '../base/memo.ts';
import {
  type Container,
  type Expansion,
  expansionFor,
  type Fields,
  fieldsOf,
  isBitnami,
  itemsOf,
  type PodIdentity,
  readContainer,
  textOf,
} from './container.ts';
import { findProgramNames, joinArguments } from './flags.ts';
import { findDataPaths, imageFacts, type SystemFacts } from './images.ts';
import {
  cleanPath,
  contains,
  isPersistent,
  type Mount,
  mountAt,
  resolveMounts,
  type Storage,
} from './mounts.ts';
import { detectServer, type Server } from './server.ts';

// The one answer to "where is the data?". The linter and the plans only choose the words.

/** Where a well-known system keeps its data. */
export interface DataLocation {
  readonly facts: SystemFacts;
  /** The data directory according to the image, the variables and the arguments. */
  readonly path: string;
  /** The mount with the data. Unless `isCertain`, it can be one that the directory was probably moved to. */
  readonly mount: Mount | undefined;
  readonly storage: Storage;
  /** A setting for the directory that isn't an absolute path, such as a variable from a ConfigMap. */
  readonly unresolved?: string | undefined;
  /** False if a script or a configuration file may move it. */
  readonly isCertain: boolean;
  /** True if something that can't be read may have moved it to a persistent volume of the container. */
  readonly mayBeMoved: boolean;
}

/** A variable, or a word of the command line together with the word before it. */
interface Setting {
  readonly name: string;
  readonly value: string;
}

export interface ContainerStorage {
  readonly name: string;
  readonly image: string;
  readonly mounts: readonly Mount[];
  /** The settings whose values are absolute paths. */
  readonly paths: readonly Setting[];
  /** True for a role without data, such as an arbiter. */
  readonly isStateless: boolean;
  /** Undefined for unknown images, and for containers that don't run their image's server. */
  readonly data: DataLocation | undefined;
  /** All directories that the server needs: `data`, and others such as that of a transaction log. */
  readonly directories: readonly DataLocation[];
  /** The variables and arguments, if they are too long to expand. Any change to them may move the data. */
  readonly unexpanded: string | undefined;
}

/**
 * Describes the containers and native sidecars of a pod spec, which is given as JSON. The claims of
 * `claimTemplates` replace the volumes of the same name.
 */
export function analyzeStorage(
  podSpec: unknown,
  claimTemplates: readonly string[],
  pod: PodIdentity,
): readonly ContainerStorage[] {
  const { containers, initContainers, volumes } = fieldsOf(podSpec);
  const claims = claimTemplates.map((name) => ({
    name,
    persistentVolumeClaim: { claimName: `${name}-${pod.name}` },
  }));
  const sidecars = itemsOf(initContainers).filter((init) => fieldsOf(init)['restartPolicy'] === 'Always');
  const all = [...itemsOf(containers), ...sidecars].map((container) =>
    describe(container, [...claims, ...itemsOf(volumes)], pod),
  );
  // A sidecar can have the server's image and variables without its volume.
  const isSidecar = ({ facts, isCertain, mount }: DataLocation): boolean =>
    !isCertain &&
    all.some(({ data }) => data?.facts.system === facts.system && durability(data.mount) > durability(mount));
  return all.map((container) =>
    container.data && isSidecar(container.data)
      ? { ...container, data: undefined, directories: [] }
      : container,
  );
}

const durability = (mount: Mount | undefined): number => (mount ? 1 + Number(isPersistent(mount)) : 0);

const mostDurable = (mounts: readonly (Mount | undefined)[]): Mount | undefined =>
  mounts.toSorted((a, b) => durability(b) - durability(a))[0];

/** Returns the mounts with a pod's data. Without a known data directory, the most durable kind counts. */
export function dataMounts(containers: readonly ContainerStorage[]): readonly Mount[] {
  const known = containers.flatMap(serverMounts);
  const others = containers.flatMap(({ mounts, isStateless }) => (isStateless ? [] : mounts));
  if (known.length > 0) return known;
  const claims = others.filter(({ storage, path }) => storage === 'claim' && !/\/logs?(?:\/|$)/.test(path));
  if (claims.length > 0) return claims;
  const candidates = others.filter(({ mayHoldData, storage }) => mayHoldData && storage !== 'claim');
  return candidates.some(isPersistent) ? candidates.filter(isPersistent) : candidates;
}

/** Returns the mounts of a server's data and of its other directories, such as a transaction log. */
function serverMounts({ data, directories, mounts }: ContainerStorage): readonly Mount[] {
  if (!data?.mount) return [];
  const used = new Set(directories.map(({ mount }) => mount));
  return mounts.filter((mount) => used.has(mount) || (mount.mayHoldData && contains(data.path, mount.path)));
}

function describe(container: unknown, volumes: readonly unknown[], pod: PodIdentity): ContainerStorage {
  const fields = fieldsOf(container);
  const name = textOf(fields['name']) ?? '';
  const expansion = expansionFor(container);
  const start = readContainer(container, pod, expansion);
  const mounts = resolveMounts(container, volumes, start.env, expansion);
  const settings = parseServerSettings(start, expansion);
  const paths = distinctPaths(settings);
  const server = detectServer(container, pod);
  const isStateless = server?.facts.data?.isStateless?.(server, `${pod.name} ${name}`) ?? false;
  const directories = server && !isStateless ? locateAll({ server, fields, mounts, settings }) : [];
  const unexpanded = expansion.isComplete ? undefined : JSON.stringify([...start.env, start.words]);
  return {
    name,
    image: start.image,
    mounts,
    paths,
    isStateless,
    data: directories[0],
    directories,
    unexpanded,
  };
}

/** Variables can repeat a path thousands of times. */
function distinctPaths(settings: readonly Setting[]): readonly Setting[] {
  const paths = new Map<string, Setting>();
  for (const { name, value } of settings.filter(({ value }) => value.startsWith('/'))) {
    for (const path of value.split(','))
      memo(paths, `${name}=${path}`, () => ({ name, value: cleanPath(path) }));
  }
  return [...paths.values()];
}

/** Returns the variables, and then the arguments, which override them. */
function parseServerSettings(container: Container, expansion: Expansion): readonly Setting[] {
  const { env } = container;
  const tokens = expansion.expandScript(joinArguments(container), env).split(/[\s"'=;\\]+/);
  return [
    // A value from another object is unknown, but not empty.
    ...[...env].map(([name, value = `$(${name})`]) => ({ name, value })),
    ...tokens.map((value, i) => ({ name: tokens[i - 1] ?? '', value })),
  ].filter(({ value }) => value !== '');
}

/** How a server's image chooses its data directory. */
interface DataLayout {
  readonly directory: string | undefined;
  /** False for copies and rebuilds, which may have another default than `directory`. */
  readonly isExact: boolean;
  readonly settings: readonly string[];
  readonly programs: readonly string[];
  /** The VOLUMEs of the image that are known to hide a mount above them. */
  readonly volumes?: readonly string[] | undefined;
}

/** Returns the flags and variables that move a server's data directory, in the order of precedence. */
export function dataSettings(server: Server): readonly string[] {
  const { image, images, bitnami } = server.facts;
  const own = image.dataSettings ?? [];
  if (imageFacts(server.image) || image !== images[0] || !bitnami?.dataSettings) return own;
  // An unknown copy can be of either image.
  return isBitnami(server) ? bitnami.dataSettings : [...new Set([...bitnami.dataSettings, ...own])];
}

function findLayout({ server, fields, mounts }: ServerContainer): DataLayout {
  const { image, bitnami } = server.facts;
  const isExact = imageFacts(server.image) !== undefined;
  const layout = { settings: dataSettings(server), programs: image.programs ?? [] };
  if (!isExact && isBitnami(server))
    return { ...layout, isExact: true, directory: bitnami?.dataDirectory, volumes: bitnami?.volumes };
  const mountPaths = mounts.map(({ path }) => path);
  const { dataDirectory, volumes } = findDataPaths(image, server, mountPaths);
  if (!isExact) return { ...layout, isExact, directory: dataDirectory };
  const workingDirectory = image.usesWorkingDirectory && textOf(fields['workingDir']);
  return { ...layout, isExact, directory: workingDirectory || dataDirectory, volumes };
}

interface ServerContainer {
  readonly server: Server;
  readonly fields: Fields;
  readonly mounts: readonly Mount[];
  readonly settings: readonly Setting[];
}

/** Returns the data directories, and then the directory of the transaction log. */
function locateAll(container: ServerContainer): readonly DataLocation[] {
  const layout = findLayout(container);
  const facts = imageFacts(container.server.image);
  const logDirectory = facts?.dataPaths[1];
  if (!facts || logDirectory === undefined) return locate(container, layout);
  const logLayout = { ...layout, directory: logDirectory, settings: facts.image.logSettings ?? [] };
  // A setting for one directory is no sign that the other one has moved.
  const without = (names: readonly string[]): ServerContainer => ({
    ...container,
    settings: container.settings.filter(({ name }) => !names.includes(name)),
  });
  const data = locate(without(logLayout.settings), layout);
  return data.length > 0 ? [...data, ...locate(without(layout.settings), logLayout)] : [];
}

function locate(container: ServerContainer, layout: DataLayout): readonly DataLocation[] {
  const { server, mounts } = container;
  const directory = findDataDirectory(container, layout);
  if (!directory) return [];
  const { paths, isSet, unresolved, hasHiddenSettings } = directory;
  const { facts } = server;
  const isServer = mayRunServer(container, layout, isSet);
  const isCertain = isServer && directory.isCertain;
  const mayBeMoved = hasHiddenSettings && mounts.some(canKeepData);
  const hasTelltaleMount = mounts.some(({ path }) => path === facts.image.telltaleMount);
  const subfolder = facts.data?.findSubfolder?.(server) ?? '';
  return paths.flatMap((path) => {
    const visible = mounts.filter((mount) => !isHidden(mount, path, layout));
    const candidates = visible.filter(({ mayHoldData }) => mayHoldData);
    const own = mountAt(visible, cleanPath(`${path}/${subfolder}`));
    // For another image or program, only a volume at or below the directory suggests that it is used.
    const below = isServer ? [] : candidates.filter((mount) => contains(path, mount.path));
    const nearest = mostDurable([own, ...below]);
    if (!isServer && !nearest && !hasTelltaleMount) return [];
    const mount = nearest ?? (hasHiddenSettings && !isSet ? mostDurable(candidates) : undefined);
    const storage = mount?.storage ?? 'container';
    return { facts, path, mount, storage, unresolved, isCertain, mayBeMoved };
  });
}

/** Some systems call their data a log, so a claim for logs counts, except in /var/log. */
function canKeepData(mount: Mount): boolean {
  const isForLogs = mount.storage === 'claim' && !mount.isReadOnly && /(?<!^\/var)\/logs?\b/.test(mount.path);
  return isPersistent(mount) && (mount.mayHoldData || isForLogs);
}

function mayRunServer(container: ServerContainer, layout: DataLayout, hasDirectory: boolean): boolean {
  if (startOf(container, layout) !== 'other') return layout.isExact || hasDirectory;
  return hasDirectory && findProgramNames(container.server).some((name) => name.endsWith('.sh'));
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
  return isHiddenInScript || hasConfigFile(container);
}

/** Returns whether a file, a ConfigMap or a setting suggests that a volume at another path has the data. */
function hasSignsOfMove(container: ServerContainer, layout: DataLayout): boolean {
  const { fields, settings } = container;
  const envFrom = itemsOf(fields['envFrom']).filter((source) => !fieldsOf(source)['secretRef']);
  const others = settings.filter(({ value }) => !value.endsWith('.log'));
  return (
    hasHiddenFiles(container, layout) ||
    mayBeSet({ ...container, fields: { envFrom }, settings: others }, layout)
  );
}

/** Returns whether something that can't be read may override a setting for the data directory. */
function mayBeOverridden(container: ServerContainer, layout: DataLayout, { name }: Setting): boolean {
  // The command line has the last word.
  if (!container.server.env.has(name)) return false;
  const stronger = layout.settings.slice(0, layout.settings.indexOf(name));
  const mayBeImported =
    itemsOf(container.fields['envFrom']).length > 0 && stronger.some((other) => /^[A-Z]/.test(other));
  // A rebuild has its own start script.
  return mayBeImported || !layout.isExact || hasHiddenFiles(container, layout);
}

/** The runtime mounts a temporary directory at the image's VOLUME, which hides a volume above it. */
function isHidden(mount: Mount, path: string, { volumes = [] }: DataLayout): boolean {
  const volume = volumes.find((other) => contains(other, path));
  return volume !== undefined && isPersistent(mount) && mount.path !== volume && contains(mount.path, volume);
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

interface Directory extends Pick<DataLocation, 'unresolved' | 'isCertain'> {
  /** A setting can list several directories. */
  readonly paths: readonly string[];
  readonly isSet: boolean;
  /** True if a file, a script or another object may set the directory. */
  readonly hasHiddenSettings: boolean;
}

/** Each directory is compared with all mounts. */
const MAX_DIRECTORIES = 32;

function findDataDirectory(container: ServerContainer, layout: DataLayout): Directory | undefined {
  const { settings, fields } = container;
  const setting = layout.settings
    .map((name) => settings.findLast((other) => other.name === name))
    .find(Boolean);
  const isDirect = startOf(container, layout) === 'direct';
  if (setting?.value.startsWith('/')) {
    const isCertain = isDirect && (setting.name.startsWith('-') || !hasConfigFile(container));
    const hasHiddenSettings = mayBeOverridden(container, layout, setting);
    const listed = setting.value.split(',', MAX_DIRECTORIES).map((path) => path.trim());
    const paths = listed.filter((path) => path.startsWith('/')).map((path) => cleanPath(path));
    return { paths, isSet: true, isCertain, hasHiddenSettings };
  }
  if (layout.directory === undefined) return undefined;
  const byDefault = { paths: [cleanPath(layout.directory)], isSet: false };
  if (setting)
    return { ...byDefault, unresolved: withKey(setting, fields), isCertain: false, hasHiddenSettings: true };
  const isCertain = isDirect && !hasConfigFile(container) && !mayBeSet(container, layout);
  return { ...byDefault, isCertain, hasHiddenSettings: hasSignsOfMove(container, layout) };
}

/** Adds the key that a variable takes its value from. The object's name may only have a new hash. */
function withKey(setting: Setting, { env }: ServerContainer['fields']): string {
  const variable = itemsOf(env)
    .map(fieldsOf)
    .find(({ name }) => name === setting.name);
  const { configMapKeyRef, secretKeyRef } = fieldsOf(variable?.['valueFrom']);
  return [setting.value, textOf(fieldsOf(configMapKeyRef ?? secretKeyRef)['key'])].join();
}

function hasConfigFile({ server, mounts }: ServerContainer): boolean {
  const file = /\.(?:conf|cnf|cfg|properties|ya?ml)(?![\w.-])/;
  const flag = /(?<!\S)(?:-f|--?config|--defaults|config_file)\b/;
  const line = joinArguments(server);
  if (file.test(line) || flag.test(line)) return true;
  if (imageFacts(server.image)?.image.readsOnlyNamedFiles) return false;
  return mounts.some(({ path }) => file.test(path) || /\/(?:etc|conf|config)\b/.test(path));
}

/** Returns whether `envFrom` or a setting that the image's definition doesn't list may move the directory. */
function mayBeSet({ fields, mounts, settings }: ServerContainer, layout: DataLayout): boolean {
  if (itemsOf(fields['envFrom']).length > 0 && layout.settings.some((name) => !name.startsWith('-')))
    return true;
  return settings.some(({ value }) => {
    const mount = value.startsWith('/') ? mountAt(mounts, value) : undefined;
    return mount?.mayHoldData && isPersistent(mount);
  });
}
