import { changeBy, debitsOf } from '../../../../evidence/bank/legs.js';
import { accountsOfBankOp, type TransferOp } from '../model.js';
import { type BankReplay, type ChosenOutcomes, createBankReplay, type ExactGroup } from './replay.js';

/** An order of the tasks, and the transfers that are applied in it. */
export type BankWitness = Pick<BankReplay, 'order' | 'applied'>;

export interface ScheduleOptions {
  /** Concurrent transfers are tried in ascending order of this number. */
  rankOf(task: number): number;
  outcomes: ChosenOutcomes;
  /** If given, a batch whose order fails is rearranged until this many steps are spent in all. */
  repair?: { steps: number; random(): number };
}

/**
 * Orders the tasks without backtracking. It collects concurrent transfers into a batch until real time forces one of
 * them, and then places the whole batch. A read is placed at the first moment that matches it. Returns undefined if a
 * task completes before it can be placed, which proves nothing.
 */
export function scheduleBankTasks(group: ExactGroup, options: ScheduleOptions): BankWitness | undefined {
  const { tasks } = group;
  const replay = createBankReplay(group, options.outcomes);
  const indeterminate = new Set<number>();
  let batch: number[] = [];
  /** The first completion among the tasks that are not placed. */
  let deadline = Infinity;

  function placeDueTasks(now: number): boolean {
    placeBatch(batch, group, replay, options);
    batch = [];
    for (const task of [...replay.waiting]) {
      const isDue = tasks[task].end! < now || tasks[task].op.is === 'transfer';
      if (isDue && replay.waiting.has(task) && !unblock(task)) return false;
    }
    deadline = [...replay.waiting].reduce((first, task) => Math.min(first, tasks[task].end!), Infinity);
    return true;
  }

  /** Applies indeterminate transfers so that a task becomes possible: one alone, or else the oldest ones. */
  function unblock(task: number): boolean {
    const accounts = new Set(accountsOfBankOp(tasks[task].op));
    const related = [...indeterminate].filter((one) => accountsOfBankOp(tasks[one].op).some((a) => accounts.has(a)));
    return [...related.map((one) => [one]), related].some((candidates) => {
      const rewind = replay.mark();
      const used = candidates.filter((one) => replay.waiting.has(task) && tryToApply(one));
      if (replay.waiting.has(task)) rewind();
      else for (const one of used) indeterminate.delete(one);
      return !replay.waiting.has(task);
    });
  }

  function tryToApply(task: number): boolean {
    const rewind = replay.mark();
    replay.offer(task);
    if (replay.waiting.has(task)) rewind();
    return replay.applied.has(task);
  }

  for (const [task, { op, invoke, end }] of tasks.entries()) {
    if (invoke > deadline && !placeDueTasks(invoke)) return undefined;
    if (end === undefined) indeterminate.add(task);
    else if (op.is === 'read') replay.offer(task);
    else batch.push(task);
    if (end !== undefined && (op.is === 'transfer' || replay.waiting.has(task))) deadline = Math.min(deadline, end);
  }
  return placeDueTasks(Infinity) ? replay : undefined;
}

/** One in this many changes for the worse is kept, so that the repair can leave a dead end. */
const SETBACK_ODDS = 10;

/** Offers the transfers of a batch. With `repair`, it moves those that get stuck and tries again. */
function placeBatch(
  batch: readonly number[],
  { tasks }: ExactGroup,
  replay: BankReplay,
  { rankOf, outcomes, repair }: ScheduleOptions,
): void {
  const opOf = (task: number) => tasks[task].op as TransferOp<number>;
  const changesNothing = (task: number) => opOf(task).result === 'refused' || outcomes.get(task) === false;
  // A refusal is offered first, so that it is placed at any moment of the batch at which its source is low enough.
  const refusals = batch.filter(changesNothing);
  let moves = batch.filter((task) => !changesNothing(task)).sort((a, b) => rankOf(a) - rankOf(b));
  let best = { moves, stuck: batch };
  for (;;) {
    const rewind = repair && replay.mark();
    for (const task of [...refusals, ...moves]) replay.offer(task);
    const stuck = batch.filter((task) => replay.waiting.has(task));
    if (stuck.length === 0 || batch.length === 1 || repair === undefined || replay.counter.steps > repair.steps) return;
    rewind!();
    const below = (count: number) => Math.floor(repair.random() * count);
    if (stuck.length <= best.stuck.length || below(SETBACK_ODDS) === 0) best = { moves, stuck };
    moves = [...best.moves];
    for (const task of best.stuck) {
      const debits = debitsOf(opOf(task));
      const from = debits[debits.length > 1 ? below(debits.length) : 0]?.account;
      const related = moves.filter((other) => opOf(other).legs.some(({ account }) => account === from));
      replay.counter.steps += moves.length / 8;
      // A refusal needs the debits of its source to come sooner and the credits later. A transfer needs the opposite.
      const isRefusal = changesNothing(task);
      const moved = isRefusal || below(2) === 0 ? related[below(related.length)] : task;
      if (moved === undefined || below(2) === 0) continue;
      // Now and then the other direction helps, because a balance may have to hit one value exactly.
      const isSooner = (moved === task || changeBy(opOf(moved), from) < 0 === isRefusal) !== (below(4) === 0);
      const position = moves.indexOf(moved);
      moves.splice(position, 1);
      moves.splice(isSooner ? below(position + 1) : position + below(moves.length - position + 1), 0, moved);
    }
  }
}
