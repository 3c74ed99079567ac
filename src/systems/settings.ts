import { imageFacts, parseImageReference, parseImageVersion } from './images.ts';

interface Names {
  readonly names: RegExp;
  /** The name to use instead. As in `String.replace`, `$1` is the first group of `names`. */
  readonly use?: string;
}

type ByRepository<T> = Readonly<Record<string, T>>;

// github.com/docker-library/mongo/issues/558, github.com/bitnami/containers/issues/2062
const oldMongoShell = { since: [6], names: /^mongo$/, use: 'mongosh' };
// kafka.apache.org/40/getting-started/upgrade, and bitnami/kafka/README.md in github.com/bitnami/charts
const zooKeeperMode = { since: [4], names: /^(KAFKA_(?:CFG_)?)ZOOKEEPER_CONNECT$/, use: '$1PROCESS_ROLES' };

/** Options, variables and programs with which a container or its probe fails, from a version on. */
const removed: ByRepository<readonly (Names & { readonly since: readonly number[] })[]> = {
  mongo: [
    // github.com/mongodb-labs/drivers-evergreen-tools/pull/51
    { since: [4, 2], names: /^--(?:smallfiles|noprealloc|nssize)$/ },
    // github.com/docker-library/mongo/issues/643. They were removed in 6.1, but the tag 6 means 6.0.
    { since: [7], names: /^--(?:no)?journal$/ },
    oldMongoShell,
  ],
  'bitnami/mongodb': [oldMongoShell],
  'bitnami/mongodb-sharded': [oldMongoShell],
  // dev.mysql.com/doc/mysqld-version-reference, and `mysqld --validate-config` of 8.4. A dot matches - or _.
  mysql: [
    { since: [8], names: /^--(?:ignore.db.dir|query.cache.\w+|innodb.file.format)$/ },
    { since: [8, 2], names: /^--expire.logs.days$/ }, // github.com/lando/wordpress/issues/107
    { since: [8, 4], names: /^--skip.ssl$/ }, // github.com/docker-library/mysql/issues/1053
    { since: [8, 4], names: /^--(?:default.authentication.plugin|skip.host.cache)$/ },
    { since: [8, 4], names: /^--(?:(?:master|relay.log).info.repository|innodb.large.prefix)$/ },
  ],
  // github.com/MariaDB/mariadb-docker/issues/512
  mariadb: [
    { since: [11], names: /^mysql(d?)$/, use: 'mariadb$1' },
    { since: [11], names: /^mysql(admin|dump)$/, use: 'mariadb-$1' },
  ],
  // "Migrating to 8.0" in Elasticsearch's guide, github.com/elastic/elasticsearch/pull/71163
  'docker.elastic.co/elasticsearch/elasticsearch': [
    { since: [8], names: /^discovery\.zen\./ },
    { since: [8], names: /^node\.(?:master|data|ingest|ml|remote_cluster_client)$/, use: 'node.roles' },
  ],
  // hub.docker.com/_/rabbitmq, and `deprecatedEnvVars` in the image's docker-entrypoint.sh
  rabbitmq: [
    { since: [3, 9], names: /^RABBITMQ_(?:DEFAULT_(?:USER|PASS)_FILE|VM_MEMORY_HIGH_WATERMARK)$/ },
    { since: [3, 9], names: /^RABBITMQ_(?:MANAGEMENT_)?SSL_(?:(?:CACERT|CERT|KEY)FILE|DEPTH|VERIFY)$/ },
  ],
  // `configure` in github.com/confluentinc/kafka-images. Confluent's version 8 is Kafka 4.
  'confluentinc/cp-kafka': [
    { since: [5, 4], names: /^KAFKA_(?:ADVERTISED_)?(?:HOST|PORT)$/ },
    { since: [8], names: /^KAFKA_ZOOKEEPER_CONNECT$/, use: 'KAFKA_PROCESS_ROLES' },
  ],
  'apache/kafka': [zooKeeperMode],
  'bitnami/kafka': [zooKeeperMode],
  // github.com/prometheus/node_exporter/issues/701, github.com/stefanprodan/dockprom/issues/26
  'prom/node-exporter': [
    { since: [0, 15], names: /^--?collector\.(procfs|sysfs)$/, use: '--path.$1' },
    { since: [0, 15], names: /^-(collector\.filesystem\.ignored-mount-points)$/, use: '--$1' },
  ],
};

