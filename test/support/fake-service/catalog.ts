import {
  add,
  type FakeMember,
  type FakeService,
  type FakeTask,
  get,
  post,
  set,
  setIfAbsent,
  sleep,
} from './program.js';
import { compareFakeService, createFakeScenario, type FakeScenarioRequest } from './run-fake.js';
import type { Random, Style } from './style.js';
import { createStyledData, INITIAL_AMOUNT, type StyledData, write, writeInTransaction } from './styled-data.js';
import { redirectTo, styleReply } from './styled-replies.js';

/** Bugs and their corrected versions. Each is written once, and must get the same verdict in every style. */

type Handlers = Pick<FakeService, 'pay' | 'cancel' | 'show'>;

export interface CatalogService {
  name: string;
  verdict: 'pass' | 'fail';
  /** The parts of a style that are most likely to change its verdict. */
  sensitiveTo: (keyof Style)[];
  /** Two operations race, and a single one gets faults. */
  operations: FakeScenarioRequest[];
  /** Set if the second operation races with the background work of the first. */
  follows?: boolean;
  create(data: StyledData): Handlers;
}

interface Pair extends Pick<CatalogService, 'sensitiveTo' | 'operations' | 'follows'> {
  bug: string;
  fix: string;
  create(data: StyledData, isCorrect: boolean): Handlers;
}

