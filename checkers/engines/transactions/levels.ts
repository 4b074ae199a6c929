/**
 * The transactions engine checks isolation levels. Each read and write orders two transactions, which gives a graph of
 * dependencies. A level holds if the graph has none of the cycles that it forbids. With x and y initially 0:
 *
 *     a: r x 0, w y 1     a missed b's write, so a -rw-> b
 *     b: r y 0, w x 1     b missed a's write, so b -rw-> a
 *
 * No serial order has each before the other. Snapshot isolation allows this cycle, a write skew, because it has two rw edges in
 * a row. Most edges depend on the order of each key's versions. If the log shows it, known-order/check.ts builds the graph.
 * Otherwise unknown-order/check.ts must infer it or search for it.
 *
 * Here are the levels' exact definitions. Sources: Adya, "Weak Consistency: A Generalized Theory and
 * Optimistic Implementations for Distributed Transactions", PhD thesis, MIT 1999 (G0, G1, G-single, PL-levels); Cerone
 * and Gotsman, "Analysing Snapshot Isolation", PODC 2016; Biswas and Enea, "On the Complexity of Checking Transactional
 * Consistency", OOPSLA 2019; Bailis et al., "Scalable Atomic Visibility with RAMP Transactions", SIGMOD 2014; Daudjee
 * and Salem, "Lazy Database Replication with Snapshot Isolation", VLDB 2006 (strong session SI, strong SI).
 *
 * Edges connect committed transactions: those that are `ok`, and `info` transactions with an observed write.
 *
 * - a -ww-> b: b wrote a later version of a key that a wrote.
 * - a -wr-> b: b read a version that a wrote.
 * - a -rw-> b: b wrote a later version of a key than the one that a read.
 * - a -so-> b: b followed a in the same session.
 * - a -rt-> b: b was invoked after a completed. No rt edge leaves an `info` transaction.
 *
 * ww and rw lead to every later version, not only to the next one. That changes no level and shortens proofs.
 *
 * A read is external unless its transaction wrote the key earlier. Every external read counts, also a repeated one.
 * Every level forbids:
 *
 * - reading an aborted write (G1a), or replacing one (`dirty-update`);
 * - reading an intermediate write (G1b), a value that was never written, or the reader's own later write
 *   (`future-read`);
 * - after a write, reading anything but the transaction's own latest write (`internal`, Adya 4.2);
 * - more than one version order for a key. A list that includes its reader's own appends is a version too.
 *
 * From `read-atomic` up, two external reads of a key in one transaction must agree (Cerone and Gotsman's INT).
 *
 * S is the client order that a level respects. The `strict-` levels respect real-time and session order (rt + so). The
 * `strong-session-` levels respect session order, as do all other levels if the log's format requires it
 * (`enforcesSessionOrder`). Otherwise S is empty.
 *
 * If the version order is known (`append`, `versioned`), a level holds exactly when:
 *
 * - read-committed: ww + wr + S has no cycle (PL-2: no G0, no G1c).
 * - read-atomic: the same, and there is no T2 -(wr or S)-> T3 -rw-> T2.
 * - causal: ww + wr + so has no cycle, and there is no T2 -(wr or so)+-> T3 -rw-> T2 (Biswas and Enea's CC).
 * - prefix: every transaction can be given a begin before its commit, such that commit(a) < begin(b) for wr and `so`,
 *   commit(a) < commit(b) for ww, and begin(a) < commit(b) for rw (their PC, which includes `so`).
 * - snapshot-isolation: the same, with commit(a) < begin(b) for ww, wr and S. That is, (ww + wr + S);rw? has no cycle.
 * - serializable: ww + wr + rw + S has no cycle (PL-3, without predicate reads).
 *
 * If the version order is unknown (`register`), a level holds if it holds for some version order. For register logs
 * with `enforcesSessionOrder`, read-committed is Biswas and Enea's RC. It is stronger than PL-2: after reading from a
 * transaction, a reader must not observe any version that this transaction replaced.
 */
