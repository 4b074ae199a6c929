import { INITIAL_VERSION, MICRO_OP, type Transactions, TX_OUTCOME } from './model.js';

/**
 * Takes reads of 0 for reads of the start, of keys that nobody writes 0 to; but not where a read finds nothing, if
 * `where` says so, for then that is how the log spells the start. Answers whether there were any.
 */
export function treatZerosAsInitial(log: Transactions, mode: 'everywhere' | 'where no read finds nothing'): boolean {
  const { micro, version, valueName, model } = log;
  if (model !== 'register') return false;
  const isWritten = writtenVersions(log);
  if (mode !== 'everywhere' && someOkRead(log, (found) => found === INITIAL_VERSION)) return false;
  let changed = false;
  for (let op = 0; op < micro.length; op++) {
    const read = micro[op] === MICRO_OP.read ? version[op]! : -1;
    if (read < 0 || isWritten[read] !== 0 || valueName(read) !== '0') continue;
    version[op] = INITIAL_VERSION;
    changed = true;
  }
  return changed;
}

/** Whether a transaction that took effect found a whole number that nobody wrote. */
export function readsUnwrittenNumber(log: Transactions): boolean {
  const isWritten = writtenVersions(log);
  return someOkRead(log, (found) => found >= 0 && isWritten[found] === 0 && /^\d+$/.test(log.valueName(found)));
}

/** By version: 1 if somebody wrote it, or tried to. */
export function writtenVersions({ micro, version, versions }: Transactions): Uint8Array {
  const isWritten = new Uint8Array(versions);
  for (let op = 0; op < micro.length; op++)
    if (micro[op] === MICRO_OP.write && version[op]! >= 0) isWritten[version[op]!] = 1;
  return isWritten;
}

function someOkRead(log: Transactions, predicate: (version: number) => boolean): boolean {
  const { count, outcome, first, micro, version } = log;
  for (let t = 0; t < count; t++) {
    if (outcome[t] !== TX_OUTCOME.ok) continue;
    for (let op = first[t]!; op < first[t + 1]!; op++) {
      if (micro[op] === MICRO_OP.read && predicate(version[op]!)) return true;
    }
  }
  return false;
}
