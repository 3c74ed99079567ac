import type { Node, NodeSelectorTerm, SelectorRequirement } from '../objects/objects.ts';

// Follows k8s.io/component-helpers/scheduling/corev1/nodeaffinity and labels.Requirement in k8s.io/apimachinery.

const NAME = /^[A-Za-z0-9](?:[-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$/;
const DNS_SUBDOMAIN = /^[a-z0-9](?:[-a-z0-9]*[a-z0-9])?(?:\.[a-z0-9](?:[-a-z0-9]*[a-z0-9])?)*$/;
const INTEGER = /^[+-]?\d+$/;

function isLabelKey(key: string): boolean {
  const slash = key.indexOf('/');
  if (slash < 0) return NAME.test(key);
  const prefix = key.slice(0, slash);
  return prefix.length <= 253 && DNS_SUBDOMAIN.test(prefix) && NAME.test(key.slice(slash + 1));
}

/** Accepts the same integers as ParseInt in Go. */
function parseInt64(text: string): bigint | undefined {
  if (!INTEGER.test(text)) return undefined;
  const value = BigInt(text.startsWith('+') ? text.slice(1) : text);
  return BigInt.asIntN(64, value) === value ? value : undefined;
}

function isInvalidExpression(requirement: SelectorRequirement): boolean {
  const values = requirement.values ?? [];
  if (!isLabelKey(requirement.key) || values.some((v) => v !== '' && !NAME.test(v))) return true;
  switch (requirement.operator) {
    case 'In':
    case 'NotIn':
      return values.length === 0;
    case 'Exists':
    case 'DoesNotExist':
      return values.length > 0;
    case 'Gt':
    case 'Lt':
      return values.length !== 1 || parseInt64(values[0] as string) === undefined;
    default:
      return true;
  }
}

function isInvalidField(requirement: SelectorRequirement): boolean {
  return (
    (requirement.operator !== 'In' && requirement.operator !== 'NotIn') || requirement.values?.length !== 1
  );
}

/** Returns true if a term is empty or has an invalid requirement. Such a term matches no node. */
export function isInvalidTerm(term: NodeSelectorTerm): boolean {
  const expressions = term.matchExpressions ?? [];
  const fields = term.matchFields ?? [];
  if (expressions.length === 0 && fields.length === 0) return true;
  return expressions.some(isInvalidExpression) || fields.some(isInvalidField);
}

/** Returns the first invalid requirement of a term. If all are valid, returns the first one that the node doesn't meet. */
export function unmetRequirement(term: NodeSelectorTerm, node: Node): SelectorRequirement | undefined {
  const expressions = term.matchExpressions ?? [];
  const fields = term.matchFields ?? [];
  return (
    expressions.find(isInvalidExpression) ??
    fields.find(isInvalidField) ??
    expressions.find((requirement) => !matchesLabels(requirement, node.meta.labels)) ??
    fields.find((requirement) => !matchesField(requirement, node))
  );
}

function matchesLabels(requirement: SelectorRequirement, labels: Readonly<Record<string, string>>): boolean {
  const have = Object.hasOwn(labels, requirement.key) ? labels[requirement.key] : undefined;
  const values = requirement.values ?? [];
  switch (requirement.operator) {
    case 'In':
      return have !== undefined && values.includes(have);
    case 'NotIn':
      return have === undefined || !values.includes(have);
    case 'Exists':
      return have !== undefined;
    case 'DoesNotExist':
      return have === undefined;
    default:
      return compares(requirement.operator, have, values[0]);
  }
}

function compares(operator: string, have: string | undefined, bound: string | undefined): boolean {
  const a = have === undefined ? undefined : parseInt64(have);
  const b = bound === undefined ? undefined : parseInt64(bound);
  if (a === undefined || b === undefined) return false;
  return operator === 'Gt' ? a > b : operator === 'Lt' && a < b;
}

function matchesField(requirement: SelectorRequirement, node: Node): boolean {
  // `metadata.name` is the only supported field. For any other field, the controller assumes the value ''.
  const have = requirement.key === 'metadata.name' ? node.meta.name : '';
  const same = have === requirement.values?.[0];
  return requirement.operator === 'In' ? same : !same;
}

/** For example `zone In [a, b]` or `gpu Exists`. */
export function describeRequirement(requirement: SelectorRequirement): string {
  const values = requirement.values ?? [];
  const head = `${requirement.key} ${requirement.operator}`;
  return values.length === 0 ? head : `${head} [${values.join(', ')}]`;
}
