import * as l10n from '@vscode/l10n';
import { nodeShareText } from '../../base/listText.ts';
import { type CauseCode, causeTypes, type Match, matchMessage } from './table.ts';

/** A part of the scheduler's message, such as `4 Insufficient cpu`. */
export interface Rejection extends Match {
  readonly nodes: number;
  /** The scheduler's words, without the number. */
  readonly text: string;
}

/** Nodes that were never candidates: other nodes than that of a DaemonSet's pod, or of a local volume. */
const PREFILTERED = /satisfy plugin\(s\) \[(?:NodeAffinity|VolumeBinding)/;

/** The reasons that depend only on the nodes, which `usableNodes` checks, too. */
export const CHECKED: readonly CauseCode[] = [
  'volume-unavailable',
  'no-node-matches',
  'nodes-cordoned',
  'taints',
];

/** The scheduler checks these before the volumes, so they also count nodes that can't reach them. */
export const BEFORE_VOLUMES: readonly CauseCode[] = [
  'volume-limit',
  'insufficient-resources',
  'too-many-pods',
  'host-port',
];

const ORDER = Object.keys(causeTypes);

/**
 * Returns the reasons in a message such as `0/6 nodes are available: 4 Insufficient cpu, …`, the most useful
 * first. That is a reason that we don't know, or else that of the nodes that came closest to fitting the pod.
 */
export function parseRejections(message: string): readonly Rejection[] {
  // The second sentence is about preemption.
  const [list = ''] = message.replace(/^0\/\d+ nodes are available: /, '').split(/\. |\.$/, 1);
  const rank = ({ cause, text }: Rejection): number => {
    if (PREFILTERED.test(text)) return ORDER.length;
    return cause === 'unschedulable' ? -1 : ORDER.indexOf(cause);
  };
  return list
    .split(/, (?=\d+ )/)
    .map((part): Rejection => {
      const [, count = '0', reason = ''] = /^(?:(\d+) )?([^]*)/.exec(part) ?? [];
      const text = reason.replace('node(s) ', '');
      const match = matchMessage('scheduler', text) ?? { cause: 'unschedulable', values: { message: text } };
      return { nodes: Number(count), text, ...match };
    })
    .sort((a, b) => rank(a) - rank(b) || b.nodes - a.nodes);
}

/**
 * Returns the cause according to the message alone. The scheduler reports only the first check that each
 * node fails, so one of several reasons is the cause only if its nodes are otherwise right for the pod.
 * @param mayBePinned true unless the pod's volumes are known to be available on all nodes
 */
export function schedulerMatch(message: string, mayBePinned = false): Match {
  const rejections = parseRejections(message);
  const [first = { cause: 'unschedulable', values: { message }, nodes: 0 } as const] = rejections;
  const isBeforeVolumes = mayBePinned && BEFORE_VOLUMES.includes(first.cause);
  if (isBeforeVolumes || CHECKED.includes(first.cause)) {
    const candidates = rejections.filter(
      ({ cause, text }) => !PREFILTERED.test(text) && !(isBeforeVolumes && cause === 'volume-unavailable'),
    );
    const names = [...new Set(candidates.map(shortName))];
    if (names.length > 1) return { cause: 'several-obstacles', values: { names: names.join(', ') } };
  }
  const nodes = nodeShareText(first.nodes, /^0\/(\d+)/.exec(message)?.[1] ?? '?');
  return { cause: first.cause, values: { ...first.values, nodes } };
}

function shortName({ cause, values, text }: Rejection): string {
  const names: Partial<Record<CauseCode, string>> = {
    'volume-limit': l10n.t('volume limit'),
    'insufficient-resources': values['resource'],
    'too-many-pods': l10n.t('pod limit'),
    'host-port': l10n.t('host port'),
    'volume-unavailable': l10n.t('volume location'),
    'no-node-matches': l10n.t('node selector'),
    'nodes-cordoned': l10n.t('cordon'),
    taints: l10n.t('taints'),
  };
  return names[cause] ?? text;
}

/** Returns whether a host port is the scheduler's only reason, apart from the {@link CHECKED} ones. */
export function lacksOnlyHostPort(message: string): boolean {
  const rejections = parseRejections(message).filter(({ cause }) => !CHECKED.includes(cause));
  return rejections.length === 1 && rejections[0]?.cause === 'host-port';
}
