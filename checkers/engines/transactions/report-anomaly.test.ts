import { readJepsen } from '../../../src/features/logs/formats/jepsen/read.js';
import { findCertificateFlaw } from '../../../src/features/logs/verify/verify.js';
import type { Certificate } from '../../../src/history/certificate.js';
import { createLogSource } from '../../../src/history/logs/source.js';
import { transactionsOf } from '../../../src/history/transactions/from-history.js';
import type { Transactions } from '../../../src/history/transactions/model.js';
import { serializability } from '../../serializability/checker.js';
import { runChecker } from '../../verdict/run-checker.js';

/**
 * Checks a Jepsen log and verifies the certificate. `0+ [...]` is an invocation by process 0, and `0 [...]` is its
 * completion.
 */
function checkLog(level: string, ...lines: string[]) {
  const log = lines.map((line) => {
    const [, process, sign, value] = /^(\d+)(\+?) (.*)$/.exec(line)!;
    return `{:process ${process}, :type ${sign === '+' ? ':invoke' : ':ok'}, :f :txn, :value ${value}}`;
  });
  const history = readJepsen(createLogSource(Buffer.from(log.join('\n')), 'log.edn'), false);
  const { verdict, violations, certificate, coverage } = runChecker(serializability, history, { level });
  expect(findCertificateFlaw(certificate as Certificate, transactionsOf(history) as Transactions)).toBeUndefined();
  return { verdict, rules: violations.map(({ rule }) => rule), violations, levels: coverage.levels };
}

/** Expands each transaction into an invocation that is directly followed by its completion. */
const sequential = (...lines: string[]) => lines.flatMap((line) => [line.replace(' ', '+ '), line]);

test.each([
  {
    description: 'an unrelated transaction runs in between',
    lines: sequential('0 [[:append :x 1]]', '0 [[:append :z 1]]', '1 [[:r :x []]]', '2 [[:r :x [1]]]'),
  },
  {
    description: 'other reads and writes form a longer cycle',
    lines: sequential(
      '0 [[:append :x 1]]',
      '0 [[:append :y 1]]',
      '3 [[:r :y [1]]]',
      '3 [[:append :x 2]]',
      '3 [[:append :z 1]]',
      '1 [[:r :z [1]] [:r :x []]]',
      '2 [[:r :x [1 2]]]',
    ),
  },
])('reports a stale read as a cycle of two although $description', ({ lines }) => {
  const { rules, violations } = checkLog('strict', ...lines);
  expect(rules).toEqual(['G-single-realtime']);
  expect(violations[0]!.steps).toHaveLength(2);
  expect(violations[0]!.summary).toMatch(
    /^p1's transaction 1 read :x as an empty list, which is stale\. p\d's transaction \d appended . to :x before the read began\.$/,
  );
});

test('names the write that makes a register read stale', () => {
  const { violations } = checkLog('strict', ...sequential('0 [[:w :y 2]]', '1 [[:w :y 1]]', '1 [[:r :y 2]]'));
  expect(violations).toMatchObject([
    {
      rule: 'G-single-realtime',
      summary:
        "p1's transaction 2 read :y = 2 from p0's transaction 1, which is stale. p1's transaction 1 wrote :y = 1 after that write and earlier in the reader's session.",
      events: [1, 2, 3, 5],
    },
  ]);
});

test('names the reader that establishes the order of two writes', () => {
  // The reader of y = 1 had seen x = 2 and still read x = 1. So 1 replaced 2, and no later read may return 2.
  const { violations } = checkLog(
    'strict',
    ...['0+ [[:w :x 1]]', '1+ [[:w :x 2] [:w :y 1]]', '0 [[:w :x 1]]', '1 [[:w :x 2] [:w :y 1]]'],
    ...sequential('2 [[:r :y 1] [:r :x 1]]', '3 [[:r :x 2]]'),
  );
  const [{ steps, events }] = violations as [(typeof violations)[number]];
  const text = steps.map(({ why }) => why).join('\n');
  for (const name of ["p0's transaction 1", "p1's transaction 1", "p2's transaction 1", "p3's transaction 1"])
    expect(text).toContain(name);
  expect(events).toEqual(expect.arrayContaining([2, 3, 5, 7]));
});

