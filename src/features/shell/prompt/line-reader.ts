import { clearLine, createInterface, cursorTo } from 'node:readline';
import { Readable } from 'node:stream';
import type { CliConsole } from '../../../cli/console.js';
import { escapeTerminal } from '../../../report/escape.js';
import { MAX_HISTORY_LINES, openCommandHistory } from './command-history.js';
import { createLineLimiter } from './line-limit.js';

/** Reads standard input line by line. On a terminal, it shows a prompt and offers editing, history and completion. */
export interface LineReader {
  isInteractive: boolean;
  /** Returns the next line, or undefined at the end of the input. Lines that arrive early are queued. */
  read(): Promise<string | undefined>;
  /** Calls `write`, and keeps what it writes from mixing with a line that is being edited. */
  writeAbovePrompt(write: () => void): void;
  /** Discards the queued lines, ends the input and restores the terminal. */
  close(): void;
}

export interface LineReaderOptions {
  /** Appears in the prompt, and names the history file. */
  name: string;
  /** Returns the candidates, and the end of `line` that they would replace. */
  complete(line: string): [string[], string];
  /** Ctrl-C was typed. It sends no signal while readline controls the terminal. */
  onInterrupt(): void;
}

/** Reading pauses at this many queued lines, so that a long script is not held in memory. */
const MAX_QUEUED_LINES = 1000;

export function openLineReader(console: CliConsole, { name, complete, onInterrupt }: LineReaderOptions): LineReader {
  const { stream, terminal } = console.openInput?.() ?? { stream: Readable.from([]) };
  const history = terminal && openCommandHistory(name, console.env);
  const prompt = `${name}> `;
  const canEdit = terminal !== undefined && console.env.TERM !== 'dumb';
  const limiter = terminal === undefined ? stream.pipe(createLineLimiter()) : undefined;
  const lines = createInterface({
    input: limiter ?? stream,
    output: terminal,
    terminal: canEdit,
    // Until the first `read`, readline must not draw a prompt around keys that are typed ahead.
    prompt: '',
    completer: complete,
    history: history?.lines ?? [],
    historySize: MAX_HISTORY_LINES,
    crlfDelay: Number.POSITIVE_INFINITY,
  });
  const queue: string[] = [];
  let waiting: ((line: string | undefined) => void) | undefined;
  let isClosed = false;

  function deliver(line: string | undefined): void {
    const resolve = waiting!;
    waiting = undefined;
    lines.setPrompt('');
    resolve(line);
  }

  /** Restoring a closed terminal is another error, which must not close the input again. */
  function closeInput(): void {
    if (isClosed) return;
    isClosed = true;
    lines.close();
    if (limiter !== undefined) stream.unpipe(limiter);
  }

  function eraseEditedLine(): void {
    if (!canEdit || isClosed) return;
    cursorTo(terminal, 0);
    clearLine(terminal, 0);
  }

  lines.on('line', (line) => {
    history?.add(line);
    if (waiting !== undefined) deliver(line);
    else if (queue.push(line) >= MAX_QUEUED_LINES && terminal === undefined) lines.pause();
  });
  lines.on('close', () => {
    isClosed = true;
    if (waiting === undefined) return;
    terminal?.write('\n');
    deliver(undefined);
  });
  lines.on('SIGINT', onInterrupt);
  // Readline pauses the input after Ctrl-Z and `fg`.
  lines.on('SIGCONT', () => lines.prompt(true));
  // A terminal that has been closed fails with EIO, which ends the input.
  lines.on('error', closeInput);
  stream.on('error', closeInput);

  return {
    isInteractive: terminal !== undefined,
    async read() {
      const queued = queue.shift();
      if (queued !== undefined) {
        // The line was typed or pasted while another ran. Showing it again puts it above its own output.
        eraseEditedLine();
        terminal?.write(`${prompt}${escapeTerminal(queued)}\n`);
        return queued;
      }
      if (isClosed) return undefined;
      return new Promise((resolve) => {
        waiting = resolve;
        if (terminal === undefined) return void lines.resume();
        lines.setPrompt(prompt);
        lines.prompt(true);
      });
    },
    writeAbovePrompt(write) {
      if (waiting !== undefined || lines.line !== '') eraseEditedLine();
      write();
      if (waiting !== undefined && terminal !== undefined) lines.prompt(true);
    },
    close() {
      queue.length = 0;
      closeInput();
    },
  };
}
