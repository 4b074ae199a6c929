import { add, type FakeService, type FakeStep, type FakeTask, get, set, setIfAbsent, sleep } from './program.js';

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

/** The state goes through 1, 2 and 3, and `show` returns it. The last two steps are made by a job, or by the request itself. */
export function createProgressService(usesJob: boolean): FakeService {
  function* advance(): FakeTask {
    for (const state of [2, 3]) {
      yield* sleep(10);
      yield* set('state', state);
    }
  }
  return {
    protocol: 'postgresql',
    *pay({ spawn }) {
      yield* set('state', 1);
      if (usesJob) spawn(advance());
      else yield* advance();
    },
    *show() {
      return { status: 200, body: { state: yield* get('state') } };
    },
  };
}

/** `pay` stores the key `job`. Its job competes with `cancel` for a claim, and then calls `finish` whether it has won or not. */
export function createClaimService(finish: () => FakeTask<unknown>): FakeService {
  function* job(): FakeTask {
    yield* sleep(10);
    yield* setIfAbsent('decision', 1);
    yield* finish();
  }
  return {
    *pay({ spawn }) {
      yield* set('job', 1);
      spawn(job());
    },
    *cancel() {
      return (yield* setIfAbsent('decision', 2)) ? 200 : 409;
    },
  };
}
