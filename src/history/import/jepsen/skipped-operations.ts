import { formatToken, type TokenTable } from '../../transactions/tokens.js';
import { type LogSource, lineNumberAt } from '../source.js';
import { NO_TOKEN, type OperationMap } from './operation-map.js';

/** Operations of clients that are of another kind than what is judged, by the token of their `:f`. */
export type SkippedOperations = Map<number, { count: number; first: number }>;

export function countSkippedOperation(skipped: SkippedOperations, { f, start }: OperationMap): void {
  const entry = skipped.get(f);
  if (entry === undefined) skipped.set(f, { count: 1, first: start });
  else entry.count++;
}

/** What there is to tell people of them, as a sentence; nothing where there are none. `what` they are not: "transaction". */
export function skippedOperationWarnings(
  skipped: SkippedOperations,
  source: LogSource,
  tokens: TokenTable,
  expectedKind: string,
): string[] {
  if (skipped.size === 0) return [];
  const descriptions = [...skipped].slice(0, MAX_LISTED).map(([f, { count, first }]) => {
    const where = count === 1 ? 'in line' : 'from line';
    return `${count} ${formatOperationFunction(tokens, f)} (${where} ${lineNumberAt(source, first)})`;
  });
  if (skipped.size > MAX_LISTED) descriptions.push(`operations of ${skipped.size - MAX_LISTED} other kinds`);
  return [`left out what is no ${expectedKind}: ${descriptions.join(', ')}`];
}

const MAX_LISTED = 4;

/** An operation's `:f` as people write it. */
export function formatOperationFunction(tokens: TokenTable, f: number): string {
  return f === NO_TOKEN ? 'operations without :f' : formatToken(tokens, f);
}
