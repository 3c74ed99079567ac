import { execFile } from 'node:child_process';
import { createPrivateKey } from 'node:crypto';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { load } from 'js-yaml';
import { copyAuthority } from '../../../../dev/cluster/pki.ts';
import { dexRefreshToken } from '../../../support/fakeIssuer.ts';
import { forwardPort, listSets, printStatus, seeChange, type Task } from './tasks.ts';
import {
  base64,
  ca,
  cluster,
  expiredCa,
  futureCa,
  pki,
  robot,
  token,
  type Setup,
  type Stage,
} from './world.ts';

/** A text is one or more lines of the task's result. A regular expression matches an error. */
type Expected = string | RegExp;

/**
 * A set-up, and what happens in it. The default task asks the server who the user is. With `both`, the
 * results must be identical. If only one program fails, `difference` names its row in
 * docs/connection-differences.md.
 */
export type Case = {
  readonly given: Setup | ((stage: Stage) => Promise<Setup>);
  readonly task?: Task;
} & (
  | { readonly both: string }
  | { readonly kubectl: RegExp; readonly ours: RegExp }
  | { readonly kubectl: Expected; readonly ours: Expected; readonly difference: string }
);

const ROBOT = `username=${robot}`;
/** Desktop VS Code runs on Electron, whose TLS library is BoringSSL instead of OpenSSL. */
const isElectron = 'electron' in process.versions;
const CA = 'certificate-authority-data';
const { host, port } = new URL(cluster.server);
const caFile = join(pki, 'ca.crt');
const admin = { 'client-certificate': join(pki, 'admin.crt'), 'client-key': join(pki, 'admin.key') };
const printsCredential = 'echo "$CREDENTIAL"';
/** Reaches the API server, but isn't a loopback address, for which proxy variables are ignored. */
const remote = { server: `https://0.0.0.0:${port}`, 'tls-server-name': 'localhost' };

const works = (given: Case['given'], both = ROBOT): Case => ({ given, both });
const fails = (given: Case['given'], kubectl: RegExp, ours: RegExp): Case => ({ given, kubectl, ours });
const edited = (from: string | RegExp, to: string): Setup => ({ edit: (yaml) => yaml.replace(from, to) });
/** Replaces the user's fields with these lines of YAML. */
const userYaml = (...lines: string[]): Setup => edited(/token: .*/, lines.join('\n      '));
const embedded = ({ cert, key }: { cert: string; key: string }) => ({
  'client-certificate-data': base64(cert),
  'client-key-data': base64(key),
});
const withPlugin =
  (script: string, exec: Record<string, unknown> = {}) =>
  async (stage: Stage): Promise<Setup> => ({ user: await stage.plugin(script, exec) });
const printing = (status: object): string =>
  `printf %s '${JSON.stringify({ apiVersion: 'client.authentication.k8s.io/v1', kind: 'ExecCredential', status })}'`;
const withOidc =
  (...args: Parameters<Stage['oidc']>) =>
  async (stage: Stage): Promise<Setup> => ({ user: await stage.oidc(...args) });
const behind =
  (...args: Parameters<Stage['gateway']>) =>
  async (stage: Stage): Promise<Setup> => ({ cluster: { server: await stage.gateway(...args) } });
const withRole =
  (...args: Parameters<Stage['role']>) =>
  async (stage: Stage): Promise<Setup> => ({ user: await stage.role(...args) });
/** Only the proxy can reach this host. */
const viaSocks = async (stage: Stage): Promise<Setup> => ({
  cluster: { ...remote, server: `https://api.invalid:${port}`, 'proxy-url': await stage.socksProxy() },
});
/** A gateway with an intermediate CA, and a kubeconfig that trusts one of its certificates. */
const trusting =
  (anchor: 'root' | 'intermediate' | 'sibling' | 'leaf', ...args: Parameters<Stage['companyGateway']>) =>
  async (stage: Stage): Promise<Setup> => {
    const gateway = await stage.companyGateway(...args);
    return { cluster: { server: gateway.server, [CA]: base64(gateway[anchor]) } };
  };
const withBundle = (...certificates: string[]): Setup => ({
  cluster: { [CA]: base64(certificates.join('\n')) },
});
const withSystemStore =
  (...certificates: string[]) =>
  async (stage: Stage): Promise<Setup> => ({
    cluster: { [CA]: undefined },
    env: { SSL_CERT_FILE: await stage.file('system.crt', certificates.join('\n')) },
  });
