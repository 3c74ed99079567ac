import assert from 'node:assert/strict';
import { workload } from '../../dev/cluster/workload.ts';
import { eventually } from '../../dev/lib/waiting.ts';
import { isSettled, readSets } from '../cluster/walk/setOnServer.ts';
import { journey } from './journey.ts';

const namespace = 'stuck';
const nodes = ['n1', 'n2', 'n3', 'n4'];

const specs = {
  ledger: { replicas: 3 },
  agent: { updateStrategy: { rollingUpdate: { maxUnavailable: 2 } } },
  shipper: { updateStrategy: { rollingUpdate: { maxSurge: 1, maxUnavailable: 0 } } },
};

journey(
  namespace,
  'Delete Pod names only the pod that it deletes in a stuck rollout',
  { closesWindow: true },
  async ({ window, cluster, t }) => {
    for (const node of nodes) await cluster.addNode(node, { labels: { pool: namespace } });
    for (const cpu of ['1m', '1000']) {
      const containers = [{ name: 'main', image: 'app:1', resources: { requests: { cpu } } }];
      const podSpec = { nodeSelector: { pool: namespace }, containers };
      for (const [name, spec] of Object.entries(specs))
        await cluster.apply(
          workload(name === 'ledger' ? 'StatefulSet' : 'DaemonSet', name, { namespace, spec, podSpec }),
        );
      await eventually('the sets have settled', async () =>
        [...(await readSets(cluster, namespace)).values()].every(isSettled),
      );
    }
    await window.openView('Kube Sets');
    await window.expand(namespace);

    const sets = await readSets(cluster, namespace);
    const dialogOf = async (set: string, name: 'stuck' | 'healthy'): Promise<string> => {
      const pod = sets.get(set)?.pods.find(({ isReady }) => isReady === (name === 'healthy'));
      assert.ok(pod);
      await window.until(set, /Insufficient cpu/);
      await window.palette('Delete Pod');
      await window.choices.filter({ hasText: set }).waitFor();
      await window.page.keyboard.type(pod.name);
      await window.choices.filter({ hasText: pod.name }).click();
      await window.page.locator('.monaco-dialog-box').waitFor();
      await window.milestone(`${set}-${name}`);
      const { message, detail } = await window.dialog('Cancel');
      const text = `${message}\n${detail.replaceAll('\n\n', '\n')}`;
      t.diagnostic(text);
      return text;
    };
    for (const set of Object.keys(specs)) {
      const [stuck, healthy] = [await dialogOf(set, 'stuck'), await dialogOf(set, 'healthy')];
      for (const text of [stuck, healthy]) {
        assert.match(text, /^.*won't come back.* Delete pod .*\?/);
        assert.doesNotMatch(text, /(?:Deletes|Re-creates) (?:\d+ pods|pods|the \w+ pods)|can't finish/);
      }
      assert.match(stuck, /If .*, the rollout goes on\./);
      if (set === 'ledger') assert.doesNotMatch(stuck, /ledger-[01]/);
    }
  },
);
