import {
  add,
  type FakeService,
  type FakeTask,
  get,
  set,
  sleep,
} from '../../../../../test/support/fake-service/program.js';
import {
  createFakeScenario,
  describeFakeRun,
  shareFakeService,
} from '../../../../../test/support/fake-service/run-fake.js';
import { ATOMIC, exactlyOnce, LOST_UPDATE } from '../../../../../test/support/fake-service/services.js';
import type { RunResult } from '../../../../run/result.js';
import { limitAgeOfGiven, UnusableMembersError } from './store-marks.js';

// Several scenarios on a fake service that has started once. Each is checked on its own excerpt of the history.

const PAY_TWICE = createFakeScenario(['pay', 'pay']);
const PAY_AND_CANCEL = createFakeScenario(['pay', 'cancel']);
const CANCEL_TWICE = createFakeScenario(['cancel', 'cancel']);
const FAULTS = createFakeScenario(['pay']);
const MINUTE = 60e9;

function* subtract(): FakeTask {
  yield* add('total', -1);
}

function countSerialRuns({ checks }: RunResult): number {
  const { serialRuns, borrowedRuns = 0 } = checks[0].coverage.counts;
  return serialRuns - borrowedRuns;
}

test('a finding belongs to its own scenario only', () => {
  const { compare } = shareFakeService({ ...LOST_UPDATE, cancel: subtract }, PAY_TWICE);
  expect([CANCEL_TWICE, PAY_TWICE, CANCEL_TWICE, FAULTS].map((one) => describeFakeRun(compare(one)))).toEqual([
    'pass',
    expect.stringMatching(/^fail: .*pay and pay.*is 5 instead of 10/),
    'pass',
    'pass',
  ]);
});

test('a scenario borrows the serial runs of an earlier one with the same state, but not with another', () => {
  const { compare } = shareFakeService(ATOMIC, PAY_TWICE);
  const afterPayment = createFakeScenario(['pay', 'pay'], {}, ['pay']);
  // The first has an idle run, two of the request and one of the pair. Each ends with a run that shows that the service still works.
  expect([PAY_TWICE, PAY_TWICE, afterPayment].map((one) => countSerialRuns(compare(one)))).toEqual([5, 1, 5]);
});

test('each starting state is prepared from the first, whatever came between', () => {
  const service: FakeService = {
    ...ATOMIC,
    *cancel() {
      if ((yield* get('total')) !== 5) return 409;
      yield* set('cancelled', 1);
      return 200;
    },
  };
  const { compare } = shareFakeService(service, PAY_TWICE);
  const afterPayment = createFakeScenario(['cancel', 'cancel'], {}, ['pay']);
  const verdicts = [afterPayment, PAY_TWICE, afterPayment, CANCEL_TWICE].map((one) => compare(one).verdict.verdict);
  expect(verdicts).toEqual(['pass', 'pass', 'pass', 'unknown']);
});

test('a later scenario works after the two fresh starts of a control, and does not repeat them', () => {
  let starts = 0;
  const service: FakeService = {
    *pay(member) {
      yield* LOST_UPDATE.pay(member);
      // The value rises with each run, like a balance in memory, but it is no time.
      yield* set('version', 4096 * member.readClock());
    },
    *cancel({ readClock }) {
      yield* subtract();
      yield* set('version', 4096 * readClock());
    },
    *start() {
      starts++;
      yield* sleep(1);
    },
  };
  const { compare, notices } = shareFakeService(service, CANCEL_TWICE);
  expect([describeFakeRun(compare(CANCEL_TWICE)), starts]).toEqual(['pass', 3]);
  const afterPayment = createFakeScenario(['cancel', 'cancel'], {}, ['pay']);
  expect([afterPayment, PAY_TWICE].map((one) => describeFakeRun(compare(one)))).toEqual([
    'pass',
    expect.stringMatching(/^fail: .*pay and pay.*is 5 instead of 10/),
  ]);
  expect([starts, notices]).toEqual([3, [expect.stringMatching(/start twice more.*version\.value/)]]);
});

