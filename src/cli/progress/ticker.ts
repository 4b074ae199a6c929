import { Worker } from 'node:worker_threads';
import { compiledEntry } from '../../support/package-root.js';
import {
  createBoardMemory,
  ERASE_LINE,
  MAX_TEXT_LENGTH,
  openProgressBoard,
  type ProgressStatus,
  readSharedClock,
} from './board.js';
import { FIRST_LINE_MS, takeNotice } from './schedule.js';

/**
 * Breaks every silence of a command. Simulations, builds and checkers block the main thread, so that thread only states what
 * it is doing, and a second one prints the statement when nothing has been printed for a while (schedule.ts).
 */
export interface ProgressTicker {
  /** Sets or removes the status of one task. That of the task which changed last is shown. */
  setStatus(task: object, status: Omit<ProgressStatus, 'shownAt'> | undefined): void;
  /** Starts the thread now, because the main thread may not get to it later. */
  expectBlocking(): void;
  /** Sets or withdraws escaped lines for standard error. They appear once the command has taken a few seconds. */
  setNotice(notice: string | undefined): void;
  /** Prints those lines now. */
  flushNotice(): void;
  /** All other output must be printed by `print` inside this function, so that the ticker keeps out of its way. */
  aroundOutput(print: () => void): void;
}

/** Starting the thread costs as much as a short command's work, so it waits this long. */
const THREAD_DELAY_MS = 1000;

export function createProgressTicker(
  writeError: (text: string) => void,
  startThread = startTickerThread,
  now = readSharedClock,
): ProgressTicker {
  const startedAt = now();
  const memory = createBoardMemory({ startedAt, printedAt: startedAt, isDrawn: false });
  const board = openProgressBoard(memory);
  const statuses = new Map<object, ProgressStatus>();
  let hasThread = false;
  setTimeout(() => statuses.size > 0 && ensureThread(), THREAD_DELAY_MS).unref();

  function ensureThread(): void {
    if (!hasThread) startThread(memory);
    hasThread = true;
  }

  function flushNotice(): void {
    board.update((state) => state.notice === undefined || writeError(takeNotice(state, now())));
  }

  return {
    setStatus(task, status) {
      if (!statuses.delete(task) && status === undefined) return;
      if (status !== undefined) {
        const [label, line] = [status.label.slice(0, MAX_TEXT_LENGTH), status.line.slice(0, MAX_TEXT_LENGTH)];
        statuses.set(task, { ...status, label, line, shownAt: now() });
        if (now() - startedAt >= THREAD_DELAY_MS) ensureThread();
      }
      board.update((state) => {
        state.status = [...statuses.values()].at(-1);
        if (state.status !== undefined || !state.isDrawn) return;
        writeError(ERASE_LINE);
        state.isDrawn = false;
      });
    },
    expectBlocking: ensureThread,
    setNotice(notice) {
      board.update((state) => void (state.notice = notice?.slice(-MAX_TEXT_LENGTH)));
      if (notice === undefined) return;
      if (now() - startedAt >= FIRST_LINE_MS) flushNotice();
      else ensureThread();
    },
    flushNotice,
    aroundOutput(print) {
      board.update((state) => {
        if (state.isDrawn) writeError(ERASE_LINE);
        print();
        Object.assign(state, { printedAt: now(), isDrawn: false });
      });
    },
  };
}

function startTickerThread(memory: SharedArrayBuffer): void {
  // NODE_OPTIONS may load hooks, which can need the blocked thread.
  const worker = new Worker(compiledEntry('src/cli/progress/ticker-worker.ts'), {
    workerData: memory,
    execArgv: [],
    env: {},
  });
  // A command works without its progress.
  worker.on('error', () => {}).unref();
}
