import * as l10n from '@vscode/l10n';
import { exclusionsOf, isOutage } from '../needs/placement.ts';
import { isNodeReady } from '../members/podState.ts';
import type { Findings, VolumeFacts } from '../objects/findings.ts';
import type { Node, PlacementSpec } from '../objects/objects.ts';
import { found } from './cause.ts';
import type { Reason } from './reason.ts';
import { reasonText } from './reasonText.ts';
import { rejectionsOf, withNodes } from './schedulerMessage.ts';
import type { CauseCode } from './table.ts';

/** The scheduler's reasons that we check ourselves, node by node. */
const CHECKED: readonly CauseCode[] = ['volume-unavailable', 'no-node-matches', 'nodes-cordoned', 'taints'];

/** The scheduler checks these before the volumes, so they also count nodes that can't reach them. */
const BEFORE_VOLUMES: readonly CauseCode[] = [
  'volume-limit',
  'insufficient-resources',
  'too-many-pods',
  'host-port',
];

const CORDON = { key: 'node.kubernetes.io/unschedulable', value: '', effect: 'NoSchedule' };

const fits = (node: Node, terms: VolumeFacts['terms']): boolean =>
  terms === undefined ||
  exclusionsOf({ nodeAffinityTerms: terms, tolerations: [{ operator: 'Exists' }] }, node).length === 0;

/**
 * Finds out why a pod can't be scheduled: where its volumes are, which of those nodes it selects, and what stops it on exactly those.
 * Returns undefined if the objects don't explain the scheduler's `message`.
 */
export function schedulingReason(
  message: string,
  findings: Findings,
  nodes: readonly Node[] = [],
): Reason | undefined {
  const { placement, volumes = [] } = findings;
  if (!placement || nodes.length === 0) return undefined;
  const reachable = nodes.filter((node) => volumes.every(({ terms }) => fits(node, terms)));
  if (reachable.length === 0) return unreachableVolume(volumes, nodes);
  const exclusions = new Map(reachable.map((node) => [node, exclusionsOn(placement, node)]));
  const selected = reachable.filter((node) => exclusions.get(node)?.every(({ code }) => code === 'taint'));
  const bound = volumes.find(({ terms }) => terms);
  const evidence = [bound && volumeText(bound), message].filter(Boolean).join(' ');
  if (selected.length === 0) {
    const selectable = nodes.filter((node) =>
      exclusionsOn(placement, node).every(({ code }) => code === 'taint'),
    );
    if (bound && selectable.length > 0) return excludedVolume(volumes, selectable, message);
    return found('label-missing', [unmetLabel([...exclusions.values()])], message);
  }
  const usable = selected.filter((node) => exclusions.get(node)?.length === 0);
  if (usable.length === 0) return blockedReason(selected, exclusions, evidence);
  return rejectedReason(message, findings, usable, evidence);
}

function exclusionsOn(placement: PlacementSpec, node: Node): readonly Reason[] {
  // The taint follows `unschedulable` with a delay.
  const hasTaint = node.taints.some(({ key }) => key === CORDON.key);
  return exclusionsOf(
    placement,
    node.unschedulable && !hasTaint ? { ...node, taints: [...node.taints, CORDON] } : node,
  );
}

const claimOf = ({ claim }: VolumeFacts) => ({ kind: 'PersistentVolumeClaim', name: claim }) as const;

/** Returns `['zone', 'a']` or `['node', 'worker-1']`. */
function placeOf({ terms = [] }: VolumeFacts): readonly [type: 'node' | 'zone', name: string] {
  const requirements = terms.flatMap(({ matchExpressions = [], matchFields = [] }) => [
    ...matchExpressions,
    ...matchFields,
  ]);
  const node = requirements.find(({ key }) => /(?:host|node)(?:name|id)?$|^metadata\.name$/i.test(key));
  const { values = [] } =
    node ?? requirements.find(({ key }) => key.endsWith('zone')) ?? requirements[0] ?? {};
  return [node ? 'node' : 'zone', values.join(', ')];
}

function volumeText(volume: VolumeFacts): string {
  const [type, name] = placeOf(volume);
  return type === 'node'
    ? l10n.t('Volume {0} of claim {1} is on node {2}.', volume.name, volume.claim, name)
    : l10n.t('Volume {0} of claim {1} is in zone {2}.', volume.name, volume.claim, name);
}

function excludedVolume(
  volumes: readonly VolumeFacts[],
  selectable: readonly Node[],
  message: string,
): Reason {
  const excluded = volumes.find(({ terms }) => !selectable.some((node) => fits(node, terms)));
  return excluded
    ? found(
        'volume-excluded',
        [placeOf(excluded).join(' ')],
        `${volumeText(excluded)} ${message}`,
        claimOf(excluded),
      )
    : volumesApart(volumes);
}

