import {
  add,
  type FakeService,
  type FakeTask,
  get,
  remove,
  set,
  sleep,
} from '../../../../../test/support/fake-service/program.js';
import {
  createFakeScenario,
  describeFakeRun,
  runFakeService,
} from '../../../../../test/support/fake-service/run-fake.js';
import { createRepairingService, exactlyOnce } from '../../../../../test/support/fake-service/services.js';

// Each part of the follow-up prevents one false alarm. Its test has that correct service, and a similar one with a real bug.

const FAULTS = createFakeScenario(['pay']);
const run = (service: FakeService, scenario = FAULTS) => describeFakeRun(runFakeService(service, scenario));

test('a differing state is watched for all of the patience, but no longer', () => {
  expect(run(createRepairingService(15_000))).toBe('pass');
  expect(run(createRepairingService(600_000))).toMatch(/^fail: .*receipts lacks a row/);
});

test('a half-done request is sent again', () => {
  const writingWith = (write: typeof set | typeof add): FakeService => ({
    *pay() {
      yield* write('order', 1);
      yield* write('receipt', 1);
    },
  });
  expect(run(writingWith(set))).toMatch(/^pass; .*only sending it again completed it/);
  expect(run(writingWith(add))).toMatch(/^fail: compare\/not-atomic/);
});

test('a restart without a request shows what every start writes', () => {
  const startingWith = (start: NonNullable<FakeService['start']>): FakeService => ({
    *pay() {
      yield* add('total', 5);
    },
    start,
  });
  expect(run(startingWith(() => exactlyOnce(add('starts', 1))))).toBe('pass');
  expect(run(startingWith(() => set('total', 0)))).toMatch(/^fail: .*total/);
});

test('the serial runs are watched too, because a restart may do at once what a timer does late', () => {
  function shipping(timerMs: number): FakeService {
    function* ship() {
      if (yield* get('order')) yield* set('shipped', 1);
    }
    return {
      *pay({ memory, spawn }) {
        yield* exactlyOnce(set('order', 1));
        // Each order resets the timer.
        const order = (memory.order = (memory.order ?? 0) + 1);
        function* awaitTimer() {
          yield* sleep(timerMs);
          if (memory.order === order) yield* ship();
        }
        spawn(awaitTimer());
      },
      start: ship,
    };
  }
  expect(run(shipping(15_000))).toBe('pass');
  expect(run(shipping(1e9))).toMatch(/^fail: .*shipped has an extra row/);
});

test('the first requests after a fault may fail, but the service must work again', () => {
  const failingFor = (requests: number): FakeService => ({
    *pay({ memory }) {
      if (memory.failures-- > 0) return 500;
      try {
        yield* add('total', 5);
        return 200;
      } catch {
        memory.failures = requests;
        return 500;
      }
    },
  });
  expect(run(failingFor(4))).toBe('pass');
  expect(run(failingFor(Infinity))).toMatch(/^unknown: the service did not recover from a lost reply/);
});

test('with fresh members, a request that always fails the second time says nothing about recovery', () => {
  const service: FakeService = {
    *pay() {
      if (yield* get('paid')) return 500;
      yield* set('paid', 1);
      return 200;
    },
  };
  expect(run(service, createFakeScenario(['pay'], { fresh: true }))).toBe(
    'pass; whether the service recovers from a fault in pay, which fails whenever it is repeated',
  );
});

test('two successes are compared with requests that do not wait for background work', () => {
  function listViolations(isCancelable: boolean): string[] {
    function* finishJob() {
      yield* sleep(50);
      yield* set('job', 0);
    }
    const service: FakeService = {
      *pay({ spawn }) {
        yield* set('job', 1);
        yield* add('total', 5);
        yield* sleep(20);
        if (isCancelable) spawn(finishJob());
        else yield* set('job', 0);
      },
      *cancel() {
        if (!(yield* get('job'))) return 409;
        yield* set('job', 0);
        return 200;
      },
    };
    const { checks } = runFakeService(service, createFakeScenario(['pay', 'cancel']));
    return checks[0].violations.map(({ rule }) => rule);
  }
  expect([listViolations(true), listViolations(false)]).toEqual([[], ['both-succeeded']]);
});

