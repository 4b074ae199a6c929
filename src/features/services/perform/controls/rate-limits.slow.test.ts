import {
  add,
  type FakeService,
  get,
  remove,
  set,
  setIfAbsent,
  sleep,
} from '../../../../../test/support/fake-service/program.js';
import { compareFakeService, createFakeScenario } from '../../../../../test/support/fake-service/run-fake.js';

const RACE = createFakeScenario(['pay', 'pay']);

test.each([
  [2, 300, 403],
  [3, 360, 403],
  [3, 420, 503],
  [3, 420, { status: 200, body: { errors: ['throttled'] } }],
  [4, 560, 429],
])('a limit of %d requests in %d ms that replies %j does not hide a lost update', (limit, windowMs, refusal) => {
  const limited = (isAtomic: boolean): FakeService => ({
    *pay({ memory, readClock }) {
      const admittedAt = Object.values(memory);
      if (admittedAt.filter((time) => time > readClock() - windowMs).length >= limit) return refusal;
      memory[admittedAt.length] = readClock();
      yield* isAtomic ? add('total', 1) : set('total', 1 + (yield* get('total')));
      return 200;
    },
  });
  expect(compareFakeService(limited(false), RACE).rule).toBe('no-serial-order');
  expect(compareFakeService(limited(true), RACE).verdict).toBe('pass');
});

test('a limit that follows the lookup of a session does not hide a lost update', () => {
  const service: FakeService = {
    *pay({ memory, readClock }) {
      yield* get('session');
      const admittedAt = Object.values(memory);
      if (admittedAt.filter((time) => time > readClock() - 370).length >= 3) return 403;
      memory[admittedAt.length] = readClock();
      yield* set('total', 1 + (yield* get('total')));
      return 200;
    },
  };
  expect(compareFakeService(service, RACE).rule).toBe('no-serial-order');
});

test('a lock that refuses a request needs no fresh members, even if it outlasts the reply', () => {
  function* finish() {
    yield* sleep(30);
    yield* add('total', 1);
    yield* remove('lock');
  }
  const service: FakeService = {
    *pay({ spawn }) {
      if (!(yield* setIfAbsent('lock', 1))) return 409;
      spawn(finish());
      return 202;
    },
  };
  const { verdict, notes } = compareFakeService(service, RACE);
  expect(verdict).toBe('pass');
  expect(notes).toEqual({ 'refused-under-conflict': ['pay + pay'] });
});
