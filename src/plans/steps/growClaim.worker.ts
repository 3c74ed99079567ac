import type { V1PersistentVolumeClaim } from '@kubernetes/client-node';
import * as l10n from '@vscode/l10n';
import { ifForbidden } from '../../base/errors.ts';
import { Backoff } from '../../base/timers.ts';
import { poll } from '../../base/waiting.ts';
import { parseQuantity } from '../../domain/quantity.ts';
import type { Api } from '../../kube/api/api.ts';
import { typedClients } from '../../kube/api/typedClients.ts';
import type { Json } from '../../kube/api/types.ts';
import { trimWarning } from '../../state/objects/trim.ts';
import { objectLabel } from '../model/changeText.ts';
import { invalidError } from '../model/errors.ts';
import type { Named } from '../model/refs.ts';
import { kubectlPath, specPatch } from './helpers/kubectl.ts';
import { permissionOn, readSame, tryPatch } from './helpers/requests.worker.ts';
import { simulatePatch } from './patch.worker.ts';
import type { BaseStep, StepHandler } from './stepHandler.ts';

/** Requests a size for a claim. The wait for its volume follows all steps, so a reload loses only that. */
export interface GrowClaimStep extends BaseStep {
  readonly type: 'growClaim';
  /** In the server's canonical form. */
  readonly size: string;
  readonly isMounted: boolean;
  /** The {@link pendingSince} of an earlier growth. */
  readonly earlierPending?: string | undefined;
}

export const growClaimHandler: StepHandler<GrowClaimStep> = {
  type: 'growClaim',
  isSlow: true,
  text: ({ object, size }) => l10n.t('Grow {0} to {1}', objectLabel(object), size),
  permissions: ({ object }) => [permissionOn(object, 'patch')],
  kubectl({ object, size, isMounted }) {
    const path = kubectlPath(object);
    const patch = ['patch', path, '-p', specPatch(sizePatch(size).spec)];
    // A claim may not report its new size until a pod uses it.
    const wait = ['wait', path, `--for=jsonpath={.status.capacity.storage}=${size}`, '--timeout=10m'];
    return isMounted ? [patch, wait] : [patch];
  },
  canDeleteData: () => false,
  simulate: ({ object, size }, { model }) => simulatePatch(model, object, sizePatch(size)),
  dryRun: ({ object, size }, api, signal) => tryPatch(api, object, sizePatch(size), { signal }),
  async run({ object, size }, { client, signal }) {
    await resize(client, object, size, signal);
  },
  finish: (step, { client, signal }, report) => untilGrown(client, step, { signal, report }),
};

type Claim = Json<V1PersistentVolumeClaim>;

export const sizePatch = (storage: string) => ({ spec: { resources: { requests: { storage } } } });

/** Returns a comparable size, or 0. Strings can differ, because the server rewrites 1.5Gi as 1536Mi. */
export function bytes(size: string | number | undefined): bigint {
  return parseQuantity(String(size ?? 0)) ?? 0n;
}

/** Reports a claim's latest event until its volume has the new size. */
export async function untilGrown(
  client: Api,
  { object, size, earlierPending }: GrowClaimStep,
  { signal, report }: { readonly signal: AbortSignal; readonly report: (message: string) => void },
): Promise<void> {
  const isGrown = async (): Promise<boolean> => {
    const live = await readSame<Claim>(client, object, signal);
    assertFeasible(live, size);
    if (hasGrown(live, bytes(size), earlierPending)) return true;
    const event = await latestResizeEvent(client, object, signal).catch(ifForbidden(undefined));
    if (event !== undefined) report(`${object.name}: ${event}`);
    return false;
  };
  await poll(isGrown, { clock: client.clock, interval: new Backoff(200, 2_000), signal });
}

async function latestResizeEvent(
  client: Api,
  { namespace = '', uid }: Named,
  signal: AbortSignal,
): Promise<string | undefined> {
  const { core } = await typedClients(client, { signal });
  const { items } = await core.listNamespacedEvent({ namespace, fieldSelector: `involvedObject.uid=${uid}` });
  const events = items.filter(({ reason = '' }) => /Resiz|Expand/.test(reason));
  // A warning explains more than the progress that is reported with it.
  const warnings = events.filter(({ type }) => type === 'Warning');
  return (warnings.length > 0 ? warnings : events).map(trimWarning).sort((a, b) => b.last - a.last)[0]
    ?.message;
}

/** Throws if the storage driver has rejected this size. The status may still refer to an earlier request. */
function assertFeasible({ metadata, status = {} }: Claim, size: string): void {
  const state = status.allocatedResourceStatuses?.storage ?? '';
  if (!/(Infeasible|Failed)$/.test(state) || bytes(status.allocatedResources?.storage) !== bytes(size))
    return;
  const cause = status.conditions?.find(({ type }) => type?.endsWith('ResizeError'))?.message ?? state;
  throw invalidError(
    l10n.t("Claim {0} can't grow: {1}", metadata?.name ?? '', cause),
    l10n.t(
      'The claims and their template still request {0}. Check the limits of the storage driver, or set a smaller size in the template with Edit Workload and run Grow Volumes again.',
      size,
    ),
  );
}

/** Requests a new size for a claim. Returns that size in the server's canonical form. */
export async function resize(client: Api, claim: Named, size: string, signal?: AbortSignal): Promise<string> {
  const { namespace = '', name, uid } = claim;
  const { core } = await typedClients(client, { signal });
  const body = { metadata: { uid }, ...sizePatch(size) };
  const { spec } = await core.patchNamespacedPersistentVolumeClaim({ namespace, name, body });
  return spec?.resources?.requests?.storage ?? size;
}

/**
 * Returns whether the volume has grown as far as it can without a pod. An unbound claim gets its size later,
 * when it is bound. Some file systems grow only when a pod uses them.
 */
export function hasGrown(claim: Claim, wanted: bigint, earlierPending?: string): boolean {
  const { phase, capacity, allocatedResources, allocatedResourceStatuses } = claim.status ?? {};
  if (phase !== 'Bound' || bytes(capacity?.storage) >= wanted) return true;
  const since = pendingSince(claim);
  if (since === undefined) return false;
  // The condition can be left from an earlier growth. Older resizers don't report the size that it is about.
  if (allocatedResources?.storage === undefined) return since !== earlierPending;
  return (
    bytes(allocatedResources.storage) >= wanted &&
    !allocatedResourceStatuses?.storage?.startsWith('Controller')
  );
}

/** Returns since when only the file system has yet to grow, or undefined if that isn't the case. */
export function pendingSince({ status }: Claim): string | undefined {
  const condition = status?.conditions?.find(
    (c) => c.type === 'FileSystemResizePending' && c.status === 'True',
  );
  return condition && String(condition.lastTransitionTime);
}
