/**
 * The times at which the lines of a log arrived. They are kept in a file of their own, so that the log stays exactly
 * what the process printed. Each entry `COUNT TIME` means that the log had COUNT complete lines at TIME, in ns.
 */
export interface LineTimes {
  /** Notes that these bytes were appended to the log just now. */
  append(bytes: Buffer): void;
  text(): string;
}

/** Keeps the file smaller than a full log. Later lines have no time. */
const MAX_ENTRIES = 200_000;
const LINE_FEED = 0x0a;

/** Returns the path of the times for the log at `logPath`. */
export function lineTimesPath(logPath: string): string {
  return logPath.replace(/\.log$/, '.times');
}

export function createLineTimes(now: () => number): LineTimes {
  const entries: string[] = [];
  let count = 0;
  return {
    append(bytes) {
      const before = count;
      for (let at = bytes.indexOf(LINE_FEED); at >= 0; at = bytes.indexOf(LINE_FEED, at + 1)) count++;
      if (count > before && entries.length < MAX_ENTRIES) entries.push(`${count} ${now()}\n`);
    },
    text: () => entries.join(''),
  };
}

/** Returns the time of each of a log's first lines, at most `lineCount`. Stops at a malformed entry. */
export function parseLineTimes(text: string, lineCount: number): number[] {
  const times: number[] = [];
  for (const [, count, time] of text.matchAll(/(\d{1,9}) (\d{1,18})\n/gy))
    while (times.length < Math.min(Number(count), lineCount)) times.push(Number(time));
  return times;
}
