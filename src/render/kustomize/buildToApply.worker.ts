import type { Env } from '../../kube/auth/types.ts';
import type { KustomizationRequest, RenderedKustomization } from '../protocol.ts';
import { indexSources } from '../trace.ts';
import { errorText } from './buildFailures.ts';
import { kustomize } from './kustomize.worker.ts';

/** Like {@link kustomize}, but an error is one sentence instead of Kustomize's chain of errors. */
export async function buildToApply(
  request: KustomizationRequest,
  env: Env,
  signal?: AbortSignal,
): Promise<RenderedKustomization> {
  const built = await kustomize(request, env, signal);
  const remote = request.approved.find((reference) => built.error?.includes(`'${reference}'`));
  // The error of a remote resource can name files that also exist here.
  const error = errorText(built, indexSources(remote ? [] : built.sources));
  return { ...built, error: remote ? `${remote}: ${error ?? ''}` : error };
}
