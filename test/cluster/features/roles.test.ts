import assert from 'node:assert/strict';
import { after, describe, test } from 'node:test';
import { sharedCluster } from '../../../dev/cluster/cluster.ts';
import { eventually } from '../../../dev/lib/waiting.ts';
import { present } from '../../../src/views/text/present.ts';
import { DEVELOPER, echoes, PATIENCE, posix, READ, Window, workspace } from './accessSupport.ts';
import { kubectlForward } from './forwardSupport.ts';

const cluster = await sharedCluster();
after(() => cluster.stop());

describe('restricted roles', { concurrency: true }, () => {
  test('forwards ports and opens a shell with only "create" on one pod, like kubectl', posix, async () => {
    await using space = await workspace(cluster);
    await space.grant('ann', DEVELOPER, ['web-0']);
    await space.logIn({ token: await space.token('ann') });
    using window = new Window(space);
    await window.pod();

    const kubectl = await kubectlForward({ kubectlPath: cluster.kubectlPath, ...space }, 'web-0', 8080);
    await echoes(kubectl.port, 'kubectl').finally(() => kubectl.stop());

    const port = await window.forward();
    for (const text of ['first', `${'x'.repeat(3 << 20)}.`]) (await echoes(port, text)).socket.destroy();
    await window.openShell();
    await window.runs('shell');
  });

  test('names the missing permission to forward ports or to open a shell', async () => {
    await using space = await workspace(cluster);
    await space.grant('ann', READ);
    await space.logIn({ token: await space.token('ann') });
    using window = new Window(space);
    await assert.rejects(window.openShell(), { message: /^No permission to create pods\/exec/ });
    await assert.rejects(window.forward(), { message: /requires "create" on pods\/portforward/ });
  });

  test('forwards ports with only "get" if kubectl does, as it does before Kubernetes 1.35', async () => {
    await using space = await workspace(cluster);
    await space.grant('ann', { ...READ, 'pods/portforward': 'get' });
    await space.logIn({ token: await space.token('ann') });
    using window = new Window(space);
    await window.pod();
    const [kubectl] = await Promise.allSettled([
      kubectlForward({ kubectlPath: cluster.kubectlPath, ...space }, 'web-0', 8080),
    ]);
    if (kubectl.status === 'rejected') return await assert.rejects(window.forward(), { code: 'forbidden' });
    kubectl.value.stop();
    await echoes(await window.forward(), 'hello');
  });

  test('shows lists without "watch", marks them as not live, and follows a re-created pod', async () => {
    await using space = await workspace(cluster);
    await space.grant('ann', { ...DEVELOPER, 'statefulsets,daemonsets,pods': 'get,list' });
    await space.logIn({ token: await space.token('ann') });
    using window = new Window(space);
    const { uid } = await window.pod();
    const isMarked = async (): Promise<boolean> => {
      const [first] = (await window.worker.children('sets')).map(present);
      const description = 'No permission to watch statefulsets, daemonsets, pods';
      return first?.label === 'Not live' && first.description === description;
    };
    await eventually('the mark', isMarked, PATIENCE);

    const port = await window.forward();
    await echoes(port, 'before');
    await space.write('before');
    await window.openLog();
    await window.shows('before');
    await cluster.delete('pod', 'web-0', space.namespace);
    await window.pod('web-0', uid);
    await window.shows('[Pod web-0 was re-created.]');
    await space.write('after');
    await window.shows('after');
    await echoes(port, 'after');
    assert.deepEqual(window.outages, []);
  });
});
