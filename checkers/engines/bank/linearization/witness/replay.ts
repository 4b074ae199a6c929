import { debitsOf, isUncovered } from '../../../../evidence/bank/legs.js';
import type { BankTask, TransferOp } from '../model.js';

/**
 * Looks for a serial order of a bank's operations by executing them on the balances. A task is one transfer or read with
 * the result that its client saw, and is identified by its index in `tasks`. A transfer is covered if each account that it
 * debits has enough money.
 */

/** A group of accounts whose initial balances are all known. */
export interface ExactGroup {
  initial: ReadonlyMap<string, number>;
  allowsOverdraft: boolean;
  tasks: readonly BankTask<number>[];
}

/** Whether each transfer of unknown outcome is applied, by task. One without an entry is applied if it is covered. */
export type ChosenOutcomes = ReadonlyMap<number, boolean>;

/**
 * Builds an order one task at a time. A task that cannot have its result yet waits on the account that prevents it, and
 * is placed as soon as that account allows.
 */
export function createBankReplay({ initial, allowsOverdraft, tasks }: ExactGroup, outcomes: ChosenOutcomes) {
  const balances = new Map(initial);
  const order: number[] = [];
  const applied = new Set<number>();
  const waiting = new Set<number>();
  const waitingOn = new Map<string, number[]>();
  /** The earlier values of the balances, for `mark`. */
  const undoLog: [account: string, balance: number][] = [];
  /** The work done so far, for the caller's budget. */
  const counter = { steps: 0 };

  function add(account: string, change: number): void {
    undoLog.push([account, balances.get(account)!]);
    balances.set(account, balances.get(account)! + change);
  }

  function findShortAccount({ legs }: TransferOp<number>): string | undefined {
    for (const leg of legs) if (leg.needs > 0 && isUncovered(leg, balances.get(leg.account)!)) return leg.account;
    return undefined;
  }

  /** Places the task and adds the accounts that it changes to `changed`, or returns the account that prevents it. */
  function place(task: number, changed: string[]): string | undefined {
    counter.steps++;
    const { op } = tasks[task];
    if (op.is === 'read') {
      const wrong = op.balances.find(([account, balance]) => balances.get(account) !== balance);
      if (wrong !== undefined) return wrong[0];
    } else {
      const short = allowsOverdraft ? undefined : findShortAccount(op);
      const isCovered = short === undefined;
      const isApplied = op.result === 'unknown' ? (outcomes.get(task) ?? isCovered) : op.result === 'applied';
      // An applied transfer must be covered. Any other must not be, unless a conflict may have aborted it.
      const mayHaveAborted = op.result === 'unknown' && op.mayFail === true;
      if (isApplied && !isCovered) return short;
      // A refusal waits for a balance to fall, but only on its first debit. If another one would do, a search finds that.
      if (!isApplied && isCovered && !mayHaveAborted) return (debitsOf(op)[0] ?? op.legs[0]).account;
      if (isApplied) {
        applied.add(task);
        for (const { account, change } of op.legs) {
          add(account, change);
          changed.push(account);
        }
      }
    }
    order.push(task);
    return undefined;
  }

  function placeOrWait(task: number, changed: string[]): void {
    const blocker = place(task, changed);
    if (blocker === undefined) return void waiting.delete(task);
    waiting.add(task);
    const queue = waitingOn.get(blocker);
    if (queue === undefined) waitingOn.set(blocker, [task]);
    else queue.push(task);
  }

  /** Places the task now or when it becomes possible. */
  function offer(task: number): void {
    const changed: string[] = [];
    placeOrWait(task, changed);
    // `changed` grows during this loop, because a woken transfer changes further accounts.
    for (const account of changed) {
      const woken = waitingOn.get(account) ?? [];
      waitingOn.delete(account);
      for (const other of woken) placeOrWait(other, changed);
    }
  }

  /** Returns a function that takes back everything that is offered after this call. */
  function mark(): () => void {
    const placed = order.length;
    const logged = undoLog.length;
    const waited = [...waiting];
    counter.steps += waited.length;
    return () => {
      for (const task of order.splice(placed)) applied.delete(task);
      for (const [account, balance] of undoLog.splice(logged).reverse()) balances.set(account, balance);
      waiting.clear();
      waitingOn.clear();
      for (const task of waited) offer(task);
    };
  }

  return { order, applied, waiting: waiting as ReadonlySet<number>, counter, offer, mark };
}

export type BankReplay = ReturnType<typeof createBankReplay>;
