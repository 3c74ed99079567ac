import type { V1Container, V1PodSpec, V1StatefulSet } from '@kubernetes/client-node';
import * as l10n from '@vscode/l10n';
import { UserError } from '../../base/errors.ts';
import { podName } from '../../domain/names.ts';
import { ifExists, readPod, typedClients } from '../../kube/api/typedClients.ts';
import type { Client } from '../../kube/client.ts';
import { readSet } from '../../plans/steps/helpers/requests.worker.ts';
import type { SetRef } from '../../state/objects/refs.ts';
import type { Sessions } from '../../state/session/sessions.ts';
import { type ConnectionString, formatConnectionString, formatUrl } from '../../systems/connectionStrings.ts';
import { namesReplicaSet, replicaSetUrl } from '../../systems/known/mongodb.ts';
import type { Server } from '../../systems/server.ts';
import type { ProxyCredentials } from './byName/protocol.ts';
import { findTargetPod } from './forwardsHost.worker.ts';
import type { CopiedString } from './protocol.ts';
import type { Forwards } from './registry.worker.ts';
import { podIdentity, redirectText, type ServedPort, serverAt } from './servers.worker.ts';
import { Variables } from './variables.worker.ts';

/** The maximum size of a MongoDB replica set. */
const MAX_MEMBERS = 50;

interface Deps {
  readonly sessions: Sessions;
  readonly forwards: Forwards;
}

/**
 * Returns the connection string for a port forward at `address`, including the user name and password
 * configured in the container. These credentials are never stored, and a setting can prevent them from being
 * read from Secrets.
 * @throws UserError if there is no pod, or if the image's protocol is unknown
 */
export async function connectionString(
  { sessions, forwards }: Deps,
  { id, address }: { readonly id: string; readonly address: string },
  signal: AbortSignal,
): Promise<CopiedString> {
  const identity = forwards.get(id)?.identity;
  if (!identity) throw unavailable(l10n.t('This port forward has ended.'));
  const session = await sessions.openForCluster(identity);
  const { namespace, remotePort } = identity;
  const targetPod = findTargetPod(session, identity, session.client.clock.date());
  if (!targetPod || targetPod.type === 'absent')
    throw unavailable(targetPod?.why ?? l10n.t('The pods are still loading.'));
  const pod = await readPod(session.client, { namespace, name: targetPod.name }, signal);
  if (!pod) throw unavailable(l10n.t('Pod {0} no longer exists.', targetPod.name));
  const containers = pod.spec?.containers ?? [];
  const served = serverAt(containers, remotePort, podIdentity(identity, targetPod.name));
  const from = { sessions, client: session.client, namespace, spec: pod.spec ?? {}, signal };
  const copied =
    served && (await withCredentials(from, served, (server) => formatConnectionString(server, address)));
  if (!copied) throw unknownProtocol();
  // In a remote window, this port can differ from that of the forward.
  const clientPort = Number(address.slice(address.lastIndexOf(':') + 1));
  const redirect = redirectText(session, identity, served, clientPort) ?? singleMemberText(served.server);
  return redirect === undefined ? copied : { ...copied, warnings: [redirect, ...copied.warnings] };
}

function singleMemberText(server: Server): string | undefined {
  if (server.facts.system !== 'mongodb' || !namesReplicaSet(server)) return undefined;
  return l10n.t(
    'A port forward reaches only one member of the replica set. Connect by Name follows the primary.',
  );
}

/**
 * Returns a connection string that reaches a StatefulSet through a proxy, using cluster DNS names. It lists
 * several pods only for a replica set, because a driver would pick any one of independent servers.
 * @throws UserError if clients of this image can't use a proxy
 */
export async function setConnectionString(
  sessions: Sessions,
  { set, address, domain, proxy }: { set: SetRef; address: string; domain: string; proxy: ProxyCredentials },
  signal: AbortSignal,
): Promise<CopiedString> {
  const { client } = await sessions.openForCluster(set);
  const { namespace, name } = set;
  const { spec } = await readSet(client, set, signal);
  const { serviceName = '', replicas = 1, ordinals, template } = spec ?? {};
  const podSpec = (template?.spec ?? { containers: [] }) as V1PodSpec;
  const served = mongoServer(podSpec);
  if (!served) throw noProxy();
  await assertNames(client, set, { serviceName, replicas }, signal);
  const firstOrdinal = ordinals?.start ?? 0;
  const hosts = Array.from({ length: Math.min(replicas, MAX_MEMBERS) }, (_, i) => {
    const host = [podName(name, firstOrdinal + i), serviceName, namespace, 'svc', domain];
    return `${host.join('.')}:${served.port}`;
  });
  const colon = address.lastIndexOf(':');
  const at = { host: address.slice(0, colon), port: address.slice(colon + 1), ...proxy };
  const from = { sessions, client, namespace, spec: podSpec, signal };
  const warnings: string[] = [];
  const copied = (await withCredentials(from, served, (server) => {
    const listedHosts = namesReplicaSet(server) ? hosts : hosts.slice(0, 1);
    if (listedHosts.length < hosts.length) warnings.push(singleHostText(podName(name, firstOrdinal)));
    return formatUrl(replicaSetUrl(at), server, listedHosts.join(','));
  })) as CopiedString;
  return { ...copied, warnings: [...warnings, ...copied.warnings] };
}

