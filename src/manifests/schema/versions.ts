import releases from './releases.json' with { type: 'json' };

/** A minor version of Kubernetes, such as 34 for Kubernetes 1.34. */
export type Version = number;

/** Limits a fact to the versions from `since` up to `until`. */
export interface Versioned {
  readonly since?: Version;
  readonly until?: Version;
}

export function appliesTo({ since = 0, until = Infinity }: Versioned, version: Version): boolean {
  return since <= version && version <= until;
}

/** The known versions, the oldest first. */
export const versions: readonly Version[] = releases.map((release) => Number(release.split('.')[1]));
export const newestVersion: Version = Math.max(...versions);
/** The versions that a cluster is assumed to have if its own is unknown. Kubernetes maintains three. */
export const recentVersions: readonly Version[] = versions.slice(-3);

/**
 * Parses `1.34`, `v1.34.4` or `1.34+`. Returns undefined for other texts. A version before the oldest known
 * one counts as that one. The result can be newer than {@link newestVersion}.
 */
export function parseVersion(text: string): Version | undefined {
  const minor = /^v?1\.(\d+)(?:[.+-].*)?$/.exec(text.trim())?.[1];
  return minor === undefined ? undefined : Math.max(Number(minor), ...versions.slice(0, 1));
}

export function versionText(version: Version): string {
  return `1.${version}`;
}
