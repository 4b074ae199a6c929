import type { Certificate } from '../../src/history/certificate.js';
import { readJepsen } from '../../src/history/import/jepsen/read.js';
import { createLogSource } from '../../src/history/import/source.js';
import { transactionsOf } from '../../src/history/transactions/from-history.js';
import type { Transactions } from '../../src/history/transactions/model.js';
import { findCertificateFlaw } from '../../src/verify/verify.js';
import { runChecker } from '../core/run-checker.js';
import { serializability } from './checker.js';

/**
 * How logs are told that are wrong in several ways: by the shortest proof, with every fact that it rests on. An operation is
 * its process, and `+` where it begins, or what it came to.
 */
function checkLog(level: string, ...lines: string[]) {
  const log = lines.map((line) => {
    const [, process, sign, value] = /^(\d+)(\+?) (.*)$/.exec(line)!;
    return `{:process ${process}, :type ${sign === '+' ? ':invoke' : ':ok'}, :f :txn, :value ${value}}`;
  });
  const history = readJepsen(createLogSource(Buffer.from(log.join('\n')), 'log.edn'), false);
  const { verdict, violations, certificate } = runChecker(serializability, history, { level });
  expect(findCertificateFlaw(certificate as Certificate, transactionsOf(history) as Transactions)).toBeUndefined();
  return { verdict, rules: violations.map(({ rule }) => rule), violations };
}

/** One operation after the other. */
const sequential = (...lines: string[]) => lines.flatMap((line) => [line.replace(' ', '+ '), line]);

test.each([
  {
    what: 'time goes on between the two',
    lines: sequential('0 [[:append :x 1]]', '0 [[:append :z 1]]', '1 [[:r :x []]]', '2 [[:r :x [1]]]'),
  },
  {
    what: 'sessions, other writes and other reads lie between the two',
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
])('a stale read is a cycle of two, though $what', ({ lines }) => {
  const { rules, violations } = checkLog('strict', ...lines);
  expect(rules).toEqual(['G-single-realtime']);
  expect(violations[0]!.steps).toHaveLength(2);
  expect(violations[0]!.summary).toMatch(
    /^p1's transaction 1 read :x as an empty list, although p\d's transaction \d, which had ended before that began, appended . to :x$/,
  );
});

test('of registers, the write is named without which a read would not be stale', () => {
  const { violations } = checkLog('strict', ...sequential('0 [[:w :y 2]]', '1 [[:w :y 1]]', '1 [[:r :y 2]]'));
  expect(violations).toMatchObject([
    {
      rule: 'G-single-realtime',
      summary:
        "p1's transaction 2 read :y = 2 of p0's transaction 1, although p1's transaction 1, which had come before that in the same session, wrote :y = 1 after that",
      events: [1, 2, 3, 5],
    },
  ]);
});

test('so is the reader by whom one write is known to have been first', () => {
  // Whoever read y = 1 had seen x = 2, and still found x = 1: so 2 was replaced by 1, and nobody may find it later.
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
    what: 'writes in two orders (G0)',
    lines: [
      ...['0+ [[:r :x nil] [:append :x 1] [:append :y 1]]', '1+ [[:r :x nil] [:append :x 2] [:append :y 2]]'],
      ...['0 [[:r :x []] [:append :x 1] [:append :y 1]]', '1 [[:r :x []] [:append :x 2] [:append :y 2]]'],
      ...sequential('2 [[:r :x [1 2]] [:r :y [2 1]]]'),
    ],
    rules: ['G0', 'lost-update'],
  },
  {
    what: 'an aborted read of registers',
    lines: [
      ...['0+ [[:r :x nil] [:w :x 1]]', '1+ [[:r :x nil] [:w :x 2]]', '0 [[:r :x nil] [:w :x 1]]'],
      ...['1 [[:r :x nil] [:w :x 2]]', ...sequential('2 [[:w :z 1] [:r :z 3] [:w :z 3]]')],
    ],
    rules: ['internal', 'lost-update'],
  },
  {
    what: 'nothing else',
    lines: [
      ...LOST,
      '0 [[:r :x []] [:append :x 1]]',
      '1 [[:r :x []] [:append :x 2]]',
      ...sequential('2 [[:r :x [1 2]]]'),
    ],
    rules: ['lost-update'],
  },
])('a lost update is named beside $what', ({ lines, rules }) => {
  expect(checkLog('serializable', ...lines).rules.sort()).toEqual(rules);
});
