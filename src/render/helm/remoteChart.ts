import type { RemoteChart } from '../protocol.ts';

/** Returns whether a chart's name is safe as the name of a folder, and as an argument. */
export function isChartName(name: string): boolean {
  return /^\w[\w.-]*$/.test(name);
}

/** Returns whether Helm can download a chart without a plugin. Rejects placeholders, flags and paths. */
export function isDownloadable({ repository, name, version }: RemoteChart): boolean {
  const isRepository = /^(?:https?|oci):\/\/[\w.~:@%+/-]+$/.test(repository) || isChartName(repository);
  return isRepository && name.split('/').every(isChartName) && /^[\w.+*^~<>=!|, -]*$/.test(version);
}

/** Returns the chart at a URL that ends with its name. */
export function chartAt(url: string, version: string): RemoteChart {
  const slash = url.lastIndexOf('/');
  return { repository: url.slice(0, slash), name: url.slice(slash + 1), version };
}

/** Parses `https://charts.example.com/db@1.2.3`, `oci://example.com/charts/db` or `example/db@1.x`. */
export function parseChartAddress(address: string): RemoteChart | undefined {
  const slash = address.lastIndexOf('/');
  const [name = '', version = ''] = address.slice(slash + 1).split(/[@:](.*)/s);
  const chart = { repository: address.slice(0, slash), name, version };
  return slash > 0 && !name.endsWith('.tgz') && isDownloadable(chart) ? chart : undefined;
}

/** Reverses {@link parseChartAddress}, but leaves out a user name and password. */
export function chartAddress({ repository, name, version }: RemoteChart): string {
  const base = repositoryAddress(repository);
  return version === '' ? `${base}/${name}` : `${base}/${name}@${version}`;
}

const LOGIN = /^(\w+:\/\/)[^/]*@/;

export function hasLogin({ repository }: RemoteChart): boolean {
  return LOGIN.test(repository);
}

/** Returns a repository's URL without a user name, a password and a final slash. */
export function repositoryAddress(repository: string): string {
  return repository.replace(LOGIN, '$1').replace(/\/$/, '');
}