describe('members that refuse a request', () => {
  /** It serves `limit` requests in each incarnation, and never a cancellation before a payment. */
  const limitedTo = (limit: number): FakeService => ({
    *pay({ memory }) {
      memory.served = (memory.served ?? 0) + 1;
      if (memory.isLimited) return 429;
      yield* add('total', 5);
      return 200;
    },
    *cancel({ memory }) {
      memory.isLimited = Number(memory.served >= limit);
      return (yield* get('total')) > 0 && !memory.isLimited ? 200 : 409;
    },
  });

  test('are unusable if a request that has worked no longer does', () => {
    const { compare } = shareFakeService(limitedTo(1), PAY_TWICE);
    compare(PAY_TWICE);
    expect(() => compare(CANCEL_TWICE)).toThrow(
      /^"pay" worked at first, but not after the stores were restored\. To avoid/,
    );
  });

  test('are unusable too if they acknowledge what they remember, and no longer write it', () => {
    const forgetful: FakeService = {
      *pay({ memory }) {
        if (!memory.isDone) yield* add('total', 5);
      },
      *cancel({ memory }) {
        memory.isDone = 1;
        yield* subtract();
      },
    };
    const { compare } = shareFakeService(forgetful, PAY_TWICE);
    compare(PAY_TWICE);
    compare(CANCEL_TWICE);
    expect(() => compare(PAY_TWICE)).toThrow(UnusableMembersError);
  });

  test('are not unusable if the state explains it', () => {
    const { compare } = shareFakeService(limitedTo(Infinity), PAY_TWICE);
    compare(PAY_TWICE);
    expect(describeFakeRun(compare(CANCEL_TWICE))).toMatch(/^unknown: "cancel" returned \{"status":409\}/);
  });
});

test('serial runs that have aged are repeated, without fresh members', () => {
  const service: FakeService = {
    *pay({ memory }) {
      yield* add('total', memory.price ?? 5);
    },
    *start({ memory }) {
      yield* sleep(60_000);
      memory.price = 7;
    },
  };
  const { compare, sleep: wait, notices } = shareFakeService(service, PAY_TWICE);
  compare(PAY_TWICE);
  wait(MINUTE);
  expect([describeFakeRun(compare(PAY_TWICE)), notices]).toEqual(['pass', []]);
});

test('an expired token renews "given" only for its operation, until a second operation has one', () => {
  const one = { maxAges: new Map([['confirm', 15]]) };
  const two = { maxAges: new Map([...one.maxAges, ['pay', 40]]) };
  expect([limitAgeOfGiven(one, ['pay', 'confirm']), limitAgeOfGiven(one, ['pay'])]).toEqual([15, Infinity]);
  expect([limitAgeOfGiven({}, ['pay']), limitAgeOfGiven(two, ['cancel'])]).toEqual([Infinity, 15]);
});

describe('a timer that is slower than the idle run', () => {
  const withTimer = (service: FakeService): FakeService => ({
    ...service,
    cancel: subtract,
    *start() {
      for (;;) {
        yield* sleep(60_000);
        yield* exactlyOnce(add('sweeps', 1));
      }
    },
  });

  // It fires once in each case: in a serial run, or in one of the trials.
  const leadsMs = Array.from({ length: 12 }, (_, i) => 3100 + 150 * i);
  function compareAtTick(service: FakeService, leadMs: number) {
    const { compare, sleep: wait, notices } = shareFakeService(withTimer(service), PAY_AND_CANCEL);
    wait(MINUTE - leadMs * 1e6);
    const result = compare(PAY_AND_CANCEL);
    return { text: describeFakeRun(result), notices, bookkeeping: result.checks[0].coverage.comparison!.bookkeeping };
  }

  test('neither accuses the service nor forces fresh members', () => {
    const results = leadsMs.map((ms) => compareAtTick(ATOMIC, ms));
    expect(results.filter(({ text, notices }) => text !== 'pass' || notices.length > 0)).toEqual([]);
    expect(results.filter(({ bookkeeping }) => bookkeeping.includes('sweeps')).length).toBeGreaterThan(
      leadsMs.length / 2,
    );
  });

  test('is no step of a request, even if it fires in each of its serial runs', () => {
    const slow = createFakeScenario(['pay'], { wait: '25s' });
    for (let second = 0; second < 60; second += 5) {
      const { compare, sleep: wait } = shareFakeService(withTimer(ATOMIC), slow);
      wait(second * 1e9);
      expect(compare(slow).verdict.verdict).toBe('pass');
    }
  });

  test('does not hide a bug', () => {
    for (const ms of leadsMs) expect(compareAtTick(LOST_UPDATE, ms).text).toMatch(/^fail: .*total/);
  });
});

test('a member that remembers gets a notice with the data and the waiver', () => {
  const service: FakeService = {
    *pay({ memory }) {
      memory.price = (memory.price ?? 0) + 5;
      yield* add('total', memory.price);
    },
  };
  const { compare, notices } = shareFakeService(service, PAY_TWICE);
  expect(compare(PAY_TWICE).verdict.verdict).toBe('pass');
  expect(notices).toEqual([
    expect.stringMatching(/start twice more.*total.value/),
    expect.stringMatching(/fresh members.* in total.value.*compare: \{ignore: \[total.value\]\}/),
  ]);
});
