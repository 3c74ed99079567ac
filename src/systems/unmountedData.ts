import { isSameJson } from '../base/json.ts';
import { memo } from '../base/memo.ts';
import { anyOf, inSequence } from '../base/patterns.ts';
import { fieldsOf, itemsOf, textOf } from './container.ts';
import { parseImageReference } from './imageReference.ts';
import { imageFacts } from './images.ts';
import { contains, isPersistent, type Mount, mountAt, persistentLocation } from './mounts.ts';
import type { ContainerStorage } from './podStorage.ts';
import { detectServer } from './server.ts';
import { dataSettings } from './serverSettings.ts';

/** A mount whose files still exist, but no longer where the container looks for them. */
export interface UnmountedData {
  readonly mount: Mount;
  /** False if a script, a configuration file or an unknown image may still find them. */
  readonly isCertain: boolean;
}

type Containers = readonly ContainerStorage[];

/** Compares the containers of a pod with those of its successor. */
export function unmountedData(before: Containers, after: Containers): readonly UnmountedData[] {
  const added = after.filter(({ name }) => !before.some((old) => old.name === name));
  return before.flatMap((old) =>
    old.mounts
      .filter((mount) => holdsData(old, mount, before))
      .flatMap((mount) => {
        const namesake = after.find(({ name }) => name === old.name);
        const successors = namesake
          ? [namesake]
          : added.filter((next) => hasSameImage(old, next) || reaches(next, mount));
        if (successors.some((next) => !mayLookElsewhere(old, next, mount) && keeps(old, next, mount)))
          return [];
        const isGone = !after.some((next) => reaches(next, mount));
        const hasDataDirectory = old.data?.mount === mount;
        // A removed container takes nothing from the pod if another one still has the volume.
        const isMissed = hasDataDirectory || (isGone && (mount.storage === 'claim' || old.isServer));
        if (successors.length === 0 && !isMissed) return [];
        const isKnown =
          hasDataDirectory &&
          [old, ...successors].every(({ data, unexpanded }) => data?.certainty === 'certain' && !unexpanded);
        return { mount, isCertain: isGone || isKnown };
      }),
  );
}

/** Returns false for sockets and logs on the node, and for a sidecar's view of another container's data. */
function holdsData(container: ContainerStorage, mount: Mount, all: Containers): boolean {
  if (mount.source === undefined) return false;
  if (container.data?.mount === mount) return true;
  const isOwner = ({ data, mounts }: ContainerStorage): boolean =>
    mounts.some(
      (other) =>
        other.source === mount.source &&
        other.subPath === mount.subPath &&
        (other === data?.mount || (other.mayHoldData && mount.isReadOnly)),
    );
  if (all.some((other) => other !== container && isOwner(other))) return false;
  return mount.storage === 'claim' || mount.mayHoldData;
}

function hasSameImage(old: ContainerStorage, next: ContainerStorage): boolean {
  return parseImageReference(old.image).repository === parseImageReference(next.image).repository;
}

/** Returns whether a container has any of a mount's files, at any path. */
function reaches({ mounts }: ContainerStorage, mount: Mount): boolean {
  const wanted = persistentLocation([mount], mount.path) ?? '';
  return mounts
    .flatMap(({ path }) => persistentLocation(mounts, path) ?? [])
    .some((address) => contains(address, wanted) || contains(wanted, address));
}

/** Returns whether something that can't be read decides if a server still finds its data. */
function mayLookElsewhere(old: ContainerStorage, next: ContainerStorage, mount: Mount): boolean {
  if (old.unexpanded !== next.unexpanded) return true;
  const { data } = old;
  if (data?.certainty === 'doubtful' && next.data && next.data.certainty !== 'certain')
    return !hasSameFiles(old, mount.path, next, mount.path);
  if (data?.mount !== mount) return false;
  if (!next.data) return data.certainty === 'certain' && !hasSameImage(old, next);
  if (data.basis.type !== 'unreadable') return next.data.basis.type === 'unreadable';
  // The same unknown setting can't lead to two directories.
  return !isSameJson(data.basis, next.data.basis) || data.path !== next.data.path;
}

/** Returns whether the next container finds the data that the old one has in a mount. */
function keeps(old: ContainerStorage, next: ContainerStorage, mount: Mount): boolean {
  if (!old.data || !next.data) return keepsPaths(old, next, mount);
  const [from, to] = [old.data.path, next.data.path];
  const staysMounted = next.data.mount?.source === mount.source;
  if (mountAt(old.mounts, from) === mount && isPersistent(old.data)) {
    // A further directory, such as that of a transaction log, can be on the same volume.
    const others = directoriesOf(old).filter((path) => path !== from && mountAt(old.mounts, path) === mount);
    return hasSameFiles(old, from, next, to) && others.every((path) => isNamedIn(next, old, path));
  }
  if (contains(from, mount.path))
    return hasSameFiles(old, mount.path, next, to + mount.path.slice(from.length));
  // The volume was at the wrong path, so it has none of the data.
  if (!isPersistent(old.data) && old.data.certainty !== 'doubtful' && staysMounted) return true;
  return (old.data.mount !== mount || staysMounted) && keepsPaths(old, next, mount);
}

