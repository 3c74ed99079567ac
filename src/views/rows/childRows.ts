import { containerFailure, containerStatus, isUnhealthy } from '../../state/members/podState.ts';
import { claimName, compareNames } from '../../domain/names.ts';
import { parseQuantity } from '../../domain/quantity.ts';
import type { Claim, ClaimTemplate, Pod, StatefulSet } from '../../state/objects/objects.ts';
import { clusterRef, podRef, setRef, type ClusterRef } from '../../state/objects/refs.ts';
import { formatKey } from './keys.ts';
import type { ClaimRow, ContainerRow, GroupRow, ProblemRow, Row } from './rows.ts';
import { retainedClaims, ordinalMembersOf, unused } from './setRows.ts';
import type { RowSources } from './rowSources.ts';

export interface OrdinalOfSet {
  readonly set: StatefulSet;
  readonly ordinal: number;
}

/** Returns the rows below a pod: its claims and its unhealthy containers. */
export function childRowsOfPod(
  parent: string,
  member: OrdinalOfSet | undefined,
  pod: Pod | undefined,
  sources: RowSources,
): readonly Row[] {
  const namespace = member?.set.meta.namespace ?? pod?.meta.namespace ?? '';
  const claims = claimRows(parent, namespace, member, claimsOf(member, pod), sources).map((row) =>
    row.type === 'claim' && pod?.claims.includes(row.name) ? withPod(row, pod, sources.view) : row,
  );
  const containers = pod ? containerRows(parent, pod, sources.view) : [];
  return [...claims, ...containers];
}

function withPod(row: ClaimRow, pod: Pod, target: ClusterRef): ClaimRow {
  const isEphemeral = pod.ephemeralClaims?.includes(row.name);
  return { ...row, mountedBy: podRef(pod, target), ...(isEphemeral && { isEphemeral }) };
}

/** Returns the claims that the pod mounts, and those defined by the set's claim templates. Some may not exist yet. */
function claimsOf(
  member: OrdinalOfSet | undefined,
  pod: Pod | undefined,
): ReadonlyMap<string, ClaimTemplate | undefined> {
  const claims = new Map<string, ClaimTemplate | undefined>();
  if (member) {
    const { set, ordinal } = member;
    for (const template of set.claimTemplates) {
      claims.set(claimName(template.name, set.meta.name, ordinal), template);
    }
  }
  for (const name of pod?.claims ?? []) if (!claims.has(name)) claims.set(name, undefined);
  return claims;
}

function claimRows(
  parent: string,
  namespace: string,
  member: OrdinalOfSet | undefined,
  claims: ReadonlyMap<string, ClaimTemplate | undefined>,
  sources: RowSources,
): readonly (ClaimRow | ProblemRow)[] {
  if (claims.size === 0) return [];
  const problem = problemRow(sources, parent, 'persistentvolumeclaims');
  if (problem.length > 0) return problem;
  const phase = sources.unlisted?.('persistentvolumeclaims', namespace) ? 'Loading' : 'Missing';
  return [...claims].map(([name, template]) => {
    const claim = sources.view.claim(namespace, name);
    if (!claim) return missingClaim(parent, { namespace, name, phase }, template, sources.view);
    const row = claimRow(parent, claim, sources.view);
    if (!member || !template) return row;
    const { set, ordinal } = member;
    return {
      ...row,
      member: { set: setRef(set, sources.view), ordinal },
      ...(set.manager && { manager: set.manager }),
    };
  });
}

function claimRow(parent: string, claim: Claim, target: ClusterRef): ClaimRow {
  const { name, namespace } = claim.meta;
  return {
    type: 'claim',
    key: formatKey({ type: 'claim', parent, id: name }),
    expandable: false,
    ...clusterRef(target),
    namespace,
    name,
    phase: claim.phase,
    size: claim.capacity || claim.storage,
    ...(waitsToGrow(claim) && { growsTo: claim.storage }),
    ...(claim.storageClass === undefined ? {} : { storageClass: claim.storageClass }),
    deleting: claim.meta.deleting !== undefined,
  };
}

function waitsToGrow({ phase, storage, capacity }: Claim): boolean {
  const requested = parseQuantity(storage) ?? 0n;
  const actual = parseQuantity(capacity) ?? requested;
  return phase === 'Bound' && actual < requested;
}

function missingClaim(
  parent: string,
  claim: Pick<ClaimRow, 'namespace' | 'name' | 'phase'>,
  template: ClaimTemplate | undefined,
  target: ClusterRef,
): ClaimRow {
  return {
    type: 'claim',
    key: formatKey({ type: 'claim', parent, id: claim.name }),
    expandable: false,
    ...clusterRef(target),
    ...claim,
    size: template?.storage ?? '',
    ...(template?.storageClass === undefined ? {} : { storageClass: template.storageClass }),
    deleting: false,
  };
}

export function retainedRows(parent: string, set: StatefulSet, sources: RowSources): readonly ClaimRow[] {
  return unused(ordinalMembersOf(set, sources).retained, sources).map((claim) =>
    retainedRow(parent, claim, sources),
  );
}

/** Returns the row *Retained volumes* for the claims of deleted sets. */
export function retainedGroup(namespace: string, sources: RowSources): readonly GroupRow[] {
  const count = retainedClaims(sources, [namespace]).length;
  if (count === 0) return [];
  const key = formatKey({ type: 'retained', context: sources.view.context, name: namespace });
  return [{ type: 'group', key, expandable: true, group: 'retainedVolumes', count }];
}

export function retainedInNamespace(
  parent: string,
  namespace: string,
  sources: RowSources,
): readonly ClaimRow[] {
  return [...retainedClaims(sources, [namespace])]
    .sort((a, b) => compareNames(a.meta.name, b.meta.name))
    .map((claim) => retainedRow(parent, claim, sources));
}

function retainedRow(parent: string, claim: Claim, { view }: RowSources): ClaimRow {
  return { ...claimRow(parent, claim, view), retained: claim.meta.uid };
}

function containerRows(parent: string, pod: Pod, target: ClusterRef): readonly ContainerRow[] {
  return pod.containers.filter(isUnhealthy).map((container) => ({
    type: 'container',
    key: formatKey({ type: 'container', parent, id: container.name }),
    expandable: false,
    pod: podRef(pod, target),
    name: container.name,
    status: containerStatus(container),
    ...containerFailure(container).map((cause) => ({ cause }))[0],
    restarts: container.restarts,
  }));
}

/** Returns a row that explains why a resource can't be listed, or no rows if there is no error. */
export function problemRow(sources: RowSources, parent: string, what: string): readonly ProblemRow[] {
  const error = sources.problem?.(what);
  if (!error) return [];
  const key = formatKey({ type: 'problem', parent, id: what });
  return [{ type: 'problem', key, expandable: false, what, error }];
}

/** Returns the top row that marks a view as not live, if any resource can't be watched. */
export function polledRow(sources: RowSources): readonly ProblemRow[] {
  const polled = sources.polled?.();
  if (!polled) return [];
  const key = formatKey({ type: 'problem', parent: '', id: 'polled' });
  const what = polled.what.join(', ');
  return [{ type: 'problem', key, expandable: false, what, error: polled.error, isPolled: true }];
}
