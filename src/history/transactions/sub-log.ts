import { createTransactionsBuilder } from './builder.js';
import { INITIAL_VERSION, MICRO_OP, type Transactions, TX_OUTCOME, UNKNOWN_VERSION } from './model.js';

/** Selects which observations of the member transactions to keep. */
interface ObservationFilter {
  /** Whether to keep the version that a micro-operation read or replaced. */
  keepsResult(operation: number): boolean;
  /**
   * For a version that no member wrote: true adds a stand-in writer, false keeps it unwritten, and undefined drops
   * reads of it.
   */
  hasUnknownWriter(version: number): boolean | undefined;
}

/**
 * Extracts some transactions into a separate log, in which each value is its version ID in the original. Reads of
 * versions that other transactions wrote become unknown, and writes of unknown versions are dropped. Each version with
 * an unknown writer gets an `info` transaction of its own.
 *
 * Any valid order of the full log, restricted to the members, is valid for the sub-log. So if the sub-log violates an
 * isolation level, the full log does too.
 */
export function extractSubLog(log: Transactions, members: readonly number[], filter?: ObservationFilter): Transactions {
  const { first, micro, key, version, replaced, list, lists } = log;
  const builder = createTransactionsBuilder(log.model, log);
  const inOrder = [...members].sort((a, b) => a - b);
  const ownVersions = new Set<number>();
  for (const t of inOrder)
    for (let op = first[t]!; op < first[t + 1]!; op++) if (micro[op] === MICRO_OP.write) ownVersions.add(version[op]!);
  const unknownWriterVersions = new Set<number>();
  const isKept = (v: number) => {
    const hasUnknownWriter = ownVersions.has(v) ? false : filter?.hasUnknownWriter(v);
    if (hasUnknownWriter === true) unknownWriterVersions.add(v);
    return hasUnknownWriter !== undefined;
  };
  const value = (v: number) => (v === INITIAL_VERSION ? null : v >= 0 && isKept(v) ? v : undefined);
  for (const t of inOrder) {
    builder.begin(log.session[t]!, log.outcome[t]!, log.invoked[t]!, log.completed[t]!);
    for (let op = first[t]!; op < first[t + 1]!; op++) {
      const k = key[op]!;
      const v = version[op]!;
      const keepsResult = filter?.keepsResult(op) !== false;
      if (micro[op] === MICRO_OP.write) {
        if (v >= 0) builder.write(k, v, keepsResult ? value(replaced?.[op] ?? UNKNOWN_VERSION) : undefined);
      } else if (!keepsResult || v === UNKNOWN_VERSION) builder.read(k, undefined);
      else if (list === undefined) builder.read(k, value(v));
      else builder.readList(k, [...lists!.subarray(list[op]!, list[op + 1]!)].filter(isKept));
    }
    builder.end();
  }
  for (const [i, v] of [...unknownWriterVersions].entries()) {
    builder.begin(log.sessions + i, TX_OUTCOME.info, -1, -1);
    builder.write(log.keyOf[v]!, v);
    builder.end();
  }
  return builder.done();
}
