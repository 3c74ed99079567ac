import { randomUUID } from 'node:crypto';
import type { V1Pod, V1PodTemplateSpec } from '@kubernetes/client-node';
import * as l10n from '@vscode/l10n';
import { logText, UserError } from '../../../base/errors.ts';
import { maskCredentials } from '../../../base/mask.ts';
import { poll } from '../../../base/waiting.ts';
import { HELPER_PREFIX, isHelperName } from '../../../domain/names.ts';
import { runProgram } from '../../../kube/api/exec.ts';
import { apiPath } from '../../../kube/api/paths.ts';
import { ifExists, typedClients } from '../../../kube/api/typedClients.ts';
import type { Json } from '../../../kube/api/types.ts';
import { helperJob, LEASE_SECONDS } from '../../../operations/browse/helperPod.ts';
import { conflictError, invalidError } from '../../../plans/model/errors.ts';
import { types } from '../../../plans/model/item.ts';
import type { CopiedClaim, CopyStep } from '../../../plans/steps/helpers/copySteps.ts';
import { createObject } from '../../../plans/steps/helpers/requests.worker.ts';
import type { ClusterRef } from '../../../state/objects/refs.ts';
import { podsWithClaims } from '../../../state/session/claimUsers.ts';
import type { Services } from '../../../state/session/services.ts';
import { accessToChange, accessToRead } from '../access.worker.ts';
import { Helper } from '../helper.worker.ts';
import type { Access } from '../runScript.worker.ts';
import type { Scope } from '../volumes.worker.ts';
import { ARCHIVE_PROBE } from './archiveScripts.ts';

/** One run of Back Up or Restore. */
export interface Run extends Scope {
  readonly services: Services;
  readonly cluster: ClusterRef;
  readonly report: (message: string) => void;
}

/** The trial ends before the lease of its Job does. */
const TRIAL_MS = (LEASE_SECONDS - 5) * 1000;
/** The pod of a closed window ends with its lease. */
const LEFTOVER_MS = (LEASE_SECONDS + 20) * 1000;

/**
 * Checks what can be known about the temporary pods while the set still runs.
 * @throws UserError if their image doesn't work, or another window has a claim open
 */
export async function preparePods(run: Run, step: CopyStep): Promise<void> {
  await untilClaimsAreFree(run, step);
  const [first] = step.claims;
  if (first && step.canTryPod) await tryPod(run, step.object.namespace ?? '', first.pod);
}

/** @throws UserError if the temporary pod of another window keeps a claim open */
export async function untilClaimsAreFree(
  { client, signal, report }: Run,
  { claims, object }: CopyStep,
): Promise<void> {
  const { namespace = '' } = object;
  const names = new Set(claims.map((claim) => claim.object.name));
  let other: string | undefined;
  const isFree = async (): Promise<boolean> => {
    const query = { fieldSelector: 'status.phase!=Succeeded,status.phase!=Failed' };
    const pods = await podsWithClaims(client, namespace, { query, signal });
    other = pods.find((pod) => isHelperName(pod.name) && pod.claims.some((claim) => names.has(claim)))?.name;
    if (other !== undefined) report(l10n.t('Waiting for the temporary pod {0} to end', other));
    return other === undefined;
  };
  if (!(await poll(isFree, { clock: client.clock, interval: 1_000, timeout: LEFTOVER_MS, signal })))
    throw conflictError(
      l10n.t('The temporary pod {0} has a claim of {1} open.', other ?? '', object.name),
      l10n.t('Run Close Volume in the window that browses it, or wait for its backup.'),
    );
}

