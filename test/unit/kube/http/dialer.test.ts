import assert from 'node:assert/strict';
import dns from 'node:dns/promises';
import { once } from 'node:events';
import { createServer, type IncomingMessage } from 'node:http';
import { syncBuiltinESMExports } from 'node:module';
import net, { type AddressInfo, type Socket, type TcpNetConnectOpts } from 'node:net';
import { afterEach, mock, test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import tls from 'node:tls';
import { Dialer } from '../../../../src/kube/http/dialer.ts';
import { fakeSocksProxy } from '../../../support/fakeSocksProxy.ts';
import { FakeApiServer, testCertificate } from '../support.ts';

afterEach(() => {
  mock.restoreAll();
  syncBuiltinESMExports();
});

test("connects if the handshake is slow, and the other address family doesn't work", async (t) => {
  await using server = await new FakeApiServer().start();
  const addresses = [
    { address: '127.0.0.1', family: 4 },
    { address: '2001:db8::1', family: 6 },
  ];
  mock.method(dns, 'lookup', () => Promise.resolve(addresses));
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const handshakes: (() => void)[] = [];
  mock.method(net, 'connect', (options: TcpNetConnectOpts) => {
    // A resolver that doesn't answer holds the connection back.
    const lookup: TcpNetConnectOpts['lookup'] = (_host, _options, done) =>
      void handshakes.push(() => done(null, options.host ?? '', 4));
    return new net.Socket().connect({ ...options, host: 'slow.invalid', lookup, autoSelectFamily: false });
  });
  syncBuiltinESMExports();
  const dialer = new Dialer(new URL(server.url.replace('127.0.0.1', 'cluster.invalid')), undefined);
  t.after(() => dialer.dispose());
  const dialed = dialer.dial({ insecure: false });
  await setImmediate();
  t.mock.timers.tick(1000);
  assert.equal(handshakes.length, 2);
  handshakes[0]?.();
  assert.equal((await dialed).remoteAddress, '127.0.0.1');
});

for (const [store, read] of [
  ['default', ['default']],
  ['system', ['default', 'default', 'system']],
] as const) {
  test(`reads the system's roots only if necessary: the CA is in the ${store} store`, async (t) => {
    const { ca, cert, key } = await testCertificate();
    await using server = await new FakeApiServer({ cert, key }).start();
    const roots = mock.method(tls, 'getCACertificates', (type: string) => (type === store ? [ca] : []));
    syncBuiltinESMExports();
    const dialer = new Dialer(new URL(server.url), undefined);
    t.after(() => dialer.dispose());
    await dialer.dial({ insecure: false });
    assert.deepEqual(
      roots.mock.calls.map((call) => call.arguments[0]),
      read,
    );
  });
}

test("accepts a proxy's password with an unescaped percent sign", async (t) => {
  const authorizations: unknown[] = [];
  await using server = createServer().listen(0, '127.0.0.1');
  server.on('connect', ({ headers }: IncomingMessage, socket: Socket) => {
    authorizations.push(headers['proxy-authorization']);
    socket.end('HTTP/1.1 200 OK\r\n\r\n');
  });
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  await using socks = await fakeSocksProxy();

  for (const proxy of [socks.url, `http://127.0.0.1:${port}`]) {
    const url = new URL(proxy.replace('//', '//a%40b:100%sure@'));
    const dialer = new Dialer(new URL(`http://cluster.invalid:${port}`), url);
    t.after(() => dialer.dispose());
    (await dialer.dial({ insecure: false })).destroy();
  }

  assert.deepEqual(socks.ports, [port]);
  assert.deepEqual(authorizations, [`Basic ${btoa('a@b:100%sure')}`]);
});
