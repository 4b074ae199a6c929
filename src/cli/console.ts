import type { Readable, Writable } from 'node:stream';
import type { AppContext, ProgressLine } from '../app/context.js';
import { escapeTerminal } from '../report/escape.js';
import { PLAIN_LAYOUT, type TextLayout, truncateToWidth } from '../report/terminal/layout.js';
import { ANSI_COLORS, NO_COLORS } from '../report/terminal/palette.js';
import { formatJoinEvent } from './output/join-events.js';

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

/** The default time between progress lines when the output is not a terminal. */
const LOG_INTERVAL_MS = 60_000;

/**
 * On a terminal, progress is one line that is overwritten. In a log, an occasional line shows that the process is not
 * hung.
 */
export function createProgressLine(
  console: CliConsole,
  now: () => number = () => performance.now(),
  logIntervalMs = LOG_INTERVAL_MS,
): ProgressLine {
  const isDumb = console.env.TERM === 'dumb';
  let lastWrittenAt = now();
  let isVisible = false;
  return {
    show(label, text) {
      const columns = isDumb ? undefined : console.columns('err');
      const name = escapeTerminal(label);
      if (columns !== undefined) {
        // The text must fit on one row, because a wrapped line cannot be overwritten.
        console.err(
          `\r\u001b[K${truncateToWidth(`${truncateToWidth(name, Math.floor(columns / 2))}: ${escapeTerminal(text)}`, columns - 1)}`,
        );
        isVisible = true;
      } else if (now() - lastWrittenAt >= logIntervalMs) {
        console.err(`${name}: ${escapeTerminal(text)}\n`);
        lastWrittenAt = now();
      }
    },
    clear() {
      if (isVisible) console.err('\r\u001b[K');
      isVisible = false;
    },
  };
}

/** Returns a function that prints a line in place of the progress line. A notice may quote text from the queue. */
export function createNotifier(console: CliConsole): (notice: string) => void {
  const clearLine = console.columns('err') === undefined || console.env.TERM === 'dumb' ? '' : '\r\u001b[K';
  return (notice) => console.err(`${clearLine}${escapeTerminal(notice)}\n`);
}

/** Returns the context in which the application layer shows its progress on this console. */
export function contextOf(console: CliConsole): AppContext {
  const { program, env, interruptible } = console;
  return {
    program,
    env,
    interruptible,
    openProgress: ({ logIntervalMs, isMinor } = {}) =>
      createProgressLine(isMinor ? { ...console, columns: () => undefined } : console, undefined, logIntervalMs),
    onJoin: (event) => console.err(`${formatJoinEvent(event, program).map(escapeTerminal).join('\n')}\n`),
    onNotice: createNotifier(console),
  };
}
