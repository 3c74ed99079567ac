import assert from 'node:assert/strict';
import { test } from 'node:test';
import { maskCredentials } from '../../../../src/base/mask.ts';
import { applyEdits } from '../../../../src/base/text.ts';
import { isCredential, passwordInUrl } from '../../../../src/manifests/lint/programs/credentials.ts';
import type { LintOptions } from '../../../../src/manifests/lint/lint.ts';
import { setExample } from '../../../support/examples.ts';
import { emptyCluster, find, fixed, fixesOf } from './support.ts';

function of(code: string, text: string, others: readonly string[] = [], options: LintOptions = {}): string[] {
  return find(text, others, options)
    .filter((finding) => finding.code === code)
    .map(({ severity, range }) => `${severity}@${text.slice(range.start, range.end)}`);
}

const agent = (container: string): string => setExample('DaemonSet', { container });
const fromSecret = (key: string, more = ''): string =>
  agent(`env:
- name: PASSWORD
  valueFrom:
    secretKeyRef:
      name: db
      key: ${key}${more}`);
const secret = (data: string): string => `apiVersion: v1
kind: Secret
metadata:
  name: db
${data}
`;

test('secret-not-generated: reports an annotation for which Apply Manifest generates nothing', () => {
  const annotation = '  annotations: {kubesets/generate-secret: db}\n';
  const annotated = (text: string): string => text.replace('metadata:\n', `metadata:\n${annotation}`);
  const report = (text: string, ...others: string[]) => of('secret-not-generated', text, others);
  const allKeys = annotated(agent('envFrom:\n- secretRef: {name: db}'));
  const generator =
    'apiVersion: kustomize.config.k8s.io/v1beta1\nkind: Kustomization\nsecretGenerator:\n- name: db\n';
  const hashed = (text: string): string => text.replace('name: db', 'name: prod-db-5t8f2k');
  const required = fromSecret('password');
  const reported = {
    envFrom: allKeys,
    'an optional key': annotated(fromSecret('password', '\n      optional: true')),
    'another Secret': annotated(required.replace('name: db', 'name: other')),
    'a Deployment': annotated(required).replace('DaemonSet', 'Deployment'),
    'the pod template': required.replace('    metadata:\n', `    metadata:\n    ${annotation}`),
  };
  for (const [name, text] of Object.entries(reported)) assert.deepEqual(report(text), ['warning@db'], name);
  assert.deepEqual(report(annotated(required)), []);
  assert.deepEqual(report(allKeys, secret('stringData: {password: a}')), []);
  assert.deepEqual(report(allKeys, generator), []);
  assert.deepEqual(report(annotated(hashed(required)), hashed(secret('stringData: {password: a}'))), []);
  assert.deepEqual(report(allKeys.replace(/ *image: .*\n/, '')), [], 'a patch');
});

test('reference-missing: accepts generated objects and optional references', () => {
  const text = fromSecret('password');
  const missing = (yaml: string, others: string[] = []) =>
    of('reference-missing', yaml, others, emptyCluster);
  assert.deepEqual(missing(text), ['warning@db']);
  assert.deepEqual(missing(text, [secret('stringData: {password: a}')]), []);
  assert.deepEqual(missing(fromSecret('password', '\n      optional: true')), []);
  const makers = [
    'apiVersion: kustomize.config.k8s.io/v1beta1\nkind: Kustomization\nsecretGenerator:\n- name: db\n',
    'apiVersion: bitnami.com/v1alpha1\nkind: SealedSecret\nmetadata:\n  name: db\n',
    'apiVersion: external-secrets.io/v1\nkind: ExternalSecret\nmetadata:\n  name: x\nspec:\n  target:\n    name: db\n',
    'apiVersion: cert-manager.io/v1\nkind: Certificate\nmetadata:\n  name: x\nspec:\n  secretName: db\n',
    'apiVersion: apps/v1\nkind: StatefulSet\nmetadata:\n  name: x\n  annotations: {kubesets/generate-secret: db}\n',
  ];
  for (const maker of makers) assert.deepEqual(missing(text, [maker]), [], maker);
  assert.deepEqual(missing(text.replace(/ *image: .*\n/, '')), [], 'a patch');
  const elsewhere = secret('data: {}').replace('name: db', 'name: db\n  namespace: other');
  const here = text.replace('name: web\nspec', 'name: web\n  namespace: here\nspec');
  assert.deepEqual(missing(here, [elsewhere]), ['warning@db']);
});

