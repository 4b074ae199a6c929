/**
 * An amount of minor units as a decimal number, without needless digits: 41050 at two decimals is 410.5, 40000 is 400.
 * `atLeast`: how many digits stand behind the point in any case.
 */
export function formatMinorUnits(minor: number, decimals: number, minDecimals = 0): string {
  const digits = String(Math.abs(minor)).padStart(decimals + 1, '0');
  const point = digits.length - decimals;
  const fraction = digits.slice(point).replace(/0+$/, '').padEnd(minDecimals, '0');
  return `${minor < 0 ? '-' : ''}${digits.slice(0, point)}${fraction === '' ? '' : `.${fraction}`}`;
}

/**
 * Minor units of a written number (`400`, `12.50`, `-1`, `1.0E7`), or undefined when it is no decimal number, has more
 * digits behind the point than there are, or is too big to be exact.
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

/** An amount as people write it in a text, `$12`, `12,50` or `12.50 €`, as a number has it. Where 1,000 may be one, it stays. */
export function normalizeAmount(text: string): string {
  const bare = text.replace(/^\s*[$€£]?\s*|\s*[$€£]?\s*$/g, '');
  return bare.replace(/^(-?\d+),(\d{1,2})$/, '$1.$2');
}

/** How many digits behind the point a written number needs; 0 where it is none. */
export function countDecimals(text: string): number {
  const number = parseDigits(text);
  return number === undefined || number.digits === '' ? 0 : Math.max(0, number.scale);
}

/** More digits than an exact number has. */
const MAX_DIGITS = 16;

/** A number's digits without zeros around them, and how many of them stand behind the point: below 0, zeros follow. */
function parseDigits(text: string): { isNegative: boolean; digits: string; scale: number } | undefined {
  const match = /^(-?)(\d+)(?:\.(\d+))?(?:[eE]([+-]?\d+))?$/.exec(text);
  if (match === null) return undefined;
  const [, sign, whole, fraction = '', exponent = '0'] = match;
  const all = (whole! + fraction).replace(/^0+/, '');
  const digits = all.replace(/0+$/, '');
  const scale = fraction.length - (all.length - digits.length) - Number(exponent);
  return { isNegative: sign === '-', digits, scale };
}
