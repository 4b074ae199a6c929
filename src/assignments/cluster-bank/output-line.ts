import type { PrintedLog } from './log-parser.js';
import type { PrintedReshard } from './reshard-parser.js';
import type { PrintedTransferStatus } from './transfer-status.js';

/** A recognized line of an assignment output. */
export type ClusterOutputLine = { line: number } & (
  | { kind: 'set'; name: string }
  | {
      kind: 'transfer';
      from: string;
      to: string;
      amount: number;
      result: PrintedTransferStatus;
      /** Whether a later line may replace this outcome, as it does for "pending". */
      isProvisional?: true;
      /** Whether the line states an outcome, but in unknown or contradictory words. */
      isDoubtful?: true;
      /** Whether an earlier line showed the transfer as open. */
      wasQueued?: true;
      /** For an open transfer, the later line that shows it as committed. */
      commitLine?: number;
    }
  | { kind: 'read'; account: string; balance: number }
  /** Names the account of the balances that follow. */
  | { kind: 'print-balance'; account: string }
  /** One account's balance on several nodes. A balance is undefined if the node did not respond. */
  | { kind: 'replicas'; account?: string; balances: [node: number, balance: number | undefined][] }
  /** A row of a PrintDB table: one node's accounts that differ from their initial balance. */
  | { kind: 'table-row'; node: number; balances: [account: string, balance: number][] | undefined }
  | ({ kind: 'log' } & PrintedLog)
  | { kind: 'reshard'; print: PrintedReshard }
  /** A set's summary: how many transfers succeeded and how many failed. */
  | { kind: 'count'; done: number; failed: number }
);
