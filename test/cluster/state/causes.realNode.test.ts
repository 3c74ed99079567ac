import { after, test } from 'node:test';
import { testCauses } from '../../support/causeCases.ts';
import { realNodeCluster, skip } from '../realNodeSupport.ts';

// Tests the causes that are read from the messages of the real kubelet and containerd.

if (skip) test('causes on the real node', { skip });
else {
  const cluster = await realNodeCluster();
  after(() => cluster.stop());
  testCauses(cluster, 'realNode', 240_000);
}
