import { type Fields, fieldsOf, firstValue, itemsOf } from './container.ts';
import type { Credentials, ReadLogin, UrlFormat } from './definition.ts';
import { classifyContainers } from './roles.ts';
import { detectServer, type Server } from './server.ts';

export interface ConnectionString {
  readonly text: string;
  readonly hasPassword: boolean;
  /** If true, `text` is only an address. The addresses of several members can be joined with commas. */
  readonly isAddress: boolean;
}

/** Returns whether a container, given as JSON, runs a known system and may give it a password. */
export function hasLogin(container: unknown): boolean {
  const server = detectServer(container);
  if (!server?.facts.login) return false;
  const isSet = (name: string): boolean => server.env.has(name) || server.env.has(`${name}_FILE`);
  const hasImports = itemsOf(fieldsOf(container)['envFrom']).length > 0;
  return hasImports || credentialVariableNames(server).some(isSet) || Boolean(credentialsOf(server).password);
}

/** Returns the container of a pod spec that clients log in to. A server precedes scripts with its image. */
export function findLoginServer(podSpec: unknown): { container: Fields; server: Server } | undefined {
  const known = classifyContainers(podSpec).filter(({ container }) => detectServer(container)?.facts.login);
  const { container } = known.find(({ role }) => role === 'server') ?? known[0] ?? {};
  const server = container && detectServer(container);
  return server && { container, server };
}

function urlFormatOf({ facts: { connectionString } }: Server): UrlFormat | undefined {
  return connectionString === 'addresses' ? undefined : connectionString;
}

/** Returns the variables that {@link credentialsOf} and {@link formatConnectionString} read from a server. */
export function credentialVariableNames(server: Server): readonly string[] {
  const { login = {} } = server.facts;
  return [...Object.values(login).flat(), ...(urlFormatOf(server)?.variables?.(server) ?? [])];
}

function loginOf({ env, facts }: Server): ReadLogin {
  return (key) => firstValue(env, facts.login?.[key]);
}

/** Returns the user and the password with which clients log in. */
export function credentialsOf(server: Server): Credentials {
  const login = loginOf(server);
  const ofUrl = urlFormatOf(server)?.credentials(login, server);
  return ofUrl ?? { username: login('username'), password: login('password') };
}

/** Returns the connection string for `address` (`host:port`), if the system has a known format. */
export function formatConnectionString(server: Server, address: string): ConnectionString | undefined {
  const format = server.facts.connectionString;
  if (format === 'addresses') return { text: address, hasPassword: false, isAddress: true };
  return format && formatUrl(format, server, address);
}

/** Returns a URL with the server's credentials. `address` can be a list, if the format allows that. */
export function formatUrl(format: UrlFormat, server: Server, address: string): ConnectionString {
  const login = loginOf(server);
  const { username, password } = format.credentials(login, server);
  const parts = [username, password].flatMap((part) => (part === undefined ? [] : encodeURIComponent(part)));
  const authority = parts.length === 0 ? address : `${parts.join(':')}@${address}`;
  const text = format.write(authority, server, login);
  return { text, hasPassword: password !== undefined, isAddress: false };
}
