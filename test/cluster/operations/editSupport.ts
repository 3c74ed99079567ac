import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { testNamespace, type Cluster } from '../../../dev/cluster/cluster.ts';
import { workload } from '../../../dev/cluster/workload.ts';
import type { RawObject } from '../../../src/kube/api/types.ts';
import { parse } from '../../../src/manifests/yaml/parse.ts';
import { toYaml } from '../../../src/manifests/yaml/scalars.ts';
import { editable } from '../../../src/operations/edit/editable.ts';
import { editRequests, type FixRequest } from '../../../src/operations/edit/protocol.ts';
import type { Operation } from '../../../src/operations/operation.ts';
import { startThread } from '../../../src/rpc/thread.ts';
import type { SetKind, SetRef } from '../../../src/state/objects/refs.ts';
import { stateRequests } from '../../../src/state/protocol.ts';
import { TestWorker } from '../../support/worker.ts';
import { untilObserved, type LiveSet } from '../controllers.ts';

export interface Parts {
  readonly kind?: SetKind;
  readonly spec?: object;
  readonly podLabels?: object;
  readonly podSpec?: object;
  readonly container?: object;
}

export function claimTemplate(spec: object = {}): object {
  const claim = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Mi' } }, ...spec };
  return { volumeClaimTemplates: [{ metadata: { name: 'data' }, spec: claim }] };
}

export function setNamedDb(
  namespace: string,
  { kind = 'StatefulSet', spec, podLabels = {}, podSpec, container }: Parts,
) {
  return workload(kind, 'db', {
    namespace,
    podLabels,
    spec: { ...(kind === 'StatefulSet' && { replicas: 2, serviceName: 'db' }), ...spec },
    podSpec: {
      terminationGracePeriodSeconds: 0,
      containers: [{ name: 'main', image: 'db:1', ...container }],
      ...podSpec,
    },
  });
}

/** Creates the set `db` in a new namespace, and a worker. `texts` is its translation. */
export async function editWorld(t: TestContext, cluster: Cluster, parts: Parts = {}, texts?: object) {
  const { kind = 'StatefulSet' } = parts;
  const own = await testNamespace(cluster, 'edit');
  const namespace = own.name;
  const worker = new TestWorker(
    { kubeconfig: [cluster.kubeconfig], namespaces: [namespace] },
    {},
    (script, onError, options) => startThread(script, onError, { ...options, workerData: { texts } }),
  );
  t.after(() => {
    worker.dispose();
    return own.remove();
  });
  await cluster.create(namespace, setNamedDb(namespace, parts));
  await untilObserved(cluster, namespace);
  const { context } = await worker.client.request(stateRequests.where);

  /** Reads the set or a ConfigMap as the editor shows it. */
  async function open(problem?: FixRequest, configMap?: string) {
    const target = await worker.client.request(editRequests.read, {
      set: { context, kind: configMap ? 'ConfigMap' : kind, namespace, name: configMap ?? 'db' },
      problem,
    });
    const text = toYaml(editable(target.live));
    const objectIn = (yaml: string) => parse(yaml).documents[0]?.objects[0]?.toJs() as RawObject;
    const saving = (edited: string): Operation => ({
      type: 'edit',
      set: target.set,
      base: objectIn(text),
      edited: objectIn(edited),
    });
    const replacing = (...pairs: readonly (readonly [string | RegExp, string])[]): Operation => {
      let edited = text;
      for (const [from, to] of pairs) {
        assert.notEqual(edited.replace(from, to), edited, `no ${String(from)} in\n${edited}`);
        edited = edited.replace(from, to);
      }
      return saving(edited);
    };
    return { ...target, set: target.set as SetRef, text, saving, replacing };
  }

  return {
    namespace,
    worker,
    open,
    live: async () =>
      (await cluster.get<LiveSet>(kind.toLowerCase(), 'db', namespace)) ?? assert.fail('no set'),
    kubectl: (...args: string[]) => cluster.must(['-n', namespace, ...args]),
    uids: async (resource: string) =>
      (await cluster.list(resource, namespace)).map(({ metadata }) => metadata.uid),
  };
}