/** Returns a current and an expired copy of a CA. BoringSSL and Web Crypto don't support its curve. */
async function brainpoolCopies({ folder }: Stage): Promise<string[]> {
  const openssl = async (command: string): Promise<string> =>
    (await promisify(execFile)('openssl', command.split(' '), { cwd: folder })).stdout;
  const key = '-newkey ec -pkeyopt ec_paramgen_curve:brainpoolP256r1 -nodes -keyout card.key';
  await openssl(`req -x509 ${key} -subj /CN=card-ca -out card.crt`);
  return [await openssl('x509 -in card.crt'), await openssl('x509 -in card.crt -signkey card.key -days -1')];
}
const withClientKey =
  (key: 'Ed25519' | 'P-521') =>
  async (stage: Stage): Promise<Setup> => ({ user: embedded(await stage.certificate({ name: 'ada', key })) });
/** A set-up in which kubectl connects, and one of the two TLS libraries doesn't. */
const rejectedBy = (
  library: 'OpenSSL' | 'BoringSSL',
  given: Case['given'],
  ours: RegExp,
  difference: string,
): Case =>
  isElectron === (library === 'BoringSSL') ? { given, kubectl: ROBOT, ours, difference } : works(given);

const unknownAuthority = [/unknown authority/, /Unknown certificate authority/] as const;
const unauthorized = [/Unauthorized/, /Invalid or expired credentials/] as const;
const brokenPem = '-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n';
const viewer = {
  'statefulsets.apps': 'get list watch',
  'daemonsets.apps': 'get list watch',
  pods: 'get list watch',
};
const unwatched = Object.fromEntries(Object.keys(viewer).map((resource) => [resource, 'get list']));
/** Only streams get the timeout, so that a slow machine can't make other requests fail. */
const shortTimeouts = `if ($args ~ watch=true) { rewrite ^ /watch$uri last; }
  location /watch/ { proxy_read_timeout 2s; proxy_pass ${cluster.server}/; }`;
const rejecting = (upgrade: string) =>
  behind({ directives: `if ($http_upgrade ~* ${upgrade}) { return 403; }` });

