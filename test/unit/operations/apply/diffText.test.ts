import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { diffText } from '../../../../src/operations/apply/diff.worker.ts';

const mask = (value: string, encoding: string): string => `<${value.length} ${encoding}>`;

describe('diffText', () => {
  it('omits status and server-managed metadata, and starts with apiVersion and kind', () => {
    const text = diffText(
      {
        status: { replicas: 1 },
        spec: { replicas: 2, serviceName: 'on' },
        metadata: {
          name: 'db',
          namespace: 'x',
          uid: 'u',
          resourceVersion: '7',
          generation: 3,
          creationTimestamp: '2026-01-01T00:00:00Z',
          managedFields: [{ manager: 'kube-sets' }],
          annotations: { 'kubectl.kubernetes.io/last-applied-configuration': '{}' },
        },
        kind: 'StatefulSet',
        apiVersion: 'apps/v1',
      },
      mask,
    );
    assert.equal(
      text,
      `apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: db
  namespace: x
spec:
  replicas: 2
  serviceName: 'on'
`,
    );
  });

  it("keeps the user's annotations", () => {
    const text = diffText(
      { kind: 'Service', metadata: { name: 'a', annotations: { team: 'db', 'a/b': '1' } } },
      mask,
    );
    assert.match(text, /annotations:\n {4}team: db\n {4}a\/b: '1'\n/);
  });

  it('masks all values of a Secret', () => {
    const text = diffText(
      {
        kind: 'Secret',
        metadata: {
          name: 's',
          annotations: { 'kubectl.kubernetes.io/last-applied-configuration': '{"data":{"p":"c2VjcmV0"}}' },
        },
        data: { p: 'c2VjcmV0', empty: null },
        stringData: { q: 'secret', 'a.b': '' },
        type: 'Opaque',
      },
      mask,
    );
    assert.doesNotMatch(text, /c2VjcmV0|secret$/m);
    assert.match(text, /data:\n {2}p: <8 base64>\n/);
    assert.match(text, /stringData:\n {2}q: <6 utf8>\n {2}a.b: <0 utf8>\n/);
  });

  it('masks Secret values that other tools copied into annotations', () => {
    const annotations = {
      'kapp.k14s.io/original': '{"data":{"p":"c2VjcmV0"}}',
      'objectset.rio.cattle.io/applied': 'H4sIAAAA',
    };
    const text = diffText({ kind: 'Secret', metadata: { name: 's', annotations } }, mask);
    assert.doesNotMatch(text, /c2VjcmV0|H4sI/);
    assert.match(text, /kapp\.k14s\.io\/original: <25 utf8>\n/);
  });

  it('masks values under a misspelled key', () => {
    const text = diffText({ kind: 'Secret', metadata: { name: 's' }, stringdata: { p: 'plain' } }, mask);
    assert.doesNotMatch(text, /plain/);
  });

  it("doesn't mask a ConfigMap", () => {
    const text = diffText({ kind: 'ConfigMap', metadata: { name: 'c' }, data: { p: 'plain' } }, mask);
    assert.match(text, /p: plain/);
  });
});
