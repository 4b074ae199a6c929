import type { Transactions } from '../../../src/history/transactions/model.js';
import { isAllowedByBruteForce } from '../../../test/support/transactions/brute-force.js';
import { parseListLog, parseListLogAsVersions } from '../../../test/support/transactions/parse-ordered-log.js';
import { createSearchBudget } from '../../base/search-budget.js';
import { checkKnownOrder } from './known-order/check.js';
import { ISOLATION_LEVELS, type IsolationLevel, levelImplies } from './levels.js';

/**
 * Small histories from the literature, one per line. The columns are:
 *
 * 1. A name. `*` marks histories that apply only to lists, because a versioned log cannot show them or shows them
 *    differently.
 * 2. The weakest levels that it violates. It violates exactly the levels that imply one of these.
 * 3. The expected rule.
 * 4. Column 2 for a log that enforces session order at every level (`=`: the same).
 * 5. The transactions, in the syntax of parseListLog.
 */
const TABLE = `
Adya 1999, 3.1 and 4.4: what PL-1 and PL-2 rule out, and the conditions on every history
G0                             | read-committed | G0 | = | 0: a x 1; a y 1 / 1: a x 2; a y 2 / 2: r x 1,2; r y 2,1
interleaved appends            | read-committed | G0 | = | 0: a x 1; a x 3 / 1: a x 2 / 2: r x 1,2,3
G1a                            | read-committed | G1a | = | 0 fail: a x 1 / 1: r x 1
dirty update                   | read-committed | dirty-update | = | 0 fail: a x 1 / 1: a x 2 / 2: r x 1,2
dirty update after an info *   | read-committed | dirty-update | = | 0 fail: a x 1 / 1 info: a x 2 / 2: a x 3 / 3: r x 1,2,3
aborted append, not built on   | read-committed | G1a | = | 0: a x 1 / 1 fail: a x 2 / 2: r x 1,2
G1b                            | read-committed | G1b | = | 0: a x 1; a x 2 / 1: r x 1 / 2: r x 1,2
G1b, final append unread       | read-committed | G1b | = | 0: a x 1; a x 2 / 1: r x 1
G1c                            | read-committed | G1c | = | 0: a x 1; r y 1 / 1: a y 1; r x 1
G1c of ww and wr               | read-committed | G1c | = | 0: a x 1; r y 1 / 1: a x 2; a y 1 / 2: r x 1,2
internal                       | read-committed | internal | = | 0: a x 1; r x -
own elements not at the end *  | read-committed | internal | = | 0: a x 1; r x 1,2 / 1: a x 2
future read                    | read-committed | future-read | = | 0: r x 1; a x 1
future read in mid-list *      | read-committed | future-read | = | 0: r x 1,2; a x 1 / 1: a x 2
thin air                       | read-committed | thin-air | = | 0: r x 7
Kingsbury and Alvaro 2020: anomalies that only lists show
duplicate element *            | read-committed | duplicate-elements | = | 0: a x 1 / 1: r x 1,1
two orders *                   | read-committed | incompatible-order | = | 0: a x 1 / 1: a x 2 / 2: r x 1 / 3: r x 2,1
two orders, via own append *   | read-committed | incompatible-order | = | 0: a x 1 / 1: a x 2; r x 2 / 2: r x 1,2
both read own append first *   | read-committed | incompatible-order | = | 0: a x 1; r x 1 / 1: a x 2; r x 2
own appends later separated *  | read-committed | incompatible-order | = | 0: a x 1 / 1: a x 2; r x 2; a x 3; r x 2,3 / 2: r x 2,1,3
aborted element, shorter list * | read-committed | G1a | = | 0: a x 1 / 1 fail: a x 2 / 2: r x 1,2 / 3: a x 3; a x 4 / 4: r x 1,3,4
aborted element, equal lists * | read-committed | G1a | = | 0: a x 1 / 1 fail: a x 2 / 2: r x 1,2 / 3: a x 3 / 4: r x 1,3
thin air in another list *     | read-committed | thin-air | = | 0: a x 1 / 1: r x 1 / 2: r x 7
first append missing *         | read-committed | incompatible-order | = | 0: a x 1; a x 2 / 1: r x 2
appends reversed *             | read-committed | incompatible-order | = | 0: a x 1; a x 2 / 1: r x 2,1
own append precedes unread *   | read-committed | G1c | = | 0: a x 1; a y 1 / 1: a x 2; r x 2; r y 1
repeated reads of own appends  | | | = | 0: a x 1 / 1: a x 2; r x 1,2; a x 3; r x 1,2,3; a x 4 / 2: r x 1,2,3,4
own append after an info *     | | | = | 0 info: a x 1 / 1: a x 2; r x 1,2
Cerone, Bernardi and Gotsman 2015 (INT); Bailis et al. 2014 (fractured reads)
non-repeatable read            | read-atomic | non-repeatable-read | = | 0: a x 1 / 1: r x -; r x 1
non-repeatable, with append *  | read-atomic | non-repeatable-read | = | 0: a x 1 / 1: r x -; a x 2; r x 1,2
repeatable, with append        | | | = | 0: a x 1 / 1: r x 1; a x 2; r x 1,2
fractured read                 | read-atomic | fractured-read | = | 0: a x 1; a y 1 / 1: r x 1; r y -
fractured, write never read *  | read-atomic | fractured-read | = | 0: a x 1; a y 1 / 1: r y 1; r x -; a x 2
Biswas and Enea 2019 (CC); Terry et al. 1994 (session guarantees)
writes follow reads            | causal snapshot-isolation | G-single | = | 0: a x 1 / 1: r x 1; a y 1 / 2: r y 1; r x -
read your writes               | causal | G-single-session | read-atomic | 0 0..1: a x 1 / 0 2..3: r x -
monotonic reads                | causal | G-single-session | causal snapshot-isolation | 1 1..2: r x 1 / 0 0..9: a x 1 / 1 3..10: r x -
monotonic writes               | causal | G-single-session | causal snapshot-isolation | 0 0..1: a x 1 / 0 2..3: a y 1 / 1 4..5: r y 1; r x -
session writes reordered       | causal | G0-session | read-committed | 0 0..1: a x 1 / 0 2..3: a x 2 / 1 4..5: r x 2,1
read of a later write          | causal | G1c-session | read-committed | 0 0..1: r x 1 / 0 2..3: a x 1
Burckhardt et al. 2015 (prefix); Cerone and Gotsman 2016 (snapshot isolation)
long fork                      | prefix snapshot-isolation | long-fork | = | 0: a x 1 / 1: a y 1 / 2: r x 1; r y - / 3: r y 1; r x -
long fork of sessions          | prefix | G-nonadjacent-session | prefix snapshot-isolation | 0 0..2: a x 1 / 1 1..3: a y 1 / 0 4..8: r y - / 1 5..9: r x -
lost update                    | snapshot-isolation | lost-update | = | 0: r x -; a x 1 / 1: r x -; a x 2 / 2: r x 1,2
lost update, never read *      | snapshot-isolation | lost-update | = | 0: r x -; a x 1 / 1: r x -; a x 2
lost update, own read *        | snapshot-isolation | lost-update | = | 0: r x -; a x 1; r x 1 / 1: r x -; a x 2
write over an unseen write     | snapshot-isolation | G-single | = | 0: a x 1; a y 1 / 1: r y -; a x 2 / 2: r x 1,2
non-adjacent rw edges          | snapshot-isolation | G-nonadjacent | = | 0: a x 1; a z 1 / 1: r y -; a x 2 / 2: a y 1 / 3: r y 1; r z - / 4: r x 1,2
Berenson et al. 1995 (write skew); Fekete, O'Neil and O'Neil 2004 (read-only anomaly)
write skew                     | serializable | write-skew | = | 0: r x -; a y 1 / 1: r y -; a x 1
write skew of three            | serializable | G2-item | = | 0: r x -; a y 1 / 1: r y -; a z 1 / 2: r z -; a x 1
read-only anomaly              | serializable | G2-item | = | 0: r x -; r y -; a x 1 / 1: r y -; a y 1 / 2: r x -; r y 1 / 3: r x 1; r y 1
Daudjee and Salem 2004 and 2006 (sessions); Papadimitriou 1979 and Adya 1999, 4.3 (real time)
write skew via a session       | strong-session-serializable | G2-item-session | serializable | 0 1..2: a y 1 / 0 3..4: r x - / 1 0..9: r y -; a x 1
write skew via real time       | strict-serializable | G2-item-realtime | = | 0 0..2: a y 1 / 2 3..4: r x - / 1 1..9: r y -; a x 1
stale read                     | strict-snapshot-isolation | G-single-realtime | = | 0 0..1: a x 1 / 1 2..3: r x -
not stale: concurrent write    | | | = | 0 0..2: a x 1 / 1 1..3: r x -
not stale: write timed out     | | | = | 1 2..3: r x - / 2 4..5: r x 1 / 0 info 0..9: a x 1
writes against real time       | strict-snapshot-isolation | G0-realtime | = | 0 0..1: a x 2 / 1 2..3: a x 1 / 2 4..5: r x 1,2
read before the write          | strict-snapshot-isolation | G1c-realtime | = | 0 0..1: r x 1 / 1 2..3: a x 1
`;

