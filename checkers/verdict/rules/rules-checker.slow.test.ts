import assert from 'node:assert';
import { runInNewContext } from 'node:vm';
import { type Call, checkWithRules, historyOfCalls } from '../../../test/support/checkers/rule-histories.js';
import { adaptCustomChecker } from '../custom-checker.js';
import { readRecordedOperations } from './operations.js';
import type { Rules } from './types.js';

type Always = NonNullable<Rules['always']>[string];
type Eventually = NonNullable<Rules['eventually']>[string];

const order = (id: number, outcome?: Call['outcome']): Call => ({
  type: 'order',
  args: { id },
  ...(outcome && { outcome }),
});
const read = (result: unknown, at = 'n1'): Call => ({ type: 'read', result, at });
const CALLS = [order(1), order(2), read({ ids: [1, 2], lost: [] })];
const checkAlways = (rule: Always, calls = CALLS) => checkWithRules({ always: { 'It holds!': rule } }, calls);

const shipped: Eventually = (reads, operations) => {
  for (const { type, outcome, args } of operations)
    if (type === 'order' && outcome === 'ok')
      assert(
        reads.some(({ result }) => result.includes(args.id)),
        'lost',
      );
};
const checkShipped = (...run: [Call[], Call[][], object?]) => checkWithRules({ eventually: { shipped } }, ...run);

describe('a violation', () => {
  test('has the name, the message, the line and the events', () => {
    const [violation] = checkAlways(({ args }) => assert(args.id !== 2, 'two is\nforbidden')).violations;
    expect(violation).toMatchObject({ rule: 'it-holds', events: [2, 3] });
    expect(violation.summary).toMatch(/^"It holds!" failed at rules-checker\.slow\.test\.ts:\d+: two is forbidden\.$/);
    expect(violation.steps[0].why).toBe('c1 calls order { id: 2 } at n1, which succeeds');
  });

  const long = (last: number) => [...Array(60).keys(), last];
  const chai = { name: 'AssertionError', message: 'expected [ Array(2) ] to equal []', showDiff: true };
  test.each<[() => void, string]>([
    [() => assert.deepStrictEqual({ a: [1] }, { a: [2] }), 'expected { a: [ 2 ] }, but got { a: [ 1 ] }'],
    [() => assert.deepStrictEqual(long(7), long(8)), '59, 8 ], but got …'],
    [() => assert.equal(1, 2, 'miscounted'), 'miscounted (expected 2, but got 1)'],
    [() => assert.notEqual(1, 1), '1 != 1'],
    [() => expect(1).toBeGreaterThan(2), 'expect(received).toBeGreaterThan(expected) Expected: > 2 Received: 1'],
    [() => expect({ a: 1 }).toEqual({ a: 2 }), 'expected { a: 2 }, but got { a: 1 }'],
    [() => assert.fail(Object.assign(new Error(), chai, { actual: [1, 2], expected: [] })), 'but got [ 1, 2 ]'],
  ])('shortens assertion %# to one line', (rule, text) =>
    expect(checkAlways(rule).violations[0].summary).toContain(text),
  );
});

test('shows operations that never completed, and times in milliseconds', () => {
  const seen = new Set<string>();
  checkAlways(
    ({ args, outcome, start, end }, earlier, pending) =>
      assert(seen.add([args.id, outcome, start, end, earlier.length, pending.length].join())),
    [order(1, 'open'), order(2, 'info'), order(3)],
  );
  expect([...seen]).toEqual(['2,info,2,2,0,1', '3,ok,3,3,1,1', '1,info,1,Infinity,2,0']);
});

test('gives a rule from another realm values that equal its literals', () => {
  const source = `({ type, result }) => { if (type === 'read') same(result, { ids: [1, 2], lost: [] }); }`;
  expect(checkAlways(runInNewContext(source, { same: assert.deepStrictEqual })).verdict).toBe('pass');
});

test('passes one list to all calls, so that calling is not quadratic', () => {
  const lists = new Set<unknown>();
  checkAlways(
    ({ args }, earlier) => assert(lists.add(args.id && earlier)),
    [...Array(50).keys()].map((id) => order(id + 1)),
  );
  expect(lists.size).toBeLessThan(10);
});