function mongoServer({ containers }: V1PodSpec): ServedPort | undefined {
  const ports = containers.flatMap(({ ports = [] }) => ports.map(({ containerPort }) => containerPort));
  return [...ports, 27017]
    .map((port) => serverAt(containers, port))
    .find((found) => found?.server.facts.system === 'mongodb');
}

/** Returns the sets that {@link setConnectionString} accepts. @throws UserError if there are none */
export async function connectableSets(
  client: Client,
  sets: readonly V1StatefulSet[],
  signal: AbortSignal,
): Promise<readonly V1StatefulSet[]> {
  const results = await Promise.allSettled(
    sets
      .filter(({ spec }) => spec?.template.spec && mongoServer(spec.template.spec))
      .map(async (set) => {
        const [{ namespace = '', name = '' } = {}, { serviceName = '', replicas = 1 } = {}] = [
          set.metadata,
          set.spec,
        ];
        await assertNames(client, { namespace, name }, { serviceName, replicas }, signal);
        return set;
      }),
  );
  const found = results.flatMap((result) => (result.status === 'fulfilled' ? result.value : []));
  if (found.length > 0 || sets.length === 0) return found;
  throw results[0]?.status === 'rejected' ? results[0].reason : noProxy();
}

function singleHostText(pod: string): string {
  return l10n.t('It lists only {0}, because the pod template names no replica set.', pod);
}

function noProxy(): UserError {
  return new UserError({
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
  { namespace, name }: Pick<SetRef, 'namespace' | 'name'>,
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

interface Origin {
  readonly sessions: Sessions;
  readonly client: Client;
  readonly namespace: string;
  readonly spec: Pick<V1PodSpec, 'volumes'>;
  readonly signal: AbortSignal;
}

/** Reads a server's variables from its Secrets and ConfigMaps, and writes its connection string. */
async function withCredentials(
  { sessions, spec, ...origin }: Origin,
  { server, container }: ServedPort,
  write: (server: Server) => ConnectionString | undefined,
): Promise<CopiedString | undefined> {
  const readSecrets = sessions.settings.readSecrets !== false;
  const variables = new Variables({ ...origin, readSecrets }, container, spec);
  // Only a URL has room for credentials.
  const hasUrl = typeof server.facts.connectionString === 'object';
  const written = write(hasUrl ? await variables.withLogin(server) : server);
  if (!written) return undefined;
  const { text, isAddress, hasPassword } = written;
  const warning = isAddress
    ? addressText(server)
    : missingText(variables, { hasPassword, readSecrets }, container);
  const mayNeedLogin = isAddress && mayAuthenticate(container);
  return { text, isAddress, mayNeedLogin, warnings: warning === undefined ? [] : [warning] };
}

/** Returns whether a container has variables for authentication, or could import them. */
function mayAuthenticate({ env = [], envFrom = [] }: V1Container): boolean {
  return (
    envFrom.length > 0 ||
    env.some(({ name, value = '' }) => /SASL|JAAS|AUTH|PASSWORD/i.test(`${name}=${value}`))
  );
}

function addressText({ facts, env }: Server): string | undefined {
  const variable = facts.login?.password
    ?.flatMap((name) => [name, `${name}_FILE`])
    .find((name) => env.has(name));
  return (
    variable &&
    l10n.t(
      "No credentials: a {0} address can't contain them. Give the client the password from {1}.",
      facts.title,
      variable,
    )
  );
}

function missingText(
  variables: Variables,
  { hasPassword, readSecrets }: { hasPassword: boolean; readSecrets: boolean },
  { name }: V1Container,
): string | undefined {
  const unread = [...variables.unread].join(', ');
  const [missing] = variables.missing;
  if (unread === '') {
    if (hasPassword) return undefined;
    return missing === undefined
      ? l10n.t('No password was found in container {0}. If the server requires one, add it yourself.', name)
      : l10n.t("Secret {0} doesn't exist. If the server requires a password, add it yourself.", missing);
  }
  return readSecrets
    ? l10n.t("Credentials are missing: you don't have permission to read {0}. Add them yourself.", unread)
    : l10n.t('Credentials are missing, because the setting kubesets.readSecrets is off. Add them yourself.');
}

function unavailable(message: string): UserError {
  return new UserError({ code: 'not-found', message, remedy: l10n.t('Try again when the pod is running.') });
}

function unknownProtocol(): UserError {
  return new UserError({
    code: 'invalid',
    message: l10n.t('No connection string is available for this kind of port.'),
    remedy: l10n.t('Use Copy Address instead.'),
  });
}
