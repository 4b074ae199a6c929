import {
  add,
  type FakeMember,
  type FakeReply,
  type FakeService,
  get,
  remove,
  set,
  setIfAbsent,
} from '../../../../../test/support/fake-service/program.js';
import { compareFakeService, createFakeScenario } from '../../../../../test/support/fake-service/run-fake.js';
import { LOST_UPDATE } from '../../../../../test/support/fake-service/services.js';

// What the replies of a race show, if its state is that of a serial run.

const RACE = createFakeScenario(['pay', 'pay']);
const USER_ID = 4711;

/** Checks that a key is free, and then writes it. */
const claimingWith = (holderOf: (member: FakeMember) => number): FakeService => ({
  given: [{ user: USER_ID }],
  *pay(member) {
    if (yield* get('seat')) return 409;
    yield* set('seat', holderOf(member));
    return 200;
  },
});

/** The loser of a race changes nothing, and gets this reply. */
const losingWith = (reply: FakeReply | number): FakeService => ({
  *pay() {
    if (!(yield* setIfAbsent('busy', 1))) return reply;
    yield* add('total', 5);
    yield* remove('busy');
    return 200;
  },
});

describe('two successes', () => {
  test.each([
    ['the ID of the user of "given"', () => USER_ID],
    ['a generated ID', ({ generateId }: FakeMember) => generateId()],
  ])('fail if both store %s as the holder of one seat', (_name, holderOf) => {
    expect(compareFakeService(claimingWith(holderOf), RACE)).toMatchObject({ rule: 'both-succeeded', paths: [] });
    const atomic: FakeService = {
      given: [{ user: USER_ID }],
      *pay(member) {
        return (yield* setIfAbsent('seat', holderOf(member))) ? 200 : 409;
      },
    };
    expect(compareFakeService(atomic, RACE).text).toBe('pass');
  });

  test('are a note if both store a constant, as a double cancellation does', () => {
    const { verdict, notes } = compareFakeService(
      claimingWith(() => 1),
      RACE,
    );
    expect([verdict, notes]).toEqual(['pass', { 'second-success': ['pay + pay'] }]);
  });

  test('fail if both clients are told of a prize, although it is only a flag', () => {
    const awarding: FakeService = {
      *pay() {
        if (yield* get('awarded')) return 409;
        yield* set('awarded', 1);
        return { status: 200, body: { prize: 'bike' } };
      },
    };
    expect(compareFakeService(awarding, RACE).rule).toBe('both-succeeded');
  });

  test.each([
    ['get its content', (job: number) => ({ job }), 'fail'],
    ['only get a confirmation', () => ({ message: 'deleted' }), 'pass'],
  ])('of a deletion whose clients %s', (_name, describe, verdict) => {
    const taking: FakeService = {
      deposit: () => set('job', 4242),
      *pay() {
        const job = yield* get('job');
        if (!job) return 404;
        yield* remove('job');
        return { status: 200, body: describe(job) };
      },
    };
    expect(compareFakeService(taking, createFakeScenario(['pay', 'pay'], {}, ['deposit'])).verdict).toBe(verdict);
  });
});

describe('an error in the body of a reply with status 200', () => {
  const failure = { status: 200, body: { errors: [{ message: 'conflict' }] } };

  test('is a refusal', () => {
    const { verdict, notes } = compareFakeService(losingWith(failure), RACE);
    expect([verdict, notes]).toEqual(['pass', { 'refused-under-conflict': ['pay + pay'] }]);
    expect(compareFakeService(losingWith(200), RACE)).toMatchObject({
      rule: 'no-serial-order',
      paths: ['total.value'],
    });
  });

  test('is only a warning if the request also has it alone', () => {
    const warning: FakeService = {
      *pay(member) {
        yield* LOST_UPDATE.pay(member);
        return failure;
      },
    };
    expect(compareFakeService(warning, RACE)).toMatchObject({ rule: 'no-serial-order', paths: ['total.value'] });
  });
});

test('the loser of a race may be refused, but must not get a server error', () => {
  expect(compareFakeService(losingWith(500), RACE).rule).toBe('error-under-conflict');
  expect(compareFakeService(losingWith(409), RACE).verdict).toBe('pass');
});

test('the loser of a race may be redirected to an error page, but not to the page of success', () => {
  const redirectingTo = (location: string): FakeService => ({
    *pay(member) {
      const hasLost = (yield* losingWith(409).pay(member)) === 409;
      return { status: 303, headers: { location: hasLost ? location : '/thanks' } };
    },
  });
  expect(['/busy', '/thanks'].map((page) => compareFakeService(redirectingTo(page), RACE).verdict)).toEqual([
    'pass',
    'fail',
  ]);
});

test('a read must not miss data that an update only replaces', () => {
  const replacing: FakeService = {
    protocol: 'postgresql',
    deposit: () => set('name', 1),
    *pay() {
      yield* remove('name');
      yield* set('name', 2);
    },
    *show() {
      return (yield* get('name')) ? 200 : 404;
    },
  };
  expect(compareFakeService(replacing, createFakeScenario(['pay', 'show'], {}, ['deposit'])).rule).toBe('replies');
});

test('"ignore" can name a field of a reply', () => {
  const rereading: FakeService = {
    *pay() {
      yield* add('total', 5);
      return { status: 200, body: { total: yield* get('total') } };
    },
  };
  expect(compareFakeService(rereading, RACE).rule).toBe('replies');
  const ignore = ['reply of pay.body.total'];
  expect(compareFakeService(rereading, createFakeScenario(['pay', 'pay'], { compare: { ignore } }))).toMatchObject({
    verdict: 'pass',
    usedWaivers: ignore,
  });
});

test('a server error in a serial run is a note', () => {
  const refusingWith = (status: number): FakeService => ({
    *pay() {
      return (yield* setIfAbsent('paid', 1)) ? 200 : status;
    },
  });
  expect(compareFakeService(refusingWith(500), RACE)).toMatchObject({
    verdict: 'pass',
    notes: { 'error-in-serial-run': ['pay + pay'] },
  });
  expect(compareFakeService(refusingWith(409), RACE).text).toBe('pass');
});
