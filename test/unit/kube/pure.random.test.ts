import assert from 'node:assert/strict';
import { test } from 'node:test';
import { UserError } from '../../../src/base/errors.ts';
import { applyCauses, isDecodingFailure } from '../../../src/plans/steps/helpers/applyErrors.worker.ts';
import { deleteOrder } from '../../../src/plans/model/deleteOrder.ts';
import { LineSplitter } from '../../../src/kube/api/lines.ts';
import { proxyFor } from '../../../src/kube/http/proxy.ts';
import { fromResponse } from '../../../src/kube/http/serverErrors.ts';
import { fc } from '../../support/fastCheck.ts';

test('splits lines correctly wherever a chunk ends', async () => {
  await fc.assert(
    fc.property(
      fc.array(fc.string({ unit: 'grapheme', minLength: 1 }).filter((s) => !s.includes('\n'))),
      fc.array(fc.nat(40)),
      (lines, cuts) => {
        const bytes = Buffer.from(lines.map((l) => `${l}\n`).join(''));
        const splitter = new LineSplitter();
        const got: string[] = [];
        let at = 0;
        for (const cut of [...cuts, bytes.length]) {
          got.push(...splitter.push(bytes.subarray(at, at + cut)));
          at = Math.min(bytes.length, at + cut);
        }
        got.push(...splitter.push(bytes.subarray(at)));
        assert.deepEqual(got, lines);
        assert.equal(splitter.end(), '');
      },
    ),
  );
});

test('returns the last line even if it has no line feed', () => {
  const splitter = new LineSplitter();
  assert.deepEqual(splitter.push(Buffer.from('a\n\nb')), ['a']);
  assert.equal(splitter.end(), 'b');
});

test('splits long log lines, but never inside a character', async () => {
  await fc.assert(
    fc.property(
      fc.string({ unit: 'grapheme' }),
      fc.integer({ min: 4, max: 20 }),
      fc.nat(40),
      (text, most, cut) => {
        const line = text.replaceAll('\n', '');
        const bytes = Buffer.from(`${line}\nnext`);
        const splitter = new LineSplitter(most);
        const pieces = [...splitter.push(bytes.subarray(0, cut)), ...splitter.push(bytes.subarray(cut))];
        assert.equal(pieces.join(''), line);
        assert.equal(splitter.end(), 'next');
        assert.ok(pieces.every((piece) => piece.length <= most && piece.isWellFormed()));
      },
    ),
  );
});

test('never splits a watch event, and rejects an event that is larger than 64 MB', () => {
  const splitter = new LineSplitter();
  const chunk = Buffer.alloc(1 << 20, 'x');
  for (let i = 0; i < 64; i++) assert.deepEqual(splitter.push(chunk), []);
  assert.throws(() => splitter.push(chunk), { name: 'UserError', message: /longer than 64 MB/ });
});

test('chooses the proxy like kubectl', () => {
  const server = new URL('https://api.example.com:6443');
  const env = { HTTPS_PROXY: 'http://proxy:3128', HTTP_PROXY: 'http://plain:1' };
  assert.equal(proxyFor(server, undefined, {}), undefined);
  assert.equal(proxyFor(server, undefined, env)?.host, 'proxy:3128');
  assert.equal(proxyFor(server, 'socks5://s:1080', env)?.href, 'socks5://s:1080');
  assert.equal(proxyFor(new URL('http://api.example.com'), undefined, env)?.host, 'plain:1');
  assert.equal(proxyFor(server, undefined, { https_proxy: 'proxy:1' })?.host, 'proxy:1');
  assert.equal(proxyFor(new URL('https://127.0.0.1:6443'), undefined, env), undefined);
  assert.equal(proxyFor(new URL('https://localhost'), undefined, env), undefined);
  assert.equal(proxyFor(new URL('https://localhost'), 'http://p:1', env)?.host, 'p:1');
  const by = (noProxy: string, url = server.href): boolean =>
    proxyFor(new URL(url), undefined, { ...env, NO_PROXY: noProxy }) === undefined;
  assert.ok(by('*'));
  assert.ok(by('other, example.com'));
  assert.ok(by('.example.com'));
  assert.ok(by('*.example.com'));
  assert.ok(by('api.example.com:6443'));
  assert.ok(!by('api.example.com:443'));
  assert.ok(!by('ample.com'));
  assert.ok(by('10.0.0.0/8', 'https://10.1.2.3:6443'));
  assert.ok(!by('10.0.0.0/8', 'https://11.1.2.3:6443'));
  assert.ok(by('10.1.2.3', 'https://10.1.2.3:6443'));
  assert.ok(by('fd00::/8', 'https://[fd00::1]:6443'));
  assert.ok(!by('nonsense/99', 'https://10.1.2.3'));
  for (const address of ['ftp://user:secret@p', 'http://user:123/secret@p', 'socks5://user:1#secret@p'])
    assert.throws(
      () => proxyFor(server, address, {}),
      (e: unknown) => e instanceof UserError && e.code === 'bad-kubeconfig' && !e.message.includes('secret'),
    );
});

