import { type BranchWriteId, type BranchWriteSet, EMPTY_WRITE_SET, withWrite } from './write-set.js';

export type BranchWriteKind = 'deposit' | 'withdraw';

/** A deposit or a withdrawal that a branch has accepted. */
export interface BranchWrite {
  by: string;
  seq: number;
  change: BranchWriteKind;
  amount: number;
  tx: string;
  /** What the account held at the branch that accepted it, right after it. */
  balance: number;
  /** The original's number of the customer's request, if there is one. */
  request?: number | undefined;
}

/** A branch's copy of the account: its balance, and the writes that made it what it is. */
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

/** What a write adds to the account. */
export function signedAmountOf({ change, amount }: Pick<BranchWrite, 'change' | 'amount'>): number {
  return change === 'deposit' ? amount : -amount;
}
