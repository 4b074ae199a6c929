import { filledInt32Array, type LogFacts } from './facts.js';

/**
 * By read: where in the `order` of commits the last writer of its key stands that is seen below `prefix`, or -1, as in Biswas
 * and Enea, "On the complexity of checking transactional consistency", OOPSLA 2019. At read-committed, the writers of what was
 * read so far are seen; at read-atomic, of all that is read, and the session; at causal, all from which a path of these leads.
 * `made`, `until`: by read, the places where what it found was made and replaced. Only who stands at `until` or later matters.
 */
export function findLastVisibleWriters(facts: LogFacts, order: readonly number[], made: Int32Array, until: Int32Array) {
  const { first, key, session, readsOf, writesOf, meaning } = facts;
  const [isCausal, isAtomic] = [meaning.family === 'causal', meaning.family !== 'read-committed'];
  const [last, before, met] = [
    filledInt32Array(key.length, -1),
    filledInt32Array(order.length, -1),
    filledInt32Array(order.length, -1),
  ];
  /** By session, its places, the last one first; by place, who matters to it or to those after it in its session. */
  const [places, since] = [
    Array.from({ length: facts.sessions }, (): number[] => []),
    filledInt32Array(order.length, 0),
  ];
  for (let i = order.length - 1; i >= 0; i--) {
    const own = places[session[order[i]!]!]!;
    since[i] = readsOf(order[i]!).reduce((least, op) => Math.min(least, until[op]!), since[own.at(-1)!] ?? i);
    before[own.at(-1) ?? -1] = i;
    own.push(i);
  }
  /** By transaction, the keys that it wrote: for those who read few things, and one of its many. */
  const keys: Set<number>[] = [];
  // Session by session, so that at causal each looks at another transaction once.
  for (const [own, left] of places.entries()) {
    const lasting = new Map<number, number>();
    for (const i of left.reverse()) {
      const [mark, newest] = isCausal ? [own, lasting] : [i, new Map<number, number>()];
      const reads = readsOf(order[i]!);
      // What is seen in the end counts from the first read on, but for read-committed.
      for (const read of isAtomic ? [...reads, ...reads] : reads) {
        const seen = [made[read]!];
        for (const one of seen) {
          if (one < since[i]! || one >= i || met[one] === mark) continue;
          met[one] = mark;
          const t = order[one]!;
          for (const more of isCausal ? [before[one]!, ...readsOf(t).map((op) => made[op]!)] : []) seen.push(more);
          const isWide = !isCausal && first[t + 1]! - first[t]! > 9 * reads.length;
          if (isWide) keys[t] ??= new Set(writesOf(t).map((op) => key[op]!));
          for (const op of isWide ? reads.filter((op) => keys[t]!.has(key[op]!)) : writesOf(t))
            if (!(newest.get(key[op]!)! > one)) newest.set(key[op]!, one);
        }
        last[read] = Math.max(lasting.get(key[read]!) ?? -1, newest.get(key[read]!) ?? -1);
      }
      for (const op of isAtomic && meaning.sessions ? writesOf(order[i]!) : []) lasting.set(key[op]!, i);
    }
  }
  return last;
}
