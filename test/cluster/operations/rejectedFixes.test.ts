import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { dump, loadAll } from 'js-yaml';
import { sharedCluster } from '../../../dev/cluster/cluster.ts';
import { applyEdits } from '../../../src/base/text.ts';
import { expandableClass } from '../../support/fakeResizer.ts';
import { fake } from '../../support/fakeVscode.ts';
import { TestWorker } from '../../support/worker.ts';
import { find, fixesOf } from '../../unit/manifests/lint/support.ts';
import { commandDeps } from './commandSupport.ts';
import { claimSpec, file, noClaims, Scenario } from './scenarioSupport.ts';

const { applyManifest } = await import('../../../src/operations/apply/applyManifest.ui.ts');

// These quick fixes have no caution, because they change immutable fields. Apply Manifest must explain that.

const cluster = await sharedCluster();
await cluster.apply(expandableClass);
const here = await Scenario.start(cluster, 'rejected-fixes');
const worker = new TestWorker({ kubeconfig: [cluster.kubeconfig], namespaces: [here.namespace] });
after(async () => {
  worker.dispose();
  await here[Symbol.asyncDispose]();
  await cluster.stop();
});

const service = (name: string, app: string, spec: object = { clusterIP: 'None' }) =>
  here.object('v1', 'Service', name, { spec: { selector: { app }, ports: [{ port: 80 }], ...spec } });

const claim = (name: string, spec: object) =>
  here.object('v1', 'PersistentVolumeClaim', name, { spec: { ...claimSpec, storageClassName: '', ...spec } });
const volume = {
  apiVersion: 'v1',
  kind: 'PersistentVolume',
  metadata: { name: 'spare-disk' },
  spec: { accessModes: ['ReadWriteOnce'], capacity: { storage: '1Mi' }, nfs: { server: 'nfs', path: '/' } },
};

interface Case {
  readonly code: string;
  readonly title: RegExp;
  readonly live: readonly object[];
  /** Turns the live objects into the file, if the server wouldn't accept that. */
  readonly edit?: (text: string) => string;
  readonly explanation: RegExp;
}

const cases: readonly Case[] = [
  {
    code: 'service-name-missing',
    title: /^Use Service/,
    live: [service('unnamed', 'unnamed'), here.manifest('unnamed', { spec: { serviceName: undefined } })],
    explanation: /serviceName/,
  },
  {
    code: 'service-name-missing',
    title: /^Create headless Service/,
    live: [here.manifest('alone', { spec: { serviceName: undefined } })],
    explanation: /serviceName/,
  },
  {
    code: 'reference-missing',
    title: /^Change to "peers"/,
    live: [service('peers', 'typo'), here.manifest('typo', { spec: { serviceName: 'peerz' } })],
    explanation: /serviceName/,
  },
  {
    code: 'reference-missing',
    title: /^Change to "expandable"/,
    live: [
      expandableClass,
      here.manifest('class', {
        replicas: 0,
        spec: {
          volumeClaimTemplates: [
            { metadata: { name: 'data' }, spec: { ...claimSpec, storageClassName: 'expandible' } },
          ],
        },
      }),
    ],
    explanation: /storageClassName|storage class/,
  },
  {
    code: 'reference-missing',
    title: /^Change to "original"/,
    live: [
      claim('original', {}),
      claim('copy', { dataSource: { kind: 'PersistentVolumeClaim', name: 'orginal' } }),
    ],
    explanation: /(?:immutable|must match dataSourceRef).*Nothing was applied/,
  },
  {
    code: 'reference-missing',
    title: /^Change to "spare-disk"/,
    live: [claim('pinned', { volumeName: 'spare-disks' })],
    edit: (text) => `${text}---\n${dump(volume)}`,
    explanation: /immutable/,
  },
  {
    code: 'duplicate-key',
    title: /^Remove this "serviceName"/,
    live: [here.manifest('twice')],
    edit: (text) => text.replace(/^ +serviceName:/m, '$& first\n$&'),
    explanation: /DNS names change/,
  },
  {
    code: 'service-not-headless',
    title: /^Make it headless/,
    live: [service('balanced', 'balanced', {}), here.manifest('balanced', { replicas: 2 })],
    explanation: /clusterIP.*delete the Service first/,
  },
  {
    code: 'start-order',
    title: /^Set podManagementPolicy/,
    live: [here.manifest('ring', { replicas: 2, image: 'cassandra:5.0' })],
    explanation: /podManagementPolicy/,
  },
  {
    code: 'selector-mismatch',
    title: /^Change the selector/,
    live: [here.manifest('relabeled')],
    edit: (text) => text.replace(/(template:\s+metadata:\s+labels:\s+app: )\S+/, '$1other'),
    explanation: /selector/,
  },
  {
    code: 'data-not-kept',
    title: /^Add claim template/,
    live: [here.manifest('volatile', { image: 'mongo:8.0', spec: noClaims })],
    explanation: /No data is copied/,
  },
];

for (const { code, title, live, edit = String, explanation } of cases) {
  test(`${code}: Apply Manifest explains the fix ${String(title)}`, async () => {
    for (const object of live) await cluster.apply(object);
    const text = edit(live.map((object) => dump(JSON.parse(JSON.stringify(object)))).join('---\n'));
    const fixes = find(text).flatMap((finding) => (finding.code === code ? fixesOf(finding) : []));
    const fix = fixes.find((candidate) => title.test(candidate.title)) ?? assert.fail('No such fix');
    assert.equal(fix.caution, undefined);

    // Without an answer, the dialog is canceled.
    fake.reset();
    const fixed = file(...(loadAll(applyEdits(text, fix.edits)) as object[]));
    const error = await applyManifest(commandDeps(worker), fixed).then(
      () => assert.fail('Applied without a question'),
      (reason: unknown) => reason as Error & { remedy?: string },
    );
    const shown = fake.texts('dialog').join('\n') || `${error.message} ${error.remedy ?? ''}`;
    assert.match(shown, explanation);
  });
}