const known = new Set<unknown>();
test.each<[string, Always, RegExp]>([
  [
    'throws',
    ({ result }) => result.ids.length,
    /threw TypeError: .* at rules-checker\.slow\.test\.ts:\d+, for "order".*Check/,
  ],
  ['is async', async () => assert.fail(), /returned a promise/],
  ['returns false', ({ args }) => args.id === 1, /returned false for "order" \(outcome ok, event 2\)/],
  ['returns an error', () => new Error('oversold'), /returned 'Error: oversold'/],
  ['returns its complaints', ({ args }) => (args.id > 1 ? ['oversold'] : []), /returned \[ 'oversold' \]/],
  ['fails in an async callback', (_, earlier) => earlier.forEach(async () => assert.fail()), /left one unfinished/],
  ['fails after an await', (_, earlier) => earlier.forEach(async () => assert(await 0)), /left one unfinished/],
  ['sorts its list', (_, earlier) => (earlier as unknown[]).sort(), /test\.ts:\d+.*read-only: change a copy/],
  ['assigns to its list', (_, earlier) => void Object.assign(earlier, earlier.length > 1 ? [0] : []), /read-only/],
  ['sorts a result', ({ result }) => result.ids?.sort(), /read-only/],
  ['keeps state', ({ args }) => assert(known.size < known.add(args.id).size), /must keep no state/],
])('a rule that %s is broken', (_, rule, why) =>
  expect(checkAlways(rule)).toMatchObject({ reason: 'broken-checker', why: expect.stringMatching(why) }),
);

test.each<[string, string, Always]>([
  ['tests for a misspelled type', 'unknown', ({ type, result }) => assert(type !== 'raed' || result.ids.length > 0)],
  ['loops over an empty list', 'unknown', ({ result }) => [...(result.lost ?? [])].map(() => assert.fail())],
  ['reads a misspelled field', 'unknown', ({ result }) => assert(!(result.stok < 0))],
  ['fails only on a bad value', 'pass', ({ args }) => (args.id === 9 ? assert.fail() : undefined)],
  ['asserts that a list is empty', 'pass', ({ type, result }) => assert(type !== 'read' || result.lost.length === 0)],
  ['asserts that a field is absent', 'pass', ({ result }) => assert.equal(result.warning, undefined)],
  ['returns data by accident', 'pass', ({ client }) => client ?? assert.fail()],
  ['asserts an outcome', 'pass', ({ type, outcome }) => assert(type !== 'order' || outcome !== 'fail')],
  ['counts operations', 'pass', (_, earlier) => assert(earlier.filter(({ type }) => type === 'order').length < 3)],
])('a rule that %s has the verdict %s', (_, verdict, rule) =>
  expect(checkAlways(rule)).toMatchObject({ verdict, ...(verdict === 'unknown' && { reason: 'vacuous' }) }),
);

test.each<[string, Always, string]>([
  ['a misspelled field', ({ result }) => assert(result.left < 9 && !result.oversod), 'unknown'],
  ['a field in another case', ({ result }) => assert(result.left < 9 && !result.over_sold), 'unknown'],
  [
    'a similar name for a field that shows harm',
    ({ result }) => assert(result.left < 9 && !result.oversell),
    'unknown',
  ],
  [
    'a similar name for a field that shows none',
    ({ result }) => assert(result.left < 9 && result.oversell !== 1),
    'pass',
  ],
  ['an optional field', ({ result }) => assert(result.left < 9 && !result.error), 'pass'],
  ['both of two similar fields', ({ result }) => assert(result.oversod ?? result.oversold), 'pass'],
  ['an absent field with a related name', ({ result }) => assert(result.left < 9 && !result.oversoldAt), 'pass'],
])('decides a rule that reads %s beside one that exists', (_, rule, verdict) => {
  expect(checkAlways(rule, [{ type: 'buy', result: { left: 0, oversold: true } }]).verdict).toBe(verdict);
});

