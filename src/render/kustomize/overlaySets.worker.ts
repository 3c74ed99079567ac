import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { hasCode } from '../../base/errors.ts';
import type { Env } from '../../kube/auth/types.ts';
import { parse } from '../../manifests/yaml/parse.ts';
import type { OverlayRequest, OverlaySet } from '../protocol.ts';
import { indexSources } from '../trace.ts';
import { kustomize } from './kustomize.worker.ts';
import { kustomizeReferences } from './kustomizeReferences.worker.ts';
import { findOverlaySets } from './overlaySets.ts';

/** Returns the sets of an overlay. Builds it if that needs no download, and if Kustomize is installed. */
export async function readOverlaySets(
  { folder, workspace }: OverlayRequest,
  env: Env,
  signal?: AbortSignal,
): Promise<readonly OverlaySet[]> {
  const { sources, text } = await kustomize({ folder, workspace, approved: [] }, env, signal).catch(
    async (error: unknown) => {
      if (!hasCode(error, 'not-found')) throw error;
      return { ...(await kustomizeReferences(folder, workspace)), text: '' };
    },
  );
  const uri = pathToFileURL(join(folder, '/')).href;
  return findOverlaySets(uri, indexSources(sources), text === '' ? undefined : parse(text));
}
