import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { after, suite, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { sharedCluster } from '../../../dev/cluster/cluster.ts';
import { eventually } from '../../../dev/lib/waiting.ts';
import { Transfer } from '../../chaos/transfers.ts';
import { completes, followLogs, startLaptop, untilLive } from '../../support/laptop.ts';

// Whatever kubectl survives on a bad link, Kube Sets survives.

const cluster = await sharedCluster();
after(() => cluster.stop());

const MBIT = 125_000;
const LIMIT_MS = 180_000;

// The tests mostly wait, so they run concurrently.
suite('on a bad link', { concurrency: true }, () => {
  for (const seconds of [14, 55]) {
    test(`forwarded connections survive a stall of ${seconds} s`, async () => {
      await using laptop = await startLaptop(cluster);
      const worker = await laptop.openView();
      const ports = [await laptop.forward(worker), await laptop.kubectlForward()];
      const transfers = ports.map((port) => new Transfer(port, 'down', 100_000, 10_000));
      await sleep(3_000);
      laptop.network.hold('all', ['up', 'down']);
      await sleep(seconds * 1000);
      if (seconds > 20) assert.equal(worker.state?.watch.type, 'retrying');
      laptop.network.release();
      for (const transfer of transfers) assert.ok(await completes(transfer));
      await untilLive(worker);
    });
  }

  for (const [rate, buffer] of [
    [0.5 * MBIT, 64 << 10],
    [MBIT, 4 << 20],
  ] as const) {
    for (const tool of ['Kube Sets', 'kubectl']) {
      test(`${tool} completes an upload at ${rate / MBIT} Mbit/s with a buffer of ${buffer >> 10} KB`, async () => {
        await using laptop = await startLaptop(cluster);
        const port = await (tool === 'kubectl'
          ? laptop.kubectlForward()
          : laptop.forward(await laptop.openView()));
        Object.assign(laptop.network, { rate, buffer, latency: 25 });
        assert.ok(await completes(new Transfer(port, 'up', 5 << 20, 0), LIMIT_MS));
      });
    }
  }

  test('ten logs arrive at 2 Mbit/s with a deep buffer', async () => {
    await using laptop = await startLaptop(cluster, { replicas: 10 });
    for (let ordinal = 0; ordinal < 10; ordinal++) {
      const lines = Array.from({ length: 900 }, () => randomBytes(300).toString('hex'));
      await laptop.pods.write(ordinal, ...lines, 'last line');
    }
    const worker = await laptop.openView();
    Object.assign(laptop.network, { rate: 2 * MBIT, buffer: 4 << 20, latency: 25 });
    const { connections } = laptop.network;
    // All lines cross the link, but they don't all fit into the editor.
    const log = await followLogs(worker, 'last line');
    await eventually('the last lines', () => log.text.match(/last line$/gm)?.length === 10, LIMIT_MS);
    assert.equal(laptop.network.connections, connections, 'on the same connection');
    const peer = laptop.kubectl('logs', '--selector=app=web', '--tail=1000');
    assert.equal(await peer.exitCode, 0);
  });
});
