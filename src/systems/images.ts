// Tags as of 2026-11-23, from the projects' websites and the sources of their images.

/**
 * The variables from which a system's images read credentials. The first of each list belongs to the official
 * image. Most also have a form that ends in `_FILE`.
 */
export type Login = Partial<
  Record<'username' | 'password' | 'database' | 'root-password', readonly string[]>
>;

export interface ImageFacts {
  /** An ID such as `mongodb`. Several images can contain the same system. */
  readonly system: string;
  readonly title: string;
  /** The recommended image, without a tag and without the default registry. */
  readonly repository: string;
  /** Whether the system needs a majority of its voting members to be available. See `runsVoter`. */
  readonly quorum: boolean;
  /** Whether members must discover each other before they can become ready. */
  readonly peers: boolean;
  /** Members either join one at a time, or start together because none is ready without the others. */
  readonly order: 'one-by-one' | 'all-at-once' | undefined;
  /** The directories that need a volume, the main one first. Empty if they are set by arguments. */
  readonly dataPaths: readonly string[];
  /** The ports that the system listens on, starting with the client port. */
  readonly ports: readonly number[];
  readonly login: Login;
  readonly uid: number | undefined;
  /** The ID of the group that should own the volumes. */
  readonly gid: number | undefined;
  /** The time that the system may need to shut down, in seconds. */
  readonly grace: number | undefined;
  /** Variables that only the image's start script reads. */
  readonly initEnv: readonly string[];
  /** The tag in the system's scaffold, if it has one. */
  readonly tag: string | undefined;
  /** The release line of the tag and its last day, if that is known and has passed. */
  readonly endOfLife: { readonly line: string; readonly day: string } | undefined;
}

interface Row extends Partial<Omit<ImageFacts, 'endOfLife' | 'initEnv' | 'dataPaths' | 'ports'>> {
  readonly system: string;
  readonly title: string;
  /** The full image names. Like every list in this table, this is a space-separated string. */
  readonly images: string;
  /** The base names of other images with this system. Their users, paths and start scripts can differ. */
  readonly aliases?: string;
  readonly data?: string;
  /** The default data directory, if it isn't the first of `data`. */
  readonly directory?: string;
  readonly dataSettings?: string;
  /** The data directory of Bitnami's image, followed by the variables that only this image reads. */
  readonly bitnami?: string;
  readonly programs?: string;
  readonly ports: string;
  readonly env?: string;
  /**
   * Unmaintained release lines, written as `line=date`. A floating tag, such as `5`, has the date of its
   * newest line. Lines that had a release after their announced date aren't listed.
   */
  readonly unmaintainedLines?: string;
  readonly alpineGid?: number;
}

const library = 'docker.io/library/';

const mysqlLogin = (...prefixes: readonly string[]): Login => ({
  // Bitnami's secondaries have only the password of their primary.
  'root-password': prefixes.flatMap((prefix) => [
    `${prefix}_ROOT_PASSWORD`,
    `${prefix}_MASTER_ROOT_PASSWORD`,
  ]),
  username: prefixes.map((prefix) => `${prefix}_USER`),
  password: prefixes.map((prefix) => `${prefix}_PASSWORD`),
  database: prefixes.map((prefix) => `${prefix}_DATABASE`),
});

