import { type CliConsole, createProgressLine, layoutFor } from '../../../cli/console.js';
import { escapeTerminal } from '../../../report/escape.js';
import type { TextLayout } from '../../../report/terminal/layout.js';
import { splitMessageLines } from '../../../support/text/plain-text.js';
import type { LineReader } from './line-reader.js';

/** The shell's output. Nodes can cause output at any time, so it must make way for the prompt and the progress line. */
export interface Screen {
  layout(): TextLayout;
  /** Escapes and prints lines. */
  print(...lines: string[]): void;
  /** Prints text that is already escaped and ends with a newline. */
  write(text: string): void;
  /** Like `write`, but to standard error. */
  writeError(text: string): void;
  /** Escapes and prints a message on standard error. */
  warn(message: string): void;
  /** Shows progress, but only while `work` of `withProgress` is taking long. */
  showProgress(text: string): void;
  withProgress<T>(label: string, work: () => Promise<T>): Promise<T>;
}

/** Work that is faster than this shows no progress. */
const PROGRESS_DELAY_MS = 1000;

/** `stream` is where results go. With `--json`, that is standard error. */
export function createScreen(
  console: CliConsole,
  stream: 'out' | 'err',
  input: LineReader,
  isVerbose?: boolean,
): Screen {
  const progress = createProgressLine(console);
  let task: { label: string; startedAt: number } | undefined;

  function writeTo(target: 'out' | 'err', text: string): void {
    progress.clear();
    input.writeAbovePrompt(() => console[target](text));
  }

  const format = (lines: readonly string[]): string => lines.map((line) => `${escapeTerminal(line)}\n`).join('');

  return {
    layout: () => layoutFor(console, stream, isVerbose),
    print: (...lines) => writeTo(stream, format(lines)),
    write: (text) => writeTo(stream, text),
    writeError: (text) => writeTo('err', text),
    warn: (message) => writeTo('err', format(splitMessageLines(message))),
    showProgress(text) {
      if (task !== undefined && performance.now() - task.startedAt >= PROGRESS_DELAY_MS)
        progress.show(task.label, text);
    },
    async withProgress(label, work) {
      task = { label, startedAt: performance.now() };
      try {
        return await work();
      } finally {
        task = undefined;
        progress.clear();
      }
    },
  };
}
