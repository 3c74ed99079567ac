import assert from 'node:assert/strict';
import * as fs from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, it } from 'node:test';
import { NewBackup } from '../../../../src/operations/backup/backupFolder.worker.ts';
import { makePlan } from '../../../../src/operations/planners.worker.ts';
import { dialogText, dialogTitle } from '../../../../src/plans/dialog/dialogText.ts';
import { isDangerous } from '../../../../src/plans/dialog/outcomes.ts';
import { findRefusal } from '../../../../src/plans/planFacts.ts';
import { planText } from '../../../../src/plans/planText.ts';
import type { Plan } from '../../../../src/plans/plan.ts';
import type { RestoreStep } from '../../../../src/plans/steps/helpers/copySteps.ts';
import { addClaim, apiError, type FakeApi, ownedBy, podUsing, terminating } from '../../plans/fakeApi.ts';
import {
  backingUp,
  backUpStep,
  database,
  fakeBackup,
  newFolder,
  passwordFrom,
  postgres,
  restoring,
  withPassword,
} from './support.ts';

const textOf = (plan: Plan): string => [dialogTitle('Go on?', plan), ...dialogText(plan)].join(' ');
const codesOf = ({ risks }: Plan) => risks.map(({ code }) => code);
const secretsOf = ({ steps }: Plan) =>
  (steps[0] as unknown as RestoreStep).secrets.map(({ object, patch }) => [object.name, patch]);
const changeSet = (patch: object) => (api: FakeApi) => api.put('StatefulSet', 'db', patch);
const changeClaim = (patch: object) => (api: FakeApi) => api.put('Claim', 'data-db-1', patch);
const replicaSet = postgres({
  image: 'mongo:8.0.4',
  args: ['--replSet', 'rs0'],
  volumeMounts: [{ name: 'data', mountPath: '/data/db' }],
  ...passwordFrom('login', 'MONGO_INITDB_ROOT_PASSWORD'),
});

/** Makes admission reject the pods that run as root. */
function rejectRoot(api: FakeApi): void {
  api.onRequest = ({ method, path, body }) => {
    const text = typeof body === 'string' ? body : JSON.stringify(body);
    if (method === 'POST' && path.endsWith('/pods') && text.includes('"runAsUser":0')) throw apiError(403);
  };
}

