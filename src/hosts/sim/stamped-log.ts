import { createBoundedLog } from '../process/bounded-log.js';
import { createLogWindow, quoteLogTail } from '../process/log-tail.js';

/** The output of one incarnation, within the size limit of a log on a broker. */
export interface StampedLog {
  /** Appends output. Each line that it begins is stamped with `time`, in ns, unless that is undefined. */
  append(text: string, time: number | undefined, hasPrompts?: boolean): void;
  /** Returns the last lines, trimmed and without stamps. They are kept even past the size limit. */
  tail(): string;
  text(): string;
}

/** Text that follows a prompt after this many ns begins a line of its own, because it needs its own time. */
const LONGEST_LINE = 50e6;

export function createStampedLog(): StampedLog {
  const beginning: Buffer[] = [];
  const log = createBoundedLog((bytes) => beginning.push(bytes));
  const end = createLogWindow();
  let isAtLineStart = true;
  let lineStartedAt = 0;
  return {
    append(text, time, hasPrompts = false) {
      if (text === '') return;
      end.append(Buffer.from(text));
      const stamp = time === undefined ? '' : `[t=${(time / 1e9).toFixed(6)}] `;
      const followsPrompt = hasPrompts && (time ?? 0) - lineStartedAt > LONGEST_LINE && !/^\r?\n/.test(text);
      const start = isAtLineStart ? stamp : followsPrompt ? `\n${stamp}` : '';
      const stamped = start + text.replace(/\n(?!$)/g, `\n${stamp}`);
      if (start !== '' || text.includes('\n')) lineStartedAt = time ?? 0;
      isAtLineStart = text.endsWith('\n');
      log.append(Buffer.from(stamped));
    },
    tail: () => quoteLogTail(end.text()),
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
