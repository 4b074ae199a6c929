import { LogFormatError } from '../../../../history/logs/log-format-error.js';
import type { LogSource } from '../../../../history/logs/source.js';

const LINE =
  /^(?:.*\bjepsen\.util\s+-\s+)?(\S+)[ \t]+(:?(?:invoke|ok|fail|info))[ \t]+(\S+)[ \t]*((?:[^\t])*)(?:\t(.*))?$/;

/** Whether the start of a log looks like Jepsen's history.txt or console output: `0  :invoke  :read  nil`. */
export function isJepsenText(head: string): boolean {
  return /^(?:.*\bjepsen\.util\s+-\s+)?[^\s{([;#]+[ \t]+:(invoke|info)[ \t]+:/.test(head);
}

/** The start of an operation, even a damaged one. Such a line is never taken for a part of an error message. */
const OPERATION_START = /^(?:.*\bjepsen\.util\s+-\s+)?(?:\S+[ \t]+:(?:invoke|ok|fail|info)\b|\d+ *\t|\d+ +:)/;

interface TextOperation {
  /** The operation as an EDN map, without its error and closing brace. */
  fields: string;
  /** The lines of the error. Jepsen prints it unescaped, so it may have several. */
  error: string[];
  /** Whether the lines that follow may continue this operation. */
  canContinue: boolean;
  /** Whether its type is written as a keyword. */
  hasColon: boolean;
}

/** Converts a text log to EDN operation maps, preserving line numbers. Throws LogFormatError at an invalid line. */
export function convertToOperationMaps(source: LogSource): LogSource {
  const lines = source.bytes.toString('utf8', 0, source.size).split('\n');
  const maps = lines.map(() => '');
  let current: TextOperation | undefined;
  let currentLine = 0;
  let at = 0;
  for (const [number, raw] of lines.entries()) {
    const line = raw.trimEnd();
    const from = at;
    at += Buffer.byteLength(raw) + 1;
    if (line === '') continue;
    if (current?.canContinue && !OPERATION_START.test(line) && !isOperationWithoutColons(line, current)) {
      current.error.push(line);
      continue;
    }
    if (current !== undefined) maps[currentLine] = formatOperationMap(current);
    current = parseOperation(line, from);
    if (number === lines.length - 1) rejectTruncatedValue(line, from);
    currentLine = number;
  }
  if (current !== undefined) maps[currentLine] = formatOperationMap(current);
  const text = Buffer.from(`${maps.join('\n')}\0`);
  return { name: source.name, bytes: text, size: text.length - 1 };
}

/** Types may be written without a colon, but in a log that has colons, "no info found" is prose. */
function isOperationWithoutColons(line: string, previous: TextOperation): boolean {
  return !previous.hasColon && LINE.test(line);
}

/** A last line without a newline may have lost its value, which would then be read as nil or as a symbol. */
function rejectTruncatedValue(line: string, at: number): void {
  const [, process, , , value, error] = LINE.exec(line)!;
  if (process === ':nemesis' || error !== undefined || !['', 'n', 'ni'].includes(value!)) return;
  throw new LogFormatError(at, 'the last operation is truncated', 'complete the line, or delete it');
}

function parseOperation(line: string, at: number): TextOperation {
  const match = LINE.exec(line);
  if (match === null) {
    const hint = 'expected a process, a type (:invoke, :ok, :fail or :info), an :f and a value';
    throw new LogFormatError(at, 'invalid operation', hint);
  }
  const [, process, type, f, value, error = ''] = match;
  // The nemesis prints arbitrary text as its value, and its operations are not checked.
  const isNemesis = process === ':nemesis';
  return {
    fields: `{:process ${process}, :type ${type}, :f ${f}, :value ${value === '' || isNemesis ? 'nil' : value}`,
    error: error === '' ? [] : [error],
    canContinue: error !== '' || isNemesis,
    hasColon: type!.startsWith(':'),
  };
}

function formatOperationMap({ fields, error }: TextOperation): string {
  return error.length === 0 ? `${fields}}` : `${fields}, :error ${JSON.stringify(error.join('\n'))}}`;
}
