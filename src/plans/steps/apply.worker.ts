import type { V1Deployment } from '@kubernetes/client-node';
import * as l10n from '@vscode/l10n';
import { UserError } from '../../base/errors.ts';
import { poll } from '../../base/waiting.ts';
import type { Api } from '../../kube/api/api.ts';
import { forgetResources } from '../../kube/api/discovery.ts';
import { METADATA } from '../../kube/api/typedClients.ts';
import type { Json, ManifestObject, RawObject } from '../../kube/api/types.ts';
import { selects } from '../../state/needs/placement.ts';
import type { ApplyOutcome } from '../model/applyOutcome.ts';
import { objectLabel } from '../model/changeText.ts';
import { affects, type Change } from '../model/diff.ts';
import { controllerOf, hasType, type PodItem, type SimulatedObject, types } from '../model/item.ts';
import type { Model } from '../model/model.ts';
import { applyOnce } from './helpers/clientSideApply.worker.ts';
import { isDefinition } from './helpers/provided.ts';
import { permissionOn, readSame } from './helpers/requests.worker.ts';
import type { BaseStep, StepHandler } from './stepHandler.ts';

/** Applies a document like `kubectl apply`. Its dry run is a part of planning. */
export interface ApplyStep extends BaseStep {
  readonly type: 'apply';
  readonly manifest: ManifestObject;
  /** Whether an earlier step creates or changes the definition of its kind. */
  readonly isKindNew: boolean;
  readonly changes: readonly Change[];
  /** The result of a dry run. */
  readonly after: RawObject;
}

export const applyHandler: StepHandler<ApplyStep> = {
  type: 'apply',
  // The dry run has checked the permission.
  skipsAccessReview: true,
  text: ({ object }) => l10n.t('Apply {0}', objectLabel(object)),
  permissions: ({ object }) => [permissionOn(object, object.uid === undefined ? 'create' : 'patch')],
  // One `kubectl apply` covers all documents.
  kubectl: () => [],
  // Only existing sets have a generation.
  canDeleteData: ({ object }) => (object.generation === undefined ? false : 'indirectly'),
  simulate({ object, after, changes }, { model }) {
    const item = model.named(object, object.namespace, object.name);
    if (!item) model.create(object, after);
    else if (changes.length > 0) model.update(item, after, changes);
    if (item && hasType(item, types.Deployment)) simulateDeployment(model, item, changes);
  },
  run: (step, { client, signal }) => applyDocument(client, step, signal),
};

/** How long to wait (ms) for all API servers to serve a newly defined kind. */
const KIND_TIMEOUT = 30_000;

/** How long to wait (ms) for all API servers to pick up the new schema of a CustomResourceDefinition. */
const SCHEMA_TIMEOUT = 3_000;

/**
 * Applies a document. If the same manifest defines its kind, retries until the server serves the kind.
 * @throws UserError if the server rejects it, or if it is a set that was changed after the plan
 */
async function applyDocument(
  client: Api,
  { object, manifest, isKindNew }: ApplyStep,
  signal?: AbortSignal,
): Promise<void> {
  const { clock } = client;
  if (object.generation !== undefined) await readSame(client, object, signal, METADATA);
  const options = { dryRun: false, defaultNamespace: object.namespace ?? '', signal };
  const began = clock.now();
  const check = async (): Promise<ApplyOutcome | false> => {
    const { outcome } = await applyOnce(client, manifest, options);
    if (outcome.type !== 'failed' || !isKindNew) return outcome;
    const unserved = ['UnknownKind', 'UnknownVersion', 'NotFound'].includes(outcome.error.reason ?? '');
    return clock.now() - began > (unserved ? KIND_TIMEOUT : SCHEMA_TIMEOUT) && outcome;
  };
  const outcome = await poll(check, { clock, interval: 200, signal });
  if ('error' in outcome) throw new UserError(outcome.error);
  if (isDefinition(manifest)) forgetResources(client);
}

/** Approximates a Deployment's rollout, to find the claims that go with its pods. Real pods may differ. */
function simulateDeployment(model: Model, deployment: SimulatedObject, changes: readonly Change[]): void {
  const { selector, template, replicas = 1 } = (deployment.raw as Json<V1Deployment>).spec ?? {};
  const hasNewTemplate = affects(changes, 'spec', 'template');
  if (!hasNewTemplate && !affects(changes, 'spec', 'replicas')) return;
  const isOwn = (pod: PodItem): boolean =>
    pod.namespace === deployment.namespace &&
    controllerOf(pod)?.kind === 'ReplicaSet' &&
    selects(selector, pod);
  // The controller removes the pods that have been ready for the shortest time first.
  const pods = model.pods.filter(isOwn).sort((a, b) => a.readySince - b.readySince);
  for (const pod of pods.slice(replicas)) model.delete(pod, 'controller');
  for (const pod of hasNewTemplate ? pods.slice(0, replicas) : []) {
    const metadata = { namespace: pod.namespace, name: `${deployment.name}-*`, labels: pod.labels };
    const successor = model.create(types.Pod, { metadata, spec: template?.spec }) as PodItem;
    model.startPods([successor]);
    model.delete(pod, 'controller');
    model.note(pod, { successor });
  }
}
