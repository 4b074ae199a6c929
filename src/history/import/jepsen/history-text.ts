import { LogFormatError } from '../log-format-error.js';
import type { LogSource } from '../source.js';

const LINE =
  /^(?:.*\bjepsen\.util\s+-\s+)?(\S+)[ \t]+(:?(?:invoke|ok|fail|info))[ \t]+(\S+)[ \t]*((?:[^\t])*)(?:\t(.*))?$/;

/** Whether a log begins as Jepsen's history.txt does, or as what Jepsen writes on the screen: `0  :invoke  :read  nil`. */
export function isJepsenText(head: string): boolean {
  return /^(?:.*\bjepsen\.util\s+-\s+)?[^\s{([;#]+[ \t]+:(invoke|info)[ \t]+:/.test(head);
}

/** The same log as operation maps, each on its own line. Throws LogProblem at a line that is no operation. */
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
        'this line is no operation',
        'expected a process, :invoke, :ok, :fail or :info, :f and a value',
      );
    const [, process, type, f, value, error] = match;
    const errorField = error === undefined || error === '' ? '' : `, :error ${JSON.stringify(error)}`;
    return `{:process ${process}, :type ${type}, :f ${f}, :value ${value === '' ? 'nil' : value}${errorField}}`;
  });
  const text = Buffer.from(`${maps.join('\n')}\0`);
  return { name: source.name, bytes: text, size: text.length - 1 };
}
