import { LogFormatError } from '../../../../history/logs/log-format-error.js';
import { formatToken, type TokenTable } from '../../../../history/transactions/tokens.js';
import {
  EDN_FORM,
  type EdnLexer,
  endsWord,
  lexerText,
  peekEdn,
  peekKeepingTag,
  readEdnScalar,
  rejectUnicodeSpace,
  skipColon,
  skipForm,
  unexpectedFormError,
} from '../edn/lexer.js';
import { readEdnValue } from '../edn/values.js';

/** The fields of one Jepsen operation map. One instance is reused for the whole log. */
export interface OperationMap {
  /** The byte range of the map. `start` is -1 before the first operation is read. */
  start: number;
  end: number;
  /** The IMPORTED_KIND for `:type`, or -1 if it is absent. */
  type: number;
  /** The token of `:f`, or NO_TOKEN if it is absent or nil. */
  f: number;
  /** The token of `:process`, or NO_TOKEN if it is absent or nil. */
  process: number;
  /** The token of `:key`, or NO_TOKEN if it is absent or nil. */
  key: number;
  /** The byte offset of `:value`, or -1 if it is absent or nil. */
  value: number;
  /** `time` and `index` are NaN if they are absent. */
  time: number;
  index: number;
  /** Whether the operation has `:final? true`, which marks Maelstrom's final reads. */
  isFinal: boolean;
  /** Whether the whole log is enclosed in one vector or list. */
  isList: boolean;
}

/** Marks an absent value. No real token equals it, because non-integer tokens are positive. */
export const NO_TOKEN = -0.5;

export function createOperationMap(): OperationMap {
  return {
    start: -1,
    end: 0,
    type: -1,
    f: NO_TOKEN,
    process: NO_TOKEN,
    key: NO_TOKEN,
    value: -1,
    time: Number.NaN,
    index: Number.NaN,
    isFinal: false,
    isList: false,
  };
}

/** Returns the name of an `:f` without its colon. */
export function functionNameOf(tokens: TokenTable, f: number): string {
  return f === NO_TOKEN ? '' : formatToken(tokens, f).replace(/^:/, '');
}

/** Returns the fields of an operation map that its event does not show already. */
export function displayedFields(map: Record<string, unknown>): Record<string, unknown> {
  const { process: _process, type: _type, index: _index, time: _time, ...rest } = map;
  return rest;
}

const KEYS = ['type', 'f', 'process', 'value', 'time', 'index', 'key', 'final?'] as const;
const TYPES = ['invoke', 'ok', 'fail', 'info'];
const NAMES: readonly Uint8Array[] = KEYS.map((key) => Buffer.from(key));
const TYPE_NAMES: readonly Uint8Array[] = TYPES.map((type) => Buffer.from(type));

/** Reads the next operation of any process into `op`. Returns false at the end of the log. */
export function readNextOperation(lexer: EdnLexer, op: OperationMap): boolean {
  if (op.start < 0) {
    const c = peekEdn(lexer);
    op.isList = c === 91 || c === 40;
    if (op.isList) lexer.at++;
  }
  const c = peekEdn(lexer);
  if (op.isList ? c !== 93 && c !== 41 : c !== 0) {
    const from = lexer.at;
    try {
      readOperation(lexer, op);
    } catch (error) {
      throw op.start >= from && isTruncation(error, lexer) ? truncatedOperationError(op) : error;
    }
    return true;
  }
  if (op.isList) {
    lexer.at++;
    if (peekEdn(lexer) !== 0) throw unexpectedFormError(lexer, 'the end of the log after the list of operations');
  }
  return false;
}

function isTruncation(error: unknown, lexer: EdnLexer): boolean {
  return error instanceof LogFormatError && error.at === lexer.end;
}

function truncatedOperationError({ start }: OperationMap): LogFormatError {
  const hint = 'the file looks truncated, so get a complete copy or delete this operation';
  return new LogFormatError(start, 'the log ends in the middle of this operation', hint);
}

