import { add, type FakeService, set, sleep } from '../../../test/support/fake-service/program.js';
import { compareFakeService, createFakeScenario } from '../../../test/support/fake-service/run-fake.js';

// Numbers that the members' own timers change.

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
