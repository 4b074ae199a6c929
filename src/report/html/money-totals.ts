import { type ReportedPosting, reportedPostingsOf } from '../../../checkers/analysis/postings.js';
import type { History } from '../../history/history.js';

/**
 * What all accounts hold together, by what nodes have told of them: rows at which it changes, with the new total; none where nodes tell
 * nothing. Money on its way between two accounts is missing until it comes.
 */
export function totalMoneyOverTime(history: History): [row: number, total: number][] {
  const { accounts, spec } = history.header;
  const { all } = reportedPostingsOf(history);
  const seenChanges = new Set<string>();
  let total = Object.values(accounts).reduce((sum, balance) => sum + balance, 0);
  const totals: [row: number, total: number][] = all.length === 0 ? [] : [[0, total]];
  for (const [i, posting] of all.entries()) {
    // Of several copies of an account the first one that tells of a change counts.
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
