import type { V1Container, V1EnvVar, V1Secret, V1SecretKeySelector } from '@kubernetes/client-node';
import * as l10n from '@vscode/l10n';
import { hasCode, UserError } from '../../base/errors.ts';
import { readPod, ifExists, typedClients } from '../../kube/api/typedClients.ts';
import type { Client } from '../../kube/client.ts';
import { readSet } from '../../operations/plan/requests.worker.ts';
import { podName } from '../../state/objects/names.ts';
import type { SetRef } from '../../state/objects/refs.ts';
import type { Sessions } from '../../state/session/sessions.ts';
import type { ProxyCredentials } from './byName/protocol.ts';
import { protocolOf } from './connectionString.ts';
import { occupantAt } from './forwardsHost.worker.ts';
import type { ConnectionString } from './protocol.ts';
import type { Forwards } from './registry.worker.ts';

/** The maximum size of a MongoDB replica set. */
const MAX_MEMBERS = 50;

interface Deps {
  readonly sessions: Sessions;
  readonly forwards: Forwards;
}

/**
 * Returns the connection string for a port forward at `address`, including the user name and password configured in the container.
 * These credentials are never stored, and a setting can prevent them from being read from Secrets.
 * @throws UserError if there is no pod, or if the image's protocol is unknown
 */
export async function connectionString(
  { sessions, forwards }: Deps,
  { id, address }: { readonly id: string; readonly address: string },
  signal: AbortSignal,
): Promise<ConnectionString> {
  const identity = forwards.get(id)?.identity;
  if (!identity) throw unavailable(l10n.t('This port forward has ended.'));
  const session = await sessions.of(identity);
  const { namespace, remotePort } = identity;
  const occupant = occupantAt(session, identity, session.client.clock.date());
  if (!occupant || occupant.is === 'absent')
    throw unavailable(occupant?.why ?? l10n.t('The pods are still loading.'));
  const pod = await readPod(session.client, { namespace, name: occupant.name }, signal);
  if (!pod) throw unavailable(l10n.t('Pod {0} no longer exists.', occupant.name));
  const containers = pod.spec?.containers ?? [];
  const found = findContainer(containers, remotePort);
  if (!found) throw unknownProtocol(containers.map(({ image = '' }) => image).join(', '));
  const { protocol, env } = found;
  const readSecrets = sessions.settings.readSecrets !== false;
  const read = await values({ client: session.client, namespace, readSecrets }, env, signal);
  return { text: protocol.write(address, read.env), unread: read.unread };
}

/**
 * Returns a connection string that reaches all pods of a StatefulSet through a proxy, using their cluster DNS names.
 * @throws UserError if clients of this image can't use a proxy
 */
export async function setConnectionString(
  sessions: Sessions,
  { set, address, domain, proxy }: { set: SetRef; address: string; domain: string; proxy: ProxyCredentials },
  signal: AbortSignal,
): Promise<ConnectionString> {
  const { client } = await sessions.of(set);
  const { namespace, name } = set;
  const { spec } = await readSet(client, set, signal);
  const { serviceName = '', replicas = 1, ordinals, template } = spec ?? {};
  const containers = (template?.spec?.containers ?? []) as readonly V1Container[];
  for (const { image = '', ports = [], env = [], command = [], args = [] } of containers) {
    const numbers = ports.map(({ containerPort }) => containerPort);
    const port = numbers.find((number) => protocolOf({ image, ports: numbers }, number));
    const protocol = protocolOf({ image, ports: numbers }, port ?? 0);
    if (!protocol?.writeSet) continue;
    await assertNames(client, set, { serviceName, replicas }, signal);
    const hosts = Array.from({ length: Math.min(replicas, MAX_MEMBERS) }, (_, i) => {
      const host = [podName(name, (ordinals?.start ?? 0) + i), serviceName, namespace, 'svc', domain];
      return `${host.join('.')}:${port ?? protocol.port}`;
    });
    const colon = address.lastIndexOf(':');
    const at = { host: address.slice(0, colon), port: address.slice(colon + 1) };
    const readSecrets = sessions.settings.readSecrets !== false;
    const wanted = env.filter((variable) => protocol.variables.includes(variable.name));
    const read = await values({ client, namespace, readSecrets }, wanted, signal);
    const members = { hosts, command: [...command, ...args].join(' '), proxy: { ...at, ...proxy } };
    return { text: protocol.writeSet(members, read.env), unread: read.unread };
  }
  throw new UserError({
    code: 'invalid',
    message: l10n.t('Only MongoDB connection strings can contain a proxy.'),
    remedy: l10n.t(
      'Use Port Forward. Alternatively, run Open Terminal with Cluster Names and start the client there.',
    ),
  });
}