// Users, groups, paths and variables are from the images' Dockerfiles and start scripts.
const rows: readonly Row[] = [
  {
    system: 'mongodb',
    title: 'MongoDB',
    images: `${library}mongo`,
    aliases: 'mongodb mongodb-community-server mongodb-enterprise-server percona-server-mongodb',
    login: {
      username: ['MONGO_INITDB_ROOT_USERNAME', 'MONGODB_INITDB_ROOT_USERNAME', 'MONGODB_ROOT_USER'],
      password: ['MONGO_INITDB_ROOT_PASSWORD', 'MONGODB_INITDB_ROOT_PASSWORD', 'MONGODB_ROOT_PASSWORD'],
    },
    data: '/data/db',
    dataSettings: '--dbpath',
    bitnami: '/bitnami/mongodb/data/db MONGODB_DATA_DIR',
    programs: 'mongod',
    ports: '27017',
    uid: 999,
    gid: 999,
    quorum: true,
    peers: true,
    grace: 60,
    env: 'MONGO_INITDB_ROOT_USERNAME MONGO_INITDB_ROOT_PASSWORD MONGO_INITDB_DATABASE',
    tag: '8.0.29',
    // endoflife.date/mongodb, compared with the history of docker-library/mongo.
    unmaintainedLines: '3.4=2020-01-31 3.6=2021-04-30 3=2021-04-30 4.0=2022-04-30',
  },
  {
    system: 'mysql',
    title: 'MySQL',
    images: `${library}mysql`,
    login: mysqlLogin('MYSQL'),
    data: '/var/lib/mysql',
    dataSettings: '--datadir',
    bitnami: '/bitnami/mysql/data MYSQL_DATA_DIR',
    programs: 'mysqld mysqld_safe',
    ports: '3306 33060',
    uid: 999,
    gid: 999,
    grace: 120,
    env: 'MYSQL_ROOT_PASSWORD MYSQL_ALLOW_EMPTY_PASSWORD MYSQL_RANDOM_ROOT_PASSWORD MYSQL_DATABASE MYSQL_USER MYSQL_PASSWORD MYSQL_ROOT_HOST',
    tag: '8.4.11',
    // endoflife.date/mysql, compared with the history of docker-library/mysql.
    unmaintainedLines: '5.6=2021-02-28 5.7=2023-10-31 5=2023-10-31 8.0=2026-04-30',
  },
  {
    system: 'mariadb',
    title: 'MariaDB',
    images: `${library}mariadb`,
    login: mysqlLogin('MARIADB', 'MYSQL'),
    data: '/var/lib/mysql',
    dataSettings: '--datadir',
    bitnami: '/bitnami/mariadb/data MARIADB_DATA_DIR',
    programs: 'mariadbd mysqld mysqld_safe',
    ports: '3306',
    uid: 999,
    gid: 999,
    grace: 120,
    env: 'MARIADB_ROOT_PASSWORD MARIADB_ROOT_PASSWORD_HASH MARIADB_ALLOW_EMPTY_ROOT_PASSWORD MARIADB_RANDOM_ROOT_PASSWORD MARIADB_DATABASE MARIADB_USER MARIADB_PASSWORD MYSQL_ROOT_PASSWORD MYSQL_ALLOW_EMPTY_PASSWORD MYSQL_RANDOM_ROOT_PASSWORD MYSQL_DATABASE MYSQL_USER MYSQL_PASSWORD',
  },
  {
    system: 'postgres',
    title: 'PostgreSQL',
    images: `${library}postgres`,
    aliases: 'postgresql postgis pgvector timescaledb timescaledb-ha',
    login: {
      username: ['POSTGRES_USER', 'POSTGRESQL_USERNAME', 'POSTGRESQL_USER'],
      password: ['POSTGRES_PASSWORD', 'POSTGRESQL_PASSWORD'],
      database: ['POSTGRES_DB', 'POSTGRES_DATABASE', 'POSTGRESQL_DATABASE'],
    },
    data: '/var/lib/postgresql/data',
    dataSettings: 'data_directory -D PGDATA',
    bitnami: '/bitnami/postgresql/data POSTGRESQL_DATA_DIR',
    programs: 'postgres',
    ports: '5432',
    uid: 999,
    gid: 999,
    alpineGid: 70,
    grace: 60,
    env: 'POSTGRES_PASSWORD POSTGRES_USER POSTGRES_DB POSTGRES_INITDB_ARGS POSTGRES_INITDB_WALDIR POSTGRES_HOST_AUTH_METHOD',
    tag: '18.6',
    // endoflife.date/postgresql, compared with the history of docker-library/postgres.
    unmaintainedLines: '9.6=2021-11-11 9=2021-11-11 10=2022-11-10 11=2023-11-09 12=2024-11-21 13=2025-11-13',
  },
  {
    system: 'cassandra',
    title: 'Cassandra',
    images: `${library}cassandra`,
    login: { password: ['CASSANDRA_PASSWORD'] },
    data: '/var/lib/cassandra',
    bitnami: '/bitnami/cassandra/data',
    programs: 'cassandra',
    ports: '9042 7000 7001 7199',
    uid: 999,
    gid: 999,
    peers: true,
    order: 'one-by-one',
    grace: 300,
    env: 'CASSANDRA_SEEDS CASSANDRA_CLUSTER_NAME CASSANDRA_DC CASSANDRA_RACK CASSANDRA_ENDPOINT_SNITCH CASSANDRA_NUM_TOKENS',
    tag: '5.0.9',
  },
  {
    system: 'zookeeper',
    title: 'ZooKeeper',
    images: `${library}zookeeper`,
    login: { password: ['ZOO_CLIENT_PASSWORD'] },
    data: '/data /datalog',
    dataSettings: 'ZOO_DATA_DIR',
    bitnami: '/bitnami/zookeeper/data',
    programs: 'zkServer.sh',
    ports: '2181 2888 3888 8080',
    uid: 1000,
    gid: 1000,
    quorum: true,
    peers: true,
    order: 'all-at-once',
    env: 'ZOO_MY_ID ZOO_SERVERS ZOO_TICK_TIME ZOO_CFG_EXTRA ZOO_STANDALONE_ENABLED ZOO_4LW_COMMANDS_WHITELIST',
    tag: '3.9.5',
  },
  {
    system: 'zookeeper',
    title: 'ZooKeeper',
    images: 'docker.io/confluentinc/cp-zookeeper',
    data: '/var/lib/zookeeper/data /var/lib/zookeeper/log',
    ports: '2181 2888 3888',
    uid: 1000,
    gid: 1000,
    quorum: true,
    peers: true,
    order: 'all-at-once',
    env: 'ZOOKEEPER_CLIENT_PORT ZOOKEEPER_SERVER_ID ZOOKEEPER_SERVERS',
  },
  {
    system: 'kafka',
    title: 'Kafka',
    images: 'docker.io/apache/kafka',
    aliases: 'kafka-native',
    login: { password: ['KAFKA_CLIENT_PASSWORDS'] },
    data: '/var/lib/kafka/data',
    directory: '/tmp/kafka-logs',
    dataSettings: 'log.dirs KAFKA_LOG_DIRS KAFKA_LOG_DIR',
    bitnami: '/bitnami/kafka/data KAFKA_CFG_LOG_DIRS',
    programs: 'kafka-server-start.sh',
    ports: '9092 9093',
    uid: 1000,
    gid: 1000,
    quorum: true,
    peers: true,
    grace: 120,
    env: 'CLUSTER_ID KAFKA_PROCESS_ROLES KAFKA_NODE_ID KAFKA_LISTENERS KAFKA_ADVERTISED_LISTENERS KAFKA_CONTROLLER_QUORUM_VOTERS KAFKA_LOG_DIRS',
    tag: '4.3.1',
  },
  {
    system: 'kafka',
    title: 'Kafka',
    images: 'docker.io/confluentinc/cp-kafka',
    data: '/var/lib/kafka/data',
    dataSettings: 'log.dirs KAFKA_LOG_DIRS KAFKA_LOG_DIR',
    programs: 'kafka-server-start',
    ports: '9092 9093',
    uid: 1000,
    gid: 1000,
    quorum: true,
    peers: true,
    grace: 120,
    env: 'CLUSTER_ID KAFKA_PROCESS_ROLES KAFKA_NODE_ID KAFKA_LISTENERS KAFKA_ADVERTISED_LISTENERS KAFKA_BROKER_ID KAFKA_ZOOKEEPER_CONNECT KAFKA_LOG_DIRS',
  },
  {
    system: 'redis',
    title: 'Redis',
    images: `${library}redis`,
    aliases: 'redis-cluster',
    login: { password: ['REDIS_PASSWORD'] },
    data: '/data',
    dataSettings: '--dir',
    bitnami: '/bitnami/redis/data REDIS_DATA_DIR',
    programs: 'redis-server',
    ports: '6379 16379',
    uid: 999,
    gid: 999,
    alpineGid: 1000,
    tag: '8.10.1',
  },
  {
    system: 'valkey',
    title: 'Valkey',
    images: 'docker.io/valkey/valkey',
    login: { password: ['VALKEY_PASSWORD', 'REDIS_PASSWORD'] },
    data: '/data',
    dataSettings: '--dir',
    bitnami: '/bitnami/valkey/data VALKEY_DATA_DIR',
    programs: 'valkey-server redis-server',
    ports: '6379 16379',
    uid: 999,
    gid: 999,
    alpineGid: 1000,
  },
  {
    system: 'elasticsearch',
    title: 'Elasticsearch',
    images: `docker.elastic.co/elasticsearch/elasticsearch ${library}elasticsearch docker.io/elastic/elasticsearch`,
    login: { password: ['ELASTIC_PASSWORD', 'ELASTICSEARCH_PASSWORD'] },
    data: '/usr/share/elasticsearch/data',
    dataSettings: '-Epath.data path.data',
    bitnami: '/bitnami/elasticsearch/data',
    programs: 'elasticsearch eswrapper',
    ports: '9200 9300',
    uid: 1000,
    gid: 1000,
    peers: true,
    order: 'all-at-once',
    grace: 120,
    env: 'ELASTIC_PASSWORD discovery.type discovery.seed_hosts cluster.initial_master_nodes cluster.name node.name',
    tag: '9.5.2',
  },
  {
    system: 'rabbitmq',
    title: 'RabbitMQ',
    images: `${library}rabbitmq`,
    data: '/var/lib/rabbitmq',
    directory: '/var/lib/rabbitmq/mnesia',
    dataSettings: 'RABBITMQ_MNESIA_DIR RABBITMQ_MNESIA_BASE',
    bitnami: '/bitnami/rabbitmq/mnesia',
    programs: 'rabbitmq-server',
    ports: '5672 15672 4369 25672',
    uid: 999,
    gid: 999,
    alpineGid: 101,
    quorum: true,
    peers: true,
    grace: 60,
    env: 'RABBITMQ_DEFAULT_USER RABBITMQ_DEFAULT_PASS RABBITMQ_DEFAULT_VHOST',
  },
  {
    system: 'etcd',
    title: 'etcd',
    images: 'quay.io/coreos/etcd gcr.io/etcd-development/etcd registry.k8s.io/etcd',
    dataSettings: '--data-dir ETCD_DATA_DIR',
    bitnami: '/bitnami/etcd/data',
    programs: 'etcd',
    ports: '2379 2380',
    quorum: true,
    peers: true,
    order: 'all-at-once',
  },
  {
    system: 'consul',
    title: 'Consul',
    images: `docker.io/hashicorp/consul ${library}consul`,
    data: '/consul/data',
    dataSettings: '-data-dir',
    programs: 'consul agent',
    ports: '8500 8300',
    quorum: true,
    peers: true,
  },
  {
    system: 'vault',
    title: 'Vault',
    images: 'docker.io/hashicorp/vault',
    ports: '8200 8201',
    quorum: true,
    peers: true,
  },
  {
    system: 'nats',
    title: 'NATS',
    images: `${library}nats`,
    ports: '4222 6222 8222',
    quorum: true,
    peers: true,
  },
  {
    system: 'cockroachdb',
    title: 'CockroachDB',
    images: 'docker.io/cockroachdb/cockroach',
    data: '/cockroach/cockroach-data',
    dataSettings: '--store',
    programs: 'cockroach',
    ports: '26257 8080',
    peers: true,
    order: 'all-at-once',
  },
  {
    system: 'opensearch',
    title: 'OpenSearch',
    images: 'docker.io/opensearchproject/opensearch',
    data: '/usr/share/opensearch/data',
    dataSettings: '-Epath.data path.data',
    bitnami: '/bitnami/opensearch/data',
    programs: 'opensearch',
    ports: '9200 9300',
    uid: 1000,
    gid: 1000,
    peers: true,
    order: 'all-at-once',
    grace: 120,
  },
  {
    system: 'clickhouse',
    title: 'ClickHouse',
    images: 'docker.io/clickhouse/clickhouse-server',
    data: '/var/lib/clickhouse',
    bitnami: '/bitnami/clickhouse/data',
    programs: 'clickhouse-server',
    ports: '8123 9000',
    uid: 101,
    gid: 101,
  },
  {
    system: 'minio',
    title: 'MinIO',
    images: 'docker.io/minio/minio quay.io/minio/minio',
    ports: '9000 9001',
    peers: true,
    order: 'all-at-once',
  },
];

