import { add, type FakeService, get, set, setIfAbsent } from '../../../../../test/support/fake-service/program.js';
import { compareFakeService, createFakeScenario } from '../../../../../test/support/fake-service/run-fake.js';
import { keyedRandom } from '../../../../hosts/node-api/random.js';

const RACE = createFakeScenario(['pay', 'pay']);
const MINUTE_MS = 60e3;
const MONTH_MS = 30 * 24 * 60 * MINUTE_MS;

test('a lost renewal shows in a time that lies ahead', () => {
  const racy: FakeService = {
    *pay({ readClock }) {
      yield* set('paid-until', ((yield* get('paid-until')) || readClock()) + MONTH_MS);
    },
  };
  const atomic: FakeService = {
    *pay({ readClock }) {
      yield* setIfAbsent('paid-until', readClock());
      yield* add('paid-until', MONTH_MS);
    },
  };
  const found = compareFakeService(racy, RACE);
  expect(found).toMatchObject({ rule: 'no-serial-order', paths: ['paid-until.value'], ignorable: [] });
  expect(found.text).toContain('is <time +30d> instead of <time +60d>');
  expect(compareFakeService(atomic, RACE).verdict).toBe('pass');
});

test.each([1, 7, 600])('a time with up to %d minutes of jitter is no difference', (minutes) => {
  for (let seed = 1; seed <= 5; seed++) {
    const random = keyedRandom(seed, 'jitter', 'n1');
    let draws = 0;
    const service: FakeService = {
      *pay({ readClock }) {
        yield* add('total', 5);
        yield* set('due', readClock() + MONTH_MS + Math.round(minutes * MINUTE_MS * random(draws++)));
      },
    };
    expect(compareFakeService(service, RACE).text).toBe('pass');
  }
});
