import type { RuleContext } from './rule.ts';

/**
 * Returns whether an object is a kustomize patch. Incomplete objects (`context.partial`) always count as patches. So do files that a
 * kustomization lists as patches, and files in the kustomization's directory that aren't listed as resources.
 */
export function isPatch({ file, scope, partial }: Pick<RuleContext, 'file' | 'scope' | 'partial'>): boolean {
  return partial || scope.kustomizations.isPatch(file.uri);
}
