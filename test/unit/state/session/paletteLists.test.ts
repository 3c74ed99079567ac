import assert from 'node:assert/strict';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import type { ServerResponse } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { viewRequests } from '../../../../src/views/protocol.ts';
import type { TestWorker } from '../../../support/worker.ts';
import { answerStatus, FakeApiServer } from '../../kube/support.ts';
import { stateRequests } from '../../../../src/state/protocol.ts';
import { until } from '../../waiting.ts';
import { FakeClock } from '../../fakeClock.ts';
import { localWorker } from '../../localWorker.ts';

const setIn = (namespace: string): object => ({
  metadata: { uid: `web-${namespace}`, name: 'web', namespace, resourceVersion: '1' },
  spec: { replicas: 1, template: { spec: { containers: [{ name: 'main' }] } } },
});

/**
 * The real worker with a fake API server. If `hold` returns true for a path, the server holds back the
 * response. Call the functions in `held` to send those responses.
 */
class Bench implements AsyncDisposable {
  readonly server = new FakeApiServer();
  worker!: TestWorker;
  readonly held: (() => void)[] = [];
  hold: (path: string) => boolean = () => false;
  fail: ((response: ServerResponse) => void) | undefined;
  #folder = '';

  async start(namespaces?: readonly string[]): Promise<this> {
    await this.server.start();
    this.server.handle = (_request, response, url) => {
      if (this.fail) return this.fail(response);
      if (url.searchParams.has('watch')) return response.writeHead(200).flushHeaders();
      const [, namespace = 'shop'] = /\/namespaces\/([^/]+)\//.exec(url.pathname) ?? [];
      const items = url.pathname.endsWith('/statefulsets') ? [setIn(namespace)] : [];
      const answer = () => response.end(JSON.stringify({ metadata: { resourceVersion: '1' }, items }));
      return this.hold(url.pathname) ? this.held.push(answer) : answer();
    };
    this.#folder = await mkdtemp(join(tmpdir(), 'kube-sets-lists-'));
    const file = join(this.#folder, 'config');
    await writeFile(
      file,
      JSON.stringify({
        'current-context': 'test',
        clusters: [{ name: 'c', cluster: { server: this.server.url } }],
        users: [{ name: 'u', user: {} }],
        contexts: [{ name: 'test', context: { cluster: 'c', user: 'u' } }],
      }),
    );
    this.worker = localWorker({ kubeconfig: [file], namespaces }, new FakeClock());
    return this;
  }

  async names(): Promise<readonly string[]> {
    return (await this.worker.client.request(stateRequests.sets)).map(
      (set) => `${set.namespace}/${set.name}`,
    );
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.worker.dispose();
    await this.server[Symbol.asyncDispose]();
    await rm(this.#folder, { recursive: true });
  }
}

test('palette commands wait for the sets of newly selected namespaces', async () => {
  await using bench = await new Bench().start(['one']);
  assert.deepEqual(await bench.names(), ['one/web']);
  bench.hold = (path) => path.includes('/two/');
  bench.worker.settings = { ...bench.worker.settings, namespaces: ['two'] };
  await bench.worker.client.configure();
  const names = bench.names();
  await until('the lists are requested', () => bench.held.length >= 3);
  for (const release of bench.held) release();
  assert.deepEqual(await names, ['two/web']);
});

test('palette commands need only the lists of sets', async () => {
  await using bench = await new Bench().start();
  bench.hold = (path) => !/(stateful|daemon)sets$/.test(path);
  assert.deepEqual(await bench.names(), ['shop/web']);
});

test('palette commands report a lost connection instead of an empty list', async () => {
  await using bench = await new Bench().start();
  bench.fail = (response) => response.destroy();
  await assert.rejects(bench.names(), { code: 'unreachable' });
});

test('palette commands report missing permissions instead of an empty list', async () => {
  await using bench = await new Bench().start();
  bench.fail = (response) => answerStatus(response, 403, 'Forbidden');
  await assert.rejects(bench.names(), { code: 'forbidden' });
  const web = { kind: 'StatefulSet', namespace: 'default', name: 'web' } as const;
  await assert.rejects(bench.worker.client.request(viewRequests.members, web), { code: 'forbidden' });
});
