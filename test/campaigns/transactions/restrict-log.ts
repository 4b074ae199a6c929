import type { CycleEdge } from '../../../src/history/certificate.js';
import { createTransactionsBuilder } from '../../../src/history/transactions/builder.js';
import {
  INITIAL_VERSION,
  MICRO_OP,
  type Transactions,
  TX_OUTCOME,
  UNKNOWN_VERSION,
} from '../../../src/history/transactions/model.js';

export const BRUTE_FORCE_MAX_TRANSACTIONS = 7;

/** A subset of a log. `originalIds` maps each of its transactions to the index in the whole log. */
export interface RestrictedLog {
  log: Transactions;
  originalIds: number[];
}

/**
 * Builds a log that keeps only the observations of the `named` micro-operations. It contains their transactions with
 * all writes, and the writers of the versions that they observed, but no other reads. Sessions and times are dropped
 * unless `keepsTime` is set. Returns undefined if the result is too large for brute force.
 */
export function restrictLog(
  whole: Transactions,
  named: ReadonlySet<number>,
  keepsTime = false,
): RestrictedLog | undefined {
  const { first, micro, key, version, replaced, lists, list, outcome } = whole;
  const members = new Set([...named].map((op) => transactionOfOp(op, whole)));
  for (const v of new Set([...named].flatMap((op) => versionsObservedBy(op, whole)))) {
    const writes = [...version.keys()].filter((op) => micro[op] === MICRO_OP.write && version[op] === v);
    const owners = writes.map((op) => transactionOfOp(op, whole)).sort((a, b) => outcome[a]! - outcome[b]!);
    if (owners.length > 0 && !owners.some((t) => members.has(t))) members.add(owners[0]!);
  }
  for (const op of findIndeterminateWrites(whole))
    if ([...named].some((other) => key[other] === key[op])) members.add(transactionOfOp(op, whole));
  const originalIds = [...members];
  if (originalIds.length > BRUTE_FORCE_MAX_TRANSACTIONS) return undefined;
  const committed = findCommitted(whole);
  const neverEnds = (t: number) => outcome[t] === TX_OUTCOME.info;
  originalIds.sort((a, b) => Number(neverEnds(a)) - Number(neverEnds(b)) || a - b);
  const builder = createTransactionsBuilder(whole.model, {
    ...whole,
    enforcesSessionOrder: keepsTime && whole.enforcesSessionOrder,
  });
  const value = (v: number) => (v === UNKNOWN_VERSION ? undefined : v === INITIAL_VERSION ? null : v);
  for (const [i, t] of originalIds.entries()) {
    const status = neverEnds(t) && committed[t] ? TX_OUTCOME.ok : outcome[t]!;
    const completed = neverEnds(t) ? -1 : keepsTime ? whole.completed[t]! : 1;
    builder.begin(keepsTime ? whole.session[t]! : i, status, keepsTime ? whole.invoked[t]! : 0, completed);
    for (const op of integerRange(first[t]!, first[t + 1]!)) {
      const k = key[op]!;
      const v = value(version[op]!);
      const before = named.has(op) ? value(replaced?.[op] ?? UNKNOWN_VERSION) : undefined;
      if (micro[op] === MICRO_OP.write) builder.write(k, v ?? undefined, before);
      else if (!named.has(op)) continue;
      else if (list === undefined || v === undefined) builder.read(k, v);
      else builder.readList(k, [...lists!.subarray(list[op]!, list[op + 1]!)]);
    }
    builder.end();
  }
  return { log: builder.done(), originalIds };
}

/** For each transaction, whether it is `ok`, or a committed transaction observed one of its writes. */
export function findCommitted(log: Transactions): boolean[] {
  const committed = Array.from(log.outcome, (status) => status === TX_OUTCOME.ok);
  for (let changed = true; changed;) {
    changed = false;
    const observed = new Set(committed.flatMap((isCommitted, t) => (isCommitted ? versionsObservedIn(t, log) : [])));
    for (const [t, status] of log.outcome.entries()) {
      if (
        committed[t] ||
        status !== TX_OUTCOME.info ||
        !writeOpsOf(t, log).some((op) => observed.has(log.version[op]!))
      )
        continue;
      changed = committed[t] = true;
    }
  }
  return committed;
}

/** Returns the writes with an unknown version. Each may have created any observed version that has no other writer. */
export function findIndeterminateWrites(log: Transactions): number[] {
  const isIndeterminate = (op: number) => log.micro[op] === MICRO_OP.write && log.version[op] === UNKNOWN_VERSION;
  return [...log.micro.keys()].filter(
    (op) => isIndeterminate(op) && log.outcome[transactionOfOp(op, log)] === TX_OUTCOME.info,
  );
}

/** The versions that a micro-operation read or replaced. */
function versionsObservedBy(op: number, { micro, version, replaced, lists, list }: Transactions): number[] {
  const all =
    micro[op] === MICRO_OP.write
      ? [replaced?.[op] ?? UNKNOWN_VERSION]
      : (lists?.slice(list![op], list![op + 1]) ?? [version[op]!]);
  return [...all].filter((v) => v >= 0);
}

function versionsObservedIn(t: number, log: Transactions): number[] {
  return integerRange(log.first[t]!, log.first[t + 1]!).flatMap((op) => versionsObservedBy(op, log));
}

/** The external version that a read returned. For a list, it is the last element that another transaction appended. */
export function externalVersionOf(op: number, log: Transactions): number {
  if (log.list === undefined) return log.version[op]!;
  const own = new Set(writeOpsOf(transactionOfOp(op, log), log).map((write) => log.version[write]!));
  const elements = Array.from(log.lists!.subarray(log.list[op], log.list[op + 1]));
  return elements.findLast((element) => !own.has(element)) ?? INITIAL_VERSION;
}

export function writeOpsOf(t: number, { first, micro }: Transactions): number[] {
  return integerRange(first[t]!, first[t + 1]!).filter((op) => micro[op] === MICRO_OP.write);
}

/** The micro-operations cited by the edges and, transitively, by their lemmas. */
export function operationsCitedBy(edges: readonly CycleEdge[], lemmas: readonly CycleEdge[] = []): number[] {
  return edges.flatMap(({ by = [], shownBy, because = [] }) => [
    ...by,
    ...(shownBy === undefined ? [] : [shownBy]),
    ...operationsCitedBy(
      because.map((lemma) => lemmas[lemma]!),
      lemmas,
    ),
  ]);
}

/** Returns -1 if the log has no such micro-operation. */
export function transactionOfOp(op: number, { first, micro }: Transactions): number {
  return op < 0 || op >= micro.length ? -1 : first.findIndex((from) => from > op) - 1;
}

export function integerRange(from: number, to: number): number[] {
  return Array.from({ length: to - from }, (_, i) => from + i);
}
