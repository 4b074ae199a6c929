import { CHECKERS } from '../../../checkers/registry.js';
import { runChecker } from '../../../checkers/verdict/run-checker.js';
import type { History } from '../../../src/history/history.js';
import {
  CHANNEL_STYLES,
  type ClockBug,
  LOCK_STYLES,
  printBroadcasts,
  printClocks,
  printClocksCarelessly,
  printEarlyLocalEvents,
  printLock,
  printPings,
  printSnapshots,
  RECEIPT_STYLES,
  SEND_STYLES,
  SNAPSHOT_PRINTERS,
} from '../../generators/printed-programs.js';

/** However a program prints, its correct executions pass and its wrong ones do not. */

const SEEDS = [1, 2, 3];

function expectVerdict(expected: string, checker: string, print: (seed: number) => History): void {
  const others = SEEDS.flatMap((seed) => {
    const { verdict, why, violations, coverage } = runChecker(CHECKERS[checker], print(seed));
    return expected.split(' or ').includes(verdict)
      ? []
      : `seed ${seed}: ${verdict}, ${why ?? violations[0]?.summary ?? coverage.warnings}`;
  });
  expect(others).toEqual([]);
}

describe.each(SEND_STYLES)('a send that is printed %s', (send) => {
  describe.each(RECEIPT_STYLES)("with the receipt's clock %s", (receipt) => {
    const bugs: ClockBug[] = ['no increment on send'];
    // With other receipts, these can print the same lines as a correct program whose replies take no tick or are delayed.
    if (receipt === 'after the merge') bugs.push('no increment on receipt', 'own clock ignored');
    test('passes', () => expectVerdict('pass', 'lamport-clock', (seed) => printClocks(seed, send, receipt)));
    // Other receipts prove it only if the clocks drift far enough apart.
    const withoutMax = receipt === 'after the merge' ? 'fail' : 'fail or unknown';
    test(`gives ${withoutMax} with no max`, () =>
      expectVerdict(withoutMax, 'lamport-clock', (seed) => printClocks(seed, send, receipt, 'no max')));
    test.each(bugs)('is undecided with %s', (bug) =>
      expectVerdict('unknown', 'lamport-clock', (seed) => printClocks(seed, send, receipt, bug)),
    );
  });
});

test.each(['at once', 'delayed'] as const)('a receipt of an old message must tick too, with sends %s', (send) =>
  expectVerdict('unknown', 'lamport-clock', (seed) =>
    printClocks(seed, send, 'after the merge', 'max of own and stamp + 1'),
  ),
);

test.each(RECEIPT_STYLES)("a reply that ignores its request's clock fails, with the receipt's clock %s", (receipt) =>
  expect(runChecker(CHECKERS['lamport-clock'], printClocks(1, 'at once', receipt, 'no max')).verdict).toBe('fail'),
);

test.each(RECEIPT_STYLES)("a clock that only counts its receipts fails, with the receipt's clock %s", (receipt) => {
  expectVerdict('pass', 'lamport-clock', (seed) => printPings(seed, receipt, false));
  expectVerdict('fail', 'lamport-clock', (seed) => printPings(seed, receipt, true));
});

test('no mix of sleeps, shared clocks and restamped messages makes a correct clock fail', () => {
  const seeds = [43, 768, 1252, 3230, ...Array(150).keys()];
  const fails = (seed: number) => runChecker(CHECKERS['lamport-clock'], printClocksCarelessly(seed)).verdict === 'fail';
  expect(seeds.filter(fails)).toEqual([]);
});

test.each([15, 27, 31, 33, 67, 81, 181, 503])('no style excuses a clock that never jumps (seed %i)', (seed) =>
  expect(runChecker(CHECKERS['lamport-clock'], printClocksCarelessly(seed, 'no max')).verdict).toBe('unknown'),
);

test('local events may be printed before their increment, but need one', () => {
  expectVerdict('pass', 'lamport-clock', (seed) => printEarlyLocalEvents(seed, false));
  expectVerdict('unknown', 'lamport-clock', (seed) => printEarlyLocalEvents(seed, true));
});

describe.each([
  ['pass', false],
  ['fail', true],
])('the verdict is %s', (verdict, hasBug) => {
  test.each(LOCK_STYLES)('for a lock with %s', (style) =>
    expectVerdict(verdict, 'mutual-exclusion', (seed) => printLock(seed, style, hasBug)),
  );
  describe.each(SNAPSHOT_PRINTERS)('for snapshots that %s shows', (printer) => {
    test.each(CHANNEL_STYLES)('with channels as %s', (style) =>
      expectVerdict(verdict, 'snapshot-consistency', (seed) => printSnapshots(seed, printer, style, hasBug)),
    );
  });
  test.each([0, 2000])('for a causal broadcast that is printed after %d ms', (sleep) =>
    expectVerdict(verdict, 'causal-delivery', (seed) => printBroadcasts(seed, sleep, hasBug)),
  );
});

test.each(['entering before the wait', 'a silent way out', 'leaving after a sleep'] as const)(
  'a correct lock with %s is undecided',
  (style) => {
    expectVerdict('unknown', 'mutual-exclusion', (seed) => printLock(seed, style, false));
    expectVerdict('fail', 'mutual-exclusion', (seed) => printLock(seed, style, true));
  },
);
