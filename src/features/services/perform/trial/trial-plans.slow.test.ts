import {
  add,
  addInTransaction,
  type FakeService,
  type FakeTask,
  get,
  remove,
  set,
  setIfAbsent,
  sleep,
} from '../../../../../test/support/fake-service/program.js';
import {
  compareFakeService,
  createFakeScenario,
  runFakeService,
} from '../../../../../test/support/fake-service/run-fake.js';
import { ATOMIC, exactlyOnce, LOST_UPDATE } from '../../../../../test/support/fake-service/services.js';
import { trialResultsOf } from '../../compare/trial-results.js';
import { isStillPlanned } from './trial-plans.js';

// Bugs that need a particular state, hold or fault. Each test also has the corrected version.

const RACE = createFakeScenario(['pay', 'pay']);
const FAULTS = createFakeScenario(['pay']);

test('a crash between two writes comes first, so that its finding saves the other restarts', () => {
  const service: FakeService = {
    *pay() {
      yield* exactlyOnce(add('total', 5));
      yield* exactlyOnce(add('receipts', 1));
    },
  };
  const { tests } = trialResultsOf(runFakeService(service, createFakeScenario(['pay'], { brief: true })).log!);
  const names = tests.map(({ observations }) => observations[0].test!.name);
  expect(names.filter((name) => name.startsWith('crash'))).toEqual(['crash after INCRBY total']);
});

describe('a cache', () => {
  test('in a store becomes stale if the trials start before a read has filled it', () => {
    const racy: FakeService = {
      *pay() {
        yield* add('total', 5);
        yield* remove('cache');
      },
      *show() {
        if (!(yield* get('cache'))) yield* set('cache', 100 + (yield* get('total')));
      },
    };
    const checking: FakeService = {
      ...racy,
      *show() {
        if (yield* get('cache')) return;
        const total = yield* get('total');
        yield* set('cache', 100 + total);
        if ((yield* get('total')) !== total) yield* remove('cache');
      },
    };
    const cold = createFakeScenario(['pay', 'show'], { reads: ['show'] });
    const warm = createFakeScenario(['pay', 'show'], { reads: ['show'] }, ['show']);
    expect(compareFakeService(racy, cold)).toMatchObject({
      rule: 'no-serial-order',
      allPaths: [expect.stringMatching(/^cache/)],
      bookkeeping: [],
    });
    expect(compareFakeService(racy, warm).verdict).toBe('pass');
    expect(compareFakeService(checking, cold).text).toBe('pass');
  });

  /** Requests at once do not meet, because the update begins late. */
  const cachingInMemory = (checksVersion: boolean): FakeService => ({
    *pay({ memory }) {
      yield* sleep(10);
      yield* add('total', 5);
      memory.version = (memory.version ?? 0) + 1;
      delete memory.total;
    },
    *show({ memory }) {
      const { version } = memory;
      const total = memory.total ?? (yield* get('total'));
      if (!checksVersion || memory.version === version) memory.total = total;
      return { status: 200, body: { total } };
    },
  });

  test('in memory becomes stale while a reply is held, which "readsAfter" shows', () => {
    const scenario = createFakeScenario(['pay', 'show'], { readsAfter: ['show'] });
    expect(compareFakeService(cachingInMemory(false), scenario)).toMatchObject({
      rule: 'no-serial-order',
      test: { name: 'show held at the reply to GET total' },
      paths: ['reply of show.body.total'],
    });
    expect(compareFakeService(cachingInMemory(true), scenario).text).toBe('pass');
  });

  test('in memory that is correct also passes the usual race', () => {
    expect(compareFakeService(cachingInMemory(true), createFakeScenario(['pay', 'show'])).verdict).toBe('pass');
  });
});

describe('a read that writes', () => {
  const readRace = createFakeScenario(['show', 'show'], { reads: ['show'] });

  test('races with itself', () => {
    expect(compareFakeService({ ...ATOMIC, show: LOST_UPDATE.pay }, readRace)).toMatchObject({
      rule: 'no-serial-order',
      paths: ['total.value'],
    });
    expect(compareFakeService({ ...ATOMIC, show: ATOMIC.pay }, readRace).text).toBe('pass');
  });

  test('may create something that must exist only once', () => {
    const creatingWith = (claim: () => FakeTask<boolean>): FakeService => ({
      ...ATOMIC,
      *show({ generateId }) {
        if (yield* claim()) yield* set(`cart:${generateId()}`, 1);
      },
    });
    const racy = creatingWith(function* () {
      if (yield* get('has-cart')) return false;
      yield* set('has-cart', 1);
      return true;
    });
    expect(compareFakeService(racy, readRace)).toMatchObject({ rule: 'no-serial-order', paths: ['cart:*'] });
    expect(
      compareFakeService(
        creatingWith(() => setIfAbsent('has-cart', 1)),
        readRace,
      ).text,
    ).toBe('pass');
  });
});