describe('a job that a crash has left in a known queue', () => {
  const TAKEN = 'asynq:{default}:active';
  const redelivering = (write: typeof set | typeof add, leaseMs: number): FakeService => {
    function* work() {
      yield* exactlyOnce(write('points', 10));
      yield* exactlyOnce(remove(TAKEN));
    }
    return {
      *pay() {
        yield* exactlyOnce(set(TAKEN, 1));
        yield* work();
      },
      *start() {
        if (!(yield* get(TAKEN))) return;
        yield* sleep(leaseMs);
        if (yield* get(TAKEN)) yield* work();
      },
    };
  };
  const CRASH_AFTER_WORK = createFakeScenario(['pay'], { first: 'crash after INCRBY points' });

  test('is awaited although the data looks right, and in the simulator for as long as its default lease', () => {
    expect(run(redelivering(set, 200_000))).toBe('pass');
    expect(run(redelivering(add, 200_000), CRASH_AFTER_WORK)).toMatch(/^fail: .*points, value 20/);
  });

  test('is awaited in a hurried run too', () => {
    expect(describeFakeRun(runFakeService(redelivering(add, 20_000), FAULTS, 'nats'))).toMatch(/^fail: .*points/);
  });

  test('is awaited although a job in another state is stuck in the same table', () => {
    const JOBS = 'pgboss.job';
    function* saveJob(state: string): FakeTask {
      yield { command: 'UPSERT', key: JOBS, value: 0, row: { id: 1, state } };
    }
    function* work(write: typeof set | typeof add) {
      yield* exactlyOnce(write('points', 10));
      yield* exactlyOnce(saveJob('completed'));
    }
    // After a restart, an active job is delivered again, but no worker takes a job that was only created.
    const writingWith = (write: typeof set | typeof add): FakeService => ({
      *pay() {
        for (const state of ['created', 'active']) yield* exactlyOnce(saveJob(state));
        yield* work(write);
      },
      *start() {
        if (Object(yield* get(JOBS)).state !== 'active') return;
        yield* sleep(200_000);
        if (Object(yield* get(JOBS)).state === 'active') yield* work(write);
      },
    });
    const scenario = createFakeScenario(['pay'], { first: `crash after UPSERT ${JOBS}` });
    expect(run(writingWith(add), scenario)).toMatch(/^fail: .*points, value 20/);
    expect(run(writingWith(set), scenario)).toMatch(/^pass/);
  });

  test('is named if it never comes back', () => {
    expect(run(redelivering(set, 1e9))).toMatch(/^pass; .*a job was left there/);
  });
});

test.each<[string, (isDamaged: boolean) => FakeTask<unknown>]>([
  ['other data', (isDamaged) => set('task', isDamaged ? 2 : 1)],
  [
    'less data',
    function* (isDamaged) {
      if (!isDamaged) yield* set('task', 1);
    },
  ],
])('a member that leaves %s after faults is restarted once, instead of for each trial', (_, runTask) => {
  const leaking: FakeService = {
    *pay({ memory }) {
      const leaked = memory.leaked ?? 0;
      memory.leaked = leaked + 1;
      for (const key of ['a', 'b', 'c']) yield* get(key);
      memory.leaked = leaked;
      yield* set('order', 1);
      yield* runTask(leaked >= 2);
    },
  };
  expect(run(leaking)).toMatch(/^pass(?!.*fresh members).*recovers from its faults without a restart/);
});

test('a member that no longer saves its work after a fault does not pass', () => {
  const dropping: FakeService = {
    *pay({ memory }) {
      if (memory.isBusy) return;
      memory.isBusy = 1;
      for (const key of ['a', 'b']) yield* get(key);
      memory.isBusy = 0;
      yield* set('task', 1);
    },
  };
  expect(run(dropping)).toMatch(/^unknown: .*changed nothing/);
});
