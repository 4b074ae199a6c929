import type { PartitionResult, PartitionSearch } from '../../order/partition.js';
import { type BankLedger, isFullRead, type LedgerEntry, type ObservationEntry } from './ledger.js';
import type { ReadToReadResult } from './read-to-read.js';
import { areAmountsVaried } from './transfer-sets.js';

const NO_ORDER: PartitionResult = { is: 'undecided', reason: 'ambiguous', why: 'the full reads suggest no order' };

/**
 * Looks for an order after a long outage has left many transfers in doubt. A read of one account then fits countless sets of
 * them, but a read of all accounts only a few. So a first search uses only the full reads, and a second one keeps
 * each transfer where the first has placed it. This prunes, so it never refutes.
 */
export function* searchFullReadsFirst(
  ledger: BankLedger,
  search: (ledger: BankLedger) => PartitionSearch<ReadToReadResult>,
): PartitionSearch {
  const { entries } = ledger;
  const inDoubt = entries.filter((entry) => entry.is === 'transfer').filter(({ end }) => end === Infinity);
  if (!areAmountsVaried(inDoubt) || !entries.some((entry) => isFullRead(entry, ledger))) return NO_ORDER;
  const withFullReads = entries.filter((entry) => entry.is === 'transfer' || isFullRead(entry, ledger));
  const outline = yield* search({ ...ledger, entries: withFullReads });
  if (outline.is !== 'linearizable') return NO_ORDER;
  const result = yield* search({ ...ledger, entries: followOutline(entries, outline.order) });
  return result.is === 'linearizable' ? result : NO_ORDER;
}

/** Drops the transfers that the outline omits, and ties each other one to the read before it. */
function followOutline(entries: readonly LedgerEntry[], outline: readonly number[]): LedgerEntry[] {
  const byTask = new Map(entries.map((entry) => [entry.task, entry]));
  const tied = new Map<number, LedgerEntry>();
  let after: ObservationEntry | undefined;
  for (const task of outline) {
    const entry = byTask.get(task)!;
    if (entry.is === 'observation') after = entry;
    else tied.set(task, { ...entry, after, timeout: Infinity });
  }
  return entries.flatMap((entry) => (entry.is === 'observation' ? entry : (tied.get(entry.task) ?? [])));
}