const words = (text = ''): readonly string[] => (text === '' ? [] : text.split(' '));

const byRepository = new Map(rows.flatMap((row) => words(row.images).map((image) => [image, row] as const)));

/** Registries that mirror the official images of Docker Hub. */
const mirrors =
  /^(?:public\.ecr\.aws\/docker|mirror\.gcr\.io|mcr\.microsoft\.com\/mirror\/docker|index\.docker\.io|registry-1\.docker\.io)\/(?=library\/)/;

const found = new Map<string, ImageFacts | undefined>();

/** Returns the facts about an image that is in the table under this very name. */
export function imageFacts(image: string | undefined): ImageFacts | undefined {
  if (image === undefined || image === '') return undefined;
  if (found.has(image)) return found.get(image);
  const row = byRepository.get(parseImageReference(image).repository.replace(mirrors, 'docker.io/'));
  const facts = row && toImageFacts(row, image);
  if (found.size > 1000) found.clear(); // each typed character adds an entry
  found.set(image, facts);
  return facts;
}

const baseName = (repository: string): string => repository.slice(repository.lastIndexOf('/') + 1);

/** The facts that hold for every image of a system. */
export type SystemFacts = Pick<ImageFacts, 'system' | 'title' | 'quorum' | 'ports' | 'login'>;

