import type { History } from '../../../history/history.js';
import { LogFormatError } from '../../../history/logs/log-format-error.js';
import { type LogSource, toHistoryError } from '../../../history/logs/source.js';
import type { TokenTable } from '../../../history/transactions/tokens.js';
import { internKey } from '../../../history/transactions/version-table.js';
import { MAX_NUMBER_DIGITS } from './edn/numbers.js';
import { readPlume } from './plume.js';
import { type ScannedInteger, scanIntegerToken, skipLogWhitespace } from './scan-integer.js';
import {
  addSessionOperation,
  beginSessionTransaction,
  createSessionLog,
  endSessionTransaction,
  finishSessionLog,
  type SessionLog,
} from './session-log.js';
import { rejectTruncatedNumber } from './truncated-number.js';

/**
 * Reads a log in one of AWDIT's two text formats. One is Plume's. In the other, each line is `r key value` or
 * `w key value`, a line of dashes separates transactions, and a line of equals signs separates sessions. If no
 * transaction writes 0 to a key, 0 is its initial value. Throws HistoryError.
 */
export function readAwdit(source: LogSource): History {
  if (/^\s*[rw]\(/.test(source.bytes.toString('latin1', 0, 4096))) return readPlume(source);
  try {
    rejectTruncatedNumber(source);
    return readNativeFormat(source);
  } catch (error) {
    throw toHistoryError(error, source);
  }
}

function readNativeFormat(source: LogSource): History {
  const log = createSessionLog();
  const lines = scan(source, log.draft.versions.tokens);
  const keysWrittenZero = findKeysWrittenZero(lines);
  let session = 0;
  let first = 0;
  for (let line = 0; line <= lines.count; line++) {
    const kind = line === lines.count ? LINE_KIND.transaction : lines.kind[line]!;
    if (kind === LINE_KIND.read || kind === LINE_KIND.write) continue;
    const to = line === lines.count ? source.size : lines.at[line]!;
    addTransaction(log, source, session, lines, first, line, to, keysWrittenZero);
    first = line + 1;
    if (kind === LINE_KIND.session) session++;
  }
  const body = (_: number, text: string) => ({
    operations: text
      .trim()
      .split(/\s*\n\s*/)
      .join(', '),
  });
  return finishSessionLog(log, source, 'awdit', { body });
}

/** A line is an operation, or a separator that starts a new transaction or session. */
const LINE_KIND = { read: 0, write: 1, transaction: 2, session: 3 } as const;

/** The non-blank lines of the log, as columns. `at` is the byte offset of each line. */
interface Lines {
  count: number;
  at: Uint32Array;
  kind: Uint8Array;
  /** The key and the value, as tokens. */
  key: Float64Array;
  value: Float64Array;
}

function scan({ bytes, size }: LogSource, tokens: TokenTable): Lines {
  const lines: Lines = { count: 0, ...createColumns(1024) };
  const scanned = { end: 0, token: 0 };
  for (let p = skipLogWhitespace(bytes, 0, true); p < size; p = skipLogWhitespace(bytes, p, true)) {
    const line = lines.count++;
    if (line === lines.at.length) grow(lines);
    lines.at[line] = p;
    const c = bytes[p];
    const from = p;
    if (c === 45 || c === 61) {
      lines.kind[line] = c === 45 ? LINE_KIND.transaction : LINE_KIND.session;
      while (bytes[p] === c) p++;
    } else if ((c === 114 || c === 119) && skipLogWhitespace(bytes, p + 1, false) > p + 1) {
      lines.kind[line] = c === 119 ? LINE_KIND.write : LINE_KIND.read;
      p = readNumber(bytes, from, p + 1, tokens, scanned);
      lines.key[line] = scanned.token;
      p = readNumber(bytes, from, p, tokens, scanned);
      lines.value[line] = scanned.token;
    }
    p = p === from ? p : skipLogWhitespace(bytes, p, false);
    if (p === from || (p < size && bytes[p] !== 10)) throw malformedError(bytes, from);
  }
  return lines;
}

/** Reads whitespace followed by a non-negative integer, and returns the offset after it. */
function readNumber(bytes: Buffer, line: number, at: number, tokens: TokenTable, scanned: ScannedInteger): number {
  const from = skipLogWhitespace(bytes, at, false);
  const digits = from === at || bytes[from] === 45 ? 0 : scanIntegerToken(bytes, from, tokens, scanned);
  if (digits === 0 || digits > MAX_NUMBER_DIGITS) throw malformedError(bytes, line);
  return scanned.end;
}

function malformedError(bytes: Buffer, at: number): LogFormatError {
  const newline = bytes.indexOf(10, at);
  const text = bytes.toString('utf8', at, Math.min(newline < 0 ? bytes.length - 1 : newline, at + 60)).trim();
  const hint = 'expected "r key value" or "w key value" with integers, a line of "-", or a line of "="';
  return new LogFormatError(at, `invalid operation ${JSON.stringify(text.slice(0, 30))}`, hint);
}

function createColumns(capacity: number): Omit<Lines, 'count'> {
  return {
    at: new Uint32Array(capacity),
    kind: new Uint8Array(capacity),
    key: new Float64Array(capacity),
    value: new Float64Array(capacity),
  };
}

function grow(lines: Lines): void {
  const larger = createColumns(lines.at.length * 2);
  larger.at.set(lines.at);
  larger.kind.set(lines.kind);
  larger.key.set(lines.key);
  larger.value.set(lines.value);
  Object.assign(lines, larger);
}

function findKeysWrittenZero({ count, kind, key, value }: Lines): Set<number> {
  const keys = new Set<number>();
  for (let line = 0; line < count; line++)
    if (kind[line] === LINE_KIND.write && value[line] === 0) keys.add(key[line]!);
  return keys;
}

/** Adds the lines [first, end) as one transaction, unless the range is empty. Their text ends at offset `to`. */
function addTransaction(
  log: SessionLog,
  source: LogSource,
  session: number,
  { at, kind, key, value }: Lines,
  first: number,
  end: number,
  to: number,
  keysWrittenZero: ReadonlySet<number>,
): void {
  if (first === end) return;
  beginSessionTransaction(log, session, true, at[first]!, to);
  for (let line = first; line < end; line++) {
    const isWrite = kind[line] === LINE_KIND.write;
    const readsInitial = !isWrite && value[line] === 0 && !keysWrittenZero.has(key[line]!);
    const version = readsInitial ? Number.NaN : value[line]!;
    addSessionOperation(log, isWrite, internKey(log.draft.versions, key[line]!), version, source, at[line]!);
  }
  endSessionTransaction(log);
}
