import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { applyEdits } from '../../../../src/base/text.ts';
import { complete } from '../../../../src/manifests/language/complete.ts';
import { linksIn } from '../../../../src/manifests/language/links.ts';
import { possibleRenames, rename } from '../../../../src/manifests/language/rename.ts';
import { newestVersion } from '../../../../src/manifests/schema/versions.ts';
import type { ManifestFile } from '../../../../src/manifests/workspace/file.ts';
import { Names } from '../../../../src/manifests/workspace/names.ts';
import { Scope } from '../../../../src/manifests/workspace/scope.ts';
import { parse } from '../../../../src/manifests/yaml/parse.ts';

// In the texts, `‸` is the cursor, `«name»` changes in a rename, and `‹name›` is only offered.
type Texts = Readonly<Record<string, string>>;

const unmarked = (text: string): string => text.replace(/[‸«»‹›]/g, '');

function open(texts: Texts): { files: readonly ManifestFile[]; uri: string; offset: number } {
  const [path, text] = Object.entries(texts).find(([, one]) => one.includes('‸')) ?? ['', ''];
  return {
    files: Object.entries(texts).map(([one, marked]) => ({
      uri: `file:///${one}`,
      manifest: parse(unmarked(marked)),
    })),
    uri: `file:///${path}`,
    offset: unmarked(text.slice(0, text.indexOf('‸'))).length,
  };
}

function check(texts: Texts): void {
  const { files, uri, offset } = open(texts);
  for (const [find, marks] of [
    [rename, /«.*?»/g],
    [possibleRenames, /‹.*?›/g],
  ] as const) {
    const renaming = find(files, uri, offset, 'other');
    assert.deepEqual(
      files.map((file) => applyEdits(file.manifest.text, renaming.get(file.uri) ?? [])),
      Object.values(texts).map((text) => unmarked(text.replace(marks, 'other'))),
    );
  }
}

const object = (kind: string, metadata: string, rest = '', apiVersion = 'v1'): string =>
  `apiVersion: ${apiVersion}\nkind: ${kind}\nmetadata: {${metadata}}\n${rest}\n`;
const service = (metadata: string): string => object('Service', metadata, 'spec: {ports: [{port: 5432}]}');
const pod = (container: string, metadata = 'name: app'): string =>
  object('Pod', metadata, `spec: {containers: [{name: main, ${container}}]}`);
const client = (url: string): string => pod(`env: [{name: URL, value: "${url}"}]`);
const reader = (name: string): string => pod(`envFrom: [{configMapRef: {name: ${name}}}]`);
const kustomization = (namespace: string, resources: string, rest = ''): string =>
  `kind: Kustomization\n${namespace && `namespace: ${namespace}\n`}resources: [${resources}]\n${rest}\n`;

