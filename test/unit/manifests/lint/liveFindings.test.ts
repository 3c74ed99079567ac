import assert from 'node:assert/strict';
import { test } from 'node:test';
import { loadAll } from 'js-yaml';
import { workload } from '../../../../dev/cluster/workload.ts';
import { lintLiveObjects } from '../../../../src/manifests/lint/liveFindings.ts';
import { catalogue } from '../../../../src/manifests/scaffold/catalogue.ts';
import { scaffold } from '../../../../src/manifests/scaffold/scaffold.ts';
import { allAnswers } from '../../../support/answers.ts';

/** Returns each finding as `Kind/name code`. */
function findingsIn(objects: readonly object[]): readonly string[] {
  const ofKind = (pattern: RegExp) =>
    objects.filter((object) => 'kind' in object && pattern.test(String(object.kind)));
  const findings = lintLiveObjects(ofKind(/^(?:Stateful|Daemon)Set$/), ofKind(/^Service$/));
  return [...findings].flatMap(([set, all]) => all.map(({ code }) => `${set} ${code}`));
}

const podSpec = { containers: [{ name: 'main', image: 'app:1' }] };
const set = (name: string, serviceName?: string) =>
  workload('StatefulSet', name, { spec: { serviceName }, podSpec });
const service = (name: string, spec: object) => ({
  apiVersion: 'v1',
  kind: 'Service',
  metadata: { name },
  spec,
});

test('no scaffold has a finding', () => {
  const random = (count: number) => new Uint8Array(count);
  for (const system of catalogue()) {
    for (const answers of allAnswers(system)) {
      const objects = loadAll(scaffold(system, answers, random).text).filter(Boolean) as object[];
      assert.deepEqual(findingsIn(objects), [], system.id);
    }
  }
});

test('a shared Service is a finding only for the set that it misses', () => {
  const shared = service('db', { clusterIP: 'None', selector: { app: 'primary' } });
  assert.deepEqual(findingsIn([set('primary', 'db'), set('replica', 'db'), shared]), [
    'StatefulSet/replica service-selector-mismatch',
  ]);
});

test('a Service that is named like its selector has no typo', () => {
  const selecting = (name: string) => [set('postgres'), service(name, { selector: { app: 'postgrest' } })];
  assert.deepEqual(findingsIn(selecting('postgrest')), []);
  assert.deepEqual(findingsIn(selecting('postgres')), ['StatefulSet/postgres service-selects-nothing']);
});

test('a Service without a selector is a finding only if it is headless', () => {
  assert.deepEqual(findingsIn([set('db', 'db'), service('db', {})]), []);
  assert.deepEqual(findingsIn([set('db', 'db'), service('db', { clusterIP: 'None' })]), [
    'StatefulSet/db service-selector-mismatch',
  ]);
});

test('the advice for a selector has a condition, because an operator may have promoted the set', () => {
  const replicas = service('db', { clusterIP: 'None', selector: { role: 'replica', app: 'replica' } });
  const [finding] = lintLiveObjects([set('promoted', 'db')], [replicas]).get('StatefulSet/promoted') ?? [];
  assert.match(finding?.message ?? '', /label app=replica/);
  assert.match(finding?.remedy ?? '', /^If the Service is meant for these pods/);
});

test('checks the targetPort of a Service that selects only some pods of a set', () => {
  const POD_NAME = 'statefulset.kubernetes.io/pod-name';
  const findings = (selector: object, targetPort: string, podLabels = {}) => {
    const containers = [{ name: 'main', image: 'app:1', ports: [{ name: 'sql', containerPort: 5432 }] }];
    return findingsIn([
      workload('StatefulSet', 'db', {
        spec: { serviceName: undefined },
        podLabels: { app: 'db', ...podLabels },
        podSpec: { containers },
      }),
      service('first', { selector, ports: [{ port: 5432, targetPort }] }),
    ]);
  };
  for (const selector of [
    { app: 'db', [POD_NAME]: 'db-0' },
    { [POD_NAME]: 'db-0' },
    { app: 'db', role: 'master' },
  ]) {
    assert.deepEqual(findings(selector, 'pg'), ['StatefulSet/db target-port-unknown']);
    assert.deepEqual(findings(selector, 'sql'), []);
  }
  assert.equal(findings({ role: 'master' }, 'pg', { role: 'master' }).length, 1);
  // These select the pods of another workload.
  assert.deepEqual(findings({ app: 'db', [POD_NAME]: 'proxy-0' }, 'pg'), []);
  assert.deepEqual(findings({ app: 'db', role: 'master' }, 'pg', { role: 'sentinel' }), []);
  assert.deepEqual(findings({ role: 'master' }, 'pg'), []);
});
