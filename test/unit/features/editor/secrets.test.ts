import assert from 'node:assert/strict';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { LiveFacts } from '../../../../src/features/editor/diagnostics/liveFacts.ui.ts';
import { LiveCluster } from '../../../../src/host/liveCluster.ts';
import { TestWorker } from '../../../support/worker.ts';
import { FakeClock } from '../../fakeClock.ts';
import { FakeApiServer } from '../../kube/support.ts';
import { type CopiedString, forwardRequests } from '../../../../src/features/forward/protocol.ts';
import { until } from '../../waiting.ts';

const folder = await mkdtemp(join(tmpdir(), 'kubesets-secrets-'));
after(() => rm(folder, { recursive: true }));

const value = Buffer.from('hunter2').toString('base64');
const secret = { metadata: { name: 'db', namespace: 'default', uid: 's' }, data: { password: value } };
const pod = {
  metadata: { name: 'db-0', namespace: 'default', uid: 'p', labels: {} },
  spec: {
    containers: [
      {
        name: 'main',
        image: 'postgres:17',
        ports: [{ containerPort: 5432 }],
        env: [
          { name: 'POSTGRES_PASSWORD', valueFrom: { secretKeyRef: { name: 'db', key: 'password' } } },
          { name: 'POSTGRES_USER', value: 'me' },
        ],
      },
    ],
  },
  status: {
    phase: 'Running',
    conditions: [{ type: 'Ready', status: 'True' }],
    containerStatuses: [{ name: 'main', ready: true, state: { running: {} } }],
  },
};

/**
 * A fake API server with one pod and one Secret. `read` counts how often the server returned the Secret's
 * contents.
 */
class Cluster {
  readonly server = new FakeApiServer();
  listed = 0;
  read = 0;

  constructor() {
    this.server.handle = (request, response, url) => this.#answer(request, response, url);
  }

  #answer(request: IncomingMessage, response: ServerResponse, { pathname, searchParams }: URL): void {
    if (searchParams.has('watch')) return response.flushHeaders();
    const metadataOnly = /as=PartialObjectMetadata/.test(request.headers.accept ?? '');
    const send = (body: object): void => void response.end(JSON.stringify(body));
    const list = (...items: object[]): void => send({ metadata: { resourceVersion: '1' }, items });
    if (request.method === 'POST') return send({ status: { allowed: true } });
    if (pathname.includes('/secrets')) {
      if (metadataOnly) this.listed++;
      else this.read++;
      const { metadata } = secret;
      const object = metadataOnly ? { metadata } : secret;
      return pathname.endsWith('/secrets') ? list(object) : send(object);
    }
    if (pathname.endsWith('/db-0')) return send(pod);
    return pathname.endsWith('/pods') ? list(pod) : list();
  }
}

interface World {
  readonly cluster: Cluster;
  readonly worker: TestWorker;
  readonly live: LiveCluster;
}

async function world(readSecrets: boolean | undefined, run: (world: World) => Promise<void>): Promise<void> {
  const cluster = new Cluster();
  await using server = await cluster.server.start();
  const kubeconfig = join(folder, `${server.url.slice(-5)}.json`);
  const config = {
    'current-context': 'c',
    clusters: [{ name: 'c', cluster: { server: server.url } }],
    users: [{ name: 'u', user: {} }],
    contexts: [{ name: 'c', context: { cluster: 'c', user: 'u' } }],
  };
  await writeFile(kubeconfig, JSON.stringify(config));
  const worker = new TestWorker({
    kubeconfig: [kubeconfig],
    ...(readSecrets === undefined ? {} : { readSecrets }),
  });
  // This clock stands still, so a lookup never times out on a busy machine.
  const live = new LiveCluster({ worker: worker.client, clock: new FakeClock(), log: () => undefined });
  try {
    await worker.client.show('sets', true);
    await until('live', () => live.live !== undefined);
    await run({ cluster, worker, live });
  } finally {
    live.dispose();
    worker.dispose();
  }
}

async function copied({ worker }: World): Promise<CopiedString> {
  const { id } = await worker.forwards.start({
    identity: {
      context: 'c',
      namespace: 'default',
      member: { type: 'pod', name: 'db-0' },
      remotePort: 5432,
    },
    localPort: 0,
  });
  return worker.client.request(forwardRequests.connectionString, { id, address: 'localhost:1' });
}

test('checks an open manifest without reading the contents of a Secret', async (t) => {
  await world(undefined, async ({ cluster, live }) => {
    const clock = new FakeClock();
    const keys = t.mock.method(live, 'keys');
    const facts = new LiveFacts({ cluster: live, clock });
    const lookUpKeys = (): unknown => facts.current?.keys?.('Secret', 'default', 'db', 'keys');
    await clock.advanceUntil('the Secret is known', () => {
      lookUpKeys();
      return facts.current?.names('Secret', 'default')?.items.includes('db');
    });
    lookUpKeys();
    clock.advance(1_000);
    facts.dispose();
    assert.ok(cluster.listed > 0);
    assert.equal(keys.mock.callCount(), 0);
    assert.equal(cluster.read, 0);
  });
});

test('reads a Secret when the user completes a key or copies a connection string', async () => {
  await world(undefined, async (world) => {
    assert.partialDeepStrictEqual(await world.live.keys('Secret', 'default', 'db'), {
      exists: true,
      keys: ['password'],
    });
    assert.equal(world.cluster.read, 1);
    assert.deepEqual((await copied(world)).warnings, []);
    assert.equal(world.cluster.read, 2);
  });
});

test('reads no Secrets if kubesets.readSecrets is off', async () => {
  await world(false, async (world) => {
    assert.equal(await world.live.keys('Secret', 'default', 'db'), undefined);
    const { text, warnings } = await copied(world);
    assert.match(text, /^postgres/);
    assert.doesNotMatch(text, /hunter2/);
    assert.match(
      warnings.join(),
      /^Credentials are missing, because the setting kubesets\.readSecrets is off/,
    );
    assert.equal(world.cluster.read, 0);
  });
});
