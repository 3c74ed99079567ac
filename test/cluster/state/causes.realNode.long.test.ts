import { after, test } from 'node:test';
import { testCauses } from '../../support/causeCases.ts';
import { realNodeCluster, skip } from '../realNodeSupport.ts';

// Tests the causes that appear, or must stay the same, after minutes with the real kubelet.

if (skip) test('slow causes on the real node', { skip });
else {
  const cluster = await realNodeCluster();
  after(() => cluster.stop());
  testCauses(cluster, 'realNodeSlow', 480_000);
}
