import assert from 'node:assert/strict';
import { test } from 'node:test';
import { dump } from 'js-yaml';
import { workload } from '../../../../dev/cluster/workload.ts';
import { LintCache } from '../../../../src/manifests/lint/cache.ts';
import { find } from './support.ts';

test("rules that share their work on a set notice a change of only the set's ConfigMap", () => {
  const volumeMounts = [
    { name: 'data', mountPath: '/data' },
    { name: 'config', mountPath: '/config' },
  ];
  const set = workload('StatefulSet', 'redis', {
    spec: { volumeClaimTemplates: [{ metadata: { name: 'data' } }] },
    podSpec: {
      containers: [{ name: 'redis', image: 'redis:8.0', args: ['/config/redis.conf'], volumeMounts }],
      volumes: [{ name: 'config', configMap: { name: 'redis' } }],
    },
  });
  const cache = new LintCache();
  const losesData = (directory: string): boolean => {
    const data = { 'redis.conf': `appendonly yes\ndir ${directory}\n` };
    const configMap = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'redis' }, data };
    return find(dump(set), [dump(configMap)], { cache }).some(({ code }) => code === 'data-not-kept');
  };
  assert.deepEqual(['/data', '/tmp', '/data'].map(losesData), [false, true, false]);
});
