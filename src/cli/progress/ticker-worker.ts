import { writeSync } from 'node:fs';
import { workerData } from 'node:worker_threads';
import { openProgressBoard, readSharedClock } from './board.js';
import { createProgressSchedule } from './schedule.js';

// This module is the entry point of the ticker's thread. See ProgressTicker.

const TICK_MS = 100;
/** A worker's `process.stderr` goes through the main thread, which may be blocked. */
const STDERR = 2;

const board = openProgressBoard(workerData);
const takeText = createProgressSchedule();

setInterval(() => {
  try {
    board.update((state) => {
      const text = takeText(state, readSharedClock());
      if (text !== '') writeSync(STDERR, text);
    });
  } catch {
    // The pipe is full or closed. The state is unchanged, so the next tick tries again.
  }
}, TICK_MS);