/** Variables that only other images of the same system read. */
const foreign: ByRepository<readonly Names[]> = {
  // docker-entrypoint.sh in github.com/docker-library/{mongo,postgres,mysql,rabbitmq}
  mongo: [
    { names: /^MONGO(?:DB)?_(?:INITDB_)?(?:ROOT_)?USER(?:NAME)?$/, use: 'MONGO_INITDB_ROOT_USERNAME' },
    { names: /^MONGO(?:DB)?_(?:INITDB_)?(?:ROOT_)?PASSWORD$/, use: 'MONGO_INITDB_ROOT_PASSWORD' },
    { names: /^MONGODB_REPLICA_SET_(?:MODE|NAME|KEY)$/ },
  ],
  postgres: [
    { names: /^POSTGRES(?:QL)?_USER(?:NAME)?$/, use: 'POSTGRES_USER' },
    { names: /^POSTGRESQL_(?:POSTGRES_)?PASSWORD$/, use: 'POSTGRES_PASSWORD' },
    { names: /^POSTGRES(?:QL)?_DATABASE$/, use: 'POSTGRES_DB' },
    { names: /^POSTGRES(?:QL)?_REPLICATION_MODE$/ },
  ],
  mysql: [
    { names: /^MYSQL_(?:REPLICATION_(?:MODE|USER|PASSWORD)|MASTER_HOST)$/ },
    { names: /^MARIADB_(ROOT_PASSWORD|USER|PASSWORD|DATABASE)$/, use: 'MYSQL_$1' },
  ],
  rabbitmq: [{ names: /^RABBITMQ_(USER|PASS)(?:NAME|WORD)$/, use: 'RABBITMQ_DEFAULT_$1' }],
  // docker-entrypoint.sh in github.com/redis/docker-library-redis and github.com/31z4/zookeeper-docker
  redis: [{ names: /^REDIS_(?:PASSWORD|REPLICATION_MODE|MASTER_HOST)$/ }],
  zookeeper: [{ names: /^ZOO(?:KEEPER)?_SERVER_ID$/, use: 'ZOO_MY_ID' }],
  // KafkaDockerWrapper.scala in github.com/apache/kafka
  'apache/kafka': [{ names: /^KAFKA_CFG_/, use: 'KAFKA_' }],
  // kafka.properties.template and `ensure` in github.com/confluentinc/kafka-images
  'confluentinc/cp-kafka': [
    { names: /^KAFKA_CFG_/, use: 'KAFKA_' },
    { names: /^KAFKA_(?:KRAFT_)?CLUSTER_ID$/, use: 'CLUSTER_ID' },
  ],
  // Bitnami's charts, and the files `*-env.sh` in github.com/bitnami/containers
  'bitnami/mongodb': [{ names: /^MONGO_INITDB_ROOT_(USER|PASSWORD)(?:NAME)?$/, use: 'MONGODB_ROOT_$1' }],
  'bitnami/zookeeper': [{ names: /^ZOO_MY_ID$/, use: 'ZOO_SERVER_ID' }],
};

/** An image exits if this Service adds its variable `*_PORT`, except if the variable `unless` is set. */
interface ServiceLink {
  readonly service: string;
  readonly unless?: string;
}