/** Like {@link imageFacts}, but also recognizes copies and rebuilds, such as `bitnami/zookeeper`. */
export function systemFacts(image: string): SystemFacts | undefined {
  const row = rowByName(image);
  return row && toImageFacts(row, image);
}

const byName = new Map(
  rows.flatMap((row) =>
    [...words(row.images).map(baseName), ...words(row.aliases)].map((name) => [name, row] as const),
  ),
);

const rowByName = (image: string): Row | undefined =>
  byName.get(baseName(parseImageReference(image).repository));

/** How an image chooses its data directory. */
export interface DataLayout {
  readonly directory: string | undefined;
  /** False for copies and rebuilds, which may have another default than `directory`. */
  readonly isExact: boolean;
  /** The flags and variables that move the directory, in the order of precedence. */
  readonly settings: readonly string[];
  /** The file names of the server's programs. */
  readonly programs: readonly string[];
  /** A VOLUME of the image that is known to hide a mount above it. */
  readonly imageVolume?: string | undefined;
}

export function dataLayout(
  image: string,
  isBitnami: boolean,
  mountPaths: readonly string[],
): DataLayout | undefined {
  const row = rowByName(image);
  if (!row) return undefined;
  const isExact = imageFacts(image) !== undefined;
  const [bitnami, ...variables] = isExact ? [] : words(row.bitnami);
  const layout = {
    isExact,
    settings: [...words(row.dataSettings), ...variables],
    programs: words(row.programs),
  };
  if (isBitnami && !isExact) return { ...layout, directory: bitnami, isExact: true };
  if (row.system !== 'postgres') return { ...layout, directory: row.directory ?? words(row.data)[0] };
  const major = postgresMajor(image, mountPaths.includes(row.data ?? ''));
  // Since version 18, each one has its own directory.
  if (major >= 18) return { ...layout, directory: `/var/lib/postgresql/${major}/docker` };
  return { ...layout, directory: row.data, imageVolume: isExact ? row.data : undefined };
}

