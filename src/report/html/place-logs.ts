import type { History } from '../../history/history.js';
import { escapeTerminal } from '../escape.js';
import { cleanLogLine, LOG_ROUNDING_NS, type NodeLog } from '../node-log.js';
import type { PlacedLog } from './packed-format.js';

const MAX_LINES_PER_PAGE = 10_000;
const MAX_LINES_PER_LOG = 2000;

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
  const focusTime = (history.time[focusRow] ?? 0) + LOG_ROUNDING_NS;
  return logs.map(({ file, process, member, read }) => {
    const { lines, times } = read();
    const rows = rowsByProcess.get(process)!;
    const firstLater = times.findIndex((time) => time !== undefined && time > focusTime);
    const middle = firstLater < 0 ? lines.length : firstLater;
    const start = Math.max(0, Math.min(middle - Math.ceil(maxLines / 2), lines.length - maxLines));
    let current = 0;
    const placed = lines.slice(start, start + maxLines).map((line, i) => {
      const text = cleanLogLine(line);
      const time = times[start + i];
      if (time === undefined) return { text };
      if (process < 0 || rows.length === 0) return { text, time };
      while (current + 1 < rows.length && history.time[rows[current + 1]!]! <= time + LOG_ROUNDING_NS) current++;
      return { text, time, at: rows[current]! };
    });
    const author = escapeTerminal(member ?? history.processes[process]?.participant ?? file);
    return { file, author, process, lines: placed, firstLine: start + 1, lineCount: lines.length };
  });
}