function deleted(kind: string, name = kind, apiVersion = 'v1') {
  return { apiVersion, kind, name, resource: `${kind.toLowerCase()}s` };
}

test('deletes custom resources and definitions before all objects that follow them in the manifest', () => {
  const objects = [
    deleted('Deployment', 'operator', 'apps/v1'),
    deleted('Gateway', 'gateway', 'gateway.networking.k8s.io/v1'),
    deleted('Service', 'function', 'serving.knative.dev/v1'),
    deleted('CustomResourceDefinition', 'databases.example.com', 'apiextensions.k8s.io/v1'),
    deleted('APIService', 'api', 'apiregistration.k8s.io/v1'),
    deleted('Subscription', 'subscription', 'operators.coreos.com/v1'),
    deleted('Database', 'orders', 'example.com/v1'),
  ];
  assert.deepEqual(
    deleteOrder(objects).map(({ name }) => name),
    ['gateway', 'function', 'orders', 'databases.example.com', 'api', 'subscription', 'operator'],
  );
});

test('deletes objects before their dependencies, and the namespace last', () => {
  const kinds = [
    'Namespace',
    'Secret',
    'Service',
    'StatefulSet',
    'ConfigMap',
    'PodTemplate',
    'ServiceAccount',
    'RoleBinding',
  ];
  const order = deleteOrder(kinds.map((kind) => deleted(kind))).map((o) => o.kind);
  assert.deepEqual(order, [
    'StatefulSet',
    'PodTemplate',
    'Service',
    'ConfigMap',
    'Secret',
    'RoleBinding',
    'ServiceAccount',
    'Namespace',
  ]);
  const two = deleteOrder([deleted('StatefulSet', 'first'), deleted('StatefulSet', 'second')]);
  assert.deepEqual(
    two.map((o) => o.name),
    ['second', 'first'],
  );
});

test('extracts the causes for each field from an error response', () => {
  const causes = (message: string, code = 500, details?: object): unknown => {
    const text = JSON.stringify({ kind: 'Status', message, code, details });
    return applyCauses(fromResponse({ status: code, contentType: 'application/json', text }, 'https://x'));
  };
  const typed = 'failed to create typed patch object (a/x; apps/v1, Kind=StatefulSet): ';
  assert.deepEqual(
    causes(`${typed}.spec.template.spec.containers[name="a: b"].imagee: field not declared in schema`),
    [{ field: 'spec.template.spec.containers[name="a: b"].imagee', message: 'field not declared in schema' }],
  );
  assert.deepEqual(
    causes(
      `${typed}errors:\n  .data.a: expected string, got &value.valueUnstructured{Value:3}\n  .b: field not declared in schema`,
    ),
    [
      { field: 'data.a', message: 'expected string' },
      { field: 'b', message: 'field not declared in schema' },
    ],
  );
  assert.deepEqual(
    causes(`${typed}.stringData: expected map, got &{[hunter2\nhunter3]}`),
    [{ field: 'stringData', message: 'expected map' }],
    'the value may be a password',
  );
  assert.deepEqual(
    causes('strict decoding error: unknown field "spec.foo", unknown field "spec.containers[0].bar"', 400),
    [
      { field: 'spec.foo', message: 'unknown field "spec.foo"' },
      { field: 'spec.containers[0].bar', message: 'unknown field "spec.containers[0].bar"' },
    ],
  );
  assert.deepEqual(
    causes('invalid', 422, { causes: [{ reason: 'x', message: 'must be more', field: '.spec.replicas' }] }),
    [{ field: 'spec.replicas', message: 'must be more' }],
  );
  const text = JSON.stringify({
    kind: 'Status',
    code: 500,
    message: `${typed}.a: field not declared in schema`,
  });
  const error = fromResponse({ status: 500, contentType: 'application/json', text }, 'https://x');
  assert.ok(isDecodingFailure(error));
});
