import type { V1Pod } from '@kubernetes/client-node';
import * as l10n from '@vscode/l10n';
import { ifForbidden } from '../../base/errors.ts';
import { sentence } from '../../base/text.ts';
import type { Taint } from '../../domain/tolerations.ts';
import { typedClients } from '../../kube/api/typedClients.ts';
import type { Json } from '../../kube/api/types.ts';
import { ApiError } from '../../kube/http/serverErrors.ts';
import { type Draft, refused } from '../../plans/draft.worker.ts';
import { hasType, isPod, isSet, type SimulatedObject, types } from '../../plans/model/item.ts';
import { Model } from '../../plans/model/model.ts';
import { claimTemplatesOf, isTemplateClaim } from '../../plans/model/sets.ts';
import type { Snapshot } from '../../plans/preflight/snapshot.worker.ts';
import { checkPermissions, requiredPermissions } from '../../plans/preflight/trySteps.worker.ts';
import { createObject } from '../../plans/steps/helpers/requests.worker.ts';
import { canReach } from '../../state/needs/volumeNodes.ts';
import type { OperationOf } from '../operation.ts';
import { helperJob, helperPod, identityOf, LEASE_SECONDS, MAX_HOURS, type Origin } from './helperPod.ts';
import { helperResources } from './helperResources.ts';

/** Plans a temporary pod for a claim that no pod uses. */
export async function planBrowse(snapshot: Snapshot, operation: OperationOf<'browse'>): Promise<Draft> {
  const { job: name, image } = operation;
  const item = await snapshot.existing(types.Claim, operation.claim);
  const { name: claim, namespace = '' } = item;
  const pods = snapshot.all.filter(isPod);
  const other = pods.find((pod) => pod.claims.includes(claim) && !pod.hasEnded);
  if (other)
    return refused('no-browsing', l10n.t('Pod {0} now uses {1}. Run Browse Files again.', other.name, claim));
  const object = { ...types.Job, namespace, name };
  // This comes first, because the next refusal makes the command ask for a user.
  const missing = await checkPermissions(
    snapshot,
    requiredPermissions([{ type: 'createHelper', extra: false, object, job: {} }]),
  );
  if (missing.length > 0) return { steps: [], risks: missing };
  const origin = findOrigin(snapshot, claim);
  const user = operation.user ?? identityOf(origin).runAsUser;
  if (user === undefined)
    return refused('unknown-user', l10n.t('The owner of the files in {0} is unknown.', claim));

  const tolerations = origin ? origin.spec.tolerations : await taintsAround(snapshot, item);
  const resources = await resourcesIn(snapshot, namespace);
  const options = { claim, image, user, origin, tolerations, resources, readOnly: false };
  const admitted = await admit(snapshot, namespace, name, helperPod(options));
  if (admitted instanceof ApiError)
    return refused('rejected', l10n.t('Temporary pod rejected: {0}', sentence(admitted.message)));
  // The kubelet doesn't apply fsGroup to a read-only volume.
  const readOnly = admitted.spec?.securityContext?.fsGroup !== undefined;
  return {
    steps: [
      {
        type: 'createHelper',
        extra: false,
        object,
        job: helperJob(name, helperPod({ ...options, readOnly })),
      },
    ],
    risks: [
      { code: 'temporary-pod', image, user, claim, readOnly, seconds: LEASE_SECONDS, hours: MAX_HOURS },
    ],
  };
}

export async function resourcesIn({ client, signal, items }: Snapshot, namespace: string) {
  const { core } = await typedClients(client, { signal });
  const ranges = await core.listNamespacedLimitRange({ namespace }).catch(ifForbidden(undefined));
  const quotas = [...items.values()].filter((item) => hasType(item, types.Quota)).map(({ raw }) => raw);
  return helperResources(ranges?.items.flatMap(({ spec }) => spec?.limits ?? []) ?? [], quotas);
}

function findOrigin({ items }: Snapshot, claim: string): Origin | undefined {
  for (const set of [...items.values()].filter(isSet)) {
    const volume = claimTemplatesOf(set).find((template) => isTemplateClaim(claim, set, [template]));
    if (volume !== undefined) return { spec: set.raw.spec?.template?.spec ?? {}, volume };
  }
  return undefined;
}

/** Returns the custom taints of the only node that can reach a claim's volume. */
async function taintsAround(snapshot: Snapshot, claim: SimulatedObject): Promise<Taint[]> {
  await snapshot.loadVolumes([claim]);
  const terms = new Model(snapshot).volumeTermsOf(claim);
  if (!terms) return [];
  await snapshot.loadNodes();
  const [node, ...others] = [...snapshot.nodes.values()].filter((node) => node && canReach(node, terms));
  if (!node || others.length > 0) return [];
  return node.taints.filter(({ key }) => !key.startsWith('node.kubernetes.io/'));
}

/** Returns the pod after a dry run, or its rejection. A Job's dry run skips Pod Security and pod quotas. */
export async function admit(
  { dryRun, signal }: Snapshot,
  namespace: string,
  name: string,
  { metadata, spec }: Json<V1Pod>,
): Promise<Json<V1Pod> | ApiError> {
  const body = { metadata: { ...metadata, name }, spec };
  try {
    return await createObject(dryRun, { ...types.Pod, namespace }, body, { signal });
  } catch (error) {
    if (error instanceof ApiError && (error.code === 'forbidden' || error.code === 'invalid')) return error;
    throw error;
  }
}
