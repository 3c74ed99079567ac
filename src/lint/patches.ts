import type { RuleContext } from './rule.ts';

/**
 * Returns whether an object is a kustomize patch. A file counts as a patch if a kustomization lists it as one, or if it is in the
 * kustomization's directory but isn't listed as a resource. An incomplete object (`context.partial`) always counts as a patch.
 */
export function isPatch({ file, scope, partial }: Pick<RuleContext, 'file' | 'scope' | 'partial'>): boolean {
  return partial || scope.kustomizations.isPatch(file.uri);
}
