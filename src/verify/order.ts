import { INITIAL_VERSION, TX_OUTCOME, UNKNOWN_VERSION } from '../history/transactions/model.js';
import { filledInt32Array, type LogFacts, NEVER } from './facts.js';
import { findLastVisibleWriters } from './visibility.js';

/**
 * Why an order of commits does not explain what was read: a read finds another version than the last that its transaction
 * sees. From `prefix` up, that sees all before its begin. `begins`: by transaction, how many commits stand before that;
 * without, it begins as early as it can, `serializable` where it commits.
 */
export function checkCommitOrder(facts: LogFacts, order: readonly number[], begins?: Int32Array) {
  const { count, outcome, session, invoked, completed, key, keys, version, versions, writer, prior, found } = facts;
  const { family, isWeak, isFree, sessions, realTime } = facts.meaning;
  let problem: string | undefined;
  const [at, earliest, lastOf] = [
    filledInt32Array(count, -1),
    filledInt32Array(count, 0),
    filledInt32Array(facts.sessions, -1),
  ];
  for (const [i, t] of order.entries()) at[t] = i;
  const after = (t: number, place: number, why: string) => {
    if (place >= (begins ?? at)[t]!)
      problem ??= `transaction ${t} begins before transaction ${order[place]} commits: ${why}`;
    earliest[t] = Math.max(earliest[t]!, place + 1);
  };
  // Who ended before others were invoked; transactions stand in the order of their ends.
  let [latest, ended] = [-1, 0];
  for (const t of sessions ? [...order].sort((a, b) => invoked[a]! - invoked[b]! || a - b) : []) {
    after(t, lastOf[session[t]!]!, 'it is the later one of a session');
    lastOf[session[t]!] = at[t]!;
    for (; realTime && completed[ended]! >= 0 && completed[ended]! < invoked[t]!; ended++)
      if (outcome[ended] === TX_OUTCOME.ok) latest = Math.max(latest, at[ended]!);
    after(t, latest, 'that had ended before it was invoked');
  }
  /** By version, and after those by key for its start: where in the order it was made, and replaced. */
  const [made, replaced] = [
    filledInt32Array(versions + keys, NEVER).fill(-1, versions),
    filledInt32Array(versions + keys, NEVER),
  ];
  /** By key: the last version, and who made it. */
  const [last, by] = [Int32Array.from({ length: keys }, (_, k) => versions + k), filledInt32Array(keys, -1)];
  for (const [i, t] of order.entries()) {
    for (const op of facts.writesOf(t)) {
      const [k, v] = [key[op]!, version[op]!];
      const [old, told] = [last[k]!, prior[v] ?? UNKNOWN_VERSION];
      const isNext = told === UNKNOWN_VERSION || told === (old < versions ? old : INITIAL_VERSION);
      if (!isNext || (v >= 0 && writer[v] !== op))
        problem ??= `transaction ${t} did not replace the version of ${facts.keyName(k)} before it in the order`;
      if (family === 'snapshot-isolation' && by[k] !== i) after(t, by[k]!, `both write ${facts.keyName(k)}`);
      [replaced[old], made[v], last[k], by[k]] = [i, i, v, i];
    }
  }
  // What contradicts its own transaction was made NEVER.
  const from = found.map((v, op) => (v === INITIAL_VERSION ? versions + key[op]! : v));
  const [source, end] = [from.map((v) => made[v] ?? NEVER), from.map((v) => replaced[v] ?? NEVER)];
  const seen = isWeak && !isFree ? findLastVisibleWriters(facts, order, source, end) : source;
  for (const [i, t] of order.entries()) {
    const reads = facts.readsOf(t);
    for (const op of reads) if (source[op]! < i) after(t, source[op]!, 'it reads from that');
    const begin = family === 'serializable' ? i : (begins ?? earliest)[t]!;
    if (begin > i) problem ??= `transaction ${t} commits before it begins`;
    for (const op of reads) {
      if (source[op]! < begin && seen[op]! <= source[op]! && end[op]! > (isWeak ? source[op]! : begin - 1)) continue;
      const what = `${facts.keyName(key[op]!)} = ${found[op]! < 0 ? 'nothing' : facts.valueName(found[op]!)}`;
      problem ??= `transaction ${t} reads ${what}, which is not the last of it that it sees`;
    }
  }
  return problem;
}
