import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer, Server, type AddressInfo, type ListenOptions } from 'node:net';
import { test } from 'node:test';
import { isLoopback, listenNear } from '../../../../src/features/forward/listener.worker.ts';
import { fakePlatform } from '../../../support/fakePlatform.ts';

test('recognizes loopback addresses, but not names that look like one', () => {
  for (const address of ['', 'localhost', '127.0.0.1', '127.0.0.2', '::1'])
    assert.ok(isLoopback(address), address);
  for (const address of ['0.0.0.0', '::', '10.0.0.1', '127.example.com', '127.0.0.1.example.com']) {
    assert.ok(!isLoopback(address), address);
  }
});

test('skips a port that accepts connections, even if it can be bound', async (t) => {
  await using database = createServer((socket) => socket.destroy()).listen(0, '127.0.0.1');
  await once(database, 'listening');
  const { port } = database.address() as AddressInfo;
  const original = Reflect.get(Server.prototype, 'listen');
  // A fake of macOS and Windows, where a listener on all addresses doesn't prevent binding one of them.
  t.mock.method(
    Server.prototype,
    'listen',
    function (this: Server, options: ListenOptions, done: () => void) {
      return Reflect.apply<Server, unknown[], Server>(original as never, this, [
        options.port === port ? { ...options, port: 0 } : options,
        done,
      ]);
    },
  );
  const rest = [() => undefined, () => undefined] as const;
  await assert.rejects(listenNear('', { localPort: port, isExact: true }, ...rest), { code: 'port-taken' });
  const listener = await listenNear('', { localPort: port }, ...rest);
  listener.close();
  assert.ok(listener.port > port);
});

test('on Windows, explains that a forbidden port may be reserved', async (t) => {
  fakePlatform(t, 'win32');
  t.mock.method(Server.prototype, 'listen', function (this: Server) {
    this.emit('error', Object.assign(new Error('denied'), { code: 'EACCES' }));
  });
  const ignore = (): void => undefined;
  await assert.rejects(listenNear('', { localPort: 50_000, isExact: true }, ignore, ignore), {
    remedy: /Hyper-V.*excludedportrange/,
  });
});

test("doesn't connect to a port that can't be bound", async () => {
  let connections = 0;
  await using other = createServer(() => connections++).listen(0, '127.0.0.1');
  await once(other, 'listening');
  const { port } = other.address() as AddressInfo;
  (
    await listenNear(
      '',
      { localPort: port },
      () => undefined,
      () => undefined,
    )
  ).close();
  assert.equal(connections, 0);
});
