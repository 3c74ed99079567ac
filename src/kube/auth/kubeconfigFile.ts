import { isAbsolute, join, dirname } from 'node:path';
import * as l10n from '@vscode/l10n';
import { newClusters, newContexts, newUsers } from '@kubernetes/client-node/dist/config_types.js';
import type { Cluster, Context, User } from '@kubernetes/client-node/dist/config_types.js';
import { FAILSAFE_SCHEMA, YAMLException, boolCoreTag, load, nullCoreTag } from 'js-yaml';
import { UserError } from '../../base/errors.ts';
import type { ClusterEntry, ExecEntry, Impersonation, UserEntry } from './types.ts';

/** The content of a file. Names are unique, and paths are absolute. */
export interface KubeconfigFile {
  readonly file: string;
  readonly currentContext: string | undefined;
  readonly clusters: readonly ClusterEntry[];
  readonly users: readonly UserEntry[];
  readonly contexts: readonly Context[];
}

type Fields = Readonly<Record<string, unknown>>;

// Reads numbers as strings, because a name or token can consist of digits.
const SCHEMA = FAILSAFE_SCHEMA.withTags(nullCoreTag, boolCoreTag);

/**
 * Parses a kubeconfig file. `file` is its absolute path. Returns undefined if it is empty.
 * @throws UserError (`bad-kubeconfig`) with the path and line number. It never quotes the file, which may contain secrets.
 */
export function parseKubeconfigFile(file: string, text: string): KubeconfigFile | undefined {
  const content = parse(file, text);
  if (content == null) return undefined;
  if (!isFields(content)) throw bad(file, l10n.t('it must contain a YAML mapping'));
  for (const list of ['clusters', 'users', 'contexts']) {
    if (content[list] != null && !Array.isArray(content[list])) {
      throw bad(file, l10n.t('{0} must be a list', list));
    }
    assertUniqueNames(file, list, entries(content, list));
  }
  const folder = dirname(file);
  const current = content['current-context'];
  return {
    file,
    currentContext: typeof current === 'string' && current !== '' ? current : undefined,
    clusters: entries(content, 'clusters').flatMap((entry) =>
      newClusters([entry], { onInvalidEntry: 'filter' }).map((c) =>
        clusterEntry(c, fields(entry.cluster), folder),
      ),
    ),
    users: entries(content, 'users').flatMap((entry) => {
      const user = fields(entry.user);
      // Drop the nonstandard `token-file` field, or the library would read that file immediately. The standard field is `tokenFile`.
      const safe = { ...entry, user: { ...user, 'token-file': undefined } };
      return newUsers([safe], { onInvalidEntry: 'filter' }).map((u) => userEntry(u, user, folder));
    }),
    contexts: newContexts(entries(content, 'contexts'), { onInvalidEntry: 'filter' }),
  };
}

