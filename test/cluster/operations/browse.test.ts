import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { sharedCluster } from '../../../dev/cluster/cluster.ts';
import { eventually } from '../../../dev/lib/waiting.ts';
import { expandableClass } from '../../support/fakeResizer.ts';
import { clientOf } from '../support.ts';
import { performWith } from './clientSupport.ts';
import { claimSpec, Scenario } from './scenarioSupport.ts';

const cluster = await sharedCluster();
await cluster.apply(expandableClass);
const client = await clientOf(cluster.kubeconfig);
after(async () => {
  client.dispose();
  await cluster.stop();
});

const cases: Record<string, { limits: object[]; quota?: Record<string, string> }> = {
  'a minimum': { limits: [{ min: { cpu: '50m', memory: '256Mi' } }] },
  'a maximum': { limits: [{ max: { cpu: '5m', memory: '64Mi' } }] },
  'a ratio': { limits: [{ maxLimitRequestRatio: { cpu: '1500m', memory: '1' } }] },
  'limits for pods and containers': {
    limits: [
      { min: { cpu: '20m' } },
      { type: 'Pod', min: { cpu: '600m' }, max: { 'ephemeral-storage': '1Gi' } },
    ],
  },
  'large defaults and a small quota': {
    limits: [{ min: { cpu: '50m' }, max: { cpu: '4', memory: '4Gi' }, maxLimitRequestRatio: { cpu: '2' } }],
    quota: { cpu: '60m', 'limits.cpu': '200m', 'limits.memory': '100Mi' },
  },
};
for (const [title, { limits, quota }] of Object.entries(cases)) {
  test(`the temporary pod is admitted with ${title}`, async () => {
    await using here = await Scenario.start(cluster, 'browse');
    const { namespace } = here;
    const spec = { limits: limits.map((limit) => ({ type: 'Container', ...limit })) };
    await cluster.create(namespace, here.object('v1', 'LimitRange', 'range', { spec }));
    await cluster.create(namespace, here.object('v1', 'PersistentVolumeClaim', 'old', { spec: claimSpec }));
    if (quota) await here.quota(quota);
    const claim = { namespace, name: 'old' };
    await performWith(client, { type: 'browse', claim, job: 'files', image: 'busybox:1', user: 999 });
    const pod = await eventually('the pod', async () => (await cluster.list('pods', namespace))[0]);
    assert.match(pod.metadata.name, /^files-/);
  });
}
