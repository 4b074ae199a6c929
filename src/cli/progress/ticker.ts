import { Worker } from 'node:worker_threads';
import type { DetailObserver } from '../../support/activity.js';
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
  setStatus(task: object, status: TaskStatus | undefined): void;
  /** The detail of this process is shown, or else that of the worker which has had one longest. */
  setDetail: DetailObserver;
  currentDetail(): string | undefined;
  /** Sets or withdraws escaped lines for standard error. They appear once the command has taken a few seconds. */
  setNotice(notice: string | undefined): void;
  /** Prints those lines now. */
  flushNotice(): void;
  /** All other output must be printed by `print` inside this function, so that the ticker keeps out of its way. */
  aroundOutput(print: () => void): void;
}

interface TaskStatus extends Omit<ProgressStatus, 'shownAt' | 'line'> {
  formatLine(detail: string | undefined): string;
}

export function createProgressTicker(
  writeError: (text: string) => void,
  startThread = startTickerThread,
  now = readSharedClock,
): ProgressTicker {
  const startedAt = now();
  const memory = createBoardMemory({ startedAt, printedAt: startedAt, isDrawn: false });
  const board = openProgressBoard(memory);
  const statuses = new Map<object, TaskStatus & { shownAt: number }>();
  const details = new Map<object | undefined, { text: string; shownAt: number }>();
  const chooseDetail = () => details.get(undefined) ?? [...details.values()][0];
  let hasThread = false;

  function ensureThread(): void {
    if (!hasThread) startThread(memory);
    hasThread = true;
  }

  function flushNotice(): void {
    board.update((state) => state.notice === undefined || writeError(takeNotice(state, now())));
  }

  function publishStatus(): void {
    const status = [...statuses.values()].at(-1);
    const detail = chooseDetail();
    // The main thread may block at any moment from now on, and could not start the other then.
    if (status !== undefined) ensureThread();
    board.update((state) => {
      state.status = status && {
        ...status,
        label: status.label.slice(0, MAX_TEXT_LENGTH),
        line: status.formatLine(detail?.text).slice(0, MAX_TEXT_LENGTH),
        shownAt: Math.max(status.shownAt, detail?.shownAt ?? 0),
      };
      if (status !== undefined || !state.isDrawn) return;
      writeError(ERASE_LINE);
      state.isDrawn = false;
    });
  }

  return {
    setStatus(task, status) {
      if (!statuses.delete(task) && status === undefined) return;
      if (status !== undefined) statuses.set(task, { ...status, shownAt: now() });
      publishStatus();
    },
    setDetail(text, worker) {
      if (text !== undefined) details.set(worker, { text, shownAt: now() });
      else if (!details.delete(worker)) return;
      publishStatus();
    },
    currentDetail: () => chooseDetail()?.text,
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