function parse(file: string, text: string): unknown {
  // The parser rejects input that contains no YAML document.
  if (text.replace(/^[ \t]*#.*$|^---[ \t]*$/gm, '').trim() === '') return undefined;
  try {
    return load(text, { schema: SCHEMA });
  } catch (error) {
    if (!(error instanceof YAMLException)) throw error;
    // The parser's message quotes the text, which may contain a password.
    const { line, column } = error.mark ?? { line: 0, column: 0 };
    throw bad(file, l10n.t('YAML syntax error on line {0}, column {1}', line + 1, column + 1));
  }
}

function clusterEntry(cluster: Cluster, raw: Fields, folder: string): ClusterEntry {
  const extension = entries(raw, 'extensions').find((e) => e.name === 'client.authentication.k8s.io/exec');
  return {
    name: cluster.name,
    server: cluster.server,
    insecure: cluster.skipTLSVerify,
    disableCompression: raw['disable-compression'] === true,
    ...optional('caData', cluster.caData),
    ...optional('caFile', absolute(folder, cluster.caFile)),
    ...optional('tlsServerName', cluster.tlsServerName),
    ...optional('proxyUrl', cluster.proxyUrl),
    ...(extension === undefined ? {} : { execConfig: extension.extension }),
  };
}

function userEntry(user: User, raw: Fields, folder: string): UserEntry {
  const exec = isFields(user.exec) ? execEntry(user.exec, folder) : undefined;
  const provider = isFields(user.authProvider) ? user.authProvider : undefined;
  const as = impersonation(raw);
  return {
    name: user.name,
    ...optional('certData', user.certData),
    ...optional('certFile', absolute(folder, user.certFile)),
    ...optional('keyData', user.keyData),
    ...optional('keyFile', absolute(folder, user.keyFile)),
    ...optional('token', user.token),
    ...optional('tokenFile', absolute(folder, raw.tokenFile)),
    ...optional('username', user.username),
    ...optional('password', user.password),
    ...(exec ? { exec } : {}),
    ...(provider ? { authProvider: { name: text(provider.name), config: texts(provider.config) } } : {}),
    ...(as ? { as } : {}),
  };
}

function execEntry(raw: Fields, folder: string): ExecEntry {
  const command = text(raw.command);
  const env = list(raw.env).filter(isFields);
  return {
    apiVersion: text(raw.apiVersion),
    // A name is looked up in PATH. A path is relative to the kubeconfig file.
    command: /[/\\]/.test(command) ? (absolute(folder, command) ?? command) : command,
    args: list(raw.args).map(text),
    env: Object.fromEntries(env.map((e) => [text(e.name), text(e.value)])),
    provideClusterInfo: raw.provideClusterInfo === true,
    interactiveMode: text(raw.interactiveMode) || 'IfAvailable',
    folder,
    ...optional('installHint', raw.installHint),
  };
}

function impersonation(raw: Fields): Impersonation | undefined {
  const user = text(raw.as);
  const uid = text(raw['as-uid']);
  const groups = list(raw['as-groups']).map(text);
  const extra = Object.fromEntries(
    Object.entries(fields(raw['as-user-extra'])).map(([key, values]) => [key, list(values).map(text)]),
  );
  if (user === '' && uid === '' && groups.length === 0 && Object.keys(extra).length === 0) return undefined;
  return { user, groups, extra, ...optional('uid', uid) };
}

function assertUniqueNames(file: string, what: string, all: readonly Fields[]): void {
  const seen = new Set<unknown>();
  for (const { name } of all) {
    if (seen.has(name)) throw bad(file, l10n.t('duplicate name "{0}" in {1}', text(name), what));
    seen.add(name);
  }
}

function bad(file: string, why: string): UserError {
  return new UserError({
    code: 'bad-kubeconfig',
    message: l10n.t('Invalid kubeconfig {0}: {1}.', file, why),
    remedy: l10n.t('Correct the file. `kubectl config view` shows whether it is valid.'),
  });
}

const isFields = (value: unknown): value is Fields =>
  typeof value === 'object' && value !== null && !Array.isArray(value);
const fields = (value: unknown): Fields => (isFields(value) ? value : {});
const list = (value: unknown): readonly unknown[] => (Array.isArray(value) ? value : []);
const entries = (of: Fields, name: string): readonly Fields[] => list(of[name]).filter(isFields);
const text = (value: unknown): string =>
  typeof value === 'string' ? value : typeof value === 'boolean' ? String(value) : '';
const texts = (value: unknown): Record<string, string> =>
  Object.fromEntries(Object.entries(fields(value)).map(([key, v]) => [key, text(v)]));

function optional<K extends string>(key: K, value: unknown): { readonly [P in K]?: string } {
  const string = text(value);
  return string === '' ? {} : ({ [key]: string } as { readonly [P in K]?: string });
}

function absolute(folder: string, path: unknown): string | undefined {
  const string = text(path);
  if (string === '') return undefined;
  return isAbsolute(string) ? string : join(folder, string);
}
