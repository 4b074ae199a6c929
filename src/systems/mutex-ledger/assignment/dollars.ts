import { formatMinorUnits, parseMinorUnits } from '../../assignments/decimal.js';

/** An amount as the original prints it, a decimal with at least one digit behind the point: 400 cents are `$4.0`. */
export function formatDollars(minor: number, decimals: number): string {
  return `$${formatMinorUnits(minor, decimals, 1)}`;
}

/** The same without needless digits: 1000 cents are `$10`. */
export function formatShortDollars(minor: number, decimals: number): string {
  return `$${formatMinorUnits(minor, decimals)}`;
}

/** Minor units of an amount in a script (`4`, `4.0`, `$4.25`, `-1`); undefined where it is none, or not exact. */
export function parseDollars(text: string, decimals: number): number | undefined {
  return /^-?\$?[\d.]+$/.test(text) ? parseMinorUnits(text.replace('$', ''), decimals) : undefined;
}
