/**
 * Returns the canonical form of an EDN number, or undefined if `word` is not a number. Two numbers have the same form
 * exactly if Clojure's `=` considers them equal, so 1, 1.0 and 1M all differ. An integer in any notation (`+5`, `5N`,
 * `0x5`, `8r5`, `05`) becomes a bigint. Other numbers become text: a ratio in lowest terms (`1/2`), a double (`1.0`) or
 * an exact decimal (`1.5M`).
 */
export function canonicalEdnNumber(word: string): bigint | string | undefined {
  const integer = INTEGER.exec(word);
  if (integer !== null) return parseInteger(integer);
  const ratio = /^([+-]?\d+)\/(\d+)$/.exec(word);
  if (ratio !== null) return reduceRatio(BigInt(ratio[1]!.replace('+', '')), BigInt(ratio[2]!));
  const parts = /^([+-]?)(\d+)(?:\.(\d*))?(?:[eE]([+-]?\d+))?(M?)$/.exec(word);
  if (parts === null) return undefined;
  if (parts[5] === 'M') return canonicalDecimal(parts);
  if (parts[3] === undefined && parts[4] === undefined) return undefined;
  const text = String(Number(word) + 0);
  return /^-?\d+$/.test(text) ? `${text}.0` : text;
}

/** The maximum length of a number. Parsing takes time quadratic in the number of digits. */
export const MAX_NUMBER_DIGITS = 2000;

/** Captures the sign, and then decimal, hexadecimal or octal digits, or a radix and its digits. */
const INTEGER = /^([+-]?)(?:(0|[1-9]\d*)|0[xX]([0-9A-Fa-f]+)|0([0-7]+)|([2-9]|[12]\d|3[0-6])[rR]([0-9A-Za-z]+))N?$/;

function parseInteger([, sign, decimal, hexadecimal, octal, radix, digits]: RegExpExecArray): bigint | undefined {
  const magnitude =
    decimal !== undefined
      ? BigInt(decimal)
      : hexadecimal !== undefined
        ? BigInt(`0x${hexadecimal}`)
        : octal !== undefined
          ? BigInt(`0o${octal}`)
          : parseInRadix(Number(radix), digits!);
  return magnitude !== undefined && sign === '-' ? -magnitude : magnitude;
}

function parseInRadix(radix: number, digits: string): bigint | undefined {
  let value = 0n;
  for (const digit of digits) {
    const digitValue = Number.parseInt(digit, 36);
    if (digitValue >= radix) return undefined;
    value = value * BigInt(radix) + BigInt(digitValue);
  }
  return value;
}

function reduceRatio(numerator: bigint, denominator: bigint): bigint | string | undefined {
  if (denominator === 0n) return undefined;
  let a = numerator < 0n ? -numerator : numerator;
  let b = denominator;
  while (b !== 0n) [a, b] = [b, a % b];
  return denominator === a ? numerator / a : `${numerator / a}/${denominator / a}`;
}

function canonicalDecimal([, sign, whole, fraction, exponent]: RegExpExecArray): string {
  const digits = `${whole}${fraction ?? ''}`.replace(/^0+/, '');
  const significant = digits.replace(/0+$/, '');
  if (significant === '') return '0M';
  const power = BigInt(exponent ?? 0) - BigInt(fraction?.length ?? 0) + BigInt(digits.length - significant.length);
  const negative = sign === '-' ? '-' : '';
  if (power > 30n || power < -30n) return `${negative}${significant}e${power}M`;
  if (power >= 0n) return `${negative}${significant}${'0'.repeat(Number(power))}M`;
  const padded = significant.padStart(1 - Number(power), '0');
  return `${negative}${padded.slice(0, Number(power))}.${padded.slice(Number(power))}M`;
}
