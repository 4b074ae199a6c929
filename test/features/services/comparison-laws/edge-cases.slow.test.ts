import { keyedRandom, randomSequence } from '../../../../src/hosts/node-api/random.js';
import {
  add,
  type FakeMember,
  type FakeOperation,
  type FakeService,
  type FakeTask,
  get,
  post,
  set,
  setIfAbsent,
  setText,
  sleep,
} from '../../../support/fake-service/program.js';
import { compareFakeService, createFakeScenario } from '../../../support/fake-service/run-fake.js';
import { ALPHABETS, generateText, pickOne } from '../../../support/fake-service/style.js';

// Services at the edges of the controls and judgments. Where one has a plain twin, that comes first.

const SEEDS = [1, 2, 3, 4, 5];
const createRandom = (seed: number) => randomSequence(keyedRandom(seed, 'values', 'predicted'));
const nameKey = (key: string) => key.replace(/:.*/, ':*');

function expectVerdict(
  verdict: 'pass' | 'fail',
  service: FakeService,
  ...scenario: Parameters<typeof createFakeScenario>
): void {
  const { text } = compareFakeService({ nameKey, ...service }, createFakeScenario(...scenario));
  expect(text).toMatch(new RegExp(`^${verdict}`));
}

const RACE: FakeOperation[] = ['pay', 'pay'];

describe('masks and judgments', () => {
  test.each(['paid', 'the ID of the charge'])('a race that overwrites %s with "pending" fails', (form) => {
    const service: FakeService = {
      *pay() {
        if (yield* get('started')) return 409;
        yield* setText('payment', 'pending');
        if (!(yield* setIfAbsent('started', 1))) return 409;
        const charge = yield* post('/charges', { amount: 25 });
        yield* setText('payment', form === 'paid' ? form : `${charge}`);
        return 201;
      },
    };
    expectVerdict('fail', service, RACE);
  });

  test.each([
    ['headers', {}],
    ['bodies', { client_id: 'shop', secret: 'sandbox' }],
    ['bodies, beside an empty text and a flag', { client_id: 'shop', secret: 'sandbox', scope: '', sandbox: true }],
  ])('a new token after a lost connection passes, with credentials in the %s', (_place, credentials) => {
    const charge = () => post('/charges', { ...credentials, amount: 25 }, 'cart-1');
    const service: FakeService = {
      *pay() {
        try {
          yield* charge();
        } catch {
          yield* post('/token', { ...credentials, grant_type: 'client_credentials' });
          yield* charge();
        }
        yield* set('paid', 1);
      },
    };
    expectVerdict('pass', service, ['pay']);
  });

  test.each([10, 36])('a gap in IDs from a stored counter passes, in base %d', (base) => {
    const service: FakeService = {
      *pay() {
        if (yield* get('claimed')) return 409;
        const id = yield* add('last-id', 1);
        if (!(yield* setIfAbsent('claimed', 1))) return 409;
        yield* setText(`link:${id.toString(base)}`, 'home');
        return 201;
      },
    };
    expectVerdict('pass', service, RACE);
  });

  test.each([...SEEDS, 6, 16])('a variant that one request in ten gets passes, with the seed %d', (seed) => {
    const random = createRandom(seed);
    const service: FakeService = {
      *pay({ generateId }) {
        yield* add('total', 5);
        yield* setText(`order:${generateId()}`, random() < 0.1 ? 'canary' : 'control');
      },
    };
    expectVerdict('pass', service, RACE);
  });

  test.each(['cancelled', 'cancelled, refund within 14 days'])('two cancellations that write "%s" pass', (text) => {
    const service: FakeService = {
      deposit: () => setText('status', 'open'),
      *pay() {
        if (`${yield* get('status')}` !== 'open') return 409;
        yield* setText('status', text);
        return 200;
      },
    };
    expectVerdict('pass', service, RACE, {}, ['deposit']);
  });
});

