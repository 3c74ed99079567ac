import { pathToFileURL } from 'node:url';
import { hasCode } from '../../base/errors.ts';
import type { Env } from '../../kube/auth/types.ts';
import {
  identityOf,
  type OverlaySet,
  type SetIdentity,
  setObjects,
  setsOf,
} from '../../manifests/workspace/repository/sets.ts';
import { parse } from '../../manifests/yaml/parse.ts';
import type { OverlayRequest } from '../protocol.ts';
import { indexSources } from '../trace.ts';
import { kustomize } from './kustomize.worker.ts';
import { kustomizeReferences } from './kustomizeReferences.worker.ts';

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
  const expected = setsOf(pathToFileURL(folder).href, [...indexSources(sources).values()]);
  return text === '' ? expected : confirmedBy(setObjects(parse(text)).map(identityOf), expected);
}

/** Patches, replacements and plugins can rename sets, so the output has the last word. */
function confirmedBy(built: readonly SetIdentity[], expected: readonly OverlaySet[]): readonly OverlaySet[] {
  const missing = expected.filter((set) => !built.some((other) => isSame(set, other)));
  const unexpected = built.filter((set) => !expected.some((other) => isSame(set, other)));
  return expected.flatMap((set) => {
    const identity = missing.includes(set) ? findSuccessor(set, missing, unexpected) : set;
    return identity ? { ...set, ...identity, isCertain: true } : [];
  });
}

/** Returns what a set has become, if only one set of the output can be meant. */
function findSuccessor(
  set: SetIdentity,
  missing: readonly SetIdentity[],
  unexpected: readonly SetIdentity[],
): SetIdentity | undefined {
  const hasKind = ({ kind }: SetIdentity): boolean => kind === set.kind;
  const hasName = (other: SetIdentity): boolean => hasKind(other) && other.name === set.name;
  const fits = [hasName, hasKind].find(
    (test) => missing.filter(test).length === 1 && unexpected.filter(test).length === 1,
  );
  return fits && unexpected.find(fits);
}

function isSame(a: SetIdentity, b: SetIdentity): boolean {
  return a.kind === b.kind && a.namespace === b.namespace && a.name === b.name;
}
