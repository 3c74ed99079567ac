import { ifForbidden } from '../../base/errors.ts';
import { apiPath } from '../../kube/api/paths.ts';
import { getObject, METADATA } from '../../kube/api/typedClients.ts';
import { missingObjectIn } from '../causes/createdObjects.ts';
import type { Pod, Warning } from '../objects/objects.ts';
import type { MissingObject } from '../objects/podEvidence.ts';
import { time } from '../objects/trim.ts';
import { type Reads, TIMEOUT_MS } from './reads.ts';

/**
 * Asks whether the Secrets and ConfigMaps that the kubelet has missed exist by now. Reads only their
 * metadata. One that can't be read still counts as missing.
 */
export async function readMissingObjects(
  reads: Reads,
  { meta: { namespace }, containers }: Pod,
  warnings: readonly Warning[],
): Promise<readonly MissingObject[]> {
  const { client, mayReadSecrets } = reads.session;
  const failedMounts = warnings.filter(({ reason }) => reason === 'FailedMount');
  const reported = [...containers, ...failedMounts].flatMap(({ message }) => missingObjectIn(message) ?? []);
  const objects: MissingObject[] = [];
  for (const [what, object] of new Map(reported.map((one) => [`${one.kind}/${one.name}`, one]))) {
    const path = apiPath('v1', `${object.kind}s`, { namespace, name: object.name });
    const read = () =>
      getObject(client, path, AbortSignal.timeout(TIMEOUT_MS), METADATA).catch(ifForbidden(undefined));
    const raw = object.kind === 'secret' && !mayReadSecrets() ? undefined : await reads.attempt(what, read);
    objects.push({ ...object, created: time(raw?.metadata?.creationTimestamp) });
  }
  return objects;
}
