import { agentFailures } from './agents.ts';
import { cassandraFailures } from './cassandra.ts';
import { elasticsearchFailures } from './elasticsearch.ts';
import { kafkaFailures } from './kafka.ts';
import type { KnownFailure } from './knownFailure.ts';
import { mongodbFailures } from './mongodb.ts';
import { mysqlFailures } from './mysql.ts';
import { postgresFailures } from './postgres.ts';
import { rabbitmqFailures } from './rabbitmq.ts';
import { redisFailures } from './redis.ts';
import { sharedFailures } from './shared.ts';
import { zookeeperFailures } from './zookeeper.ts';

/**
 * The first failure that matches is the cause. This table is frozen: a pattern doesn't know the situation, so
 * more entries mean more advice that can harm. Improve how errors are found and handed on instead.
 */
export const knownFailures = {
  ...sharedFailures,
  ...postgresFailures,
  ...mysqlFailures,
  ...mongodbFailures,
  ...redisFailures,
  ...kafkaFailures,
  ...zookeeperFailures,
  ...cassandraFailures,
  ...elasticsearchFailures,
  ...rabbitmqFailures,
  ...agentFailures,
} satisfies Record<string, KnownFailure>;
