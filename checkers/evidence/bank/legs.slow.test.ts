/** Compares the checks of a ledger with their definitions, on small histories with posts, deposits and withdrawals. */

import {
  areOwnWritesRead,
  areReadsCuts,
  createWeakLedgerRun,
  hasSerialOrder,
  isMoneyConservedAtomically,
  isMoneyConservedBySaga,
} from '../../../test/support/open-bank/weak-ledger-runs.js';
import { CHECKERS } from '../../registry.js';
import { runChecker } from '../../verdict/run-checker.js';

const SEEDS = 300;

test.each([
  ['money-conservation', 'serializable', isMoneyConservedAtomically],
  ['money-conservation', 'saga', isMoneyConservedBySaga],
  ['serializability', 'serializable', hasSerialOrder],
  ['snapshot-consistency', 'serializable', areReadsCuts],
  ['read-your-writes', 'sequential', areOwnWritesRead],
] as const)('%s at the level %s agrees with brute force', (name, level, holdsIn) => {
  let failures = 0;
  for (let seed = 1; seed <= SEEDS; seed++) {
    const run = createWeakLedgerRun(seed, level);
    const holds = holdsIn(run);
    const summaries = runChecker(CHECKERS[name], run.history).violations.map(({ summary }) => summary);
    expect({ seed, summaries }).toEqual({ seed, summaries: holds ? [] : expect.arrayContaining([expect.any(String)]) });
    // Only read-your-writes forbids something that the unchanged ledger does.
    if (!holds && name !== 'read-your-writes')
      expect({ seed, isFaulty: run.isFaulty }).toEqual({ seed, isFaulty: true });
    if (!holds) failures++;
  }
  expect(failures).toBeGreaterThan(SEEDS / 20);
});
