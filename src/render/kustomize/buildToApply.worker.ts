import type { Env } from '../../kube/auth/types.ts';
import type { KustomizationRequest, RenderedKustomization } from '../protocol.ts';
import { indexSources } from '../trace.ts';
import { errorText } from './buildFailures.ts';
import { kustomize } from './kustomize.worker.ts';

/** Like {@link kustomize}, but an error is one sentence, because Kustomize's own can quote whole Secrets. */
export async function buildToApply(
  request: KustomizationRequest,
  env: Env,
  signal?: AbortSignal,
): Promise<RenderedKustomization> {
  const built = await kustomize(request, env, signal);
  return { ...built, error: errorText(built, indexSources(built.sources)) };
}
