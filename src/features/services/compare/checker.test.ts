import {
  checkModelTrial,
  type ModelOutcome,
  type ModelTrial,
} from '../../../../test/support/history/trial-histories.js';
import type { StoreChange, StoredRow } from '../../../history/trial-events.js';
import { decideVerdict } from '../../../run/check-run.js';
import { earlyStopReason } from '../../../run/expectations.js';
import { STEP_NOT_REACHED } from '../model/trials.js';

const insert = (name: string, ...added: StoredRow[]): StoreChange => ({ name, kind: 'table', added, removed: [] });
const update = (name: string, before: StoredRow, after: StoredRow): StoreChange => ({
  ...insert(name, { id: 1, ...after }),
  primaryKey: ['id'],
  removed: [{ id: 1, ...before }],
});
const credit = (amount: number) => update('accounts', { credit: 0 }, { credit: amount });
const updatesIn = (order: string[]) => order.filter((name) => name !== 'read');

/** Each update adds 5, and makes the changes that `more` returns. */
const paying =
  (more: (number: number) => StoreChange[] = () => []) =>
  (order: string[], number: number): ModelOutcome => ({
    changes: [credit(5 * updatesIn(order).length), ...updatesIn(order).flatMap(() => more(number))],
  });
const LOST_UPDATE = { order: ['pay', 'earn'], changes: [credit(5)] };
const PAID = { order: ['pay'], changes: [credit(5)] };

describe('findings', () => {
  test('a lost update names the cell', () => {
    const { check, because } = checkModelTrial(paying(), LOST_UPDATE);
    expect(check.violations).toMatchObject([{ rule: 'no-serial-order', name: 'earn + pay' }]);
    expect(because).toMatch(/accounts.credit \(id 1\) is 5 instead of 10/);
  });

  test('a job that Celery will deliver again is not lost, even if its key is ignored', () => {
    const check = (name: string, ignore: string[] = []) =>
      checkModelTrial(
        paying(),
        { ...PAID, changes: [{ ...insert(name, { value: 'job' }), kind: 'key' }] },
        { settings: { ignore } },
      );
    for (const ignore of [[], ['unacked*']])
      expect(check('unacked_index', ignore)).toMatchObject({
        verdict: 'unknown',
        because: expect.stringContaining('visibility_timeout'),
      });
    expect(check('processing').verdict).toBe('fail');
  });

  test('a waiver applies in either order, and only to its own finding', () => {
    const allow = (waiver: string) => checkModelTrial(paying(), LOST_UPDATE, { settings: { allow: [waiver] } });
    expect(allow('pay+earn')).toMatchObject({ verdict: 'pass', remarks: [expect.stringContaining('pay+earn')] });
    expect(allow('pay + fault').verdict).toBe('fail');
  });

  test('a request that is half done fails, unless sending it again completes it', () => {
    const receipt = insert('receipts', { amount: 5 });
    const check = (resent: StoreChange[]) =>
      checkModelTrial(
        paying(() => [receipt]),
        { ...PAID, outcomes: ['error'], resent },
      );
    expect(check([credit(10), receipt]).because).toMatch(/^compare\/not-atomic.*receipts lacks a row \(amount 5\)/);
    expect(check([credit(5), receipt])).toMatchObject({
      verdict: 'pass',
      remarks: [expect.stringMatching(/half done/)],
    });
  });

  test.each([
    ['spends a number', credit(-1), false, 'fail'],
    ['hands out a token', update('links', { used: false }, { used: true }), true, 'fail'],
    ['only deletes a row', { ...insert('notes'), removed: [{ id: 1 }] }, false, 'pass'],
  ])('two successes of a request that %s', (_name, change, hasToken, verdict) => {
    const replyOf = (number: number) => (hasToken ? { ticket: `f00dfeed${number}` } : {});
    const serially = (order: string[], number: number): ModelOutcome => ({
      changes: order.includes('use') ? [change] : [],
      outcomes: ['acknowledged', 'not-found'],
      replies: [replyOf(number)],
    });
    const trial = { order: ['use', 'use'], changes: [change], replies: [replyOf(98), replyOf(99)] };
    expect(checkModelTrial(serially, trial).verdict).toBe(verdict);
    expect(checkModelTrial(serially, trial, { settings: { strict: true } }).verdict).toBe('fail');
  });

  test('a back-to-back run explains no state', () => {
    expect(checkModelTrial(paying(), LOST_UPDATE, { repeatsBackToBack: true }).verdict).toBe('fail');
  });

  const registration = insert('workers', { id: 2, beats: 0 });
  const removal = { ...insert('notes'), removed: [{ id: 1 }] };
  test.each([
    ['adds a row to a table of its own', [insert('starts', { id: 1 })], [insert('starts', { id: 1 })], 'pass'],
    ['registers in a table of heartbeats', [registration], [registration], 'pass'],
    ['does not explain the row', [registration], [], 'fail'],
    ["changes the request's own table", [insert('accounts', { id: 2 })], [insert('accounts', { id: 2 })], 'fail'],
    ['deletes data', [removal], [removal], 'fail'],
  ])('a crash whose restart %s', (_name, extra, restarted, verdict) => {
    const serially = (order: string[], number: number) => ({
      changes: [...paying()(order, number).changes, update('workers', { beats: 0 }, { beats: 1 })],
    });
    expect(checkModelTrial(serially, { ...PAID, changes: [credit(5), ...extra] }, { restarted }).verdict).toBe(verdict);
  });

  // An older history may have `errors`.
  test.each([undefined, false, 'errors', true] as (boolean | undefined)[])(
    'a server error under conflict fails with strict: %s',
    (strict) => {
      const settings = strict === undefined ? {} : { strict };
      const { because } = checkModelTrial(
        paying(),
        { ...LOST_UPDATE, outcomes: ['acknowledged', 'error'] },
        { settings },
      );
      expect(because).toMatch(/^compare\/error-under-conflict/);
    },
  );

  test('secrets in rows are masked', () => {
    const rows = [
      insert('users', { password_hash: 'hunter2' }),
      insert('auth_tokens', { key: 'hunter2' }),
      insert('sessions', { id: 'hunter2' }),
      insert('buckets', { s3_api_key: 'hunter2' }),
      insert('hooks', { url: 'https://ann:hunter2@host', link: '/reset?token=hunter2' }),
      insert('tokens', { hunter2a1B2c3: 'ann' }),
    ];
    const { check } = checkModelTrial(paying(), { ...PAID, changes: [credit(5), ...rows] });
    expect(JSON.stringify(check)).toContain('password_hash ***');
    expect(JSON.stringify(check)).not.toContain('hunter2');
  });
});