describe('names under kustomizations', () => {
  const teams = {
    'billing/kustomization.yaml': kustomization('billing', 'a.yaml, b.yaml'),
    'crm/kustomization.yaml': kustomization('crm', 'a.yaml, b.yaml'),
  };
  const overlays = {
    'base/kustomization.yaml': kustomization('', 'a.yaml'),
    'prod/kustomization.yaml': kustomization('prod', '../base, a.yaml'),
    'test/kustomization.yaml': kustomization('test', '../base, a.yaml'),
    'crm/kustomization.yaml': kustomization('crm', 'a.yaml'),
  };

  it("doesn't rename or link the namesake in another namespace", () => {
    const texts = {
      ...teams,
      'billing/a.yaml': object('ConfigMap', 'name: «‸ca»'),
      'billing/b.yaml': reader('«ca»'),
      'crm/a.yaml': reader('ca'),
    };
    check(texts);
    assert.deepEqual(linksIn(new Names(open(texts).files), 'file:///crm/a.yaml'), []);
  });

  it('follows a host name to the namespace that it names', () =>
    check({
      ...teams,
      'billing/a.yaml': service('name: «‸db», namespace: replaced'),
      'crm/a.yaml': client('db:5432,‹db›.billing.svc,db.crm.svc,db.replaced.svc'),
      'crm/b.yaml': service('name: db'),
    }));

  it("has a base's objects in the namespaces of all its overlays, and in no other", () =>
    check({
      ...overlays,
      'base/a.yaml': service('name: «‸db»'),
      'prod/a.yaml': client('«db»:5432'),
      'test/a.yaml': client('«db»:5432'),
      'crm/a.yaml': client('db:5432,‹db›.prod.svc,‹db›.test.svc,db.crm.svc'),
    }));

  it("renames each overlay's object that a base refers to", () =>
    check({
      ...overlays,
      'base/a.yaml': reader('«ca»'),
      'prod/a.yaml': object('ConfigMap', 'name: «‸ca», namespace: prod'),
      'test/a.yaml': object('ConfigMap', 'name: «ca», namespace: test'),
      'crm/a.yaml': object('ConfigMap', 'name: ca'),
    }));

  it('gives patches and components the namespace of their overlay', () =>
    check({
      'base/kustomization.yaml': kustomization('', 'a.yaml'),
      'base/a.yaml': object('ConfigMap', 'name: «ca»'),
      'prod/kustomization.yaml': kustomization('prod', '../base', 'patches: [{path: p.yaml}]'),
      'prod/p.yaml': object('ConfigMap', 'name: «‸ca»'),
      'crm/kustomization.yaml': kustomization('crm', '', 'components: [../part]\npatches: [{path: p.yaml}]'),
      'crm/p.yaml': reader('ca'),
      'part/kustomization.yaml': 'kind: Component\nresources: [a.yaml]\n',
      'part/a.yaml': reader('ca'),
    }));

  it("doesn't take an unrelated object for the one that a patch changes", () =>
    check({
      'loose/a.yaml': object('ConfigMap', 'name: «‸ca»'),
      'app/kustomization.yaml': kustomization('', 'https://example.com/app', 'patches: [{path: p.yaml}]'),
      'app/p.yaml': object('ConfigMap', 'name: ca'),
    }));

  it("has a base's objects in the namespace that a component sets", () =>
    check({
      'base/kustomization.yaml': kustomization('', 'a.yaml'),
      'base/a.yaml': service('name: «‸db»'),
      'move/kustomization.yaml': 'kind: Component\nnamespace: shop\n',
      'prod/kustomization.yaml': kustomization('', '../base, a.yaml', 'components: [../move]'),
      'prod/a.yaml': client('«db».shop.svc,db.crm.svc'),
    }));

  it("renames an object in a plugin's patch", () =>
    check({
      'base/kustomization.yaml': kustomization('', 'a.yaml'),
      'base/a.yaml': object('ConfigMap', 'name: «‸ca»'),
      'prod/kustomization.yaml': kustomization('', '../base', 'transformers: [plugin.yaml]'),
      'prod/plugin.yaml': object('PatchTransformer', 'name: p', 'path: p.yaml', 'builtin'),
      'prod/p.yaml': object('ConfigMap', 'name: «ca»'),
    }));

  it('renames a key in an object and in its patch', () =>
    check({
      'base/a.yaml': object('ConfigMap', 'name: ca', 'data: {«level»: info}'),
      'prod/kustomization.yaml': kustomization('prod', '../base/a.yaml', 'patches: [{path: p.yaml}]'),
      'prod/p.yaml': object('ConfigMap', 'name: ca', 'data: {«‸level»: warn}'),
    }));

  it("has a base's generated objects in the namespace of its overlay", () => {
    const generator = 'apiVersion: kustomize.config.k8s.io/v1beta1\nconfigMapGenerator: [{name: ca}]';
    const { files } = open({
      ...overlays,
      'base/kustomization.yaml': kustomization('', '', generator),
      'prod/a.yaml': reader('ca'),
      'crm/a.yaml': reader('ca'),
    });
    const links = ['prod', 'crm'].map(
      (folder) => linksIn(new Names(files), `file:///${folder}/a.yaml`).length,
    );
    assert.deepEqual(links, [1, 0]);
  });

  it('renames a subject that Kustomize moves with its ServiceAccount', () => {
    const subjects = ['«app», namespace: default', '«app», namespace: billing', 'app, namespace: crm'];
    const list = `subjects: [${subjects.map((one) => `{kind: ServiceAccount, name: ${one}}`).join()}]`;
    check({
      ...teams,
      'billing/a.yaml': object('ServiceAccount', 'name: «‸app»'),
      'billing/b.yaml': object('RoleBinding', 'name: b', list, 'rbac.authorization.k8s.io/v1'),
    });
  });

  it("doesn't select pods in another namespace", () =>
    check({
      ...teams,
      'billing/a.yaml': pod('image: a', 'name: a, labels: {app: «‸web»}'),
      'billing/b.yaml': object('Service', 'name: a', 'spec: {selector: {app: «web»}}'),
      'crm/a.yaml': object('Service', 'name: a', 'spec: {selector: {app: web}}'),
    }));

  it('accepts a new name that only another namespace has', () =>
    check({ ...teams, 'billing/a.yaml': service('name: «‸db»'), 'crm/a.yaml': service('name: other') }));

  it('completes the names of its own namespace, also from the cluster', async () => {
    const { files, uri, offset } = open({
      ...overlays,
      'base/a.yaml': object('ConfigMap', 'name: shared'),
      'prod/a.yaml': object('ConfigMap', 'name: live'),
      'crm/kustomization.yaml': kustomization('crm', 'a.yaml, b.yaml'),
      'crm/b.yaml': object('ConfigMap', 'name: own'),
      'crm/a.yaml': object('Pod', 'name: a', 'spec:\n  volumes:\n    - configMap:\n        name: ‸'),
    });
    const file = files.find((one) => one.uri === uri);
    assert.ok(file);
    const none = () => Promise.resolve(undefined);
    const names = (_: string, namespace?: string) => Promise.resolve([`in-${namespace}`]);
    const cluster = { names, keys: none, nodeLabels: none };
    const scope = new Scope(file, files);
    const found = await complete({ file, scope, offset, cluster, fields: true, version: newestVersion });
    assert.deepEqual(
      found.map(({ label }) => label),
      ['own', 'in-crm'],
    );
  });
});

