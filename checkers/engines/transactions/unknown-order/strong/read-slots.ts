import { INITIAL_STATE, type ReadsFromIndex } from '../reads-from.js';

/** Groups reads by slot. Slot v is version v, and slot `versions + k` is the initial state of key k. */
export interface ReadSlots {
  /** For each read, its slot, or -1 if its transaction read the key earlier. */
  readonly slot: Int32Array;
  /** For each final write, 1 if its transaction also has an external read of the key. */
  readonly isUpdate: Uint8Array;
  /** The transactions that read slot s are readers[readersFirst[s] .. readersFirst[s + 1]). */
  readonly readersFirst: Int32Array;
  readonly readers: Int32Array;
}

export function indexReadSlots(index: ReadsFromIndex): ReadSlots {
  const { log, bySession, readFirst, readOp, readFrom, writeFirst, writeOp } = index;
  const slot = new Int32Array(readOp.length).fill(-1);
  const isUpdate = new Uint8Array(writeOp.length);
  const readersFirst = new Int32Array(log.versions + log.keys + 1);
  const lastReader = new Int32Array(log.keys).fill(-1);
  for (const t of bySession) {
    for (let r = readFirst[t]!; r < readFirst[t + 1]!; r++) {
      const key = log.key[readOp[r]!]!;
      if (lastReader[key] === t) continue;
      lastReader[key] = t;
      slot[r] = readFrom[r] === INITIAL_STATE ? log.versions + key : log.version[readOp[r]!]!;
      readersFirst[slot[r]! + 1]!++;
    }
    for (let w = writeFirst[t]!; w < writeFirst[t + 1]!; w++)
      if (lastReader[log.key[writeOp[w]!]!] === t) isUpdate[w] = 1;
  }
  for (let s = 0; s + 1 < readersFirst.length; s++) readersFirst[s + 1]! += readersFirst[s]!;
  const next = readersFirst.slice();
  const readers = new Int32Array(readersFirst.at(-1)!);
  for (const t of bySession) {
    for (let r = readFirst[t]!; r < readFirst[t + 1]!; r++) if (slot[r]! >= 0) readers[next[slot[r]!]!++] = t;
  }
  return { slot, isUpdate, readersFirst, readers };
}
