import { INITIAL_VERSION, TX_OUTCOME, UNKNOWN_VERSION } from '../../../history/transactions/model.js';
import { filledInt32Array, type LogFacts, listReads, listWrites, NO_POSITION } from './facts.js';
import { findLastVisibleWriters, type ReadLifetimes } from './visibility.js';

/** An order that is being checked. A position is an index into `order`. A begin is the number of commits before it. */
interface Replay {
  readonly facts: LogFacts;
  readonly order: readonly number[];
  /** For each transaction, its position, or -1 if it is not in the order. */
  readonly position: Int32Array;
  /** For each transaction, its begin, if the certificate gives begins. */
  readonly givenBegins: Int32Array | undefined;
  /** For each transaction, the earliest begin that the checks so far allow. */
  readonly earliestBegins: Int32Array;
  /**
   * For each state, the positions of the commits that create and replace it, or NO_POSITION. State v is version v, and
   * state `versions + k` is the initial state of key k, which is created at position -1.
   */
  readonly createdAt: Int32Array;
  readonly replacedAt: Int32Array;
}

/**
 * Checks that committing the transactions in `order` satisfies the level. The order need not be complete: a violation
 * in it remains when transactions are appended, and exhaustive.ts prunes its search on that basis.
 *
 * `begins` gives the begin of each transaction. Without it, a transaction begins as early as the level allows. At
 * `serializable`, a transaction always reads at its own position.
 */
export function checkCommitOrder(facts: LogFacts, order: readonly number[], begins?: Int32Array): string | undefined {
  const { count, versions, keys } = facts.log;
  const position = filledInt32Array(count, -1);
  for (const [i, t] of order.entries()) position[t] = i;
  const replay: Replay = {
    facts,
    order,
    position,
    givenBegins: begins,
    earliestBegins: filledInt32Array(count, 0),
    createdAt: filledInt32Array(versions + keys, NO_POSITION).fill(-1, versions),
    replacedAt: filledInt32Array(versions + keys, NO_POSITION),
  };
  // checkReads comes last because it uses the begins and the lifetimes that the other two compute.
  return checkSessionsAndRealTime(replay) ?? checkWrites(replay) ?? checkReads(replay);
}

/**
 * Requires that t begins after the commit at position `earlier`. Position -1 stands for no commit and always passes.
 */
function requireBeginAfter(replay: Replay, t: number, earlier: number, reason: string): string | undefined {
  const { order, position, givenBegins, earliestBegins } = replay;
  const latestBegin = (givenBegins ?? position)[t]!;
  if (earlier >= latestBegin)
    return `transaction ${t} begins before transaction ${order[earlier]} commits, but ${reason}`;
  earliestBegins[t] = Math.max(earliestBegins[t]!, earlier + 1);
  return undefined;
}

/**
 * Session order: a transaction begins after the previous transaction of its session commits.
 * Real time: it begins after the commit of every `ok` transaction that completed before it was invoked.
 */
function checkSessionsAndRealTime(replay: Replay): string | undefined {
  const { facts, order, position } = replay;
  const { count, sessions, session, invoked, completed, outcome } = facts.log;
  // Every level that respects real time also respects sessions.
  if (!facts.level.respectsSessions) return undefined;
  const previousInSession = filledInt32Array(sessions, -1);
  // The log lists transactions by completion, so one sweep finds those that completed before each invocation.
  let swept = 0;
  let lastCompleted = -1;
  for (const t of order.toSorted((a, b) => invoked[a]! - invoked[b]! || a - b)) {
    while (facts.level.respectsRealTime && swept < count && completed[swept]! >= 0 && completed[swept]! < invoked[t]!) {
      if (outcome[swept] === TX_OUTCOME.ok) lastCompleted = Math.max(lastCompleted, position[swept]!);
      swept++;
    }
    const flaw =
      requireBeginAfter(replay, t, previousInSession[session[t]!]!, 'it comes later in the same session') ??
      requireBeginAfter(replay, t, lastCompleted, 'it was invoked after that transaction completed');
    if (flaw !== undefined) return flaw;
    previousInSession[session[t]!] = position[t]!;
  }
  return undefined;
}

/**
 * Applies the writes in order and records when each state is created and replaced.
 *
 * Version order: where the log reports the predecessor of a version, its write replaces exactly that one, and no
 * version is written twice. Snapshot isolation: a transaction begins after the previous writer of each of its keys
 * commits.
 */
