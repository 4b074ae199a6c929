import { type AccountGroup, type BankOp, unknownBalance } from '../../../checkers/engines/bank/linearization/model.js';
import type { TimedOp } from '../../../checkers/engines/order/model.js';
import type { QueueOp } from '../../../checkers/engines/queues/model.js';
import { changeBy, type Leg, mergeLegs, transferLegs } from '../../../checkers/evidence/bank/legs.js';

/** Returns a random integer from 0 to `limit` - 1. */
type RandomBelow = (limit: number) => number;

/**
 * Runs clients against an object. `execute` makes one operation take effect, or for a lost request only describes it,
 * and returns undefined for an operation that is left out of the history.
 */
function runClients<Op>(
  below: RandomBelow,
  count: number,
  execute: (fate: 'completed' | 'timed-out' | 'lost') => Op | undefined,
): TimedOp<Op>[] {
  const clients: ({ invoke: number; task?: TimedOp<Op> | undefined; isCompleted?: boolean } | undefined)[] = [];
  const tasks: TimedOp<Op>[] = [];
  const clientCount = 1 + below(5);
  const timeoutOdds = [3, 6, 1000][below(3)]!;
  for (let time = 0, started = 0, ended = 0; ended < count; time++) {
    const client = below(clientCount);
    const call = clients[client];
    if (call === undefined) {
      if (started++ < count) clients[client] = { invoke: time };
    } else if (call.isCompleted === undefined) {
      call.isCompleted = below(timeoutOdds) > 0;
      const op = execute(call.isCompleted ? 'completed' : below(2) === 0 ? 'timed-out' : 'lost');
      if (op !== undefined) tasks.push((call.task = { operation: tasks.length, op, invoke: call.invoke }));
    } else {
      if (call.task !== undefined) Object.assign(call.task, call.isCompleted ? { end: time } : { timeout: time });
      clients[client] = undefined;
      ended++;
    }
  }
  return tasks.sort((a, b) => a.invoke - b.invoke);
}

/** Draws a transfer or, with `hasPosts`, also a post with up to four legs, a deposit or a withdrawal. */
function drawLegs(below: RandomBelow, accounts: readonly string[], hasPosts: boolean): Leg[] {
  const account = () => accounts[below(accounts.length)]!;
  if (!hasPosts || below(4) === 0) return transferLegs(account(), account(), 1 + below(3));
  const legs = Array.from({ length: 1 + below(3) }, () => ({ account: account(), change: [-2, -1, 1, 2][below(4)]! }));
  if (legs.length > 1) legs.push({ account: account(), change: legs.reduce((rest, { change }) => rest - change, 0) });
  return mergeLegs(legs);
}

/** A history of a bank with up to four accounts. If `isFaulty`, some results are stale or wrong. */
export function generateBankGroup(below: RandomBelow, count: number, isFaulty: boolean): AccountGroup<number> {
  const hasPosts = below(2) === 0;
  const accounts = ['a', 'b', 'c', 'd'].slice(0, 2 + below(hasPosts ? 3 : 2));
  const [allowsOverdraft, hasPartialReads, hasRefusals, hasUnknownResults] = [6, 2, 2, 8].map((n) => below(n) === 0);
  const start = accounts.map(() => below(4));
  const states = [start];
  const errs = () => isFaulty && below(4) === 0;
  const tasks = runClients(below, count, (fate): BankOp<number> | undefined => {
    const balances = states.at(-1)!;
    if (below(5) < 2) {
      const seen = errs() ? states[below(states.length)]! : balances;
      const all = accounts.map((account, i) => [account, seen[i]! + Number(errs() && errs())] as const);
      const some = all.filter(() => !hasPartialReads || below(2) === 0);
      return fate === 'completed' && some.length > 0 ? { is: 'read', balances: some } : undefined;
    }
    const transfer = { is: 'transfer', legs: drawLegs(below, accounts, hasPosts) as Leg<string, number>[] } as const;
    const isCovered = transfer.legs.every(
      ({ account, needs }) => !needs || balances[accounts.indexOf(account)]! >= needs,
    );
    const isApplied = (allowsOverdraft || isCovered) !== errs();
    if (isApplied && fate !== 'lost' && !errs())
      states.push(balances.map((balance, i) => balance + changeBy(transfer, accounts[i]!)));
    if (fate !== 'completed') return { ...transfer, result: 'applied' };
    if (hasUnknownResults && below(2) === 0) return { ...transfer, result: 'unknown', mayFail: below(2) === 0 };
    if (isApplied) return { ...transfer, result: 'applied' };
    return hasRefusals ? { ...transfer, result: 'refused' } : undefined;
  });
  const initial =
    below(3) === 0 ? start.map(() => unknownBalance(allowsOverdraft!) as { min: number; max: number }) : start;
  return { accounts, initial, allowsOverdraft: allowsOverdraft!, tasks };
}

/** A history of a queue. If `isFaulty`, some dequeues return the wrong value, remove nothing or find nothing. */
export function generateQueueTasks(below: RandomBelow, count: number, isFaulty: boolean): TimedOp<QueueOp>[] {
  const repeats = below(6) === 0;
  const values: string[] = [];
  let enqueued = 0;
  const errs = () => isFaulty && below(4) === 0;
  return runClients(below, count, (fate): QueueOp => {
    if (below(2) === 0) {
      const value = String(repeats ? below(2) : enqueued++);
      if (fate !== 'lost' && !(errs() && errs())) values.push(value);
      return { is: 'enqueue', value };
    }
    if (fate === 'lost') return { is: 'take' };
    const value = errs() && errs() ? String(below(enqueued + 1)) : values.splice(errs() ? below(3) : 0, 1)[0];
    return fate === 'completed' ? { is: 'dequeue', value } : { is: 'take' };
  });
}
