import {
  add,
  type FakeMember,
  type FakeReply,
  type FakeService,
  type FakeTask,
  get,
  post,
  remove,
  set,
  setIfAbsent,
  setText,
  sleep,
} from '../../../../../test/support/fake-service/program.js';
import { compareFakeService, createFakeScenario } from '../../../../../test/support/fake-service/run-fake.js';
import { createStatement } from '../../../../../test/support/fake-service/script-model.js';
import {
  createClaimService,
  createProgressService,
  exactlyOnce,
} from '../../../../../test/support/fake-service/services.js';
import { checkModelTrial, type ModelOutcome } from '../../../../../test/support/history/trial-histories.js';
import type { StoreChange, StoredRow, TrialEvent } from '../../../../history/trial-events.js';
import type { Scenario } from '../../../../scenario/scenario.js';
import { listTablesReadSkippingLocks } from '../../model/conflicts.js';
import { JUDGMENTS, type Judgment, type JudgmentName } from './table.js';

// Each judgment has the correct service that needs it, and a similar one that it must not excuse.

type Check = () => { verdict: string; notes: Record<string, string[]> };

interface Case {
  spared: Check;
  accused: Check;
  /** What the note of the judgment names. */
  noted?: string;
  /** The verdict on the correct service, if that is no pass. */
  verdict?: 'unknown';
}

const RACE = createFakeScenario(['pay', 'pay']);
const FAULTS = createFakeScenario(['pay']);
const MINUTE_MS = 60e3;
const HOUR_MS = 60 * MINUTE_MS;

function* appendRow(key: string, row: StoredRow): FakeTask {
  yield { command: 'RPUSH', key, value: 0, row };
}

function fake(scenario: Scenario, pay: FakeService['pay']): Check {
  return () => compareFakeService({ pay }, scenario);
}

function model(...args: Parameters<typeof checkModelTrial>): Check {
  return () => {
    const { verdict, check } = checkModelTrial(...args);
    return { verdict, notes: check.coverage.comparison!.notes };
  };
}

// The fake services.

const charge = (key?: string) => post('/charges', { amount: 5 }, key);

/** Both requests of a race may charge the card. The loser then reacts. */
const losingCharge = (react: (id: number) => FakeTask<unknown>) =>
  fake(RACE, function* () {
    if (yield* get('paid')) return 409;
    const id = yield* charge();
    if (yield* setIfAbsent('paid', 1)) return 200;
    yield* react(id);
    return 409;
  });

/** Only the winner of a race charges the card. A loser that has come as far reacts. */
const losingEarly = (react: () => FakeTask<unknown>) =>
  fake(RACE, function* () {
    if (yield* get('paid')) return 409;
    const hasWon = yield* setIfAbsent('paid', 1);
    yield* hasWon ? charge() : react();
    return hasWon ? 200 : 409;
  });

const charging = (scenario: Scenario, key?: string) =>
  fake(scenario, function* () {
    if (yield* get('paid')) return;
    yield* charge(key);
    yield* set('paid', 1);
  });

const numberingNotes = (keyOf: (number: number) => string) =>
  fake(FAULTS, function* () {
    yield* set(keyOf(yield* add('next', 1)), 1);
  });

const countingAttempts = (ttlMs?: number) =>
  fake(FAULTS, function* () {
    yield* add('hits', 1, ttlMs);
    yield* add('balance', 5);
  });

const failingOpen = (scenario: Scenario, ttlMs?: number) =>
  fake(scenario, function* () {
    try {
      yield* add('hits', 1, ttlMs);
    } catch {}
    yield* exactlyOnce(add('balance', 5));
  });

function loggingAtStart(text: string): Check {
  const append = (what: string) => exactlyOnce(appendRow('log', { what }));
  return () => compareFakeService({ pay: () => append('paid'), start: () => append(text) }, FAULTS);
}

const claiming = (holderOf: (member: FakeMember) => number) =>
  fake(RACE, function* (member) {
    if (yield* get('seat')) return 409;
    yield* set('seat', holderOf(member));
    return 200;
  });

const replyingToLoser = (reply: FakeReply) =>
  fake(RACE, function* () {
    if (!(yield* setIfAbsent('busy', 1))) return reply;
    yield* add('total', 5);
    yield* remove('busy');
    return 200;
  });

// The models, for what the fake store cannot show.

