import {
  add,
  type FakeMember,
  type FakeService,
  type FakeTask,
  get,
  set,
  sleep,
} from '../../../../../test/support/fake-service/program.js';
import { compareFakeService, createFakeScenario } from '../../../../../test/support/fake-service/run-fake.js';
import { ATOMIC, LOST_UPDATE } from '../../../../../test/support/fake-service/services.js';

// Data that the members' own timers, or their reads, change.

const RACE = createFakeScenario(['pay', 'pay']);

describe('a column that both a timer and an update change', () => {
  const service: FakeService = {
    *pay() {
      yield* add('credits', 100);
      yield* add('payments', 1);
    },
    *start() {
      for (;;) {
        yield* add('credits', -1);
        yield* sleep(500);
      }
    },
  };

  test('is undecided', () => {
    expect(compareFakeService(service, RACE).text).toMatch(
      /^unknown: .*credits.value cannot be compared, because both a timer and an update change it/,
    );
  });

  test('passes once it is ignored', () => {
    const scenario = createFakeScenario(['pay', 'pay'], { compare: { ignore: ['credits.value'] } });
    expect(compareFakeService(service, scenario)).toMatchObject({ verdict: 'pass', usedWaivers: ['credits.value'] });
  });
});

test.each([1, 2, 3, 4, 5, 6, 7, 8])('a gauge that drifts at random is bookkeeping, with the seed %d', (seed) => {
  const service: FakeService = {
    *pay() {
      yield* add('payments', 1);
    },
    *start() {
      for (let random = seed; ; yield* sleep(50)) {
        random = (random * 48271) % 2147483647;
        yield* set('load', random % 1000);
      }
    },
  };
  expect(compareFakeService(service, RACE)).toMatchObject({ verdict: 'pass', bookkeeping: ['load.value'] });
});

describe('a time of last use that is renewed only once it is old', () => {
  const withLastSeen = (pay: FakeService['pay']): FakeService => ({
    *pay(member) {
      const now = member.readClock();
      if (now - (yield* get('seen')) > 3500) yield* set('seen', now);
      yield* pay(member);
    },
  });
  const AFTER_A_PAYMENT = createFakeScenario(['pay', 'pay'], {}, ['pay']);

  test('is bookkeeping', () => {
    expect(compareFakeService(withLastSeen(ATOMIC.pay), AFTER_A_PAYMENT)).toMatchObject({
      verdict: 'pass',
      bookkeeping: ['seen.value'],
    });
  });

  test('hides no bug', () => {
    expect(compareFakeService(withLastSeen(LOST_UPDATE.pay), AFTER_A_PAYMENT)).toMatchObject({
      verdict: 'fail',
      paths: ['total.value'],
    });
  });
});

test('a row that only the first of two reads creates is compared', () => {
  function* findOrCreateCart({ generateId }: FakeMember): FakeTask {
    if (!(yield* get('carts'))) yield { command: 'UPSERT', key: 'carts', value: 0, row: { id: generateId() } };
  }
  const service: FakeService = {
    show: findOrCreateCart,
    *pay(member) {
      yield* findOrCreateCart(member);
      yield* add('total', 5);
    },
  };
  const scenario = createFakeScenario(['pay', 'pay'], { reads: ['show'] });
  expect(compareFakeService(service, scenario)).toMatchObject({ verdict: 'fail', paths: ['carts'], bookkeeping: [] });
});
