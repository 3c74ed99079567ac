import { randomBytes } from 'node:crypto';
import * as l10n from '@vscode/l10n';
import { GENERATED_LABEL } from '../../domain/secrets.ts';
import type { Api, ApiRequest } from '../../kube/api/api.ts';
import { isFromWebhook } from '../../kube/api/failedReads.ts';
import { apiPath } from '../../kube/api/paths.ts';
import { ApiError } from '../../kube/http/serverErrors.ts';
import { namesText, objectLabel } from '../model/changeText.ts';
import { FIELD_MANAGER, pathOf, permissionOn } from './helpers/requests.worker.ts';
import { maskError, withoutAdmissionMessage } from './helpers/secretValues.worker.ts';
import type { BaseStep, StepHandler } from './stepHandler.ts';

/**
 * Gives the missing keys of a Secret random values. The server decides what is missing, so the step reads no
 * value, never replaces one, and adds none to a Secret with an owner. Its dry run is a part of planning.
 */
export interface GenerateSecretStep extends BaseStep, Generated {
  readonly type: 'generateSecret';
}

interface Generated {
  readonly generatedKeys: readonly string[];
  /** True if the Secret itself is missing. */
  readonly isNew: boolean;
}

export const generateSecretHandler: StepHandler<GenerateSecretStep> = {
  type: 'generateSecret',
  // The planner has checked the permission.
  skipsAccessReview: true,
  text: ({ object, generatedKeys }) =>
    l10n.t('Generate random values in {0}: {1}', objectLabel(object), namesText(generatedKeys)),
  permissions: ({ object, isNew }) => [permissionOn(object, isNew ? 'create' : 'patch')],
  // kubectl would need the values as arguments.
  kubectl: () => undefined,
  canDeleteData: () => false,
  simulate({ object, isNew }, { model }) {
    const { namespace, name } = object;
    const secret = model.named(object, namespace, name);
    if (secret) secret.writtenAt = model.state.date;
    else if (isNew) model.create(object, { metadata: { namespace, name } });
  },
  async run(step, { client, signal }) {
    await generate(client, step, signal);
  },
};

/**
 * Returns what was missing. With a client for dry runs, that is all it does.
 * @throws UserError if the server rejects a write
 */
export async function generate(
  api: Api,
  { object, generatedKeys: keys, isNew }: GenerateSecretStep,
  signal: AbortSignal | undefined,
): Promise<Generated> {
  const data = Object.fromEntries(keys.map((key) => [key, btoa(randomBytes(16).toString('hex'))]));
  const values = Object.values(data).flatMap((value) => [value, atob(value)]);
  const { apiVersion, kind, resource, namespace, name } = object;
  /** Returns false if what the request would add exists. */
  const add = async (request: ApiRequest): Promise<boolean> => {
    try {
      await api.json({ ...request, ...WITHOUT_CONTENTS, signal });
      return true;
    } catch (error) {
      if (!(error instanceof ApiError)) throw error;
      if (error.reason === 'AlreadyExists' || isFailedTest(error)) return false;
      // A policy can quote the new values, and in a patch also the existing ones, which we can't mask.
      const masked = maskError(error, values, api.server);
      throw request.method === 'PATCH' ? withoutAdmissionMessage(masked) : masked;
    }
  };
  const addField = (path: string, value: unknown): Promise<boolean> => {
    const body = [
      { op: 'test', path, value: null },
      // The owner would remove the key again, or fill it itself.
      { op: 'test', path: '/metadata/ownerReferences', value: null },
      { op: 'add', path, value },
    ];
    return add({ method: 'PATCH', path: pathOf(object), contentType: 'application/json-patch+json', body });
  };

  const body = { apiVersion, kind, metadata: { name, labels: { [GENERATED_LABEL]: 'true' } }, data };
  const path = apiPath(apiVersion, resource, { namespace });
  if (isNew && (await add({ method: 'POST', path, body }))) return { generatedKeys: keys, isNew };
  if (await addField('/data', data)) return { generatedKeys: keys, isNew: false };
  const generatedKeys: string[] = [];
  // A valid key has no "/" or "~", which a path would have to escape.
  for (const key of keys) if (await addField(`/data/${key}`, data[key])) generatedKeys.push(key);
  return { generatedKeys, isNew: false };
}

/** Asks for a table's row as the response. Even the metadata can have the values, in kubectl's annotation. */
const WITHOUT_CONTENTS = {
  accept: 'application/json;as=Table;g=meta.k8s.io;v=v1,application/json',
  query: { fieldManager: FIELD_MANAGER, includeObject: 'None' },
};

/** The server gives no cause if a JSON patch doesn't apply, unlike for validation and policies. */
function isFailedTest(error: ApiError): boolean {
  return error.status === 422 && !error.body?.details?.causes?.length && !isFromWebhook(error);
}
