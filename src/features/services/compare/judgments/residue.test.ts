import {
  add,
  type FakeService,
  type FakeTask,
  remove,
  set,
  setIfAbsent,
} from '../../../../../test/support/fake-service/program.js';
import { compareFakeService, createFakeScenario } from '../../../../../test/support/fake-service/run-fake.js';
import { exactlyOnce } from '../../../../../test/support/fake-service/services.js';
import { checkModelTrial } from '../../../../../test/support/history/trial-histories.js';
import type { StoreChange } from '../../../../history/trial-events.js';

// An attempt that fails may leave residue. Each harmless case has a similar bug beside it.

const FAULTS = createFakeScenario(['pay']);
const STRICT = createFakeScenario(['pay'], { compare: { strict: true } });
const HOUR_MS = 3600e3;

describe('a key that expires', () => {
  const limited: FakeService = {
    *pay() {
      if ((yield* add('hits', 1, HOUR_MS)) > 100) return 429;
      yield* add('balance', 5);
      return 200;
    },
  };

  test('fails with "strict: true", and the suggested waiver is that key', () => {
    expect(compareFakeService(limited, STRICT)).toMatchObject({ rule: 'not-atomic', ignorable: ['hits'] });
    const waived = createFakeScenario(['pay'], { compare: { strict: true, ignore: ['hits'] } });
    expect(compareFakeService(limited, waived)).toMatchObject({ verdict: 'pass', usedWaivers: ['hits'] });
  });

  const guarded: FakeService = {
    *pay() {
      if (yield* setIfAbsent('guard', 1, HOUR_MS)) yield* add('balance', 5);
    },
  };

  test('is not suggested as a waiver if it blocks the retry, because that would hide the bug', () => {
    expect(compareFakeService(guarded, FAULTS).ignorable).toEqual([]);
  });

  test('fails if it is a guard that blocks the retry', () => {
    expect(compareFakeService(guarded, FAULTS)).toMatchObject({
      rule: 'not-atomic',
      paths: ['balance'],
    });
  });

  test('fails if it is a cache entry that a lost deletion has left', () => {
    const invalidatingWith = (invalidate: () => FakeTask): FakeService => ({
      *pay() {
        yield* exactlyOnce(set('balance', 5));
        yield* invalidate();
      },
      show: () => set('cache', 100, HOUR_MS),
    });
    const swallowing = invalidatingWith(function* () {
      try {
        yield* remove('cache');
      } catch {}
    });
    const warm = createFakeScenario(['pay'], {}, ['show']);
    expect(compareFakeService(swallowing, warm)).toMatchObject({
      rule: 'not-atomic',
      test: { name: 'lost request DEL cache' },
      paths: ['cache'],
      ignorable: [],
    });
    expect(
      compareFakeService(
        invalidatingWith(() => remove('cache')),
        warm,
      ).verdict,
    ).toBe('pass');
  });
});

describe('a time in a row that existed', () => {
  const timeOf = (number: number) => new Date(1.7e12 + 1000 * number).toISOString();
  const update = (name: string, before: object, after: object): StoreChange => ({
    name,
    kind: 'table',
    primaryKey: ['id'],
    added: [{ id: 1, ...after }],
    removed: [{ id: 1, ...before }],
  });
  const stamp = (number: number) => update('users', { active_at: null }, { active_at: timeOf(number) });
  const payment = update('accounts', { balance: 0 }, { balance: 5 });

  /** The request has failed after writing only the time. A further attempt has left `resent`. */
  const check = (resent: StoreChange[]) =>
    checkModelTrial((order, number) => ({ changes: order.includes('pay') ? [stamp(number), payment] : [] }), {
      order: ['pay'],
      outcomes: ['error'],
      changes: [stamp(98)],
      resent,
    }).check;

  test('is harmless if a further attempt does the work', () => {
    expect(check([stamp(99), payment]).violations).toEqual([]);
  });

  test('fails if it blocks the retry', () => {
    expect(check([stamp(98)]).violations).toMatchObject([{ rule: 'not-atomic' }]);
  });

  test('is not suggested as a waiver if it blocks the retry, because that would hide the bug', () => {
    expect(check([stamp(98)]).violations).toMatchObject([{ details: { paths: ['accounts.balance'], ignorable: [] } }]);
  });

  test.each([
    ['the present', 0],
    ['the end of a subscription', 720 * HOUR_MS],
  ])('fails if an acknowledged request has lost it: %s', (_name, aheadMs) => {
    const store = (number: number) => update('users', { at: null }, { at: timeOf(number + aheadMs / 1000) });
    const { verdict } = checkModelTrial(
      (order, number) => ({
        changes: order.includes('pay') ? [store(number), payment] : [],
        fields: { clock: [Date.parse(timeOf(number)), Date.parse(timeOf(number))] },
      }),
      { order: ['pay'], changes: [payment], fields: { losesAwaitedStep: true } },
    );
    expect(verdict).toBe('fail');
  });

  test('is a note that names the column, if a refused request of a race leaves it', () => {
    const serially = (order: string[], number: number) => ({
      changes: [
        ...(order.includes('pay') ? [payment] : []),
        ...(order.includes('save') ? [stamp(number), update('notes', { text: 'a' }, { text: 'b' })] : []),
      ],
    });
    const race = (resent: StoreChange[], strict: boolean) =>
      checkModelTrial(
        serially,
        { order: ['pay', 'save'], outcomes: ['acknowledged', 'refused'], changes: [payment, stamp(98)], resent },
        { settings: { strict } },
      ).check;
    const complete = serially(['pay', 'save'], 99).changes;
    expect(race(complete, false)).toMatchObject({
      violations: [],
      coverage: { comparison: { notes: { 'attempt-trace': ['pay + save in users.active_at'] } } },
    });
    expect(race(complete, true).violations).toMatchObject([
      { rule: 'no-serial-order', details: { ignorable: ['users.active_at'] } },
    ]);
    expect(race([payment, stamp(98)], false).violations).toMatchObject([{ rule: 'no-serial-order' }]);
  });
});
