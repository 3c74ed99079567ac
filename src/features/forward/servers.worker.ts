import type { V1Container } from '@kubernetes/client-node';
import * as l10n from '@vscode/l10n';
import { hasCode } from '../../base/errors.ts';
import { podName } from '../../domain/names.ts';
import { readPod } from '../../kube/api/typedClients.ts';
import { readSet } from '../../plans/steps/helpers/requests.worker.ts';
import type { SetRef } from '../../state/objects/refs.ts';
import type { Session } from '../../state/session/session.ts';
import type { PodIdentity } from '../../systems/container.ts';
import { kafkaListeners } from '../../systems/known/kafka.ts';
import { isRedisCluster } from '../../systems/known/redis.ts';
import { systems } from '../../systems/known/systems.ts';
import { detectServer, type Server } from '../../systems/server.ts';
import type { AdvertisedPorts } from './protocol.ts';
import type { ForwardIdentity, Inspection } from './types.ts';

// Some servers send their clients to other addresses. A port forward is then useless, or works only on
// certain ports.

/** The maximum number of pods to forward to. Each one needs a local port. */
export const MAX_PODS = 100;

export interface ServedPort {
  readonly server: Server;
  readonly container: V1Container;
  readonly port: number;
}

/** Returns the well-known server whose clients use a port. Other ports, such as for metrics, have none. */
export function serverAt(
  containers: readonly V1Container[],
  remotePort: number | string,
  pod?: PodIdentity,
): ServedPort | undefined {
  const portOf = ({ ports = [] }: V1Container): number | undefined =>
    ports.find(({ containerPort, name }) => containerPort === remotePort || name === remotePort)
      ?.containerPort;
  const declaring = containers.filter((container) => portOf(container) !== undefined);
  for (const container of declaring.length > 0 ? declaring : containers) {
    const server = detectServer(container, pod);
    if (!server) continue;
    const port = portOf(container) ?? Number(remotePort);
    const isOwn = declaring.length > 0 || containers.length === 1;
    if (port === server.facts.ports[0] || (isOwn && isOtherClientPort(server, container, port)))
      return { server, container, port };
  }
  return undefined;
}

function isOtherClientPort(server: Server, { ports = [] }: V1Container, port: number): boolean {
  const [usual, ...others] = server.facts.ports;
  const listeners = kafkaListeners(server);
  if (listeners.length > 0) return listeners.some((listener) => listener.port === port);
  // Kafka can have any number of listeners.
  const isListener =
    server.facts.system === 'kafka' &&
    ports.some(
      (entry) => entry.containerPort === port && !/controller|jmx|metrics|prometheus/.test(entry.name ?? ''),
    );
  return (
    !others.includes(port) && (isListener || !ports.some(({ containerPort }) => containerPort === usual))
  );
}

export function podIdentity({ namespace, member }: ForwardIdentity, name: string): PodIdentity {
  return { name, namespace, ordinal: member.type === 'ordinal' ? member.ordinal : undefined };
}

/** Returns what the pod of a forward runs at its port. @throws UserError if the pod can't be read */
export async function inspectServer(
  session: Session,
  identity: ForwardIdentity,
  name: string,
  localPort: number,
): Promise<Inspection | undefined> {
  const pod = await readPod(session.client, { namespace: identity.namespace, name });
  if (!pod?.spec) return undefined;
  const scheme = browserScheme(pod.spec.containers, identity.remotePort);
  const served = serverAt(pod.spec.containers, identity.remotePort, podIdentity(identity, name));
  if (!served) return { scheme };
  return {
    system: served.server.facts.system,
    scheme,
    warning: redirectText(session, identity, served, localPort),
    refusal: wrongPortText(served, localPort),
  };
}

/** Returns how a browser connects to a pod's port, or undefined if it is known to have another protocol. */
export function browserScheme(
  containers: readonly V1Container[],
  remotePort: number | string,
): Inspection['scheme'] {
  const { containerPort: port = Number(remotePort), name = '' } =
    containers
      .flatMap(({ ports = [] }) => ports)
      .find(({ containerPort, name }) => containerPort === remotePort || name === remotePort) ?? {};
  if (hasOtherProtocol(containers, port, name)) return undefined;
  return port === 443 || port === 8443 || /https|\b(?:tls|ssl)\b/.test(name) ? 'https' : 'http';
}

