import * as l10n from '@vscode/l10n';
import { nano, type Nanos, parseQuantity } from '../../../domain/quantity.ts';
import { labelKeyFault } from '../../schema/formats/labels.ts';
import { given } from '../../schema/given.ts';
import { isInPod, type Typed } from '../../schema/typed.ts';
import type { Versioned } from '../../schema/versions.ts';
import { putIn } from '../../yaml/edits.ts';
import { mapAt, type MapEntry, type MapNode, pathOf, type ScalarNode } from '../../yaml/nodes.ts';
import { changeTo, nearest, replaceWith, without } from '../fixes.ts';
import { isExtended, isHugePages, isNative, isShared, readAmounts } from '../objects/amounts.ts';
import { isSidecar, type PodParts, podsOf } from '../pods.ts';
import { apiRule, type Fix, type LintProblem, problemAt, problemWithout } from '../rule.ts';

export const podResources = apiRule('pod-resources', 'any', function* (context) {
  const { text } = context;
  for (const pod of podsOf(context)) {
    const own = mapAt(pod.node, 'resources');
    if (!own) continue;
    const claims = given(own, 'claims');
    if (claims) {
      yield problemAt(claims, l10n.t("Pod-level resources can't contain claims."), {
        fixes: () => [without(text, own, 'claims')],
      });
    }
    const limits = readAmounts(own, 'limits');
    yield* overLimits(pod, limits);
    for (const field of ['requests', 'limits'] as const) {
      for (const { name, node, amount } of readAmounts(own, field).values()) {
        // Except for huge pages, the total of the container limits can exceed the pod limit.
        if (field === 'limits' && !isHugePages(name)) continue;
        if (computePeak(pod, field, name) > amount) yield tooLittle(node, name);
      }
    }
    // A pod's request defaults to the sum of its containers' requests.
    const requests = readAmounts(own, 'requests');
    for (const { name, node, amount } of isInPod(pod.spec) ? limits.values() : []) {
      if (requests.has(name) || isHugePages(name)) continue;
      if (computePeak(pod, 'requests', name) > amount) yield tooLittle(node, name);
    }
  }
});

function* overLimits(pod: PodParts, limits: ReturnType<typeof readAmounts>): Generator<LintProblem> {
  for (const container of [...pod.containers, ...pod.initContainers]) {
    const resources = mapAt(container.node, 'resources');
    const versions = pod.initContainers.includes(container) && { since: 38 };
    for (const { name, node, amount } of readAmounts(resources, 'limits').values()) {
      const most = limits.get(name);
      if (!most || amount <= most.amount) continue;
      const message = l10n.t('{1} limit {0} exceeds the pod limit {2}.', node.text, name, most.node.text);
      const fixes = () => [changeTo(node, most.node.value, l10n.t('Lower to the pod limit'))];
      yield problemAt(node, message, { fixes, ...versions });
    }
  }
}

function tooLittle(node: ScalarNode, name: string): LintProblem {
  return problemAt(node, l10n.t('Must be at least the combined {0} of all containers.', name));
}

/**
 * Returns the pod's peak request or limit for a resource, adding up the containers that run at the same time
 * (component-helpers `AggregateContainerRequests`).
 */
function computePeak(pod: PodParts, field: 'requests' | 'limits', name: string): Nanos {
  const amount = (container: Typed): Nanos => {
    const resources = mapAt(container.node, 'resources');
    const own = readAmounts(resources, field).get(name);
    // Missing requests default to the limits, but only in pods, not in templates.
    const limit = isInPod(pod.spec) ? readAmounts(resources, 'limits').get(name) : undefined;
    return (own ?? limit)?.amount ?? 0n;
  };
  let sidecars = 0n;
  let most = 0n;
  for (const container of pod.initContainers) {
    const own = amount(container);
    if (isSidecar(container)) sidecars += own;
    const at = isSidecar(container) ? sidecars : sidecars + own;
    if (at > most) most = at;
  }
  const running = pod.containers.reduce((sum, container) => sum + amount(container), sidecars);
  return running > most ? running : most;
}

export const requestOverLimit = apiRule('request-over-limit', 'any', function* (context) {
  for (const { node } of context.typed('ResourceRequirements')) {
    const limits = readAmounts(node, 'limits');
    for (const request of readAmounts(node, 'requests').values()) {
      const limit = limits.get(request.name);
      if (!limit || !isShared(request.name) || request.amount <= limit.amount) continue;
      const message = l10n.t(
        '{1} request {0} exceeds the limit {2}.',
        request.node.text,
        request.name,
        limit.node.text,
      );
      yield problemAt(request.node, message, {
        fixes: () => [
          changeTo(request.node, limit.node.value, l10n.t('Lower the request to the limit')),
          changeTo(limit.node, request.node.value, l10n.t('Raise the limit to the request')),
        ],
      });
    }
  }
});

