import { add, type FakeService, type FakeStep, type FakeTask, get, set, sleep } from './program.js';

/** The fake services that several test files use. */

export const ATOMIC: FakeService = {
  *pay() {
    yield* add('total', 5);
  },
};

export const LOST_UPDATE: FakeService = {
  *pay() {
    yield* set('total', (yield* get('total')) + 5);
  },
};

/** Sends a single command again if its connection breaks. The store recognizes the repetition, so it takes effect once. */
export function* exactlyOnce(command: FakeTask<unknown>): FakeTask {
  const step = command.next().value as FakeStep;
  try {
    yield step;
  } catch {
    yield step;
  }
}

/** A crash may come between its two writes. It adds the missing receipt this long after its restart. */
export function createRepairingService(repairsAfterMs: number): FakeService {
  return {
    *pay() {
      yield* exactlyOnce(add('total', 5));
      yield* exactlyOnce(add('receipts', 1));
    },
    *start() {
      const missing = (yield* get('total')) / 5 - (yield* get('receipts'));
      yield* sleep(repairsAfterMs);
      if (missing > 0) yield* add('receipts', missing);
    },
  };
}