test('two requests with one idempotency key must take effect once', () => {
  const request = { deposit: { key: 'tx-10000000' } };
  const scenario = createFakeScenario([request, request]);
  const late: FakeService = {
    ...ATOMIC,
    *deposit(_member, args) {
      if (yield* get(`done:${args!.key}`)) return;
      yield* add('total', 5);
      yield* set(`done:${args!.key}`, 1);
    },
  };
  const early: FakeService = {
    ...ATOMIC,
    *deposit(_member, args) {
      if (yield* setIfAbsent(`done:${args!.key}`, 1)) yield* add('total', 5);
    },
  };
  expect(compareFakeService(late, scenario)).toMatchObject({ rule: 'no-serial-order', paths: ['total.value'] });
  expect(compareFakeService(early, scenario).text).toBe('pass');
});

test('a lost request shows a write whose error is swallowed', () => {
  const swallowing: FakeService = {
    *pay() {
      try {
        yield* add('total', 5);
      } catch {}
    },
  };
  expect(compareFakeService(swallowing, FAULTS)).toMatchObject({
    rule: 'not-atomic',
    test: { name: 'lost request INCRBY total' },
    paths: ['total'],
  });
  expect(compareFakeService(ATOMIC, FAULTS).text).toBe('pass');
});

test('a crash before a write that follows the reply loses it, unless a restart makes up for that', () => {
  function* ship(): FakeTask {
    if (yield* get('ordered')) yield* exactlyOnce(set('shipped', 1));
  }
  const forgetting: FakeService = {
    *pay({ spawn }) {
      yield* sleep(1);
      spawn(exactlyOnce(set('shipped', 1)));
    },
  };
  const recovering: FakeService = {
    *pay(member) {
      yield* exactlyOnce(set('ordered', 1));
      yield* forgetting.pay(member);
    },
    start: ship,
  };
  // The crash after the reply would otherwise come first.
  const scenario = createFakeScenario(['pay'], { first: 'crash before SET shipped' });
  expect(compareFakeService(forgetting, scenario)).toMatchObject({
    rule: 'not-atomic',
    test: { name: 'crash before SET shipped' },
    paths: ['shipped'],
  });
  expect(compareFakeService(recovering, scenario).text).toBe('pass');
});

test('on MySQL, a crash before the commit shows a table that ignores the transaction', () => {
  const payingWith = (immediate?: string): FakeService => ({
    protocol: 'mysql',
    pay: () => addInTransaction(['total', 'receipts'], 5, immediate),
  });
  expect(compareFakeService(payingWith('receipts'), FAULTS)).toMatchObject({
    rule: 'not-atomic',
    test: { name: 'crash after INCRBY receipts' },
  });
  expect(compareFakeService(payingWith(), FAULTS).text).toBe('pass');
});

describe('a lock', () => {
  const UNTESTED = [expect.stringMatching(/^the expiry of a lock after more than 1.2 s/)];

  /** With a fence, only one request may write the successor of each total. */
  const lockingFor = (ttlMs: number, hasFence = false): FakeService => ({
    *pay() {
      while (!(yield* setIfAbsent('lock', 1, ttlMs))) yield* sleep(20);
      const total = yield* get('total');
      const mayWrite = !hasFence || (yield* setIfAbsent(`fence:${total}`, 1));
      if (mayWrite) yield* set('total', total + 5);
      yield* remove('lock');
      return mayWrite ? 200 : 409;
    },
  });

  test('that expires while its client still waits loses an update', () => {
    expect(compareFakeService(lockingFor(1000), RACE)).toMatchObject({
      rule: 'no-serial-order',
      test: { name: 'pay held at SET total until a lock may have expired' },
      paths: ['total.value'],
    });
  });

  test.each([
    ['a long lease', lockingFor(30_000)],
    ['a fence', lockingFor(1000, true)],
  ])('with %s passes without a note', (_name, service) => {
    const { verdict, notes, omissions } = compareFakeService(service, RACE);
    expect([verdict, notes, omissions]).toEqual(['pass', {}, UNTESTED]);
  });
});

test('a pair with a request that is always refused is listed as not tested', () => {
  const cancelingFrom = (least: number): FakeService => ({
    ...ATOMIC,
    *cancel() {
      if ((yield* get('total')) < least) return 409;
      yield* add('cancellations', 1);
      return 200;
    },
  });
  const scenario = createFakeScenario(['pay', 'cancel']);
  expect(compareFakeService(cancelingFrom(100), scenario).omissions).toEqual([
    'cancel + pay in a state in which cancel is always refused',
  ]);
  expect(compareFakeService(cancelingFrom(5), scenario).omissions).toEqual([]);
});

test('a server that drops abandoned requests passes, although its background work comes late', () => {
  // A request has the lock from its first command to its last. It rolls back if its client has given up by then.
  const cancelling = (lagMs: number): FakeService => ({
    *pay({ readClock, spawn }) {
      const start = readClock();
      yield* get('total');
      while (!(yield* setIfAbsent('lock', 1))) yield* sleep(50);
      yield* get('total');
      const isAbandoned = readClock() - start > 1500;
      if (!isAbandoned) yield* add('total', 5);
      yield* remove('lock');
      if (isAbandoned) return yield* sleep(3000);
      spawn(awardLater(lagMs));
    },
  });
  function* awardLater(lagMs: number): FakeTask {
    yield* sleep(lagMs);
    yield* add('points', 1);
  }
  const race = createFakeScenario(['pay', 'pay'], { wait: '3s' });
  for (const lagMs of [1000, 1500]) expect(compareFakeService(cancelling(lagMs), race).verdict).toBe('pass');
});

