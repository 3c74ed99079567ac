import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findMainContainer } from '../../../src/systems/mainContainer.ts';

function mainOf(name: string, images: Record<string, string>, metadata: object = {}): string {
  const containers = Object.entries(images).map(([container, image]) => ({ name: container, image }));
  return findMainContainer({ metadata: { name }, spec: { template: { metadata, spec: { containers } } } });
}

// From the chart prometheus-community/prometheus, with server.statefulSet.enabled.
const prometheus = {
  'prometheus-server-configmap-reload': 'quay.io/prometheus-operator/prometheus-config-reloader:v0.85.0',
  'prometheus-server': 'quay.io/prometheus/prometheus:v3.5.0',
};

test('finds the image that the set or its application is named after', () => {
  assert.equal(mainOf('monitoring-prometheus-server', prometheus), 'prometheus-server');
  const labels = { 'app.kubernetes.io/name': 'prometheus' };
  assert.equal(mainOf('metrics', prometheus, { labels }), 'prometheus-server');
});

test("prefers kubectl's default container, and falls back on the first that isn't a helper", () => {
  const annotations = { 'kubectl.kubernetes.io/default-container': 'app' };
  assert.equal(mainOf('redis', { cache: 'redis:8', app: 'shop:1' }, { annotations }), 'app');
  assert.equal(mainOf('orders', { metrics: 'postgres-exporter:1', db: 'postgres:18' }), 'db');
  assert.equal(mainOf('orders', { app: 'shop:1', cache: 'redis:8' }), 'app');
  assert.equal(findMainContainer({}), '');
});
