import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findReleases } from '../../../../src/features/editor/render/releases.ts';
import { trimStatefulSet } from '../../../../src/state/objects/trim.ts';

const chart = [{ kind: 'StatefulSet', name: 'release-name-redis-master', chart: 'redis-2.0.0' }] as const;

function found(name: string, metadata: object): string {
  const set = trimStatefulSet({ metadata: { name, namespace: 'data', uid: 'a', ...metadata } });
  return findReleases(chart, [set])
    .map((release) => `${release.namespace}/${release.name}`)
    .join();
}

const helm = (release: string, label = 'redis-1.0.0') => ({
  labels: { 'helm.sh/chart': label },
  annotations: { 'meta.helm.sh/release-name': release },
});

test('finds a release by the name of its set', () => {
  assert.equal(found('shop-redis-master', helm('shop')), 'data/shop');
  assert.equal(found('my-redis-master', helm('my-redis')), 'data/my-redis');
  const labels = { 'helm.toolkit.fluxcd.io/name': 'a', 'app.kubernetes.io/instance': 'shop' };
  assert.equal(found('shop-redis-master', { labels }), 'data/shop');
});

test("finds a release whose set had another name by the chart's label", () => {
  assert.equal(found('shop-master', helm('shop')), 'data/shop');
  assert.equal(found('shop-master', { annotations: helm('shop').annotations }), '');
});

test('ignores the sets of other charts, and sets without a release', () => {
  assert.equal(found('shop-redis-master', helm('shop', 'redis-cluster-1.0.0')), '');
  assert.equal(found('shop-redis-master', { labels: { 'app.kubernetes.io/instance': 'shop' } }), '');
});
