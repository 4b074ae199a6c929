/**
 * Formats minor units as a decimal number without trailing zeros: with two decimals, 41050 is 410.5 and 40000 is 400.
 * The fraction is padded to at least `minDecimals` digits.
 */
export function formatMinorUnits(minor: number, decimals: number, minDecimals = 0): string {
  const digits = String(Math.abs(minor)).padStart(decimals + 1, '0');
  const point = digits.length - decimals;
  const fraction = digits.slice(point).replace(/0+$/, '').padEnd(minDecimals, '0');
  return `${minor < 0 ? '-' : ''}${digits.slice(0, point)}${fraction === '' ? '' : `.${fraction}`}`;
}

/**
 * Parses a number (`400`, `12.50`, `-1`, `1.0E7`) into minor units. Returns undefined if the text is not a decimal
 * number, needs more than `decimals` decimal places, or is too large to represent exactly.
 */
export function parseMinorUnits(text: string, decimals: number): number | undefined {
  const number = parseDigits(text);
  if (number === undefined) return undefined;
  if (number.digits === '') return 0;
  const zeros = decimals - number.scale;
  if (zeros < 0 || zeros > MAX_DIGITS) return undefined;
  const units = Number(number.digits + '0'.repeat(zeros));
  if (!Number.isSafeInteger(units)) return undefined;
  return number.isNegative ? -units : units;
}

/**
 * Strips currency symbols and converts a decimal comma, as in `$12`, `12,50` or `12.50 €`. The comma in `1,000` is
 * kept, because it may separate thousands.
 */
export function normalizeAmount(text: string): string {
  const bare = text.replace(/^\s*[$€£]?\s*|\s*[$€£]?\s*$/g, '');
  return bare.replace(/^(-?\d+),(\d{1,2})$/, '$1.$2');
}

/** Returns the number of decimal places that a number needs, or 0 if the text is not a number. */
export function countDecimals(text: string): number {
  const number = parseDigits(text);
  return number === undefined || number.digits === '' ? 0 : Math.max(0, number.scale);
}

/** A safe integer has at most this many digits. */
const MAX_DIGITS = 16;

/**
 * Splits a number into its digits, without leading or trailing zeros, and a scale: its magnitude is digits / 10^scale.
 */
function parseDigits(text: string): { isNegative: boolean; digits: string; scale: number } | undefined {
  const match = /^(-?)(\d+)(?:\.(\d+))?(?:[eE]([+-]?\d+))?$/.exec(text);
  if (match === null) return undefined;
  const [, sign, whole, fraction = '', exponent = '0'] = match;
  const all = (whole! + fraction).replace(/^0+/, '');
  const digits = all.replace(/0+$/, '');
  const scale = fraction.length - (all.length - digits.length) - Number(exponent);
  return { isNegative: sign === '-', digits, scale };
}