test.each<[string, Always, string, string]>([
  [
    'misspells a field that it also spells correctly',
    ({ args }, earlier) => assert(args.book && !earlier.some((one) => one.args.bok === args.book)),
    'unknown',
    'reads args.bok, which was always absent. If it means "book"',
  ],
  [
    'asserts that a similar field is absent',
    ({ result }) => assert(result.fine < 9 && result.fines === undefined),
    'pass',
    'reads result.fines',
  ],
  ['reads only a misspelled field', ({ result }) => assert(!(result.fnie < 0)), 'unknown', 'If it means "fine"'],
  [
    'would fail but for a misspelled value',
    ({ result }) => assert(result?.status !== 'lend' || result.fine >= 0),
    'unknown',
    'compares status with "lend", which never occurred. If it means "lent"',
  ],
  [
    'holds for the similar value too',
    ({ result: { status, fine } }) => assert(status !== 'sent' || fine < 0),
    'pass',
    'compares status with "sent"',
  ],
])('a rule that %s', (_, rule, verdict, text) => {
  const loan = { type: 'borrow', args: { book: 'emma' }, result: { status: 'lent', fine: -1 } };
  const check = checkAlways(rule, [loan, loan]);
  expect(check.verdict).toBe(verdict);
  expect(verdict === 'pass' ? check.coverage.warnings[0] : check.why).toContain(text);
});

test('a rule that names two similar values misspells neither', () => {
  const rule: Always = ({ result: { status } }) => assert(status === 'hold' && status !== 'sold');
  const check = checkAlways(rule, [{ type: 'reserve', result: { status: 'hold' } }]);
  expect(check).toMatchObject({ verdict: 'pass', coverage: { warnings: [] } });
});

const isLarge = (id: number) => id > 9;
const verify = (id: number) => assert(id > 0);
test.each<[string, Always, boolean]>([
  ['tests a wrong constant', ({ args: { id } }) => (id === 9 ? verify(id) : undefined), false],
  ['is guarded by a helper', ({ args, result }) => (isLarge(args.id) ? assert(result.ids) : undefined), false],
  ['is about a rare result', ({ result }) => (result.ids?.includes(9) ? assert(result.lost) : undefined), false],
  ['tests a mistyped value', ({ result }) => (result.ids?.[0] === '1' ? assert(result.lost[0]) : undefined), false],
  ['asserts once', ({ args }) => (args.id === 2 ? assert(args.id > 0) : undefined), true],
  ['asserts in a helper', ({ args }) => args.id && verify(args.id), true],
  ['uses console.assert', ({ start }) => console.assert(start > 0), true],
  ['fails only on a bad value', ({ args }) => (args.id === 9 ? assert.fail() : undefined), true],
  ['forbids a reply', ({ result }) => (result.ids?.[0] === 'none' ? assert(false, 'forbidden') : undefined), true],
  ['forbids an optional field', ({ args, result }) => (args.id && result.error ? assert.fail() : undefined), true],
  ['guards against a bad number', ({ args, result }) => (result.ids?.[0] < 0 ? assert(args.credit) : undefined), true],
  ['uses the global expect', ({ start }) => expect(start).toBeGreaterThan(0), true],
  ['tests an absent field', ({ args, result }) => (args.id && result.id < 0 ? assert.fail() : undefined), false],
])('knows whether a rule that %s was tested', (_, rule, isTested) => {
  const { coverage } = checkWithRules({ always: { rule, other: ({ start }) => assert(start > 0) } }, CALLS);
  expect(coverage.testedRules).toEqual({ rule: isTested, other: true });
});

test.each<[string, Eventually, number[]]>([
  ['nothing', () => assert(true), []],
  ['only that there are results', (reads) => assert(reads.every(({ at, result }) => at && result)), []],
  ['the first result', ([{ result }]) => assert(result.length > 0), [5]],
  ['all results, even an empty one', (reads) => assert(reads.flatMap(({ result }) => [...result])), [5, 7]],
])('knows the final reads of a rule that examines %s', (_, rule, rows) => {
  const history = historyOfCalls([order(1)], [[read([1]), read([], 'n2')]]);
  expect([...adaptCustomChecker({ eventually: { rule } }, 'x').findReadRows!(history)]).toEqual(rows);
});

