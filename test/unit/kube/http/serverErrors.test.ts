import assert from 'node:assert/strict';
import { test } from 'node:test';
import { UserError } from '../../../../src/base/errors.ts';
import { fromResponse, fromFailure } from '../../../../src/kube/http/serverErrors.ts';
import { fakePlatform } from '../../../support/fakePlatform.ts';

const SERVER = 'https://example.test:6443';
const status = (code: number, reason: string, message: string, more: object = {}): string =>
  JSON.stringify({ kind: 'Status', apiVersion: 'v1', status: 'Failure', reason, message, code, ...more });

test("maps a Status to an error code, and keeps the server's message", () => {
  const table = [
    [400, 'BadRequest', 'invalid'],
    [401, 'Unauthorized', 'unauthorized'],
    [403, 'Forbidden', 'forbidden'],
    [404, 'NotFound', 'not-found'],
    [409, 'Conflict', 'conflict'],
    [410, 'Expired', 'gone'],
    [422, 'Invalid', 'invalid'],
    [429, 'TooManyRequests', 'busy'],
    [500, 'InternalError', 'server'],
    [503, 'ServiceUnavailable', 'server'],
    [504, 'Timeout', 'timeout'],
  ] as const;
  for (const [code, reason, expected] of table) {
    const text = status(code, reason, 'the message');
    const error = fromResponse({ status: code, contentType: 'application/json', text }, SERVER);
    assert.equal(error.code, expected, reason);
    assert.equal(error.reason, reason);
    assert.equal(error.status, code);
    if (code !== 401) assert.ok(error.message.includes('the message'), error.message);
  }
});

test('names the server and a remedy in the error for a 401', () => {
  const error = fromResponse({ status: 401, contentType: 'text/plain', text: 'Unauthorized' }, SERVER);
  assert.equal(error.code, 'unauthorized');
  assert.ok(error.message.includes(SERVER));
  assert.ok(error.remedy);
});

test('reports a missing permission in a short message', () => {
  const forbidden = (message: string): UserError =>
    fromResponse(
      { status: 403, contentType: 'application/json', text: status(403, 'Forbidden', message) },
      SERVER,
    );
  const user = 'User "ada" cannot list resource';
  const denied = [
    [
      `pods is forbidden: ${user} "pods" in API group "" in the namespace "shop"`,
      'No permission to list pods in namespace shop (user ada).',
    ],
    [
      `statefulsets.apps is forbidden: ${user} "statefulsets" in API group "apps" at the cluster scope: requires x`,
      'No cluster-wide permission to list statefulsets (user ada): requires x',
    ],
  ] as const;
  for (const [message, expected] of denied) {
    assert.equal(forbidden(message).message, expected);
    assert.match(forbidden(message).remedy ?? '', /administrator/);
  }
  const quota =
    'pods "web-0" is forbidden: exceeded quota: q, requested: pods=1, used: pods=9, limited: pods=9';
  assert.equal(forbidden(quota).message, quota);
  assert.equal(forbidden(quota).remedy, undefined, "more permissions wouldn't help");
});

test('reads Retry-After from the header or the Status', () => {
  const answer = { status: 429, contentType: 'application/json', text: status(429, 'TooManyRequests', 'x') };
  assert.equal(fromResponse({ ...answer, retryAfter: '7' }, SERVER).retryAfter, 7000);
  const body = status(429, 'TooManyRequests', 'x', { details: { retryAfterSeconds: 3 } });
  assert.equal(fromResponse({ ...answer, text: body }, SERVER).retryAfter, 3000);
  assert.equal(fromResponse(answer, SERVER).retryAfter, undefined);
});

test("doesn't take the denial of a webhook for throttling", () => {
  const text = status(429, '', 'admission webhook "evictions.example" denied the request: migrating');
  assert.equal(fromResponse({ status: 429, contentType: 'application/json', text }, SERVER).code, 'invalid');
});

