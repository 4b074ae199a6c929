import { add, type FakeService, get, set, setIfAbsent } from '../../../../../test/support/fake-service/program.js';
import { compareFakeService, createFakeScenario } from '../../../../../test/support/fake-service/run-fake.js';
import { ATOMIC, LOST_UPDATE } from '../../../../../test/support/fake-service/services.js';

import { UNMOVED_COUNTERS } from './moved-counters.js';

const RACE = createFakeScenario(['pay', 'pay']);

/** Each payment takes a number first, and fails if that has more than six digits. */
function numbering({ pay }: FakeService, isStandalone: boolean): FakeService {
  return {
    protocol: 'postgresql',
    *pay(member) {
      yield* get('invoices');
      if (member.generateId(isStandalone) >= 1e6) return 500;
      yield* pay(member);
      return 200;
    },
  };
}

test.each([
  ['a standalone sequence', true],
  ['the counter of a column', false],
])('if moving %s breaks the service, the trials begin again without that', (_name, isStandalone) => {
  expect(compareFakeService(numbering(ATOMIC, isStandalone), RACE).text).toBe(`pass; ${UNMOVED_COUNTERS}`);
  expect(compareFakeService(numbering(LOST_UPDATE, isStandalone), RACE)).toMatchObject({
    rule: 'no-serial-order',
    paths: ['total.value'],
  });
});

test('the counters of columns stay moved if the standalone sequences explain the error', () => {
  let lastId = 0;
  const service = numbering(
    {
      *pay(member) {
        lastId = member.generateId();
        yield* ATOMIC.pay(member);
      },
    },
    true,
  );
  expect(compareFakeService(service, RACE).verdict).toBe('pass');
  expect(lastId).toBeGreaterThan(1e7);
});

test('an error that only the second of two requests gets is also tried', () => {
  const service: FakeService = {
    protocol: 'postgresql',
    *pay({ generateId }) {
      const total = yield* get('total');
      if (total > 0 && generateId(true) >= 1e6) return 500;
      yield* set('total', total + 5);
      return 200;
    },
  };
  expect(compareFakeService(service, RACE)).toMatchObject({ rule: 'no-serial-order', omissions: [UNMOVED_COUNTERS] });
});

test('an error with another cause leaves the counters moved, and is reported', () => {
  const service: FakeService = {
    protocol: 'postgresql',
    *pay() {
      return (yield* setIfAbsent('paid', 1)) ? 200 : 500;
    },
  };
  const { verdict, notes, omissions } = compareFakeService(service, RACE);
  expect([verdict, notes, omissions]).toEqual(['pass', { 'error-in-serial-run': ['pay + pay'] }, []]);
});

test('an error that does not repeat is not blamed on the counters', () => {
  let requests = 0;
  const service: FakeService = {
    protocol: 'postgresql',
    *pay() {
      yield* get('total');
      if (++requests === 1) return 500;
      yield* add('total', 5);
      return 200;
    },
  };
  expect(compareFakeService(service, RACE)).toMatchObject({ verdict: 'pass', omissions: [] });
});
