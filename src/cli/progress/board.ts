/** The memory that the main thread shares with the ticker's thread. See ProgressTicker. */
export interface ProgressBoard {
  /** Lets `change` read and modify the state, and print. The other thread waits meanwhile. */
  update(change: (state: BoardState) => void): void;
}

/** Times are values of `readSharedClock`. */
export interface BoardState {
  startedAt: number;
  /** When either thread last printed anything. */
  printedAt: number;
  /** Whether the ticker has left a line on the terminal, which must be erased before other output. */
  isDrawn: boolean;
  status?: ProgressStatus | undefined;
  /** Whole lines that wait until the command has taken a while. */
  notice?: string | undefined;
}

/** What a command is doing. */
export interface ProgressStatus {
  /** Names the phase. */
  label: string;
  /** The escaped text with its label. On a terminal, it leaves room for `ELAPSED_COLUMNS`. */
  line: string;
  shownAt: number;
  isTerminal: boolean;
  /** The longest time between lines in a log, if it is not the usual one. */
  logIntervalMs?: number | undefined;
}

export const ERASE_LINE = '\r\u001b[K';

/** Returns milliseconds. Unlike `performance.now`, it has one origin in all threads. */
export function readSharedClock(): number {
  return Number(process.hrtime.bigint() / 1_000_000n);
}

/** With a line and a notice of this length, the state fits into its memory however they are encoded. */
export const MAX_TEXT_LENGTH = 2000;
const MEMORY_BYTES = 65_536;
const LOCK = 0;
const LENGTH = 1;
const HEADER_BYTES = 8;
/** A thread that prints to a full pipe holds the lock for as long as that takes, and must not stop the other. */
const LOCK_TIMEOUT_MS = 1000;

export function createBoardMemory(initial: BoardState): SharedArrayBuffer {
  const memory = new SharedArrayBuffer(MEMORY_BYTES);
  store(memory, initial);
  return memory;
}

export function openProgressBoard(memory: SharedArrayBuffer): ProgressBoard {
  const header = new Int32Array(memory, 0, 2);
  return {
    update(change) {
      while (Atomics.exchange(header, LOCK, 1) === 1 && Atomics.wait(header, LOCK, 1, LOCK_TIMEOUT_MS) !== 'timed-out');
      try {
        const state = JSON.parse(Buffer.from(memory, HEADER_BYTES, header[LENGTH]).toString());
        change(state);
        store(memory, state);
      } finally {
        Atomics.store(header, LOCK, 0);
        Atomics.notify(header, LOCK);
      }
    },
  };
}

function store(memory: SharedArrayBuffer, state: BoardState): void {
  new Int32Array(memory, 0, 2)[LENGTH] = Buffer.from(memory, HEADER_BYTES).write(JSON.stringify(state));
}
