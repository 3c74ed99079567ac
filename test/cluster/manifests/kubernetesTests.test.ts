import assert from 'node:assert/strict';
import { test } from 'node:test';
import { dump } from 'js-yaml';
import { versionText } from '../../../src/manifests/schema/versions.ts';
import { recordedManifests } from '../../../dev/cluster/recording.ts';
import { Agreement, judgeOf, shown } from '../../support/agreement.ts';

const judge = judgeOf('kubernetes-tests');

test("agrees with the API server on the objects in Kubernetes' unit tests", async (t) => {
  const agreement = new Agreement();
  const manifests = await recordedManifests(versionText(await judge().version()), (line) =>
    t.diagnostic(line),
  );
  for (const manifest of manifests) {
    // The linter treats a workload without containers as a patch.
    if (manifest.kind !== 'Pod' && JSON.stringify(manifest).includes('"containers":null')) continue;
    // The API server parses YAML 1.1, where an unquoted `yes` isn't a string. So quote all strings.
    const text = dump(manifest, { forceQuotes: true, quoteStyle: 'double', lineWidth: -1, noRefs: true });
    await agreement.add(judge(), text, manifest.kind);
  }
  t.diagnostic(String(agreement));
  assert.equal(agreement.falseAlarms.length, 0, `not rejected:${shown(agreement.falseAlarms)}`);
  assert.ok(agreement.recall >= 0.998, `not found:${shown(agreement.missed)}`);
  assert.ok(agreement.location >= 0.95, shown(agreement.elsewhere));
});
