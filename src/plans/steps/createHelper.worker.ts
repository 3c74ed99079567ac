import type { V1Job } from '@kubernetes/client-node';
import * as l10n from '@vscode/l10n';
import type { Api } from '../../kube/api/api.ts';
import { apiPath } from '../../kube/api/paths.ts';
import type { Json } from '../../kube/api/types.ts';
import { objectLabel } from '../model/changeText.ts';
import { types } from '../model/item.ts';
import { permissionOn } from './helpers/permissions.ts';
import type { BaseStep, StepHandler } from './stepHandler.ts';

/** Creates the Job whose pod gives access to the files of an unused claim. */
export interface CreateHelperStep extends BaseStep {
  readonly type: 'createHelper';
  readonly job: Json<V1Job>;
}

export const createHelperHandler: StepHandler<CreateHelperStep> = {
  type: 'createHelper',
  isSlow: false,
  text: ({ object }) => l10n.t('Create {0}', objectLabel(object)),
  permissions: ({ object }) => [
    permissionOn(object, 'create'),
    permissionOn(object, 'patch'),
    permissionOn(object, 'delete'),
    permissionOn({ ...object, ...types.Pod }, 'create', 'exec'),
  ],
  // kubectl create job needs a file for volumes.
  kubectl: () => undefined,
  canDeleteData: () => false,
  simulate({ object, job }, { model }) {
    model.create(object, { ...job, metadata: { namespace: object.namespace, name: object.name } });
  },
  dryRun: createJob,
  run: (step, { client, signal }) => createJob(step, client, signal),
};

async function createJob(
  { object, job }: CreateHelperStep,
  api: Api,
  signal: AbortSignal | undefined,
): Promise<void> {
  const path = apiPath(object.apiVersion, object.resource, { namespace: object.namespace });
  await api.json({ method: 'POST', path, body: job, signal });
}
