import { oncePerHistory } from '../../base/once-per-history.js';
import { type BankCall, openBankOf, stampedAccountsOf } from './calls.js';
import { replayCalls, sortByStamps } from './reported-order.js';
import { journalEntriesOf, stampsIn, WHOLE_BANK } from './stamps.js';

/** Combines the evidence in replies with that in the journals, and decides whether there is enough of it to use. */
export const bankEvidenceOf = oncePerHistory((history) => {
  const journal = journalEntriesOf(history);
  const calls = openBankOf(history)
    .calls.filter(({ is }) => is !== 'failed')
    .map((call): BankCall => {
      if (call.is !== 'in-doubt') return call;
      return { ...call, stamps: stampsIn(journal.get(call.tx) ?? {}, stampedAccountsOf(call.legs)) };
    });
  const completed = calls.filter(({ is }) => is !== 'in-doubt');
  const hasPosition = ({ stamps }: BankCall) => stamps[0]?.[0] === WHOLE_BANK;
  // Positions and versions cannot be compared with each other, so only one kind counts.
  const usesPositions = completed.some(hasPosition);
  const isPlaced = (call: BankCall) => call.stamps.length > 0 && hasPosition(call) === usesPositions;
  const stamped = completed.filter(isPlaced).length;
  return {
    /** The calls that have or may have an effect or a result. Transfers in doubt have the stamps of the journal. */
    calls,
    completed,
    /** The number of completed calls with evidence. */
    stamped,
    isComplete: stamped > 0 && stamped === completed.length,
    isPlaced,
  };
});

/**
 * Whether every read and refusal, however stale, shows exactly the prefix that its position or versions name. The stamps
 * can then be trusted, and no prefix needs to be searched for. O(n log n).
 */
export const areStampsConfirmed = oncePerHistory((history): boolean => {
  const { calls, isComplete, isPlaced } = bankEvidenceOf(history);
  if (!isComplete) return false;
  const mayBeStale = ({ is }: BankCall) => is === 'read' || is === 'refused';
  const sorted = sortByStamps(
    calls.filter(isPlaced).map((call) => (mayBeStale(call) ? { ...call, invoke: -1 } : call)),
  );
  const allowsOverdraft = history.header.config.negativeBalances === true;
  return 'order' in sorted && replayCalls(sorted.order, openBankOf(history).initial, allowsOverdraft) === undefined;
});
