import { type Container, isBitnami, readContainer } from './container.ts';
import type { DataPaths, ImageDefinition, ImageTraits, SystemDefinition } from './definition.ts';
import { imageName, isAtLeast, parseImageReference, parseImageVersion } from './imageReference.ts';
import { type SystemId, systems } from './known/systems.ts';
import { otherImages } from './otherImages.ts';

/** The facts that hold for every image of a system, including copies and rebuilds. */
export interface SystemFacts extends SystemDefinition {
  readonly system: SystemId;
  /** The known image that has the same name. A rebuild can differ from it. */
  readonly image: ImageDefinition;
}

/** The facts about a known image, for its tag. */
export interface ImageFacts extends SystemFacts {
  /** The directories that need a volume, the main one first. Empty if they are set by arguments. */
  readonly dataPaths: readonly string[];
  readonly uid: number | undefined;
  readonly gid: number | undefined;
  readonly initEnv: readonly string[];
  /** The release line of the tag and its last day, if that is known and has passed. */
  readonly endOfLife: { readonly line: string; readonly day: string } | undefined;
}

const knownImages: readonly SystemFacts[] = (Object.keys(systems) as SystemId[]).flatMap((system) =>
  systems[system].images.map((image) => ({ ...systems[system], system, image })),
);

const byRepository = new Map(
  knownImages.flatMap((facts) => facts.image.repositories.map((repository) => [repository, facts] as const)),
);

const byName = new Map(
  knownImages.flatMap((facts) => {
    const { repositories, aliases = [] } = facts.image;
    return [...repositories.map(imageName), ...aliases].map((name) => [name, facts] as const);
  }),
);

const found = new Map<string, ImageFacts | undefined>();

/** Returns the facts about an image that a system lists under this very name. */
export function imageFacts(image: string | undefined): ImageFacts | undefined {
  if (image === undefined || image === '') return undefined;
  if (found.has(image)) return found.get(image);
  const system = byRepository.get(parseImageReference(image).repository);
  const facts = system && factsOfTag(system, image);
  if (found.size > 1000) found.clear(); // each typed character adds an entry
  found.set(image, facts);
  return facts;
}

/** Like {@link imageFacts}, but also recognizes copies and rebuilds, such as `bitnami/zookeeper`. */
export function systemFacts(image: string): SystemFacts | undefined {
  return byName.get(imageName(image));
}

function factsOfTag(facts: SystemFacts, image: string): ImageFacts {
  const { uid, gid, alpine, initEnv = [] } = facts.image;
  const isAlpine = parseImageReference(image).tag?.includes('alpine');
  return {
    ...facts,
    uid,
    gid,
    ...(isAlpine && alpine),
    initEnv,
    dataPaths: findDataPaths(facts.image, readContainer({ image }), []).dataPaths,
    endOfLife: findEndOfLife(facts.image, parseImageVersion(image) ?? []),
  };
}

/** Returns where an image keeps its data if no setting moves it. */
export function findDataPaths(
  image: ImageDefinition,
  container: Container,
  mountPaths: readonly string[],
  workingDir?: string,
): DataPaths {
  const { dataPaths = [], dataDirectory = dataPaths[0], volumes = [] } = image;
  return image.findDataPaths?.(container, mountPaths, workingDir) ?? { dataPaths, dataDirectory, volumes };
}

export function releaseLineOf(image: ImageDefinition, version: readonly number[]): string {
  return image.releaseLine?.(version) ?? version.slice(0, 2).join('.');
}

function findEndOfLife(image: ImageDefinition, version: readonly number[]): ImageFacts['endOfLife'] {
  const line = releaseLineOf(image, version);
  const day = image.endOfLife?.[line];
  return day === undefined ? undefined : { line, day };
}

/** Returns what is known about the names that an image accepts. */
export function imageTraits(image: string): Partial<ImageTraits> {
  if (isBitnami({ image }))
    return systemFacts(image)?.bitnami ?? otherImage(`docker.io/bitnami/${imageName(image)}`);
  return imageFacts(image)?.image ?? otherImage(parseImageReference(image).repository);
}

function otherImage(repository: string): Partial<ImageTraits> {
  return otherImages.find(({ repositories }) => repositories.includes(repository)) ?? {};
}

const nonRootImages = [...knownImages.map(({ image }) => image), ...otherImages].filter(
  ({ nonRootUser }) => nonRootUser,
);

/** Returns the user of an image that is known not to take over its volumes as root. */
export function imageUser(image: string, variables: readonly (string | undefined)[]): number | undefined {
  // bitnami/containers, "As this is a non-root container" in the READMEs
  if (isBitnami({ image }) && systemFacts(image)) return 1001;
  // A copy in another registry has the same user.
  const { repository } = parseImageReference(image);
  const isCopy = (original: string): boolean => repository.endsWith(original.slice(original.indexOf('/')));
  const user = nonRootImages.find(({ repositories }) => repositories.some(isCopy))?.nonRootUser;
  const [major] = parseImageVersion(image) ?? [];
  if (!user || major === undefined) return user?.uid;
  const { uid, since = [], takesOver } = user;
  if (takesOver && major < takesOver.before && variables.includes(takesOver.variable)) return undefined;
  return isAtLeast(image, since) ? uid : undefined;
}

/** The image that a scaffold uses. */
export interface RecommendedImage extends ImageFacts {
  /** The name without a tag, and without the default registry. */
  readonly repository: string;
  readonly tag: string;
  readonly uid: number;
  readonly grace: number;
  readonly dataPath: string;
}

/** Returns the facts about a system's first image. @throws Error if it lacks a tag, a user or a data path */
export function recommended(system: SystemId): RecommendedImage {
  const { repositories, tag } = systems[system].images[0];
  const facts = imageFacts(`${repositories[0]}:${tag}`);
  const { uid, grace = 60, dataPaths: [dataPath] = [] } = facts ?? {};
  if (!facts || tag === undefined || uid === undefined || dataPath === undefined)
    throw new Error(`The first image of ${system} needs the fields tag, uid and dataPaths for a scaffold.`);
  const repository = repositories[0].replace(/^docker\.io\/(?:library\/)?/, '');
  return { ...facts, repository, tag, uid, grace, dataPath };
}
