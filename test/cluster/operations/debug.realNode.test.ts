import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import type { Pseudoterminal } from 'vscode';
import { testNamespace, type Cluster, type TestNamespace } from '../../../dev/cluster/cluster.ts';
import { busybox } from '../../../dev/cluster/realNode/images/busybox/image.ts';
import { distroless } from '../../../dev/cluster/realNode/images/distroless/image.ts';
import { eventually } from '../../../dev/lib/waiting.ts';
import type { UserError } from '../../../src/base/errors.ts';
import { stateRequests } from '../../../src/state/protocol.ts';
import { distrolessSet } from '../../support/distrolessSet.ts';
import { fake, window } from '../../support/fakeVscode.ts';
import { TestWorker } from '../../support/worker.ts';
import { realNodeCluster, skip } from '../realNodeSupport.ts';
import { commandDeps } from './commandSupport.ts';
import type { Pod } from './scenarioSupport.ts';

const { openDebugContainer } = await import('../../../src/features/shell/openDebugContainer.ui.ts');
const { openShell } = await import('../../../src/features/shell/openShell.ui.ts');

// Runs the commands with a real kubelet and runtime, in a namespace that enforces the Pod Security level
// `restricted`.

const patiently: typeof eventually = (what, probe) => eventually(what, probe, 180_000);

class FakeTerminal {
  static last: FakeTerminal;
  text = '';
  readonly #pty: Pseudoterminal;

  constructor(pty: Pseudoterminal) {
    this.#pty = pty;
    pty.onDidWrite((text) => (this.text += text));
    FakeTerminal.last = this;
  }

  show(): void {
    this.#pty.open({ columns: 200, rows: 24 });
  }

  /** Returns the output of a command line. */
  async run(line: string): Promise<string> {
    await patiently('the prompt', () => this.text.includes('$ '));
    this.text = '';
    this.#pty.handleInput?.(`echo "<$((1))>$(${line} 2>&1)<$((2))>"\n`);
    const [, output = ''] = await patiently(line, () => /<1>(.*)<2>.*\$ /s.exec(this.text) ?? undefined);
    return output;
  }
}

Object.assign(window, { createTerminal: ({ pty }: { pty: Pseudoterminal }) => new FakeTerminal(pty) });

describe('debug containers on a real node', { skip }, () => {
  let cluster: Cluster;
  let space: TestNamespace;
  let worker: TestWorker;

  before(async () => {
    cluster = await realNodeCluster();
    const labels = { 'pod-security.kubernetes.io/enforce': 'restricted' };
    space = await testNamespace(cluster, 'debug', labels);
    await cluster.create(space.name, distrolessSet('app'), distrolessSet('crash', { command: ['/false'] }));
    worker = new TestWorker({ kubeconfig: [cluster.kubeconfig], namespaces: [space.name] });
  });
  after(async () => {
    worker.dispose();
    await space.remove();
    await cluster.stop();
  });

  const live = (name: string) => cluster.get<Pod>('pod', name, space.name);

  /** Waits until the container `main` has run, and returns its row. */
  async function rowOf(name: 'app-0' | 'crash-0'): Promise<object> {
    const { uid } = await patiently(`${name} has started`, async () => {
      const pod = await live(name);
      const [main] = pod?.status?.containerStatuses ?? [];
      return Boolean(name === 'app-0' ? main?.state?.running : main?.restartCount) && pod?.metadata;
    });
    const { context } = await worker.client.request(stateRequests.where);
    return { row: { type: 'container', name: 'main', pod: { context, namespace: space.name, name, uid } } };
  }

  async function debug(row: object, debugImage = busybox.name): Promise<FakeTerminal> {
    const settings = { cluster: { debugImage } } as never;
    fake.reset('Add');
    await openDebugContainer({ ...commandDeps(worker), worker: worker.client, settings }, row);
    return FakeTerminal.last;
  }

  test('offers a debug container for an image without a shell, and reads a file from its volume', async () => {
    const row = await rowOf('app-0');
    fake.reset();
    await openShell({ worker: worker.client }, row);
    await patiently('the shell fails', () => FakeTerminal.last.text.includes('Press any key'));
    assert.deepEqual(fake.texts('warning'), [
      'app-0: This container has no shell. A debug container brings its own tools.',
    ]);

    const terminal = await debug(row);
    assert.equal(await terminal.run('cat /data/answer'), 'forty-two');
    assert.match(await terminal.run('touch /data/other'), /Read-only file system/);
    assert.equal(await terminal.run('cat /kubesets/data/answer'), 'forty-two');
    assert.match(await terminal.run('ps'), / 1 1234 .*\/sleep 86400/);
    assert.equal(await terminal.run('cat /proc/1/root/etc/answer'), 'forty-two');

    await terminal.run('touch /tmp/mark');
    const second = await debug(row);
    assert.deepEqual(fake.texts('dialog'), []);
    assert.equal(await second.run('ls /tmp'), 'mark');
  });

  test('reads the volume of a crashing container, and replaces a debug container that has ended', async () => {
    const row = await rowOf('crash-0');
    const terminal = await debug(row);
    assert.match(fake.texts('dialog').join(), /It doesn't join the processes of main/);
    assert.equal(await terminal.run('cat /data/answer'), 'forty-two');

    // Process 1 receives only the signals that it handles.
    const [{ name = '' } = {}] = (await live('crash-0'))?.spec?.ephemeralContainers ?? [];
    await cluster.kubectl(['-n', space.name, 'exec', 'crash-0', '-c', name, '--', 'kill', '1']);
    await patiently(
      'the debug container ends',
      async () => (await live('crash-0'))?.status?.ephemeralContainerStatuses?.[0]?.state?.terminated,
    );
    assert.equal(await (await debug(row)).run('cat /data/answer'), 'forty-two');
  });

  test("explains an image that can't be pulled or has no shell", async () => {
    const row = await rowOf('app-0');
    for (const [image, message] of [
      [distroless.name, /^The debug container ended: .*\/bin\/sh/],
      ['localhost:1/missing:1', /^Can't pull debug image localhost:1\/missing:1: /],
    ] as const) {
      await assert.rejects(debug(row, image), (error: UserError) => {
        assert.match(error.message, message);
        assert.match(error.remedy ?? '', /kubesets\.debugImage/);
        return true;
      });
    }
  });
});
