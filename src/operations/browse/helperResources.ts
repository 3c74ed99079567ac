import type { V1LimitRangeItem, V1ResourceQuota, V1ResourceRequirements } from '@kubernetes/client-node';
import { formatQuantity, type Nanos, parseQuantity } from '../../domain/quantity.ts';
import type { Json } from '../../kube/api/types.ts';

/**
 * `both` is the request and the limit under a `maxLimitRequestRatio`. Equal values meet every ratio. With
 * less than one CPU, compression slows a backup down.
 */
const WANTED = {
  cpu: { request: '10m', limit: '1', both: '100m' },
  memory: { request: '32Mi', limit: '128Mi', both: '64Mi' },
  'ephemeral-storage': { request: '16Mi', limit: '64Mi', both: '64Mi' },
};

const amount = (text = '0'): Nanos => parseQuantity(text) ?? 0n;
const lower = (a: Nanos, b: Nanos): Nanos => (a < b ? a : b);
const higher = (a: Nanos, b: Nanos): Nanos => (a > b ? a : b);

/**
 * Returns resources for the temporary pod that fit the LimitRanges, and what is left of the quotas. It has
 * one container, so the rules for pods and for containers mean the same.
 */
export function helperResources(
  rules: readonly V1LimitRangeItem[],
  quotas: readonly Json<V1ResourceQuota>[],
): Json<V1ResourceRequirements> {
  const requests: Record<string, string> = {};
  const limits: Record<string, string> = {};
  for (const [name, wanted] of Object.entries(WANTED)) {
    const bounds = (field: 'min' | 'max' | 'maxLimitRequestRatio'): Nanos[] =>
      rules.flatMap((rule) => rule[field]?.[name] ?? []).map(amount);
    const hasRatio = bounds('maxLimitRequestRatio').length > 0;
    const isBounded = hasRatio || bounds('min').length > 0 || bounds('max').length > 0;
    if (name === 'ephemeral-storage' && !isBounded) continue;
    const least = bounds('min').reduce(higher, amount(wanted.request));
    const keys = hasRatio ? [name, `requests.${name}`, `limits.${name}`] : [`limits.${name}`];
    // A quota with less room either has another scope, or rejects the pod anyway.
    const room = keys.flatMap((key) => remaining(quotas, key)).filter((left) => left >= least);
    const most = higher(least, amount(hasRatio ? wanted.both : wanted.limit));
    const limit = [...bounds('max'), ...room].reduce(lower, most);
    limits[name] = formatQuantity(limit);
    requests[name] = formatQuantity(hasRatio ? limit : lower(least, limit));
  }
  return { requests, limits };
}

function remaining(quotas: readonly Json<V1ResourceQuota>[], key: string): Nanos[] {
  return quotas
    .filter(({ spec }) => spec?.hard?.[key] !== undefined)
    .map(({ spec, status }) => amount(spec?.hard?.[key]) - amount(status?.used?.[key]));
}
