/** Writes the steps of an edge scenario. If the specification fixes the results, a model of the balances supplies them. */

import {
  clientAt,
  type Drawing,
  describeCluster,
  drawCall,
  type EdgeBasis,
  type EdgeCall,
  type Fields,
  withSourceOperations,
} from './basis.js';
import { createBalanceModel, findLedger, type Move } from './moves.js';

interface StepOptions {
  at?: string;
  requirement?: string | undefined;
  /** Further keys of the step. */
  keys?: Fields;
  /** Expects nothing, and does not wait until the nodes have settled. */
  isHurried?: boolean;
}

export interface Script {
  add(step: Fields): void;
  call(call: EdgeCall, keys?: Fields): void;
  /** Requests a move, and returns the result that the model gives it. The system must have a ledger. */
  move(move: Move, options?: StepOptions): string;
  /** Calls each operation of the mix once at a node, the updates first. A ledger moves one coin. */
  round(at: string, drawing: Drawing, options?: StepOptions): void;
  /** Waits until restarted nodes can serve requests again. */
  warmUp(): void;
  readAccounts(): void;
  /** Returns the keys of a scenario that has the steps so far, and then a read of each account. */
  finish(): Fields;
}

export function createScript(basis: EdgeBasis, initialBalance = 10): Script {
  const { isExact, warmUpMs, contacts } = basis;
  const ledger = findLedger(basis);
  const model = ledger && createBalanceModel(ledger, initialBalance);
  const warmUp: Fields[] = warmUpMs === 0 ? [] : [{ wait: `${warmUpMs}ms` }];
  const steps = [...warmUp];

  function toStep({ at, operation, args }: EdgeCall, keys: Fields = {}): Fields {
    return { client: clientAt(basis, at), at, do: { [operation]: args }, ...keys };
  }

  function call(one: EdgeCall, keys?: Fields): void {
    steps.push(toStep(one, keys));
  }

  function listAccountReads(): Fields[] {
    return Object.entries(model?.balances ?? {}).flatMap(([account, balance]) => {
      const read = ledger!.read(account);
      return read === undefined ? [] : [toStep(read, isExact ? { expect: { balance } } : {})];
    });
  }

  function move(one: Move, { at = contacts[0], requirement, keys, isHurried }: StepOptions = {}): string {
    const result = model!.move(one);
    call(ledger!.move(one, at), { ...keys, ...(isExact && !isHurried && { expect: { result }, requirement }) });
    // Without a pause, money may still be in flight, or an account locked.
    if (!isHurried) steps.push({ until: 'settled' });
    return result;
  }

  return {
    add: (step) => void steps.push(step),
    call,
    move,
    round(at, drawing, options = {}) {
      const [from, to] = ledger?.accounts ?? [];
      // A system file's generators may never draw this move, so its nodes may reject it as malformed.
      if (ledger !== undefined) move({ from, to, amount: 1 }, isExact ? { ...options, at } : { at });
      const others = withSourceOperations(basis, [...basis.updates, ...basis.reads]).filter(
        (name) => !isExact || !ledger?.operations.includes(name),
      );
      for (const operation of others) call(drawCall(basis, operation, at, drawing), options.keys);
    },
    warmUp: () => void steps.push(...warmUp),
    readAccounts: () => void steps.push(...listAccountReads()),
    finish() {
      const finalState = isExact && model && { finally: { balances: { ...model.balances } } };
      const cluster = describeCluster(basis, ledger?.configure(initialBalance));
      return { ...cluster, steps: [...steps, ...listAccountReads()], ...finalState };
    },
  };
}