/** The image decides, then the port's name, such as ClickHouse's `tcp-mysql`, and then its number. */
function hasOtherProtocol(containers: readonly V1Container[], port: number, name: string): boolean {
  const systemsInPod = containers.flatMap((container) => detectServer(container)?.facts ?? []);
  const system = systemsInPod.find(({ ports }) => ports.includes(port));
  if (system) return !system.httpPorts?.includes(port);
  if (/http|web|metrics|exporter|prometheus/.test(name)) return false;
  if (/[sc]ql|postgres|redis|mongo/.test(name)) return true;
  // A client port keeps its protocol if it is moved to another number.
  const usualPort = serverAt(containers, port)?.server.facts.ports[0] ?? port;
  return Object.values(systems).some(
    ({ ports, httpPorts }) => ports[0] === usualPort && !httpPorts?.includes(usualPort),
  );
}

/** Clients would move to the advertised port, which can be a forward to another cluster. */
function wrongPortText({ server, port }: ServedPort, localPort: number): string | undefined {
  const advertised =
    kafkaListeners(server).find((listener) => listener.port === port)?.localPort ?? localPort;
  return advertised === localPort
    ? undefined
    : l10n.t('Wrong local port: Kafka sends its clients to port {0}. Use that port.', advertised);
}

/** Returns why clients can't work through a forward, if they can't. */
export function redirectText(
  { store }: Session,
  { namespace, member, memberOf }: ForwardIdentity,
  served: ServedPort,
  localPort: number,
): string | undefined {
  const set = member.type === 'ordinal' ? store.setNamed('StatefulSet', namespace, member.set) : undefined;
  const hasPeers = set?.kind === 'StatefulSet' && set.replicas > 1;
  const { system } = served.server.facts;
  if (system === 'cassandra' && hasPeers)
    return l10n.t(
      "Drivers also try the other nodes' pod IPs, which can time out. Limit the driver to this address, as cqlsh does.",
    );
  if (isRedisCluster(served.server) && hasPeers)
    return l10n.t(
      "Only this node's keys work: Redis Cluster sends clients to the pod IPs of the other nodes.",
    );
  if (system !== 'kafka') return undefined;
  const isPartial = hasPeers && memberOf === undefined;
  return (
    listenerText(served, localPort) ??
    (isPartial ? l10n.t('Clients also need the other brokers. Use Port Forward All.') : undefined)
  );
}

function listenerText(served: ServedPort, localPort: number): string | undefined {
  const { server, port } = served;
  const listeners = kafkaListeners(server);
  const listener = listeners.find((listener) => listener.port === port);
  if (!listener)
    return l10n.t(
      "Clients work only if this listener advertises localhost:{0}, because they continue with the broker's advertised address.",
      localPort,
    );
  if (listener.localPort !== undefined) return wrongPortText(served, localPort);
  const { advertised } = listener;
  const local = listeners.find((listener) => listener.localPort !== undefined);
  // The first text is the same for all brokers, so that it is shown only once.
  return local
    ? l10n.t(
        'Wrong listener: forward port {0} instead. On port {1}, Kafka sends clients to addresses that bypass this forward.',
        local.port,
        port,
      )
    : l10n.t(
        'Clients bypass this forward: Kafka sends them to {0}. Add a listener that advertises localhost.',
        advertised,
      );
}

/** Returns the ports that a StatefulSet's pods advertise to clients on the user's machine, if any. */
export async function advertisedPorts(
  { client }: Session,
  set: SetRef,
  signal: AbortSignal,
): Promise<AdvertisedPorts | null> {
  const live = await readSet(client, set, signal).catch((error: unknown) => {
    // A forward needs neither the set, nor the permission to read it.
    if (hasCode(error, 'forbidden', 'not-found', 'gone')) return undefined;
    throw error;
  });
  const { replicas = 1, ordinals: { start = 0 } = {}, template } = live?.spec ?? {};
  const listeners = Array.from({ length: Math.min(replicas, MAX_PODS) }, (_, i) => {
    const pod = { name: podName(set.name, start + i), namespace: set.namespace, ordinal: start + i };
    const servers = (template?.spec?.containers ?? []).flatMap(
      (container) => detectServer(container, pod) ?? [],
    );
    return servers.flatMap(kafkaListeners).find(({ localPort }) => localPort !== undefined);
  });
  const localPorts = listeners.flatMap((listener) => listener?.localPort ?? []);
  if (!listeners[0] || new Set(localPorts).size < listeners.length) return null;
  return {
    remotePort: listeners[0].port,
    localPorts: Object.fromEntries(localPorts.map((port, i) => [start + i, port])),
  };
}
