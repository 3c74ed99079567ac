import { Investigator } from '../../src/state/evidence/investigator.ts';
import { Session } from '../../src/state/session/session.ts';
import { listedSets } from '../../src/views/status.worker.ts';
import { FakeClock } from '../unit/fakeClock.ts';
import { answerStatus, clientFor, FakeApiServer, targetFor } from '../unit/kube/support.ts';

/** No pattern recognizes it, so only reading the Secret can mask it. */
export const PASSWORD = 'Planted-70';

const longAgo = '2020-01-01T00:00:00Z';
const meta = (name: string) => ({
  name,
  namespace: 'shop',
  uid: name,
  resourceVersion: '1',
  creationTimestamp: longAgo,
});
const output = (usesSecret: boolean | undefined): string => `tried ${usesSecret ? PASSWORD : 'nothing'}`;

function crashingPod(usesSecret: boolean, ordinal: number) {
  const env = usesSecret ? [{ name: 'PIN', valueFrom: { secretKeyRef: { name: 'db', key: 'pin' } } }] : [];
  const owner = { apiVersion: 'apps/v1', kind: 'StatefulSet', name: 'db', uid: 'db', controller: true };
  const terminated = { exitCode: 1, reason: 'Error', message: output(usesSecret), finishedAt: longAgo };
  const state = { waiting: { reason: 'CrashLoopBackOff' } };
  return {
    metadata: { ...meta(`db-${ordinal}`), ownerReferences: [owner] },
    spec: {
      nodeName: 'n1',
      imagePullSecrets: [{ name: 'registry' }],
      containers: [{ name: 'main', image: 'db:1', env }],
      volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }],
    },
    status: {
      phase: 'Running',
      conditions: [{ type: 'Ready', status: 'False', lastTransitionTime: longAgo }],
      containerStatuses: [{ name: 'main', ready: false, restartCount: 9, state, lastState: { terminated } }],
    },
  };
}

/** A fake API server with the StatefulSet `db`. Its pods print a Secret in logs, messages and events. */
export class CrashingSet implements AsyncDisposable {
  readonly server = new FakeApiServer();
  #session: Session | undefined;

  /** `usesSecret` has an item for each pod. */
  constructor({ secretStatus = 200, usesSecret = [true] as readonly boolean[] } = {}) {
    const pods = usesSecret.map(crashingPod);
    const spec = { replicas: pods.length, template: { spec: pods[0]?.spec } };
    const set = { metadata: meta('db'), spec, status: {} };
    const lists: Record<string, readonly { metadata: { name: string } }[]> = {
      pods,
      statefulsets: [set],
      persistentvolumeclaims: [{ ...meta('data'), deletionTimestamp: longAgo }].map((metadata) => ({
        metadata,
        spec: {},
        status: { phase: 'Bound' },
      })),
      secrets: ['db', 'registry'].map((name) => ({ metadata: meta(name), data: { pin: btoa(PASSWORD) } })),
      events: pods.map(({ metadata }, i) => ({
        metadata,
        type: 'Warning',
        reason: 'Unhealthy',
        message: `Liveness probe failed: ${output(usesSecret[i])}`,
        involvedObject: { kind: 'Pod', ...metadata },
        lastTimestamp: longAgo,
      })),
    };
    this.server.handle = (_request, response, { pathname, searchParams }) => {
      const [, resource = '', name, part] =
        /\/v1\/(?:namespaces\/shop\/)?(\w+)\/?([^/]+)?\/?(\w+)?/.exec(pathname) ?? [];
      const send = (body: object) =>
        response.setHeader('content-type', 'application/json').end(JSON.stringify(body));
      if (searchParams.has('watch')) return response.writeHead(200).flushHeaders();
      if (resource === 'secrets' && secretStatus !== 200)
        return answerStatus(response, secretStatus, 'Failure');
      if (part === 'log') return response.end(`${output(usesSecret[Number(name?.at(-1))])}\n`);
      const selector = searchParams.get('fieldSelector');
      const items = (lists[resource] ?? []).filter(
        ({ metadata }) => resource !== 'events' || selector?.endsWith(`=${metadata.name}`),
      );
      if (name === undefined) return send({ metadata: { resourceVersion: '1' }, items });
      const object = items.find(({ metadata }) => metadata.name === name);
      return object ? send(object) : answerStatus(response, 404, 'NotFound');
    };
  }

  async start(): Promise<this> {
    await this.server.start();
    return this;
  }

  /** Returns a session whose store has the output of the pods. */
  async investigate(): Promise<Session> {
    const { url } = this.server;
    const log = (): void => undefined;
    const session = new Session({
      target: targetFor(url),
      client: clientFor(url),
      clock: new FakeClock(),
      log,
    });
    this.#session = session;
    session.start();
    await listedSets(session);
    for (const { meta } of session.store.podsOf('db')) await new Investigator(session, log).suspect(meta);
    return session;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#session?.dispose();
    await this.server[Symbol.asyncDispose]();
  }
}
