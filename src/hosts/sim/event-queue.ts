import TinyQueue from 'tinyqueue';
import type { Timer } from '../node-api/program.js';

/** The simulator's virtual clock and pending actions: a binary heap ordered by time, then by scheduling order. */
export interface EventQueue {
  now(): number;
  schedule(time: number, action: () => void): Timer & { readonly isCanceled: boolean };
  /** Advances the clock to the next action and runs it. Returns false if there is none. */
  step(): boolean;
  countScheduled(): number;
}

export function createEventQueue(): EventQueue {
  const entries = new TinyQueue<Entry>([], (a, b) => a.time - b.time || a.number - b.number);
  let clock = 0;
  let scheduled = 0;

  return {
    now: () => clock,
    countScheduled: () => scheduled,
    schedule(time, action) {
      const cancel = () => {
        entry.isCanceled = true;
      };
      const entry: Entry = { time: Math.max(time, clock), number: scheduled++, action, isCanceled: false, cancel };
      entries.push(entry);
      return entry;
    },
    step() {
      for (let entry = entries.pop(); entry !== undefined; entry = entries.pop()) {
        if (entry.isCanceled) continue;
        clock = entry.time;
        entry.action();
        return true;
      }
      return false;
    },
  };
}

interface Entry extends Timer {
  time: number;
  number: number;
  action: () => void;
  isCanceled: boolean;
}