const insert = (name: string, ...added: StoredRow[]): StoreChange => ({ name, kind: 'table', added, removed: [] });
const addKey = (name: string, ...added: StoredRow[]): StoreChange => ({ ...insert(name, ...added), kind: 'key' });
const update = (name: string, before: StoredRow, after: StoredRow): StoreChange => ({
  ...insert(name, { id: 1, ...after }),
  primaryKey: ['id'],
  removed: [{ id: 1, ...before }],
});
const credit = (amount: number) => update('accounts', { credit: 0 }, { credit: amount });

/** A fault loses a row that has the client's address, the time and these cells. */
function losingRow(cells: StoredRow): Check {
  const visit = insert('visits', { ip: '127.0.0.1', seen: '2024-01-01T00:00:00Z', ...cells });
  return paying(() => [credit(5), visit], credit(5));
}

/** In serial runs, `pay` makes the changes that `usual` returns for the run's number. After a fault, it has made `changes`. */
function paying(usual: (number: number) => StoreChange[], ...changes: StoreChange[]): Check {
  const serially = (order: string[], number: number) => ({ changes: order.includes('pay') ? usual(number) : [] });
  return model(serially, { order: ['pay'], changes });
}

/** The IDs are small, and differ between runs, because the member hands them out from its block. */
function raisingBesideOrder(before: number): Check {
  const insertOrder = (id: number) => ({ ...insert('orders', { id, state: 'open' }), primaryKey: ['id'] });
  const raise = update('numbers', { value: before }, { value: before + 50 });
  return paying((number) => [insertOrder(10 + number)], insertOrder(51), raise);
}

function loggingTwoIds(primaryKey?: string[]): Check {
  const toLogs = (...ids: number[]) =>
    ['payments', 'events'].map((name, i) => ({ ...insert(name, { correlation: ids[i] }), primaryKey }));
  return paying((number) => toLogs(1e7 + number, 1e7 + number), ...toLogs(2e7, 3e7));
}

function leavingInCache(...entries: StoreChange[]): Check {
  const serially = (order: string[]) => ({
    changes: order.map((name) => (name === 'read' ? addKey('cache', { value: 'fresh' }) : credit(5))),
  });
  return model(serially, { order: ['pay', 'read'], changes: [credit(5), ...entries] });
}

/** Serial runs take the seats 1 and 2. */
function takingSeats(lock: string, ...taken: number[]): Check {
  const take = (ids: number[]): StoreChange => ({
    ...insert('shop.seats', ...ids.map((id) => ({ id, state: 'taken' }))),
    primaryKey: ['id'],
    removed: ids.map((id) => ({ id, state: 'free' })),
  });
  const request = `SELECT id FROM Seats WHERE state = 'free' LIMIT 1 ${lock}`;
  const skipsLocked = listTablesReadSkippingLocks([createStatement('SELECT Seats', { request })]);
  return model((order) => ({ changes: [take([1, 2].slice(0, order.filter((name) => name === 'book').length))] }), {
    order: ['book', 'book'],
    changes: [take(taken)],
    fields: { skipsLocked },
  });
}

function publishingTwice(kind: StoreChange['kind']): Check {
  const event = { ...insert('EVENTS', { subject: 'paid' }), kind };
  return paying(() => [event], event, event);
}

function storingHandler(name: string): Check {
  return paying(() => [insert('jobs', { handler: 'n1' })], insert('jobs', { handler: name }));
}

function listing(...items: string[]): Check {
  const toList = (values: string[]) => addKey('queue', ...values.map((value) => ({ value })));
  return paying(() => [toList(['tea', 'milk'])], toList(items));
}

/** Each run begins a minute after the one before, and stores a time that is 30 days and `extraMs` ahead. */
function renewing(extraMs: number): Check {
  function renew(number: number, aheadMs: number): ModelOutcome {
    const now = 1.7e12 + number * MINUTE_MS;
    const until = new Date(now + 720 * HOUR_MS + aheadMs).toISOString();
    return { changes: [insert('plans', { until })], fields: { clock: [now, now] } };
  }
  const serially = (order: string[], number: number) => (order.includes('pay') ? renew(number, 0) : { changes: [] });
  return model(serially, { order: ['pay'], ...renew(99, extraMs) });
}