test('reference-missing: considers objects in the cluster', () => {
  const facts = (exists: boolean | undefined): LintOptions => ({
    facts: {
      namespace: 'default',
      names: () => (exists === undefined ? undefined : { items: exists ? ['db'] : [], complete: true }),
    },
  });
  const text = fromSecret('password');
  assert.deepEqual(of('reference-missing', text, [], facts(true)), []);
  assert.deepEqual(of('reference-missing', text, [], facts(false)), ['warning@db']);
  assert.deepEqual(of('reference-missing', text, [], facts(undefined)), []);
});

test("key-missing: checks references to a Secret in the cluster if the Secret's keys are known", () => {
  const facts = (keys: readonly string[] | undefined): LintOptions => ({
    facts: {
      namespace: 'default',
      names: () => undefined,
      keys: (kind, namespace, name) => {
        assert.deepEqual([kind, namespace, name], ['Secret', 'default', 'db']);
        return keys;
      },
    },
  });
  const text = fromSecret('passwrod');
  assert.deepEqual(of('key-missing', text, [], facts(['password', 'user'])), ['warning@passwrod']);
  assert.deepEqual(of('key-missing', fromSecret('password'), [], facts(['password'])), []);
  assert.deepEqual(of('key-missing', text, [], facts(undefined)), []);
  assert.deepEqual(of('key-missing', text, [], facts([])), []);
  const maker = 'apiVersion: bitnami.com/v1alpha1\nkind: SealedSecret\nmetadata:\n  name: db\n';
  assert.deepEqual(of('key-missing', text, [maker], facts(['password'])), [], 'generated');
  assert.deepEqual(of('key-missing', text, [secret('data:\n  passwrod: YQ==')], facts(['password'])), []);
});

test('reference-missing: creates the Secret with all keys that are used', () => {
  const text = `${fromSecret('password')}        - name: USERNAME
          valueFrom: {secretKeyRef: {name: db, key: username}}
`;
  const after = fixed(text, /Create Secret "db"/, [], emptyCluster);
  assert.match(
    after,
    /^apiVersion: v1\nkind: Secret\nmetadata:\n {2}name: db\nstringData:\n {2}password: ''\n {2}username: ''\n---\n/,
  );
  assert.deepEqual(of('reference-missing', after, [], emptyCluster), []);
});

test('key-missing: checks data, stringData and volume items, and ignores Secrets without data', () => {
  const one = (data: string, key = 'password'): string[] =>
    of('key-missing', `${secret(data)}---\n${fromSecret(key)}`);
  assert.deepEqual(one('data: {password: YQ==}'), []);
  assert.deepEqual(one('stringData: {password: a}'), []);
  assert.deepEqual(one('stringData: {pasword: a}'), ['warning@password']);
  assert.deepEqual(one('type: Opaque'), []);
  const volume = setExample('DaemonSet', {
    pod: 'volumes:\n- name: a\n  secret:\n    secretName: db\n    items:\n    - key: tls.crt\n      path: x',
  });
  assert.deepEqual(of('key-missing', volume, [secret('data: {tls.key: YQ==}')]), ['warning@tls.crt']);
  assert.match(
    fixed(`${secret('stringData: {pasword: a}')}---\n${fromSecret('password')}`, /Change to/),
    /key: pasword\n/,
  );
});

test("key-missing: offers no fix that could erase or replace the cluster's value", () => {
  const text = `${secret('stringData:\n  username: app')}---\n${fromSecret('password')}`;
  const tls = secret('type: kubernetes.io/tls\nstringData:\n  tls.crt: a');
  const findings = [text, tls].flatMap((one) => find(one)).filter(({ code }) => /keys?-missing/.test(code));
  assert.deepEqual(findings.map(fixesOf), [[], []]);
});

