import assert from 'node:assert/strict';
import { test } from 'node:test';
import { errorFirst, errorLine, probeOutput } from '../../../../src/state/causes/messages.ts';

/** What the first 40 characters of the summary must have, and a paraphrased log. */
const LOGS: readonly (readonly [expected: string, ...lines: string[]])[] = [
  // An error of the shutdown.
  [
    'UnknownHostException: kafka-1',
    'java.net.UnknownHostException: kafka-1.kafka-headless.stream.svc.cluster.local',
    '[kafka-0-raft-io-thread] WARN org.apache.kafka.raft.KafkaRaftClient - [RaftManager id=0] Graceful shutdown timed out after 5000ms',
    '[kafka-0-raft-io-thread] ERROR org.apache.kafka.raft.KafkaRaftClientDriver - [RaftManager id=0] Graceful shutdown of RaftClient failed',
    'java.util.concurrent.TimeoutException: Timeout expired before graceful shutdown completed',
  ],
  // A last line without a reason.
  [
    'no valid host interfaces',
    '[INFO][9] startup/startup.go 1: Error getting resource',
    '[WARNING][9] startup/startup.go 2: Unable to detect an address with [eth.*]: no valid host interfaces found',
    "[WARNING][9] startup/startup.go 3: Couldn't detect an address.",
    '[INFO][9] startup/startup.go 4: Clearing the address',
    '[WARNING][9] startup/startup.go 5: Terminating',
    'Calico node failed to start',
  ],
  [
    'Agent failed to start',
    'WARN could not set the locale',
    'INFO a',
    'INFO b',
    'INFO c',
    'Agent failed to start',
  ],
  [
    'RDB format version',
    "1:M 01 Jan 2026 10:00:00.1 # Can't handle RDB format version 99",
    '1:M 01 Jan 2026 10:00:00.1 # Fatal error loading the DB, check server logs. Exiting.',
  ],
  ['Invalid value', 'Invalid value at INPUT.Name', 'Error: Configuration file contains errors. Aborting'],
  [
    'port 25672 in use',
    '13:14:23.609 [error] ',
    '13:14:23.613 [error] BOOT FAILED',
    '13:14:23.613 [error] =====',
    '13:14:23.613 [error] ERROR: port 25672 in use by another node',
    'Kernel pid terminated (application_controller) ({error})',
  ],
  [
    'Unsupported redo log',
    '0 [ERROR] InnoDB: Unsupported redo log format',
    "0 [ERROR] Plugin 'InnoDB' registration as a STORAGE ENGINE failed.",
    "0 [Note] Plugin 'FEEDBACK' is disabled.",
    '0 [ERROR] Unknown/unsupported storage engine: InnoDB',
    '0 [ERROR] Aborting',
  ],
  [
    'Unrecognized VM option',
    "Unrecognized VM option 'X'",
    'Error: Could not create the Java Virtual Machine.',
    'Error: A fatal exception has occurred. Program will exit.',
  ],
  [
    'Invalid key',
    'ERROR cache is cold',
    'INFO a',
    'FATAL Invalid key "a" in the section "b" of the settings. See the logs for more.',
  ],
  [
    'unrecognized parameter',
    '[1] LOG:  unrecognized parameter "a"',
    '[1] FATAL:  configuration file "/data/postgresql.conf" contains errors',
  ],
  [
    'no such device',
    'ERROR cache is cold',
    'INFO a',
    'INFO b',
    'INFO c',
    'WARN eth1: no such device',
    'FATAL Startup failed',
  ],
  // Clients.
  [
    'valid checkpoint',
    '[21] PANIC:  could not locate a valid checkpoint record',
    '[22] LOG:  connection received',
    '[22] FATAL:  the database system is starting up',
    '[1] LOG:  aborting startup due to startup process failure',
  ],
  [
    'timeline 3',
    '[20] FATAL:  role "root" does not exist',
    '[21] FATAL:  timeline 3 is not a child',
    '[22] FATAL:  password authentication failed for user "a"',
  ],
  ['password authentication', 'psql: FATAL:  password authentication failed for user "a"'],
  // Levels.
  ['CRC error', '--- RDB ERROR DETECTED ---', '[offset 9] RDB CRC error', '[info] 0 keys read'],
  ['Permission denied', "Can't open the log file: Permission denied"],
  ['Cannot read the cluster info', 'Cannot read the cluster info from disk'],
  ['invalid', 'LOG_LEVEL=DEBUG is invalid'],
  [
    'Bad directive',
    '*** FATAL CONFIG FILE ERROR (Redis 7.2.4) ***',
    'Reading the configuration file, at line 2',
    ">>> 'maxmemry 1'",
    'Bad directive or wrong number of arguments',
  ],
  [
    'Unbalanced quotes',
    '*** FATAL CONFIG FILE ERROR (Redis 7.2.4) ***',
    `>>> 'dir "a'`,
    'Unbalanced quotes in configuration line',
  ],
  ['store is locked', '[1] 2026/01/01 10:00:00.1 [FTL] store is locked', '[1] [INF] bye'],
  ['token is empty', 'FATA[0000] token is empty'],
  ['token is empty', '2026-01-01T10:00:00.000Z\terror\tapp/main.go:3\ttoken is empty'],
  [
    'Too many parts',
    '2026.01.01 10:00:00.1 [ 7 ] {} <Error> Application: Too many parts',
    '0. DB::Exception::Exception(int) @ 0x8f in /usr/bin/clickhouse',
  ],
  ['unknown directive', '2026/01/01 10:00:00 [emerg] 1#1: unknown directive "a" in /etc/nginx/nginx.conf:3'],
  // Prefixes and paths.
  ['wrong ownership', 'FATAL:  data directory "/var/lib/postgresql/data/pgdata" has wrong ownership'],
  ['not empty', 'initdb: error: directory "/var/lib/postgresql/data" exists but is not empty'],
  ['unbound variable', '/opt/company/scripts/entrypoint.sh: line 31: HOST: unbound variable'],
  ['no locks available', 'level=error err="opening storage failed: lock DB directory: no locks available"'],
  [
    'no such file',
    'F0101 10:00:00.1 1 main.go:3] error loading config: open /etc/agent/conf.d/agent.yaml: no such file or directory',
  ],
  ['bool, not int64', 'ERROR server: /etc/server-config/server.conf:31:1: value is bool, not int64'],
  ['id is empty', 'Exception in thread "main" java.lang.IllegalArgumentException: id is empty'],
  [
    'shard is gone',
    "thread 'main' panicked at lib/storage/src/main.rs:3:5:",
    'shard is gone',
    'note: run with `RUST_BACKTRACE=1`',
  ],
];

for (const [expected, ...lines] of LOGS)
  test(`starts the summary with “${expected}”`, () =>
    assert.match(errorFirst(errorLine(lines.join('\n')) ?? '').slice(0, 40), new RegExp(expected)));

test('keeps a path that it moves', () => {
  assert.equal(errorFirst('file /etc/agent/keys/a.pem is empty'), 'file … is empty (/etc/agent/keys/a.pem)');
});

for (const [output, expected] of [
  ['/var/run/postgresql:5432 - rejecting connections', 'rejecting connections (/var/run/postgresql:5432)'],
  ['Warning: Using a password may not be safe.\nLOADING the dataset', 'LOADING the dataset'],
  [
    "mysqladmin: connect to server at 'db' failed\nerror: 'Access denied'\nCheck that it runs",
    "'Access denied'",
  ],
  ['10:00:01 Error: node is not running', 'node is not running'],
  ['Key  Value\nSealed  true', ''],
  ['503', '503'],
] as const)
  test(`reduces the output of a probe to “${expected}”`, () => assert.equal(probeOutput(output), expected));
