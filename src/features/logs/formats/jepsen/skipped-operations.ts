import type { History } from '../../../../history/history.js';
import { addImportWarning, setRuledOutVerdicts, setSkippedWrite } from '../../../../history/import-notes.js';
import { type LogSource, lineNumberAt } from '../../../../history/logs/source.js';
import { formatToken, type TokenTable } from '../../../../history/transactions/tokens.js';
import { createEdnLexer } from '../edn/lexer.js';
import { IMPORTED_KIND } from '../imported-events.js';
import { createOperationMap, NO_TOKEN, type OperationMap, readNextOperation } from './operation-map.js';

/** The byte offsets of the client operations outside the checked workload, by the token of `:f`. */
export type SkippedOperations = Map<number, number[]>;

export function countSkippedOperation(skipped: SkippedOperations, { f, start }: OperationMap): void {
  skipped.getOrInsertComputed(f, () => []).push(start);
}

const READ_NAME = /(^|[-_:])(r|reads?|get|scan|query|count|peek|status)($|[-_])/i;
/** Names such as `:get-and-set`, `:read-modify-write` and `:reset-count` also write. */
const UPDATE_NAME =
  /delete|remove|clear|reset|truncate|(^|[-_:])(and|write|update|incr?|decr?|increment|decrement|pop)($|[-_])/i;
/** Operations that neither read nor change an object. */
const IDLE_NAME = /^:?(sleep|wait|await|noop|no-op|barrier|f?sync|ping)$/i;

/**
 * Adds a warning that lists the skipped operations, and rules out the verdicts that they could change:
 * - A pass, if one succeeded. A pass needs only one valid explanation, so it may assume that all others had no effect.
 * - A failure, if one may have written before the last checked operation ended.
 *
 * Returns the reason why the log must not pass, if any. `expectedKind` is a plural, such as "transactions".
 */
export function reportSkippedOperations(
  history: History,
  skipped: SkippedOperations,
  source: LogSource,
  isJson: boolean,
  tokens: TokenTable,
  expectedKind: string,
): string | undefined {
  if (skipped.size === 0) return undefined;
  const descriptions = [...skipped].slice(0, MAX_LISTED).map(([f, starts]) => {
    const where = starts.length === 1 ? 'line' : 'first on line';
    return `${starts.length} ${formatOperationFunction(tokens, f)} (${where} ${lineNumberAt(source, starts[0])})`;
  });
  if (skipped.size > MAX_LISTED) descriptions.push(`and ${skipped.size - MAX_LISTED} more kinds`);
  const warning = `skipped operations that are not ${expectedKind}: ${descriptions.join(', ')}`;
  addImportWarning(history, warning);
  const operations = readOutcomes(skipped, source, isJson, tokens).filter(
    ({ name, outcome }) => outcome !== IMPORTED_KIND.fail && !IDLE_NAME.test(name),
  );
  const lastChecked = history.length === 0 ? -1 : history.bodyStart(history.length - 1);
  const writes = operations.filter(
    ({ name, start, hasInvoke }) =>
      (start < lastChecked || !hasInvoke) && (!READ_NAME.test(name) || UPDATE_NAME.test(name)),
  );
  const describe = ({ name, start }: SkippedOperation) => `${name} on line ${lineNumberAt(source, start)}`;
  const [success, successfulWrite] = [operations, writes].map((list) =>
    list.find(({ outcome }) => outcome === IMPORTED_KIND.ok),
  );
  if (successfulWrite) setSkippedWrite(history, describe(successfulWrite));
  else if (writes.length > 0)
    setRuledOutVerdicts(history, { fail: `the operation ${describe(writes[0])} was skipped, and it may have written` });
  if (success === undefined) return undefined;
  const unchecked = `the operation ${describe(success)} was skipped, so its result was not checked`;
  setRuledOutVerdicts(history, { pass: `${unchecked}. Rename it, or remove it from the log` });
  return unchecked;
}

interface SkippedOperation {
  name: string;
  start: number;
  /** The IMPORTED_KIND of its completion, or that of an invoke if it has none. */
  outcome: number;
  /** In a log without invokes, an operation may have begun at any time. */
  hasInvoke: boolean;
}

function readOutcomes(
  skipped: SkippedOperations,
  { bytes, size }: LogSource,
  isJson: boolean,
  tokens: TokenTable,
): SkippedOperation[] {
  const lexer = createEdnLexer(bytes, size, isJson, tokens);
  const op = createOperationMap();
  const starts = new Set([...skipped.values()].flat());
  const operations: SkippedOperation[] = [];
  const openByProcess = new Map<number, SkippedOperation>();
  while (readNextOperation(lexer, op)) {
    const open = openByProcess.get(op.process);
    if (open) open.outcome = op.type;
    openByProcess.delete(op.process);
    if (!starts.has(op.start)) continue;
    const hasInvoke = op.type === IMPORTED_KIND.invoke;
    const operation = { name: formatOperationFunction(tokens, op.f), start: op.start, outcome: op.type, hasInvoke };
    operations.push(operation);
    if (hasInvoke) openByProcess.set(op.process, operation);
  }
  return operations;
}

const MAX_LISTED = 4;

/** Formats the `:f` of an operation for a message. */
export function formatOperationFunction(tokens: TokenTable, f: number): string {
  return f === NO_TOKEN ? 'operations without :f' : formatToken(tokens, f);
}