test('key-missing: counts what the cluster has', () => {
  const facts = {
    namespace: 'default',
    names: () => ({ items: ['db'], complete: true }),
    keys: (kind: string, _namespace: string, _name: string, which: string) =>
      kind === 'ConfigMap' ? ['password', ...(which === 'keys' ? ['removed'] : [])] : undefined,
  };
  const text = (key: string) => `${secret('data: {username: YQ==}')}---\n${fromSecret(key)}`;
  const ofConfigMap = (key: string) =>
    text(key).replace('Secret', 'ConfigMap').replace('secretKey', 'configMapKey');
  assert.deepEqual(of('key-missing', text('password'), [], { facts }), ['hint@password']);
  assert.deepEqual(of('key-missing', text('usernam'), [], { facts }), ['warning@usernam']);
  assert.deepEqual(of('key-missing', ofConfigMap('password'), [], { facts }), []);
  assert.deepEqual(of('key-missing', ofConfigMap('removed'), [], { facts }), ['warning@removed']);
});

test('object-defined-twice: marks a second definition only if it differs', () => {
  const twice = (second: string) => of('object-defined-twice', `${secret('type: Opaque')}---\n${second}`);
  assert.deepEqual(twice(secret('type: other')), ['warning@db']);
  assert.deepEqual(twice(secret('type: "Opaque" # again')), []);
  assert.deepEqual(twice(secret('  namespace: other')), []);
  assert.deepEqual(twice(secret('  annotations: {helm.sh/hook: pre-install}')), []);
  assert.deepEqual(of('object-defined-twice', secret('type: Opaque'), [secret('type: other')]), []);
});

