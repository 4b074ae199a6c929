import type { Readable, Writable } from 'node:stream';
import type { AppContext, ProgressLine, ProgressOptions } from '../app/context.js';
import { escapeTerminal } from '../report/escape.js';
import { PLAIN_LAYOUT, type TextLayout } from '../report/terminal/layout.js';
import { ANSI_COLORS, NO_COLORS } from '../report/terminal/palette.js';
import type { Activity } from '../support/activity.js';
import { truncateToWidth } from '../support/text/display-width.js';
import { formatJoinEvent } from './output/join-events.js';
import { ERASE_LINE } from './progress/board.js';
import { ELAPSED_COLUMNS } from './progress/schedule.js';
import type { ProgressTicker } from './progress/ticker.js';

/** A command's access to its process: output streams, environment and signals. Tests substitute their own. */
export interface CliConsole extends Pick<AppContext, 'program' | 'env' | 'interruptible'> {
  /** Writes results to standard output. */
  out(text: string): void;
  /** Writes errors and progress to standard error. */
  err(text: string): void;
  /** Returns the terminal's width, or undefined if the stream is not a terminal. */
  columns(stream: 'out' | 'err'): number | undefined;
  /**
   * Opens standard input as a stream. `terminal` is where to show a line that is being edited, and is set only if a
   * user types the input. Absent if there is no input.
   */
  openInput?(): { stream: Readable; terminal?: Writable | undefined };
  /** Without it, progress appears only on a terminal, and only when it changes. */
  ticker?: ProgressTicker | undefined;
}

/**
 * Returns the layout for a stream. Colors are used only on a terminal, and never if NO_COLOR is set
 * (https://no-color.org).
 */
export function layoutFor(console: CliConsole, stream: 'out' | 'err', isVerbose?: boolean): TextLayout {
  const width = console.columns(stream);
  if (width === undefined) return { ...PLAIN_LAYOUT, isVerbose };
  const isPlain = (console.env.NO_COLOR ?? '') !== '' || console.env.TERM === 'dumb';
  return { palette: isPlain ? NO_COLORS : ANSI_COLORS, width, isTerminal: true, isVerbose };
}

/** Returns false if the user has switched progress off. */
export function wantsProgress(env: CliConsole['env']): boolean {
  return env.TOUCHSTONE_PROGRESS !== 'off';
}

/** Returns the width of the terminal on which a line can be overwritten, if standard error is one. */
function progressColumns(console: CliConsole): number | undefined {
  return console.env.TERM === 'dumb' ? undefined : console.columns('err');
}

/**
 * On a terminal, progress is one line that is overwritten. The console's ticker redraws it while it stands still, and prints
 * it now and then to a log.
 */
export function createProgressLine(
  console: CliConsole,
  { logIntervalMs, isMinor }: ProgressOptions = {},
): ProgressLine {
  let isVisible = false;
  const progress: ProgressLine = {
    show(label, text) {
      if (!wantsProgress(console.env)) return;
      const columns = progressColumns(console);
      const name = escapeTerminal(label);
      const line = `${columns === undefined ? name : truncateToWidth(name, Math.floor(columns / 2))}: ${escapeTerminal(text)}`;
      const isTerminal = columns !== undefined;
      const formatLine = (detail: string | undefined) => fitLine(line, detail, columns, ELAPSED_COLUMNS);
      console.ticker?.setStatus(progress, { label, formatLine, isTerminal, logIntervalMs });
      if (!isTerminal || isMinor) return;
      console.err(`${ERASE_LINE}${fitLine(line, console.ticker?.currentDetail(), columns, 0)}`);
      isVisible = true;
    },
    clear() {
      console.ticker?.setStatus(progress, undefined);
      if (isVisible) console.err(ERASE_LINE);
      isVisible = false;
    },
  };
  return progress;
}

/** On a terminal, the text must fit on one row, because a wrapped line cannot be overwritten. `line` keeps at least a third of it. */
function fitLine(line: string, detail: string | undefined, columns: number | undefined, margin: number): string {
  const ending = detail === undefined ? '' : `; ${escapeTerminal(detail)}`;
  if (columns === undefined) return line + ending;
  const width = Math.max(1, columns - 1 - margin);
  return truncateToWidth(truncateToWidth(line, Math.max(Math.ceil(width / 3), width - ending.length)) + ending, width);
}

/** Shows an activity if it takes a while. Returns the function that ends it. */
export function showActivity(console: CliConsole, { label, text }: Activity): () => void {
  const progress = createProgressLine(console, { isMinor: true });
  progress.show(label, text);
  return progress.clear;
}

/** Returns a function that prints a line in place of the progress line. A notice may quote text from the queue. */
export function createNotifier(console: CliConsole): (notice: string) => void {
  const clearLine = progressColumns(console) === undefined ? '' : ERASE_LINE;
  return (notice) => console.err(`${clearLine}${escapeTerminal(notice)}\n`);
}

/** Returns the context in which the application layer shows its progress on this console. */
export function contextOf(console: CliConsole): AppContext {
  const { program, env, interruptible } = console;
  return {
    program,
    env,
    interruptible,
    openProgress: (options) => createProgressLine(console, options),
    onJoin: (event) => console.err(`${formatJoinEvent(event, program).map(escapeTerminal).join('\n')}\n`),
    onNotice: createNotifier(console),
  };
}