// The rules come from client-go: tools/clientcmd, transport, and plugin/pkg/client/auth. Links lead to
// reports about other clients.
export const cases: Readonly<Record<string, Readonly<Record<string, Case>>>> = {
  trust: {
    'the CA as data': works({}),
    'the CA as a relative path': works(async (stage) => {
      await stage.file('pki/ca.crt', ca);
      return { cluster: { [CA]: undefined, 'certificate-authority': 'pki/ca.crt' } };
    }),
    // https://github.com/kubernetes-client/javascript/issues/327,
    // https://github.com/kubernetes-client/python/issues/2160
    'an intermediate CA': works(trusting('intermediate')),
    // https://github.com/kubernetes-client/javascript/issues/430
    'an intermediate CA, and a server that sends the root': works(
      trusting('intermediate', { sendsChain: true }),
    ),
    "the server's own certificate": works(trusting('leaf')),
    'the root, and a server that sends the chain': works(trusting('root', { sendsChain: true })),
    'the root, and a server that omits the intermediate': fails(trusting('root'), ...unknownAuthority),
    'another intermediate of the same root': fails(
      trusting('sibling', { sendsChain: true }),
      ...unknownAuthority,
    ),
    'an expired certificate': fails(
      trusting('intermediate', { subject: { isExpired: true } }),
      /expired/,
      /Expired/,
    ),
    'a server certificate with nsCertType = client': rejectedBy(
      'OpenSSL',
      trusting('root', { sendsChain: true, subject: { isNetscapeClient: true } }),
      /Invalid certificate \(.*purpose\)/,
      'A server certificate with `nsCertType = client`',
    ),
    'a server certificate without digitalSignature': rejectedBy(
      'BoringSSL',
      trusting('intermediate', { subject: { key: 'RSA-2048', isOnlyForEncryption: true } }),
      /digitalSignature.*kubectl proxy/,
      'A server certificate whose key usage lacks `digitalSignature`',
    ),
    'a server with an Ed25519 key': works(trusting('intermediate', { subject: { key: 'Ed25519' } })),
    'a server with a P-521 key': works(trusting('intermediate', { subject: { key: 'P-521' } })),
    'a server with an RSA key': works(trusting('intermediate', { subject: { key: 'RSA-2048' } })),
    'a renewed CA, before its expired copy': works(withBundle(ca, expiredCa)),
    'a renewed CA, after its expired copy': works(withBundle(expiredCa, ca)),
    "a CA, and copies that aren't valid yet": works(withBundle(futureCa, ca, futureCa)),
    'an expired CA': fails(withBundle(expiredCa), /expired/, /Expired/),
    'an expired CA, beside another one of the same name': fails(
      async (stage) => withBundle(expiredCa, (await stage.companyGateway()).root),
      /expired/,
      unknownAuthority[1],
    ),
    // https://github.com/lensapp/lens/issues/57
    'an empty DNS name before the address': works(trusting('intermediate', { subject: { dnsNames: [''] } })),
    'the host only in the common name': fails(
      async (stage) => {
        const { cluster } = await trusting('root', { sendsChain: true, subject: { addresses: [] } })(stage);
        return { cluster: { ...cluster, 'tls-server-name': 'gateway' } };
      },
      /Common Name/,
      /doesn't match/,
    ),
    'a bundle with comments, CRLF and a broken certificate': works({
      cluster: { [CA]: base64(`# Ours\n${brokenPem}${ca}\n`.replaceAll('\n', '\r\n')) },
    }),
    'no certificate in the CA': fails(
      { cluster: { [CA]: base64('text') } },
      /root certificates/,
      /no valid certificate/,
    ),
    'the CA as data and as a file': fails({ cluster: { 'certificate-authority': caFile } }, /both/, /both/),
    'a missing CA file': fails(
      { cluster: { [CA]: undefined, 'certificate-authority': 'none' } },
      /unable to read/,
      /Can't read/,
    ),
    'no CA': fails({ cluster: { [CA]: undefined } }, /failed to verify/, unknownAuthority[1]),
    // https://github.com/lensapp/lens/issues/2042
    ...(process.platform === 'linux' && {
      'a CA that the system trusts': { given: withSystemStore(ca), task: printStatus, both: 'web' },
      'a renewed CA that the system trusts, before its expired copy': {
        given: withSystemStore(ca, expiredCa),
        task: printStatus,
        both: 'web',
      },
      'an expired CA that the system trusts': {
        given: withSystemStore(expiredCa),
        task: printStatus,
        kubectl: /expired/,
        ours: unknownAuthority[1],
      },
      'a renewed intermediate CA, whose expired copy the system trusts': {
        async given(stage) {
          const { server, root } = await stage.companyGateway({ sendsChain: true });
          const expired = await copyAuthority(join(stage.folder, 'intermediate'), 'past', stage.folder);
          const { cluster, env } = await withSystemStore(root, expired)(stage);
          return { cluster: { ...cluster, server }, env };
        },
        task: printStatus,
        both: 'web',
      },
      "a CA that the system trusts, beside a renewed one whose key Electron can't read": {
        given: async (stage) => withSystemStore(...(await brainpoolCopies(stage)), ca)(stage),
        task: printStatus,
        both: 'web',
      },
    }),
    // https://github.com/lensapp/lens/issues/52
    'insecure-skip-tls-verify': works({ cluster: { [CA]: undefined, 'insecure-skip-tls-verify': true } }),
    // https://github.com/lensapp/lens/issues/5286
    'insecure-skip-tls-verify and a CA': fails(
      { cluster: { 'insecure-skip-tls-verify': true } },
      /insecure/,
      /insecure/,
    ),
    'tls-server-name': works({ cluster: remote }),
    'a wrong tls-server-name': fails(
      { cluster: { 'tls-server-name': 'other' } },
      /not other/,
      /doesn't match/,
    ),
  },

  parsing: {
    'a duplicate key': works(userYaml('token: old', `token: ${token}`)),
    'a duplicate list': works({ edit: (yaml) => `users: [{name: test, user: {token: old}}]\n${yaml}` }),
    'JSON with tabs and a duplicate key': works({
      edit: (yaml) => JSON.stringify(load(yaml), null, '\t').replace('"token"', '"token": "old", "token"'),
    }),
    'a byte order mark and CRLF': works({ edit: (yaml) => `\ufeff${yaml.replaceAll('\n', '\r\n')}` }),
    'UTF-16, as PowerShell writes it': works({ edit: (yaml) => Buffer.from(`\ufeff${yaml}`, 'utf16le') }),
    'UTF-16, big-endian': works({ edit: (yaml) => Buffer.from(`\ufeff${yaml}`, 'utf16le').swap16() }),
    'a second document': works({ edit: (yaml) => `# Ours\n---\n${yaml}---\ncurrent-context: [\n` }),
    'an anchor and a merge key': works({
      edit: (yaml) => `x: &base {token: ${token}}\n${yaml.replace(/token: .*/, '<<: *base')}`,
    }),
    'a merge key after the same key': works(
      userYaml('token: old', `<<: [{token: ${token}}, {token: older}]`),
    ),
    'a merge key before the same key': works(userYaml('<<: {token: old}', `token: ${token}`)),
    'yes as a Boolean': works(edited(/certificate-authority-data: .*/, 'insecure-skip-tls-verify: yes')),
    'a Boolean in quotes': fails(
      { cluster: { 'disable-compression': 'true' } },
      /unmarshal/,
      /must be true or false/,
    ),
    'a number as a string': fails({ user: { token: 123 } }, /unmarshal/, /token must be a string/),
    'a string as a list': fails(
      { user: { ...admin, as: 'ada', 'as-groups': 'staff' } },
      /unmarshal/,
      /must be a list/,
    ),
    'a date as a string': works(edited(/\btest\b/g, '2026-01-01')),
    'unknown tags': works(edited(/user:\n( +)token: /, 'user: !user\n$1token: !secret ')),
    'a binary tag': works(userYaml(`token: !!binary ${base64(token)}`)),
    'a quoted string that continues without indentation': works(
      userYaml(`token: "${token.slice(0, 20)}\\\n${token.slice(20, 40)}\\\n${token.slice(40)}"`),
    ),
    'braces without indentation': works(edited(/user:\n +(token: .*)/, 'user: {\n$1,\n}')),
    'base64 in several lines': works({ cluster: { [CA]: base64(ca).replace(/.{64}/g, '$&\n') } }),
    'invalid base64': fails({ cluster: { [CA]: ca } }, /base64/, /base64/),
    'unknown fields and nulls': works({
      cluster: { Server: 1, 'proxy-url': null },
      user: { token, exec: null },
    }),
    'no kind and no apiVersion': works(edited(/^(kind|apiVersion): .*/gm, '')),
    'another kind': fails(edited('kind: Config', 'kind: Secret'), /no kind/, /kind must be/),
    'another apiVersion': fails(edited('apiVersion: v1', 'apiVersion: v2'), /no kind/, /apiVersion must be/),
    'a tab as indentation': fails(edited('  - name', '\t- name'), /yaml/, /YAML syntax error/),
    'a duplicate name': fails(edited('users:', 'users:\n  - name: test'), /duplicate name/, /duplicate name/),
    // https://github.com/kubernetes-client/javascript/issues/339
    'an unused cluster without a server': works(edited('clusters:', 'clusters:\n  - {name: x, cluster: {}}')),
    'a user without a name': works(edited(/ +user: test\n|name: test\n +(?=user:\n)/g, '')),
    // https://github.com/kubernetes-client/javascript/issues/1306
    'the same names in two files': works({ edit: (yaml) => ['', yaml, yaml.replace(token, 'other')] }),
    'a cluster without a server in the first file': fails(
      { edit: (yaml) => ['clusters: [{name: test, cluster: {tls-server-name: x}}]', yaml] },
      /localhost:8080|no server/,
      /no server/,
    ),
    'an invalid second file': fails({ edit: (yaml) => [yaml, 'users: {}'] }, /unmarshal/, /must be a list/),
    'a missing context': fails(
      edited('current-context: test', 'current-context: x'),
      /not found/,
      /doesn't exist/,
    ),
    // https://github.com/kubernetes-sigs/headlamp/issues/1883
    'a slash after the server': works({ cluster: { server: `${cluster.server}/` } }),
    'a scheme in capitals': works({ cluster: { server: `HTTPS://${host}` } }),
  },

  identity: {
    'a client certificate as files': works({ user: admin }, 'username=admin'),
    'a client certificate as data': works(
      async (stage) => ({ user: embedded(await stage.certificate({ name: 'ada', groups: ['a', 'b'] })) }),
      'username=ada\ngroup=a\ngroup=b',
    ),
    'a 1024-bit key in PKCS #1': works(async (stage) => {
      const { cert, key } = await stage.certificate({ name: 'ada', key: 'RSA-1024' });
      return {
        user: embedded({ cert, key: String(createPrivateKey(key).export({ type: 'pkcs1', format: 'pem' })) }),
      };
    }, 'username=ada'),
    'an Ed25519 key': works(withClientKey('Ed25519'), 'username=ada'),
    'a P-521 key': works(withClientKey('P-521'), 'username=ada'),
    'the certificate and key in one file': works(async (stage) => {
      const { cert, key } = await stage.certificate({ name: 'ada' });
      const file = await stage.file('both.pem', `${key}\n${cert}`);
      return { user: { 'client-certificate': file, 'client-key': file } };
    }, 'username=ada'),
    'an expired client certificate': fails(
      async (stage) => ({ user: embedded(await stage.certificate({ name: 'ada', isExpired: true })) }),
      ...unauthorized,
    ),
    'the key of another certificate': fails(
      { user: { ...admin, 'client-key': join(pki, 'server.key') } },
      /does not match/,
      /Invalid client certificate or key/,
    ),
    'a certificate without a key': fails(
      { user: { ...admin, 'client-key': undefined, token } },
      /client-key/,
      /client-key/,
    ),
    'a key without a certificate': works({ user: { 'client-key': 'missing', token } }),
    'a certificate as data and as a file': fails(
      { user: { ...admin, 'client-certificate-data': base64(ca) } },
      /both/,
      /both/,
    ),
    'a certificate and a token': works({ user: { ...admin, token } }, 'username=admin'),
    'a wrong token': fails({ user: { token: 'wrong' } }, ...unauthorized),
    'a token with a space at its end': works({ user: { token: `${token} ` } }),
    'a token with a line break': fails(
      { user: { token: `${token}\n` } },
      /invalid header/,
      /control character/,
    ),
    'a token file, and an old token': works(async (stage) => {
      await stage.file('token', `${token}\n`);
      return { user: { token: 'old', tokenFile: 'token' } };
    }),
    'a missing token file, and a token': works({ user: { token, tokenFile: 'missing' } }),
    'an empty token file, and a token': works(async (stage) => ({
      user: { token, tokenFile: await stage.file('token', '\n') },
    })),
    'a missing token file': fails({ user: { tokenFile: 'missing' } }, /no such file/, /Can't read/),
    'a token and a password': fails({ user: { token, password: 'p' } }, /more than one/, /both/),
    as: works({ user: { ...admin, as: 'ada' } }, 'username=ada'),
    'as-uid and two as-groups': works(
      { user: { ...admin, as: 'ada', 'as-uid': '7', 'as-groups': ['staff', 'devs'] } },
      'uid=7\ngroup=staff\ngroup=devs',
    ),
    'a group with a comma': works(
      { user: { ...admin, as: 'ada', 'as-groups': ['cn=a, ou=b'] } },
      'group=cn=a, ou=b',
    ),
    'as-user-extra with two values': works(
      { user: { ...admin, as: 'ada', 'as-user-extra': { scopes: ['a', 'b'] } } },
      'scopes=a;b',
    ),
    'as-user-extra with unusual keys': works(
      { user: { ...admin, as: 'ada', 'as-user-extra': { 'Acme.com/(Ä)%': ['a'], none: [] } } },
      'acme.com/(Ä)%=a',
    ),
    'names outside ASCII': works(
      { user: { ...admin, as: 'jürgen', 'as-groups': ['開発'] } },
      'username=jürgen\ngroup=開発',
    ),
    'as-groups without as': fails(
      { user: { ...admin, 'as-groups': ['staff'] } },
      /without impersonating/,
      /without "as"/,
    ),
    'as without permission': fails(
      { user: { token, as: 'ada' } },
      /permission|impersonate/,
      /No cluster-wide permission to impersonate/,
    ),
    'no credentials': {
      given: { user: {} },
      kubectl: /EOF/,
      ours: /system:anonymous/,
    },
  },

  plugins: {
    'a token': works(withPlugin(printsCredential)),
    'v1beta1 without interactiveMode': works(
      withPlugin(printsCredential, {
        apiVersion: 'client.authentication.k8s.io/v1beta1',
        interactiveMode: undefined,
      }),
    ),
    'v1 without interactiveMode': fails(
      withPlugin(printsCredential, { interactiveMode: undefined }),
      /interactiveMode/,
      /interactiveMode/,
    ),
    v1alpha1: fails(
      withPlugin(printsCredential, { apiVersion: 'client.authentication.k8s.io/v1alpha1' }),
      /v1alpha1/,
      /v1alpha1/,
    ),
    'interactiveMode Always, without a terminal': fails(
      withPlugin(printsCredential, { interactiveMode: 'Always' }),
      /terminal/,
      /terminal/,
    ),
    'a relative path': works(withPlugin(printsCredential, { command: './bin/login' })),
    // https://github.com/lensapp/lens/issues/6427
    'a missing command': fails(
      withPlugin('', { command: 'missing', installHint: 'Get it' }),
      /Get it/,
      /Get it/,
    ),
    'a folder of the same name earlier in PATH': works(async (stage) => {
      await stage.file('login/file', '');
      const user = await stage.plugin(printsCredential, { command: 'login' });
      return { user, env: { PATH: `${stage.folder}:${stage.folder}/bin` } };
    }),
    // https://github.com/lensapp/lens/issues/6563
    'another PATH for the plugin': works(async (stage) => {
      const exec = { command: 'login', env: [{ name: 'PATH', value: '/sdk' }] };
      const user = await stage.plugin(`[ "$PATH" = /sdk ] && ${printsCredential}`, exec);
      return { user, env: { PATH: `${stage.folder}/bin` } };
    }),
    "a command that is only in the plugin's PATH": {
      given: (stage) =>
        withPlugin(printsCredential, {
          command: 'login',
          env: [{ name: 'PATH', value: `${stage.folder}/bin` }],
        })(stage).then((setup) => ({ ...setup, env: { PATH: '/none' } })),
      kubectl: /not found/,
      ours: ROBOT,
      difference: 'A plugin that is only in the `PATH` of its `env`',
    },
    // https://github.com/Azure/kubelogin/issues/150
    'KUBERNETES_EXEC_INFO with an extension': works(async (stage) => ({
      cluster: { extensions: [{ name: 'client.authentication.k8s.io/exec', extension: { port: 8443 } }] },
      user: await stage.plugin(
        `case $KUBERNETES_EXEC_INFO in *'"config":{"port":8443}'*) ${printsCredential}; esac`,
        {
          provideClusterInfo: true,
        },
      ),
    })),
    // https://github.com/lensapp/lens/issues/8152,
    // https://github.com/vscode-kubernetes-tools/vscode-kubernetes-tools/pull/1795
    'a message on standard error': works(
      withPlugin(`echo 'Enter the code ABCD1234' >&2; ${printsCredential}`),
    ),
    'a browser that keeps standard error open': works(async (stage) => {
      // Only the first run, which is ours, starts the browser, because the test waits for the standard error
      // of kubectl.
      const browser = `(while [ -f '${stage.folder}/browser' ]; do sleep 1; done) >/dev/null &`;
      const once = `F='${stage.folder}/browser'; if [ -f "$F" ]; then rm "$F"; else touch "$F"; ${browser} fi`;
      return withPlugin(`${once}; ${printsCredential}`)(stage);
    }),
    'YAML as output': works(
      withPlugin(
        `printf 'apiVersion: client.authentication.k8s.io/v1\nkind: ExecCredential\nstatus:\n  token: ${token}'`,
      ),
    ),
    'a client certificate': works(async (stage) => {
      const { cert, key } = await stage.certificate({ name: 'ada' });
      return withPlugin(printing({ clientCertificateData: cert, clientKeyData: key }))(stage);
    }, 'username=ada'),
    'a token, and a certificate without a key': fails(
      withPlugin(printing({ token, clientCertificateData: ca })),
      /not both/,
      /certificate/,
    ),
    'a token that has already expired': works(
      withPlugin(printing({ token, expirationTimestamp: '2020-01-01T00:00:00Z' })),
    ),
    'an invalid expiration': fails(
      withPlugin(printing({ token, expirationTimestamp: 'soon' })),
      /parsing time/,
      /expirationTimestamp/,
    ),
    'text before the output': fails(
      withPlugin(`echo Welcome; ${printsCredential}`),
      /decoding/,
      /isn't an ExecCredential/,
    ),
    'a failure': fails(
      withPlugin('echo Log in first >&2; exit 3'),
      /Log in first/,
      /exit code 3.*Log in first/s,
    ),
    'a token beside a failing plugin': works(async (stage) => ({
      user: { token, ...(await stage.plugin('exit 1')) },
    })),
    'a plugin and an auth-provider': fails(
      async (stage) => ({
        user: { ...(await stage.plugin(printsCredential)), 'auth-provider': { name: 'oidc' } },
      }),
      /combination/,
      /both/,
    ),
  },

  oidc: {
    'a valid token': works(withOidc({ idToken: undefined }, { 'id-token': token })),
    // https://github.com/kubernetes-client/javascript/issues/2202
    'an expired token': works(withOidc()),
    'no token yet': works(withOidc({}, { 'id-token': undefined })),
    'a provider that reads the secret from the form': works(withOidc({ secretInForm: true })),
    // https://github.com/lensapp/lens/issues/59, https://github.com/lensapp/lens/issues/66
    "the provider's CA as a file": works(
      withOidc({}, { 'idp-certificate-authority-data': undefined, 'idp-certificate-authority': caFile }),
    ),
    'an untrusted provider': fails(
      withOidc({}, { 'idp-certificate-authority-data': undefined }),
      /failed to verify/,
      unknownAuthority[1],
    ),
    'a revoked refresh token': fails(
      withOidc({}, { 'refresh-token': 'revoked' }),
      /failed to refresh/,
      /invalid_grant/,
    ),
    'no refresh token': fails(withOidc({}, { 'refresh-token': undefined }), /refresh-token/, /expired/),
    'a response without an ID token': fails(withOidc({ idToken: undefined }), /id_token/, /ID token/),
    'no issuer': fails(
      withOidc({}, { 'id-token': token, 'idp-issuer-url': undefined }),
      /idp-issuer-url/,
      /idp-issuer-url/,
    ),
    'a public client, whose refresh token rotates': {
      given: withOidc({ secret: '', rotates: true }),
      kubectl: ROBOT,
      ours: /auth whoami/,
      difference: 'An expired OIDC token whose refresh token works only once',
    },
    'Dex, which rotates refresh tokens': {
      given: withOidc({ refreshToken: dexRefreshToken, rotates: true }),
      kubectl: ROBOT,
      ours: /auth whoami/,
      difference: 'An expired OIDC token whose refresh token works only once',
    },
    'the removed provider gcp': fails(
      { user: { 'auth-provider': { name: 'gcp' } } },
      /removed/,
      /gke-gcloud-auth-plugin/,
    ),
  },

  proxies: {
    'proxy-url': works(async (stage) => ({ cluster: { 'proxy-url': await stage.proxy() } })),
    "an https:// proxy with the cluster's CA": works(async (stage) => ({
      cluster: { 'proxy-url': await stage.proxy({ tls: true }) },
    })),
    'a SOCKS proxy': works(viaSocks),
    'the view, through a SOCKS proxy': { given: viaSocks, task: listSets, both: 'web' },
    'the command line, through a SOCKS proxy': { given: viaSocks, task: printStatus, both: 'web' },
    'a port forward, through a SOCKS proxy': { given: viaSocks, task: forwardPort, both: 'ping' },
    'a SOCKS proxy that is down': fails(
      { cluster: { 'proxy-url': 'socks5://127.0.0.1:1' } },
      /refused/,
      /SOCKS/,
    ),
    'an unknown scheme': fails({ cluster: { 'proxy-url': 'ftp://proxy' } }, /scheme/, /Invalid proxy/),
    // https://github.com/lensapp/lens/issues/6687
    HTTPS_PROXY: works(async (stage) => ({ cluster: remote, env: { HTTPS_PROXY: await stage.proxy() } })),
    'HTTPS_PROXY that is down': fails(
      { cluster: remote, env: { https_proxy: '127.0.0.1:1' } },
      /refused/,
      /refused/,
    ),
    NO_PROXY: works({
      cluster: remote,
      env: { HTTPS_PROXY: '127.0.0.1:1', NO_PROXY: 'a.example, 0.0.0.0/8' },
    }),
  },

  gateways: {
    'HTTP/1.1': works(behind()),
    'HTTP/2': works(behind({ directives: 'http2 on;' })),
    'TLS 1.2': works(behind({ directives: 'ssl_protocols TLSv1.2;' })),
    // https://github.com/lensapp/lens/issues/91, https://github.com/lensapp/lens/issues/5455
    'a path, as with Rancher': works(behind({ prefix: '/k8s/clusters/c-1' })),
    'a path with @': {
      given: behind({ prefix: '/a@b' }),
      kubectl: ROBOT,
      ours: /invalid server address/,
      difference: 'An `@` in the path of the `server` URL',
    },
    'a path with %40': works(async (stage) => ({
      cluster: { server: (await stage.gateway({ prefix: '/a@b' })).replace('@', '%40') },
    })),
    'compression of all responses': works(
      behind({ directives: 'gzip on; gzip_types *; gzip_min_length 1;' }),
    ),
    'a client certificate for the gateway, and a token': works(async (stage) => ({
      ...(await behind({ directives: `ssl_verify_client on; ssl_client_certificate ${caFile};` })(stage)),
      user: { ...admin, token },
    })),
    'a login page': fails(behind({ directives: 'return 401;' }), /logged in/, /credentials/),
    'a redirect': {
      given: behind({ directives: `return 307 ${cluster.server}$request_uri;` }),
      kubectl: ROBOT,
      ours: /HTTP 307/,
      difference: 'Redirects',
    },
    // https://github.com/kubernetes-client/python/issues/518
    'kubectl proxy, without a scheme or a user': works(async (stage) => ({
      cluster: { server: await stage.kubectlProxy(), [CA]: undefined },
      edit: (yaml) => yaml.replace(/^users:.*/ms, ''),
    })),
    'the view, with a path': { given: behind({ prefix: '/k8s' }), task: listSets, both: 'web' },
    'a port forward, with a path': { given: behind({ prefix: '/k8s' }), task: forwardPort, both: 'ping' },
    "a change, with nginx's defaults": { given: behind(), task: seeChange, both: 'changed' },
    "a port forward, with nginx's defaults": { given: behind(), task: forwardPort, both: 'ping' },
    'a change, with short timeouts': {
      given: behind({ directives: shortTimeouts }),
      task: seeChange,
      both: 'changed',
    },
    'only SPDY': works(rejecting('websocket')),
    'a port forward, with only SPDY': { given: rejecting('websocket'), task: forwardPort, both: 'ping' },
    // Envoy rejects unknown upgrades in this way.
    'only WebSockets': works(rejecting('spdy')),
    'a port forward, with only WebSockets': { given: rejecting('spdy'), task: forwardPort, both: 'ping' },
  },

  roles: {
    'only sets and pods in one namespace': { given: withRole(viewer), task: listSets, both: 'web' },
    'no permissions': { given: withRole({}), task: listSets, kubectl: /forbidden/, ours: /No permission/ },
    'get and create on pods/portforward': {
      given: withRole({ ...viewer, 'pods/portforward': 'get create' }),
      task: forwardPort,
      both: 'ping',
    },
    'only create on pods/portforward': {
      given: withRole({ ...viewer, 'pods/portforward': 'create' }),
      task: forwardPort,
      both: 'ping',
    },
    'nothing on pods/portforward': {
      given: withRole(viewer),
      task: forwardPort,
      kubectl: /cannot create resource "pods\/portforward"/,
      ours: /requires "create" on pods\/portforward/,
    },
    'no watch': { given: withRole(unwatched), task: seeChange, both: 'changed' },
    'a port forward, without watch': {
      given: withRole({ ...unwatched, 'pods/portforward': 'create' }),
      task: forwardPort,
      both: 'ping',
    },
    'a port forward, without list on pods': {
      given: withRole({ ...viewer, pods: 'get', 'pods/portforward': 'create' }),
      task: forwardPort,
      kubectl: 'ping',
      ours: /No permission to list pods/,
      difference: 'A role with `get` but not `list` on pods',
    },
  },
};