describe('what varies', () => {
  const key = (name: string, row: StoredRow): StoreChange => ({ ...insert(name, row), kind: 'key' });

  test.each<[string, (number: number) => StoreChange]>([
    ['a short random code', (number) => insert('codes', { code: 100_000 + ((number ** 3 * 7919) % 900_000) })],
    ['a key with an ID', (number) => key(`job:${1e7 + number}:lock`, { value: 'held' })],
    ['a field with an ID', (number) => key('jobs', { [`job-${1e7 + number}`]: '{"state":"done"}' })],
    ['a time in ms', (number) => key('due', { score: 1.7e12 + number })],
  ])('%s is no difference, but its absence is', (_name, changeOf) => {
    const serially = paying((number) => [changeOf(number)]);
    expect(checkModelTrial(serially, { ...PAID, changes: [credit(5), changeOf(99)] }).verdict).toBe('pass');
    expect(checkModelTrial(serially, PAID).verdict).toBe('fail');
  });

  test('a table to which a read adds rows is bookkeeping', () => {
    const visit = insert('visits', { user: 'ann' });
    const serially = (order: string[]) => ({ changes: [...paying()(order, 0).changes, ...order.map(() => visit)] });
    const { verdict, check } = checkModelTrial(serially, { ...PAID, changes: [credit(5), visit, visit] });
    expect([verdict, check.coverage.comparison?.bookkeeping]).toEqual(['pass', ['visits']]);
  });

  test.each(['tries:*', 'tries:*.value', 'tries:ann'])('ignore takes the key pattern %s', (pattern) => {
    const trial = { ...PAID, changes: [credit(5), key('tries:ann', { value: 2 })] };
    const serially = paying(() => [key('tries:ann', { value: 1 })]);
    expect(checkModelTrial(serially, trial, { settings: { ignore: [pattern] } }).verdict).toBe('pass');
    expect(checkModelTrial(serially, trial, { settings: { ignore: ['tries'] } }).verdict).toBe('fail');
  });
});

