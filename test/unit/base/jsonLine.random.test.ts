import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatJsonLine } from '../../../src/base/jsonLine.ts';
import { fc } from '../../support/fastCheck.ts';

for (const [name, line, expected] of [
  [
    'MongoDB',
    '{"t":{"$date":"2026-05-01T10:00:00.123+00:00"},"s":"W",  "c":"NETWORK",  "id":23016,   "ctx":"listener","msg":"Waiting","attr":{"port":27017}}',
    '2026-05-01T10:00:00.123+00:00 WARN  Waiting  c=NETWORK id=23016 ctx=listener attr={"port":27017}',
  ],
  [
    'Elasticsearch 8',
    '{"@timestamp":"2026-05-01T10:00:00.123Z", "log.level": "INFO", "message":"started {es-0}", "ecs.version": "1.2.0"}',
    '2026-05-01T10:00:00.123Z INFO  started {es-0}  ecs.version=1.2.0',
  ],
  [
    'Elasticsearch 7',
    '{"type": "server", "timestamp": "2026-05-01T10:00:00,123Z", "level": "WARN", "message": "low disk" }',
    '2026-05-01T10:00:00,123Z WARN  low disk  type=server',
  ],
  [
    'etcd',
    '{"level":"info","ts":"2026-05-01T10:00:00.123456+0200","caller":"embed/etcd.go:127","msg":"listening","urls":["a","b"]}',
    '2026-05-01T10:00:00.123456+0200 INFO  listening  caller=embed/etcd.go:127 urls=["a","b"]',
  ],
  [
    'zap',
    '{"level":"error","ts":1777629600.1234567,"msg":"failed","error":"no such host"}',
    '2026-05-01T10:00:00.1234567Z ERROR failed  error="no such host"',
  ],
  [
    'logrus',
    '{"level":"warning","msg":"say \\"hi\\"","time":"2026-05-01T10:00:00Z"}',
    '2026-05-01T10:00:00Z WARNING say "hi"',
  ],
  [
    'pino',
    '{"level":30,"time":1777629600123,"pid":1,"msg":"up"}',
    '2026-05-01T10:00:00.123Z INFO  up  pid=1',
  ],
  ['slog', '{"time":"2026-05-01T10:00:00Z","level":"INFO+2","msg":"up"}', '2026-05-01T10:00:00Z INFO+2 up'],
  [
    'bunyan',
    '{"name":"app","level":50,"msg":"down","time":"2026-05-01T10:00:00.123Z","v":0}',
    '2026-05-01T10:00:00.123Z ERROR down  name=app v=0',
  ],
  [
    'Vault and Consul',
    '{"@level":"info","@message":"stored unseal keys supported, attempting fetch","@module":"core","@timestamp":"2023-05-26T09:59:03.477024Z"}',
    '2023-05-26T09:59:03.477024Z INFO  stored unseal keys supported, attempting fetch  @module=core',
  ],
  [
    'Log4j',
    '{"timeMillis":1748851054243,"level":"INFO","message":"Discovered group coordinator","contextMap":{}}',
    '2025-06-02T07:57:34.243Z INFO  Discovered group coordinator  contextMap={}',
  ],
] as const)
  test(`formats a line of ${name}`, () => assert.equal(formatJsonLine(line), expected));

test('keeps big numbers, repeated keys, the order of keys, and fields of unknown formats', () => {
  assert.equal(
    formatJsonLine(
      '{"s":30,"level":"info","msg":"a","id":12345678901234567890,"2":{"n":1.10e400},"msg":"b","__proto__":1,"time":"soon","a b":"c=d"}',
    ),
    'INFO  a  s=30 id=12345678901234567890 2={"n":1.10e400} msg=b __proto__=1 time=soon "a b"="c=d"',
  );
});

test("doesn't mistake a duration for the time if the line has a date", () => {
  assert.equal(
    formatJsonLine('{"level":"info","time":1500000000,"msg":"took","ts":"2026-05-01T10:00:00Z"}'),
    '2026-05-01T10:00:00Z INFO  took  time=1500000000',
  );
});

test("returns lines unchanged that aren't JSON logs", () => {
  for (const line of [
    'plain text',
    '{}',
    '["level","msg"]',
    '{"msg":"no time or level"}',
    '{"level":"info","msg":{"not":"text"}}',
    '{"level":"info","msg":"cut off',
    '{"level":"info","msg":"a"} {"level":"info","msg":"b"}',
    `{"level":"info","msg":"a","deep":${'['.repeat(100_000)}}`,
  ])
    assert.equal(formatJsonLine(line), line);
});

test('keeps deeply nested values', () => {
  const deep = '['.repeat(100_000) + ']'.repeat(100_000);
  assert.equal(formatJsonLine(`{"level":"info","msg":"a","deep":${deep}}`), `INFO  a  deep=${deep}`);
});

test("a message can't forge a line, control a terminal or reorder text", () => {
  const text = String.raw`a\nweb-1 b\r\u2028\u0085\u001b[2J\u202e`;
  assert.equal(
    formatJsonLine(`{"level":"info","msg":"${text}","k\\n":"${text}"}`),
    `INFO  ${text}  "k\\n"="${text}"`,
  );
});

test('shows any other field after the message', async () => {
  await fc.assert(
    fc.property(fc.string(), fc.array(fc.jsonValue()), (key, values) => {
      const [name, value] = [JSON.stringify(`a ${key}`), JSON.stringify(values)];
      assert.equal(
        formatJsonLine(`{${name}:${value},"level":"info","msg":"m", ${name} : ${value} }`),
        `INFO  m  ${name}=${value} ${name}=${value}`,
      );
    }),
  );
});
