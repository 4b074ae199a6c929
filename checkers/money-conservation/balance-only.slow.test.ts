import * as fc from 'fast-check';
import { historyFromEvents } from '../../src/history/io/hand-written.js';
import { runChecker } from '../verdict/run-checker.js';
import { moneyConservation } from './checker.js';

/** One step of a plan: a client invokes an operation, an operation completes, or the system settles. */
type Action =
  | { invoke: number; at: number; change: number }
  | { complete: number; result: 'applied' | 'refused'; balance: number }
  | 'rest';

const actions = fc.array(
  fc.oneof(
    fc.record({ invoke: fc.nat(2), at: fc.nat(1), change: fc.integer({ min: -3, max: 3 }) }),
    fc.record({
      complete: fc.nat(2),
      result: fc.constantFrom('applied' as const, 'refused' as const),
      balance: fc.integer({ min: 0, max: 16 }),
    }),
    fc.constant('rest' as const),
  ),
  { maxLength: 14 },
);

interface Write {
  at: number;
  change: number;
  begin: number;
  end: number;
  result: string;
  balance: number;
}

const INITIAL = 8;

/**
 * Drops impossible steps: a second invocation by a busy client, a completion without one, or settling while one is
 * pending.
 */
function dropImpossible(plan: readonly Action[]): { plan: Action[]; writes: Write[]; rests: number[] } {
  const open = new Map<number, Write>();
  const valid: Action[] = [];
  const writes: Write[] = [];
  const settlePoints: number[] = [];
  for (const action of plan) {
    const now = valid.length;
    if (action === 'rest') {
      if (open.size > 0) continue;
      settlePoints.push(now);
    } else if ('invoke' in action) {
      if (open.has(action.invoke)) continue;
      const write = { at: action.at, change: action.change, begin: now, end: Infinity, result: '', balance: -1 };
      open.set(action.invoke, write);
      writes.push(write);
    } else {
      const write = open.get(action.complete);
      if (write === undefined) continue;
      open.delete(action.complete);
      Object.assign(write, {
        end: now,
        result: write.change < 0 ? action.result : 'applied',
        balance: write.change === 0 ? action.balance : -1,
      });
    }
    valid.push(action);
  }
  return { plan: valid, writes, rests: settlePoints };
}

/** Returns the violated rules by brute force: tries every subset of transfers for every result. */
function bruteForceRules({ writes, rests: settlePoints }: ReturnType<typeof dropImpossible>): string[] {
  const broken: string[] = [];
  for (const one of writes.filter(({ end }) => end < Infinity).toSorted((a, b) => a.end - b.end)) {
    const lastSettled = settlePoints.filter((point) => point < one.begin).at(-1) ?? -1;
    const others = writes.filter(
      (write) => write !== one && write.change !== 0 && write.begin < one.end && write.result !== 'refused',
    );
    const isCertain = (write: Write) =>
      write.result === 'applied' && write.end < one.begin && (write.at === one.at || write.end < lastSettled);
    const certain = others.filter(isCertain);
    const maybe = others.filter((write) => !isCertain(write));
    const balances = Array.from({ length: 2 ** maybe.length }, (_, choice) =>
      [...certain, ...maybe.filter((_write, k) => (choice >> k) & 1)].reduce((sum, w) => sum + w.change, INITIAL),
    );
    if (one.change === 0 && !balances.includes(one.balance)) broken.push('balance');
    if (one.change < 0 && one.result === 'applied' && !balances.some((b) => b >= -one.change)) broken.push('overdraft');
    if (one.change < 0 && one.result === 'refused' && !balances.some((b) => b < -one.change)) broken.push('refusal');
  }
  return broken;
}

function historyOf({ plan, writes }: ReturnType<typeof dropImpossible>) {
  const ops = [0, 0, 0];
  const lines = plan.map((action, now) => {
    if (action === 'rest') return { v: 'run' as const, k: 'settled' };
    const client = 'invoke' in action ? action.invoke : action.complete;
    const node = `c${client + 1}`;
    if ('invoke' in action) {
      const body = JSON.stringify({ do: 'x', at: `n${action.at + 1}`, change: action.change, tx: `t${now}` });
      return { v: 'client' as const, k: 'invoke', node, op: ++ops[client]!, body };
    }
    const { change, result, balance } = writes.find(({ end }) => end === now)!;
    const body = JSON.stringify(change === 0 ? { result: 'read', balance } : { result });
    return { v: 'client' as const, k: 'ok', node, op: ops[client]!, body };
  });
  const header = { accounts: { savings: INITIAL }, nodes: ['n1', 'n2'], clients: ['c1', 'c2', 'c3'] };
  return historyFromEvents(withSpec(header), lines);
}

function withSpec<T extends object>(header: T) {
  const tolerates = { loss: false, duplication: false, reordering: false, crashes: false };
  const defaults = { messages: {}, events: {}, background: [], tolerates, checks: [] };
  return { ...header, spec: { name: 'test', observation: 'balance-only' as const, ...defaults } };
}

test('agrees with a brute-force search over all subsets of transfers', async () => {
  let failingRuns = 0;
  await fc.assert(
    fc.property(actions, (random) => {
      const run = dropImpossible(random);
      const expected = bruteForceRules(run);
      failingRuns += expected.length > 0 ? 1 : 0;
      const { violations } = runChecker(moneyConservation, historyOf(run));
      // The checker reports a node's wrong balance only once until it is right again, so compare sets of rules.
      expect([...new Set(violations.map(({ rule }) => rule))]).toEqual([...new Set(expected)]);
    }),
    { seed: 1, numRuns: 1500 },
  );
  expect(failingRuns).toBeGreaterThan(150);
});
