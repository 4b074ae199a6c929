import { LogFormatError } from '../log-format-error.js';
import type { LogSource } from '../source.js';

const LINE =
  /^(?:.*\bjepsen\.util\s+-\s+)?(\S+)[ \t]+(:?(?:invoke|ok|fail|info))[ \t]+(\S+)[ \t]*((?:[^\t])*)(?:\t(.*))?$/;

/** Whether the start of a log looks like Jepsen's history.txt or console output: `0  :invoke  :read  nil`. */
export function isJepsenText(head: string): boolean {
  return /^(?:.*\bjepsen\.util\s+-\s+)?[^\s{([;#]+[ \t]+:(invoke|info)[ \t]+:/.test(head);
}

/** Converts a text log to EDN operation maps, preserving line numbers. Throws LogFormatError at an invalid line. */
export function convertToOperationMaps(source: LogSource): LogSource {
  const lines = source.bytes.toString('utf8', 0, source.size).split('\n');
  let at = 0;
  const maps = lines.map((raw) => {
    const line = raw.trimEnd();
    const from = at;
    at += Buffer.byteLength(raw) + 1;
    if (line.trim() === '') return '';
    const match = LINE.exec(line);
    if (match === null)
      throw new LogFormatError(
        from,
        'invalid operation',
        'expected a process, a type (:invoke, :ok, :fail or :info), an :f and a value',
      );
    const [, process, type, f, value, error] = match;
    const errorField = error === undefined || error === '' ? '' : `, :error ${JSON.stringify(error)}`;
    return `{:process ${process}, :type ${type}, :f ${f}, :value ${value === '' ? 'nil' : value}${errorField}}`;
  });
  const text = Buffer.from(`${maps.join('\n')}\0`);
  return { name: source.name, bytes: text, size: text.length - 1 };
}
