import { memo } from '../base/memo.ts';
import { type Files, importVariables, type ReadConfigMap, readFiles } from './configMaps.ts';
import {
  type Container,
  expansionFor,
  type Fields,
  fieldsOf,
  itemsOf,
  type PodIdentity,
  readContainer,
  textOf,
} from './container.ts';
import { type DataLocation, locateDirectories } from './dataLocation.ts';
import { systemFacts } from './images.ts';
import { cleanPath, contains, isPersistent, type Mount, resolveMounts } from './mounts.ts';
import { type ClassifiedContainer, classifyContainers } from './roles.ts';
import { detectServer } from './server.ts';
import { type Configuration, parseServerSettings, type Setting } from './serverSettings.ts';

export interface ContainerStorage {
  readonly name: string;
  readonly image: string;
  /** What it runs, with the variables and files that it gets from ConfigMaps. */
  readonly start: Container;
  readonly files: Files;
  readonly mounts: readonly Mount[];
  /** The settings whose values are absolute paths. */
  readonly paths: readonly Setting[];
  /** False only for a container that is known to run no server. */
  readonly isServer: boolean;
  /** True for a role without data, such as an arbiter. */
  readonly isStateless: boolean;
  /** Undefined for unknown images, and for containers that don't run their image's server. */
  readonly data: DataLocation | undefined;
  /** All directories that the server needs: `data`, and others such as that of a transaction log. */
  readonly directories: readonly DataLocation[];
  /** The variables and arguments, if they are too long to expand. Any change to them may move the data. */
  readonly unexpanded: string | undefined;
}

/** Aliases can repeat a container thousands of times, and each would read the same files. */
const MAX_CONFIGURED_CONTAINERS = 16;

/**
 * Describes the containers and native sidecars of a pod spec, which is given as JSON. The claims of
 * `claimTemplates` replace the volumes of the same name. Only the ConfigMaps of known systems are read.
 * `readVariables` reads those from which a container takes variables.
 */
export function analyzeStorage(
  podSpec: unknown,
  claimTemplates: readonly string[],
  pod: PodIdentity,
  readConfigMap: ReadConfigMap = () => undefined,
  readVariables = readConfigMap,
): readonly ContainerStorage[] {
  const claims = claimTemplates.map((name) => ({
    name,
    persistentVolumeClaim: { claimName: `${name}-${pod.name}` },
  }));
  const volumes = [...claims, ...itemsOf(fieldsOf(podSpec)['volumes'])];
  const configurations = new Map<Fields, Configuration>();
  const configurationOf = (container: Fields): Configuration =>
    systemFacts(textOf(container['image']) ?? '') && configurations.size < MAX_CONFIGURED_CONTAINERS
      ? memo(configurations, container, () => ({
          fields: importVariables(container, readVariables),
          files: readFiles(container, podSpec, readConfigMap),
        }))
      : { fields: container, files: new Map() };
  const containers = classifyContainers(podSpec, (container) => configurationOf(container).files);
  return containers.map((one) => describe(one, configurationOf(one.container), volumes, pod));
}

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

function describe(
  { container, role }: ClassifiedContainer,
  { fields, files }: Configuration,
  volumes: readonly unknown[],
  pod: PodIdentity,
): ContainerStorage {
  const name = textOf(fields['name']) ?? '';
  const expansion = expansionFor(fields);
  const start = readContainer(fields, pod, expansion);
  const mounts = resolveMounts(fields, volumes, start.env, expansion);
  const settings = parseServerSettings(start, expansion);
  const paths = distinctPaths(settings);
  const isServer = role === 'server';
  const server = isServer ? detectServer(fields, pod) : undefined;
  const isStateless = server?.facts.data?.isStateless?.(server, `${pod.name} ${name}`) ?? false;
  const hasEnvFrom = itemsOf(container['envFrom']).length > 0;
  const directories =
    server && !isStateless ? locateDirectories({ server, fields, files, mounts, settings, hasEnvFrom }) : [];
  const unexpanded = expansion.isComplete ? undefined : JSON.stringify([...start.env, start.words]);
  return {
    name,
    image: start.image,
    start,
    files,
    mounts,
    paths,
    isServer,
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