export const resourceFraction = apiRule('resource-fraction', 'any', function* (context) {
  for (const { node } of context.typed('ResourceRequirements')) {
    const names = new Set<string>();
    for (const field of ['limits', 'requests'] as const) {
      for (const { name, node: value, amount } of readAmounts(node, field).values()) {
        names.add(name);
        const fault = checkAmount(name, amount);
        const versions = overflowVersions(name, amount);
        if (fault !== undefined) yield problemAt(value, fault);
        else if (versions) yield problemAt(value, l10n.t('{0} is too large.', name), versions);
      }
    }
    const huge = [...names].find(isHugePages);
    if (huge !== undefined && !names.has('cpu') && !names.has('memory') && !context.partial) {
      yield problemAt(node, l10n.t('{0} also requires cpu or memory.', huge));
    }
  }
});

/** Returns the versions that reject an amount because it doesn't fit into a 64-bit integer, if any. */
function overflowVersions(name: string, amount: Nanos): Versioned | undefined {
  if (isHugePages(name)) return amount / nano >= 2n ** 63n ? { since: 38 } : undefined;
  // The API server converted the amount to thousandths. Amounts above about 9.2P overflow, and most of them
  // are rejected.
  const isRejected = isExtended(name) && BigInt.asIntN(64, (amount * 1000n) / nano) % 1000n !== 0n;
  return isRejected ? { until: 37 } : undefined;
}

function checkAmount(name: string, amount: Nanos): string | undefined {
  if (isExtended(name) && amount % nano !== 0n) return l10n.t('{0} must be a whole number.', name);
  if (!isHugePages(name)) return undefined;
  const size = parseQuantity(name.slice('hugepages-'.length));
  if (size === undefined || size <= 0n || amount % size !== 0n)
    return l10n.t('{0} must be a multiple of the page size.', name);
  return undefined;
}

const ofContainers = ['cpu', 'memory', 'ephemeral-storage'] as const;
const ofPods = ['cpu', 'memory'] as const;

const corrections: Readonly<Record<string, string>> = {
  cpus: 'cpu',
  mem: 'memory',
  ram: 'memory',
  storage: 'ephemeral-storage',
  disk: 'ephemeral-storage',
};

export const resourceNameUnknown = apiRule('resource-name-unknown', 'any', function* (context) {
  for (const { node, owner } of context.typed('ResourceRequirements')) {
    const ofPod = owner?.type === 'PodSpec';
    for (const field of ['limits', 'requests']) yield* unknownIn(node, field, ofPod);
  }
  for (const { node } of context.typed('PodSpec')) yield* unknownIn(node, 'overhead', false);
});

function* unknownIn(owner: MapNode, field: string, ofPod: boolean): Generator<LintProblem> {
  const known: readonly string[] = ofPod ? ofPods : ofContainers;
  const map = mapAt(owner, field);
  for (const entry of map?.byKey.values() ?? []) {
    if (known.includes(entry.key) || accepted(entry.key, ofPod)) continue;
    yield {
      range: entry.keyRange,
      path: `${pathOf(owner)}.${field}[${entry.key}]`,
      message: l10n.t('Unknown resource "{0}".', entry.key),
      fixes: () => fixes(entry, [...(map?.byKey.keys() ?? [])], known),
    };
  }
}

function accepted(name: string, ofPod: boolean): boolean {
  if (labelKeyFault(name) !== undefined) return false;
  if (ofPod || !name.includes('/')) return isHugePages(name);
  return isNative(name) || isExtended(name);
}

function fixes(entry: MapEntry, taken: readonly string[], known: readonly string[]): readonly Fix[] {
  const word = entry.key.toLowerCase();
  const meant = corrections[word] ?? nearest(word, known);
  if (meant === undefined || taken.includes(meant) || !known.includes(meant)) return [];
  return [replaceWith(entry.keyRange, meant)];
}

export const resourceNotShared = apiRule('resource-not-shared', 'any', function* (context) {
  for (const { node } of context.typed('ResourceRequirements')) {
    const limits = readAmounts(node, 'limits');
    for (const { name, node: request, amount } of readAmounts(node, 'requests').values()) {
      if (isShared(name)) continue;
      const limit = limits.get(name);
      if (limit && limit.amount !== amount) {
        yield problemAt(request, l10n.t('{0} request must equal the limit {1}.', name, limit.node.text), {
          fixes: () => [changeTo(request, limit.node.value, l10n.t('Set the request equal to the limit'))],
        });
      } else if (!limit && !context.partial && !node.byKey.get('limits')?.alias) {
        yield problemWithout(node, 'limits', l10n.t('{0} requires a limit.', name), {
          fixes: () => [
            {
              title: l10n.t('Add limit {0}', request.text),
              edits: putIn(context.text, node, ['limits', name], request.value),
            },
          ],
        });
      }
    }
  }
});
