import type {
  V1Container,
  V1PersistentVolumeClaim,
  V1PodSpec,
  V1ResourceRequirements,
} from '@kubernetes/client-node';
import { nano, parseQuantity, type Nanos } from '../../domain/quantity.ts';
import type { Json } from '../../kube/api/types.ts';
import { groupOf, isClaim, isPod, type Item } from './item.ts';

// What an object counts for in a ResourceQuota. Follows pkg/quota/v1/evaluator/core.

/** Amounts by the names that quotas use, such as `requests.cpu` or `count/pods`. */
export type Usage = ReadonlyMap<string, Nanos>;

type Quantities = Readonly<Record<string, string | undefined>>;
type Resources = Json<V1ResourceRequirements>;

export function parseUsage(quantities: Quantities = {}): Usage {
  return new Map(Object.entries(quantities).map(([name, text = '0']) => [name, parseQuantity(text) ?? 0n]));
}

export function usageOf(item: Item): Usage {
  const group = groupOf(item);
  const usage = new Map([
    [group === '' ? `count/${item.resource}` : `count/${item.resource}.${group}`, nano],
  ]);
  if (isPod(item) && item.hasEnded) return usage;
  if (group === '') usage.set(item.resource, nano);
  if (isPod(item)) return new Map([...usage, ...podUsage(item.spec)]);
  return isClaim(item) ? new Map([...usage, ...claimUsage(item.raw)]) : usage;
}

function podUsage(spec: Json<V1PodSpec>): Usage {
  // A missing request defaults to the limit.
  const requests = podTotal(spec, (resources) => ({ ...resources.limits, ...resources.requests }));
  const limits = podTotal(spec, (resources) => resources.limits);
  const overhead = parseUsage(spec.overhead);
  const usage = new Map<string, Nanos>();
  for (const [name, amount] of sum(requests, overhead))
    usage.set(name, amount).set(`requests.${name}`, amount);
  for (const [name, amount] of limits) usage.set(`limits.${name}`, amount + (overhead.get(name) ?? 0n));
  return usage;
}

/** Init containers run one at a time, next to the sidecars that precede them (`PodRequests` in k8s.io/component-helpers/resource). */
function podTotal(spec: Json<V1PodSpec>, select: (resources: Resources) => Quantities | undefined): Usage {
  const amountsOf = ({ resources = {} }: Pick<Json<V1Container>, 'resources'>): Usage =>
    parseUsage(select(resources));
  let sidecars: Usage = new Map();
  let duringInit: Usage = new Map();
  for (const container of spec.initContainers ?? []) {
    const running = sum(sidecars, amountsOf(container));
    duringInit = max(duringInit, running);
    if (container.restartPolicy === 'Always') sidecars = running;
  }
  const afterInit = (spec.containers ?? []).map(amountsOf).reduce(sum, sidecars);
  // The resources of the pod itself replace those of its containers.
  return new Map([...max(duringInit, afterInit), ...amountsOf(spec)]);
}

function claimUsage({ spec, status }: Json<V1PersistentVolumeClaim>): Usage {
  const sizes = max(parseUsage(spec?.resources?.requests), parseUsage(status?.allocatedResources));
  const storage = sizes.get('storage') ?? 0n;
  const usage = new Map([['requests.storage', storage]]);
  if (spec?.storageClassName) {
    const prefix = `${spec.storageClassName}.storageclass.storage.k8s.io`;
    usage.set(`${prefix}/requests.storage`, storage).set(`${prefix}/persistentvolumeclaims`, nano);
  }
  return usage;
}

function sum(a: Usage, b: Usage): Usage {
  return combine(a, b, (x, y) => x + y);
}

function max(a: Usage, b: Usage): Usage {
  return combine(a, b, (x, y) => (x > y ? x : y));
}

function combine(a: Usage, b: Usage, operator: (x: Nanos, y: Nanos) => Nanos): Usage {
  const result = new Map(a);
  for (const [name, amount] of b) result.set(name, operator(a.get(name) ?? 0n, amount));
  return result;
}