/** Reads the map at the cursor. Unknown keys and their values are skipped. */
function readOperation(lexer: EdnLexer, op: OperationMap): void {
  if (peekEdn(lexer) !== 123)
    throw unexpectedFormError(lexer, 'an operation (a map with :process, :type, :f and :value)');
  op.start = lexer.at;
  op.type = -1;
  op.f = op.process = op.key = NO_TOKEN;
  op.value = -1;
  op.time = op.index = Number.NaN;
  op.isFinal = false;
  lexer.at++;
  let seen = 0;
  for (let c = peekEdn(lexer); c !== 125; c = peekEdn(lexer)) {
    const key = c === 58 || c === 34 ? matchKeyword(lexer, NAMES) : -1;
    if (key < 0) {
      if (c === 0 || c === 93) throw unexpectedFormError(lexer, 'a key or }');
      const from = lexer.at;
      skipForm(lexer);
      rejectUnicodeSpace(lexer, from);
    } else if ((seen & (1 << key)) !== 0) {
      throw new LogFormatError(
        op.start,
        `operation has a duplicate key :${KEYS[key]}`,
        'each key may appear only once',
      );
    }
    seen |= key < 0 ? 0 : 1 << key;
    skipColon(lexer);
    if (key === 0) readType(lexer, op);
    else if (key === 3) {
      peekEdn(lexer);
      const at = lexer.at;
      const isNil = readEdnScalar(lexer) === EDN_FORM.nil;
      lexer.at = at;
      skipForm(lexer);
      op.value = isNil ? -1 : at;
    } else if (key < 0) skipForm(lexer);
    else readField(lexer, op, key);
  }
  lexer.at++;
  op.end = lexer.at;
  if (op.end - op.start > MAX_OPERATION_BYTES) {
    const problem = `operation is too large (${op.end - op.start} bytes)`;
    throw new LogFormatError(op.start, problem, `the limit is ${MAX_OPERATION_BYTES} bytes`);
  }
}

/** A larger operation could not be converted to a string for display. */
const MAX_OPERATION_BYTES = 2 ** 28;

/** If the keyword or string at the cursor is in `names`, consumes it and returns its index. Otherwise returns -1. */
export function matchKeyword(lexer: EdnLexer, names: readonly Uint8Array[]): number {
  const { bytes } = lexer;
  const opening = peekEdn(lexer);
  if (opening !== 34 && (opening !== 58 || lexer.isJson)) return -1;
  // Some EDN-to-JSON converters keep the colon of a keyword in the string.
  const start = lexer.at + (opening === 34 && bytes[lexer.at + 1] === 58 ? 2 : 1);
  const first = bytes[start];
  for (let k = 0; k < names.length; k++) {
    const name = names[k]!;
    if (name[0] !== first) continue;
    let p = 1;
    while (p < name.length && bytes[start + p] === name[p]) p++;
    if (p < name.length) continue;
    const next = bytes[start + p]!;
    if (opening === 34 ? next !== 34 : !endsWord(next)) continue;
    lexer.at = start + p + (opening === 34 ? 1 : 0);
    return k;
  }
  return -1;
}

function readType(lexer: EdnLexer, op: OperationMap): void {
  op.type = matchKeyword(lexer, TYPE_NAMES);
  if (op.type < 0)
    throw unexpectedFormError(
      lexer,
      `one of ${TYPES.map((type) => (lexer.isJson ? `"${type}"` : `:${type}`)).join(', ')}`,
    );
}

function readField(lexer: EdnLexer, op: OperationMap, key: number): void {
  peekKeepingTag(lexer);
  const at = lexer.at;
  const value = readEdnValue(lexer, 'the value of a key');
  const token = Number.isNaN(value) ? NO_TOKEN : value;
  if (key === 1) op.f = token;
  else if (key === 2) op.process = parseDigitString(lexer, at) ?? token;
  else if (key === 6) op.key = token;
  else if (key === 7) op.isFinal = lexerText(lexer, at, lexer.at) === 'true';
  else if (Number.isInteger(token)) op[key === 4 ? 'time' : 'index'] = token;
  else if (token !== NO_TOKEN && key === 5) {
    // Only `:index` must be an integer. A non-integer `:time` is ignored, because the log's order is what counts.
    const problem = `:index is ${lexerText(lexer, at, Math.min(lexer.at, at + 30))}`;
    throw new LogFormatError(at, problem, 'expected an integer');
  }
}

/** Returns the number in a quoted string of digits, such as "12". Some tools write process numbers this way. */
function parseDigitString({ bytes, at }: EdnLexer, from: number): number | undefined {
  if (bytes[from] !== 34 || at - from > 17 || at - from < 3) return undefined;
  let value = 0;
  for (let p = from + 1; p < at - 1; p++) {
    const digit = bytes[p]! - 48;
    if (digit < 0 || digit > 9) return undefined;
    value = value * 10 + digit;
  }
  return value;
}
