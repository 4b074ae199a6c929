import type { History } from '../../history.js';
import { formatToken, type TokenTable } from '../../transactions/tokens.js';
import { type LogSource, lineNumberAt } from '../source.js';
import { importWarningsOf, setImportWarnings, setSkippedWrite } from '../warnings.js';
import { NO_TOKEN, type OperationMap } from './operation-map.js';

/**
 * The client operations outside the checked workload, by the token of `:f`: their count, and the byte offsets of the
 * first one and of the first one that has a `:key` or a `:value`.
 */
export type SkippedOperations = Map<number, { count: number; first: number; firstWithArgument?: number }>;

export function countSkippedOperation(skipped: SkippedOperations, { f, start, key, value }: OperationMap): void {
  const entry = skipped.get(f) ?? { count: 0, first: start };
  skipped.set(f, entry);
  entry.count++;
  if (key !== NO_TOKEN || value >= 0) entry.firstWithArgument ??= start;
}

const READ_NAME = /(^|[-_:])(r|reads?|get|scan|query|count|peek|status)($|[-_])/i;
const REMOVAL_NAME = /delete|remove|clear|reset|truncate/i;

/**
 * Adds a warning that lists the skipped operations, and records the first one that may have written: it removes
 * something, or it has an argument and is not a read. `expectedKind` is a plural, such as "transactions".
 */
export function reportSkippedOperations(
  history: History,
  skipped: SkippedOperations,
  source: LogSource,
  tokens: TokenTable,
  expectedKind: string,
): void {
  if (skipped.size === 0) return;
  const descriptions = [...skipped].slice(0, MAX_LISTED).map(([f, { count, first }]) => {
    const where = count === 1 ? 'line' : 'first on line';
    return `${count} ${formatOperationFunction(tokens, f)} (${where} ${lineNumberAt(source, first)})`;
  });
  if (skipped.size > MAX_LISTED) descriptions.push(`and ${skipped.size - MAX_LISTED} more kinds`);
  const warning = `skipped operations that are not ${expectedKind}: ${descriptions.join(', ')}`;
  setImportWarnings(history, [...importWarningsOf(history), warning]);
  for (const [f, { first, firstWithArgument }] of skipped) {
    const name = formatOperationFunction(tokens, f);
    const at = REMOVAL_NAME.test(name) ? first : READ_NAME.test(name) ? undefined : firstWithArgument;
    if (at === undefined) continue;
    setSkippedWrite(history, `${name} on line ${lineNumberAt(source, at)}`);
    break;
  }
}

const MAX_LISTED = 4;

/** Formats the `:f` of an operation for a message. */
export function formatOperationFunction(tokens: TokenTable, f: number): string {
  return f === NO_TOKEN ? 'operations without :f' : formatToken(tokens, f);
}
