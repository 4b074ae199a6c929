import { hasSubsetSum } from '../engines/sums/subset-sum.js';
import { observedBalancesOf } from '../evidence/bank/observed-balances.js';
import { findUntoleratedFault, firstStateLoss } from '../evidence/faults/preconditions.js';
import { finalReadsOf, hasEndedUnsettled } from '../evidence/replicas/final-reads.js';
import { checkObservedBalance } from './balance.js';
import type { MoneyContext } from './context.js';
import { createExpectedFromRequests } from './silent-nodes.js';

/**
 * Checks the final balances of a run that did not settle. A replica may still be catching up, so a dump that lacks an
 * acknowledged transfer only prevents a pass. A linearizable read that lacks one proves that the transfer is lost.
 */
export function checkUnsettledBalances(bank: MoneyContext): void {
  const { history, requests } = bank;
  if (!hasEndedUnsettled(history) || requests.size === 0) return;
  const { dumps, linearizable } = finalReadsOf(history);
  if (dumps.length === 0)
    return bank.unjudged('balance', 'incomplete-history', 'the run ended before the final balances were read');
  // After a fault that the system does not tolerate, no final state is required, whether or not it settles.
  if ((findUntoleratedFault(history) ?? firstStateLoss(history)) !== undefined) return;
  // With money in flight, the acknowledged transfers do not determine the balances. `grand-total` is unknown then.
  if (history.header.spec.transit !== undefined) return;

  // A late reply may acknowledge a transfer after a read has begun.
  const expectedAtStart = createExpectedFromRequests(bank, Math.min(...linearizable.map(({ invoke }) => invoke)));
  const rows = new Set(linearizable.map(({ row }) => row));
  for (const observed of observedBalancesOf(history).filter(({ row }) => rows.has(row))) {
    bank.count('balances');
    // Unlike a dump, a read includes committed changes that the node still holds.
    checkObservedBalance(bank, observed, expectedAtStart({ node: '', account: observed.account }));
  }

  const expectedFor = createExpectedFromRequests(bank);
  for (const { node, accounts } of dumps) {
    for (const [account, { balance, version }] of accounts) {
      const { balance: expected, uncertain = [], versions = [0] } = expectedFor({ node, account });
      if (hasSubsetSum(balance - expected, uncertain) && !(version < versions[0])) continue;
      const why = `the system did not settle, and ${node}'s final balance of account ${bank.formatAccount(account)} does not match the acknowledged transfers. ${node} may still have been catching up`;
      return bank.unjudged('balance', 'incomplete-history', why);
    }
  }
}
