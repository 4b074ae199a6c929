import { type ReportedPosting, reportedPostingsOf } from '../../../checkers/evidence/bank/postings.js';
import type { History } from '../../history/history.js';
import { addIfAbsent } from '../../support/collections.js';
import { sum } from '../../support/numbers.js';

/**
 * Computes the bank's money from the postings that nodes report. Returns each event at which the sum changes, with the
 * new sum, or nothing if nodes report no postings. Money in transit counts if it arrives, so that a correct transfer
 * leaves the sum level.
 */
export function totalMoneyOverTime(history: History): [row: number, total: number][] {
  const changes = readChanges(history);
  if (changes.length === 0) return [];
  for (const legs of Map.groupBy(changes, ({ tx }) => tx).values()) {
    const [debit, credit] = [true, false].map((isDebit) => legs.find((leg) => leg.isDebit === isDebit));
    if (debit === undefined || credit === undefined) continue;
    const row = Math.max(debit.row, credit.row);
    for (const leg of [debit, credit]) leg.row = row;
  }
  changes.sort((a, b) => a.row - b.row);
  let total = sum(Object.values(history.header.accounts));
  const totals: [row: number, total: number][] = [[0, total]];
  for (const [i, { row, change }] of changes.entries()) {
    total += change;
    if (changes[i + 1]?.row !== row && totals.at(-1)![1] !== total) totals.push([row, total]);
  }
  return totals;
}

/** Returns each change of an account once, although several replicas report it. */
function readChanges(history: History) {
  const { accounts, spec } = history.header;
  const seen = new Set<string>();
  const balances = new Map(Object.entries(accounts));
  return reportedPostingsOf(history).all.flatMap((posting) => {
    if (spec.transit === undefined && !addIfAbsent(seen, changeKey(posting))) return [];
    const { row, tx, isDebit, account, balance } = posting;
    const before = balances.get(account) ?? 0;
    // A faulty node's balance moves by more than the amount. Replicas with write sets have no common balance.
    const change = Number.isNaN(balance) || spec.writeSets !== undefined ? posting.change : balance - before;
    balances.set(account, before + change);
    return [{ row, tx, isDebit, change }];
  });
}

function changeKey({ account, version, by, seq, tx }: ReportedPosting): string {
  return JSON.stringify(Number.isNaN(version) ? [account, by, seq, tx] : [account, version]);
}
