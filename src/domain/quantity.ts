// Follows `pkg/api/resource/quantity.go` in k8s.io/apimachinery.

/** An amount in billionths, the smallest unit that Kubernetes supports. */
export type Nanos = bigint;

export const nano = 1_000_000_000n;

/** The valid units. `K`, `ki` and `MB` are invalid. */
export const powers: ReadonlyMap<string, readonly [base: bigint, power: number]> = new Map([
  ['n', [10n, -9]],
  ['u', [10n, -6]],
  ['m', [10n, -3]],
  ['', [10n, 0]],
  ['k', [10n, 3]],
  ['M', [10n, 6]],
  ['G', [10n, 9]],
  ['T', [10n, 12]],
  ['P', [10n, 15]],
  ['E', [10n, 18]],
  ['Ki', [2n, 10]],
  ['Mi', [2n, 20]],
  ['Gi', [2n, 30]],
  ['Ti', [2n, 40]],
  ['Pi', [2n, 50]],
  ['Ei', [2n, 60]],
]);

/** Limits the number of digits, so that very long numbers don't slow down calculations. */
const mostDigits = 60;

const form = /^([-+]?)([0-9]*)(\.[0-9]*)?([eEinumkKMGTP]+[-+]?[0-9]*|[-+][0-9]*|)$/;

/** Parses a quantity. A unit without a number, such as `Gi`, means zero. */
export function parseQuantity(text: string): Nanos | undefined {
  const trimmed = text.trim();
  const [, sign, whole = '', fraction = '', suffix = ''] = form.exec(trimmed) ?? [];
  if (trimmed === '' || sign === undefined) return undefined;
  const unit = powers.get(suffix) ?? parseExponent(suffix);
  if (!unit) return undefined;
  const digits = `${whole}${fraction.slice(1)}`.slice(0, 4 * mostDigits);
  const amount = scaled(BigInt(digits === '' ? '0' : digits), unit, fraction.length - 1);
  return sign === '-' ? -amount : amount;
}

/** Returns whether a text is a valid quantity; faster than parsing it. */
export function isQuantity(text: string): boolean {
  // Fast path for most quantities.
  if (/^[0-9]+(?:m|[KMGT]i|k|M|G)?$/.test(text)) return true;
  const suffix = form.exec(text.trim())?.[4];
  return (
    suffix !== undefined && text.trim() !== '' && (powers.has(suffix) || parseExponent(suffix) !== undefined)
  );
}

/** Parses a decimal exponent: `e3`, `E-2`. */
function parseExponent(suffix: string): readonly [bigint, number] | undefined {
  const match = /^[eE]([-+]?[0-9]+)$/.exec(suffix);
  if (!match) return undefined;
  return [10n, Math.max(-mostDigits, Math.min(mostDigits, Number(match[1])))];
}

/** Applies the unit to a number that has `decimals` decimal places. Rounds up to billionths. */
function scaled(digits: bigint, [base, power]: readonly [bigint, number], decimals: number): Nanos {
  let numerator = digits * nano;
  let divisor = 10n ** BigInt(Math.max(0, decimals));
  if (power >= 0) numerator *= base ** BigInt(power);
  else divisor *= base ** BigInt(-power);
  return (numerator + divisor - 1n) / divisor;
}

/** Formats a positive amount in the largest unit that divides it: `512Mi`. Rounds down to thousandths. */
export function formatQuantity(amount: Nanos): string {
  const sizeOf = (unit: string): Nanos => parseQuantity(`1${unit}`) ?? 1n;
  const unit = ['Ti', 'Gi', 'Mi', 'G', 'M', 'Ki', ''].find((suffix) => amount % sizeOf(suffix) === 0n) ?? 'm';
  return `${amount / sizeOf(unit)}${unit}`;
}
