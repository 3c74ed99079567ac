import * as l10n from '@vscode/l10n';
import type { MemberStatus } from '../members/memberStatus.ts';
import type { Pod } from '../objects/objects.ts';
import { matchOf } from './cause.ts';
import { isProblem } from './podReasons.ts';
import type { Reason } from './reason.ts';
import { causeTypes, type CauseCode, type Match } from './table.ts';

export interface SetFailure {
  readonly failure: SharedFailure;
  /** The nodes that have failed in this way. Empty if the cause isn't about a node. */
  readonly nodes: ReadonlySet<string>;
}

/** The causes that are about a node, with the text for several nodes. */
const OF_NODES: Partial<Record<CauseCode, (count: number) => string>> = {
  'node-not-ready': (count) => l10n.t('{0} nodes are not ready', count),
  'node-cordoned': (count) => l10n.t('{0} nodes are cordoned', count),
  'volume-node-gone': (count) => l10n.t('{0} nodes with volumes are gone', count),
  'network-not-ready': (count) => l10n.t('No pod network on {0} nodes', count),
  'no-ip-address': (count) => l10n.t('No IP addresses on {0} nodes', count),
  'node-disk-full': (count) => l10n.t('Disk full on {0} nodes', count),
};

/** What the values of other shared causes name: an object of the cluster or of the namespace, or an image of a failing registry. */
const SCOPES: Partial<Record<CauseCode, 'cluster' | 'namespace' | 'registry'>> = {
  'webhook-failed': 'cluster',
  'storage-class-missing': 'cluster',
  'no-default-storage-class': 'cluster',
  'provisioner-silent': 'cluster',
  'volume-zone-empty': 'cluster',
  'scheduler-silent': 'cluster',
  'csi-driver-missing': 'cluster',
  'runtime-missing': 'cluster',
  'sandbox-image': 'cluster',
  'image-not-found': 'cluster',
  'object-missing': 'namespace',
  'key-missing': 'namespace',
  'claim-missing': 'namespace',
  'pull-secret-missing': 'namespace',
  'image-denied': 'namespace',
  'registry-unreachable': 'registry',
  'registry-rate-limit': 'registry',
  'registry-certificate': 'registry',
};

/** Matching a message is slow, and thousands of pods of a set can have one. */
const matches = new WeakMap<Pod, Match & { readonly message: string | undefined }>();

/** Returns the failures that affect the members of a set, by their identity. */
export function failuresOf(
  members: readonly MemberStatus[],
  namespace: string,
): ReadonlyMap<string, SetFailure> {
  const all = new Map<string, { failure: SharedFailure; nodes: Set<string> }>();
  for (const member of members) {
    const [reason] = member.reasons;
    if (!reason || !isProblem(member)) continue;
    const { failure, node } = locate(reason, namespace, member.pod);
    if (!failure) continue;
    const id = [failure.cause, failure.namespace, ...failure.values].join(' ');
    const entry = all.get(id) ?? { failure, nodes: new Set() };
    if (node !== undefined) entry.nodes.add(node);
    all.set(id, entry);
  }
  return all;
}

function locate(
  reason: Reason,
  namespace: string,
  pod: Pod | undefined,
): { readonly failure?: SharedFailure; readonly node?: string } {
  const { cause, values } = cachedMatch(reason, pod);
  if (OF_NODES[cause]) {
    // A pod that isn't scheduled has the node in its values.
    const node = reason.type === 'found' ? values[0] : pod?.targetNode;
    return node ? { failure: { cause, values: [] }, node } : {};
  }
  const [first = ''] = values;
  const scope = /^(?:Priority|Runtime)Class$/.test(first) ? SCOPES[cause] && 'cluster' : SCOPES[cause];
  // The message didn't name the object.
  if (!scope || values.includes('')) return {};
  if (scope === 'registry') return { failure: { cause, values: [registryOf(first)] } };
  const names = cause === 'image-not-found' || cause === 'image-denied' ? [familiarName(first)] : values;
  return { failure: { cause, values: names, ...(scope === 'namespace' && { namespace }) } };
}

function cachedMatch(reason: Reason, pod: Pod | undefined): Match {
  if (reason.type === 'network') return { cause: 'network-not-ready', values: [] };
  if (!pod || !('message' in reason)) return matchOf(reason);
  const known = matches.get(pod);
  if (known && known.message === reason.message) return known;
  const match = { ...matchOf(reason), message: reason.message };
  matches.set(pod, match);
  return match;
}

/** Follows `splitDockerDomain` in github.com/distribution/reference. The messages of CRI-O and Docker have a URL instead of the image. */
function registryOf(image: string): string {
  const [host = '', path] = image.replace(/^https?:\/\//, '').split('/');
  const isHost = path !== undefined && (/[.:]|^localhost$/.test(host) || image.includes('://'));
  return isHost && !host.endsWith('.docker.io') ? host : 'docker.io';
}

/** A pod's message alternates between the runtime's full name of the image, and the kubelet's, which is that in the template. */
function familiarName(image: string): string {
  return image.replace(/^docker\.io\//, '').replace(/^library\/|:latest$/g, '');
}

/** Names a failure, such as `Node worker-7 is not ready` or `50 nodes are not ready`. */
export function failureText(
  { cause, values }: SharedFailure,
  nodes: readonly string[],
  count: number,
): string {
  const many = OF_NODES[cause];
  if (many && count > 1) return many(count);
  const [subject] = many ? nodes : SCOPES[cause] === 'registry' ? values : [];
  const summary = causeTypes[cause].summary(...(many ? nodes : values));
  return subject === undefined || summary.includes(subject) ? summary : `${subject}: ${summary}`;
}

/** A cause outside of a workload, which other workloads can share. Two failures are the same if these fields are. */
export interface SharedFailure extends Match {
  /** Set if the object that the cause is about belongs to a namespace. */
  readonly namespace?: string;
}
