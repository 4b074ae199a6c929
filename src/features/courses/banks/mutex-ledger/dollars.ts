import { formatMinorUnits, parseMinorUnits } from '../common/decimal.js';

/** Formats an amount as the assignment does, with at least one decimal place: 400 cents is `$4.0`. */
export function formatDollars(minor: number, decimals: number): string {
  return `$${formatMinorUnits(minor, decimals, 1)}`;
}

/** Formats an amount without trailing zeros: 1000 cents is `$10`. */
export function formatShortDollars(minor: number, decimals: number): string {
  return `$${formatMinorUnits(minor, decimals)}`;
}

/**
 * Parses an amount in a script (`4`, `4.0`, `$4.25`, `-1`) into minor units. Returns undefined if it is invalid or not
 * exact.
 */
export function parseDollars(text: string, decimals: number): number | undefined {
  return /^-?\$?[\d.]+$/.test(text) ? parseMinorUnits(text.replace('$', ''), decimals) : undefined;
}
