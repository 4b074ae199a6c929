import {
  clientOrderOf,
  ISOLATION_LEVELS,
  type IsolationLevel,
  type LevelFamily,
} from '../../../checkers/engines/transactions/levels.js';
import {
  INITIAL_VERSION,
  MICRO_OP,
  type Transactions,
  TX_OUTCOME,
  UNKNOWN_VERSION,
} from '../../../src/history/transactions/model.js';

/**
 * The reference for the transaction checkers. It tries every subset of the indeterminate transactions and every commit
 * order, and applies each level's definition directly. It is practical for at most 7 transactions.
 *
 * The weak levels use the axioms of Biswas and Enea, "On the complexity of checking transactional consistency" (OOPSLA
 * 2019, figure 2). From `prefix` up, it uses the operational definition: each transaction reads a prefix of the
 * commits.
 */
export function isAllowedByBruteForce(transactions: Transactions, name: IsolationLevel): boolean {
  return enumerateValidOrders(transactions, name).next().done !== true;
}

/**
 * Yields every commit order that satisfies the level, as transaction indexes. An order may be yielded more than once.
 */
export function* enumerateValidOrders(transactions: Transactions, name: IsolationLevel): Generator<number[]> {
  const level = requirementsOf(name, transactions);
  for (const all of assignVersions(parse(transactions), transactions)) {
    const certain = all.filter((t) => t.outcome === TX_OUTCOME.ok);
    const indeterminate = all.filter((t) => t.outcome === TX_OUTCOME.info);
    for (let subset = 0; subset < 1 << indeterminate.length; subset++) {
      const committed = [...certain, ...indeterminate.filter((_, i) => (subset >> i) & 1)].sort((a, b) => a.id - b.id);
      for (const order of permutations(committed))
        if (isAllowed(order, level, transactions)) yield order.map(({ id }) => id);
    }
  }
}

/**
 * Whether one commit order satisfies the level. This works for more than 7 transactions. `begins` gives, by
 * transaction, the number of commits before its begin. Without it, any begin is allowed.
 */
export function isValidCommitOrder(
  transactions: Transactions,
  name: IsolationLevel,
  order: readonly number[],
  begins?: readonly number[],
): boolean {
  const chosen = new Set(order);
  const isComplete = transactions.outcome.every(
    (status, t) => status === TX_OUTCOME.info || (status === TX_OUTCOME.ok) === chosen.has(t),
  );
  if (!isComplete || chosen.size < order.length) return false;
  return assignVersions(parse(transactions), transactions).some((all) => {
    const committed = order.map((t) => all[t]!);
    return isAllowed(committed, requirementsOf(name, transactions), transactions, begins);
  });
}

function requirementsOf(name: IsolationLevel, { enforcesSessionOrder }: Transactions): Requirements {
  const order = clientOrderOf(name, enforcesSessionOrder);
  return { family: ISOLATION_LEVELS[name].family, sessions: order !== 'none', realTime: order === 'real-time' };
}

/**
 * Enumerates the versions that indeterminate writes may have created: any version of the key that has no other writer,
 * or a version that was never observed.
 */
function assignVersions(all: Transaction[], columns: Transactions): Transaction[][] {
  for (const t of all) {
    for (const [at, { isWrite, key, version }] of t.operations.entries()) {
      if (!isWrite || version !== UNKNOWN_VERSION) continue;
      const hasWriter = (v: number) => all.some((o) => o.operations.some((w) => w.isWrite && w.version === v));
      const versions = Array.from({ length: columns.versions }, (_, v) => v);
      const unassigned = versions.filter((v) => columns.keyOf[v] === key && !hasWriter(v));
      const unseen = UNSEEN - 100 * t.id - at;
      return [...unassigned, unseen].flatMap((made) => {
        const operations = t.operations.with(at, { ...t.operations[at]!, version: made });
        return assignVersions(all.with(all.indexOf(t), { ...t, operations }), columns);
      });
    }
  }
  return [all];
}

/** Unobserved versions get numbers from here downward. */
const UNSEEN = -10;

interface Requirements {
  family: LevelFamily;
  /** Whether a transaction must see the earlier transactions of its session. */
  sessions: boolean;
  /** Whether a transaction must see those that completed before it was invoked. */
  realTime: boolean;
}