function volumesApart(volumes: readonly VolumeFacts[]): Reason {
  return found(
    'volumes-apart',
    [],
    volumes.flatMap((volume) => (volume.terms ? volumeText(volume) : [])).join(' '),
  );
}

function unreachableVolume(volumes: readonly VolumeFacts[], nodes: readonly Node[]): Reason {
  const lost = volumes.find(({ terms }) => !nodes.some((node) => fits(node, terms)));
  if (!lost) return volumesApart(volumes);
  const [type, name] = placeOf(lost);
  const evidence = `${volumeText(lost)} ${l10n.t('No node matches its node affinity.')}`;
  const places = name.split(', ');
  const there = nodes.find(({ meta }) =>
    places.includes(type === 'node' ? meta.name : (meta.labels['topology.kubernetes.io/zone'] ?? '')),
  );
  if (there)
    return found('volume-label-missing', [there.meta.name], evidence, {
      kind: 'Node',
      name: there.meta.name,
    });
  return found(type === 'node' ? 'volume-node-gone' : 'volume-zone-empty', [name], evidence, claimOf(lost));
}

/** Returns the requirement that the best node doesn't meet, such as `disk=nvme`. */
function unmetLabel(exclusions: readonly (readonly Reason[])[]): string {
  const unmet = exclusions.map((all) => all.filter(({ code }) => code !== 'taint'));
  const [reason] = unmet.reduce((best, one) => (one.length < best.length ? one : best));
  const text =
    reason?.code === 'nodeSelector'
      ? `${reason.key}=${reason.want}`
      : reason?.code === 'nodeAffinity'
        ? reason.expression
        : '';
  return text.replace(/^[^/ =]*\//, '') || 'nodeAffinity';
}

/** Names what keeps a pod from the nodes that it selects. A temporary state is more likely the cause than a taint that is there on purpose. */
function blockedReason(
  nodes: readonly Node[],
  exclusions: ReadonlyMap<Node, readonly Reason[]>,
  evidence: string,
): Reason {
  const taintsOf = (node: Node) => (exclusions.get(node) ?? []).filter((reason) => reason.code === 'taint');
  const isTemporary = ({ key }: { key: string }): boolean => key.startsWith('node.');
  const rank = (node: Node): number => {
    const lasting = taintsOf(node).filter((taint) => !isTemporary(taint));
    return lasting.length + (lasting.some(({ key }) => key.startsWith('node-role.kubernetes.io/')) ? 10 : 0);
  };
  const node = nodes.reduce((best, one) => (rank(one) < rank(best) ? one : best));
  const { name } = node.meta;
  const object = { kind: 'Node', name } as const;
  const taints = taintsOf(node);
  const lasting = taints.find((taint) => !isTemporary(taint));
  const all = `${l10n.t('Node {0}: {1}.', name, taints.map(reasonText).join(', '))} ${evidence}`;
  if (!lasting && (!isNodeReady(node) || isOutage(taints)))
    return found('node-not-ready', [name], all, object);
  if (!lasting && node.unschedulable) return found('node-cordoned', [name], all, object);
  const { key = '', value = '' } = lasting ?? taints[0] ?? {};
  return found('taint', [[key.slice(key.indexOf('/') + 1), value].filter(Boolean).join('=')], all, object);
}

/** On nodes that pass our checks, only the scheduler's other reasons can apply. */
function rejectedReason(
  message: string,
  { portUser, volumes = [] }: Findings,
  usable: readonly Node[],
  evidence: string,
): Reason | undefined {
  const rejections = rejectionsOf(message).filter(({ cause }) => !CHECKED.includes(cause));
  const [rejection] = rejections;
  if (!rejection) return undefined;
  if (
    rejections.length > 1 &&
    BEFORE_VOLUMES.includes(rejection.cause) &&
    volumes.some(({ terms }) => terms)
  ) {
    const reasons = rejections.map(({ text }) => text).reduce((a, b) => l10n.t('{0} or {1}', a, b));
    return found('unschedulable', [reasons.replace(/ Insufficient/g, '')], evidence);
  }
  if (rejection.cause === 'host-port' && portUser)
    return found('host-port-taken', [String(portUser.port), portUser.name], evidence);
  const count = Math.min(rejection.nodes, usable.length);
  const nodes =
    usable.length === 1
      ? (usable[0]?.meta.name ?? '')
      : count === usable.length
        ? l10n.t('all {0} usable nodes', count)
        : l10n.t('{0} of {1} usable nodes', count, usable.length);
  const { cause, values } = withNodes(rejection, nodes);
  return found(cause, values, evidence);
}