const PAIRS: Pair[] = [
  {
    bug: 'lost update in the store',
    fix: 'locked update in the store',
    sensitiveTo: ['choice'],
    operations: ['pay', 'pay'],
    create: (data, isCorrect) => ({
      pay: (member) => lockIf(isCorrect, member, changeAmount(data, 'balance', 10)),
    }),
  },
  {
    bug: 'lost update in memory',
    fix: 'locked update in memory',
    sensitiveTo: ['scale', 'amountForm', 'place'],
    operations: ['pay', 'cancel'],
    create(data, isCorrect) {
      function* changeBalance({ memory }: FakeMember, amount: number): FakeTask {
        const balance = (memory.balance ?? INITIAL_AMOUNT) + amount;
        yield* write(data.setAmount('balance', balance));
        memory.balance = balance;
      }
      return {
        pay: (member) => lockIf(isCorrect, member, changeBalance(member, 10)),
        cancel: (member) => lockIf(isCorrect, member, changeBalance(member, -3)),
      };
    },
  },
  {
    bug: 'lost top-up',
    fix: 'locked top-up',
    sensitiveTo: ['read'],
    operations: ['pay', 'pay'],
    create: (data, isCorrect) => ({
      *pay(member) {
        // A metered read spends these credits.
        yield* lockIf(isCorrect, member, changeAmount(data, 'credits', 100));
        yield* add('purchases', 1);
      },
    }),
  },
  {
    bug: 'check, then insert',
    fix: 'claim whose loser uses up an ID',
    sensitiveTo: ['ids'],
    operations: ['pay', 'pay'],
    create: (data, isCorrect) => ({
      *pay(member) {
        if (yield* get('booked')) return 409;
        const id = yield* data.createId(member, 'bookings');
        const hasClaimed = yield* setIfAbsent('booked', 1);
        if (isCorrect && !hasClaimed) return 409;
        yield* write(data.insertAmount('bookings', id, 25));
        return 201;
      },
    }),
  },
  {
    bug: 'crash between two writes',
    fix: 'two writes in a transaction',
    sensitiveTo: ['read', 'timer'],
    operations: ['pay'],
    create: (data, isCorrect) => ({
      *pay(member) {
        const balance = data.setAmount('balance', (yield* data.readAmount('balance')) - 25);
        const receipt = data.insertAmount('receipts', yield* data.createId(member, 'receipts'), 25);
        if (isCorrect) return yield* writeInTransaction(balance, receipt);
        yield* write(balance);
        yield* write(receipt);
      },
    }),
  },
  {
    bug: "line under the other request's order",
    fix: 'line under its own order',
    sensitiveTo: ['ids', 'place'],
    operations: ['pay', 'pay'],
    create: (data, isCorrect) => ({
      *pay(member) {
        const memory: Record<string, number | string> = member.memory;
        const order = yield* data.createId(member, 'orders');
        memory.latestOrder = order;
        yield* write(data.insertAmount('orders', order, 25));
        const line = yield* data.createId(member, 'lines');
        yield* write(data.insertReference('lines', line, 'order', isCorrect ? order : memory.latestOrder));
      },
    }),
  },
  {
    bug: 'ID handed out twice',
    fix: 'ID from an atomic counter',
    sensitiveTo: ['place'],
    operations: ['pay', 'pay'],
    create: (data, isCorrect) => ({
      *pay() {
        const step = data.counterStep;
        const id = isCorrect ? yield* add('last-invoice', step) : (yield* get('last-invoice')) + step;
        if (!isCorrect) yield* set('last-invoice', id);
        yield* write(data.insertAmount('invoices', id, 25));
      },
    }),
  },
  {
    bug: 'refund of the only charge',
    fix: 'refund of a surplus charge',
    sensitiveTo: ['amountForm'],
    operations: ['pay', 'pay'],
    create: (data, isCorrect) => ({
      *pay(member) {
        if (yield* get('paid')) return 409;
        const body = { cart: 1, amount: data.formatAmount(25) };
        // With one idempotency key, both requests share a charge, so the loser has none to take back.
        const charge = yield* post('/charges', body, isCorrect ? undefined : 'cart-1');
        if (!(yield* setIfAbsent('paid', 1))) {
          yield* post('/refunds', isCorrect ? { ...body, charge } : body);
          return 409;
        }
        yield* write(data.insertAmount('orders', yield* data.createId(member, 'orders'), 25));
        return 201;
      },
    }),
  },
  {
    bug: 'seat granted to two users',
    fix: 'seat granted to one of two users',
    sensitiveTo: [],
    operations: [{ pay: { $user: 'ann' } }, { pay: { $user: 'bob' } }],
    create: (_data, isCorrect) => ({
      // The state always equals that of a serial run, so only the replies show the bug.
      *pay(_member, args) {
        const holder = args?.$user === 'ann' ? 1 : 2;
        if (isCorrect) return (yield* setIfAbsent('holder', holder)) ? 201 : 409;
        if (yield* get('holder')) return 409;
        yield* set('holder', holder);
        return 201;
      },
    }),
  },
  {
    bug: 'job that overwrites a cancellation',
    fix: 'job that yields to a cancellation',
    sensitiveTo: ['timer'],
    operations: ['pay', 'cancel'],
    follows: true,
    create: (data, isCorrect) => ({
      *pay(member) {
        yield* write(data.insertAmount('orders', yield* data.createId(member, 'orders'), 25));
        member.spawn(pack(data, member, isCorrect));
      },
      // It succeeds only before the job, so no usual serial run shows its refund.
      *cancel(member) {
        if (!(yield* setIfAbsent('state', CANCELLED))) return 409;
        yield* write(data.insertAmount('refunds', yield* data.createId(member, 'refunds'), 25));
        return 200;
      },
    }),
  },
  {
    bug: 'job that ignores its lost claim',
    fix: 'job that checks its claim',
    sensitiveTo: ['place', 'ids'],
    operations: ['pay', 'cancel'],
    follows: true,
    create(data, isCorrect) {
      function* ship(member: FakeMember): FakeTask {
        yield* sleep(30);
        const hasClaimed = yield* setIfAbsent('state', PACKED);
        if (hasClaimed || !isCorrect)
          yield* write(data.insertAmount('parcels', yield* data.createId(member, 'parcels'), 25));
      }
      return {
        *pay(member) {
          yield* write(data.insertAmount('orders', yield* data.createId(member, 'orders'), 25));
          member.spawn(ship(member));
        },
        *cancel() {
          return (yield* setIfAbsent('state', CANCELLED)) ? 200 : 409;
        },
      };
    },
  },
  {
    bug: 'torn read',
    fix: 'read under the lock of the update',
    sensitiveTo: ['reply', 'amountForm'],
    operations: ['pay', 'show'],
    create: (data, isCorrect) => ({
      pay: (member) => lockIf(isCorrect, member, transfer(data)),
      *show(member) {
        let total = 0;
        function* addUp(): FakeTask {
          for (const name of ['balance', 'savings']) total += yield* data.readAmount(name);
        }
        yield* lockIf(isCorrect, member, addUp());
        return { status: 200, body: { total: data.formatAmount(total) } };
      },
    }),
  },
  {
    bug: 'two clients with the same number',
    fix: 'number and ID in the reply',
    sensitiveTo: ['reply', 'ids'],
    operations: ['pay', 'pay'],
    create: (data, isCorrect) => ({
      *pay(member) {
        const id = yield* data.createId(member, 'tickets');
        yield* write(data.insertAmount('tickets', id, 25));
        const own = yield* add('sold', 100);
        return { status: 201, body: { id, number: isCorrect ? own : yield* get('sold') } };
      },
    }),
  },
  {
    bug: 'deadlock of opposite locks',
    fix: 'locks in one order',
    sensitiveTo: [],
    operations: ['pay', 'cancel'],
    create: (data, isCorrect) => ({
      pay: (member) => changeUnderLocks(data, member, ['a', 'b'], 10),
      cancel: (member) => changeUnderLocks(data, member, isCorrect ? ['a', 'b'] : ['b', 'a'], -3),
    }),
  },
  {
    bug: 'lost write behind the page of success',
    fix: 'error page after a lost write',
    sensitiveTo: ['reply'],
    operations: ['pay'],
    create: (data, isCorrect) => ({
      *pay(member) {
        const note = data.insertAmount('notes', yield* data.createId(member, 'notes'), 25);
        try {
          yield* write(note);
        } catch {
          if (isCorrect) return redirectTo('/error');
        }
        return redirectTo('/saved');
      },
    }),
  },
];