/** @throws UserError if a StatefulSet's pods have no names in the cluster's DNS */
async function assertNames(
  client: Client,
  { namespace, name }: SetRef,
  { serviceName, replicas }: { readonly serviceName: string; readonly replicas: number },
  signal: AbortSignal,
): Promise<void> {
  if (replicas === 0) throw unavailable(l10n.t('{0} has no pods.', name));
  const { core } = await typedClients(client, { signal });
  if (await ifExists(core.readNamespacedService({ namespace, name: serviceName }))) return;
  throw new UserError({
    code: 'not-found',
    message:
      serviceName === ''
        ? l10n.t('{0} has no serviceName, so its pods have no DNS names.', name)
        : l10n.t("Service {0} doesn't exist, so the pods of {1} have no DNS names.", serviceName, name),
    remedy: l10n.t('Use Port Forward instead.'),
  });
}

/** Returns the container that declares the port. Falls back to the first container with a known image. */
function findContainer(containers: readonly V1Container[], remotePort: number | string) {
  const portOf = ({ ports = [] }: V1Container): number | undefined =>
    ports.find(({ containerPort, name }) => containerPort === remotePort || name === remotePort)
      ?.containerPort;
  const named = containers.filter((container) => portOf(container) !== undefined);
  for (const container of named.length > 0 ? named : containers) {
    const { image = '', ports = [], env = [] } = container;
    const port = portOf(container) ?? Number(remotePort);
    const protocol = protocolOf({ image, ports: ports.map(({ containerPort }) => containerPort) }, port);
    if (protocol) return { protocol, env: env.filter(({ name }) => protocol.variables.includes(name)) };
  }
  return undefined;
}

/** Returns the variables' values. Also returns the names of any Secrets and ConfigMaps that couldn't be read. */
async function values(
  from: { readonly client: Client; readonly namespace: string; readonly readSecrets: boolean },
  variables: readonly V1EnvVar[],
  signal: AbortSignal,
): Promise<{ env: ReadonlyMap<string, string>; unread: readonly string[] }> {
  const { client, namespace, readSecrets } = from;
  const env = new Map<string, string>();
  const unread = new Set<string>();
  const { core } = await typedClients(client, { signal });
  const objects = new Map<string, Promise<V1Secret | undefined>>();
  const keyOf = async (
    kind: 'Secret' | 'ConfigMap',
    { name = '', key }: V1SecretKeySelector,
  ): Promise<string | undefined> => {
    const id = `${kind}/${name}`;
    if (!objects.has(id)) objects.set(id, ifExists(core[`readNamespaced${kind}`]({ namespace, name })));
    const text = (await objects.get(id))?.data?.[key];
    return text === undefined || kind === 'ConfigMap' ? text : Buffer.from(text, 'base64').toString();
  };
  for (const { name, value, valueFrom } of variables) {
    const { secretKeyRef, configMapKeyRef } = valueFrom ?? {};
    if (secretKeyRef && !readSecrets) {
      unread.add(secretKeyRef.name ?? name);
      continue;
    }
    try {
      const read = secretKeyRef
        ? await keyOf('Secret', secretKeyRef)
        : configMapKeyRef
          ? await keyOf('ConfigMap', configMapKeyRef)
          : value;
      if (read !== undefined) env.set(name, read);
    } catch (error) {
      if (!hasCode(error, 'forbidden')) throw error;
      unread.add((secretKeyRef ?? configMapKeyRef)?.name ?? name);
    }
  }
  return { env, unread: [...unread] };
}

function unavailable(message: string): UserError {
  return new UserError({ code: 'not-found', message, remedy: l10n.t('Try again when the pod is running.') });
}

function unknownProtocol(images: string): UserError {
  return new UserError({
    code: 'invalid',
    message: l10n.t('No connection string is available for this port of {0}.', images),
    remedy: l10n.t('Use Copy Address instead.'),
  });
}