interface Transaction {
  id: number;
  session: number;
  outcome: number;
  invoked: number;
  completed: number;
  operations: Operation[];
}

interface Operation {
  isWrite: boolean;
  key: number;
  version: number;
  replaced: number;
  list: number[] | undefined;
}

function parse(columns: Transactions): Transaction[] {
  return Array.from({ length: columns.count }, (_, id) => ({
    id,
    session: columns.session[id]!,
    outcome: columns.outcome[id]!,
    invoked: columns.invoked[id]!,
    completed: columns.completed[id]!,
    operations: Array.from({ length: columns.first[id + 1]! - columns.first[id]! }, (_, i) => {
      const at = columns.first[id]! + i;
      return {
        isWrite: columns.micro[at] === MICRO_OP.write,
        key: columns.key[at]!,
        version: columns.version[at]!,
        replaced: columns.replaced?.[at] ?? UNKNOWN_VERSION,
        list: columns.lists && [...columns.lists.slice(columns.list![at]!, columns.list![at + 1]!)],
      };
    }),
  }));
}

/** Whether this commit order explains all reads. */
function isAllowed(
  order: Transaction[],
  level: Requirements,
  { model, keys, enforcesSessionOrder }: Transactions,
  begins?: readonly number[],
): boolean {
  // No version is written twice.
  const made = order.flatMap(({ operations }) => operations.filter(({ isWrite }) => isWrite));
  if (new Set(made.map(({ version }) => version)).size < made.length) return false;
  const position = new Map(order.map((t, i) => [t, i]));
  for (const a of order)
    for (const b of order) if (mustSee(a, b, level) && position.get(a)! > position.get(b)!) return false;
  for (let key = 0; key < keys; key++) if (model === 'versioned' && !isChain(order, key)) return false;
  for (const t of order) {
    if (!ownWritesAreRead(t, model)) return false;
    if (model === 'append' && !listsArePrefixes(t, order)) return false;
    // An external read returns the initial state, or the final write of an earlier transaction.
    for (const { version, key } of externalReads(t)) {
      const writer = writerOf(version, order);
      if (version !== INITIAL_VERSION && (writer === undefined || writer === t)) return false;
      if (version !== INITIAL_VERSION && lastWrite(writer!, key) !== version) return false;
      if (writer !== undefined && position.get(writer)! > position.get(t)!) return false;
    }
  }
  switch (level.family) {
    case 'read-committed':
      // Adya's PL-2 lets reads go back in time. Register logs that enforce session order use Biswas and Enea's RC
      // instead.
      return model !== 'register' || !enforcesSessionOrder || satisfiesAxiom(order, level);
    case 'read-atomic':
    case 'causal':
      return satisfiesAxiom(order, level);
    case 'serializable':
      return order.every((t, i) => readsState(t, order.slice(0, i)));
    case 'prefix':
    case 'snapshot-isolation':
      return order.every((t, i) => {
        // Some prefix must contain all that t must see, explain its reads, and (snapshot isolation) contain all
        // conflicting writers.
        const givenBegin = begins?.[t.id];
        for (let prefix = givenBegin ?? 0; prefix <= Math.min(givenBegin ?? i, i); prefix++) {
          const rest = order.slice(prefix, i);
          if (rest.some((other) => mustSee(other, t, level))) continue;
          if (level.family === 'snapshot-isolation' && rest.some((other) => writeSameKey(other, t))) continue;
          if (readsState(t, order.slice(0, prefix))) return true;
        }
        return false;
      });
  }
}

function mustSee(a: Transaction, b: Transaction, level: Requirements): boolean {
  if (level.sessions && a.session === b.session && a.id < b.id) return true;
  return level.realTime && a.outcome === TX_OUTCOME.ok && a.completed >= 0 && a.completed < b.invoked;
}

