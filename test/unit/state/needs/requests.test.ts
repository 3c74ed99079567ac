import assert from 'node:assert/strict';
import { test } from 'node:test';
import { sumRequests } from '../../../../src/state/needs/requests.ts';

const cores = (cpu: string) => ({ resources: { requests: { cpu } } });

test('adds up containers, sidecars and overhead, unless an init container or the pod requests more', () => {
  const sidecar = { ...cores('1'), restartPolicy: 'Always' };
  const spec = { containers: [cores('2'), {}], initContainers: [sidecar], overhead: { cpu: '500m' } };
  assert.equal(sumRequests(spec, 'cpu'), 3.5);
  assert.equal(sumRequests({ ...spec, initContainers: [sidecar, cores('4')] }, 'cpu'), 5.5);
  assert.equal(sumRequests({ ...spec, ...cores('8') }, 'cpu'), 8.5);
});
