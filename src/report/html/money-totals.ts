import { type ReportedPosting, reportedPostingsOf } from '../../../checkers/analysis/postings.js';
import type { History } from '../../history/history.js';

/**
 * Computes the sum of all balances from the postings that nodes report. Returns each event at which the sum changes,
 * with the new sum, or nothing if nodes report no postings. Money in transit between accounts is not included.
 */
export function totalMoneyOverTime(history: History): [row: number, total: number][] {
  const { accounts, spec } = history.header;
  const { all } = reportedPostingsOf(history);
  const seenChanges = new Set<string>();
  let total = Object.values(accounts).reduce((sum, balance) => sum + balance, 0);
  const totals: [row: number, total: number][] = all.length === 0 ? [] : [[0, total]];
  for (const [i, posting] of all.entries()) {
    // Several replicas report the same change. Only the first report counts.
    const change = changeKey(posting);
    if (spec.transit === undefined && seenChanges.has(change)) continue;
    seenChanges.add(change);
    total += posting.change;
    if (all[i + 1]?.row !== posting.row && totals.at(-1)?.[1] !== total) totals.push([posting.row, total]);
  }
  return totals;
}

function changeKey({ account, version, by, seq, tx }: ReportedPosting): string {
  return JSON.stringify(Number.isNaN(version) ? [account, by, seq, tx] : [account, version]);
}
