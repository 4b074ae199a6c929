import { add, type FakeService, get, set, sleep } from '../../../../../test/support/fake-service/program.js';
import {
  createFakeScenario,
  describeFakeRun,
  runFakeService,
  shareFakeService,
} from '../../../../../test/support/fake-service/run-fake.js';
import { ATOMIC, exactlyOnce, LOST_UPDATE } from '../../../../../test/support/fake-service/services.js';
import { trialResultsOf } from '../../compare/trial-results.js';

// These tests run whole trials on a fake service. follow-up.slow.test.ts has what follows a trial that differs.

const RACE = createFakeScenario(['pay', 'pay']);
const MIXED_RACE = createFakeScenario(['pay', 'cancel']);
const FAULTS = createFakeScenario(['pay']);

describe.each(['sim', 'nats'] as const)('with the waits of the host %s', (host) => {
  const run = (service: FakeService, scenario = RACE) => describeFakeRun(runFakeService(service, scenario, host));

  test('a correct service passes without a note', () => {
    expect([run(ATOMIC), run(ATOMIC, FAULTS)]).toEqual(['pass', 'pass']);
  });

  test('two requests at once lose an update', () => {
    expect(run(LOST_UPDATE)).toMatch(/^fail: compare\/no-serial-order.*\(at once\).*is 5 instead of 10/);
  });

  test('a hold finds a window that requests at once miss', () => {
    const service: FakeService = {
      *pay(member) {
        yield* sleep(70);
        yield* LOST_UPDATE.pay(member);
        yield* sleep(30);
      },
      *cancel() {
        yield* add('total', -1);
      },
    };
    expect(run(service, MIXED_RACE)).toMatch(/^fail: .*\(pay held at SET total\).*is 5 instead of 4/);
  });

  test('a crash comes between two writes', () => {
    const service: FakeService = {
      *pay() {
        yield* exactlyOnce(add('total', 5));
        yield* exactlyOnce(add('receipts', 1));
      },
    };
    expect(run(service, FAULTS)).toMatch(/^fail: compare\/not-atomic.*crash after INCRBY total.*receipts lacks a row/);
  });

  test('a crash after the reply loses acknowledged work', () => {
    function* payLater() {
      yield* sleep(20);
      yield* add('total', 5);
    }
    const service: FakeService = {
      *pay({ spawn }) {
        spawn(payLater());
        yield* sleep(1);
      },
    };
    expect(run(service, FAULTS)).toMatch(/^fail: .*crash at the reply to POST \/pay.*total lacks a row/);
  });

  test('a lost reply makes a retry count twice', () => {
    const service: FakeService = {
      *pay() {
        try {
          yield* add('total', 5);
        } catch {
          yield* add('total', 5);
        }
      },
    };
    expect(run(service, FAULTS)).toMatch(/^fail: .*lost reply to INCRBY total.*is 10 instead of 5/);
  });

  test('a restore that fails is quoted, and no member is blamed', () => {
    expect(run({ ...ATOMIC, restoreError: 'no function slug' })).toMatch(
      /^pass; [^;]*a restore failed[^;]*no function slug/,
    );
  });

  test('a member that remembers earlier trials gets fresh members, and passes', () => {
    const remembering: FakeService = {
      *pay({ memory }) {
        memory.price = (memory.price ?? 0) + 5;
        yield* add('total', memory.price);
      },
    };
    expect(run(remembering)).toMatch(/^pass; .*each trial got fresh members/);
  });

  test('a service that changes nothing is undecided', () => {
    const idle: FakeService = {
      *pay() {
        yield* get('total');
      },
    };
    expect(run(idle)).toMatch(/^unknown: .*changed nothing/);
  });

  test('a member that exits ends the trials, and does not pass', () => {
    const exiting: FakeService = {
      *pay({ exit }) {
        try {
          yield* add('total', 5);
        } catch {
          exit();
        }
      },
    };
    expect(run(exiting, FAULTS)).toMatch(/^unknown: a member has exited/);
  });
});

