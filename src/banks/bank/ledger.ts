import type { BankConfig } from './config.js';

/** A client's request to move money. */
export interface RaftTransfer {
  tx: string;
  from: string;
  to: string;
  amount: number;
}

export interface RaftTransferResult {
  result: 'applied' | 'refused';
  /** How many transfers had been applied, including this one. */
  position: number;
}

/** The state machine that every node builds from the committed log. */
export interface RaftLedger {
  readonly balances: ReadonlyMap<string, number>;
  /** The IDs of the applied transfers, in order. */
  readonly journal: readonly string[];
  /** Applies or refuses a transfer. A `tx` that the ledger has seen before gets its first result again. */
  apply(transfer: RaftTransfer): RaftTransferResult;
}

export function createRaftLedger(config: BankConfig): RaftLedger {
  const balances = new Map(Object.entries(config.balances));
  const journal: string[] = [];
  const results = new Map<string, RaftTransferResult>();

  function apply({ tx, from, to, amount }: RaftTransfer): RaftTransferResult {
    const known = results.get(tx);
    if (known !== undefined) return known;
    const isCovered = config.negativeBalances === true || balances.get(from)! >= amount;
    if (isCovered) {
      balances.set(from, balances.get(from)! - amount);
      balances.set(to, balances.get(to)! + amount);
      journal.push(tx);
    }
    const result: RaftTransferResult = { result: isCovered ? 'applied' : 'refused', position: journal.length };
    results.set(tx, result);
    return result;
  }

  return { balances, journal, apply };
}