describe('renaming under namePrefix and nameSuffix', () => {
  const base = {
    'base/kustomization.yaml': kustomization('', 'a.yaml'),
    'base/a.yaml': service('name: «‸db»'),
  };
  const prod = { 'prod/kustomization.yaml': kustomization('prod', '../base, a.yaml', 'namePrefix: prod-') };

  it('offers the name that the overlay builds', () =>
    check({
      ...base,
      ...prod,
      'prod/a.yaml': object(
        'ConfigMap',
        'name: c',
        'data: {DB_HOST: prod-‹db›, url: "pg://prod-‹db›.prod.svc:5432", a: my-prod-db, b: prod-db.crm.svc}',
      ),
    }));

  it('combines nested overlays, but not those next to each other', () =>
    check({
      ...base,
      'eu/kustomization.yaml': kustomization('', '../base/', 'namePrefix: eu-\nnameSuffix: -a'),
      'prod/kustomization.yaml': kustomization('', '../eu, a.yaml', 'namePrefix: prod-\nnameSuffix: -b'),
      'test/kustomization.yaml': kustomization('', '../base', 'nameSuffix: -test'),
      'prod/a.yaml': pod('args: [prod-eu-‹db›-a-b, ‹db›-test, eu-prod-db-b-a, prod-db-b, eu-db-a-test]'),
    }));

  it("doesn't offer the name of another Service", () =>
    check({
      ...base,
      ...prod,
      'crm/a.yaml': `${service('name: prod-db, namespace: prod')}---\n${client('prod-db.prod.svc')}`,
    }));

  it('only offers a host name without the prefix, but changes a field that Kustomize updates', () =>
    check({
      'shop/kustomization.yaml': kustomization('prod', 'a.yaml, b.yaml', 'namePrefix: shop-'),
      'shop/a.yaml': service('name: «‸db»'),
      'shop/b.yaml': object('StatefulSet', 'name: a', 'spec: {serviceName: «db»}', 'apps/v1'),
      'crm/a.yaml': client('‹db›.prod:5432,‹db›.prod.svc'),
    }));

  it('changes a host name in the namespace of an overlay that keeps the name', () =>
    check({
      ...base,
      ...prod,
      'kustomization.yaml': kustomization('', 'prod, test, crm/a.yaml', 'commonAnnotations: {a: b}'),
      'test/kustomization.yaml': kustomization('test', '../base'),
      'crm/a.yaml': client('«db».test.svc,‹db›.prod.svc'),
    }));

  it('offers a host name in an encoded Secret', () => {
    const secret = (host: string): string =>
      object('Secret', 'name: a', `data: {url: ${btoa(`pg://${host}/a`)}}`);
    const { files, uri, offset } = open({ ...base, ...prod, 'prod/a.yaml': secret('prod-db') });
    const edits = possibleRenames(files, uri, offset, 'other').get('file:///prod/a.yaml') ?? [];
    assert.equal(applyEdits(secret('prod-db'), edits), secret('prod-other'));
  });
});

describe('renaming in several deployments', () => {
  const clusters = {
    'dev/kustomization.yaml': kustomization('shop', 'a.yaml, b.yaml'),
    'dev/a.yaml': service('name: «‸db»'),
    'dev/b.yaml': client('«db»:5432'),
    'live/kustomization.yaml': kustomization('shop', 'b.yaml'),
  };

  it('only offers a use that may go to another cluster', () =>
    check({ ...clusters, 'live/b.yaml': client('‹db›:5432') }));

  it('only offers it below a kustomization that collects the clusters', () =>
    check({
      ...clusters,
      'kustomization.yaml': kustomization('', 'dev, live'),
      'live/b.yaml': client('‹db›:5432'),
    }));

  it('changes a use in another folder that Flux deploys with the definition', () =>
    check({
      'apps/db/a.yaml': service('name: «‸db», namespace: shop'),
      'apps/web/a.yaml': client('«db».shop.svc'),
      'other/a.yaml': client('‹db›.shop.svc'),
      'sync.yaml': object(
        'Kustomization',
        'name: a',
        'spec: {path: ./apps}',
        'kustomize.toolkit.fluxcd.io/v1',
      ),
    }));

  it("offers a use in a chart's template", () =>
    check({
      'platform/a.yaml': object('ConfigMap', 'name: «‸flags»'),
      'chart/templates/a.yaml': `{{- if .Values.on }}\n${reader('‹flags›')}{{- end }}\n`,
    }));
});

describe('renaming a Service', () => {
  const db = service('name: «‸db», namespace: shop');
  const inShop = 'name: app, namespace: shop';

  it('changes host names with a namespace', () =>
    check({
      'a.yaml': db,
      'b.yaml': client('postgres://u@«db».shop:5432/x http://«db».shop/ «db».shop:1'),
      'c.yaml': object('ConfigMap', 'name: c, namespace: crm', 'data: {PGHOST: «db».shop, A_HOST: db.crm}'),
    }));

  it("doesn't take another domain for the namespace of a Service that has none", () =>
    check({ 'a.yaml': service('name: «‸db»'), 'b.yaml': client('https://‹db›.com:5432/') }));

  it('changes host names in ConfigMaps, Secrets and probes', () =>
    check({
      'a.yaml': db,
      'b.yaml': object('ConfigMap', inShop, 'data:\n  app.ini: |\n    url=jdbc:postgresql://«db»:5432/‹db›'),
      'c.yaml': object('Secret', inShop, 'stringData: {DB_HOST: «db», url: "pg://u:p@«db».shop.svc:5432"}'),
      'd.yaml': pod('readinessProbe: {exec: {command: [curl, "«db»:5432", «db».shop.svc]}}'),
    }));

  it('changes a full host name in any field, also with an alias', () =>
    check({
      'a.yaml': db,
      'b.yaml': object('Service', inShop, 'spec: {externalName: «db».shop.svc.cluster.local.}'),
      'c.yaml': object('Probe', 'name: c', 'a: &a {hosts: [«db».shop.svc, db.crm.svc]}\nb: *a', 'a.io/v1'),
    }));

  it('changes JSON, which stays valid', () => {
    const spec = { serviceName: '«db»' };
    const set = { apiVersion: 'apps/v1', kind: 'StatefulSet', metadata: { name: 'db' }, spec };
    check({ 'a.yaml': db, 'set.json': JSON.stringify(set, null, '\t') });
  });
});

describe('other occurrences of a renamed name', () => {
  it('are offered in scripts, annotations, custom resources and values', () =>
    check({
      'a.yaml': service('name: «‸db»'),
      'b.yaml': pod(
        String.raw`args: ["nc -z ‹db› 5432\n‹db›", dbx, my-db]`,
        'name: b, annotations: {a: ‹db›}',
      ),
      'c.yaml': object('HTTPRoute', 'name: db', 'spec: {backendRefs: [{name: ‹db›}]}', 'a.io/v1'),
      'chart/values.yaml': 'host: ‹db›',
    }));

  it("aren't offered where they have another meaning", () =>
    check({
      'a.yaml': `# db\n${service('name: «‸db», labels: {app: db}')}`,
      'b.yaml': pod(
        'image: "db:1", env: [{name: db, value: "db://x"}], volumeMounts: [{name: db, mountPath: /db}]',
        'name: db, labels: {db: db}',
      ),
      'kustomization.yaml': kustomization('', 'a.yaml, b.yaml, db.yaml'),
    }));

  it("aren't offered in another namespace or environment, unless they name this one", () =>
    check({
      'dev/a.yaml': service('name: «‸db», namespace: shop'),
      'dev/b.yaml': pod('args: [db, ‹db›.shop]', 'name: b, namespace: crm'),
      'live/a.yaml': service('name: db, namespace: shop'),
      'live/b.yaml': pod('args: [db, "db:5432"]'),
    }));

  it('include a reference that may point to several objects', () =>
    check({
      'dev/a.yaml': object('ConfigMap', 'name: «‸ca»'),
      'live/a.yaml': object('ConfigMap', 'name: ca'),
      'jobs/a.yaml': reader('‹ca›'),
    }));

  it('include the pods of a StatefulSet', () =>
    check({
      'a.yaml': object('StatefulSet', 'name: «‸db»', '', 'apps/v1'),
      'b.yaml': pod('args: [‹db›-0, ‹db›-$i, db-backup]'),
    }));

  it("are limited to a volume's own object", () =>
    check({
      'a.yaml': object('Pod', 'name: a, annotations: {backup: ‹data›}', 'spec: {volumes: [{name: «‸data»}]}'),
      'b.yaml': pod('args: [data]'),
    }));

  it('include a host name in an encoded Secret', () => {
    const secret = (host: string): string =>
      object(
        'Secret',
        'name: a',
        `data: {url: ${btoa(`pg://db:p@${host}:5432/db`)}, user: ${btoa('a db')}, bad: "%"}`,
      );
    const { files, uri, offset } = open({ 'a.yaml': service('name: ‸db'), 'b.yaml': secret('db') });
    const edits = possibleRenames(files, uri, offset, 'other').get('file:///b.yaml') ?? [];
    assert.equal(applyEdits(secret('db'), edits), secret('other'));
  });
});

describe('the name of a Namespace', () => {
  const rbac = 'rbac.authorization.k8s.io/v1';
  const role = (name: string): string => object('ClusterRole', `name: "${name}"`, '', rbac);
  const binding = (name: string, namespace: string): string =>
    object(
      'ClusterRoleBinding',
      `name: ${name}`,
      `roleRef: {kind: ClusterRole, name: ${name}}\nsubjects: [{kind: ServiceAccount, name: a, namespace: ${namespace}}]`,
      rbac,
    );

  it('is offered in the names of cluster-wide objects, and in their references', () => {
    check({
      'app/a.yaml': object('Namespace', 'name: «‸logging»'),
      'app/b.yaml': [role('fluentd-‹logging›'), role('‹logging›'), role('‹logging›:read')].join('---\n'),
      'app/c.yaml': binding('fluentd-‹logging›', '«logging»'),
      'app/d.yaml': binding('‹logging›', '«logging»'),
    });
  });

  it("isn't offered inside a word, in a namespace, in a definition, or in another deployment", () => {
    check({
      'app/a.yaml': object('Namespace', 'name: «‸logging»'),
      'app/b.yaml': role('blogging'),
      'app/c.yaml': object('ConfigMap', 'name: logging-rules, namespace: «logging»'),
      'app/d.yaml': object(
        'CustomResourceDefinition',
        'name: flows.logging.io',
        '',
        'apiextensions.k8s.io/v1',
      ),
      'other/a.yaml': role('vector-logging'),
    });
  });
});
