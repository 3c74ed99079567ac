import { parseImageVersion } from './images.ts';
import { expand, firstValue, isBitnami, type Server } from './server.ts';

// The formats come from the documentation of MongoDB, libpq, MySQL Shell and redis-cli. The clients of the
// other systems take addresses.

interface Credentials {
  readonly username?: string | undefined;
  readonly password?: string | undefined;
}

/** Writes the URL of one kind of server. */
interface UrlFormat {
  /** Variables that the functions read, apart from those of the system's login. */
  readonly variables?: readonly string[];
  credentials(server: Server): Credentials;
  /** `authority` is `user:password@host:port`. */
  write(authority: string, server: Server): string;
}

const setting = ({ env, facts }: Server, key: keyof Server['facts']['login']): string | undefined =>
  firstValue(env, facts.login[key]);

/** Returns the credentials of a user who has a default name, and exists only with a password. */
function withPassword(username: string, password: string | undefined): Credentials {
  return password === undefined ? {} : { username, password };
}

function mongoTls({ commandLine, env }: Server): string {
  return `${commandLine} ${env.get('MONGODB_EXTRA_FLAGS')}`.includes('requireTLS') ? '&tls=true' : '';
}

const mongodb: UrlFormat = {
  variables: ['MONGODB_REPLICA_SET_NAME', 'MONGODB_EXTRA_FLAGS'],
  credentials(server) {
    const [username, password] = [setting(server, 'username'), setting(server, 'password')];
    return username === undefined ? withPassword('root', password) : { username, password };
  },
  // Without directConnection, a replica set redirects clients to names that only resolve in the cluster.
  write: (authority, server) => `mongodb://${authority}/?directConnection=true${mongoTls(server)}`,
};

const postgres: UrlFormat = {
  credentials: (server) => ({
    username: setting(server, 'username') ?? 'postgres',
    password: setting(server, 'password'),
  }),
  write(authority, server) {
    // Only the official image creates a database with the name of the user.
    const byDefault = isBitnami(server) ? undefined : setting(server, 'username');
    return `postgresql://${authority}/${encodeURIComponent(setting(server, 'database') ?? byDefault ?? 'postgres')}`;
  },
};

const mysql: UrlFormat = {
  credentials(server) {
    const username = setting(server, 'username');
    return username === undefined
      ? { username: 'root', password: setting(server, 'root-password') }
      : { username, password: setting(server, 'password') };
  },
  // For `localhost`, MySQL's clients ignore the port, and use the Unix socket of a local server.
  write: (authority, server) =>
    `mysql://${authority.replace('@localhost:', '@127.0.0.1:')}/${encodeURIComponent(setting(server, 'database') ?? '')}`,
};

const redisTls = ['REDIS_TLS_ENABLED', 'VALKEY_TLS_ENABLED'];

const redis: UrlFormat = {
  variables: redisTls,
  // Without a user name, redis-cli logs in as the user "".
  credentials: (server) => withPassword('default', requiredPassword(server) ?? setting(server, 'password')),
  write: (authority, { env }) => `${firstValue(env, redisTls) === 'yes' ? 'rediss' : 'redis'}://${authority}`,
};

/** Returns the argument of `--requirepass`, and the variable in it: `$(NAME)`, `${NAME}` or `$NAME`. */
function requirepass({ words, commandLine }: Server): {
  argument?: string | undefined;
  variable?: string | undefined;
} {
  const option = words.indexOf('--requirepass');
  const inScript = /--requirepass[ =](?:"([^"]*)"|'([^']*)'|(\S+))/.exec(commandLine)?.slice(1).find(Boolean);
  const argument = option < 0 ? inScript : words[option + 1];
  return { argument, variable: /^\$[({]?(\w+)[)}]?$/.exec(argument ?? '')?.[1] };
}

function requiredPassword(server: Server): string | undefined {
  const { argument, variable } = requirepass(server);
  return variable === undefined ? argument : firstValue(server.env, [variable]);
}

const elasticsearchTls = [
  'xpack.security.http.ssl.enabled',
  'xpack.security.enabled',
  'ELASTICSEARCH_ENABLE_REST_TLS',
];

const elasticsearch: UrlFormat = {
  variables: elasticsearchTls,
  credentials: (server) => withPassword('elastic', setting(server, 'password')),
  write(authority, server) {
    const [http, security, bitnami] = elasticsearchTls.map((name) => server.env.get(name));
    // Since version 8, Elastic's image creates a certificate by itself.
    const byDefault =
      !isBitnami(server) && (parseImageVersion(server.image)?.[0] ?? 8) >= 8 && security !== 'false';
    return `${(http ?? bitnami ?? String(byDefault)) === 'true' ? 'https' : 'http'}://${authority}`;
  },
};

const urlFormats: Readonly<Record<string, UrlFormat>> = {
  mongodb,
  postgres,
  mysql,
  mariadb: mysql,
  redis,
  valkey: redis,
  elasticsearch,
};

/** The clients of these systems take comma-separated addresses, without credentials. */
const addressLists = ['kafka', 'zookeeper', 'cassandra'];

/** Returns the variables that {@link formatConnectionString} reads from a server. */
export function credentialVariableNames(server: Server): readonly string[] {
  const format = urlFormats[server.facts.system];
  if (!format) return [];
  const login = Object.values(server.facts.login).flat();
  return login.concat(format.variables ?? [], requirepass(server).variable ?? []);
}

export interface ConnectionString {
  readonly text: string;
  readonly hasPassword: boolean;
  /** If true, `text` is only an address. The addresses of several members can be joined with commas. */
  readonly isAddress: boolean;
}

/** Returns the connection string for `address` (`host:port`), if the system has a known format. */
export function formatConnectionString(server: Server, address: string): ConnectionString | undefined {
  const { system } = server.facts;
  if (addressLists.includes(system)) return { text: address, hasPassword: false, isAddress: true };
  const format = urlFormats[system];
  return format && url(format, server, address);
}

export interface Proxy {
  readonly host: string;
  readonly port: string;
  readonly username: string;
  readonly password: string;
}

/**
 * Returns the connection string of a MongoDB replica set behind a SOCKS proxy. `hosts` are the members' names
 * and ports in the cluster.
 */
export function replicaSetString(server: Server, hosts: readonly string[], proxy: Proxy): ConnectionString {
  const { commandLine, env } = server;
  const replicaSet =
    /--replSet[= ]["']?([\w.-]+)/.exec(expand(commandLine, env))?.[1] ?? env.get('MONGODB_REPLICA_SET_NAME');
  const options = new URLSearchParams({
    ...(replicaSet === undefined ? {} : { replicaSet }),
    proxyHost: proxy.host,
    proxyPort: proxy.port,
    proxyUsername: proxy.username,
    proxyPassword: proxy.password,
  });
  const write = (authority: string): string =>
    `mongodb://${authority}/?${options.toString()}${mongoTls(server)}`;
  return url({ ...mongodb, write }, server, hosts.join(','));
}

function url(format: UrlFormat, server: Server, address: string): ConnectionString {
  const { username, password } = format.credentials(server);
  const login = [username, password].flatMap((part) => (part === undefined ? [] : encodeURIComponent(part)));
  const authority = login.length === 0 ? address : `${login.join(':')}@${address}`;
  return { text: format.write(authority, server), hasPassword: password !== undefined, isAddress: false };
}
