import satisfies from 'semver/functions/satisfies.js';
import minVersion from 'semver/ranges/min-version.js';
import validRange from 'semver/ranges/valid.js';

/** Helm's ranges are those of npm, but can also have commas. */
function npmRange(range: string): string | undefined {
  return validRange(range.replaceAll(',', ' '), { loose: true }) ?? undefined;
}

export function isInRange(version: string, range: string): boolean {
  const valid = npmRange(range);
  return valid !== undefined && satisfies(version, valid, { loose: true });
}

/** Helm treats an incomplete version, such as `1.2`, as a range. */
export function isExactVersion(version: string): boolean {
  return /^v?\d+\.\d+\.\d+(?:[-+][\w.+-]+)?$/.test(version);
}

export function lowestVersion(range: string): string {
  return minVersion(npmRange(range) ?? '*')?.version ?? '0.0.0';
}