/** Extensions have tags such as `0.8.0-pg17`. For a digest or an unknown tag, the mount shows the layout. */
function postgresMajor(image: string, hasOldMount: boolean): number {
  const { tag = 'latest', digest } = parseImageReference(image);
  const isLatest = digest === undefined && ['latest', 'alpine'].includes(tag);
  return Number(
    /\bpg(\d+)/.exec(tag)?.[1] ?? parseImageVersion(image)?.[0] ?? (hasOldMount && !isLatest ? 17 : 18),
  );
}

/** The image that a scaffold uses. */
export type RecommendedImage = ImageFacts & {
  readonly tag: string;
  readonly uid: number;
  readonly grace: number;
  readonly dataPath: string;
};

/** Returns the facts about the recommended image and tag of a system. @throws Error if the table has none */
export function recommended(system: string): RecommendedImage {
  const row = rows.find((candidate) => candidate.system === system);
  const facts = row && toImageFacts(row, '');
  const { tag, uid, grace = 60, dataPaths: [dataPath] = [] } = facts ?? {};
  if (!facts || tag === undefined || uid === undefined || dataPath === undefined)
    throw new Error(`No image for ${system}`);
  return { ...facts, tag, uid, grace, dataPath };
}

function toImageFacts(row: Row, image: string): ImageFacts {
  const { tag } = parseImageReference(image);
  const { system, title, quorum = false, peers = false, order, alpineGid, grace } = row;
  const alpine = alpineGid !== undefined && tag?.includes('alpine');
  const postgres = system === 'postgres';
  // Since PostgreSQL 18, the image has a subdirectory for each version.
  const data = postgres && (parseImageVersion(image)?.[0] ?? 18) >= 18 ? '/var/lib/postgresql' : row.data;
  return {
    system,
    title,
    repository: (words(row.images)[0] ?? '').replace(/^docker\.io\/(?:library\/)?/, ''),
    login: row.login ?? {},
    quorum,
    peers,
    order,
    dataPaths: words(data),
    ports: words(row.ports).map(Number),
    uid: alpine && postgres ? alpineGid : row.uid,
    gid: alpine ? alpineGid : row.gid,
    grace,
    initEnv: words(row.env),
    tag: row.tag,
    endOfLife: endOfLife(row, image),
  };
}