test('work that outlasts the wait gets a longer one, instead of fresh members', () => {
  function* addReceipt() {
    yield* sleep(400);
    yield* add('receipts', 1);
  }
  const service: FakeService = {
    *pay({ spawn }) {
      yield* add('total', 5);
      spawn(addReceipt());
    },
  };
  expect(describeFakeRun(runFakeService(service, RACE))).toBe('pass');
});

test('a finding is not lost if a request expires while its trial is watched', () => {
  const service: FakeService = {
    *pay(member) {
      if (member.memory.hasExpired) return 409;
      yield* LOST_UPDATE.pay(member);
      return 200;
    },
    *cancel() {
      yield* set('total', (yield* get('total')) - 1);
    },
    *start({ memory }) {
      yield* sleep(15_000);
      memory.hasExpired = 1;
    },
  };
  expect(describeFakeRun(runFakeService(service, MIXED_RACE))).toMatch(/^fail: compare\/no-serial-order/);
});

test('in real time, a serial run that times out once is repeated with the same members', () => {
  const service: FakeService = {
    *pay({ memory }) {
      memory.requests = (memory.requests ?? 0) + 1;
      yield* memory.requests === 2 ? sleep(1e6) : add('total', 5);
    },
  };
  expect(describeFakeRun(runFakeService(service, RACE, 'nats'))).toBe(
    'pass; serial runs that timed out, and were repeated',
  );
});

test('a run is not serial if the work of its first request is unfinished when the second is sent', () => {
  let requests = 0;
  const service: FakeService = {
    *pay() {
      requests++;
      yield* add('total', 5);
    },
    // The first two requests run alone. The third is the first of the pair.
    findUnfinishedWork: () => (requests === 3 ? 'a job is waiting' : undefined),
  };
  expect(describeFakeRun(runFakeService(service, RACE))).toMatch(/^unknown: .*did not settle: a job is waiting/);
});

test('a generated ID that a read returns only after the update causes no note', () => {
  const service: FakeService = {
    *pay(member) {
      yield* set('latest', member.generateId());
    },
    *show() {
      const id = yield* get('latest');
      return { status: 200, body: id === 0 ? [] : [{ id }] };
    },
  };
  expect(describeFakeRun(runFakeService(service, createFakeScenario(['pay', 'show'])))).toBe('pass');
});

test('a request that is refused after each new "given" gets fresh members, which show its race', () => {
  const limited: FakeService = {
    *pay(member) {
      member.memory.requests = (member.memory.requests ?? 0) + 1;
      return member.memory.requests > 2 ? 429 : ((yield* LOST_UPDATE.pay(member)) ?? 200);
    },
  };
  const scenario = { ...RACE, given: [{ operation: 'login', arguments: {} }] } as typeof RACE;
  expect(describeFakeRun(runFakeService(limited, scenario))).toMatch(/^fail: compare\/no-serial-order/);
});

test('an operation that has needed a longer wait twice gets it at once', () => {
  // Every second request writes late.
  const service: FakeService = {
    *pay({ memory, spawn }) {
      memory.served = (memory.served ?? 0) + 1;
      const delayMs = memory.served % 2 === 0 ? 500 : 1;
      function* addLater() {
        yield* sleep(delayMs);
        yield* add('receipts', 1);
      }
      yield* add('total', 5);
      spawn(addLater());
    },
  };
  const { compare } = shareFakeService(service, RACE);
  const lastRounds = [1, 2, 3].map(() => trialResultsOf(compare(RACE).log!).tests.at(-1)!.observations[0].series);
  expect(lastRounds.map((number) => number > 1)).toEqual([true, true, false]);
});

test('a batch of writes every five seconds needs no long wait', () => {
  const service: FakeService = {
    *pay({ memory }) {
      memory.unsaved = 1;
      yield* add('total', 5);
    },
    *start({ memory }) {
      for (let pause = 3200; ; pause = 5000) {
        yield* sleep(pause);
        if (memory.unsaved) yield* set('visited', 1);
        memory.unsaved = 0;
      }
    },
  };
  const scenario = createFakeScenario(['pay', 'pay']);
  const { log } = runFakeService(service, { ...scenario, limits: { ...scenario.limits, patience: 90e9 } });
  const [start, end] = trialResultsOf(log!).tests[0].observations[0].clock!;
  expect(Math.floor((end - start) / 1000)).toBe(6);
});
