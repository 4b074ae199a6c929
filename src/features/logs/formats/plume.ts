import type { History } from '../../../history/history.js';
import { LogFormatError } from '../../../history/logs/log-format-error.js';
import { type LogSource, lineNumberAt, toHistoryError } from '../../../history/logs/source.js';
import { formatToken, type TokenTable } from '../../../history/transactions/tokens.js';
import { createVersionTable, internKey } from '../../../history/transactions/version-table.js';
import { MAX_NUMBER_DIGITS } from './edn/numbers.js';
import { scanIntegerToken, skipLogWhitespace } from './scan-integer.js';
import {
  addSessionOperation,
  beginSessionTransaction,
  createSessionLog,
  endSessionTransaction,
  finishSessionLog,
  type SessionLog,
} from './session-log.js';

/**
 * Reads the text format of Plume, PolySI and AWDIT. Each line is `r(key,value,session,transaction)` or `w(...)` with
 * integer fields, in session order. A read of 0 returns the initial value. If the first transaction of a session writes
 * only zeros, it only sets the initial state and is dropped. Transaction -1 holds aborted writes. Throws HistoryError.
 */
export function readPlume(source: LogSource): History {
  try {
    const log = createSessionLog();
    const { tokens } = log.draft.versions;
    const lines = scan(source, tokens);
    return assemble(log, source, lines, groupByTransaction(source, lines, tokens));
  } catch (error) {
    throw toHistoryError(error, source);
  }
}

/** The operations in log order, as columns. `at` is a byte offset, and the four fields of an operation are tokens. */
interface Lines {
  count: number;
  at: Uint32Array;
  isWrite: Uint8Array;
  key: Float64Array;
  value: Float64Array;
  session: Float64Array;
  transaction: Float64Array;
}

function scan({ bytes, size }: LogSource, tokens: TokenTable): Lines {
  // The shortest line, r(0,0,0,0), has ten bytes and a newline.
  const maxLines = Math.ceil((size + 1) / 11);
  const lines: Lines = {
    count: 0,
    at: new Uint32Array(maxLines),
    isWrite: new Uint8Array(maxLines),
    key: new Float64Array(maxLines),
    value: new Float64Array(maxLines),
    session: new Float64Array(maxLines),
    transaction: new Float64Array(maxLines),
  };
  const scanned = { end: 0, token: 0 };
  const columns = [lines.key, lines.value, lines.session, lines.transaction];
  for (let p = skipLogWhitespace(bytes, 0, true); p < size; p = skipLogWhitespace(bytes, p, true)) {
    const line = lines.count++;
    lines.at[line] = p;
    const kind = bytes[p];
    if ((kind !== 114 && kind !== 119) || bytes[p + 1] !== 40)
      throw malformedError(p, 'it does not start with r( or w(');
    lines.isWrite[line] = kind === 119 ? 1 : 0;
    let at = p + 2;
    for (let field = 0; field < 4; field++) {
      at = skipLogWhitespace(bytes, at, false);
      const digits = scanIntegerToken(bytes, at, tokens, scanned);
      if (digits === 0) throw malformedError(p, `the ${FIELDS[field]} is not an integer`);
      if (digits > MAX_NUMBER_DIGITS) throw malformedError(p, `the ${FIELDS[field]} is too long (${digits} digits)`);
      columns[field]![line] = scanned.token;
      at = scanned.end;
      at = skipLogWhitespace(bytes, at, false);
      if (bytes[at] !== (field < 3 ? 44 : 41))
        throw malformedError(p, `missing ${field < 3 ? 'comma' : ')'} after the ${FIELDS[field]}`);
      at++;
    }
    p = skipLogWhitespace(bytes, at, false);
    if (p < size && bytes[p] !== 10) throw malformedError(at, 'unexpected text after the )');
  }
  return lines;
}

const FIELDS = ['key', 'value', 'session', 'transaction'];

function malformedError(at: number, detail: string): LogFormatError {
  return new LogFormatError(at, `invalid operation: ${detail}`, 'expected r(key,value,session,transaction) or w(...)');
}

