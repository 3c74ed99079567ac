import assert from 'node:assert/strict';
import { test } from 'node:test';
import { predicted, restart, statefulSet, templateWith } from '../support.ts';

const spec = {
  template: templateWith({
    image: 'mongo:8',
    args: ['--replSet', 'rs0'],
    volumeMounts: [{ name: 'data', mountPath: '/data/db' }],
  }),
};

test('an arbiter in another set may keep the quorum of two members', () => {
  const risksWith = (arbiter: Parameters<typeof statefulSet>[0]) =>
    predicted(
      [...statefulSet({ pods: 2, spec }), ...statefulSet({ name: 'arbiter', pods: 1, spec, ...arbiter })],
      restart,
    ).risks;
  assert.partialDeepStrictEqual(risksWith({}), [
    { code: 'half-ready', ready: 1, members: 2, peers: ['arbiter'], headline: undefined },
  ]);
  const otherRelease = { labels: { 'app.kubernetes.io/instance': 'blog' } };
  for (const arbiter of [{ unready: [0] }, { spec: {} }, { metadata: otherRelease }])
    assert.partialDeepStrictEqual(risksWith(arbiter), [
      { code: 'majority', headline: 'db will lose its quorum.' },
    ]);
});
