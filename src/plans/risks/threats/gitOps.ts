import * as l10n from '@vscode/l10n';
import { groupOf, hasType, isSet, types } from '../../model/item.ts';
import type { Item } from '../../model/item.ts';
import { isUnchecked, type Model } from '../../model/model.ts';
import type { Threat } from '../surroundings.ts';
import { claimsOf, existing, policyOf, templateClaims, withDependents } from './claims.ts';
import { claimsOfResource, isGitOps, mayHaveOperator, toolOf } from './customResources.ts';
import type { FieldChange } from '../../model/changeText.ts';

// Threats from changed or deleted resources of Flux and Argo CD.

/** Returns whether a resource of Flux or Argo CD can take its objects with it. An Application needs a finalizer for that. */
export function canPrune(item: Item): boolean {
  return toolOf(item) === 'Argo CD' ? item.finalizers.length > 0 : isGitOps(item);
}

/** The fields that only decide when Flux deploys, and how long it waits. */
const TIMING_FIELD = /^spec\.(?:interval|retryInterval|timeout|wait|healthChecks|dependsOn)\b/;

/** Returns the resources of Flux and Argo CD that may deploy something else after the change. */
export function changedDeployers(model: Model): readonly Item[] {
  return changedResources(model).filter(isGitOps);
}

/** Returns the sources of Flux, such as a GitRepository, that may provide something else after the change. */
export function changedSources(model: Model): readonly Item[] {
  return changedResources(model).filter((item) => groupOf(item) === 'source.toolkit.fluxcd.io');
}

function changedResources({ fates }: Model): readonly Item[] {
  const isSuspended = ({ raw }: Item): boolean =>
    (raw['spec'] as { suspend?: boolean } | undefined)?.suspend === true;
  return [...fates].flatMap(([item, { changes = [] }]) =>
    !isSuspended(item) && changes.some(mayRedeploy) ? item : [],
  );
}

function mayRedeploy({ path, to }: FieldChange): boolean {
  if (path === 'spec.prune' || path === 'spec.force') return to === 'true';
  return path.startsWith('spec.') && !TIMING_FIELD.test(path);
}

function isDeployedBy({ deployer, labels }: Item, resource: Item): boolean {
  if (!deployer || deployer.kind !== toolOf(resource)) return false;
  if (deployer.type === 'argocd')
    return [resource.name, `${resource.namespace}_${resource.name}`].includes(deployer.name);
  const namespace = labels[`${groupOf(resource)}/namespace`] ?? resource.namespace;
  return deployer.name === resource.name && namespace === resource.namespace;
}

/** Returns the claims that can go if a set or custom resource gets fewer members. A set whose spec wasn't read may have any policy. */
function claimsLostByScaling(model: Model, item: Item): readonly Item[] {
  if (isSet(item)) return policyOf(item.raw).whenScaled === 'Delete' ? templateClaims(model, item) : [];
  if (hasType(item, types.StatefulSet)) return claimsOf(model, item);
  return mayHaveOperator(item) ? claimsOfResource(model, item) : [];
}

/** Follows the objects of Flux and Argo CD to their claims, also through other such resources, namespaces and operators. */
export function* prunings(model: Model, pruners: readonly Item[]): Iterable<Threat> {
  const all = existing(model);
  const takenWith = (item: Item, isRedeployed: boolean): readonly Item[] => {
    if (isRedeployed ? isGitOps(item) : canPrune(item)) {
      const deployed = all.filter((other) => isDeployedBy(other, item));
      // Argo CD's `Delete=false` doesn't apply to a sync.
      const ignoresExemptions = isRedeployed && toolOf(item) === 'Argo CD';
      const pruned = deployed.filter(({ deployer }) => ignoresExemptions || deployer?.prunes);
      const scaled = isRedeployed ? deployed.flatMap((other) => claimsLostByScaling(model, other)) : [];
      return [...pruned, ...scaled];
    }
    if (hasType(item, types.Namespace)) return all.filter(({ namespace }) => namespace === item.name);
    if (isSet(item) && policyOf(item.raw).whenDeleted === 'Delete') return templateClaims(model, item);
    return mayHaveOperator(item) ? claimsOfResource(model, item) : [];
  };
  for (const pruner of pruners) {
    const isRedeployed = ![...model.fates].some(
      ([{ uid }, { isDeleted }]) => uid === pruner.uid && isDeleted,
    );
    yield {
      reason: isRedeployed
        ? l10n.t(
            '{0} {1} may then delete or scale down the objects that it deployed.',
            pruner.kind,
            pruner.name,
          )
        : l10n.t('Deleting {0} {1} also deletes the objects that it deployed.', pruner.kind, pruner.name),
      objects: withDependents(model, pruner, (item) => takenWith(item, isRedeployed)),
      isIncomplete: [types.Claim, types.StatefulSet].some((type) => isUnchecked(model.state, type)),
    };
  }
}