/** One linked list of lines per transaction. Transactions are ordered by their first line. */
interface Chains {
  first: number[];
  last: number[];
  next: Int32Array;
}

function groupByTransaction(
  source: LogSource,
  { count, at, session, transaction, isWrite }: Lines,
  tokens: TokenTable,
): Chains {
  const chains: Chains = { first: [], last: [], next: new Int32Array(count).fill(-1) };
  const names = createVersionTable();
  /** The chain of each transaction, indexed by its interned ID. */
  const chainOf: number[] = [];
  for (let line = 0; line < count; line++) {
    const name = transaction[line]!;
    const isAborted = name === ABORTED;
    // Each aborted write becomes its own transaction. Aborted reads are ignored.
    if (isAborted && isWrite[line] === 0) continue;
    const number = isAborted ? -1 : internKey(names, name);
    const chain = chainOf[number];
    if (isAborted || chain === undefined) {
      if (!isAborted) chainOf.push(chains.first.length);
      chains.first.push(line);
      chains.last.push(line);
      continue;
    }
    const before = chains.last[chain]!;
    if (session[before] !== session[line]) {
      const [first, here] = [session[before]!, session[line]!].map((token) => formatToken(tokens, token));
      const other = `session ${first} on line ${lineNumberAt(source, at[before]!)}`;
      const problem = `transaction ${formatToken(tokens, name)} is in session ${here} here, but in ${other}`;
      throw new LogFormatError(
        at[line]!,
        problem,
        'a transaction belongs to one session, and its ID must be unique in the whole log',
      );
    }
    chains.next[before] = line;
    chains.last[chain] = line;
  }
  return chains;
}

const ABORTED = -1;

function assemble(log: SessionLog, source: LogSource, lines: Lines, { first, last, next }: Chains): History {
  const { tokens } = log.draft.versions;
  const { at, isWrite, key, value, session, transaction } = lines;
  const chainOf: number[] = [];
  const seenSessions = new Set<number>();
  for (let chain = 0; chain < first.length; chain++) {
    const head = first[chain]!;
    // Later in a session, a write of 0 would be an ordinary write of a value that is not unique.
    const mayBeInitializer = !seenSessions.has(session[head]!);
    seenSessions.add(session[head]!);
    if (mayBeInitializer && isInitializer(lines, head, next)) continue;
    const end = source.bytes.indexOf(10, at[last[chain]!]!);
    beginSessionTransaction(log, session[head]!, transaction[head] !== ABORTED, at[head]!, end < 0 ? source.size : end);
    chainOf.push(chain);
    for (let line = head; line >= 0; line = next[line]!) {
      const found = value[line]!;
      if (isWrite[line] === 1 && found === 0) {
        const hint =
          '0 is the initial value of every key, so only the first transaction of a session may write it, and that transaction must do nothing else';
        throw new LogFormatError(at[line]!, `0 is written to key ${formatToken(tokens, key[line]!)}`, hint);
      }
      const readsInitial = isWrite[line] === 0 && found === 0;
      addSessionOperation(
        log,
        isWrite[line] === 1,
        internKey(log.draft.versions, key[line]!),
        readsInitial ? Number.NaN : found,
        source,
        at[line]!,
      );
    }
    endSessionTransaction(log);
  }

  function text(row: number): string {
    if (row % 2 === 0) return '';
    const chain = chainOf[(row - 1) / 2]!;
    const operations: string[] = [];
    for (let line = first[chain]!; line >= 0; line = next[line]!) {
      const fields = [key, value, session, transaction].map((column) => formatToken(tokens, column[line]!));
      operations.push(`${isWrite[line] === 1 ? 'w' : 'r'}(${fields})`);
    }
    return operations.join('\n');
  }

  return finishSessionLog(log, source, 'plume', {
    text,
    body: (_, lineText) => ({ operations: lineText.replaceAll('\n', ' ') }),
  });
}

function isInitializer({ isWrite, value }: Lines, head: number, next: Int32Array): boolean {
  for (let line = head; line >= 0; line = next[line]!) if (isWrite[line] === 0 || value[line] !== 0) return false;
  return true;
}
