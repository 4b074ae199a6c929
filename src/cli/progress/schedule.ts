import { type BoardState, ERASE_LINE } from './board.js';

/** A command that ends sooner prints no progress to a log. With the start of Node.js and a late tick, a silence stays below 5 s. */
export const FIRST_LINE_MS = 4500;
/** The time between consecutive lines of one phase. */
const LOG_INTERVAL_MS = 9000;
/** After this long without other output, the time between lines grows with the wait, so that a long command does not fill its log. */
const LONG_WAIT_MS = 35_000;
const MAX_LOG_INTERVAL_MS = 60_000;
const REDRAW_MS = 1000;
/** A status that has not changed for this long gets its age, which shows that the command is alive. */
const STALE_MS = 2000;
/** The room for that age. */
export const ELAPSED_COLUMNS = ' (9999 s)'.length;

/** Returns a function to call several times a second. It returns the text to print now, and records that in `state`. */
export function createProgressSchedule(): (state: BoardState, now: number) => string {
  let logged: { label: string; at: number } | undefined;
  let waitingSince = 0;

  function takeStatus(state: BoardState, now: number): string {
    if (state.status === undefined) return '';
    const { label, line, shownAt, isTerminal, logIntervalMs = LOG_INTERVAL_MS } = state.status;
    const isRepeated = label === logged?.label && state.printedAt === logged.at;
    if (state.printedAt !== logged?.at) waitingSince = state.printedAt;
    const waitedMs = state.printedAt - waitingSince;
    const isLongWait = waitedMs >= LONG_WAIT_MS && state.status.logIntervalMs === undefined;
    const usualMs = isRepeated ? logIntervalMs : FIRST_LINE_MS;
    const intervalMs = isLongWait ? Math.min(waitedMs, MAX_LOG_INTERVAL_MS) : usualMs;
    if (now - state.printedAt < (isTerminal ? REDRAW_MS : intervalMs)) return '';
    logged = { label, at: now };
    state.printedAt = now;
    state.isDrawn = isTerminal;
    const text = now - shownAt < STALE_MS ? line : `${line} (${Math.floor((now - shownAt) / 1000)} s)`;
    return isTerminal ? `${ERASE_LINE}${text}` : `${text}\n`;
  }

  return (state, now) =>
    (now - state.startedAt >= FIRST_LINE_MS ? takeNotice(state, now) : '') || takeStatus(state, now);
}

/** Returns the waiting notice, if there is one, and records that it has been printed. */
export function takeNotice(state: BoardState, now: number): string {
  const { notice, status, isDrawn } = state;
  if (notice === undefined) return '';
  Object.assign(state, { notice: undefined, printedAt: now, isDrawn: false });
  return isDrawn || status?.isTerminal ? `${ERASE_LINE}${notice}` : notice;
}