// `configure` in github.com/confluentinc/{kafka,schema-registry,kafka-rest}-images. There is no such check in
// that of cp-zookeeper, or in docker/resources/common-scripts/configure of github.com/apache/kafka.
const serviceLinks: ByRepository<ServiceLink> = {
  'confluentinc/cp-kafka': { service: 'kafka' },
  'confluentinc/cp-schema-registry': { service: 'schema-registry' },
  'confluentinc/cp-kafka-rest': { service: 'kafka-rest', unless: 'KAFKA_REST_LISTENERS' },
};

export const clashingServiceLink = (image: string): ServiceLink | undefined =>
  serviceLinks[repositoryKey(image)];

/** Returns the image's key in the tables above. */
function repositoryKey(image: string): string {
  const bitnamiName = /\bbitnami(?:legacy)?\/([\w-]{1,40})/.exec(image)?.[1];
  if (bitnamiName) return `bitnami/${bitnamiName}`;
  const repository = imageFacts(image)?.repository ?? parseImageReference(image).repository;
  return repository.replace(/^docker\.io\//, '').replace('quay.io/prometheus/', 'prom/');
}

/** Returns false if the tag or digest doesn't show the version. */
export function isAtLeast(image: string, since: readonly number[]): boolean {
  const version = parseImageVersion(image);
  const { tag = 'latest', digest } = parseImageReference(image);
  if (!version) return !digest && /^(?:latest|lts|alpine|management)\b/.test(tag);
  // A short tag such as 8 stands for its newest release.
  const differences = since.map((part, i) => (version[i] ?? part) - part);
  return (differences.find((difference) => difference !== 0) ?? 0) >= 0;
}

export function unsupportedNames(image: string): readonly Names[] {
  const repository = repositoryKey(image);
  // github.com/docker-library/docs/pull/2183
  const isOldMongo = repository === 'mongo' && parseImageVersion(image) && !isAtLeast(image, [5]);
  const names = (removed[repository] ?? []).filter(({ since }) => isAtLeast(image, since));
  return isOldMongo ? [...names, { names: /^mongosh$/, use: 'mongo' }] : names;
}

export const foreignNames = (image: string): readonly Names[] => foreign[repositoryKey(image)] ?? [];

/** Returns the name to use instead, or '' if there is none. Returns undefined if the name isn't listed. */
export function findReplacementName(name: string, list: readonly Names[]): string | undefined {
  const row = list.find(({ names }) => names.test(name));
  return row && (row.use ? name.replace(row.names, row.use) : '');
}

/** Returns the variables without which `configure` in github.com/confluentinc/kafka-images exits. */
export function requiredKafkaVariables(
  image: string,
  given: ReadonlyMap<string, unknown>,
): readonly string[] {
  if (repositoryKey(image) !== 'confluentinc/cp-kafka') return [];
  if (given.has('KAFKA_PROCESS_ROLES')) return isAtLeast(image, [7, 4]) ? ['CLUSTER_ID'] : [];
  // `unsupportedNames` covers ZooKeeper mode.
  return isAtLeast(image, [8]) && !given.has('KAFKA_ZOOKEEPER_CONNECT') ? ['KAFKA_PROCESS_ROLES'] : [];
}

const shellComment = /(?<!\S)#.*/g;
const commandStart = /[;&|(\n]|sh -\w{0,3}c /;
const shellKeywords = new Set(['exec', 'if', 'then', 'until', 'while', 'do', '!']);
const optionName = /^-[\w.-]+/;

/** Returns the programs that a command or script runs, and the options of a server. */
export function namesIn(line: string): readonly string[] {
  const code = line.replaceAll('\\\n', ' ').replace(shellComment, '');
  return code.split(commandStart).flatMap((command) => {
    const words = command.split(/\s+/).filter((word) => word && !shellKeywords.has(word));
    const [program = ''] = words;
    const isServer = program.startsWith('-') || /\b(?:mongod|mysqld|node_exporter)\b/.test(command);
    const options = words.flatMap((word) => (isServer && optionName.exec(word)?.[0]) || []);
    return [...(/^[a-z]+$/.exec(program.replace('/usr/bin/', '')) ?? []), ...options];
  });
}
