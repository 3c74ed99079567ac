import { recently } from '../base/memo.ts';

/** Public registries that serve the images of Docker Hub, under the same names. */
const MIRRORS = [
  'public.ecr.aws/docker/',
  'mirror.gcr.io/',
  'mcr.microsoft.com/mirror/docker/',
  'index.docker.io/',
  'registry-1.docker.io/',
];

interface ImageReference {
  readonly repository: string;
  readonly tag: string | undefined;
  readonly digest: string | undefined;
}

/**
 * Parses an image reference (distribution/reference). Expands `mongo`, and its name in a public mirror, to
 * `docker.io/library/mongo`.
 */
export const parseImageReference = recently((image): ImageReference => {
  const [name = '', digest] = image.split('@');
  const colon = name.lastIndexOf(':');
  const tagged = colon > name.lastIndexOf('/');
  const path = tagged ? name.slice(0, colon) : name;
  const first = path.split('/')[0] ?? '';
  const hasHost = path.includes('/') && (/[.:]/.test(first) || first === 'localhost');
  const mirror = MIRRORS.find((prefix) => path.startsWith(prefix)) ?? '';
  const full = hasHost && !mirror ? path : `docker.io/${path.slice(mirror.length)}`;
  return {
    repository: /^docker\.io\/[^/]+$/.test(full) ? full.replace('docker.io/', 'docker.io/library/') : full,
    tag: tagged ? name.slice(colon + 1) : undefined,
    digest,
  };
});

/** Returns the name without registry, folder, tag or digest: `redis` for `bitnami/redis:8`. */
export function imageName(image: string): string {
  const { repository } = parseImageReference(image);
  return repository.slice(repository.lastIndexOf('/') + 1);
}

/** Returns the version in a tag: `[8, 0, 4]` for `8.0.4-noble`, `[3, 5, 1]` for `v3.5.1`. */
export function parseImageVersion(image: string): readonly number[] | undefined {
  const digits = /^v?(\d+(?:\.\d+)*)(?![\w.])/.exec(parseImageReference(image).tag ?? '')?.[1];
  return digits?.split('.').map(Number);
}

const latestTags = /^(?:latest|lts|alpine|management)\b/;
/** In official images, these follow the newest release. Older ones, such as `bullseye`, stay behind. */
const currentBaseSystems = /^(?:bookworm|trixie|noble|oracle|alpine3\.2[2-9])$/;

/** Returns whether an image has no tag, or one that follows the newest release. A digest pins any tag. */
export function isLatest(image: string): boolean {
  const { repository, tag = 'latest', digest } = parseImageReference(image);
  if (digest !== undefined) return false;
  return latestTags.test(tag) || (repository.includes('/library/') && currentBaseSystems.test(tag));
}

/** Returns false if the tag or digest doesn't show the version. */
export function isAtLeast(image: string, since: readonly number[]): boolean {
  const version = parseImageVersion(image);
  if (!version) return isLatest(image);
  // A short tag such as 8 stands for its newest release.
  const differences = since.map((part, i) => (version[i] ?? part) - part);
  return (differences.find((difference) => difference !== 0) ?? 0) >= 0;
}
