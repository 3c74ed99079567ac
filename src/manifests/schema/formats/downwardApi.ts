import * as l10n from '@vscode/l10n';
import { nano, parseQuantity } from '../../../domain/quantity.ts';
import { labelKeyFault } from './labels.ts';

/** The pod fields that an environment variable can refer to. */
export const variableFields: readonly string[] = [
  'metadata.name',
  'metadata.namespace',
  'metadata.uid',
  'spec.nodeName',
  'spec.serviceAccountName',
  'status.hostIP',
  'status.hostIPs',
  'status.podIP',
  'status.podIPs',
];

/** The pod fields that a file in a downward API volume can refer to. */
export const fileFields: readonly string[] = [
  'metadata.name',
  'metadata.namespace',
  'metadata.labels',
  'metadata.annotations',
  'metadata.uid',
];

/** The container resources that a variable or file can refer to. Huge pages aren't listed here. */
export const resourceFields: readonly string[] = ['cpu', 'memory', 'ephemeral-storage'].flatMap((name) => [
  `limits.${name}`,
  `requests.${name}`,
]);

export function variableFieldFault(path: string): string | undefined {
  // `spec.host` is an old name of `spec.nodeName`.
  return path === 'spec.host' ? undefined : fieldFault(path, variableFields);
}

export const fileFieldFault = (path: string): string | undefined => fieldFault(path, fileFields);

/** A field can also be a single label or annotation: `metadata.labels['key']`. */
function fieldFault(path: string, fields: readonly string[]): string | undefined {
  const [, map, key = ''] = /^metadata\.(labels|annotations)\['([^]*)'\]$/.exec(path) ?? [];
  const isKey = map !== undefined && labelKeyFault(map === 'labels' ? key : key.toLowerCase()) === undefined;
  return isKey || fields.includes(path) ? undefined : l10n.t("this field isn't available here");
}

export function resourceFieldFault(resource: string): string | undefined {
  return resourceFields.includes(resource) || isHugePages(resource)
    ? undefined
    : l10n.t('use a resource such as limits.cpu or requests.memory');
}

const isHugePages = (resource: string): boolean => /^(?:limits|requests)\.hugepages-/.test(resource);

/** Checks a CPU divisor, as `validateContainerResourceDivisor` does. */
export function cpuDivisorFault(text: string): string | undefined {
  const amount = parseQuantity(text) ?? 0n;
  return amount === 0n || amount === nano || amount === nano / 1000n ? undefined : l10n.t('use 1 or 1m');
}

/** Checks a memory or storage divisor, as `validateContainerResourceDivisor` does. */
export function sizeDivisorFault(text: string): string | undefined {
  const amount = parseQuantity(text) ?? 0n;
  const base = text.endsWith('i') ? 1024n : 1000n;
  const powers = /[eE][-+]?[0-9]/.test(text) ? [0n] : [0n, 1n, 2n, 3n, 4n, 5n, 6n];
  return amount === 0n || powers.some((power) => amount === nano * base ** power)
    ? undefined
    : l10n.t('use a single unit, such as 1, 1M or 1Mi');
}
