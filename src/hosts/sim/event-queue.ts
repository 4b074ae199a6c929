import type { Timer } from '../../node-api/program.js';

/** The simulator's virtual clock and pending actions: a binary heap ordered by time, then by scheduling order. */
export interface EventQueue {
  now(): number;
  schedule(time: number, action: () => void): Timer;
  /** Advances the clock to the next action and runs it. Returns false if there is none. */
  step(): boolean;
}

export function createEventQueue(): EventQueue {
  const heap: Entry[] = [];
  let clock = 0;
  let scheduled = 0;

  function push(entry: Entry): void {
    let index = heap.length;
    heap.push(entry);
    while (index > 0) {
      const parent = (index - 1) >> 1;
      if (!isBefore(entry, heap[parent]!)) break;
      heap[index] = heap[parent]!;
      index = parent;
    }
    heap[index] = entry;
  }

  function pop(): Entry | undefined {
    const top = heap[0];
    const last = heap.pop();
    if (top === undefined || last === undefined || heap.length === 0) return top;
    let index = 0;
    for (;;) {
      let child = 2 * index + 1;
      if (child >= heap.length) break;
      if (child + 1 < heap.length && isBefore(heap[child + 1]!, heap[child]!)) child++;
      if (!isBefore(heap[child]!, last)) break;
      heap[index] = heap[child]!;
      index = child;
    }
    heap[index] = last;
    return top;
  }

  return {
    now: () => clock,
    schedule(time, action) {
      const cancel = () => {
        entry.action = undefined;
      };
      const entry: Entry = { time: Math.max(time, clock), number: scheduled++, action, cancel };
      push(entry);
      return entry;
    },
    step() {
      for (let entry = pop(); entry !== undefined; entry = pop()) {
        if (entry.action === undefined) continue;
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
  /** Undefined once canceled. */
  action: (() => void) | undefined;
}

function isBefore(a: Entry, b: Entry): boolean {
  return a.time < b.time || (a.time === b.time && a.number < b.number);
}