function endOfLife({ system, unmaintainedLines }: Row, image: string): ImageFacts['endOfLife'] {
  const version = parseImageVersion(image) ?? [];
  const line = version.slice(0, system === 'postgres' && version[0] !== 9 ? 1 : 2).join('.');
  const entry = words(unmaintainedLines).find((word) => word.startsWith(`${line}=`));
  return entry === undefined ? undefined : { line, day: entry.slice(line.length + 1) };
}

/** Returns the version in a tag: `[8, 0, 4]` for `8.0.4-noble`, `[3, 5, 1]` for `v3.5.1`. */
export function parseImageVersion(image: string): readonly number[] | undefined {
  const digits = /^v?(\d+(?:\.\d+)*)(?![\w.])/.exec(parseImageReference(image).tag ?? '')?.[1];
  return digits?.split('.').map(Number);
}

export const nodeExporterTag = 'v1.12.1';

/** Parses an image reference (distribution/reference). Expands `mongo` to `docker.io/library/mongo`. */
export function parseImageReference(image: string): {
  repository: string;
  tag: string | undefined;
  digest: string | undefined;
} {
  const [name = '', digest] = image.split('@');
  const colon = name.lastIndexOf(':');
  const tagged = colon > name.lastIndexOf('/');
  const path = tagged ? name.slice(0, colon) : name;
  const first = path.split('/')[0] ?? '';
  const hasHost = path.includes('/') && (/[.:]/.test(first) || first === 'localhost');
  const full = hasHost ? path : `docker.io/${path}`;
  return {
    repository: /^docker\.io\/[^/]+$/.test(full) ? full.replace('docker.io/', 'docker.io/library/') : full,
    tag: tagged ? name.slice(colon + 1) : undefined,
    digest,
  };
}
