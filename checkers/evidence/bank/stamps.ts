import type { History } from '../../../src/history/history.js';
import { clientOperationsOf } from '../calls/operations.js';

/**
 * The optional evidence in a reply: the bank's `position`, or the `versions` of the accounts involved. Both are counters
 * that order operations, so a position is kept as the version of the whole bank. Empty if the reply has neither.
 */
export type Stamps = readonly (readonly [counter: Counter, value: number])[];

/** An account, or WHOLE_BANK. */
export type Counter = string | typeof WHOLE_BANK;

export const WHOLE_BANK = null;

/** Ignores malformed evidence, which `protocol` reports, and versions that omit one of the accounts. */
export function stampsIn({ position, versions }: Record<string, unknown>, accounts: readonly string[]): Stamps {
  if (isCount(position)) return [[WHOLE_BANK, position]];
  if (typeof versions !== 'object' || versions === null) return [];
  const stamps = [...new Set(accounts)].map((account) => [account, (versions as Record<string, unknown>)[account]]);
  return stamps.every((stamp): stamp is [string, number] => isCount(stamp[1])) ? stamps : [];
}

function isCount(value: unknown): value is number {
  return Number.isSafeInteger(value) && (value as number) >= 0;
}

export function formatStamps({ stamps, fields }: { stamps: Stamps; fields: { position: string } }): string {
  const format = ([counter, value]: Stamps[number]) =>
    counter === WHOLE_BANK ? `${fields.position} ${value}` : `version ${value} of account ${counter}`;
  return stamps.map(format).join(', ');
}

/** Returns the entries of all journals by transaction. A node may lag, so no single journal need be complete. */
export function journalEntriesOf(history: History): ReadonlyMap<string, Record<string, unknown>> {
  const operations = clientOperationsOf(history);
  const entries = new Map<string, Record<string, unknown>>();
  for (let operation = 0; operation < operations.count; operation++) {
    if (operations.name(operation) !== 'journal') continue;
    const { transfers } = operations.result(operation);
    for (const entry of Array.isArray(transfers) ? transfers : [])
      if (typeof entry?.tx === 'string' && !entries.has(entry.tx)) entries.set(entry.tx, entry);
  }
  return entries;
}
