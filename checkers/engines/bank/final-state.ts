import { declaredLevelOf } from '../../../src/history/bank-consistency.js';
import type { History } from '../../../src/history/history.js';
import { addIfAbsent } from '../../../src/support/collections.js';
import { pluralize } from '../../../src/support/text/pluralize.js';
import { oncePerHistory } from '../../base/once-per-history.js';
import { openBankOf, type ReadCall } from '../../evidence/bank/calls.js';
import { formatBalanceList } from '../../evidence/bank/format.js';
import { hasEndedUnsettled } from '../../evidence/replicas/final-reads.js';
import { accountSumsOf, acknowledgedBalance } from './account-sums.js';
import { createPrefixSearch } from './prefixes.js';

/** Compares the final reads with the acknowledged transfers and any of those in doubt. Their order does not matter. */
export const finalBankStateOf = oncePerHistory((history) => {
  const { finalReads } = openBankOf(history);
  const mayBeStale = declaredLevelOf(history.header) !== 'linearizable' && hasEndedUnsettled(history);
  const state = {
    /** The final reads that must reflect every acknowledged transfer. */
    reads: mayBeStale ? [] : finalReads,
    /** One for each distinct wrong result. */
    errors: [] as { read: ReadCall; summary: string }[],
    isUndecided: false,
  };
  const search = createPrefixSearch(history);
  const reported = new Set<string>();
  for (const read of state.reads) {
    const match = search.find(read, search.acknowledgedBefore(read.invoke));
    state.isUndecided ||= match.is === 'undecided';
    if (match.is !== 'none' || !addIfAbsent(reported, String(read.balances))) continue;
    state.errors.push({ read, summary: describeFinalError(history, read) });
  }
  return state;
});

export function describeFinalError(history: History, read: ReadCall, place = ` at ${read.node}`): string {
  const expectedFor = (account: string) => acknowledgedBalance(accountSumsOf(history), account, read.invoke);
  const wrong = read.balances.filter(([account, balance]) => balance !== expectedFor(account));
  const expected = formatBalanceList(wrong.map(([account]) => [account, expectedFor(account)]));
  const { transfers, noun } = openBankOf(history);
  const open = transfers.filter(({ end }) => end > read.invoke).length;
  const doubts = open === 0 ? '' : ` The difference is not explained by the ${pluralize(open, noun)} in doubt.`;
  return `the final balances${place} are ${formatBalanceList(wrong)}, but the acknowledged ${noun}s give ${expected}.${doubts}`;
}
