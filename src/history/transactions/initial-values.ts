import { INITIAL_VERSION, MICRO_OP, type Transactions, TX_OUTCOME } from './model.js';

/**
 * Treats reads of 0 as reads of the initial value, for keys that no transaction writes 0 to. Modifies `log` and returns
 * whether anything changed. With `unless-nil-is-read`, it does nothing if a read returned nil, because such a log
 * already uses nil for the initial value.
 */
export function treatZerosAsInitial(log: Transactions, mode: 'always' | 'unless-nil-is-read'): boolean {
  const { micro, version, valueName, model } = log;
  if (model !== 'register') return false;
  const isWritten = writtenVersions(log);
  if (mode !== 'always' && someOkRead(log, (found) => found === INITIAL_VERSION)) return false;
  let changed = false;
  for (let op = 0; op < micro.length; op++) {
    const read = micro[op] === MICRO_OP.read ? version[op]! : -1;
    if (read < 0 || isWritten[read] !== 0 || valueName(read) !== '0') continue;
    version[op] = INITIAL_VERSION;
    changed = true;
  }
  return changed;
}

/** Whether a committed transaction read a non-negative integer that no transaction wrote. */
export function readsUnwrittenNumber(log: Transactions): boolean {
  const isWritten = writtenVersions(log);
  return someOkRead(log, (found) => found >= 0 && isWritten[found] === 0 && /^\d+$/.test(log.valueName(found)));
}

/** For each version, 1 if any transaction wrote it, whatever the transaction's outcome. */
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