function succeedingTwice(repeatsBackToBack: boolean): Check {
  const serially = (order: string[]): ModelOutcome => ({
    changes: order.some((name) => name !== 'read') ? [credit(5)] : [],
    outcomes: ['acknowledged', 'refused'],
  });
  return model(serially, { order: ['pay', 'earn'], changes: [credit(5)] }, { repeatsBackToBack });
}

function givingUp(fields: Partial<TrialEvent>): Check {
  const serially = (order: string[]) => ({ changes: [credit(5 * order.filter((name) => name !== 'read').length)] });
  return model(serially, { order: ['pay', 'earn'], outcomes: ['acknowledged', 'error'], changes: [credit(5)], fields });
}

const leavingJobIn = (key: string, ...done: StoreChange[]) =>
  paying(() => [credit(5)], ...done, addKey(key, { value: 'job' }));

/** Writes a count that it keeps in memory. Without the lock, two requests may take the same number. */
function counting(usesLock: boolean): Check {
  return fake(RACE, function* ({ memory }) {
    while (usesLock && memory.lock) yield* sleep(1);
    memory.lock = 1;
    const count = (memory.count ?? 1000) + 1;
    yield* set('count', count);
    Object.assign(memory, { count, lock: 0 });
  });
}

function redirectingAfterErrorTo(page: string): Check {
  return fake(FAULTS, function* () {
    try {
      yield* add('total', 5);
      return { status: 302, headers: { location: '/thanks' } };
    } catch {
      return { status: 302, headers: { location: page } };
    }
  });
}

function showingProgress(usesJob: boolean): Check {
  return () => compareFakeService(createProgressService(usesJob), createFakeScenario(['pay', 'show']));
}

function afterLostClaim(finish: () => FakeTask<unknown>): Check {
  return () => compareFakeService(createClaimService(finish), createFakeScenario(['pay', 'cancel'], { follows: true }));
}

const CASES: Record<JudgmentName, Case> = {
  compensated: {
    spared: losingCharge((id) => post('/refunds', { charge: id })),
    noted: 'pay + pay with provider POST /refunds',
    accused: losingCharge((id) => post('/refunds', { charge: id, amount: 1 })),
  },
  'unexpected-call': {
    spared: losingEarly(() => post('/alerts', { level: 'low' })),
    noted: 'pay + pay with provider POST /alerts',
    accused: losingEarly(() => post('/refunds', { amount: 5 })),
  },
  'idempotent-call': { spared: charging(RACE, 'order-1'), accused: charging(RACE) },
  'id-gap': {
    spared: numberingNotes((number) => `note:${number}`),
    noted: 'next.value',
    accused: numberingNotes(() => 'note'),
  },
  'id-block': { spared: raisingBesideOrder(51), accused: raisingBesideOrder(500) },
  'number-gap': {
    spared: fake(RACE, function* ({ memory }) {
      memory.last = (memory.last ?? 0) + 1;
      const number = memory.last;
      yield* set('open', 1);
      if (!(yield* setIfAbsent('paid', 1))) return 409;
      yield* setText('invoice', `INV-${number}`);
      return 200;
    }),
    accused: fake(RACE, function* ({ memory, generateId }) {
      const number = (memory.last ?? 0) + 1;
      yield* setText(`invoice:${generateId()}`, `INV-${number}`);
      memory.last = number;
    }),
  },
  'correlation-id': { spared: loggingTwoIds(), accused: loggingTwoIds(['correlation']) },
  'member-name': { spared: storingHandler('n2'), accused: storingHandler('nobody') },
  'row-order': { spared: listing('milk', 'tea'), accused: listing('tea', 'tea') },
  'future-time': { spared: renewing(4 * MINUTE_MS), accused: renewing(6 * MINUTE_MS) },
  'missing-cache-entry': { spared: leavingInCache(), accused: leavingInCache(addKey('cache', { value: 'stale' })) },
  'skip-locked': { spared: takingSeats('FOR UPDATE SKIP LOCKED', 1, 3), accused: takingSeats('FOR UPDATE', 1, 3) },
  'start-entry': { spared: loggingAtStart('started'), accused: loggingAtStart('paid') },
  'stream-duplicate': { spared: publishingTwice('stream'), accused: publishingTwice('table') },
  'needs-retry': { spared: charging(FAULTS, 'order-1'), noted: 'pay + fault', accused: charging(FAULTS) },
  'attempt-trace': { spared: countingAttempts(HOUR_MS), noted: 'pay + fault in hits', accused: countingAttempts() },
  visit: { spared: losingRow({}), accused: losingRow({ amount: 5 }) },
  'lost-trace': {
    spared: failingOpen(FAULTS, HOUR_MS),
    noted: 'pay + fault in hits',
    accused: failingOpen(createFakeScenario(['pay'], { first: 'lost request INCRBY hits' })),
  },
  'second-success': {
    spared: claiming(() => 1),
    noted: 'pay + pay',
    accused: claiming(({ generateId }) => generateId()),
  },
  'back-to-back': { spared: succeedingTwice(true), accused: succeedingTwice(false) },
  'during-work': { spared: showingProgress(true), accused: showingProgress(false) },
  'lost-claim': { spared: afterLostClaim(() => remove('job')), accused: afterLostClaim(() => add('parcels', 1)) },
  'refusal-in-body': {
    spared: replyingToLoser({ status: 200, body: { errors: [{ message: 'conflict' }] } }),
    accused: replyingToLoser({ status: 200 }),
  },
  tally: { spared: counting(true), accused: counting(false) },
  'other-redirect': { spared: redirectingAfterErrorTo('/sorry'), accused: redirectingAfterErrorTo('/thanks') },
  'expired-lock': { spared: givingUp({ outlastsLock: true }), accused: givingUp({}) },
  'left-job': {
    spared: leavingJobIn('unacked_index', credit(5)),
    noted: 'pay + fault in unacked_index (taken)',
    accused: leavingJobIn('processing', credit(5)),
  },
  'leased-job': { spared: leavingJobIn('unacked_index'), verdict: 'unknown', accused: leavingJobIn('processing') },
};

