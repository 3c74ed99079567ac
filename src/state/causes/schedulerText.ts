import * as l10n from '@vscode/l10n';

/** A part of the message, for example `4 Insufficient cpu`. */
interface Rejection {
  readonly nodes: number;
  readonly reason: string;
}

type Text = (nodes: number, all: number, detail: string) => string;

/**
 * The scheduler's checks, in the order in which they run. A node that fails a later check came closer to fitting the pod, so later reasons
 * are more useful. As an exception, volume checks are moved up, because the node that has the volume may have failed a different check.
 */
const CHECKS: readonly (readonly [pattern: RegExp, text: Text])[] = [
  // This reason is the least useful, because control-plane nodes usually have taints on purpose.
  [/taint \{node-role\.kubernetes\.io\/(control-plane|master)/, taintText],
  [/untolerated taint(?:\(s\))?(?: \{(?:[^/:]*\/)?([^:]+))?/, taintText],
  [
    /volume node affinity conflict/,
    (nodes, all) => l10n.t('Volume is not available on {0} of {1} nodes', nodes, all),
  ],
  [/were unschedulable/, (nodes, all) => l10n.t('{0} of {1} nodes are cordoned', nodes, all)],
  [
    /node affinity\/selector|node selector/,
    (nodes, all) => l10n.t('Node selector excludes {0} of {1} nodes', nodes, all),
  ],
  [/free ports/, (nodes, all) => l10n.t('Host port in use on {0} of {1} nodes', nodes, all)],
  [/Too many pods/, (nodes, all) => l10n.t('Too many pods on {0} of {1} nodes', nodes, all)],
  [
    /Insufficient (\S+)/,
    (nodes, all, resource) => l10n.t('Insufficient {0} on {1} of {2} nodes', resource, nodes, all),
  ],
  [/available persistent volumes/, () => l10n.t('No matching PersistentVolume')],
  [/topology spread/, (nodes, all) => l10n.t('Topology spread excludes {0} of {1} nodes', nodes, all)],
  [/anti-affinity/, (nodes, all) => l10n.t('Pod anti-affinity excludes {0} of {1} nodes', nodes, all)],
  [/pod affinity/, (nodes, all) => l10n.t('Pod affinity excludes {0} of {1} nodes', nodes, all)],
];

function taintText(nodes: number, all: number, taint: string): string {
  return taint
    ? l10n.t('Taint {0} not tolerated on {1} of {2} nodes', taint, nodes, all)
    : l10n.t('Taints not tolerated on {0} of {1} nodes', nodes, all);
}

/** Extracts the most useful reason from a scheduler message, for example `Insufficient cpu on 4 of 6 nodes`. */
export function schedulerText(message: string): string {
  const claim = /persistentvolumeclaim "([^"]+)" not found/.exec(message)?.[1];
  if (claim !== undefined) return l10n.t('Claim "{0}" not found', claim);
  const head = /^0\/(\d+) nodes are available: /.exec(message);
  if (!head) return message;
  const all = Number(head[1]);
  // The second sentence is about preemption.
  const [list = ''] = message.slice(head[0].length).split(/\. |\.$/, 1);
  const rejections = list.split(', ').flatMap(parseRejection);
  for (const [pattern, text] of [...CHECKS].reverse()) {
    const matching = rejections.filter(({ reason }) => pattern.test(reason));
    const [most] = matching.sort((a, b) => b.nodes - a.nodes);
    if (most) return text(most.nodes, all, pattern.exec(most.reason)?.[1] ?? '');
  }
  return list;
}

function parseRejection(part: string): readonly Rejection[] {
  const match = /^(\d+) (.*)$/.exec(part);
  return match ? [{ nodes: Number(match[1]), reason: match[2] as string }] : [];
}