test('an idle rule is a warning only in a shrunk scenario, and beside one that held', () => {
  const idle = () => {};
  const rules: Rules = { always: { busy: ({ start }) => assert(start > 0), idle } };
  const shrunk = { scenario: { steps: [], kept: {} } };
  expect(checkWithRules(rules, CALLS, [], { scenario: { steps: [] } }).verdict).toBe('unknown');
  expect(checkWithRules(rules, CALLS).why).toMatch(/^the rule "idle" had nothing to examine.* are order, read$/);
  expect(checkWithRules({ always: { idle } }, CALLS, [], shrunk).verdict).toBe('unknown');
  expect(checkWithRules(rules, CALLS, [], shrunk)).toMatchObject({
    verdict: 'pass',
    coverage: { warnings: ['the rule "idle" had nothing to examine'] },
  });
});

test('a kept failure cannot pass if its own rule is idle', () => {
  const rules: Rules = { always: { busy: ({ start }) => assert(start > 0), idle: () => {} } };
  const keptFor = (rule: string) => checkWithRules(rules, [order(1)], [], { scenario: { steps: [], kept: { rule } } });
  expect(keptFor('rules/idle')).toMatchObject({ verdict: 'unknown', why: expect.stringContaining('was kept for it') });
  expect(keptFor('rules/busy').verdict).toBe('pass');
});

test('runs the always rules first', () => {
  const ids = new Set<number>();
  const rules: Rules = {
    eventually: { none: () => assert(!ids.has(1)) },
    always: { collect: ({ args }) => void ids.add(args.id) },
  };
  expect(checkWithRules(rules, [order(1)], [[read([1])]]).verdict).toBe('fail');
});

test('a rule that fails only once, while the run waits for it, is broken', () => {
  let calls = 0;
  const rules: Rules = { eventually: { once: ([{ result }]) => assert(result.length > 0 || calls++ > 0) } };
  adaptCustomChecker(rules, 'x').acceptsFinalReads!(readRecordedOperations(historyOfCalls([read([])])), []);
  expect(checkWithRules(rules, [order(1)], [[read([])]]).why).toContain('must keep no state');
});

const REFUSED: Call = { type: 'read', outcome: 'fail', code: 11 };
const MEMBERS = { spec: { ...historyOfCalls([]).header.spec, members: { count: 2, others: [] } } };
test.each<[string, string, Call[], Call[][], object?]>([
  ['the last round is complete', 'pass', [order(1)], [[read([])], [read([1])]]],
  ['only an earlier round is complete', 'fail', [order(1)], [[read([1])], [read([])]]],
  ['there is no operation', 'vacuous', [], [[read([])]]],
  ['all orders failed', 'vacuous', [order(1, 'fail'), read([7])], [[read([7])]]],
  ['there is no final read', 'unsupported', [order(1)], [[]]],
  ['the system never settled', 'incomplete-history', [order(1)], []],
  ['the final read failed', 'ambiguous', [order(1)], [[{ type: 'read', outcome: 'fail' }]]],
  ['one of two final reads failed', 'ambiguous', [order(1)], [[read([], 'n2'), { type: 'read', outcome: 'fail' }]]],
  ['a node crashes on its final read', 'ambiguous', [order(1)], [[read([1], 'n2'), { ...REFUSED, code: 13 }]]],
  ['a serving node fails its final read', 'ambiguous', [order(1)], [[read([1], 'n2'), REFUSED]]],
  ['a serving member fails its final read', 'ambiguous', [order(1)], [[read([1], 'n2'), REFUSED]], MEMBERS],
  [
    'a follower refuses everything',
    'pass',
    [order(1), { ...REFUSED, type: 'order', at: 'n2' }],
    [[read([1]), { ...REFUSED, at: 'n2' }]],
    MEMBERS,
  ],
  ['the run did not wait for the rule', 'ambiguous', [order(1)], [[read([])]], { host: 'sim' }],
])('an eventually rule, if %s, gives %s', (_, expected, calls, rounds, header = {}) => {
  const { verdict, reason = verdict } = checkShipped(calls, rounds, header);
  expect(reason).toBe(expected);
});