test.each([
  ['is lost', {}, 'pass'],
  ['is lost with a change of state', { state: 'paid' }, 'fail'],
])("the address in a user's row %s", (_name, cells, verdict) => {
  const seen = update('users', { name: 'ann', state: 'new' }, { name: 'ann', state: 'new', ip: '::1', ...cells });
  expect(paying(() => [credit(5), seen], credit(5))().verdict).toBe(verdict);
});

test('a visit is recognized beside a change of a similar row', () => {
  const device = (name: string, cells = {}) => ({ name, ...cells });
  const SEEN = { ip: '::1', seen: '2024-01-01T00:00:00Z' };
  const renamed = {
    ...insert('devices', device('laptop', { ...SEEN, label: 'home' })),
    removed: [device('laptop', SEEN)],
  };
  const visited = {
    ...renamed,
    added: [...renamed.added, device('phone', SEEN)],
    removed: [...renamed.removed, device('phone')],
  };
  expect(paying(() => [visited], renamed)().verdict).toBe('pass');
});

test('a first time in a row with an old address is no visit', () => {
  const shipped = update('orders', { ip: '::1' }, { ip: '::1', shipped: '2024-01-01T00:00:00Z' });
  expect(paying(() => [shipped, insert('parcels', { size: 1 })], shipped)().verdict).toBe('fail');
});

test('a visit that is all of the work is compared', () => {
  expect(paying(() => [insert('visits', { ip: '127.0.0.1' })])().verdict).toBe('fail');
});

test('a redirect remains an acknowledgment if only a lost count of attempts is missing', () => {
  const form = fake(FAULTS, function* () {
    try {
      yield* add('hits', 1, HOUR_MS);
    } catch {}
    yield* add('total', 5);
    return { status: 302, body: null };
  });
  expect(form().verdict).toBe('pass');
});

describe.each(Object.keys(CASES) as JudgmentName[])('%s', (name) => {
  const { spared, accused, noted, verdict = 'pass' } = CASES[name];
  const { note }: Judgment = JUDGMENTS[name];

  test(`spares its correct service${note ? ', with a note' : ''}`, () => {
    const result = spared();
    expect([result.verdict, result.notes[name]]).toEqual([verdict, note && [noted]]);
  });

  test('does not excuse a similar bug', () => {
    expect(accused().verdict).toBe('fail');
  });
});

test('a statement with SKIP LOCKED must not take the same row as its rival', () => {
  expect(takingSeats('FOR UPDATE SKIP LOCKED', 1)().verdict).toBe('fail');
});
