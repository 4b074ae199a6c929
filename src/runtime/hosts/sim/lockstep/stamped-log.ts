import { createBoundedLog } from '../../process/bounded-log.js';
import { LOG_TAIL_BYTES, trimLogTail } from '../../process/output-file.js';

/** The output of one incarnation, within the size limit of a log on a broker. */
export interface StampedLog {
  /** Appends output. Each line that it begins is stamped with `time`, in ns, unless that is undefined. */
  append(text: string, time: number | undefined): void;
  /** Returns the last lines, trimmed and without stamps. They are kept even past the size limit. */
  tail(): string;
  text(): string;
}

export function createStampedLog(): StampedLog {
  const beginning: Buffer[] = [];
  const log = createBoundedLog((bytes) => beginning.push(bytes));
  let tail = '';
  let isAtLineStart = true;
  return {
    append(text, time) {
      if (text === '') return;
      tail += text;
      if (tail.length > 2 * LOG_TAIL_BYTES) tail = tail.slice(-LOG_TAIL_BYTES);
      const stamp = time === undefined ? '' : `[t=${(time / 1e9).toFixed(6)}] `;
      const stamped = (isAtLineStart ? stamp : '') + text.replace(/\n(?!$)/g, `\n${stamp}`);
      isAtLineStart = text.endsWith('\n');
      log.append(Buffer.from(stamped));
    },
    tail: () => trimLogTail(tail.slice(-LOG_TAIL_BYTES), tail.length >= LOG_TAIL_BYTES),
    text: () => Buffer.concat([...beginning, log.ending()]).toString(),
  };
}

/** Splits a line of a stamped log into its time in ns, if it has one, and its text. */
export function splitStamp(line: string): { time: number | undefined; text: string } {
  const [stamp = '', seconds] = /^\[t=(\d{1,9}\.\d{6})\] /.exec(line) ?? [];
  return {
    time: seconds === undefined ? undefined : Math.round(Number(seconds) * 1e9),
    text: line.slice(stamp.length),
  };
}