test.each([
  [{ alway: { a() {} } }, 'alway: unknown key; did you mean "always"?'],
  [{ always() {} }, 'always: an object of named functions'],
  [{ always: { a: true } }, 'always, "a": a function (operation, earlier)'],
  [{ always: { 'a b'() {} }, eventually: { 'A, b'() {} } }, 'a name that differs from "a b"'],
  [{ always: {} }, 'at least one rule'],
])('refuses the rules %j', (rules, problem) => expect(() => adaptCustomChecker(rules, 'rules.ts')).toThrow(problem));

describe('a module with a default export', () => {
  const always = { a() {} };
  const eventually = { b() {} };
  const checker = {
    name: 'c',
    says: 'x',
    rules: { a: { says: 'x', kind: 'safety' }, b: { says: 'x', kind: 'safety' } },
    needs: { n: 'x' },
    check() {},
  };
  class WithHelper {
    a = () => this.helper();
    helper() {}
  }
  class WithMethod {
    c() {}
  }
  test.each([
    { default: { always }, eventually },
    { default: { always }, always: eventually, helper() {}, LIMITS: { always: 1 } },
    { default: { always }, more: { eventually } },
    { default: { always, eventually }, always },
    { always, more: { eventually } },
    { default: { always: new WithHelper(), eventually }, check() {}, event: new WithMethod() },
    { default: { ...checker }, checker },
    { default: { default: { always }, eventually } },
  ])('runs each rule of %j once', (module) =>
    expect(Object.keys(adaptCustomChecker(module, 'x').rules)).toEqual(['a', 'b']),
  );

  test.each([
    [{ default: { always }, always: { a() {} } }, 'two rules "a"'],
    [{ default: { always }, eventualy: eventually }, 'did you mean "eventually"?'],
    [{ default: { always }, eventually() {} }, 'an object of named functions'],
    [{ default: { check() {} }, eventually }, 'beside a default export'],
    [{ default: checker, second: { ...checker, check() {} } }, 'the checker "second"'],
    [{ default: { always }, checker }, 'the checker "checker"'],
    [{ default: { ...checker, always } }, 'both "check" and rules'],
    [{ default: { always: new WithMethod() }, always }, 'an inherited method'],
    [{ default: { always }, eventually: new WithMethod() }, 'an inherited method'],
  ])('is refused as %j', (module, problem) => expect(() => adaptCustomChecker(module, 'x')).toThrow(problem));
});

test('derives valid names from any file and sentence', () => {
  const always = { '2 is "enough"'() {}, 库存() {}, 订单() {} };
  const { name, rules } = adaptCustomChecker({ always }, 'the rules', 'checks/counter.ts');
  expect([name, ...Object.keys(rules)].join()).toMatch(/^counter-rules,rule-2-is-enough(,[a-z][\w-]+){2}$/);
});

test('types follow from a table or from functions', () => {
  const client = {
    order: async (_api: string, { item }: { item: string }) => (item ? { id: 1 } : { error: 'failed' }),
    stock: async (_api: string) => [1],
  };
  type Table = { order: { args: { item: string }; result: { id: number } }; stock: { result: number[] } };
  const byFunctions = {
    always: {
      typed(operation) {
        // @ts-expect-error There is no such type.
        if (operation.type === 'ordr') return;
        if (operation.type !== 'order') return;
        // @ts-expect-error Only a successful operation has a result.
        void (() => operation.result.id);
        if (operation.outcome === 'ok') assert((operation.result.id satisfies number) < operation.args.item.length);
      },
    },
    eventually: { typed2: ([read]) => void (read.type === 'stock' && (read.result satisfies number[])) },
  } satisfies Rules<typeof client>;
  const { always }: Rules<Table> = byFunctions;
  const calls = [{ type: 'order', args: { item: 'hat' }, result: { id: 1 } }];
  expect(checkWithRules({ always } as Rules, calls).verdict).toBe('pass');
});
