import * as l10n from '@vscode/l10n';
import { UserError } from '../../../base/errors.ts';
import { poll } from '../../../base/waiting.ts';
import { MERGE_PATCH, STRATEGIC_MERGE_PATCH, type Api } from '../../../kube/api/api.ts';
import { apiPath } from '../../../kube/api/paths.ts';
import { getObject, METADATA } from '../../../kube/api/typedClients.ts';
import type { RawObject } from '../../../kube/api/types.ts';
import { ApiError } from '../../../kube/http/serverErrors.ts';
import type { SetRef } from '../../../state/objects/refs.ts';
import { types, type AnySet } from '../../model/item.ts';
import { missingError } from '../../model/missingError.ts';
import type { StepObject } from '../../model/refs.ts';

// The requests that several steps share. They use raw JSON, because a step's object can be of any kind.

export const FIELD_MANAGER = 'kube-sets';

/** The maximum number of attempts when another client changes an object between the read and the write. */
const ATTEMPTS = 10;
/** How long (ms) to wait for a controller to observe a change. */
const OBSERVED_WITHIN = 30_000;

export function pathOf(object: StepObject): string {
  return apiPath(object.apiVersion, object.resource, object);
}

/** Reads the object of a step. @throws UserError (`conflict`) if it was replaced or deleted, or if its generation differs */
export async function readSame<T extends RawObject = RawObject>(
  client: Api,
  object: StepObject,
  signal: AbortSignal | undefined,
  accept?: string,
): Promise<T> {
  const { kind, name, uid, generation } = object;
  const live = await getObject<T>(client, pathOf(object), signal, accept);
  if (!live || (uid !== undefined && live.metadata?.uid !== uid)) throw missingError(object, live);
  if (generation === undefined || generation === live.metadata?.generation) return live;
  throw new UserError({
    code: 'conflict',
    message: l10n.t('{0} {1} was changed in the meantime. Your change was canceled.', kind, name),
    remedy: l10n.t('Run the command again.'),
  });
}

/** @throws UserError (`conflict`) if the set was replaced or deleted */
export function readSet(client: Api, set: SetRef, signal?: AbortSignal): Promise<AnySet> {
  return readSame(client, { ...set, ...types[set.kind] }, signal);
}

export async function retryOnConflict<T>(change: () => Promise<T>): Promise<T> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await change();
    } catch (error) {
      if (!(error instanceof ApiError) || error.status !== 409 || attempt === ATTEMPTS) throw error;
    }
  }
}

/**
 * Patches an object, unless `patchOf` returns undefined. The server rejects the patch if the object has changed since `patchOf` saw it.
 * With `isStrategic`, the items of a list are added to the existing ones.
 * @throws UserError like {@link readSame}
 */
export async function patchSame(
  client: Api,
  object: StepObject,
  patchOf: (live: RawObject) => { readonly metadata?: object; readonly spec?: object } | undefined,
  {
    signal,
    subresource,
    isStrategic,
  }: {
    readonly signal?: AbortSignal | undefined;
    readonly subresource?: string | undefined;
    readonly isStrategic?: boolean;
  } = {},
): Promise<void> {
  await retryOnConflict(async () => {
    const live = await readSame(client, object, signal, METADATA);
    const patch = patchOf(live);
    if (!patch) return;
    const { uid, resourceVersion } = live.metadata ?? {};
    await client.json({
      method: 'PATCH',
      path: subresource === undefined ? pathOf(object) : `${pathOf(object)}/${subresource}`,
      query: { fieldManager: FIELD_MANAGER },
      contentType:
        isStrategic || JSON.stringify(patch).includes('"$patch"') ? STRATEGIC_MERGE_PATCH : MERGE_PATCH,
      body: { ...patch, metadata: { ...patch.metadata, uid, resourceVersion } },
      signal,
    });
  });
}

/** Waits until the controller has seen the latest change of a set. Returns false after a timeout. */
export async function untilObserved(client: Api, set: StepObject, signal?: AbortSignal): Promise<boolean> {
  const isObserved = async (): Promise<boolean> => {
    const { metadata, status } = await readSame<AnySet>(client, { ...set, generation: undefined }, signal);
    return (status?.observedGeneration ?? 0) >= Number(metadata?.generation);
  };
  return (
    (await poll(isObserved, { clock: client.clock, interval: 100, timeout: OBSERVED_WITHIN, signal })) ===
    true
  );
}
