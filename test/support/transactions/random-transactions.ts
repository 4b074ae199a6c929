import { createTransactionsBuilder } from '../../../src/history/transactions/builder.js';
import { type Transactions, TX_OUTCOME } from '../../../src/history/transactions/model.js';

export interface RandomLogShape {
  model: Transactions['model'];
  transactions: number;
  sessions: number;
  keys: number;
  /** The maximum number of micro-operations per transaction. */
  operations: number;
  enforcesSessionOrder?: boolean;
  /** Whether every transaction is ok. */
  allCommit?: boolean;
}

/**
 * Returns a seeded generator of integers below n (Steele, Lea and Flood, "Fast splittable pseudorandom number
 * generators", OOPSLA 2014, reduced to 32 bits).
 */
export function createSplitMixRandom(seed: number): (n: number) => number {
  let state = seed | 0;
  return (n) => {
    state = (state + 0x9e3779b9) | 0;
    let x = Math.imul(state ^ (state >>> 16), 0x85ebca6b);
    x = Math.imul(x ^ (x >>> 13), 0xc2b2ae35);
    return ((x ^ (x >>> 16)) >>> 0) % n;
  };
}

interface PlannedTransaction {
  session: number;
  outcome: number;
  invoked: number;
  completed: number;
  operations: { isWrite: boolean; key: number }[];
}

interface ExecutedWrite {
  key: number;
  value: number;
  replaced: number | null;
  /** The number of commits up to and including this one, or Infinity if the write had no effect. */
  commit: number;
  isLast: boolean;
}

/** Generates a small log whose reads are randomly stale or corrupted, so that it may satisfy or violate any level. */
export function randomTransactions(seed: number, shape: RandomLogShape): Transactions {
  const random = createSplitMixRandom(seed);
  const plans = planTransactions(random, shape);
  const builder = createTransactionsBuilder(shape.model, {
    hasRealTime: true,
    enforcesSessionOrder: shape.enforcesSessionOrder ?? false,
  });
  // One read in `noise` is corrupted. With 0, none is.
  const noise = [0, 0, 12, 4, 1][random(5)]!;
  const lag = random(10);
  const writesByTransaction: ExecutedWrite[][] = [];
  const newest = new Map<number, number>();
  let commits = 0;
  let value = 0;
  for (const plan of plans) {
    const hasEffect = plan.outcome === TX_OUTCOME.ok || (plan.outcome === TX_OUTCOME.info && random(2) === 0);
    if (hasEffect) commits++;
    writesByTransaction.push(
      plan.operations
        .filter((operation) => operation.isWrite)
        .map(({ key }, i, all) => {
          const replaced = newest.get(key) ?? null;
          if (hasEffect) newest.set(key, value + 1);
          const isLast = all.slice(i + 1).every((other) => other.key !== key);
          return { key, value: ++value, replaced, commit: hasEffect ? commits : Infinity, isLast };
        }),
    );
  }
  const allWrites = writesByTransaction.flat();
  commits = 0;
  for (const [t, plan] of plans.entries()) {
    builder.begin(plan.session, plan.outcome, plan.invoked, plan.completed);
    if (plan.outcome === TX_OUTCOME.ok) commits++;
    // `lag` selects the staleness: none, as of the invocation, or random per transaction, per key or per read.
    const begun = plans.filter((other, i) => i < t && other.completed >= 0 && other.completed < plan.invoked).length;
    const seen = lag === 0 ? t : lag === 1 ? begun : t - random(t + 1);
    const lagByKey = Array.from({ length: shape.keys }, () => random(lag < 6 ? 3 : t + 1));
    const written = new Map<number, number[]>();
    let next = 0;
    for (const { isWrite, key } of plan.operations) {
      const own = written.get(key) ?? [];
      if (isWrite) {
        const write = writesByTransaction[t]![next++]!;
        written.set(key, [...own, write.value]);
        const hasResult = plan.outcome !== TX_OUTCOME.info;
        if (shape.model === 'versioned' && !hasResult) builder.write(key, undefined, undefined);
        else if (shape.model === 'versioned') builder.write(key, write.value, write.replaced);
        else builder.write(key, write.value);
        continue;
      }
      if (plan.outcome !== TX_OUTCOME.ok) {
        builder.read(key, undefined);
        continue;
      }
      const upTo =
        lag < 3 ? seen : lag === 3 ? t - random(t + 1) : Math.max(0, (lag === 4 ? begun : t) - lagByKey[key]!);
      // Half of the list reads that follow an own append see all earlier commits.
      const seesAll = shape.model === 'append' && own.length > 0 && random(2) === 0;
      const visible = writesByTransaction
        .slice(0, seesAll ? t : upTo)
        .flatMap((writes) => writes.filter((w) => w.key === key && w.commit < Infinity));
      const values = [...visible.map((write) => write.value), ...own];
      const isNoisy = noise > 0 && random(noise) === 0;
      if (shape.model === 'append') {
        const all = allWrites.filter((write) => write.key === key);
        if (isNoisy && random(2) === 0) values.splice(random(values.length + 1), 1 + random(2));
        else if (isNoisy && all.length > 0) values.splice(random(values.length + 1), 0, all[random(all.length)]!.value);
        builder.readList(key, values);
        continue;
      }
      const readable = allWrites.filter((write) => write.key === key && (write.isLast || random(4) === 0));
      const returned = isNoisy ? readable[random(readable.length + 1)]?.value : values.at(-1);
      builder.read(key, returned ?? null);
    }
    builder.end();
  }
  return builder.done();
}

/** Plans the sessions, times and operations. Returns the transactions in order of completion. */
function planTransactions(random: (n: number) => number, shape: RandomLogShape): PlannedTransaction[] {
  const plans: PlannedTransaction[] = [];
  const open: PlannedTransaction[] = [];
  const free = Array.from({ length: shape.sessions }, (_, session) => session);
  let sessions = shape.sessions;
  let begun = 0;
  for (let row = 0; begun < shape.transactions || open.length > 0; row++) {
    if (begun < shape.transactions && free.length > 0 && (open.length === 0 || random(2) === 0)) {
      begun++;
      const operations = Array.from({ length: 1 + random(shape.operations) }, () => ({
        isWrite: random(2) === 0,
        key: random(shape.keys),
      }));
      const session = free.splice(random(free.length), 1)[0]!;
      open.push({ session, outcome: TX_OUTCOME.ok, invoked: row, completed: -1, operations });
      continue;
    }
    const plan = open.splice(random(open.length), 1)[0]!;
    const sample = shape.allCommit ? 2 : random(8);
    plan.outcome = sample === 0 ? TX_OUTCOME.info : sample === 1 ? TX_OUTCOME.fail : TX_OUTCOME.ok;
    // An indeterminate transaction ends its session.
    free.push(plan.outcome === TX_OUTCOME.info ? sessions++ : plan.session);
    plan.completed = plan.outcome === TX_OUTCOME.info && random(2) === 0 ? -1 : row;
    plans.push(plan);
  }
  return [...plans.filter((plan) => plan.completed >= 0), ...plans.filter((plan) => plan.completed < 0)];
}
