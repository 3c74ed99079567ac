import type { V1PersistentVolume } from '@kubernetes/client-node';
import { ZONE } from '../../domain/names.ts';
import type { Json } from '../../kube/api/types.ts';
import type { Node, NodeSelectorTerm } from '../objects/objects.ts';
import { trimTerm } from '../objects/trim.ts';
import { findExclusions } from './placement.ts';

// Which nodes can reach a PersistentVolume.

/** A node must match one of these terms to reach a volume. Undefined if all nodes can. */
export type VolumeTerms = readonly NodeSelectorTerm[] | undefined;

/** Old volumes have their zone as a label instead of a node affinity (the scheduler's plugin VolumeZone). */
const ZONE_LABELS = [ZONE, 'failure-domain.beta.kubernetes.io/zone'];

export function volumeTermsOf({ metadata, spec }: Json<V1PersistentVolume>): VolumeTerms {
  const terms = spec?.nodeAffinity?.required?.nodeSelectorTerms;
  if (terms) return terms.map(trimTerm);
  const zones = ZONE_LABELS.map((key) => metadata?.labels?.[key]).find(Boolean);
  if (!zones) return undefined;
  return ZONE_LABELS.map((key) => ({
    matchExpressions: [{ key, operator: 'In', values: zones.split('__') }],
  }));
}

export function canReach(node: Node, terms: VolumeTerms): boolean {
  if (terms === undefined) return true;
  return (
    findExclusions({ nodeAffinityTerms: terms, tolerations: [{ operator: 'Exists' }] }, node).length === 0
  );
}

/**
 * Returns where a volume is, for texts. Drivers choose their own labels, such as `topology.topolvm.io/node`,
 * so `type` is a guess from the label's key. Use {@link canReach} to decide where a pod can run.
 */
export function guessLocation(terms: VolumeTerms = []): {
  readonly type: 'node' | 'zone';
  readonly name: string;
} {
  const requirements = terms.flatMap(({ matchExpressions = [], matchFields = [] }) => [
    ...matchExpressions,
    ...matchFields,
  ]);
  const node = requirements.find(({ key }) => /(?:host|node)(?:name|id)?$|^metadata\.name$/i.test(key));
  const requirement = node ?? requirements.find(({ key }) => key.endsWith('zone')) ?? requirements[0];
  return { type: node ? 'node' : 'zone', name: requirement?.values?.join(', ') ?? '' };
}
