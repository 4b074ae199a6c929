import { InvalidArgumentError } from 'commander';

/** Parses a command-line option that takes a non-negative integer. */
export function parseIntegerOption(text: string): number {
  const value = Number(text);
  if (Number.isSafeInteger(value) && value >= 0) return value;
  throw new InvalidArgumentError('expected a non-negative integer');
}
