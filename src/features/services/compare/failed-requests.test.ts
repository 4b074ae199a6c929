import {
  add,
  type FakeReply,
  type FakeService,
  type FakeTask,
  get,
  post,
  remove,
  setIfAbsent,
  sleep,
} from '../../../../test/support/fake-service/program.js';
import { compareFakeService, createFakeScenario } from '../../../../test/support/fake-service/run-fake.js';
import { minimalHeader } from '../../../history/io/hand-written.js';
import { toTrialRequest } from '../perform/trial/trial-ports.js';

// Requests that fail, hang or are rejected, each with a bug and with a correct twin.

const RACE = createFakeScenario(['pay', 'pay']);
const FAULTS = createFakeScenario(['pay']);
const HOUR_MS = 3600e3;

/** Only the first payment succeeds. Each does `work` before it finds that out. */
const failingSecond = (status: number, work: () => FakeTask<unknown>): FakeService => ({
  *pay() {
    yield* work();
    return (yield* setIfAbsent('paid', 1)) ? 200 : status;
  },
});

describe('in a serial run', () => {
  const charging = failingSecond(500, () => post('/charges', { amount: 5 }));

  test('a server error must not leave a part of the work', () => {
    expect(compareFakeService(charging, RACE).text).toMatch(
      /^fail: compare\/not-atomic: pay failed without a fault.* After pay, .* changed provider POST \/charges/,
    );
  });

  test('a waiver excuses that', () => {
    const scenario = createFakeScenario(['pay', 'pay'], { compare: { allow: ['pay + pay'] } });
    expect(compareFakeService(charging, scenario)).toMatchObject({ verdict: 'pass', usedWaivers: ['pay + pay'] });
  });

  test('a server error may leave the count of a rate limiter', () => {
    const limited = failingSecond(500, () => add('hits', 1, HOUR_MS));
    expect(compareFakeService(limited, RACE).verdict).toBe('pass');
  });

  test('a refusal must not make the change of a success', () => {
    const overdrawing: FakeService = {
      *pay() {
        return (yield* add('spent', 5)) > 5 ? 409 : 200;
      },
    };
    expect(compareFakeService(overdrawing, RACE).text).toMatch(/^fail: .* changed spent.* exactly as a success does/);
  });

  test('a refusal may be counted like a success that has nothing to do', () => {
    const counting: FakeService = {
      *pay() {
        yield* add('attempts', 1);
        if ((yield* get('closed')) > 0) return 409;
        yield* setIfAbsent('paid', 1);
        return 200;
      },
      *cancel() {
        yield* setIfAbsent('closed', 1);
        return 200;
      },
    };
    const raceWith = (rival: string) => ['pay', rival].map((name, i) => ({ client: `c${i + 1}`, at: 'n1', do: name }));
    const scenario = createFakeScenario(['pay', 'pay'], { races: [raceWith('pay'), raceWith('cancel')] });
    expect(compareFakeService(counting, scenario).text).toMatch(/^pass; .*a refused request changed/);
  });

  test('a refusal may be counted, with a note', () => {
    const counting = failingSecond(409, () => add('attempts', 1));
    expect(compareFakeService(counting, RACE)).toMatchObject({
      verdict: 'pass',
      notes: { 'refusal-writes': [expect.stringMatching(/^pay in attempts/)] },
    });
  });
});

test.each<[object | number, string]>([
  [503, 'pass'],
  [429, 'pass'],
  [400, 'fail'],
  [{ status: undefined, ok: false }, 'fail'],
  [{ status: undefined, result: 'refused' }, 'fail'],
])('a request that a fault leaves half done, and that gets %j, has the verdict %s', (reply, verdict) => {
  const service: FakeService = {
    *pay() {
      try {
        yield* setIfAbsent('debited', 5);
        yield* setIfAbsent('credited', 5);
        return 200;
      } catch {
        return reply as FakeReply;
      }
    },
  };
  expect(compareFakeService(service, FAULTS).verdict).toBe(verdict);
});

test.each([
  [{ code: 22 }, true],
  [{ code: 14, status: 409 }, true],
  [{ code: 14, status: 429 }, undefined],
  [{ code: 11 }, undefined],
  [{ code: 30 }, undefined],
  [{ code: 13 }, undefined],
  [{ code: 22, text: 'not the leader' }, undefined],
])('the error %j is a rejection: %s', (reply, isRejected) => {
  const completion = { kind: 'fail', result: {}, reply, why: 'failed', invoke: 0, row: 1 };
  const run = { system: { spec: minimalHeader().spec } };
  expect(toTrialRequest(0, 'pay', completion as never, run as never).isRejected).toBe(isRejected);
});

test.each([
  ['is refused', false, /^pass; .*refused because of a concurrent one/],
  ['never gets a reply', true, /^unknown: .*Look for a lost wake-up/],
])('the loser of a lock %s', (_, hangs, text) => {
  const service: FakeService = {
    *pay() {
      if (!(yield* setIfAbsent('busy', 1))) {
        if (hangs) yield* sleep(24 * HOUR_MS);
        return 409;
      }
      yield* add('total', 5 + (yield* get('fee')));
      yield* remove('busy');
      return 200;
    },
  };
  expect(compareFakeService(service, RACE).text).toMatch(text);
});

describe("a lock in a member's memory", () => {
  const lockingUntil = (expiryMs: number, refusal: FakeReply | number = 409): FakeService => ({
    *pay({ memory, readClock }) {
      if (readClock() < memory.lockedUntil) {
        memory.isContended = 1;
        return refusal;
      }
      Object.assign(memory, { lockedUntil: readClock() + expiryMs, isContended: 0 });
      yield* add('total', 5);
      if (!memory.isContended) memory.lockedUntil = 0;
      return 200;
    },
  });

  test.each([
    ['a race', RACE],
    ['a fault', FAULTS],
  ])('must not outlast the patience after %s', (_, scenario) => {
    expect(compareFakeService(lockingUntil(Infinity), scenario).text).toMatch(/^unknown: .* did not recover .*409/);
    expect(compareFakeService(lockingUntil(5000), scenario).verdict).toBe('pass');
  });

  test.each([400, 403, 429, { status: 200, body: { ok: false } }])('is found if it refuses with %j', (refusal) => {
    for (const scenario of [RACE, FAULTS])
      expect(compareFakeService(lockingUntil(Infinity, refusal), scenario).text).toMatch(
        /^unknown: .* did not recover/,
      );
  });

  test('is not assumed if a token expires during the trial', () => {
    const expiring: FakeService = {
      restoreError: 'no restore',
      *pay({ memory, readClock }) {
        memory.expiry ??= readClock() + 1500;
        if (readClock() > memory.expiry) return 401;
        try {
          yield* add('total', 5);
        } catch {
          yield* sleep(1800);
          return 500;
        }
        return 200;
      },
    };
    expect(compareFakeService(expiring, FAULTS).verdict).toBe('pass');
  });

  test('is not assumed if the service is sold out', () => {
    const selling: FakeService = {
      restoreError: 'no restore',
      *pay() {
        return (yield* setIfAbsent('first', 1)) || (yield* setIfAbsent('second', 1)) ? 200 : 409;
      },
    };
    expect(compareFakeService(selling, RACE).verdict).toBe('pass');
  });
});
