// Common rejections of the real API server, as Apply Manifest shows them in a notification.
import assert from 'node:assert/strict';
import { workload } from '../../../dev/cluster/workload.ts';
import { untilPasses } from '../../../dev/lib/waiting.ts';
import { toErrorData, withRemedy } from '../../../src/base/errors.ts';
import { findRefusal } from '../../../src/plans/planFacts.ts';
import { TestWorker } from '../../support/worker.ts';
import { applying } from '../operations/clientSupport.ts';
import { planOf } from '../operations/commandSupport.ts';
import { claim, type Manifest, written } from '../operations/deleteSupport.ts';
import type { Scenario } from '../operations/scenarioSupport.ts';

const PASSWORD = 'correct-horse-battery-staple';

/** Each situation has the object to apply, and before it the one that exists. */
function situations(here: Scenario): Readonly<Record<string, readonly Manifest[]>> {
  const podSpec = (image: string, more: object = {}) => ({ containers: [{ name: 'main', image, ...more }] });
  const job = (image: string) =>
    here.object('batch/v1', 'Job', 'migrate', {
      spec: { suspend: true, template: { spec: { restartPolicy: 'Never', ...podSpec(image) } } },
    });
  const agent = (labels: object) =>
    workload('DaemonSet', 'agent', {
      spec: { selector: { matchLabels: { app: 'agent', ...labels } } },
      podLabels: labels,
      podSpec: podSpec('agent:1'),
    });
  const service = (name: string, spec: object) =>
    here.object('v1', 'Service', name, { spec: { ports: [{ port: 80 }], ...spec } });
  const secret = (password: string) =>
    here.object('v1', 'Secret', 'login', { immutable: true, stringData: { password } });
  const set = (container: object) => here.manifest('db', { container });
  const resources = { requests: { memory: '2Gi' }, limits: { memory: '1Gi' } };
  return {
    'A new image in a Job': [job('app:1'), job('app:2')],
    'Another selector': [agent({}), agent({ 'app.kubernetes.io/instance': 'monitoring-production' })],
    'A headless Service gets an address': [
      service('db', { clusterIP: 'None' }),
      service('db', { clusterIP: '10.0.0.99' }),
    ],
    'An immutable Secret': [secret('first'), secret(PASSWORD)],
    'A name with capitals': [set({ name: 'Orders_DB' })],
    'A request above its limit': [set({ resources })],
    'A mount without a volume': [set({ volumeMounts: [{ name: 'dta', mountPath: '/data' }] })],
    'An unknown value': [set({ imagePullPolicy: 'Sometimes' })],
    'Two mistakes': [set({ ports: [{ containerPort: 70_000 }], env: [{ value: 'a' }] })],
    'An unknown field': [here.manifest('db', { spec: { replica: 3 } })],
    'A text for a number': [here.manifest('db', { spec: { minReadySeconds: '5' } })],
    'A full quota': [claim('backup')],
  };
}

/** Returns the texts by their situation. Asserts that the log has the reasons, without a password. */
export async function commonRejections(here: Scenario): Promise<ReadonlyMap<string, string>> {
  const { cluster, namespace } = here;
  const worker = new TestWorker({ kubeconfig: [cluster.kubeconfig], namespaces: [namespace] });
  using _ = { [Symbol.dispose]: () => worker.dispose() };
  await here.quota({ persistentvolumeclaims: '0' });
  const texts = new Map<string, string>();
  for (const [situation, versions] of Object.entries(situations(here))) {
    for (const existing of versions.slice(0, -1)) await cluster.create(namespace, existing);
    const message = await planOf(worker, applying(namespace, ...versions.slice(-1).map(written))).then(
      (plan) => findRefusal(plan)?.message ?? assert.fail(`Accepted: ${situation}`),
      (error: unknown) => withRemedy(toErrorData(error)),
    );
    // Newer servers report a Job's template one level deeper.
    texts.set(situation, message.replace('spec.template.spec: field', 'spec.template: field'));
  }
  await untilPasses(async () =>
    assert.match(worker.log.join('\n'), /spec.template(?:.spec)?: .*field is immutable/),
  );
  assert.ok(!worker.log.join().includes(PASSWORD));
  return texts;
}
