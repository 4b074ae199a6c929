import type { PartitionSearch } from '../partition.js';
import { type BankLedger, isFullRead, type LedgerEntry, type ObservationEntry } from './ledger.js';
import type { ReadToReadResult } from './read-to-read.js';
import { areAmountsVaried } from './transfer-sets.js';

const MAX_STEPS_PER_STAGE = 50_000_000;

/**
 * Looks for an order after a long outage has left many transfers in doubt. A read of one account then fits countless sets of
 * them, but a read of all accounts only one. So a first search uses only the full reads, and a second one keeps
 * each transfer where the first has placed it. This prunes, so it never refutes.
 */
export function* searchFullReadsFirst(
  ledger: BankLedger,
  search: (ledger: BankLedger) => PartitionSearch<ReadToReadResult>,
): PartitionSearch<number[] | undefined> {
  function* findOrder(entries: readonly LedgerEntry[]): PartitionSearch<number[] | undefined> {
    const stage = search({ ...ledger, entries });
    for (let steps = 0; steps < MAX_STEPS_PER_STAGE; ) {
      const { done, value } = stage.next();
      if (done) return value.is === 'linearizable' ? value.order : undefined;
      steps += value.steps;
      yield value;
    }
    return undefined;
  }

  const inDoubt = ledger.entries.filter((entry) => entry.is === 'transfer').filter(({ end }) => end === Infinity);
  if (!areAmountsVaried(inDoubt) || !ledger.entries.some((entry) => isFullRead(entry, ledger))) return undefined;
  const outline = yield* findOrder(
    ledger.entries.filter((entry) => entry.is === 'transfer' || isFullRead(entry, ledger)),
  );
  return outline && (yield* findOrder(followOutline(ledger.entries, outline)));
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
