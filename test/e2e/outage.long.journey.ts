import assert from 'node:assert/strict';
import { startCluster } from '../../dev/cluster/cluster.ts';
import { untilPasses } from '../../dev/lib/waiting.ts';
import { echoServer } from '../support/echo.ts';
import { ask } from './ask.ts';
import { statefulSet } from './sets.ts';
import { journey } from './journey.ts';

const namespace = 'outage';

journey(
  namespace,
  'shows stale rows during an outage of the API server, and then reconnects',
  { ownCluster: () => startCluster({ nodes: 2 }) },
  async ({ window, cluster, t }) => {
    const echo = await echoServer();
    t.after(() => echo.close());
    await cluster.mapPort({ namespace, port: 7007, targetPort: echo.port });
    const input = JSON.stringify(statefulSet('web', 2, { ports: [7007] }));
    await cluster.must(['-n', namespace, 'create', '-f', '-'], { input });

    await window.openView('Kube Sets');
    await window.until('web', /2\/2 ready/);
    await window.expand('web');
    await window.menu('web-0', 'Port Forward');
    const forward = await untilPasses(async () => {
      const label = (await window.labels('Forwards')).find((l) => l.endsWith('→ web-0'));
      assert.ok(label);
      return label;
    });
    const port = parseInt(forward);
    await untilPasses(async () => assert.equal(await ask(port, 'before'), 'before'));
    const rows = await window.labels();

    await cluster.killApiServer();
    const down = performance.now();
    await untilPasses(async () => {
      assert.match(await window.message(), /^Disconnected since .+(refused by|Lost connection).+Retrying/s);
      assert.match(await window.headline(), /^kube-sets · disconnected$/);
    });
    assert.deepEqual(await window.labels(), rows, 'stale rows remain');
    assert.deepEqual((await window.labels('Forwards')).slice(1), [forward], 'the port forward remains');
    // The message counts down to the next retry of any watch, which is rarely more than two seconds away.
    const counts = new Set<string>();
    await untilPasses(async () => {
      counts.add(/in (\d+) s/.exec(await window.message())?.[1] ?? assert.fail('No countdown'));
      assert.ok(counts.size >= 2, [...counts].join(' '));
    });
    await window.milestone('not-live');
    await window.page.waitForTimeout(Math.max(0, 20_000 - (performance.now() - down)));
    await window.milestone('still-not-live');
    await cluster.startApiServer();
    await cluster.must(['-n', namespace, 'scale', 'statefulset/web', '--replicas=3']);

    await window.row('web-2').waitFor();
    await untilPasses(async () => {
      assert.equal(await window.message(), '');
      assert.equal(await window.headline(), 'kube-sets');
    });
    // The controllers take time to recover, so compare the rows with the cluster's current state.
    await untilPasses(async () => {
      const listed = await cluster.must(['-n', namespace, 'get', 'statefulset/web', '--no-headers']);
      const ready = listed.split(/\s+/)[1] ?? '';
      assert.equal((await window.description('web')).split(' ')[0], ready);
      const pods = await cluster.must(['-n', namespace, 'get', 'pods', '--no-headers']);
      const running = pods.split('\n').filter((line) => / Running /.test(line));
      const states = await Promise.all(
        ['web-0', 'web-1', 'web-2'].map((member) => window.description(member)),
      );
      assert.equal(states.filter((state) => state.startsWith('Ready')).length, running.length);
    });
    await untilPasses(async () => assert.equal(await ask(port, 'after'), 'after'), 45_000);
    await untilPasses(async () => {
      assert.equal(await window.description(forward, 'Forwards'), 'Listening');
    });
    await window.milestone('live-again');
    await window.noToasts();
  },
);