describe('is undecided', () => {
  const cached = paying((number) => [update('totals', { sum: 0 }, { sum: number < 6 ? 1 : 2 })]);
  const nothing = { order: ['pay'], changes: [] };

  test.each<[string, Parameters<typeof checkModelTrial>, RegExp]>([
    ['if an update changes nothing', [() => ({ changes: [] }), nothing], /changed nothing/],
    [
      'if it is always refused',
      [() => ({ changes: [], outcomes: ['refused'], replies: [{ status: 401 }] }), nothing],
      /401/,
    ],
    ['if everything is ignored', [paying(), LOST_UPDATE, { settings: { ignore: ['*'] } }], /nothing was compared/],
    ['if the step was not reached', [paying(), { ...PAID, problem: 'its step was not reached' }], /not reached/],
    [
      'if the requests of a pair never overlapped',
      [paying(), { ...LOST_UPDATE, changes: [credit(10)], missesOverlap: true }],
      /"earn \+ pay" was not tested for races/,
    ],
    ['if an event is malformed', [paying(), { ...PAID, changes: [null as never] }], /malformed/],
    ['if no serial run follows', [paying(), PAID, { omits: 'controls' }], /may have stopped working/],
    ['if the run was impatient', [paying(), LOST_UPDATE, { omits: 'patience' }], /did not wait/],
    ['if a number goes back and forth', [cached, PAID], /ignore: \[totals.sum\]/],
    [
      'if the service dies',
      [
        (order, number) => (number < 6 ? paying()(order, 0) : { changes: [], outcomes: ['error'] }),
        { ...nothing, outcomes: ['error'] },
      ],
      /once returned/,
    ],
  ])('%s', (_name, args, reason) => {
    expect(checkModelTrial(...args)).toMatchObject({ verdict: 'unknown', because: expect.stringMatching(reason) });
  });

  test('if a reply was unreadable, although every trial agrees with a serial run', () => {
    function decide(options: { exceededLimit?: string }) {
      const { history, check } = checkModelTrial(paying(), PAID, options);
      const requests = [{ name: 'compare', options: {}, named: false }];
      const stopped = earlyStopReason(history);
      return decideVerdict({ history, requests, checks: [check], scenario: undefined, stopped }, {}).verdict;
    }
    const exceededLimit = 'Touchstone cannot read a reply to "pay": it has more than 64 levels';
    expect(decide({}).verdict).toBe('pass');
    expect(decide({ exceededLimit })).toMatchObject({ verdict: 'unknown', because: exceededLimit });
  });
});

test.each<[string, Partial<ModelTrial>, string]>([
  ['missed its step', { problem: STEP_NOT_REACHED }, 'pass'],
  ['did not overlap', { changes: [credit(10)], missesOverlap: true }, 'pass'],
  ['differed and did not settle', { problem: 'a message is pending' }, 'unknown'],
  ['differed and was not watched', {}, 'unknown'],
  ['got no reply and changed nothing', { changes: [], outcomes: ['timeout', 'timeout'] }, 'unknown'],
])('a good attempt after one that %s', (_name, attempt, verdict) => {
  const earlier = { ...LOST_UPDATE, ...attempt };
  const good = { ...LOST_UPDATE, changes: [credit(10)] };
  expect(checkModelTrial(paying(), good, { earlier }).verdict).toBe(verdict);
});

test('an update whose whole effect is masked is named', () => {
  const renew = (number: number) => [update('leases', { until: 1.7e12 }, { until: 1.8e12 + number })];
  const serially = (order: string[], number: number) => ({ changes: order.includes('renew') ? renew(number) : [] });
  const { check } = checkModelTrial(serially, { order: ['renew'], changes: renew(99) });
  expect(check.coverage.comparison?.omissions).toEqual([expect.stringContaining('"renew"')]);
});

test.each([
  [303, 'acknowledged', 'the right password'],
  [404, 'not-found', 'method and path'],
] as const)('an update that always gets %d has its own advice', (status, outcome, advice) => {
  const nothing = { changes: [], outcomes: [outcome], replies: [{ status }] };
  expect(checkModelTrial(() => nothing, { order: ['pay'], ...nothing }).because).toContain(advice);
});