test('env-duplicate: removes the overridden variable', () => {
  const text = agent('env:\n- name: A # first\n  value: a\n- name: B\n  value: b\n- name: A\n  value: c');
  assert.deepEqual(of('env-duplicate', text), ['info@A']);
  assert.doesNotMatch(fixed(text, /Remove this item/), /# first/);
});

test('env-reference-undefined: finds references that Kubernetes leaves unexpanded', () => {
  const one = (container: string): string[] => of('env-reference-undefined', agent(container));
  const host = 'env:\n- name: HOST\n  value: a\n';
  assert.deepEqual(one(`${host}- name: URL\n  value: http://$(HOST)`), []);
  assert.deepEqual(one('env:\n- name: URL\n  value: http://$(HOST)\n- name: HOST\n  value: a'), [
    'warning@$(HOST)',
  ]);
  assert.deepEqual(one('env:\n- name: URL\n  value: http://$$(HOST)'), []);
  assert.deepEqual(one('env:\n- name: URL\n  value: http://$(hostname)'), []);
  assert.deepEqual(
    one('env:\n- name: URL\n  value: http://$(WEB_SERVICE_HOST):$(WEB_SERVICE_PORT_HTTP)'),
    [],
  );
  assert.deepEqual(one('envFrom: [{configMapRef: {name: a}}]\nenv:\n- name: URL\n  value: $(HOST)'), []);
  assert.deepEqual(one(`${host}args: ["--host=$(HOSTT)"]`), ['warning@$(HOSTT)']);
  const patch = agent('env:\n- name: URL\n  value: http://$(HOST)').replace(/ *image: .*\n/, '');
  assert.deepEqual(of('env-reference-undefined', patch), [], 'a patch');
  assert.deepEqual(one('command: [/bin/sh, -c, "echo $(DATE)"]'), []);
  assert.match(fixed(agent(`${host}args: ["--host=$(HOSTT)"]`), /Change to/), /--host=\$\(HOST\)"/);
});

test('env-reference-undefined: defines pod fields above the variables that use them', () => {
  const url = agent('env:\n# where\n- name: URL\n  value: http://$(POD_IP):80 # own');
  const after = fixed(url, /Set POD_IP from/);
  assert.match(
    after,
    /env:\n {8}# where\n {8}- name: POD_IP\n {10}valueFrom:\n {12}fieldRef:\n {14}fieldPath: status\.podIP\n {8}- name: URL\n {10}value: http:\/\/\$\(POD_IP\):80 # own\n/,
  );
  assert.deepEqual(of('env-reference-undefined', after), []);
  const args = fixed(agent('args:\n- --name=$(POD_NAME)'), /Set POD_NAME from/);
  assert.deepEqual(of('env-reference-undefined', args), []);
});

test('password-in-env: recognizes passwords by name or in a URL', () => {
  const one = (name: string, value: string): string[] =>
    of('password-in-env', agent(`env:\n- name: ${name}\n  value: ${JSON.stringify(value)}`));
  assert.equal(one('MYSQL_ROOT_PASSWORD', 's3cret').length, 1);
  assert.equal(one('DATABASE_URL', 'postgres://app:s3cret@db:5432/app').length, 1);
  for (const [name, value] of [
    ['MYSQL_ALLOW_EMPTY_PASSWORD', 'yes'],
    ['ETCD_AUTH_TOKEN', 'jwt,priv-key=/opt/jwt-token.pem,sign-method=RS256,ttl=10m'],
    ['PASSWORD_FILE', '/run/secrets/password'],
    ['MONGO_PASSWORD', '$(OTHER)'],
    ['MONGO_PASSWORD', ''],
    ['MONGO_PASSWORD', '${MONGO_PASSWORD}'],
    ['DATABASE_URL', 'postgres://db:5432/app'],
    ['DATABASE_URL', 'postgres://app:$(PASSWORD)@db/app'],
    ['SECRET_NAME', 'db'],
    ['LOG_LEVEL', 'info'],
  ] as const) {
    assert.deepEqual(one(name, value), [], `${name}=${value}`);
  }
});

test('password-in-env: moves the value to a Secret and keeps comments', () => {
  const text = `# the agent
${agent(`env:
# how it gets in
- name: API_TOKEN
  value: "abc def" # old
- {name: DB_PASSWORD, value: hunter2}
- name: LEVEL
  value: info`)}`;
  const first = fixed(text, /Move to Secret/);
  assert.match(
    first,
    /^apiVersion: v1\nkind: Secret\nmetadata:\n {2}name: web-credentials\nstringData:\n {2}api-token: abc def\n---\n# the agent\n/,
  );
  assert.match(
    first,
    /# how it gets in\n {8}- name: API_TOKEN\n {10}valueFrom:\n {12}secretKeyRef:\n {14}name: web-credentials\n {14}key: api-token\n {8}- \{/,
  );
  const second = fixed(first, /Move to Secret/);
  assert.match(second, / {2}api-token: abc def\n {2}db-password: hunter2\n---/);
  assert.match(
    second,
    /- \{name: DB_PASSWORD, valueFrom: \{secretKeyRef: \{name: web-credentials, key: db-password\}\}\}/,
  );
  assert.deepEqual(
    [...of('password-in-env', second), ...of('reference-missing', second), ...of('key-missing', second)],
    [],
  );
});

test('password-in-env: keeps an existing key with another value', () => {
  const taken = `${secret('stringData: {api-token: other}').replace('name: db', 'name: web-credentials')}---\n`;
  const text = taken + agent('env:\n- name: API_TOKEN\n  value: mine');
  const [finding] = find(text).filter(({ code }) => code === 'password-in-env');
  assert.ok(finding);
  assert.deepEqual(fixesOf(finding), []);
});

test('recognizes credentials by name and value', () => {
  for (const name of [
    'DB_PASSWORD',
    'password',
    'db.password',
    'dbPassword',
    'API_KEY',
    'github-token',
    'HTTP_PROXY_PASS',
    'AWS_SECRET_ACCESS_KEY',
  ]) {
    assert.ok(isCredential(name, 's3cret'), name);
    assert.equal(maskCredentials(`${name}=s3cret`), `${name}=***`);
  }
  for (const name of [
    'PWD',
    'BYPASS',
    'COMPASS',
    'PASSWORD_LENGTH',
    'PUBLIC_KEY',
    'TOKENIZER',
    'REQUIRE_PASSWORD',
  ]) {
    assert.ok(!isCredential(name, 's3cret'), name);
  }
  for (const value of ['postgres', 'a', 'x9 z']) assert.ok(isCredential('PASSWORD', value), value);
  for (const value of [
    '<password>',
    '{{ .Values.x }}',
    'true',
    '/etc/x',
    './x',
    'xxxx',
    'your-key',
    'db.default.svc',
  ]) {
    assert.ok(!isCredential('PASSWORD', value), value);
  }
  assert.equal(passwordInUrl('amqp://guest:guest@rabbit:5672'), 'guest');
  assert.equal(passwordInUrl('https://example.org/a:b@c'), undefined);
});

test('password-in-configmap: ignores values that contain whole files', () => {
  const map = (data: string): string =>
    `apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: a\ndata:\n${data}\n`;
  assert.deepEqual(of('password-in-configmap', map('  DB_PASSWORD: abc')), ['info@abc']);
  assert.deepEqual(of('password-in-configmap', map('  password: |\n    line one\n    line two')), []);
  assert.deepEqual(of('password-in-configmap', map('  app.conf: "password=abc"')), []);
});

test('root-refused: container settings override those of the pod', () => {
  const one = (pod: string, container: string): string[] =>
    of(
      'root-refused',
      setExample('DaemonSet', { pod: `securityContext: ${pod}`, container: `securityContext: ${container}` }),
    );
  assert.deepEqual(one('{runAsNonRoot: true}', '{runAsUser: 0}'), ['error@0']);
  assert.deepEqual(one('{runAsNonRoot: true, runAsUser: 0}', '{runAsUser: 5}'), []);
  assert.deepEqual(one('{runAsNonRoot: true}', '{runAsUser: 0, runAsNonRoot: false}'), []);
  assert.deepEqual(one('{runAsUser: 0}', '{}'), []);
});

test('image-unreadable: accepts valid image names and placeholders', () => {
  const one = (image: string): number =>
    of('image-unreadable', setExample('DaemonSet', { image: JSON.stringify(image) })).length;
  for (const image of [
    'mongo',
    'mongo:8.0',
    'docker.io/library/mongo:8.0',
    'localhost:5000/a/b_c:v1',
    'localhost/a',
    'REGISTRY.example/a/b:V1',
    '[::1]:5000/a',
    'a/b__c-d.e:x@sha256:' + 'a'.repeat(64),
    'quay.io/a/b@sha256:' + '0'.repeat(64),
    '${IMAGE}',
    '<image>',
    'IMAGE',
  ]) {
    assert.equal(one(image), 0, image);
  }
  for (const image of [
    'Mongo:8',
    'mongo: 8',
    'http://a.b/c',
    'mongo:',
    'a b',
    'mongo:8:1',
    'a//b',
    'mongo@sha256:12',
    '-a',
    ':8',
  ]) {
    assert.equal(one(image), 1, image);
  }
  const after = fixed(setExample('DaemonSet', { image: "'https://r.example/Web :1' # here" }), /Change to/);
  assert.match(after, /image: 'r\.example\/web:1' # here\n/);
  assert.ok(applyEdits(after, []) === after);
});

test('names of Secrets, keys and files are not credentials, and an object gets one finding', () => {
  const both = (...pairs: readonly (readonly string[])[]): string[] => [
    ...of(
      'password-in-env',
      agent(`env: ${JSON.stringify(pairs.map(([name, value]) => ({ name, value })))}`),
    ),
    ...of(
      'password-in-configmap',
      secret(`data: ${JSON.stringify(Object.fromEntries(pairs))}`).replace('Secret', 'ConfigMap'),
    ),
  ];
  for (const pair of [
    'SECRET_KEY=SHOP_HTTP_TOKEN',
    'SECRET_KEY=admin-password',
    'TLS_SECRET=web-tls',
    'PRIVATE_KEY=tls.key',
    'PASSWORD=changeme',
    'PASSWORD=$OTHER',
    'TOKEN=vault:a/b#c',
  ])
    assert.deepEqual(both(pair.split('=')), [], pair);
  assert.deepEqual(both(['JWT_SECRET', 'abc'], ['PASSWORD', 'def']), ['info@"abc"', 'info@"abc"']);
});

test('env-duplicate: accepts a variable that extends its earlier value', () => {
  assert.deepEqual(of('env-duplicate', agent('env: [{name: A, value: a}, {name: A, value: $(A)b}]')), []);
});

test('env-reference-undefined: reads the sources of envFrom in other files', () => {
  const text = agent('envFrom: [{prefix: DB_, secretRef: {name: db}}]\nargs: [$(DB_USER), $(DB_HOST)]');
  const code = 'env-reference-undefined';
  assert.deepEqual(of(code, text, [secret('stringData: {USER: a}')]), ['warning@$(DB_HOST)']);
  assert.deepEqual(of(code, text, [secret('')]), []);
  assert.deepEqual(of(code, text), []);
  assert.deepEqual(of(code, agent('env: [{name: A, value: $(DB_PORT)}, {name: DB_PORT, value: a}]')), [
    'warning@$(DB_PORT)',
  ]);
});

test('env-not-expanded: follows the kubelet in probes, hooks and commands', () => {
  const env =
    'env: [{name: A, value: a}, {name: B, valueFrom: {secretKeyRef: {name: db, key: b}}}]\nenvFrom: [{secretRef: {name: db}}]\n';
  const probe = (command: string): string => `livenessProbe: {exec: {command: [${command}]}}`;
  for (const [container, ...expected] of [
    [probe('check, $(A)')],
    [probe('sh, -c, check $B $(hostname)')],
    [probe('check, $OTHER')],
    [probe('check, $(B), $(C)'), 'warning@$(B)'],
    [probe('sh, -c, check $(C)'), 'warning@check $(C)'],
    [probe('mongosh, -p$C'), 'warning@-p$C'],
    [probe('check, "${B}"'), 'warning@"${B}"'],
    [probe('pg_isready, -U, $(B)'), 'info@$(B)'],
    ['lifecycle: {preStop: {exec: {command: [stop, $(A)]}}}', 'warning@$(A)'],
    ['readinessProbe: {httpGet: {port: 80, path: /$(A)}}', 'warning@/$(A)'],
    ['command: [run, $(B), --a=$A]', 'warning@--a=$A'],
    ['args: [$A]'],
  ] as const)
    assert.deepEqual(
      of('env-not-expanded', agent(env + container), [secret('stringData: {C: c}')]),
      expected,
      container,
    );
  assert.match(fixed(agent(env + probe('sh, -c, check $(B)')), /Change to "\$B/), /check "\$B"/);
  assert.match(fixed(agent(`${env}command: [run, --a=$A]`), /Change to "--a/), /--a=\$\(A\)/);
});

test('secret-ends-with-newline: warns once, unless the value may work', () => {
  const code = 'secret-ends-with-newline';
  const text = secret('data:\n  replication-password: YQo=\nstringData:\n  user: |\n    app\n  other: b');
  assert.deepEqual(of(code, text), ['warning@YQo=']);
  assert.match(fixed(text, /Remove the line/), /YQ==\nstringData:\n {2}user: app\n {2}other: b/);
  const mounting = setExample('DaemonSet', { pod: 'volumes: [{name: a, secret: {secretName: db}}]' });
  assert.deepEqual(of(code, text, [mounting]), ['info@YQo=']);
  assert.deepEqual(of(code, secret('data: {jwt-secret: YQo=}')), ['info@YQo=']);
});

test('script-line-endings: reports shell scripts whose lines end with CR LF', () => {
  const configMap = (entry: string): string =>
    `apiVersion: v1\nkind: ConfigMap\nmetadata: {name: scripts}\ndata:\n  ${entry}\n`;
  const one = (entry: string): string[] => of('script-line-endings', configMap(entry));
  assert.deepEqual(one(String.raw`start.sh: "set -e\r\nrun\r\n"`), ['warning@start.sh']);
  assert.deepEqual(one(String.raw`start: "#!/usr/bin/env bash\r\nrun\r\n"`), ['warning@start']);
  assert.deepEqual(one(String.raw`app.ini: "a=1\r\n"`), []);
  assert.deepEqual(one(String.raw`start.ps1: "#!/usr/bin/env pwsh\r\nrun\r\n"`), []);
  assert.deepEqual(one(String.raw`reply.sh: "cat <<END\nHTTP/1.1 200 OK\r\nEND\n"`), []);
  // YAML turns the file's own line endings into LF.
  const block = configMap('start.sh: |\n    set -e\n    run').replaceAll('\n', '\r\n');
  assert.deepEqual(of('script-line-endings', block), []);
});
