import type { MemberStatus } from '../members/memberStatus.ts';
import type { Pod } from '../objects/objects.ts';
import { causeText, found, matchReason } from './cause.ts';
import { isProblem } from './podReasons.ts';
import type { Reason } from './reason.ts';
import { causeTypes, type Match } from './table.ts';

export interface SetFailure {
  readonly failure: SharedFailure;
  /** The nodes that have failed in this way. Empty if the cause isn't about a node. */
  readonly nodes: ReadonlySet<string>;
}

/** Matching a message is slow, and thousands of pods of a set can have one. */
const matches = new WeakMap<Pod, Match & { readonly message: string | undefined }>();

/** Returns the failures that affect the members of a set, by their identity. */
export function findSharedFailures(
  members: readonly MemberStatus[],
  namespace: string,
): ReadonlyMap<string, SetFailure> {
  const all = new Map<string, { failure: SharedFailure; nodes: Set<string> }>();
  for (const member of members) {
    const [reason] = member.reasons;
    if (!reason || !isProblem(member)) continue;
    const { failure, node } = locate(reason, namespace, member.pod);
    if (!failure) continue;
    const id = [failure.cause, failure.namespace, ...Object.values(failure.values)].join(' ');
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
  const { ofNodes, scope } = causeTypes[cause];
  if (ofNodes) {
    // A pod that isn't scheduled has the node in its values.
    const node = reason.type === 'found' ? values['node'] : pod?.targetNode;
    return node ? { failure: { cause, values: {} }, node } : {};
  }
  // The message didn't name the object.
  if (!scope || Object.values(values).includes('')) return {};
  const { image, kind = '' } = values;
  const shared = image && { image: scope === 'registry' ? parseRegistry(image) : familiarName(image) };
  const isNamespaced = scope === 'namespace' && !kind.endsWith('Class');
  return {
    failure: { cause, values: shared || { ...values, nodes: undefined }, ...(isNamespaced && { namespace }) },
  };
}

export function cachedMatch(reason: Reason, pod: Pod | undefined): Match {
  if (reason.type === 'network') return { cause: 'network-not-ready', values: {} };
  if (!pod || !('message' in reason)) return matchReason(reason);
  const known = matches.get(pod);
  if (known && known.message === reason.message) return known;
  const match = { ...matchReason(reason), message: reason.message };
  matches.set(pod, match);
  return match;
}

/** Follows `splitDockerDomain` in distribution/reference. CRI-O and Docker report a URL as the image. */
function parseRegistry(image: string): string {
  const [host = '', path] = image.replace(/^https?:\/\//, '').split('/');
  const isHost = path !== undefined && (/[.:]|^localhost$/.test(host) || image.includes('://'));
  return isHost && !host.endsWith('.docker.io') ? host : 'docker.io';
}

/** A pod's message alternates between the image's full name and its name in the template. */
function familiarName(image: string): string {
  return image.replace(/^docker\.io\//, '').replace(/^library\/|:latest$/g, '');
}

/** Names a failure, such as `Node worker-7 is not ready` or `50 nodes are not ready`. */
export function failureText(
  { cause, values }: SharedFailure,
  nodes: readonly string[],
  count: number,
): string {
  const { ofNodes, scope } = causeTypes[cause];
  if (ofNodes && count > 1) return ofNodes(count);
  const [node] = nodes;
  const subject = scope === 'registry' ? values['image'] : node;
  const summary = causeText(found(cause, { ...values, node }));
  return subject === undefined || summary.includes(subject) ? summary : `${subject}: ${summary}`;
}

/** An outside cause that workloads can share. Two failures are the same if these fields are. */
export interface SharedFailure extends Match {
  /** Set if the object that the cause is about belongs to a namespace. */
  readonly namespace?: string;
}
