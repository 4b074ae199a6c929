import { formatToken, type TokenTable } from '../../transactions/tokens.js';
import { type LogSource, lineNumberAt } from '../source.js';
import { NO_TOKEN, type OperationMap } from './operation-map.js';

/** The client operations outside the checked workload: their count and first byte offset, by the token of `:f`. */
export type SkippedOperations = Map<number, { count: number; first: number }>;

export function countSkippedOperation(skipped: SkippedOperations, { f, start }: OperationMap): void {
  const entry = skipped.get(f);
  if (entry === undefined) skipped.set(f, { count: 1, first: start });
  else entry.count++;
}

/**
 * Returns one warning that lists the skipped operations, or none. `expectedKind` is a plural, such as "transactions".
 */
export function skippedOperationWarnings(
  skipped: SkippedOperations,
  source: LogSource,
  tokens: TokenTable,
  expectedKind: string,
): string[] {
  if (skipped.size === 0) return [];
  const descriptions = [...skipped].slice(0, MAX_LISTED).map(([f, { count, first }]) => {
    const where = count === 1 ? 'line' : 'first on line';
    return `${count} ${formatOperationFunction(tokens, f)} (${where} ${lineNumberAt(source, first)})`;
  });
  if (skipped.size > MAX_LISTED) descriptions.push(`and ${skipped.size - MAX_LISTED} more kinds`);
  return [`skipped operations that are not ${expectedKind}: ${descriptions.join(', ')}`];
}

const MAX_LISTED = 4;

/** Formats the `:f` of an operation for a message. */
export function formatOperationFunction(tokens: TokenTable, f: number): string {
  return f === NO_TOKEN ? 'operations without :f' : formatToken(tokens, f);
}
