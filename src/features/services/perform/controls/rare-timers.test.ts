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
  compareFakeService,
  createFakeScenario,
  shareFakeService,
} from '../../../../../test/support/fake-service/run-fake.js';
import { ATOMIC, LOST_UPDATE } from '../../../../../test/support/fake-service/services.js';

const RACE = createFakeScenario(['pay', 'pay']);

/** Its timer fires once, right after the second request. */
const withReport = ({ pay }: FakeService): FakeService => ({
  *pay(member) {
    member.memory.served = (member.memory.served ?? 0) + 1;
    yield* pay(member);
  },
  *start({ memory }) {
    while (memory.served !== 2) yield* sleep(20);
    yield* add('reports', 1);
  },
});

test('a timer that fires during one serial run needs no fresh members', () => {
  const { text, bookkeeping } = compareFakeService(withReport(ATOMIC), RACE);
  expect([text, bookkeeping]).toEqual(['pass', ['reports']]);
});

test('it hides no bug', () => {
  expect(compareFakeService(withReport(LOST_UPDATE), RACE)).toMatchObject({ verdict: 'fail', paths: ['total.value'] });
});

test('a dry run does not wait for that timer', () => {
  const { preview, now } = shareFakeService(withReport(ATOMIC), RACE, 'nats');
  expect(preview(RACE).paths).toEqual([{ path: 'reports', reason: 'unsteady' }]);
  expect(now()).toBeLessThan(5e9);
});

test('work that is only sometimes quick enough is still compared', () => {
  const service: FakeService = {
    *pay({ memory }) {
      memory.owed = (memory.owed ?? 0) + 1;
      memory.served = (memory.served ?? 0) + 1;
      yield* add('total', 5);
    },
    *start({ memory }) {
      for (;;) {
        while (!memory.owed) yield* sleep(20);
        const owed = memory.owed;
        yield* sleep(memory.served === 2 ? 1 : 50);
        memory.owed -= owed;
        yield* set('receipts', (yield* get('receipts')) + owed);
      }
    },
  };
  const scenario = createFakeScenario(['pay', 'pay'], { wait: '40ms' });
  expect(compareFakeService(service, scenario).bookkeeping).toEqual([]);
});

test('a step that a timer has sent in the first serial runs by chance does not leave the faults undecided', () => {
  const service: FakeService = {
    *pay({ memory }) {
      memory.served = (memory.served ?? 0) + 1;
      yield* add('total', 5);
    },
    *start({ memory }) {
      for (const count of [1, 2]) {
        while (memory.served !== count) yield* sleep(20);
        yield* get('settings');
      }
    },
  };
  const { text } = compareFakeService(service, createFakeScenario(['pay'], { crashes: 'none' }));
  expect(text).toMatch(/^pass;.*"lost reply to GET settings", because not every serial run had its step/);
});

describe('a timer that follows a request after minutes', () => {
  const FAULTS = createFakeScenario(['pay']);
  /** A fault between the two writes is watched for long, so that the timer fires. */
  const withTimer = (write: typeof set | typeof add, tick: () => FakeTask): FakeService => ({
    *pay() {
      yield* write('order', 1);
      yield* write('receipt', 1);
    },
    *start() {
      for (let pause = 15_000; ; pause = 200_000) {
        yield* sleep(pause);
        yield* tick();
      }
    },
  });
  function* countVisitors(): FakeTask {
    if (yield* get('order')) yield* set('visitors', 1);
  }

  test('is bookkeeping if it only derives data', () => {
    const { verdict, bookkeeping } = compareFakeService(withTimer(set, countVisitors), FAULTS);
    expect([verdict, bookkeeping]).toEqual(['pass', ['visitors']]);
  });

  test('hides no bug', () => {
    expect(compareFakeService(withTimer(add, countVisitors), FAULTS)).toMatchObject({ rule: 'not-atomic' });
  });

  test('is compared if it uses up the data of the request', () => {
    function* relay(): FakeTask {
      const ordered = yield* get('order');
      if (!ordered) return;
      yield* add('shipped', ordered);
      yield* remove('order');
    }
    expect(compareFakeService(withTimer(add, relay), FAULTS)).toMatchObject({ verdict: 'fail', bookkeeping: [] });
  });

  test('is compared if only a fault gives it work', () => {
    function* refund(): FakeTask {
      if ((yield* get('order')) && !(yield* get('receipt'))) yield* set('refund', 1);
    }
    expect(compareFakeService(withTimer(set, refund), FAULTS)).toMatchObject({ verdict: 'fail', bookkeeping: [] });
  });
});