export const ISOLATION_LEVELS = {
  'read-committed': { family: 'read-committed', order: 'none', above: [] },
  'read-atomic': { family: 'read-atomic', order: 'none', above: ['read-committed'] },
  causal: { family: 'causal', order: 'session', above: ['read-atomic'] },
  prefix: { family: 'prefix', order: 'session', above: ['causal'] },
  'snapshot-isolation': { family: 'snapshot-isolation', order: 'none', above: ['read-atomic'] },
  serializable: { family: 'serializable', order: 'none', above: ['snapshot-isolation'] },
  'strong-session-snapshot-isolation': {
    family: 'snapshot-isolation',
    order: 'session',
    above: ['prefix', 'snapshot-isolation'],
  },
  'strong-session-serializable': {
    family: 'serializable',
    order: 'session',
    above: ['strong-session-snapshot-isolation', 'serializable'],
  },
  'strict-snapshot-isolation': {
    family: 'snapshot-isolation',
    order: 'real-time',
    above: ['strong-session-snapshot-isolation'],
  },
  'strict-serializable': {
    family: 'serializable',
    order: 'real-time',
    above: ['strict-snapshot-isolation', 'strong-session-serializable'],
  },
} as const satisfies Record<string, LevelProperties>;

export type IsolationLevel = keyof typeof ISOLATION_LEVELS;
/** The rule by which a level combines edges, independent of S. */
export type LevelFamily =
  'read-committed' | 'read-atomic' | 'causal' | 'prefix' | 'snapshot-isolation' | 'serializable';
/** The client order S: none, session order, or real-time order, which includes session order. */
export type ClientOrder = 'none' | 'session' | 'real-time';

interface LevelProperties {
  family: LevelFamily;
  order: ClientOrder;
  /** The next weaker levels, which this one implies. */
  above: readonly string[];
}

/** The level below all of ISOLATION_LEVELS. It allows dirty reads, so read-uncommitted.ts checks it separately. */
export const READ_UNCOMMITTED = 'read-uncommitted';
export type SelectableLevel = IsolationLevel | typeof READ_UNCOMMITTED;
export const SELECTABLE_LEVELS = [READ_UNCOMMITTED, ...Object.keys(ISOLATION_LEVELS)] as readonly SelectableLevel[];

/** Maps every accepted name to its level. */
export const LEVEL_ALIASES: Readonly<Record<string, SelectableLevel>> = {
  ...Object.fromEntries(SELECTABLE_LEVELS.map((level) => [level, level])),
  strict: 'strict-serializable',
  // The names that Elle uses.
  'causal-cerone': 'causal',
  'strong-snapshot-isolation': 'strict-snapshot-isolation',
  'strong-serializable': 'strict-serializable',
  'conflict-serializable': 'serializable',
  // It differs from serializable only in predicate reads, which logs do not have.
  'repeatable-read': 'serializable',
  'PL-1': 'read-uncommitted',
  'PL-2': 'read-committed',
  'PL-2.99': 'serializable',
  'PL-3': 'serializable',
  'PL-SI': 'snapshot-isolation',
  'PL-SS': 'strict-serializable',
};

/** Elle's consistency models that have no equivalent here. */
export const UNSUPPORTED_LEVELS = [
  'consistent-view',
  'cursor-stability',
  'forward-consistent-view',
  'monotonic-atomic-view',
  'monotonic-snapshot-read',
  'monotonic-view',
  'parallel-snapshot-isolation',
  'strong-read-committed',
  'strong-read-uncommitted',
  'strong-session-read-committed',
  'strong-session-read-uncommitted',
  'update-serializable',
  'view-serializable',
];

/** Returns the client order S that a level respects for a log. */
export function clientOrderOf(level: IsolationLevel, enforcesSessionOrder: boolean): ClientOrder {
  const { order } = ISOLATION_LEVELS[level];
  return order === 'none' && enforcesSessionOrder ? 'session' : order;
}

/** Whether every history that satisfies `level` also satisfies `other`. A level implies itself. */
export function levelImplies(level: SelectableLevel, other: SelectableLevel): boolean {
  if (level === READ_UNCOMMITTED || other === READ_UNCOMMITTED) return other === READ_UNCOMMITTED;
  return (
    level === other || ISOLATION_LEVELS[level].above.some((weaker) => levelImplies(weaker as IsolationLevel, other))
  );
}
