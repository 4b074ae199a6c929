import { openBankOf } from '../checkers/evidence/bank/calls.js';
import { moneyConservation } from '../checkers/money-conservation/checker.js';
import { linearizability } from '../checkers/more/linearizability/checker.js';
import { readYourWrites } from '../checkers/read-your-writes/checker.js';
import { serializability } from '../checkers/serializability/checker.js';
import { snapshotConsistency } from '../checkers/snapshot-consistency/checker.js';
import { generateLedgerHistory } from '../test/generators/ledger-history.js';
import { benchChecking } from './checking.js';

/** Times the checks of a bank with transfers, and of a ledger with posts. Only the bank is compared with another checkout. */
export async function benchLedgers(operations: number, beside?: string): Promise<void> {
  const totals: number[] = [];
  for (const hasPosts of [false, true]) {
    console.log(hasPosts ? '  a ledger with posts, deposits and withdrawals' : '  a bank with transfers');
    const seconds = await benchChecking({
      bytes: generateLedgerHistory(operations, hasPosts),
      events: 2 * operations,
      beside: hasPosts ? undefined : beside,
      checkers: [moneyConservation, linearizability, serializability, snapshotConsistency, readYourWrites],
      shared: { name: 'calls', read: openBankOf },
    });
    totals.push(seconds);
  }
  console.log(`  the ledger takes ${(totals[1]! / totals[0]!).toFixed(2)} of the bank's time`);
}
