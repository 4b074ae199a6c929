import {
  add,
  type FakeMember,
  type FakeService,
  get,
  set,
  setText,
  sleep,
} from '../../../../../test/support/fake-service/program.js';
import {
  compareFakeService,
  createFakeScenario,
  describeFakeRun,
  runFakeService,
  shareFakeService,
} from '../../../../../test/support/fake-service/run-fake.js';

const RACE = createFakeScenario(['pay', 'cancel']);

const DURATIONS = [90, 31, 57, 24, 20, 16, 12, 33, 14, 41, 18];

type Change = (balance: number) => number;

/** Keeps the balance in memory, and writes each change to the store. Without a lock, two requests may read the same balance. */
function cachingService(
  pay: Change,
  cancel: Change,
  usesLock: boolean,
  format?: (balance: number) => string,
): FakeService {
  const applying = (change: Change) =>
    function* ({ memory }: FakeMember) {
      while (usesLock && memory.lock) yield* sleep(1);
      memory.lock = 1;
      const balance = change(memory.balance ?? 1000);
      yield* format ? setText('balance', format(balance)) : set('balance', balance);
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

describe('a count in memory that each request raises by one', () => {
  const like: Change = (count) => count + 1;

  test('needs no fresh members if no race loses a number', () => {
    const { text, varying } = compareFakeService(cachingService(like, like, true), RACE);
    expect([text.includes('fresh members'), text.split(';')[0], varying]).toEqual([false, 'pass', ['balance.value']]);
  });

  test.each([RACE, createFakeScenario(['pay', 'pay'])])('does not hide a lost update', (scenario) => {
    expect(compareFakeService(cachingService(like, like, false), scenario)).toMatchObject({ rule: 'no-serial-order' });
  });
});

test.each(['$#.00', 'EUR #', '#,00 €', '# usd', 'US$#', 'KWD 2#.005'])(
  'a balance in memory is recognized in the form %s',
  (form) => {
    const pay: Change = (balance) => balance + 10;
    const cancel: Change = (balance) => balance - 3;
    const format = (balance: number) => form.replace('#', balance.toLocaleString('en-US'));
    expect(compareFakeService(cachingService(pay, cancel, false, format), RACE).rule).toBe('no-serial-order');
    expect(compareFakeService(cachingService(pay, cancel, true, format), RACE).verdict).toBe('pass');
  },
);

test('a balance in memory is recognized with points between its thousands', () => {
  const format = (balance: number) => `${(2e6 + balance).toLocaleString('de-DE')} ₫`;
  const service = cachingService(
    (balance) => balance + 10,
    (balance) => balance - 3,
    false,
    format,
  );
  expect(compareFakeService(service, RACE).rule).toBe('no-serial-order');
});

test.each([55, 125])('a lost update shows although the repeated requests use up a cached balance of %d', (initial) => {
  const spending = (amount: number) =>
    function* ({ memory }: FakeMember) {
      const balance = (memory.balance ?? initial) - amount;
      if (balance < 0) return 409;
      yield* set('balance', balance);
      memory.balance = balance;
      return 200;
    };
  const found = compareFakeService({ pay: spending(10), cancel: spending(7) }, RACE);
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
  expect(compareFakeService(service, RACE)).toMatchObject({
    verdict: 'pass',
    text: expect.not.stringContaining('fresh members'),
    varying: ['code.value'],
  });
});

test('many random numbers in one column need no fresh members', () => {
  const service: FakeService = {
    *pay({ memory }) {
      for (let i = 0; i < 100; i++) {
        memory.random = ((memory.random ?? 7) * 48271) % 2147483647;
        yield* set(`score:${i}`, memory.random % 1e7);
      }
    },
  };
  const { text, varying } = compareFakeService(service, createFakeScenario(['pay', 'pay'], { maxSteps: 0 }));
  expect(varying).toEqual(['score:*.value']);
  expect(text).toMatch(/^pass/);
  expect(text).not.toContain('fresh members');
});

test('in real time, a sample that times out once is repeated with the same members', () => {
  const service: FakeService = {
    *pay({ memory }) {
      memory.requests = (memory.requests ?? 0) + 1;
      memory.code = ((memory.code ?? 7) * 1237 + 11) % 9973;
      // The seventh request belongs to the sample, which follows the serial runs.
      yield* memory.requests === 7 ? sleep(1e6) : set('code', memory.code);
    },
  };
  const result = runFakeService(service, createFakeScenario(['pay', 'pay']), 'nats');
  expect(describeFakeRun(result)).toBe('pass; serial runs that timed out, and were repeated');
});

test('a request that times out after it has changed a cached balance does not hide a lost update', () => {
  let requests = 0;
  const service: FakeService = {
    *pay({ memory }) {
      const balance = (memory.balance ?? 1000) + 10;
      yield* setText('balance', `$${balance}.00`);
      memory.balance = balance;
      if (++requests === 5) yield* sleep(1e6);
    },
  };
  expect(runFakeService(service, createFakeScenario(['pay', 'pay']), 'nats').verdict.verdict).toBe('fail');
});

test('a stored idempotency key needs no fresh start, whichever client has sent it', () => {
  const service: FakeService = {
    *pay() {},
    *deposit(_member, args) {
      yield* setText('last-key', String(args!.key));
    },
  };
  const scenario = createFakeScenario(['deposit', 'deposit']);
  const shared = shareFakeService(service, scenario);
  expect(shared.compare(scenario).verdict.verdict).toBe('pass');
  expect(shared.notices).toEqual([]);
});

test.each([
  ['ID that another request has taken needs no', 20_000_000, /^pass(?!.*fresh members)/],
  ['count of another request needs', 1000, /fresh members/],
])('a copy of the latest %s fresh members', (_name, first, text) => {
  const service: FakeService = {
    *pay({ memory }) {
      memory.position = (memory.position ?? first) + 1;
      yield* add('total', 5);
    },
    *cancel({ memory }) {
      yield* set('purged-up-to', memory.position ?? first);
    },
  };
  expect(compareFakeService(service, createFakeScenario(['cancel', 'pay'])).text).toMatch(text);
});
