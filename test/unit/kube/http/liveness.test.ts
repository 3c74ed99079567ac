import assert from 'node:assert/strict';
import { EventEmitter } from 'node:events';
import type { Socket } from 'node:net';
import { mock, test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { Liveness } from '../../../../src/kube/http/liveness.ts';
import { monitored, type PodSocket } from '../../../../src/kube/http/webSocket.ts';
import { FakeClock } from '../../fakeClock.ts';

class FakeSocket extends EventEmitter {
  bytesRead = 0;
  code: string | undefined;

  destroy(error: NodeJS.ErrnoException): void {
    this.code = error.code;
    this.emit('close');
  }
}

function monitor(isReplaceable: boolean) {
  const clock = new FakeClock();
  const socket = new FakeSocket();
  const network = { answersPings: false, canAnswer: true, isReachable: false, probes: 0 };
  const liveness = new Liveness(clock, () => {
    network.probes++;
    return Promise.resolve(network.isReachable);
  });
  const ping = (): boolean => {
    if (network.answersPings) socket.bytesRead++;
    return network.canAnswer;
  };
  liveness.add({ socket: socket as unknown as Socket, isReplaceable, ping });
  const pass = async (seconds: number): Promise<void> => {
    for (let i = 0; i < seconds; i++) {
      clock.advance(1000);
      await setImmediate();
    }
  };
  return { clock, socket, network, liveness, pass };
}

test('keeps a quiet connection that answers pings, without opening another', async () => {
  const { socket, network, liveness, pass } = monitor(true);
  network.answersPings = true;
  await pass(300);
  assert.deepEqual([socket.code, liveness.isStale, network.probes], [undefined, false, 0]);
});

test('counts any byte as a sign of life', async () => {
  const { socket, pass } = monitor(false);
  for (let i = 0; i < 10; i++) {
    await pass(30);
    socket.bytesRead++;
  }
  assert.equal(socket.code, undefined);
});

test('calls watches stale within 20 s of a stall, and lets them continue after it', async () => {
  const { socket, network, liveness, pass } = monitor(true);
  await pass(18);
  assert.ok(liveness.isStale);
  await pass(40);
  network.answersPings = true;
  await pass(4);
  assert.deepEqual([socket.code, liveness.isStale], [undefined, false]);
});

test('replaces a silent connection of watches as soon as the server answers on a new one', async () => {
  const { socket, network, pass } = monitor(true);
  await pass(30);
  network.isReachable = true;
  await pass(4);
  assert.equal(socket.code, 'ECONNRESET');
});

test('gives a port forward a minute, even if the server answers on a new connection', async () => {
  const { clock, socket, network, liveness, pass } = monitor(false);
  network.isReachable = true;
  await pass(60);
  assert.deepEqual([socket.code, liveness.isStale], [undefined, false]);
  await pass(10);
  assert.deepEqual([socket.code, clock.pending], ['ETIMEDOUT', 0]);
});

test("keeps a connection that can't answer pings, for as long as the server is reachable", async () => {
  const { socket, network, pass } = monitor(false);
  Object.assign(network, { canAnswer: false, isReachable: true });
  await pass(300);
  assert.equal(socket.code, undefined);
  network.isReachable = false;
  await pass(70);
  assert.equal(socket.code, 'ETIMEDOUT');
});

test('pings a stream only while no data is on its way, or after its reader has paused for long', () => {
  const ping = mock.fn();
  const fakeWebSocket = Object.assign(new EventEmitter(), { isPaused: false, ping });
  const stream = monitored(fakeWebSocket as unknown as PodSocket, { bytesWritten: 0 } as Socket, false);
  const pingsAfterMessage = (turns: number): number => {
    ping.mock.resetCalls();
    fakeWebSocket.emit('message');
    for (let i = 0; i < turns; i++) stream.ping();
    return ping.mock.callCount();
  };
  assert.deepEqual([1, 3].map(pingsAfterMessage), [0, 2]);
  fakeWebSocket.isPaused = true;
  assert.deepEqual([10, 12].map(pingsAfterMessage), [0, 2]);
});
