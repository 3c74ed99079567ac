import { systemFacts } from './images.ts';

interface RepairTool {
  /** A command for the user to complete. Placeholders are in capitals, because `<` and `>` would redirect. */
  readonly command: string;
  readonly url: string;
}

/** The programs that work on the files of a stopped server, by system. */
const TOOLS: Readonly<Record<string, RepairTool>> = {
  redis: {
    command: 'redis-check-aof --fix VOLUME/appendonlydir/appendonly.aof.manifest',
    url: 'https://redis.io/docs/latest/operate/oss_and_stack/management/persistence/',
  },
  valkey: {
    command: 'valkey-check-aof --fix VOLUME/appendonlydir/appendonly.aof.manifest',
    url: 'https://valkey.io/topics/persistence/',
  },
  postgres: {
    command: 'pg_resetwal DATA_FOLDER',
    url: 'https://www.postgresql.org/docs/current/app-pgresetwal.html',
  },
  mongodb: {
    command: 'mongod --repair --dbpath DATA_FOLDER',
    url: 'https://www.mongodb.com/docs/manual/tutorial/recover-data-following-unexpected-shutdown/',
  },
  mysql: {
    command: 'mysqld --innodb-force-recovery=1 --datadir=DATA_FOLDER',
    url: 'https://dev.mysql.com/doc/refman/8.4/en/forcing-innodb-recovery.html',
  },
  mariadb: {
    command: 'mariadbd --innodb-force-recovery=1 --datadir=DATA_FOLDER',
    url: 'https://mariadb.com/kb/en/innodb-recovery-modes/',
  },
  cassandra: {
    command: 'sstablescrub KEYSPACE TABLE',
    url: 'https://cassandra.apache.org/doc/latest/cassandra/managing/tools/sstable/sstablescrub.html',
  },
  zookeeper: {
    command: 'zkTxnLogToolkit.sh --recover LOG_FILE',
    url: 'https://zookeeper.apache.org/doc/r3.10.0/admin-ops/tools/',
  },
  elasticsearch: {
    command: 'elasticsearch-shard remove-corrupted-data --index INDEX --shard-id SHARD',
    url: 'https://www.elastic.co/docs/reference/elasticsearch/command-line-tools/shard-tool',
  },
};

export function findRepairTool(image: string): RepairTool | undefined {
  return TOOLS[systemFacts(image)?.system ?? ''];
}