const PACKED = 1;
const CANCELLED = 2;

function* pack(data: StyledData, member: FakeMember, isConditional: boolean): FakeTask {
  yield* sleep(10);
  if (yield* get('state')) return;
  yield* sleep(20);
  if (!isConditional) yield* set('state', PACKED);
  else if (!(yield* setIfAbsent('state', PACKED))) return;
  yield* write(data.insertAmount('parcels', yield* data.createId(member, 'parcels'), 25));
}

export const CATALOG: CatalogService[] = PAIRS.flatMap(({ bug, fix, create, ...shared }): CatalogService[] => [
  { ...shared, name: bug, verdict: 'fail', create: (data) => create(data, false) },
  { ...shared, name: fix, verdict: 'pass', create: (data) => create(data, true) },
]);

function* changeAmount(data: StyledData, name: string, difference: number): FakeTask {
  yield* write(data.setAmount(name, (yield* data.readAmount(name)) + difference));
}

function* transfer(data: StyledData): FakeTask {
  const [balance, savings] = [yield* data.readAmount('balance'), yield* data.readAmount('savings')];
  yield* writeInTransaction(data.setAmount('balance', balance - 10), data.setAmount('savings', savings + 10));
}

/** Takes two locks in the member's memory, and reads in between. Like a database, it ends the request that would complete a deadlock. */
function* changeUnderLocks(
  data: StyledData,
  { memory }: FakeMember,
  [first, second]: string[],
  difference: number,
): FakeTask<number> {
  while (memory[first]) yield* sleep(1);
  memory[first] = 1;
  yield* data.readAmount('balance');
  const isDeadlock = Boolean(memory[`awaits ${first}`]);
  if (!isDeadlock) {
    memory[`awaits ${second}`] = 1;
    while (memory[second]) yield* sleep(1);
    Object.assign(memory, { [second]: 1, [`awaits ${second}`]: 0 });
    yield* write(data.setAmount('balance', (yield* data.readAmount('balance')) + difference));
    memory[second] = 0;
  }
  memory[first] = 0;
  return isDeadlock ? 500 : 200;
}

/** The lock is in the member's memory. */
function* lockIf(usesLock: boolean, { memory }: FakeMember, task: FakeTask): FakeTask {
  while (usesLock && memory.lock) yield* sleep(5);
  memory.lock = 1;
  try {
    yield* task;
  } finally {
    memory.lock = 0;
  }
}

/** Runs the trials of a service in a style. */
export function compareInStyle({ create, operations, follows }: CatalogService, style: Style, random: Random) {
  const { read, timer } = style;
  const data = createStyledData(style, random);
  const { pay, cancel, show } = create(data);
  const recordFirst = (handler: FakeService['pay']) =>
    function* (member: FakeMember, args?: Record<string, unknown>) {
      const start = member.readClock();
      yield* recordRequest(read, member);
      const result = (yield* handler(member, args)) ?? 200;
      return styleReply(
        typeof result === 'number' ? { status: result } : result,
        style,
        random,
        start,
        member.readClock(),
      );
    };
  const service: FakeService = {
    pay: recordFirst(pay),
    ...(cancel && { cancel: recordFirst(cancel) }),
    // It prepares the state, so that a metered read changes existing credits.
    deposit: () => write(data.setAmount('credits', INITIAL_AMOUNT)),
    nameKey: (key) => key.replace(/:.*/, ':*'),
    ...(read && { show: (member: FakeMember) => serveRead(read, data, member) }),
    ...(show && { show: recordFirst(show) }),
    ...(timer && { start: (member: FakeMember) => runTimer(timer, member) }),
  };
  const scenario = read
    ? createFakeScenario(operations, { reads: ['show'], follows }, ['deposit', 'show'])
    : createFakeScenario(operations, { follows });
  return compareFakeService(service, scenario);
}

function* serveRead(writes: Style['read'], data: StyledData, member: FakeMember): FakeTask {
  yield* recordRequest(writes, member);
  yield* data.readAmount('balance');
  if (writes === 'metered credit') yield* changeAmount(data, 'credits', -1);
}

/** Like a middleware, it runs for updates as well as for reads. */
function* recordRequest(writes: Style['read'], member: FakeMember): FakeTask {
  if (writes === 'access log') yield* appendToLog('accesses', member);
  if (writes === 'call counter') yield* add('calls', 1);
}

function* runTimer({ writes, periodMs }: NonNullable<Style['timer']>, member: FakeMember): FakeTask {
  for (;;) {
    yield* sleep(periodMs);
    try {
      if (writes === 'time') yield* set('heartbeat', member.readClock());
      if (writes === 'counter') yield* add('ticks', 1);
      if (writes === 'log') yield* appendToLog('sweeps', member);
    } catch {
      // A timer outlives a lost connection.
    }
  }
}

function* appendToLog(key: string, { readClock }: FakeMember): FakeTask {
  yield { command: 'RPUSH', key, value: 0, row: { value: JSON.stringify({ at: readClock() }) } };
}