describe('both commands refuse', () => {
  const owner = { apiVersion: 'example.com/v1', kind: 'Database', name: 'db', uid: 'x', controller: true };
  const cases: readonly (readonly [string, (api: FakeApi) => void, RegExp])[] = [
    [
      'a set whose scaling deletes claims',
      changeSet({ spec: { persistentVolumeClaimRetentionPolicy: { whenScaled: 'Delete' } } }),
      /would delete its claims/,
    ],
    ['a set without claim templates', changeSet({ spec: { volumeClaimTemplates: [] } }), /no volume claim/],
    [
      'an active operator',
      (api) => {
        const deployment = { ...owner, apiVersion: 'apps/v1', kind: 'Deployment', name: 'operator' };
        api.put('Deployment', 'operator', {});
        api.put('StatefulSet', 'db', { metadata: { ownerReferences: [deployment] } });
      },
      /operator would start its pods/,
    ],
    ['a missing claim', (api) => api.remove('Claim', 'data-db-1'), /data-db-1 doesn't exist/],
    ['an unbound claim', changeClaim({ status: { phase: 'Pending' } }), /data-db-1 isn't bound/],
    ['a lost claim', changeClaim({ status: { phase: 'Lost' } }), /has lost its volume/],
    ['a claim that is being deleted', changeClaim(terminating), /data-db-1 is being deleted/],
    ['a block device', changeClaim({ spec: { volumeMode: 'Block' } }), /block device/],
    [
      'a claim that another pod uses',
      (api) => api.put('Pod', 'reader', podUsing('data-db-1')),
      /Pod reader also uses claim data-db-1/,
    ],
    [
      'data outside the claim templates',
      changeSet({ spec: postgres({ volumeMounts: [{ name: 'data', mountPath: '/backups' }] }) }),
      /PostgreSQL keeps data in \/var\/lib\/postgresql/,
    ],
    ['an unknown list of pods', (api) => api.failLists('Pod', 403), /list pods/],
    [
      'a temporary pod that admission rejects',
      (api) => {
        api.onRequest = ({ method, path }) => {
          if (method === 'POST' && path.endsWith('/pods')) throw apiError(403);
        };
      },
      /Temporary pod rejected/,
    ],
  ];
  for (const [title, prepare, message] of cases) {
    it(title, async () => {
      for (const operation of [backingUp, restoring(await fakeBackup())]) {
        const api = database();
        prepare(api);
        await assert.rejects(api.plan(operation), { message });
        assert.deepEqual(api.writes, []);
      }
    });
  }
});

describe('Back Up', () => {
  it('says that the set stops, and that the backup has the password, but not which', async () => {
    const plan = await database().plan(backingUp);
    assert.match(textOf(plan), /db is down until the copy is done\..* The backup has the password/);
    assert.doesNotMatch(planText(plan) + textOf(plan), /first-secret/);
    assert.deepEqual((await backUpStep(database())).passwords, { POSTGRES_PASSWORD: 'first-secret' });
  });

  it("has the other passwords of the system and the generated ones, but no other program's", async () => {
    const env = ['POSTGRES_PASSWORD', 'POSTGRES_REPLICATION_PASSWORD', 'SMTP_PASSWORD'].flatMap(
      (variable) => passwordFrom('login', variable).env,
    );
    const api = database(postgres({ env: [...env, ...passwordFrom('generated', 'READER').env] }));
    api.put('Secret', 'generated', withPassword('other'));
    api.put('StatefulSet', 'db', { metadata: { annotations: { 'kubesets/generate-secret': 'generated' } } });
    const { passwords } = await backUpStep(api);
    assert.deepEqual(Object.keys(passwords), [
      'POSTGRES_PASSWORD',
      'POSTGRES_REPLICATION_PASSWORD',
      'READER',
    ]);
    assert.match(
      textOf(await api.plan(restoring(await fakeBackup()))),
      /lacks a password of this StatefulSet/,
    );
  });

  it('saves retained claims, too, and none of a set with a similar name', async () => {
    const api = database();
    for (const name of ['data-db-10', 'data-db-2', 'data-db-old-0']) addClaim(api, name);
    const { claims, replicas } = await backUpStep(api);
    assert.deepEqual([claims.map(({ ordinal }) => ordinal), replicas], [[0, 1, 2, 10], 2]);
  });

  it('reads no Secret if readSecrets is off, and says so', async () => {
    const api = database();
    api.onRequest = ({ path }) => assert.doesNotMatch(path, /secrets/);
    const plan = await api.during(makePlan(api.client, backingUp, undefined, false));
    assert.match(textOf(plan), /lacks the password.* kubesets\.readSecrets is off/);
  });

  it("says why it lacks a password that it can't read", async () => {
    const api = database();
    api.remove('Secret', 'login');
    assert.match(textOf(await api.plan(backingUp)), /lacks the password.* Its Secret or key is missing/);
    api.onRequest = ({ path }) => {
      if (path.includes('/secrets')) throw apiError(403);
    };
    assert.match(textOf(await api.plan(backingUp)), /lacks the password.* aren't allowed/);
  });

  it('asks to suspend Flux', async () => {
    const api = database();
    const labels = {
      'kustomize.toolkit.fluxcd.io/name': 'apps',
      'kustomize.toolkit.fluxcd.io/namespace': 'f',
    };
    api.put('StatefulSet', 'db', { metadata: { labels } });
    assert.match(textOf(await api.plan(backingUp)), /Kustomization apps must be suspended/);
  });

  it('writes a private folder that Git ignores, and names it when it is complete', async () => {
    const folder = newFolder();
    const backup = new NewBackup(folder, 'db');
    await backup.create();
    assert.equal(fs.readFileSync(join(backup.folder, '.gitignore'), 'utf8'), '*\n');
    assert.equal(fs.existsSync(folder), false);
    const [next, ofAnother] = [new NewBackup(`${folder}-2`, 'db'), new NewBackup(`${folder}-3`, 'other')];
    await Promise.all([next.create(), ofAnother.create()]);
    await next.removeLeftovers();
    assert.deepEqual(
      [backup, next, ofAnother].map((one) => fs.existsSync(one.folder)),
      [false, true, true],
    );
    await Promise.all([next.discard(), ofAnother.discard()]);
    assert.deepEqual(fs.readdirSync(dirname(folder)), []);

    const complete = await fakeBackup();
    const modes = ['.', 'passwords.json'].map((name) => fs.statSync(join(complete, name)).mode & 0o777);
    assert.deepEqual(modes, [0o700, 0o600]);
    assert.doesNotMatch(fs.readFileSync(join(complete, 'backup.json'), 'utf8'), /first-secret/);
  });
});

describe('Restore', () => {
  it('says whose data it replaces, with the origin, image, date and size of the backup', async () => {
    const plan = await database().plan(restoring(await fakeBackup()));
    assert.match(
      textOf(plan),
      /its 2 claims is replaced with the backup of db in ctx\/shop: postgres:18\.1, [\d :-]+ UTC \(3h ago\), 8Ki\./,
    );
    assert.deepEqual([isDangerous(plan), secretsOf(plan), plan.kept], [true, [], []]);
  });

  const edit = (name: string, change: (text: string) => string) => (folder: string) =>
    fs.writeFileSync(join(folder, name), change(fs.readFileSync(join(folder, name), 'latin1')), 'latin1');
  const remove = (name: string) => (folder: string) => fs.rmSync(join(folder, name));
  const damages = [
    ['a cut archive', edit('data-db-1.tar.gz', (text) => text.slice(0, -9)), /is damaged/],
    ['a missing archive', remove('data-db-1.tar.gz'), /is missing/],
    ['another folder', remove('backup.json'), /Can't read backup\.json/],
    ['a cut description', edit('backup.json', (text) => text.slice(0, -9)), /backup\.json .* is damaged/],
    ['a path as a name', edit('backup.json', (text) => text.replace('"data-db-0', '"../x')), /is damaged/],
    ['a later format', edit('backup.json', (text) => text.replace('"format": 1', '"format": 3')), /later/],
    ['a missing password', remove('passwords.json'), /Can't read passwords\.json/],
    [
      'a cut password',
      edit('passwords.json', (text) => text.slice(0, -4)),
      /^passwords\.json in \S+ is damaged: line 2 isn't valid JSON\.$/,
    ],
  ] as const;
  for (const [title, damage, message] of damages) {
    it(`refuses ${title}`, async () => {
      const folder = await fakeBackup();
      damage(folder);
      await assert.rejects(database().plan(restoring(folder)), { message });
    });
  }

  it('reads a description that was saved on Windows', async () => {
    const folder = await fakeBackup();
    edit('backup.json', (text) => `\xEF\xBB\xBF${text.replaceAll('\n', '\r\n')}`)(folder);
    assert.equal(findRefusal(await database().plan(restoring(folder))), undefined);
  });

  it("needs exactly the backup's claims", async () => {
    const larger = database();
    addClaim(larger, 'data-db-2', { status: { capacity: { storage: '1Mi' } } });
    await assert.rejects(larger.plan(restoring(await fakeBackup())), /no data for claim data-db-2/);
    await assert.rejects(database().plan(restoring(await fakeBackup(larger))), /doesn't have: data-db-2/);
  });

  it("refuses files that don't fit", async () => {
    const folder = await fakeBackup(database(), { size: 2 << 20 });
    await assert.rejects(database().plan(restoring(folder)), /need 2.* claim data-db-0 has only 1/);
  });

  it("refuses files that can't get their owners, or that the server couldn't read", async () => {
    const asUser = (runAsUser: number) => database(postgres({}, { securityContext: { runAsUser } }));
    await assert.rejects(asUser(1001).plan(restoring(await fakeBackup())), /belong to user 999.* user 1001/);
    const restricted = asUser(999);
    rejectRoot(restricted);
    assert.equal(findRefusal(await restricted.plan(restoring(await fakeBackup()))), undefined);
    const ofRoot = await fakeBackup(asUser(999), { uid: 0 });
    await assert.rejects(restricted.plan(restoring(ofRoot)), /Only root can give the files/);
  });

  it('compares the image and the settings with the backup, not with the present data', async () => {
    const codes = async (container: object) =>
      codesOf(await database(postgres(container)).plan(restoring(await fakeBackup())));
    const variable = (name: string, value: string) => ({
      env: [...passwordFrom('login').env, { name, value }],
    });
    assert.deepEqual(await codes({ image: 'postgres:18.2' }), ['data-replaced', 'stopped-meanwhile']);
    assert.ok((await codes({ image: 'postgres:19.0' })).includes('database-version'));
    assert.ok((await codes(variable('POSTGRES_USER', 'other'))).includes('data-setting'));
    assert.ok((await codes(variable('PGDATA', '/var/lib/postgresql/x'))).includes('other-directory'));
  });

  it("says so if it is unknown which image has written a stopped set's data", async () => {
    const api = database();
    api.put('StatefulSet', 'db', { spec: { ...postgres({ image: 'postgres:19.0' }), replicas: 0 } });
    const data = { spec: api.get('StatefulSet', 'db')?.spec };
    api.put('Revision', 'db-b', ownedBy('StatefulSet', 'db'), { revision: 2, data });
    api.put('StatefulSet', 'db', { status: { currentRevision: 'db-b', updateRevision: 'db-b' } });
    for (const name of ['db-0', 'db-1']) api.remove('Pod', name);
    assert.ok(codesOf(await api.plan(restoring(await fakeBackup(api)))).includes('unchecked-version'));
  });

  it('refuses other host names for a system that stores them', async () => {
    const folder = await fakeBackup(database(replicaSet));
    assert.equal(findRefusal(await database(replicaSet).plan(restoring(folder))), undefined);
    const renamed = database({ ...replicaSet, serviceName: 'other' });
    await assert.rejects(renamed.plan(restoring(folder)), /has the host names of its members/);
  });
});

describe("the backup's password", () => {
  async function planWith(prepare: (api: FakeApi) => void): Promise<Plan> {
    const api = database(postgres(passwordFrom('other')));
    api.put('Secret', 'other', withPassword('second-secret'));
    prepare(api);
    return api.plan(restoring(await fakeBackup()));
  }
  const reader = { spec: postgres(passwordFrom('other')) };

  it('goes to the Secret of the same variable, whose other readers are named', async () => {
    const plan = await planWith((api) => api.put('Deployment', 'web', reader));
    assert.deepEqual(secretsOf(plan), [['other', withPassword('first-secret')]]);
    assert.match(textOf(plan), /Secret other gets the backup's password\. .*: Deployment web\./);
    const { password } = withPassword('first-secret').data;
    assert.ok(!planText(plan).includes(password));
  });

  it('is refused if another StatefulSet reads that key', async () => {
    const refused = planWith((api) => api.put('StatefulSet', 'audit', reader));
    await assert.rejects(refused, /StatefulSet audit also reads Secret other/);
  });

  it('is refused if two passwords would share a key, even if one is there already', async () => {
    const reading = (other: string) =>
      postgres({ env: [...passwordFrom('login').env, ...passwordFrom(other, 'POSTGRES_X_PASSWORD').env] });
    const source = database(reading('other'));
    source.put('Secret', 'other', withPassword('second-secret'));
    await assert.rejects(
      database(reading('login')).plan(restoring(await fakeBackup(source))),
      /two passwords/,
    );
  });

  const owners = [{ apiVersion: 'external-secrets.io/v1', kind: 'ExternalSecret', name: 'vault', uid: 'x' }];
  const unwritten = [
    ['a managed Secret', { metadata: { ownerReferences: owners } }, /belongs to ExternalSecret vault/],
    ['an immutable Secret', { immutable: true }, /Secret other is immutable/],
  ] as const;
  for (const [title, patch, reason] of unwritten) {
    it(`isn't written to ${title}`, async () => {
      const plan = await planWith((api) => api.put('Secret', 'other', patch));
      assert.deepEqual(secretsOf(plan), []);
      assert.match(textOf(plan), reason);
    });
  }
});
