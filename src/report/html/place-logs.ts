import type { History } from '../../history/history.js';
import { truncateText } from '../../support/format-text.js';
import { maskPasswords, redactUrls } from '../../support/redact.js';
import { escapeTerminal } from '../escape.js';
import type { PlacedLog } from './packed-format.js';

/** What one incarnation printed. The text is read on demand, so that only one log is in memory at a time. */
export interface NodeLog {
  file: string;
  /** The index of the incarnation in the history's `processes`. */
  process: number;
  /** `times[i]` is the time of `lines[i]` on the history's clock, if that is known. */
  read(): { lines: readonly string[]; times: readonly (number | undefined)[] };
}

const MAX_LINES_PER_PAGE = 10_000;
const MAX_LINES_PER_LOG = 2000;
const MAX_LINE_LENGTH = 400;

/** The simulator rounds the time of a line to a microsecond. */
const ROUNDING_NS = 501;

// biome-ignore lint/suspicious/noControlCharactersInRegex: a color code begins with the escape character
const COLOR_CODES = /\x1b\[[0-9;]*m/g;

/**
 * Assigns each line that has a time to its incarnation's last event up to that time. Of a long log, keeps the lines
 * around the event `focusRow`, or the last ones if the log has no times.
 */
export function placeLogs(history: History, logs: readonly NodeLog[], focusRow: number): PlacedLog[] {
  if (logs.length === 0) return [];
  const rowsByProcess = new Map(logs.map(({ process }) => [process, [] as number[]]));
  for (let row = 0; row < history.length; row++) {
    const { k } = history.kinds[history.kind[row]!]!;
    // A node cannot react to a message that did not reach it.
    if (k !== 'drop' && k !== 'hold') rowsByProcess.get(history.process[row]!)?.push(row);
  }
  const maxLines = Math.min(MAX_LINES_PER_LOG, Math.ceil(MAX_LINES_PER_PAGE / logs.length));
  const focusTime = (history.time[focusRow] ?? 0) + ROUNDING_NS;
  return logs.map(({ file, process, read }) => {
    const { lines, times } = read();
    const rows = rowsByProcess.get(process)!;
    const firstLater = times.findIndex((time) => time !== undefined && time > focusTime);
    const middle = firstLater < 0 ? lines.length : firstLater;
    const start = Math.max(0, Math.min(middle - Math.ceil(maxLines / 2), lines.length - maxLines));
    let current = 0;
    const placed = lines.slice(start, start + maxLines).map((line, i) => {
      const [text, time] = [cleanLine(line), times[start + i]];
      if (time === undefined || rows.length === 0) return { text };
      while (current + 1 < rows.length && history.time[rows[current + 1]!]! <= time + ROUNDING_NS) current++;
      return { text, time, at: rows[current]! };
    });
    return { file, process, lines: placed, firstLine: start + 1, lineCount: lines.length };
  });
}

/** Masks before the final cut, which could remove the `@` that identifies a URL's password. */
function cleanLine(line: string): string {
  const masked = redactUrls(maskPasswords(line.slice(0, 2 * MAX_LINE_LENGTH).replace(COLOR_CODES, '')));
  return truncateText(escapeTerminal(masked.replaceAll('\t', '  ')), MAX_LINE_LENGTH);
}
