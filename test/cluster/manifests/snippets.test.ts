import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { after, before, describe, it } from 'node:test';
import { lint } from '../../../src/manifests/lint/lint.ts';
import { parse } from '../../../src/manifests/yaml/parse.ts';
import {
  sharedCluster,
  testNamespace,
  type Cluster,
  type TestNamespace,
} from '../../../dev/cluster/cluster.ts';
import { expandSnippet } from '../../support/expandSnippet.ts';
import { knownKind } from '../../../src/manifests/schema/kinds.ts';
import { documentsOf } from '../../support/agreement.ts';
import { resourcePath } from '../../support/judge.ts';

interface Snippet {
  readonly name: string;
  /**
   * The text that triggers the snippet. Snippets for whole objects have none, because Kube Sets suggests them
   * itself, and only where an object can start.
   */
  readonly prefix?: string;
  readonly description: string;
  readonly body: readonly string[];
}

function read(fileName: string): readonly Snippet[] {
  const path = new URL(`../../../snippets/${fileName}`, import.meta.url);
  const file = JSON.parse(readFileSync(path, 'utf8')) as Record<string, Omit<Snippet, 'name'>>;
  return Object.entries(file).map(([name, snippet]) => ({ name, ...snippet }));
}

const snippets = [...read('kubernetes.json'), ...read('parts.json')];

const set = (kind: string, spec: string, pod: string): string => `apiVersion: apps/v1
kind: ${kind}
metadata:
  name: my-app
spec:
${spec}  selector:
    matchLabels:
      app.kubernetes.io/name: my-app
  template:
    metadata:
      labels:
        app.kubernetes.io/name: my-app
    spec:
${pod}`;
const container = `      containers:
        - name: my-app
          image: registry.example.com/my-app:1.0.0
`;
const mounted = (name: string, path: string): string => `${container}          volumeMounts:
            - name: ${name}
              mountPath: ${path}
              readOnly: true
`;

const indented = (text: string, by: number): string =>
  text.replace(/^(?=.)/gm, ' '.repeat(by)).replace(/\n?$/, '\n');

/** Maps each kind of snippet to a function that wraps it in a minimal document. */
const around: readonly (readonly [RegExp, (part: string) => string])[] = [
  [/^k8s-claim-template$/, (part) => set('StatefulSet', indented(part, 2), mounted('data', '/data'))],
  [/\(in the spec of a StatefulSet\)/, (part) => set('StatefulSet', indented(part, 2), container)],
  [/\(in the spec of a DaemonSet\)/, (part) => set('DaemonSet', indented(part, 2), container)],
  [/\(in the spec of a pod\)/, (part) => set('DaemonSet', '', indented(part, 6) + container)],
  [/\(in a container\)/, (part) => set('DaemonSet', '', container + indented(part, 10))],
  [
    /\(in the volumes of a pod\)/,
    (part) => set('DaemonSet', '', `${mounted('logs', '/logs')}      volumes:\n${indented(part, 8)}`),
  ],
];

describe('snippets', () => {
  let cluster: Cluster;
  let namespace: TestNamespace;

  before(async () => {
    cluster = await sharedCluster();
    namespace = await testNamespace(cluster, 'snippets');
  });

  after(async () => {
    await namespace?.remove();
    await cluster?.stop();
  });

  it('only snippets for parts of an object have a prefix', () => {
    const prefixes = new Set<string>();
    for (const { name, prefix, body } of snippets) {
      if (body[0]?.startsWith('apiVersion:')) {
        assert.equal(prefix, undefined, name);
      } else {
        assert.match(prefix ?? '', /^k8s-[a-z-]+$/, name);
        assert.ok(!prefixes.has(prefix ?? ''), prefix);
        prefixes.add(prefix ?? '');
      }
    }
  });

  for (const { name, prefix = '', body, description } of snippets) {
    it(`${name}: is valid with its defaults`, async () => {
      assert.ok(description);
      const expanded = expandSnippet(body.join('\n'));
      const place = around.find(([where]) => where.test(prefix) || where.test(description));
      assert.ok(place || expanded.includes('kind:'), 'the description names the position');
      const text = place ? place[1](expanded) : expanded;
      assert.ok(!text.includes('$'), text);
      const found = lint({ uri: 'file:///snippet.yaml', manifest: parse(text) }, []);
      assert.deepEqual(
        found
          .filter(({ severity }) => severity === 'error' || severity === 'warning')
          .map(({ message }) => message),
        [],
      );
      for (const document of documentsOf(text)) {
        const {
          apiVersion,
          kind,
          name = '',
        } = parse(document).documents[0]?.objects[0] ?? assert.fail(document);
        const path = resourcePath(knownKind(apiVersion, kind) ?? assert.fail(kind), namespace.name);
        await cluster.api.apply(`${path}/${name}`, document, '&fieldValidation=Strict&dryRun=All');
      }
    });
  }
});
