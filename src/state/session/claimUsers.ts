import type { V1CronJob, V1Job, V1Pod } from '@kubernetes/client-node';
import { ifForbidden } from '../../base/errors.ts';
import type { Log } from '../../base/log.ts';
import { isHelperName } from '../../domain/names.ts';
import type { Api } from '../../kube/api/api.ts';
import { listAll, type ListOptions } from '../../kube/api/list.ts';
import { apiPath } from '../../kube/api/paths.ts';
import type { Message } from '../../kube/api/protobuf.ts';
import { ResourceWatch } from '../../kube/api/watch.ts';
import type { Client } from '../../kube/client.ts';
import { claimsOfPod, workloadUsesClaim } from '../needs/claims.ts';
import { VOLUME } from '../store/protobufMessages.ts';

/** A pod that uses volume claims, or a workload whose next pod will use them. */
export interface ClaimUser {
  readonly kind: string;
  readonly name: string;
  readonly uid: string;
  /** The names of the claims. Never empty. */
  readonly claims: readonly string[];
}

const POD: Message = {
  1: ['metadata', { 1: ['name', 'string'], 5: ['uid', 'string'] }],
  2: ['spec', { 1: ['volumes', VOLUME, 'repeated'] }],
};

/**
 * Lists the pods of a namespace that use claims, directly or as generic ephemeral volumes. As in Kubernetes'
 * pvc-protection controller, terminating and completed pods count. Unscheduled pods count too, because they
 * can't start without their claims.
 * @throws UserError if pods can't be listed
 */
export async function podsWithClaims(
  client: Api,
  namespace: string,
  options: Pick<ListOptions<ClaimUser>, 'query' | 'signal'>,
): Promise<readonly ClaimUser[]> {
  const path = apiPath('v1', 'pods', { namespace });
  return (await listAll({ ...options, client, path, protobuf: POD, trim: podUser })).objects;
}

/** Like {@link podsWithClaims}, as a watch that the caller starts and stops. */
export function watchPodsWithClaims(client: Client, namespace: string, log: Log): ResourceWatch<ClaimUser> {
  const path = apiPath('v1', 'pods', { namespace });
  return new ResourceWatch({ client, path, protobuf: POD, trim: podUser, log });
}

function podUser(raw: unknown): ClaimUser | undefined {
  const pod = raw as V1Pod;
  const { name = '', uid = '' } = pod.metadata ?? {};
  const claims = claimsOfPod(name, pod.spec);
  return claims.length === 0 ? undefined : { kind: 'Pod', name, uid, claims };
}

const WORKLOADS = {
  Deployment: ['apps/v1', 'deployments'],
  StatefulSet: ['apps/v1', 'statefulsets'],
  DaemonSet: ['apps/v1', 'daemonsets'],
  CronJob: ['batch/v1', 'cronjobs'],
  Job: ['batch/v1', 'jobs'],
} as const;

/**
 * Lists the workloads whose next pods will use some of the claims `names`. No pod protects these claims while
 * a workload is scaled to zero, suspended, between runs or still starting. Skips finished Jobs, those of
 * Browse Files, workloads that are being deleted, and the kinds that the user can't list.
 */
export async function workloadsUsing(
  client: Api,
  namespace: string,
  names: readonly string[],
  signal: AbortSignal | undefined,
): Promise<readonly ClaimUser[]> {
  if (names.length === 0) return [];
  const lists = Object.entries(WORKLOADS).map(([kind, [apiVersion, plural]]) => {
    const path = apiPath(apiVersion, plural, { namespace });
    const list = listAll({ client, path, signal, trim: (raw) => workloadUser(kind, raw, names) });
    return list.then(({ objects }) => objects, ifForbidden([]));
  });
  return (await Promise.all(lists)).flat();
}

function workloadUser(kind: string, raw: unknown, names: readonly string[]): ClaimUser | undefined {
  const { metadata = {}, status } = raw as V1Job;
  const { name = '', uid = '' } = metadata;
  const isFinished = status?.conditions?.some(
    (c) => c.status === 'True' && /^(?:Complete|Failed)$/.test(c.type),
  );
  if (isFinished || metadata.deletionTimestamp || isHelperName(name)) return undefined;
  const spec = kind === 'CronJob' ? (raw as V1CronJob).spec?.jobTemplate.spec : (raw as V1Job).spec;
  const claims = spec ? names.filter((claim) => workloadUsesClaim(name, spec, claim)) : [];
  return claims.length === 0 ? undefined : { kind, name, uid, claims };
}