test('gives a remedy for a 429 in plain text', () => {
  const text = 'Too many requests, please try again later.';
  const { message, remedy } = fromResponse({ status: 429, contentType: 'text/plain', text }, SERVER);
  assert.deepEqual([message, remedy], [`The server is busy: ${text}`, 'Try again in a moment.']);
});

test('shows a plain-text response, but not HTML', () => {
  const html = fromResponse({ status: 403, contentType: 'text/html', text: '<html><h1>Login</h1>' }, SERVER);
  assert.equal(html.code, 'server');
  assert.ok(!html.message.includes('<'));
  assert.ok(html.message.includes('403'));
  const words = fromResponse(
    { status: 500, contentType: 'text/plain', text: 'Debug endpoints are disabled.' },
    SERVER,
  );
  assert.ok(words.message.includes('Debug endpoints are disabled.'));
  assert.equal(fromResponse({ status: 407, contentType: '', text: '' }, SERVER).code, 'unreachable');
});

test('explains network and TLS errors', () => {
  const table = [
    ['ECONNREFUSED', 'unreachable', 'refused'],
    ['ETIMEDOUT', 'unreachable', 'No response'],
    ['ENOTFOUND', 'unreachable', 'Unknown host'],
    ['ECONNRESET', 'unreachable', 'Lost connection'],
    ['UND_ERR_SOCKET', 'unreachable', 'Lost connection'],
    ['UNABLE_TO_VERIFY_LEAF_SIGNATURE', 'bad-certificate', 'authority'],
    ['DEPTH_ZERO_SELF_SIGNED_CERT', 'bad-certificate', 'authority'],
    ['CERT_HAS_EXPIRED', 'bad-certificate', 'Expired'],
    ['ERR_TLS_CERT_ALTNAME_INVALID', 'bad-certificate', "doesn't match"],
    ['ERR_SSL_WRONG_VERSION_NUMBER', 'unreachable', 'http'],
    ['ERR_SSL_TLSV13_ALERT_CERTIFICATE_REQUIRED', 'unauthorized', 'client certificate'],
  ] as const;
  for (const [code, expected, word] of table) {
    const inner = Object.assign(new Error('x'), { code });
    for (const error of [inner, new Error('outer', { cause: inner }), new AggregateError([inner], 'all')]) {
      const explained = fromFailure(error, SERVER);
      assert.ok(explained instanceof UserError, code);
      assert.equal(explained.code, expected, code);
      assert.equal(explained.reason, code);
      assert.ok(explained.message.includes(word), explained.message);
      assert.ok(explained.message.includes(SERVER), explained.message);
    }
  }
});

test('explains every failure of TLS', () => {
  for (const code of [
    'INVALID_PURPOSE',
    'INVALID_CA',
    'CERT_REVOKED',
    'PATH_LENGTH_EXCEEDED',
    'UNSPECIFIED',
  ]) {
    const error = fromFailure(Object.assign(new Error('why'), { code }), SERVER);
    assert.equal((error as UserError).code, 'bad-certificate');
  }
  const weakKey = Object.assign(new Error('why'), { code: 'ERR_SSL_DH_KEY_TOO_SMALL' });
  assert.ok(fromFailure(weakKey, SERVER) instanceof UserError);
});

test('on macOS, mentions the Local Network permission if there is no route to a private address', (t) => {
  const mentionsIt = (address: string): boolean => {
    const error = Object.assign(new Error('x'), { code: 'EHOSTUNREACH', address });
    return /Local Network/.test((fromFailure(new AggregateError([error]), SERVER) as UserError).remedy ?? '');
  };
  fakePlatform(t, 'darwin');
  assert.deepEqual(['192.168.64.2', 'fd00::1', '203.0.113.1'].map(mentionsIt), [true, true, false]);
  fakePlatform(t, 'linux');
  assert.equal(mentionsIt('192.168.64.2'), false);
});

test('returns unexpected errors unchanged', () => {
  const bug = new TypeError('x is not a function');
  assert.equal(fromFailure(bug, SERVER), bug);
});