/** Starts the pod without its claim, and looks for the tools. */
async function tryPod(
  run: Run,
  namespace: string,
  { metadata, spec }: Json<V1PodTemplateSpec>,
): Promise<void> {
  const { client, signal, report } = run;
  report(l10n.t('Trying the temporary pod'));
  const volumes = spec?.volumes?.map(({ name }) => ({ name, emptyDir: {} }));
  const job = await createJob(run, namespace, { metadata, spec: { ...spec, volumes } });
  const failure = (reason: string) =>
    invalidError(
      l10n.t("The temporary pod doesn't work, so nothing was changed: {0}", maskCredentials(reason)),
      l10n.t(
        'Check that the cluster can pull the image in kubesets.debugImage, and that it has the tools of BusyBox.',
      ),
    );
  try {
    const { core } = await typedClients(client, { signal });
    const findSettledPod = async (): Promise<V1Pod | undefined> => {
      const [pod] = (await core.listNamespacedPod({ namespace, labelSelector: `job-name=${job}` })).items;
      return pod &&
        (pod.status?.phase === 'Running' || startFailure(pod) !== undefined || isUnschedulable(pod))
        ? pod
        : undefined;
    };
    const pod = await poll(findSettledPod, { clock: client.clock, interval: 300, timeout: TRIAL_MS, signal });
    if (!pod) throw failure(l10n.t("It didn't start within {0} seconds.", TRIAL_MS / 1000));
    // The set's own pods may have all the room.
    if (isUnschedulable(pod)) return;
    const reason = startFailure(pod);
    if (reason !== undefined) throw failure(reason);
    const { status, output, errors } = await runProgram(
      client,
      shellOf(pod),
      ['/bin/sh', '-c', ARCHIVE_PROBE],
      signal,
    );
    if (status?.status !== 'Success') throw failure((output + errors).trim() || (status?.message ?? ''));
  } finally {
    const path = apiPath(types.Job.apiVersion, types.Job.resource, { namespace, name: job });
    await orWithLease(
      run,
      ifExists(client.json({ method: 'DELETE', path, body: { propagationPolicy: 'Background' } })),
    );
  }
}

function shellOf({ metadata: { namespace = '', name = '' } = {}, spec }: V1Pod) {
  return { pod: { namespace, name }, container: spec?.containers[0]?.name ?? '' };
}

function startFailure({ status }: V1Pod): string | undefined {
  const { waiting, terminated } = status?.containerStatuses?.[0]?.state ?? {};
  const failed = /Err|BackOff|Invalid/.test(waiting?.reason ?? '') ? waiting : terminated;
  return failed && (failed.message ?? failed.reason);
}

function isUnschedulable({ status }: V1Pod): boolean {
  return (
    status?.conditions?.some(
      ({ reason, message = '' }) => reason === 'Unschedulable' && /Insufficient|Too many pods/.test(message),
    ) === true
  );
}

async function createJob({ client }: Run, namespace: string, pod: Json<V1PodTemplateSpec>): Promise<string> {
  const name = HELPER_PREFIX + randomUUID().slice(0, 8);
  await createObject(client, { ...types.Job, namespace }, helperJob(name, pod), {});
  return name;
}

/** A Job that can't be deleted ends with its lease. That must not hide the result of the work. */
async function orWithLease({ services }: Run, removal: Promise<unknown>): Promise<void> {
  await removal.catch((error: unknown) =>
    services.log('info', `Can't delete a temporary Job: ${logText(error)}`),
  );
}

/** Gives `work` the files of a claim, in a temporary pod that ends afterward, or if another pod needs it. */
export async function withVolume<T>(
  run: Run,
  { object, pod }: CopiedClaim,
  work: (access: Access) => Promise<T>,
): Promise<T> {
  const { services, cluster, report } = run;
  const { namespace = '', name, uid = '' } = object;
  const volume = { ...cluster, namespace, name, uid };
  run.signal.throwIfAborted();
  const helper = new Helper(services, volume, await createJob(run, namespace, pod));
  try {
    await helper.start(run, (warning) => report(`${name}: ${warning || l10n.t('starting a temporary pod')}`));
    const isReadOnly = pod.spec?.volumes?.[0]?.persistentVolumeClaim?.readOnly;
    const access = await (isReadOnly
      ? accessToRead(run, volume)
      : accessToChange(run, { volume, path: '', allowsInUse: false }));
    return await work({ ...access, deniedRemedy: l10n.t("Give the files to the StatefulSet's user.") });
  } catch (error) {
    throw aboutClaim(name, error);
  } finally {
    await orWithLease(run, helper.remove());
  }
}

/** The errors of scripts name only paths, and their remedies are for the Files view. */
function aboutClaim(claim: string, error: unknown): unknown {
  if (!(error instanceof UserError) || error.code === 'cancelled') return error;
  const isLost = error.code === 'unreachable';
  const message = isLost
    ? l10n.t('Lost connection to the temporary pod of {0}.', claim)
    : `${claim}: ${error.message}`;
  const remedy = isLost ? l10n.t('Run the command again.') : error.remedy;
  return new UserError({ code: error.code, message, remedy }, { cause: error });
}