function checkWrites(replay: Replay): string | undefined {
  const { facts, order, createdAt, replacedAt } = replay;
  const { log, level, version } = facts;
  /** For each key, its current state, which is negative after a write of an unknown version. */
  const currentState = Int32Array.from({ length: log.keys }, (_, key) => log.versions + key);
  const lastWrittenAt = filledInt32Array(log.keys, -1);
  for (const [i, t] of order.entries()) {
    for (const write of listWrites(facts, t)) {
      const key = log.key[write]!;
      const state = currentState[key]!;
      if (!mayReplace(facts, write, state < log.versions ? state : INITIAL_VERSION))
        return `the write of ${log.keyName(key)} by transaction ${t} contradicts the version order in the log`;
      if (level.family === 'snapshot-isolation' && lastWrittenAt[key] !== i) {
        const flaw = requireBeginAfter(replay, t, lastWrittenAt[key]!, `both write ${log.keyName(key)}`);
        if (flaw !== undefined) return flaw;
      }
      if (state >= 0) replacedAt[state] = i;
      if (version[write]! >= 0) createdAt[version[write]!] = i;
      currentState[key] = version[write]!;
      lastWrittenAt[key] = i;
    }
  }
  return undefined;
}

function mayReplace({ version, writer, predecessor }: LogFacts, write: number, current: number): boolean {
  const v = version[write]!;
  // The log cannot contradict a write whose version it does not know.
  if (v < 0) return true;
  return writer[v] === write && (predecessor[v] === UNKNOWN_VERSION || predecessor[v] === current);
}

/**
 * At every level, a read returns a version that was committed before its transaction began. In addition:
 *
 * - From `prefix` up, the version is still current at the begin.
 * - Below `prefix`, the version is its writer's last write of the key (no G1b). Except under PL-2, no later writer of
 *   the key is visible to the read (see visibility.ts).
 */
function checkReads(replay: Replay): string | undefined {
  const { facts, order, givenBegins, earliestBegins } = replay;
  const { level } = facts;
  const lifetimes = findReadLifetimes(replay);
  const { createdAt, replacedAt } = lifetimes;
  const lastVisible = level.readsSnapshot || level.isPl2 ? undefined : findLastVisibleWriters(facts, order, lifetimes);

  function isValidRead(read: number, begin: number): boolean {
    if (createdAt[read]! >= begin) return false;
    if (level.readsSnapshot) return replacedAt[read]! >= begin;
    const isFinalWrite = replacedAt[read]! > createdAt[read]!;
    return isFinalWrite && (lastVisible === undefined || lastVisible[read]! <= createdAt[read]!);
  }

  for (const [i, t] of order.entries()) {
    const reads = listReads(facts, t);
    for (const read of reads) {
      // isValidRead rejects a read from a transaction that does not commit earlier.
      if (createdAt[read]! >= i) continue;
      const flaw = requireBeginAfter(replay, t, createdAt[read]!, 'it reads from that transaction');
      if (flaw !== undefined) return flaw;
    }
    const begin = level.family === 'serializable' ? i : (givenBegins ?? earliestBegins)[t]!;
    if (begin > i) return `transaction ${t} commits before it begins`;
    const invalid = reads.find((read) => !isValidRead(read, begin));
    if (invalid !== undefined)
      return `transaction ${t} reads ${formatRead(facts, invalid)}, which is not the latest version visible to it`;
  }
  return undefined;
}

/**
 * A read that contradicts its transaction's own writes gets NO_POSITION, like a read of a version that is never
 * written.
 */
function findReadLifetimes({ facts, createdAt, replacedAt }: Replay): ReadLifetimes {
  const { log, versionRead } = facts;
  const states = versionRead.map((v, op) => (v === INITIAL_VERSION ? log.versions + log.key[op]! : v));
  return {
    createdAt: states.map((state) => (state < 0 ? NO_POSITION : createdAt[state]!)),
    replacedAt: states.map((state) => (state < 0 ? NO_POSITION : replacedAt[state]!)),
  };
}

function formatRead({ log, versionRead }: LogFacts, read: number): string {
  const v = versionRead[read]!;
  return `${log.keyName(log.key[read]!)} = ${v < 0 ? 'nil' : log.valueName(v)}`;
}