test('a request that its client gives up during a hold may stay half done, if sending it again completes it', () => {
  const abandoning = (write: typeof set | typeof add): FakeService => ({
    protocol: 'postgresql',
    *pay({ readClock }) {
      const start = readClock();
      yield* get('cancelled');
      yield* write('seen', 1);
      yield* get('points');
      if (readClock() - start > 1500) return yield* sleep(3000);
      yield* set('paid', 1);
    },
    *cancel({ spawn }) {
      yield* set('cancelled', 1);
      spawn(awardLater());
    },
  });
  function* awardLater(): FakeTask {
    yield* sleep(1500);
    yield* add('points', 1);
  }
  const race = createFakeScenario(['pay', 'cancel'], { wait: '3s' });
  expect(compareFakeService(abandoning(set), race).text).toMatch(/^pass;.*only sending it again completed it/);
  expect(compareFakeService(abandoning(add), race)).toMatchObject({ rule: 'no-serial-order', paths: ['paid'] });
});

test('a request that carries on after its client has given up must not overwrite the work of the other', () => {
  const service: FakeService = {
    protocol: 'postgresql',
    *pay() {
      yield* set('total', 100 + (yield* get('lines')));
    },
    *cancel({ spawn }) {
      function* addLine(): FakeTask {
        yield* sleep(1900);
        yield* set('total', 100 + (yield* add('lines', 1)));
      }
      yield* set('cancelled', 1);
      spawn(addLine());
    },
  };
  const race = createFakeScenario(['pay', 'cancel'], { wait: '3s' });
  expect(compareFakeService(service, race)).toMatchObject({ rule: 'no-serial-order', paths: ['total.value'] });
});

describe('lost replies within a transaction', () => {
  function listLosses(settings = {}): string[] {
    const service: FakeService = {
      protocol: 'postgresql',
      *pay() {
        yield* addInTransaction([], 1);
        yield* addInTransaction([], 1);
        const transaction = addInTransaction(['a', 'b', 'c'], 1);
        for (let next = transaction.next(); !next.done; next = transaction.next()) {
          yield next.value;
          if (Object(next.value).command !== 'COMMIT') yield* get('a');
        }
      },
    };
    const { log } = runFakeService(service, createFakeScenario(['pay'], settings));
    const names = trialResultsOf(log!).tests.map(({ observations }) => observations[0].test!.name);
    return names.flatMap((name) => /^lost reply to (?!POST)(.*)/.exec(name)?.[1] ?? []);
  }

  test('are tried at every write, and once at a repeated read, BEGIN and empty COMMIT', () => {
    expect(listLosses()).toEqual(['BEGIN', 'COMMIT', 'GET a', 'INCRBY a', 'INCRBY b', 'INCRBY c', 'COMMIT #3']);
  });

  test('are all tried with a limit of the user', () => {
    expect(listLosses({ maxSteps: 150 })).toHaveLength(13);
  });
});

describe('holds that would nearly repeat another', () => {
  function listHolds(service: FakeService, settings = {}): string[] {
    const { log } = runFakeService(service, createFakeScenario(['pay', 'pay'], settings));
    const names = trialResultsOf(log!).tests.map(({ observations }) => observations[0].test!.name);
    return [...new Set(names.flatMap((name) => /^pay held at (?!the reply)(.*)/.exec(name)?.[1] ?? []))];
  }
  const rereading = (write: (total: number) => FakeTask<unknown>): FakeService => ({
    *pay() {
      let total = 0;
      for (let count = 0; count < 4; count++) total = yield* get('total');
      yield* write(total);
      for (let count = 0; count < 2; count++) yield* get('total');
    },
  });
  const atomic = rereading(() => add('total', 5));

  test('are those in the middle of several reads before a write', () => {
    expect(listHolds(atomic)).toEqual([
      'GET total',
      'GET total #2',
      'GET total #4',
      'INCRBY total',
      'GET total #5',
      'GET total #6',
    ]);
  });

  test('are tried with a limit of the user', () => {
    expect(listHolds(atomic, { maxSteps: 150 })).toHaveLength(7);
  });

  test('include all reads once a brief scenario has a finding', () => {
    const racy = rereading((total) => set('total', total + 5));
    expect([listHolds(racy, { brief: true }), listHolds(racy).length]).toEqual([['SET total'], 6]);
  });
});

test('a test is still planned if its step is, whatever their names have become', () => {
  const planAt = (stepName: string) => ({ requests: [], stepName });
  const [ofMember, ofWorker] = [planAt('order members EXEC redis'), planAt('order worker EXEC redis')];
  const latest = [{ name: 'lost reply to EXEC', plans: [ofWorker] }];
  expect(isStillPlanned('lost reply to EXEC', ofMember, latest)).toBe(false);
  expect(isStillPlanned('lost reply to EXEC #2', ofWorker, latest)).toBe(true);
});
