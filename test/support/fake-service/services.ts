import { add, type FakeService, type FakeTask, get, set, sleep } from './program.js';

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

/** A command whose reply is lost has taken effect, so a program that knows that may go on. */
export function* ignoreLostReply(command: FakeTask<unknown>): FakeTask {
  try {
    yield* command;
  } catch {}
}

/** A crash may come between its two writes. It adds the missing receipt this long after its restart. */
export function createRepairingService(repairsAfterMs: number): FakeService {
  return {
    *pay() {
      yield* ignoreLostReply(add('total', 5));
      yield* ignoreLostReply(add('receipts', 1));
    },
    *start() {
      const missing = (yield* get('total')) / 5 - (yield* get('receipts'));
      yield* sleep(repairsAfterMs);
      if (missing > 0) yield* add('receipts', missing);
    },
  };
}
