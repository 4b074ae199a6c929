import { escapeTerminal } from '../report/escape.js';
import { PLAIN_LAYOUT, type TextLayout, truncateToWidth } from '../report/terminal/layout.js';
import { ANSI_COLORS, NO_COLORS } from '../report/terminal/palette.js';

/** The world outside a command: where it writes, and what it may know of its surroundings. */
export interface CliConsole {
  /** Results, for people and pipes. */
  out(text: string): void;
  /** Everything else. */
  err(text: string): void;
  /** Columns of the terminal that it writes to; undefined where that is none. */
  columns(stream: 'out' | 'err'): number | undefined;
  env: Readonly<Record<string, string | undefined>>;
  /** Does some work that the user may interrupt; the signal says so. */
  interruptible<T>(work: (signal: AbortSignal) => Promise<T>): Promise<T>;
  /** The words that call this program from where the user stands: `npx touchstone`. */
  program: readonly string[];
}

/** What a stream is written on. Colours are for people who look, and did not ask for none (https://no-color.org). */
export function layoutFor(console: CliConsole, stream: 'out' | 'err'): TextLayout {
  const width = console.columns(stream);
  if (width === undefined) return PLAIN_LAYOUT;
  const isPlain = (console.env.NO_COLOR ?? '') !== '' || console.env.TERM === 'dumb';
  return { palette: isPlain ? NO_COLORS : ANSI_COLORS, width, isTerminal: true };
}

/** What is going on while something takes long. */
export interface ProgressLine {
  /** `about`: what it is that takes long. */
  show(label: string, text: string): void;
  clear(): void;
}

/** In a log, where nothing can be overwritten, a line is worth its while so many ms after the last one. */
const LOG_INTERVAL_MS = 60_000;

/** On a terminal a line that overwrites itself; elsewhere a line now and then, so that nobody thinks it hangs. */
export function createProgressLine(console: CliConsole, now: () => number = () => performance.now()): ProgressLine {
  const isDumb = console.env.TERM === 'dumb';
  let lastWrittenAt = now();
  let isVisible = false;
  return {
    show(label, text) {
      const columns = isDumb ? undefined : console.columns('err');
      const name = escapeTerminal(label);
      if (columns !== undefined) {
        // A line that is folded could not be overwritten.
        console.err(
          `\r\u001b[K${truncateToWidth(`${truncateToWidth(name, Math.floor(columns / 2))}: ${escapeTerminal(text)}`, columns - 1)}`,
        );
        isVisible = true;
      } else if (now() - lastWrittenAt >= LOG_INTERVAL_MS) {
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