const LOST = ['0+ [[:r :x nil] [:append :x 1]]', '1+ [[:r :x nil] [:append :x 2]]'];

test.each([
  {
    description: 'a write cycle (G0)',
    lines: [
      ...['0+ [[:r :x nil] [:append :x 1] [:append :y 1]]', '1+ [[:r :x nil] [:append :x 2] [:append :y 2]]'],
      ...['0 [[:r :x []] [:append :x 1] [:append :y 1]]', '1 [[:r :x []] [:append :x 2] [:append :y 2]]'],
      ...sequential('2 [[:r :x [1 2]] [:r :y [2 1]]]'),
    ],
    rules: ['G0', 'lost-update'],
  },
  {
    description: 'an internal anomaly in a register log',
    lines: [
      ...['0+ [[:r :x nil] [:w :x 1]]', '1+ [[:r :x nil] [:w :x 2]]', '0 [[:r :x nil] [:w :x 1]]'],
      ...['1 [[:r :x nil] [:w :x 2]]', ...sequential('2 [[:w :z 1] [:r :z 3] [:w :z 3]]')],
    ],
    rules: ['internal', 'lost-update'],
  },
  {
    description: 'no other anomaly',
    lines: [
      ...LOST,
      '0 [[:r :x []] [:append :x 1]]',
      '1 [[:r :x []] [:append :x 2]]',
      ...sequential('2 [[:r :x [1 2]]]'),
    ],
    rules: ['lost-update'],
  },
])('reports a lost update together with $description', ({ lines, rules }) => {
  expect(checkLog('serializable', ...lines).rules.sort()).toEqual(rules);
});

test.each([
  ['after its own write', sequential('0 [[:w :x 1]]', '0 [[:r :x 777]]')],
  ["after another client's write", sequential('0 [[:w :x 1]]', '1 [[:r :y nil] [:r :x 777]]')],
])('says that nobody wrote a value that is read %s, and claims no level', (_, lines) => {
  const { verdict, violations, levels } = checkLog('strict-serializable', ...lines);
  expect(verdict).toBe('fail');
  expect(violations[0]!.summary).toMatch(/^p\d's transaction \d read :x = 777, which no transaction wrote\. /);
  expect(levels!.holding).toEqual([]);
});

test.each([
  ['[1 2]', "p0's transaction 1", "p1's transaction 1"],
  ['[2 1]', "p1's transaction 1", "p0's transaction 1"],
])('labels the edges of a lost update by the order %s of its appends', (order, earlier, later) => {
  const updates = ['0 [[:r 1 nil] [:append 1 1]]', '1 [[:r 1 nil] [:append 1 2]]'];
  const invokes = updates.map((line) => line.replace(' ', '+ '));
  const { violations, rules } = checkLog('serializable', ...invokes, ...updates, ...sequential(`2 [[:r 1 ${order}]]`));
  const { details } = violations[0]!;
  const edges = details?.kind === 'cycle' ? details.transactions.map(({ name, edge }) => [name, edge.type]) : [];
  expect(rules).toEqual(['lost-update']);
  expect(Object.fromEntries(edges)).toEqual({ [earlier]: 'ww', [later]: 'rw' });
});

test.each([
  [
    'lists with unread appends',
    ['0 [[:r 1 nil] [:append 2 1]]', '1 [[:r 2 nil] [:append 1 1]]'],
    ['2 [[:append 1 2]]'],
  ],
  ['registers', ['0 [[:r 1 nil] [:w 2 1]]', '1 [[:r 2 nil] [:w 1 1]]'], []],
])('names the strongest level that write skew on %s leaves', (_, skewed, later) => {
  const lines = [...skewed.map((line) => line.replace(' ', '+ ')), ...skewed, ...sequential(...later)];
  expect(checkLog('serializable', ...lines).levels!.holding).toEqual(['strict-snapshot-isolation']);
  expect(checkLog('strict-snapshot-isolation', ...lines).verdict).toBe('pass');
});
