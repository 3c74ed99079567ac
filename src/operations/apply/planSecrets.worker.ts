import * as l10n from '@vscode/l10n';
import { hasCode } from '../../base/errors.ts';
import { sentence } from '../../base/text.ts';
import { secretsCreatedBy } from '../../domain/secrets.ts';
import { dryRun } from '../../kube/api/api.ts';
import { isUnanswered } from '../../kube/api/failedReads.ts';
import { assertPathSegment } from '../../kube/api/paths.ts';
import { combined, type Draft, isAllowed, refused } from '../../plans/draft.worker.ts';
import { hasType, nameKey, types } from '../../plans/model/item.ts';
import type { StepObject } from '../../plans/model/refs.ts';
import type { Snapshot } from '../../plans/preflight/snapshot.worker.ts';
import { isRejection } from '../../plans/preflight/trySteps.worker.ts';
import { generate, type GenerateSecretStep } from '../../plans/steps/generateSecret.worker.ts';
import type { Trial } from '../../plans/steps/helpers/clientSideApply.worker.ts';
import { parseDocument, withoutNulls } from '../../plans/steps/helpers/parseDocument.ts';
import { permissionOn } from '../../plans/steps/helpers/requests.worker.ts';
import { findGeneratedSecret } from '../../state/needs/references.ts';

interface WantedSecret {
  readonly object: StepObject;
  readonly keys: readonly string[];
  /** True if the manifest creates its namespace, so that the server can't try it yet. */
  readonly isDeferred: boolean;
}

/** Plans to generate what is missing of the Secrets that the sets of a manifest name in their annotation. */
export async function planSecrets(
  snapshot: Snapshot,
  trials: readonly Trial[],
  defaultNamespace: string,
): Promise<Draft> {
  const secrets = findWanted(trials, defaultNamespace);
  return combined(await Promise.all(secrets.map((secret) => planSecret(snapshot, secret))));
}

function findWanted(trials: readonly Trial[], defaultNamespace: string): readonly WantedSecret[] {
  const secretNamed = ({ namespace = defaultNamespace }: Trial['object'], name: string): StepObject => ({
    ...types.Secret,
    namespace,
    name,
  });
  const wanted = new Map<string, WantedSecret>();
  for (const { object: set, outcome, after } of trials) {
    const isSet = hasType(set, types.StatefulSet) || hasType(set, types.DaemonSet);
    const secret = isSet && findGeneratedSecret(after ?? withoutNulls(parseDocument(set)));
    if (!secret || secret.keys.length === 0) continue;
    assertPathSegment(secret.name);
    const object = secretNamed(set, secret.name);
    const keys = [...new Set([...(wanted.get(nameKey(object))?.keys ?? []), ...secret.keys])];
    wanted.set(nameKey(object), { object, keys, isDeferred: outcome.type === 'deferred' });
  }
  for (const { object } of trials)
    for (const name of definedSecrets(object)) wanted.delete(nameKey(secretNamed(object, name)));
  return [...wanted.values()];
}

/** Returns the names of the Secrets that a document defines, or asks an operator for. */
function definedSecrets(object: Trial['object']): readonly string[] {
  if (hasType(object, types.Secret)) return [object.name];
  return secretsCreatedBy(object.kind, parseDocument(object));
}

async function planSecret(snapshot: Snapshot, { object, keys, isDeferred }: WantedSecret): Promise<Draft> {
  const step: GenerateSecretStep = {
    type: 'generateSecret',
    extra: false,
    object,
    generatedKeys: keys,
    isNew: true,
  };
  const unchecked: Draft = { steps: [], risks: [{ code: 'unchecked', type: 'secret', objects: [object] }] };
  if (isDeferred)
    return (await isAllowed(snapshot, permissionOn(object, 'create'))) ? { steps: [step] } : unchecked;
  const existingKeys = await readKeys(snapshot, object);
  const emptyKeys = (existingKeys && (await snapshot.emptyKeysOf(object))) ?? [];
  const risks: Draft['risks'] = keys
    .filter((key) => emptyKeys.includes(key))
    .map((key) => ({ code: 'password-empty', namespace: object.namespace, name: object.name, key }));
  const missingKeys = keys.filter((key) => !existingKeys?.includes(key));
  if (missingKeys.length === 0) return { steps: [], risks };
  const owner = existingKeys && (await snapshot.ownerOf(object));
  if (owner !== undefined)
    return {
      steps: [],
      risks: [...risks, { code: 'secret-owned', name: object.name, owner, keys: missingKeys }],
    };
  try {
    const isNew = !existingKeys?.length;
    const missing = await generate(dryRun(snapshot.checker), { ...step, isNew }, snapshot.signal);
    return { steps: missing.generatedKeys.length > 0 ? [{ ...step, ...missing }] : [], risks };
  } catch (error) {
    if (!isRejection(error) && !isUnanswered(error)) throw error;
    // The Secret may be complete, and kubectl would apply the manifest.
    if (!existingKeys) return unchecked;
    const message = l10n.t(
      "Can't generate the values of Secret {0}: {1} Nothing was applied.",
      object.name,
      sentence(error.message),
    );
    return refused(error.code === 'forbidden' ? 'forbidden' : 'rejected', message);
  }
}

/** Returns no keys for a Secret that doesn't exist, and undefined if it can't be read. */
async function readKeys(snapshot: Snapshot, object: StepObject): Promise<readonly string[] | undefined> {
  try {
    return await snapshot.keysOf(object);
  } catch (error) {
    if (hasCode(error, 'forbidden') || isUnanswered(error)) return undefined;
    throw error;
  }
}
