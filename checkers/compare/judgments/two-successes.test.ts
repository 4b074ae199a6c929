import {
  add,
  type FakeMember,
  type FakeReply,
  type FakeService,
  get,
  remove,
  set,
  setIfAbsent,
} from '../../../test/support/fake-service/program.js';
import { compareFakeService, createFakeScenario } from '../../../test/support/fake-service/run-fake.js';
import { LOST_UPDATE } from '../../../test/support/fake-service/services.js';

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
    expect([verdict, notes]).toEqual(['pass', { replies: ['pay + pay'] }]);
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

test('"strict: errors" fails a server error under conflict, but no other note', () => {
  const strict = createFakeScenario(['pay', 'pay'], { compare: { strict: 'errors' } });
  expect(compareFakeService(losingWith(500), RACE)).toMatchObject({
    verdict: 'pass',
    notes: { 'error-under-conflict': ['pay + pay'] },
  });
  expect(compareFakeService(losingWith(500), strict).rule).toBe('error-under-conflict');
  expect(compareFakeService(losingWith(409), strict).verdict).toBe('pass');
  expect(
    compareFakeService(
      claimingWith(() => 1),
      strict,
    ),
  ).toMatchObject({ verdict: 'pass', notes: { replies: ['pay + pay'] } });
});

test('a server error in a serial run is a note, even with "strict: errors"', () => {
  const refusingWith = (status: number): FakeService => ({
    *pay() {
      return (yield* setIfAbsent('paid', 1)) ? 200 : status;
    },
  });
  const strict = createFakeScenario(['pay', 'pay'], { compare: { strict: 'errors' } });
  expect(compareFakeService(refusingWith(500), strict)).toMatchObject({
    verdict: 'pass',
    notes: { 'error-in-serial-run': ['pay + pay'] },
  });
  expect(compareFakeService(refusingWith(409), strict).text).toBe('pass');
});
