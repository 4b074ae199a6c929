import {
  INITIAL_VERSION,
  MICRO_OP,
  type Transactions,
  TX_OUTCOME,
  UNKNOWN_VERSION,
} from '../history/transactions/model.js';
import { computeTransactionStructure, NO_EXTERNAL_READ } from '../history/transactions/structure.js';
import type { LevelDefinition } from './level-definition.js';

export type LogFacts = ReturnType<typeof deriveLogFacts>;
export const NEVER = 2 ** 31 - 1;

export const filledInt32Array = (length: number, value: number) => new Int32Array(length).fill(value);

/** What a log says to a level, derived anew. `made`: which unanswered writes made which versions. Writing at a negative index has no effect. */
export function deriveLogFacts(
  log: Transactions,
  meaning: LevelDefinition,
  made: readonly (readonly [number, number])[] = [],
) {
  const { first, micro, key, keyOf, outcome, lists, list, replaced, versions } = log;
  const { owner, found } = computeTransactionStructure(log);
  const version = log.version.slice();
  const isWrite = (op: number) => micro[op] === MICRO_OP.write;
  const isSilent = (op: number) =>
    isWrite(op) && version[op] === UNKNOWN_VERSION && outcome[owner[op]!] === TX_OUTCOME.info;
  for (const [op, v] of made) if (isSilent(op) && key[op] === keyOf[v]) version[op] = v;
  /** By transaction: it is ok, or somebody saw what it did. By version: the write that made it, or -1, and what that replaced. */
  const committed = outcome.map((how) => Number(how === TX_OUTCOME.ok));
  const [writer, prior] = [filledInt32Array(versions, -1), filledInt32Array(versions, UNKNOWN_VERSION)];
  // Of several writers of a version one that is ok counts.
  for (const [op, v] of version.entries())
    if (isWrite(op) && (writer[v] === -1 || outcome[owner[op]!] === TX_OUTCOME.ok)) writer[v] = op;
  /** Somebody saw `old`, and that `v` replaced it. What replaced several versions replaced none that there is. */
  const tell = (old: number, v: number) => {
    const by = owner[writer[old]!] ?? -1;
    if (outcome[by] === TX_OUTCOME.info) committed[by] = 1;
    if (old !== UNKNOWN_VERSION) prior[v] = prior[v] === UNKNOWN_VERSION || prior[v] === old ? old : versions;
  };
  for (const [op, v] of version.entries()) {
    if (outcome[owner[op]!] !== TX_OUTCOME.ok) continue;
    const [begin, end] = [list?.[op] ?? 0, list?.[op + 1] ?? 0];
    for (let i = begin; i < end; i++) tell(i > begin ? lists![i - 1]! : INITIAL_VERSION, lists![i]!);
    if (!isWrite(op)) tell(v, INITIAL_VERSION);
    else if (replaced !== undefined) tell(replaced[op]!, v);
  }
  const those = (belongs: (op: number) => boolean) => (t: number) => {
    const operations: number[] = [];
    for (let op = first[t]!; op < first[t + 1]!; op++) if (belongs(op)) operations.push(op);
    return operations;
  };
  const [writesOf, readsOf] = [those(isWrite), those((op) => found[op] !== NO_EXTERNAL_READ)];
  return { ...log, meaning, owner, found, version, committed, writer, prior, isWrite, isSilent, writesOf, readsOf };
}