/** Without a known data directory in a mount, the paths in variables and arguments show how it is used. */
function keepsPaths(old: ContainerStorage, next: ContainerStorage, mount: Mount): boolean {
  const isInMount = (path: string): boolean => mountAt(old.mounts, path) === mount;
  const named = directoriesOf(old).filter(isInMount);
  if (named.length > 0) return named.every((path) => isNamedIn(next, old, path));
  if (hasSameFiles(old, mount.path, next, mount.path) && !overridesDefault(old, next, mount)) return true;
  const origins = [mount.path, ...old.paths.map(({ value }) => value).filter(isInMount)];
  return origins.some((path) => isNamedIn(next, old, path));
}

/** Returns whether a setting or the image of the next container leads to a directory of the old one. */
function isNamedIn(next: ContainerStorage, old: ContainerStorage, path: string): boolean {
  const directories = directoriesOf(next);
  const hasSetting = directories.length > 0 && directoriesOf(old).includes(path);
  const targets = hasSetting ? directories : next.paths.map(({ value }) => value);
  // Most paths stay the same, which saves comparing each with all others.
  if (targets.includes(path) && hasSameFiles(old, path, next, path)) return true;
  return [...targets, next.data?.path].some((to) => to !== undefined && hasSameFiles(old, path, next, to));
}

/** Returns whether a new setting may move data that an image keeps in a mount by default. */
function overridesDefault(old: ContainerStorage, next: ContainerStorage, mount: Mount): boolean {
  const isDefault = old.data
    ? old.data.mount === mount || imageFacts(old.image)?.dataPaths.includes(mount.path)
    : directoriesOf(old).length === 0;
  const paths = next.paths.filter(
    ({ name }) => !/home|backup/i.test(name) && !old.paths.some((other) => other.name === name),
  );
  const isOldMount = (to: string): boolean =>
    old.mounts.some(({ path, source }) => source && hasSameFiles(old, path, next, to));
  return Boolean(isDefault) && !directoriesOf({ paths }).every(isOldMount);
}

const knownDirectories = new WeakMap<ContainerStorage['paths'], readonly string[]>();

/** Returns the paths in settings such as `DATA_DIR`, `--storage.tsdb.path` and MinIO's `server /data`. */
function directoriesOf({ paths }: Pick<ContainerStorage, 'paths'>): readonly string[] {
  const namesData = (name: string): boolean =>
    /(?:data|storage|[-_]store|_home|^--?(?:dir|root|path)|^server)$/i.test(name) ||
    (/data|storage|db.?(?:dir|path)|wal|state|log.dirs/i.test(name) &&
      /(?:dirs?|directory|path|root|folder)$/i.test(name));
  return memo(knownDirectories, paths, () =>
    paths.filter(({ name }) => !name.includes('/') && namesData(name)).map(({ value }) => value),
  );
}

/** Returns whether two directories are the same, and no new volume hides a part of it. */
function hasSameFiles(old: ContainerStorage, from: string, next: ContainerStorage, to: string): boolean {
  const inner = next.mounts.filter(({ path, mayHoldData }) => mayHoldData && contains(to, path));
  return ['', ...inner.map(({ path }) => path.slice(to.length))].every((rest) => {
    const address = persistentLocation(old.mounts, from + rest);
    return address === undefined || address === persistentLocation(next.mounts, to + rest);
  });
}

/** Returns the keys of a ConfigMap or Secret from which a container takes its data directory. */
export function dataDirectoryKeys(container: unknown, kind: string, name: string): readonly unknown[] {
  const { env, envFrom } = fieldsOf(container);
  const server = detectServer(container);
  const settings = server ? dataSettings(server) : [];
  const source = kind === 'Secret' ? 'secret' : 'configMap';
  const readsAll = itemsOf(envFrom).some(
    (entry) => fieldsOf(fieldsOf(entry)[`${source}Ref`])['name'] === name,
  );
  const references = itemsOf(env)
    .map(fieldsOf)
    .filter((variable) => settings.includes(textOf(variable['name']) ?? ''))
    .map(({ valueFrom }) => fieldsOf(fieldsOf(valueFrom)[`${source}KeyRef`]))
    .filter((reference) => reference['name'] === name);
  return [...(readsAll ? settings : []), ...references.map(({ key }) => key)];
}

const DIRECTORY_KEY = anyOf(
  /dir|dbfilename|appenddirname|data_?(?:log)?dir(?:ectory)?|dbPath/gim,
  /(?:metadata\.)?log\.dirs?|path\.data|data_file_directories/gim,
);
const VALUE_OR_LIST = /\b.*(?:\n {0,40}- .*)*/gim;
const DIRECTORY_SETTING = inSequence(/^[ \t]{0,40}/gim, DIRECTORY_KEY, VALUE_OR_LIST);

/** Returns the lines that say where a server keeps its data, from the `data` of a ConfigMap. */
export function directorySettings(files: unknown): string | undefined {
  return Object.values(files ?? {})
    .join('\n')
    .match(DIRECTORY_SETTING)
    ?.toSorted()
    .join();
}
