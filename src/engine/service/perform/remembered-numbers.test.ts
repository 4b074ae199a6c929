import { type FakeMember, type FakeService, get, set, sleep } from '../../../../test/support/fake-service/program.js';
import { compareFakeService, createFakeScenario } from '../../../../test/support/fake-service/run-fake.js';

const RACE = createFakeScenario(['pay', 'cancel']);

const DURATIONS = [90, 31, 57, 24, 20, 16, 12, 33, 14, 41, 18];

type Change = (balance: number) => number;

/** Keeps the balance in memory, and writes each change to the store. Without a lock, two requests may read the same balance. */
function cachingService(pay: Change, cancel: Change, usesLock: boolean): FakeService {
  const applying = (change: Change) =>
    function* ({ memory }: FakeMember) {
      while (usesLock && memory.lock) yield* sleep(1);
      memory.lock = 1;
      const balance = change(memory.balance ?? 1000);
      yield* set('balance', balance);
      memory.balance = balance;
      memory.lock = 0;
    };
  return { pay: applying(pay), cancel: applying(cancel) };
}

describe.each<[string, Change]>([
  ['a fixed amount', (balance) => balance + 10],
  ['15%', (balance) => Math.round(1.15 * balance)],
  ['1%, in steps that rounding makes uneven', (balance) => Math.round(1.01 * balance)],
])('a balance in memory that grows by %s, and shrinks in between', (_name, pay) => {
  const cancel: Change = (balance) => balance - 3;

  test('does not hide a lost update', () => {
    expect(compareFakeService(cachingService(pay, cancel, false), RACE)).toMatchObject({ rule: 'no-serial-order' });
  });

  test('passes with a lock', () => {
    const { text } = compareFakeService(cachingService(pay, cancel, true), RACE);
    expect(text).toMatch(/^pass; .*each trial got fresh members/);
  });
});

test('a lost update shows although the repeated requests use up the cached balance', () => {
  const spending = (amount: number) =>
    function* ({ memory }: FakeMember) {
      const balance = (memory.balance ?? 55) - amount;
      if (balance < 0) return 409;
      yield* set('balance', balance);
      memory.balance = balance;
      return 200;
    };
  const found = compareFakeService({ pay: spending(10), cancel: spending(1) }, RACE);
  expect(found).toMatchObject({ rule: 'no-serial-order' });
});

test.each<[string, (member: FakeMember) => number]>([
  ['a random code', ({ memory }) => (memory.code = ((memory.code ?? 7) * 1237 + 11) % 9973)],
  [
    'a duration that falls evenly for a while',
    ({ memory }) => DURATIONS[(memory.count = (memory.count ?? -1) + 1) % DURATIONS.length],
  ],
  ['the reading of a clock', ({ readClock }) => readClock() % 1e6],
])('%s needs no fresh members', (_name, generate) => {
  const service: FakeService = {
    *pay(member) {
      yield* set('code', generate(member));
    },
    *cancel() {
      yield* set('cancelled', 1 + (yield* get('cancelled')));
    },
  };
  expect(compareFakeService(service, RACE)).toMatchObject({ text: 'pass', varying: ['code.value'] });
});
