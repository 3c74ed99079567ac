import type { CoreV1Event, V1Pod } from '@kubernetes/client-node';
import { logText, redacted, toErrorData, withRemedy } from '../../base/errors.ts';
import type { Log } from '../../base/log.ts';
import { apiPath } from '../../kube/api/paths.ts';
import { type TypedClients, typedClients } from '../../kube/api/typedClients.ts';
import type { Json } from '../../kube/api/types.ts';
import type { Pod } from '../objects/objects.ts';
import type { Session } from '../session/session.ts';

export const TIMEOUT_MS = 10_000;

/** The requests of one investigation. A read that fails is recorded, and returns undefined. */
export class Reads {
  readonly session: Session;
  /** If false, the log of a run that has ended is read only once. */
  readonly rereadsLogs: boolean;
  /** The errors, by what was wanted. */
  readonly failed: Record<string, string> = {};
  readonly #log: Log;

  constructor(session: Session, log: Log, rereadsLogs: boolean) {
    this.session = session;
    this.rereadsLogs = rereadsLogs;
    this.#log = log;
  }

  /** Reads raw JSON, because healthy views need events, too, and must not load the generated clients. */
  async events(
    namespace: string | undefined,
    fieldSelector: string,
    limit = 100,
  ): Promise<readonly Json<CoreV1Event>[] | undefined> {
    const denial = this.session.denied('statefulsetWarnings', namespace);
    if (denial) return this.fail('events', withRemedy(denial));
    const path = apiPath('v1', 'events', { namespace });
    const query = { fieldSelector, limit };
    const list = await this.attempt('events', () =>
      this.session.client.json<{ items?: Json<CoreV1Event>[] }>({ path, query, timeout: TIMEOUT_MS }),
    );
    return list && (list.items ?? []);
  }

  pod({ namespace, name }: Pick<Pod['meta'], 'namespace' | 'name'>): Promise<V1Pod | undefined> {
    return this.request(`pod/${name}`, ({ core }) => core.readNamespacedPod({ namespace, name }));
  }

  /** Sends a request with the generated clients. `what` names it if it fails. */
  request<T>(what: string, send: (clients: TypedClients) => Promise<T>): Promise<T | undefined> {
    return this.attempt(what, async () =>
      send(await typedClients(this.session.client, { timeout: TIMEOUT_MS })),
    );
  }

  fail(what: string, error: string): undefined {
    this.failed[what] = error;
  }

  /** Returns undefined if the object doesn't exist, or if the read fails. */
  async attempt<T>(what: string, read: () => Promise<T>): Promise<T | undefined> {
    try {
      return await read();
    } catch (error) {
      const data = toErrorData(error);
      this.#log(data.code === 'bug' ? 'error' : 'debug', `${what}: ${logText(error)}`);
      const isAbsent = data.code === 'not-found' && what !== 'log';
      return isAbsent ? undefined : this.fail(what, withRemedy(redacted(data)));
    }
  }
}

export function selectorText(labels: Readonly<Record<string, string>> = {}): string {
  return Object.entries(labels)
    .map((label) => label.join('='))
    .join();
}
