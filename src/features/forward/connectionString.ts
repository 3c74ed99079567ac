export interface ServingContainer {
  readonly image: string;
  readonly ports: readonly number[];
  /** The values of {@link Protocol.variables}. */
  readonly env: ReadonlyMap<string, string>;
}

/** Writes connection strings for one kind of server. */
export interface Protocol {
  /** The environment variables from which the image reads credentials. */
  readonly variables: readonly string[];
  /** `address` is `host:port`. The result contains a password only if `env` does. */
  write(address: string, env: ReadonlyMap<string, string>): string;
  /** Writes a connection string for all members of a set. Undefined if clients can't discover the members through a proxy. */
  writeSet?(set: SetAddress, env: ReadonlyMap<string, string>): string;
  readonly port: number;
}

/** The addresses of a set's members within the cluster, and the proxy that reaches them. */
export interface SetAddress {
  /** Host names with ports. */
  readonly hosts: readonly string[];
  readonly command: string;
  readonly proxy: {
    readonly host: string;
    readonly port: string;
    readonly username: string;
    readonly password: string;
  };
}

interface System extends Protocol {
  /** Matches the last part of the image name. */
  readonly images: RegExp;
}

// The variable names come from the images' startup scripts (docker-library, mongodb and bitnami). The formats come from the MongoDB,
// libpq and Redis documentation.
const systems: readonly System[] = [
  {
    images: /^(mongo(db)?|mongodb-(community|enterprise)-server|percona-server-mongodb)$/,
    port: 27017,
    variables: [
      'MONGO_INITDB_ROOT_USERNAME',
      'MONGO_INITDB_ROOT_PASSWORD',
      'MONGODB_INITDB_ROOT_USERNAME',
      'MONGODB_INITDB_ROOT_PASSWORD',
      'MONGODB_ROOT_USER',
      'MONGODB_ROOT_PASSWORD',
      'MONGODB_REPLICA_SET_NAME',
    ],
    // Without directConnection, a replica set redirects clients to names that only resolve in the cluster.
    write: (address, env) => `mongodb://${mongoLogin(env)}${address}/?directConnection=true`,
    writeSet({ hosts, command, proxy }, env) {
      const replicaSet =
        /--replSet[= ]["']?([\w.-]+)/.exec(command)?.[1] ?? env.get('MONGODB_REPLICA_SET_NAME');
      const options = new URLSearchParams({
        ...(replicaSet === undefined ? {} : { replicaSet }),
        proxyHost: proxy.host,
        proxyPort: proxy.port,
        proxyUsername: proxy.username,
        proxyPassword: proxy.password,
      });
      return `mongodb://${mongoLogin(env)}${hosts.join(',')}/?${options.toString()}`;
    },
  },
  {
    images: /^(postgres(ql)?|postgis|timescaledb(-ha)?)$/,
    port: 5432,
    variables: [
      ...['POSTGRES_USER', 'POSTGRES_PASSWORD', 'POSTGRES_DB'],
      ...['POSTGRESQL_USERNAME', 'POSTGRESQL_PASSWORD', 'POSTGRESQL_DATABASE'],
    ],
    write: (address, env) => {
      const user = first(env, 'POSTGRES_USER', 'POSTGRESQL_USERNAME') ?? 'postgres';
      const password = first(env, 'POSTGRES_PASSWORD', 'POSTGRESQL_PASSWORD');
      const database = first(env, 'POSTGRES_DB', 'POSTGRESQL_DATABASE') ?? user;
      return `postgresql://${login(user, password)}${address}/${encodeURIComponent(database)}`;
    },
  },
  {
    images: /^(mysql|mariadb)$/,
    port: 3306,
    variables: ['MYSQL', 'MARIADB'].flatMap((system) =>
      ['USER', 'PASSWORD', 'DATABASE', 'ROOT_PASSWORD'].map((what) => `${system}_${what}`),
    ),
    write: (address, env) => {
      const user = first(env, 'MYSQL_USER', 'MARIADB_USER');
      const password =
        user === undefined
          ? first(env, 'MYSQL_ROOT_PASSWORD', 'MARIADB_ROOT_PASSWORD')
          : first(env, 'MYSQL_PASSWORD', 'MARIADB_PASSWORD');
      const database = first(env, 'MYSQL_DATABASE', 'MARIADB_DATABASE') ?? '';
      return `mysql://${login(user ?? 'root', password)}${address}/${encodeURIComponent(database)}`;
    },
  },
  {
    images: /^(redis|valkey)$/,
    port: 6379,
    variables: ['REDIS_PASSWORD', 'VALKEY_PASSWORD'],
    write: (address, env) => {
      const password = first(env, 'REDIS_PASSWORD', 'VALKEY_PASSWORD');
      return `redis://${login(password === undefined ? undefined : '', password)}${address}`;
    },
  },
  {
    images: /^elasticsearch$/,
    port: 9200,
    variables: ['ELASTIC_PASSWORD', 'xpack.security.http.ssl.enabled', 'xpack.security.enabled'],
    write: (address, env) => {
      const plain = ['xpack.security.http.ssl.enabled', 'xpack.security.enabled'].some(
        (key) => env.get(key) === 'false',
      );
      const password = env.get('ELASTIC_PASSWORD');
      return `${plain ? 'http' : 'https'}://${login(password === undefined ? undefined : 'elastic', password)}${address}`;
    },
  },
];

/** Returns the protocol of a port. Returns undefined if the image is unknown or the port has another purpose, such as metrics. */
export function protocolOf(
  { image, ports }: Pick<ServingContainer, 'image' | 'ports'>,
  port: number,
): Protocol | undefined {
  const [name = ''] = image.slice(image.lastIndexOf('/') + 1).split(/[:@]/);
  const system = systems.find(({ images }) => images.test(name));
  return system && (port === system.port || !ports.includes(system.port)) ? system : undefined;
}

function first(env: ReadonlyMap<string, string>, ...names: readonly string[]): string | undefined {
  return names.map((name) => env.get(name)).find((value) => value !== undefined);
}

function mongoLogin(env: ReadonlyMap<string, string>): string {
  const password = first(
    env,
    'MONGODB_INITDB_ROOT_PASSWORD',
    'MONGO_INITDB_ROOT_PASSWORD',
    'MONGODB_ROOT_PASSWORD',
  );
  const user = first(env, 'MONGODB_INITDB_ROOT_USERNAME', 'MONGO_INITDB_ROOT_USERNAME', 'MONGODB_ROOT_USER');
  return login(user ?? (password === undefined ? undefined : 'root'), password);
}

function login(user: string | undefined, password: string | undefined): string {
  if (user === undefined) return '';
  return `${encodeURIComponent(user)}${password === undefined ? '' : `:${encodeURIComponent(password)}`}@`;
}
