import { isIP } from 'node:net';
import * as l10n from '@vscode/l10n';
import type { Disposable } from '../../../base/disposable.ts';
import { Emitter } from '../../../base/emitter.ts';
import { UserError } from '../../../base/errors.ts';
import type { Log } from '../../../base/log.ts';
import type { Clock } from '../../../base/timers.ts';
import { until } from '../../../base/waiting.ts';
import type { Client } from '../../../kube/client.ts';
import type { MemberWatch } from '../types.ts';
import { meaningsOf } from './clusterName.worker.ts';
import { EndpointMember } from './endpointMember.worker.ts';
import { ServiceEndpoints, type Service } from './serviceEndpoints.worker.ts';

/** The destination to which a name resolves. */
export interface NamedMember {
  readonly namespace: string;
  /** The watch on the destination pod. The caller must dispose of the watch. */
  readonly member: MemberWatch;
  readonly remotePort: number | string;
}

interface Options {
  readonly namespaces: readonly string[];
  /** The namespace to use for names that don't contain one. */
  readonly namespace: string;
  /** The cluster's DNS domain, such as `cluster.local`. */
  readonly domain: string;
  readonly clock: Clock;
  readonly log: Log;
}

/** Resolves the names of Services and pods in the given namespaces, as the cluster's DNS does. All other names are rejected. */
export class ClusterNames implements Disposable {
  readonly #options: Options;
  readonly #namespaces: ReadonlyMap<string, ServiceEndpoints>;
  readonly #changed = new Emitter<void>();

  constructor(options: Options) {
    this.#options = options;
    this.#namespaces = new Map(options.namespaces.map((name) => [name, new ServiceEndpoints(name, options)]));
    for (const endpoints of this.#namespaces.values()) endpoints.onDidChange(() => this.#changed.fire());
  }

  watch(client: Client): void {
    for (const endpoints of this.#namespaces.values()) endpoints.watch(client);
  }

  /**
   * Resolves once all Services have been listed.
   * @throws UserError if they can't be read
   */
  async listed(): Promise<void> {
    const all = [...this.#namespaces.values()];
    await until(this.#changed.event, () => {
      if (all.every(({ isListed }) => isListed)) return true;
      const failure = all.map((endpoints) => endpoints.failure).find(Boolean);
      if (failure) throw new UserError(failure);
      return false;
    });
  }

  /**
   * Returns the destination of a client's connection.
   * @throws UserError `forbidden` if the name is unknown, `not-found` for an unknown pod, `no-such-member` for an unknown port
   */
  resolve(name: string, port: number): NamedMember {
    const { namespace, domain } = this.#options;
    if (isIP(name) !== 0) {
      throw new UserError({
        code: 'forbidden',
        message: l10n.t('Rejected address {0}: only names are supported', name),
        remedy: l10n.t('Let the proxy resolve names, for example with socks5h:// instead of socks5://.'),
      });
    }
    let unknown: UserError | undefined;
    for (const meaning of meaningsOf(name, namespace, domain)) {
      const endpoints = this.#namespaces.get(meaning.namespace);
      const service = endpoints?.service(meaning.service);
      if (!endpoints || !service) continue;
      const { host } = meaning;
      if (host !== undefined && !endpoints.hasHost(service.name, host)) {
        // Try the next meaning. If Service `shop` has no pod `web`, `web.shop` can still mean Service `web` in namespace `shop`.
        unknown ??= unknownPod(host, service);
        continue;
      }
      assertLeadsToPods(service, endpoints);
      const remotePort = service.isHeadless || host !== undefined ? port : portOf(service, port);
      const find = () =>
        endpoints
          .endpoints(service.name, host)
          .filter(({ ports }) => typeof remotePort === 'number' || ports.some((p) => p.name === remotePort));
      const member = new EndpointMember(host ?? service.name, find, endpoints);
      return { namespace: meaning.namespace, member, remotePort };
    }
    throw unknown ?? unknownName(name, this.#options);
  }

  dispose(): void {
    for (const endpoints of this.#namespaces.values()) endpoints.dispose();
    this.#changed.dispose();
  }
}

/** Returns the name of a Service's port. EndpointSlices list the pods' ports by this name. */
function portOf(service: Service, port: number): string {
  const found = service.ports.find((one) => one.port === port);
  if (found) return found.name;
  throw new UserError({
    code: 'no-such-member',
    message: l10n.t('Service {0} has no TCP port {1}', service.name, port),
    remedy: l10n.t('Available ports: {0}.', service.ports.map((one) => one.port).join(', ')),
  });
}

function unknownName(name: string, { namespaces, domain }: Options): UserError {
  const [, used = domain] = name.toLowerCase().replace(/\.$/, '').split('.svc.');
  return new UserError({
    code: 'forbidden',
    message: l10n.t('Unknown name {0}', name),
    remedy:
      used === domain
        ? l10n.t('Only Services and pods in {0} can be reached.', namespaces.join(', '))
        : l10n.t(
            "If the cluster's domain isn't {0}, set kubesets.clusterDomain. Then stop Connect by Name and run it again.",
            domain,
          ),
  });
}

function unknownPod(host: string, service: Service): UserError {
  return new UserError({
    code: 'not-found',
    message: l10n.t('Service {0} has no pod {1}', service.name, host),
  });
}

/** Rejects aliases, and Services that have neither a selector nor pods. They usually point outside the cluster. */
function assertLeadsToPods(service: Service, endpoints: ServiceEndpoints): void {
  if (service.isExternal) {
    throw new UserError({
      code: 'forbidden',
      message: l10n.t("Service {0} has type ExternalName, which isn't supported", service.name),
      remedy: l10n.t('Connect to its externalName instead.'),
    });
  }
  if (service.hasSelector || endpoints.endpoints(service.name).length > 0) return;
  throw new UserError({
    code: 'not-found',
    message: l10n.t('Service {0} has no pods', service.name),
    remedy: l10n.t('Connect to its endpoints directly.'),
  });
}
