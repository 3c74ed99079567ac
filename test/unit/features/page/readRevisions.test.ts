import assert from 'node:assert/strict';
import { test } from 'node:test';
import { describeRevisions } from '../../../../src/features/page/readRevisions.worker.ts';
import { createItem, type SetItem, types } from '../../../../src/plans/model/item.ts';
import { findRevisions } from '../../../../src/plans/simulation/revisions.ts';
import { ago, NOW } from '../../state/support.ts';

interface Options {
  readonly image?: string;
  readonly env?: Record<string, string>;
  readonly annotations?: object;
  readonly cause?: string;
  /** In seconds before now. */
  readonly created?: number;
  readonly written?: number;
}

function revision(number: number, options: Options = {}) {
  const { image = 'db:1', env = {}, annotations, cause, created = 900, written = created } = options;
  const variables = Object.entries(env).map(([name, value]) => ({ name, value }));
  const template = {
    metadata: { annotations },
    spec: { containers: [{ name: 'main', image, env: variables.length > 0 ? variables : undefined }] },
  };
  return createItem(types.Revision, {
    metadata: {
      name: `db-${number}`,
      uid: `r${number}`,
      creationTimestamp: ago(created),
      managedFields: [{ manager: 'kube-controller-manager', time: ago(written) }],
      annotations: cause === undefined ? {} : { 'kubernetes.io/change-cause': cause },
      ownerReferences: [{ kind: 'StatefulSet', name: 'db', uid: 'set', controller: true }],
    },
    revision: number,
    data: { spec: { template } },
  });
}

function describe(items: readonly ReturnType<typeof revision>[], setCreated = 1_000) {
  const raw = { metadata: { name: 'db', uid: 'set', creationTimestamp: ago(setCreated) }, spec: {} };
  return describeRevisions(
    findRevisions(createItem(types.StatefulSet, raw) as SetItem, items),
    'StatefulSet',
  );
}

const linesOf = (...items: readonly ReturnType<typeof revision>[]) =>
  describe(items).map(({ lines }) => lines);

test('shows old and new values, with the checksums of a chart last', () => {
  const before = revision(1, { env: { MODE: 'slow' }, annotations: { checksum: 'a' } });
  const after = revision(2, { image: 'db:2', env: { MODE: 'fast' }, annotations: { checksum: 'b' } });
  assert.deepEqual(linesOf(before, after), [
    ['main: image db:1 → db:2', 'main: env[MODE].value slow → fast', 'annotations.checksum changed'],
    ['main: image db:1'],
  ]);
});

test('names each variable that comes or goes, with a new value unless that is a credential', () => {
  const [removed, added] = linesOf(
    revision(1),
    revision(2, { env: { MODE: 'fast', TOKEN: 'abc123xyz' } }),
    revision(3),
  );
  assert.deepEqual(added, ['main: env[MODE].value fast added', 'main: env[TOKEN].value added']);
  assert.deepEqual(removed, ['main: env[MODE] removed', 'main: env[TOKEN] removed']);
});

test('masks credentials in values and in a change cause', () => {
  const env = (password: string) => ({ DB_PASSWORD: password, URL: `postgres://app:${password}@db/shop` });
  const cause = 'kubectl set env sts/db DB_PASSWORD=Second-pass9, which replaces First-pass7';
  const [lines = []] = linesOf(
    revision(1, { env: env('First-pass7') }),
    revision(2, { env: env('Second-pass9'), cause }),
  );
  assert.match(lines.join(), /env\[DB_PASSWORD\].*env\[URL\].*Change cause: kubectl set env/);
  assert.doesNotMatch(lines.join(), /-pass\d/);
});

test('hides logins and keys under names that say nothing', () => {
  const env = {
    REPO: 'https://s3cretT0ken99@git.example.com/a.git',
    ORACLE: 'scott/tiger@db',
    LICENSE: 'eu01xx2f9c41d7b03a8e65c1d9047fb2a6e3NRAL',
    GOSSIP: 'pUqJrVyVRj5jsiYEkM/tFQYfWyJIv4s3XkvDwy7Cu5s=',
    PEERS: 'db-0.db.shop.svc.cluster.local:5432',
  };
  const [lines = []] = linesOf(revision(1), revision(2, { env }));
  assert.deepEqual(
    lines.filter((line) => !line.endsWith('.value added')),
    [`main: env[PEERS].value ${env.PEERS} added`],
  );
});

test("shows a change cause only where it differs from the previous revision's", () => {
  const causesOf = (first: number, ...causes: readonly string[]) =>
    linesOf(...causes.map((cause, i) => revision(first + i, { image: `db:${i}`, cause }))).map((lines) =>
      lines.find((line) => line.startsWith('Change cause')),
    );
  assert.deepEqual(causesOf(1, 'install', 'install', 'fix'), [
    'Change cause: fix',
    undefined,
    'Change cause: install',
  ]);
  assert.deepEqual(causesOf(5, 'inherited', 'fix'), ['Change cause: fix', undefined]);
});

test('names the base of a comparison if the previous revision was reused', () => {
  const [, lines] = linesOf(revision(1), revision(3, { image: 'db:3' }), revision(4, { image: 'db:2' }));
  assert.deepEqual(lines, ['Compared with revision 1:', 'main: image db:1 → db:3']);
});

test('dates a reused revision by its last write, but not an adopted one', () => {
  const agesOf = (setCreated: number, ...items: readonly ReturnType<typeof revision>[]) =>
    describe(items, setCreated).map(({ at }) => at && (NOW - at) / 1000);
  assert.deepEqual(agesOf(1_000, revision(2, { created: 500 }), revision(3, { written: 100 })), [100, 500]);
  const adopted = [revision(1, { written: 50 }), revision(2, { created: 500, written: 50 })];
  assert.deepEqual(agesOf(50, ...adopted), [500, 900]);
  assert.deepEqual(agesOf(50, ...adopted.slice(1), revision(3, { written: 50 })), [undefined, 500]);
});
