import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer, type IncomingMessage } from 'node:http';
import type { AddressInfo, Socket } from 'node:net';
import { test } from 'node:test';
import { Dialer } from '../../../../src/kube/http/dialer.ts';
import { fakeSocksProxy } from '../../../support/fakeSocksProxy.ts';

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