/** If t3 reads x from t1, every other writer t2 of x that is visible to that read must commit before t1. */
function satisfiesAxiom(order: Transaction[], level: Requirements): boolean {
  const before = (a: Transaction, b: Transaction) => order.indexOf(a) < order.indexOf(b);
  const readsFrom = (b: Transaction, a: Transaction) => externalReads(b).some((r) => writerOf(r.version, order) === a);
  const follows = (a: Transaction, b: Transaction) => mustSee(a, b, level) || readsFrom(b, a);
  for (const t3 of order) {
    const reads = externalReads(t3);
    for (const [at, read] of reads.entries()) {
      const t1 = writerOf(read.version, order);
      for (const t2 of order) {
        if (t2 === t1 || t2 === t3 || !writes(t2, read.key)) continue;
        const isVisible =
          level.family === 'read-committed'
            ? reads.slice(0, at).some((earlier) => writerOf(earlier.version, order) === t2)
            : level.family === 'read-atomic'
              ? follows(t2, t3)
              : isReachable(t2, t3, order, follows);
        if (isVisible && (t1 === undefined || !before(t2, t1))) return false;
      }
    }
  }
  return true;
}

function isReachable(
  from: Transaction,
  to: Transaction,
  all: Transaction[],
  follows: (a: Transaction, b: Transaction) => boolean,
): boolean {
  const reached = new Set([from]);
  for (const a of reached) for (const b of all) if (follows(a, b)) reached.add(b);
  return from !== to && reached.has(to);
}

/** Whether every external read returns the last version that the transactions in `before` wrote. */
function readsState(t: Transaction, before: Transaction[]): boolean {
  return externalReads(t).every(({ key, version }) => {
    const writer = before.filter((other) => writes(other, key)).at(-1);
    return version === (writer === undefined ? INITIAL_VERSION : lastWrite(writer, key));
  });
}

/** The reads of keys that t has not written yet, and its list reads with its own appends removed. */
function externalReads(t: Transaction): Operation[] {
  return t.operations.flatMap((operation, at) => {
    const { isWrite, key, list, version } = operation;
    if (isWrite || version === UNKNOWN_VERSION) return [];
    const own = t.operations.slice(0, at).filter((other) => other.isWrite && other.key === key);
    if (own.length === 0) return [operation];
    if (list === undefined) return [];
    const outside = list.slice(0, Math.max(0, list.length - own.length));
    return [{ ...operation, list: outside, version: outside.at(-1) ?? INITIAL_VERSION }];
  });
}

/** A read after an own write must return it. A list must end with all of the reader's own appends. */
function ownWritesAreRead(t: Transaction, model: Transactions['model']): boolean {
  return t.operations.every(({ isWrite, key, version, list }, at) => {
    if (isWrite || version === UNKNOWN_VERSION) return true;
    const own = t.operations.slice(0, at).filter((other) => other.isWrite && other.key === key);
    if (own.length === 0) return true;
    if (model !== 'append') return version === own.at(-1)!.version;
    return own.every((write, i) => list![list!.length - own.length + i] === write.version);
  });
}

/** Every list that is read must be a prefix of all appends to its key in commit order, including the reader's own. */
function listsArePrefixes(t: Transaction, order: Transaction[]): boolean {
  return t.operations.every(({ isWrite, key, list, version }) => {
    if (isWrite || version === UNKNOWN_VERSION) return true;
    const added = order.flatMap((other) => writesOf(other, key)).map((write) => write.version);
    return list!.every((element, i) => element === added[i]);
  });
}

/** Whether, in this order, each write of the key replaces the version of the previous write. */
function isChain(order: Transaction[], key: number): boolean {
  let last = INITIAL_VERSION;
  for (const write of order.flatMap((t) => writesOf(t, key))) {
    if (write.replaced !== UNKNOWN_VERSION && write.replaced !== last) return false;
    last = write.version;
  }
  return true;
}

function writesOf(t: Transaction, key: number): Operation[] {
  return t.operations.filter((operation) => operation.isWrite && operation.key === key);
}

function writes(t: Transaction, key: number): boolean {
  return writesOf(t, key).length > 0;
}

function lastWrite(t: Transaction, key: number): number {
  return writesOf(t, key).at(-1)!.version;
}

function writerOf(version: number, all: Transaction[]): Transaction | undefined {
  return all.find((t) => t.operations.some((operation) => operation.isWrite && operation.version === version));
}

function writeSameKey(a: Transaction, b: Transaction): boolean {
  return a.operations.some((operation) => operation.isWrite && writes(b, operation.key));
}

function* permutations<T>(items: T[]): Generator<T[]> {
  if (items.length === 0) yield [];
  for (const [i, item] of items.entries())
    for (const rest of permutations(items.toSpliced(i, 1))) yield [item, ...rest];
}
