import type { History } from '../../../../history/history.js';
import {
  addImportWarning,
  setRuledOutVerdicts,
  setSkippedWrite,
  skippedWriteOf,
} from '../../../../history/import-notes.js';
import { type LogSource, lineNumberAt } from '../../../../history/logs/source.js';
import { formatToken, type TokenTable } from '../../../../history/transactions/tokens.js';
import { createEdnLexer } from '../edn/lexer.js';
import { IMPORTED_KIND } from '../imported-events.js';
import { createOperationMap, NO_TOKEN, type OperationMap, readNextOperation } from './operation-map.js';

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
const STATE_READ_NAME = /(^|[-_:])(reads?|get)($|[-_])/i;
const UPDATE_NAME = /delete|remove|clear|reset|truncate|(^|[-_:])(incr?|decr?|increment|decrement|pop)($|[-_])/i;
/** Names such as `:get-and-set` and `:read-modify-write` also write. */
const isReadName = (name: string): boolean => READ_NAME.test(name) && !/[-_](and|write|update)($|[-_])/i.test(name);
/** Operations that neither read nor change an object. */
const IDLE_NAME = /^:?(sleep|wait|await|noop|no-op|barrier|f?sync|ping)$/i;

/**
 * Adds a warning that lists the skipped operations, and records the first one that may have written: its name
 * says so, or it is not a read, and has an argument or precedes a checked operation. `expectedKind` is a plural, such as "transactions".
 */
export function reportSkippedOperations(
  history: History,
  skipped: SkippedOperations,
  source: LogSource,
  isJson: boolean,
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
  addImportWarning(history, warning);
  const succeeded = listSuccessfulFunctions(source, isJson, tokens);
  const lastChecked = history.length === 0 ? -1 : history.bodyStart(history.length - 1);
  for (const [f, { first, firstWithArgument }] of skipped) {
    const name = formatOperationFunction(tokens, f);
    // An operation without arguments may write too, as `:wipe` does, but only a later operation can have seen that.
    const mayBeSeen = first < lastChecked && !isReadName(name) && !IDLE_NAME.test(name);
    // A pass needs only one valid explanation, so it may assume that an operation that never succeeded had no effect.
    if (mayBeSeen && !succeeded.has(f)) {
      const fail = `the operation ${name} on line ${lineNumberAt(source, first)} was skipped, and it may have written`;
      setRuledOutVerdicts(history, { fail });
    }
    if (STATE_READ_NAME.test(name) || (succeeded.has(f) && !IDLE_NAME.test(name))) {
      const pass = `the operation ${name} on line ${lineNumberAt(source, first)} was skipped, so its result was not checked. Rename it, or remove it from the log`;
      setRuledOutVerdicts(history, { pass });
    }
    const isWrite = UPDATE_NAME.test(name) || (mayBeSeen && succeeded.has(f));
    const at = isWrite ? first : isReadName(name) ? undefined : firstWithArgument;
    if (at !== undefined && skippedWriteOf(history) === undefined)
      setSkippedWrite(history, `${name} on line ${lineNumberAt(source, at)}`);
  }
}

/** Returns the tokens of `:f` that have an `:ok`. */
function listSuccessfulFunctions({ bytes, size }: LogSource, isJson: boolean, tokens: TokenTable): Set<number> {
  const lexer = createEdnLexer(bytes, size, isJson, tokens);
  const op = createOperationMap();
  const functions = new Set<number>();
  while (readNextOperation(lexer, op)) if (op.type === IMPORTED_KIND.ok) functions.add(op.f);
  return functions;
}

/**
 * Like `reportSkippedOperations`, but stricter, because every operation in a log of single objects acts on one of them.
 * Whatever is not named like a read may have written. A skipped read cannot explain a violation, but it can hide one:
 * if there is such a read, returns the reason why the log must not pass.
 */
export function reportSkippedObjectOperations(
  history: History,
  skipped: SkippedOperations,
  source: LogSource,
  isJson: boolean,
  tokens: TokenTable,
  expectedKind: string,
): string | undefined {
  reportSkippedOperations(history, skipped, source, isJson, tokens, expectedKind);
  const operations = [...skipped]
    .map(([f, { first }]) => ({ name: formatOperationFunction(tokens, f), first }))
    .filter(({ name }) => !IDLE_NAME.test(name));
  const describe = ({ name, first }: (typeof operations)[number]) => `${name} on line ${lineNumberAt(source, first)}`;
  const write = operations.find(({ name }) => !isReadName(name));
  if (write !== undefined) setSkippedWrite(history, describe(write));
  return operations[0] && `the operation ${describe(operations[0])} was skipped, so its result was not checked`;
}

const MAX_LISTED = 4;

/** Formats the `:f` of an operation for a message. */
export function formatOperationFunction(tokens: TokenTable, f: number): string {
  return f === NO_TOKEN ? 'operations without :f' : formatToken(tokens, f);
}
