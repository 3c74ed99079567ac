import type { DescribedRisk } from './dialog/riskTypes.ts';
import type { DescribedEffect, Plan } from './plan.ts';

/** Kinds that controllers derive from other objects. */
const DERIVED = ['ControllerRevision', 'EndpointSlice', 'Endpoints', 'Lease', 'CiliumEndpoint', 'ReplicaSet'];

export function isDerived({ kind, cause }: DescribedEffect): boolean {
  return cause !== undefined && DERIVED.includes(kind);
}

export function hasRisk({ risks }: Pick<Plan, 'risks'>, ...codes: readonly DescribedRisk['code'][]): boolean {
  return risks.some(({ code }) => codes.includes(code));
}

export function deletesData(plan: Pick<Plan, 'risks'>): boolean {
  return hasRisk(plan, 'data-loss');
}

/** Returns whether data will or may be lost, or become unreadable. Scripts and agents get this verdict. */
export function mayLoseData({ risks }: Pick<Plan, 'risks'>): boolean {
  return risks.some(({ losesData }) => losesData);
}

export function findRefusal({ risks }: Pick<Plan, 'risks'>): DescribedRisk | undefined {
  return risks.find(({ level }) => level === 'refusal');
}

/** Admission may reject what controllers create, so nothing promises it unless that was checked. */
export function isAdmitted({ risks }: Plan): boolean {
  return !risks.some((risk) => 'includesAdmission' in risk && risk.includesAdmission);
}

/** A successor also needs a node that takes it and reaches its volumes. */
export function isReturnChecked(plan: Plan): boolean {
  return (
    isAdmitted(plan) && !plan.risks.some((risk) => 'includesPlacement' in risk && risk.includesPlacement)
  );
}

/** Returns whether the plan can promise a successor for each pod that it replaces. */
export function podsReturn(plan: Plan): boolean {
  return isReturnChecked(plan) && !hasRisk(plan, 'obstacle', 'ordered-return', 'waits-for-node', 'finalizer');
}

/** Returns the namespace of a plan's steps, or undefined if there are none or several. */
export function commonNamespace({ steps, drain }: Plan): string | undefined {
  if (drain) return undefined;
  const namespaces = steps.flatMap(({ type, object }) =>
    type === 'delete' && object.kind === 'Namespace' ? object.name : (object.namespace ?? []),
  );
  const [namespace, ...others] = new Set(namespaces);
  return others.length === 0 ? namespace : undefined;
}
