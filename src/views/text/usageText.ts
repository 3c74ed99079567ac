import * as l10n from '@vscode/l10n';
import type { Amount, Usage } from '../../state/objects/usage.ts';

type Resource = 'cpu' | 'memory';

/** For example `CPU 120m (request 100m, limit 500m)` and `Memory 80Mi (request 64Mi)`. */
export function usageLines(usage: Usage | undefined): readonly string[] {
  if (!usage) return [];
  const { cpu, memory } = usage;
  return [
    l10n.t('CPU {0}', amountText('cpu', cpu)),
    l10n.t('Memory {0}', amountText('memory', memory)),
    ...partialLines(usage),
  ];
}

function partialLines({ partial }: Usage): readonly string[] {
  return partial
    ? [l10n.t('Metrics cover only {0} of {1} running pods', partial.measured, partial.running)]
    : [];
}

function amountText(resource: Resource, { used, request, limit }: Amount): string {
  const bounds = [
    request === undefined ? '' : l10n.t('request {0}', quantity(resource, request)),
    limit === undefined ? '' : l10n.t('limit {0}', quantity(resource, limit)),
  ].filter(Boolean);
  const text = quantity(resource, used);
  return bounds.length === 0 ? text : `${text} (${bounds.join(', ')})`;
}

/** For example `memory 98% of limit`, if a container has almost reached its limit. */
export function nearLimitText(usage: Usage | undefined): string {
  if (!usage?.near) return '';
  const { near } = usage;
  return near.resource === 'cpu'
    ? l10n.t('CPU {0}% of limit', percent(near))
    : l10n.t('memory {0}% of limit', percent(near));
}

/** For example `DaemonSets 15% memory`. Shows either CPU or memory, depending on which share is larger. */
export function shareText(usage: Usage | undefined): string {
  if (!usage) return '';
  const [cpu, memory] = [percent(usage.cpu), percent(usage.memory)];
  return cpu > memory ? l10n.t('DaemonSets {0}% CPU', cpu) : l10n.t('DaemonSets {0}% memory', memory);
}

/** For example `DaemonSets use 320m of 4 CPUs and request 500m`. */
export function shareLines(usage: Usage | undefined): readonly string[] {
  if (!usage) return [];
  const values = (resource: Resource): readonly [string, string, string] => {
    const { used, limit = 0, request = 0 } = usage[resource];
    return [quantity(resource, used), quantity(resource, limit), quantity(resource, request)];
  };
  return [
    l10n.t('CPU of all DaemonSets: {0} of {1} (request {2})', ...values('cpu')),
    l10n.t('Memory of all DaemonSets: {0} of {1} (request {2})', ...values('memory')),
    ...partialLines(usage),
  ];
}

function percent({ used, limit = 0 }: Amount): number {
  return limit === 0 ? 0 : Math.round((100 * used) / limit);
}

/** Formats millicores or MiB as a quantity, such as `250m` or `1.5Gi`. */
export function quantity(resource: Resource, amount: number): string {
  if (resource === 'cpu') return amount % 1000 === 0 ? String(amount / 1000) : `${amount}m`;
  return amount < 1024 ? `${amount}Mi` : `${Number((amount / 1024).toFixed(1))}Gi`;
}
