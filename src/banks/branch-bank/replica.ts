import { type BranchWriteId, type BranchWriteSet, EMPTY_WRITE_SET, withWrite } from './write-set.js';

export type BranchWriteKind = 'deposit' | 'withdraw';

/** A deposit or a withdrawal that a branch has accepted. */
export interface BranchWrite {
  by: string;
  seq: number;
  change: BranchWriteKind;
  amount: number;
  tx: string;
  /** The balance at the accepting branch immediately after the write. */
  balance: number;
  /** The ID of the customer's request in the assignment input, if any. */
  request?: number | undefined;
}

/** A branch's replica of the account: the balance and the writes that it reflects. */
export interface BranchReplica {
  balance: number;
  set: BranchWriteSet;
  readonly byTx: Map<string, BranchWrite>;
}

export function createBranchReplica(balance: number): BranchReplica {
  return { balance, set: EMPTY_WRITE_SET, byTx: new Map() };
}

export function recordWrite(replica: BranchReplica, write: BranchWrite, balance: number): void {
  replica.balance = balance;
  replica.set = withWrite(replica.set, branchWriteId(write));
  replica.byTx.set(write.tx, write);
}

export function branchWriteId({ by, seq }: Pick<BranchWrite, 'by' | 'seq'>): BranchWriteId {
  return [by, seq];
}

/** Returns the write's change to the balance, which is negative for a withdrawal. */
export function signedAmountOf({ change, amount }: Pick<BranchWrite, 'change' | 'amount'>): number {
  return change === 'deposit' ? amount : -amount;
}
