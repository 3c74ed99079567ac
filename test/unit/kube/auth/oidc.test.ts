import assert from 'node:assert/strict';
import { test } from 'node:test';
import { oidcToken } from '../../../../src/kube/auth/oidc.ts';
import { dexRefreshToken, fakeIssuer, jwtUntil } from '../../../support/fakeIssuer.ts';
import { FakeClock } from '../../fakeClock.ts';
import { FakeApiServer, testCertificate } from '../support.ts';

const { ca, ...tls } = await testCertificate();

function tokenOf(config: Record<string, string>, clock = new FakeClock(), name = 'oidc'): Promise<string> {
  const user = { 'client-id': 'kubernetes', 'client-secret': 's', 'id-token': jwtUntil(0), ...config };
  const deps = {
    clock,
    env: {},
    log: () => undefined,
    isReachable: () => Promise.resolve(true),
    readFile: () => Promise.reject(new Error('unused')),
  };
  return oidcToken({ name, config: user }, 'c', deps, () => Promise.resolve(ca));
}

test('renews an OIDC token once for all requests, and again with the newest refresh token', async () => {
  const [idToken, refreshToken] = [jwtUntil(100), crypto.randomUUID()];
  await using issuer = await fakeIssuer({ tls, idToken, refreshToken, secret: 's', rotates: true });
  const config = { 'idp-issuer-url': issuer.url, 'refresh-token': refreshToken, 'id-token': jwtUntil(50) };
  const clock = new FakeClock();
  const renewals = async (ms: number, expected: string): Promise<number> => {
    clock.advance(ms);
    const tokens = await Promise.all([1, 2, 3].map(() => tokenOf(config, clock)));
    assert.deepEqual(tokens, [expected, expected, expected]);
    return issuer.requests.filter((path) => path === '/token').length;
  };
  assert.equal(await renewals(39_999, jwtUntil(50)), 0);
  assert.equal(await renewals(1, idToken), 1);
  assert.equal(await renewals(49_999, idToken), 1);
  assert.equal(await renewals(1, idToken), 2);
});

test("doesn't use a refresh token that probably works only once", async () => {
  await using issuer = await new FakeApiServer(tls).start();
  const configs: Record<string, string>[] = [
    { 'client-secret': '' },
    { 'refresh-token': dexRefreshToken },
    { 'refresh-token': 'pin_rt_abc' },
    { 'idp-issuer-url': `${issuer.url}/application/o/kubernetes/` },
  ];
  for (const config of configs) {
    await assert.rejects(tokenOf({ 'idp-issuer-url': issuer.url, 'refresh-token': 'r', ...config }), {
      remedy: /kubectl --context "c" auth whoami/,
    });
  }
  assert.deepEqual(issuer.requests, []);
});

test("doesn't send a rejected refresh token again", async () => {
  await using issuer = await fakeIssuer({ tls, idToken: undefined, refreshToken: 'valid', secret: 's' });
  const config = { 'idp-issuer-url': issuer.url, 'refresh-token': crypto.randomUUID() };
  for (let i = 0; i < 2; i++) await assert.rejects(tokenOf(config), /invalid_grant/);
  assert.equal(issuer.requests.filter((path) => path === '/token').length, 1);
});

test('sends a refresh token only over TLS', async () => {
  await using plain = await new FakeApiServer().start();
  await using issuer = await new FakeApiServer(tls).start();
  issuer.handle = (_request, response) => response.end(JSON.stringify({ token_endpoint: plain.url }));
  for (const { url } of [plain, issuer])
    await assert.rejects(tokenOf({ 'idp-issuer-url': url, 'refresh-token': 'r' }), /no https:\/\/ endpoint/);
  assert.deepEqual(plain.requests, []);
});

test("doesn't show a password in the issuer's URL", async () => {
  await using issuer = await fakeIssuer({ tls, idToken: undefined, refreshToken: 'valid', secret: 's' });
  for (const url of [issuer.url, 'http://example.com', 'example.com']) {
    const config = { 'idp-issuer-url': url.replace(/^(\w+:\/\/)?/, '$1me:hunter@2@'), 'refresh-token': 'r' };
    await assert.rejects(tokenOf(config), ({ message }: Error) => message.includes(` at ${url}: `));
  }
});

test('names the plugins that replace the gcp and azure providers', async () => {
  await assert.rejects(tokenOf({}, undefined, 'gcp'), { remedy: /gke-gcloud-auth-plugin/ });
  await assert.rejects(tokenOf({}, undefined, 'azure'), { remedy: /kubelogin/ });
});