describe('counters, reads and mixed values', () => {
  test.each(SEEDS)('keys with a token in base 64 pass, with the seed %d', (seed) => {
    const random = createRandom(seed);
    const service: FakeService = {
      *pay() {
        yield* add('logins', 1);
        yield* set(`session:${generateText(random, `${ALPHABETS.letters}${ALPHABETS.digits}+/`, 32)}`, 1);
      },
    };
    expectVerdict('pass', service, RACE);
  });

  test('two operations that share a stored ID counter pass', () => {
    const insertInto = (...tables: string[]) =>
      function* () {
        for (const table of tables) yield* set(`${table}:${yield* add('last-id', 1)}`, 25);
      };
    const service = { pay: insertInto('orders', 'lines'), cancel: insertInto('refunds', 'credits') };
    expectVerdict('pass', service, ['pay', 'cancel']);
  });

  test('two tables that share an ID counter in memory pass', () => {
    const service: FakeService = {
      *pay({ memory }) {
        for (const table of ['orders', 'lines']) {
          memory.lastId = (memory.lastId ?? 0) + 1;
          yield* set(`${table}:${memory.lastId}`, 25);
        }
      },
    };
    expectVerdict('pass', service, RACE);
  });

  test('a loser that uses up an order number in memory passes', () => {
    const service: FakeService = {
      *pay({ memory, generateId }) {
        if (yield* get('claimed')) return 409;
        memory.last = (memory.last ?? 0) + 1;
        const number = memory.last;
        if (!(yield* setIfAbsent('claimed', 1))) return 409;
        yield* setText(`order:${generateId()}`, JSON.stringify({ number: `ORD-${number}` }));
        return 201;
      },
    };
    expectVerdict('pass', service, RACE);
  });

  test('a lost debit of two credits fails, although a read costs one', () => {
    const service: FakeService = {
      deposit: () => set('credits', 1000),
      *show() {
        yield* add('credits', -1);
      },
      *pay() {
        yield* set('credits', (yield* get('credits')) - 2);
        yield* add('jobs', 1);
      },
    };
    expectVerdict('fail', service, RACE, { reads: ['show'] }, ['deposit']);
  });

  test.each([false, true])('a bonus that is booked twice fails (a read books a fee: %s)', (hasFee) => {
    function* book(amount: number): FakeTask {
      yield { command: 'RPUSH', key: 'ledger', value: 0, row: { value: JSON.stringify({ amount }) } };
    }
    const service: FakeService = {
      *show() {
        yield* hasFee ? book(-1) : get('granted');
      },
      *pay() {
        if (!(yield* get('granted'))) yield* book(100);
        yield* set('granted', 1);
        yield* add('visits', 1);
      },
    };
    expectVerdict('fail', service, RACE, { reads: ['show'] });
  });

  test('a lost update fails if its text also names a random agent', () => {
    const random = createRandom(1);
    const service: FakeService = {
      *pay() {
        const balance = Number.parseInt(`${yield* get('balance')}`, 10) + 10;
        yield* setText('balance', `${balance} by ${pickOne(random, ['ada', 'ben', 'cleo'])}`);
      },
    };
    expectVerdict('fail', service, RACE);
  });

  test('a lost update in memory fails beside a random reference', () => {
    for (const random of SEEDS.map(createRandom)) {
      const changeBy = (amount: number, counter: string) =>
        function* ({ memory }: FakeMember) {
          const balance = (memory.balance ?? 1000) + amount;
          yield* setText('balance', `${balance} ref ${generateText(random, ALPHABETS.nanoid, 21)}`);
          memory.balance = balance;
          yield* add(counter, 1);
        };
      expectVerdict('fail', { pay: changeBy(10, 'deposits'), cancel: changeBy(-3, 'withdrawals') }, ['pay', 'cancel']);
    }
  });

  test.each([4, 16])('two copies of a random code of %d characters must agree after a race', (length) => {
    const random = createRandom(1);
    const rekeying = (usesLock: boolean): FakeService => ({
      *pay({ memory }) {
        while (usesLock && memory.lock) yield* sleep(5);
        memory.lock = 1;
        const code = generateText(random, ALPHABETS.letters, length);
        yield* setText('code-at-door', code);
        yield* add('changes', 1);
        yield* setText('code-of-user', code);
        memory.lock = 0;
      },
    });
    expectVerdict('fail', rekeying(false), RACE);
    expectVerdict('pass', rekeying(true), RACE);
  });

  test('a chain that forks fails, although its snowflake IDs look like times', () => {
    const service: FakeService = {
      deposit: () => setText('head', '2100000000000000000'),
      *pay({ generateId, readClock }) {
        const id = `21${readClock()}${generateId() % 1e4}`.padEnd(19, '0');
        yield* setText(`block:${generateId()}`, JSON.stringify({ previous: yield* get('head') }));
        yield* setText('head', id);
      },
    };
    expectVerdict('fail', service, RACE, {}, ['deposit']);
  });

  test.each([
    ['25 EUR', 'pass'],
    ['24 EUR', 'fail'],
  ] as const)('a charge of 25 EUR and a refund of %s give a %s', (amount, verdict) => {
    const service: FakeService = {
      *pay() {
        if (yield* get('paid')) return 409;
        const charge = yield* post('/charges', { amount: '25 EUR', reference: 'step-1', code: 'CHG01' });
        if (yield* setIfAbsent('paid', 1)) return 201;
        yield* post('/refunds', { charge, amount, reference: 'step-2', code: 'RFD02' });
        return 409;
      },
    };
    expectVerdict(verdict, service, RACE);
  });
});
