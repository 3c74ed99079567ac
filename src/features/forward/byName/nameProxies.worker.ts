import { randomBytes } from 'node:crypto';
import * as l10n from '@vscode/l10n';
import { clusterDomain } from '../../../base/clusterDomain.ts';
import { type Disposable, DisposableStore } from '../../../base/disposable.ts';
import { Emitter } from '../../../base/emitter.ts';
import { UserError } from '../../../base/errors.ts';
import { allItems, typedClients } from '../../../kube/api/typedClients.ts';
import type { RequestRouter } from '../../../rpc/requestRouter.ts';
import { clusterRef, type SetRef } from '../../../state/objects/refs.ts';
import type { Services } from '../../../state/session/services.ts';
import { clusterChanged, type Sessions } from '../../../state/session/sessions.ts';
import type { NamesRow } from '../../../views/rows/rows.ts';
import { connectableSets, setConnectionString } from '../connectionStrings.worker.ts';
import { assertMayForward, createConnector } from '../forwardsHost.worker.ts';
import { ClusterNames } from './clusterNames.worker.ts';
import { NameProxy } from './nameProxy.worker.ts';
import { type ConnectByName, nameRequests, type ProxyCredentials, type StartedByName } from './protocol.ts';

type Deps = Pick<Services, 'sessions' | 'clock' | 'log'>;

interface Running extends Disposable {
  readonly proxy: NameProxy;
  readonly again: StartedByName['again'] & { readonly password: string; readonly domain: string };
}

/** The default SOCKS port. */
const PORT = 1080;
/** The user name for clients that require one. The proxy accepts any name. */
const USERNAME = 'kubesets';

export function serveNames(router: RequestRouter, deps: Deps): NameProxies {
  const names = new NameProxies(deps);
  router.on(nameRequests.start, (wanted) => names.start(wanted));
  router.on(nameRequests.credentials, ({ id }) => names.credentials(id));
  router.on(nameRequests.sets, ({ id }, signal) => statefulSets(deps.sessions, names.parameters(id), signal));
  router.on(nameRequests.connectionString, (wanted, signal) => {
    const { domain } = names.parameters(wanted.id);
    const proxy = names.credentials(wanted.id);
    return setConnectionString(deps.sessions, { ...wanted, domain, proxy }, signal);
  });
  return names;
}

async function statefulSets(
  sessions: Sessions,
  proxy: ConnectByName,
  signal: AbortSignal,
): Promise<readonly SetRef[]> {
  const { client } = await sessions.openForCluster(proxy);
  const { apps } = await typedClients(client, { signal });
  const lists = await Promise.all(
    proxy.namespaces.map((namespace) =>
      allItems((page) => apps.listNamespacedStatefulSet({ namespace, ...page })),
    ),
  );
  const sets = await connectableSets(client, lists.flat(), signal);
  return sets.map(({ metadata: { namespace = '', name = '', uid = '' } = {} }) => ({
    kind: 'StatefulSet',
    ...clusterRef(proxy),
    namespace,
    name,
    uid,
  }));
}

/** The window's *Connect by Name* proxies. Each closes if its context gets another server or user. */
export class NameProxies implements Disposable {
  readonly #deps: Deps;
  readonly #running = new Map<string, Running>();
  readonly #changed = new Emitter<void>();
  readonly onDidChange = this.#changed.event;

  constructor(deps: Deps) {
    this.#deps = deps;
  }

  /** Starts a proxy, or returns the existing one for these namespaces. @throws UserError */
  async start(wanted: ConnectByName): Promise<StartedByName> {
    const { sessions, clock, log } = this.#deps;
    const session = await sessions.openForCluster(wanted);
    const target = clusterRef(session.store);
    const namespaces = [...new Set(wanted.namespaces)].sort();
    const id = `names:${JSON.stringify([target.context, target.clusterId, ...namespaces])}`;
    if (wanted.restores !== undefined && wanted.restores !== id) throw clusterChanged(wanted.context);
    const existing = this.#open(id);
    if (existing) return existing;

    const domain = wanted.domain ?? clusterDomain(sessions.settings.clusterDomain);
    const own = new DisposableStore();
    try {
      own.add(sessions.keepAlive(session));
      for (const namespace of namespaces)
        await assertMayForward(session, namespace, { isRestored: wanted.restores !== undefined });
      const names = own.add(
        new ClusterNames({ namespaces, namespace: wanted.namespace, domain, clock, log }),
      );
      let { client } = session;
      names.watch(client);
      if (wanted.restores === undefined) await names.listed();
      const password = wanted.password ?? randomBytes(18).toString('base64url');
      const proxy = own.add(
        new NameProxy({
          localPort: wanted.localPort ?? PORT,
          isExact: wanted.localPort !== undefined,
          get password() {
            return sessions.settings.requirePassword === false ? undefined : password;
          },
          async resolve(host, port) {
            await names.listed();
            return names.resolve(host, port);
          },
          connector: createConnector(sessions, target),
          clock,
          log,
        }),
      );
      await proxy.start();
      const follow = (): void => {
        if (proxy.isClosed) return;
        const now = sessions.findForCluster(target);
        if (!now) {
          names.dispose();
          const why = l10n.t('Run More Actions > Connect by Name again.');
          return proxy.close([clusterChanged(target.context).message, why].join(' '));
        }
        if (now.client !== client) names.watch((client = now.client));
      };
      own.add(sessions.onDidReplace(follow));
      follow();
      const faster = this.#open(id);
      if (faster) {
        own.dispose();
        return faster;
      }
      // Remove a closed proxy on the same port, even if it was connected to a different server.
      for (const [old, { proxy: closed }] of this.#running)
        if (closed.isClosed && closed.localPort === proxy.localPort) this.stop(old);
      const { localPort } = proxy;
      const again = { ...target, namespaces, namespace: wanted.namespace, domain, localPort, password };
      this.#running.set(id, { proxy, again, dispose: () => own.dispose() });
      proxy.onDidChange(() => this.#changed.fire());
      this.#changed.fire();
      return { row: toRow(id, { proxy, again }), again };
    } catch (error) {
      own.dispose();
      throw error;
    }
  }

  /** @throws UserError if the proxy was stopped */
  credentials(id: string): ProxyCredentials {
    return { username: USERNAME, password: this.parameters(id).password };
  }

  /** @throws UserError if the proxy was stopped */
  parameters(id: string): Running['again'] {
    const running = this.#running.get(id);
    if (running) return running.again;
    throw new UserError({ code: 'not-found', message: l10n.t('This connection has ended.') });
  }

  list(): readonly NamesRow[] {
    return [...this.#running].map(([id, running]) => toRow(id, running));
  }

  /** Ends a proxy and removes its row. Ignores unknown IDs. */
  stop(id: string): void {
    const running = this.#running.get(id);
    if (!running) return;
    this.#running.delete(id);
    running.dispose();
    this.#changed.fire();
  }

  dispose(): void {
    for (const id of [...this.#running.keys()]) this.stop(id);
    this.#changed.dispose();
  }

  #open(id: string): StartedByName | undefined {
    const running = this.#running.get(id);
    if (!running || running.proxy.isClosed) return undefined;
    return { row: toRow(id, running), again: running.again };
  }
}

function toRow(id: string, { proxy, again }: Pick<Running, 'proxy' | 'again'>): NamesRow {
  const { rejected } = proxy;
  return {
    type: 'names',
    key: id,
    expandable: false,
    id,
    context: again.context,
    namespaces: again.namespaces,
    ...proxy.rowFields,
    ...(rejected === undefined ? {} : { rejected }),
  };
}