const ALL_LEVELS = Object.keys(ISOLATION_LEVELS) as IsolationLevel[];

const rows = TABLE.split('\n').flatMap((line) => {
  const [name, violates, rule, withSessions, lines] = line.split(' | ').map((cell) => cell.trim());
  if (lines === undefined) return [];
  const violatesWithSessions = withSessions === '=' ? violates! : withSessions!;
  return [{ name: name!, violates: violates!, rule, violatesWithSessions, lines, isListsOnly: name!.endsWith('*') }];
});

describe.each([
  { model: 'append', parse: parseListLog, rows },
  { model: 'versioned', parse: parseListLogAsVersions, rows: rows.filter(({ isListsOnly }) => !isListsOnly) },
])('$model', ({ parse, rows }) => {
  test.each(rows)('classifies $name', ({ lines, violates, rule, violatesWithSessions }) => {
    const transactions = lines.split(' / ');
    expect(verdictsByLevel(parse(transactions), rule!)).toEqual(expected(violates));
    expect(verdictsByLevel(parse(transactions, { enforcesSessionOrder: true }), rule!)).toEqual(
      expected(violatesWithSessions),
    );
  });
});

/**
 * For each level: the verdicts of the checker and of brute force. A violation under another rule counts as `misnamed`.
 */
function verdictsByLevel(log: Transactions, rule: string): string[] {
  return ALL_LEVELS.map((level) => {
    const { anomalies, unknown } = checkKnownOrder(log, level, createSearchBudget());
    // At a real-time level, a violation of session order usually has a shorter proof as a stale read.
    const shorter =
      ISOLATION_LEVELS[level].order === 'real-time' && rule.endsWith('-session') ? 'G-single-realtime' : rule;
    const isNamed = anomalies.some((anomaly) => anomaly.rule === rule || anomaly.rule === shorter);
    const verdict =
      unknown !== undefined ? 'unknown' : anomalies.length === 0 ? 'holds' : isNamed ? 'violated' : 'misnamed';
    return `${level}: ${verdict}, brute force ${isAllowedByBruteForce(log, level) ? 'holds' : 'violated'}`;
  });
}

function expected(violates: string): string[] {
  const weakest = violates.split(' ').filter((level) => level !== '') as IsolationLevel[];
  return ALL_LEVELS.map((level) => {
    const verdict = weakest.some((violated) => levelImplies(level, violated)) ? 'violated' : 'holds';
    return `${level}: ${verdict}, brute force ${verdict}`;
  });
}
