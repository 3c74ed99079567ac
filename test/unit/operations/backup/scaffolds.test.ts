import assert from 'node:assert/strict';
import { test } from 'node:test';
import { loadAll } from 'js-yaml';
import { catalogue } from '../../../../src/manifests/scaffold/catalogue.ts';
import { scaffold } from '../../../../src/manifests/scaffold/scaffold.ts';
import { findRefusal } from '../../../../src/plans/planFacts.ts';
import type { AnySet } from '../../../../src/plans/model/item.ts';
import { allAnswers } from '../../../support/answers.ts';
import { db } from '../../plans/fakeApi.ts';
import { apiWithManifest } from './manifestSupport.ts';
import { backingUp, fakeBackup, restoring } from './support.ts';

/** The sets that Back Up refuses. Restore must accept the backup of each other one. */
const REFUSED: Readonly<Record<string, RegExp>> = {
  'kafka-controller': /forms one cluster with kafka-broker/,
  'kafka-broker': /forms one cluster with kafka-controller/,
};

for (const system of catalogue('StatefulSet')) {
  for (const answers of allAnswers(system)) {
    test(`Back Up and Restore agree on ${system.id} ${JSON.stringify(answers)}`, async () => {
      const objects = loadAll(scaffold(system, answers, (count) => new Uint8Array(count)).text) as AnySet[];
      const api = apiWithManifest(objects);
      for (const { metadata, spec } of objects.filter(({ kind }) => kind === 'StatefulSet')) {
        const name = metadata?.name ?? '';
        const set = { ...db, name, uid: name };
        const message = REFUSED[name];
        if (message) await assert.rejects(api.plan({ ...backingUp, set }), { message });
        else {
          const folder = await fakeBackup(
            api,
            { uid: spec?.template?.spec?.securityContext?.runAsUser },
            set,
          );
          assert.equal(findRefusal(await api.plan({ ...restoring(folder), set })), undefined);
        }
      }
    });
  }
}
