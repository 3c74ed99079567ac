import { groupOf, hasType, isClaim, isPod, types } from '../../model/item.ts';
import type { Item } from '../../model/item.ts';
import type { Model } from '../../model/model.ts';
import { claimsOf, existing } from './claims.ts';

// Tells which custom resources may have claims, and which claims.

/** The API groups of common resources that often have the name of a workload, but whose controllers delete no claims. */
const HARMLESS_GROUPS = [
  'cert-manager.io',
  'external-secrets.io',
  'bitnami.com',
  'keda.sh',
  'cilium.io',
  'istio.io',
  'traefik.io',
  'route.openshift.io',
  'source.toolkit.fluxcd.io',
];
const HARMLESS_KINDS = ['Service', 'Ingress', 'ServiceMonitor', 'PodMonitor', 'PrometheusRule'];

export function isHarmless(item: Item): boolean {
  const group = `.${groupOf(item)}`;
  // The finalizers of claims and volumes only protect them.
  if (isClaim(item) || hasType(item, types.Volume) || HARMLESS_KINDS.includes(item.kind)) return true;
  return group.endsWith('.k8s.io') || HARMLESS_GROUPS.some((one) => group.endsWith(`.${one}`));
}

/** Returns whether an operator may create workloads for this custom resource. A resource that a workload owns only describes it. */
export function mayHaveOperator(item: Item): boolean {
  const isDerived = item.owners.some(({ kind }) => kind === 'Pod' || kind === 'StatefulSet');
  return groupOf(item).includes('.') && !isHarmless(item) && !isDerived && !isGitOps(item);
}

/** Operators that set no owner put the name of their resource into a label, or into the names of its objects. */
function mayBelongTo(item: Item, resource: Item): boolean {
  if (item.owners.some(({ uid }) => uid === resource.uid)) return true;
  const hasLabel = Object.values(item.labels).includes(resource.name);
  if (resource.namespace === undefined) return hasLabel;
  return (
    item.namespace === resource.namespace && (hasLabel || `-${item.name}-`.includes(`-${resource.name}-`))
  );
}

/** Returns the claims that may belong to a resource, directly or through their sets and pods. */
export function claimsOfResource(model: Model, resource: Item): readonly Item[] {
  return existing(model).flatMap((item) => {
    const canHaveData = isClaim(item) || isPod(item) || hasType(item, types.StatefulSet);
    if (!canHaveData || !mayBelongTo(item, resource)) return [];
    return isClaim(item) ? item : claimsOf(model, item);
  });
}

const GITOPS_KINDS: Readonly<Record<string, string>> = {
  'Kustomization.kustomize.toolkit.fluxcd.io': 'Flux Kustomization',
  'HelmRelease.helm.toolkit.fluxcd.io': 'Flux HelmRelease',
  'Application.argoproj.io': 'Argo CD',
};

/** Returns the `kind` of the manager that a resource of Flux or Argo CD stands for. */
export function toolOf(item: Item): string | undefined {
  return GITOPS_KINDS[`${item.kind}.${groupOf(item)}`];
}

export function isGitOps(item: Item): boolean {
  return toolOf(item) !== undefined;
}
