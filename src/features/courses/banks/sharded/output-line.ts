import type { OutputFactOf, PrintedOutcome } from '../../reader/facts.js';
import type { TransferTuple } from '../../reader/transfer-tuple.js';
import type { PrintedLog } from './log-parser.js';
import type { PrintedReshard } from './reshard-parser.js';

export interface TransferOutputLine extends TransferTuple, PrintedOutcome {
  kind: 'transfer';
  line: number;
  /** Whether an earlier line showed the transfer as open. */
  wasQueued?: true;
  /** For an open transfer, the later line that shows it as committed. */
  commitLine?: number;
}

/** How sure it is that a line of balances is the output of a print command. */
export interface PrintEvidence {
  /** Whether an echoed command or a title stands above it. */
  isTitled?: boolean;
  /** Whether the output calls it PrintDB. Only then does it state that the accounts it omits are unchanged. */
  isPrintDb?: boolean;
  /** Whether nothing follows a node's name. The rest may have been cut off, or not understood. */
  isHeadingOnly?: boolean;
  /** Whether the print has unknown words, or an unclear extent. */
  isGuess?: boolean;
  /** Whether the print shows only one node. */
  isPartial?: boolean;
}

/** A recognized line of an assignment output. */
export type ClusterOutputLine = { line: number } & (
  | OutputFactOf<'set' | 'mention'>
  | TransferOutputLine
  /** `isLabeled`: the line's words show that the number is a balance. */
  | ({
      kind: 'read';
      /** Whether the number is certainly a balance, although its node and its moment are not known. */
      isListed: boolean;
      account: string;
      balance: number;
      isLabeled: boolean;
    } & PrintEvidence)
  /** One account's balance on several nodes. A balance is undefined if the node did not respond. */
  | ({ kind: 'replicas'; account?: string; balances: [node: number, balance: number | undefined][] } & PrintEvidence)
  /** A row of a PrintDB table: one node's accounts that differ from their initial balance. */
  | ({ kind: 'table-row'; node: number; balances: [account: string, balance: number][] | undefined } & PrintEvidence)
  /** Separates the output of one PrintBalance from the previous one. */
  | { kind: 'print-balance' }
  | ({ kind: 'log' } & PrintedLog)
  | { kind: 'reshard'; print: PrintedReshard }
  /** A set's summary: how many transfers succeeded and how many failed. */
  | { kind: 'count'; done: number; failed: number }
  /**
   * A line that makes the verdict unknown, or with `mayPass` keeps it from failing. `why` completes "The line ...". It has no
   * effect if the node `unlessDown` is disconnected at the end of its set.
   */
  | { kind: 'unread'; why: string; mayPass?: true; unlessDown?: number }
);

export function showsBalances(
  entry: ClusterOutputLine,
): entry is Extract<ClusterOutputLine, { kind: 'read' | 'replicas' | 'table-row' }> {
  return entry.kind === 'read' || entry.kind === 'replicas' || entry.kind === 'table-row';
}

/** Splits lines into tables. A new table starts when a node's row repeats. */
export function splitTables(printed: readonly ClusterOutputLine[]): ClusterOutputLine[][] {
  const tables: ClusterOutputLine[][] = [[]];
  let nodes = new Set<number>();
  for (const parsed of printed) {
    if (parsed.kind === 'table-row' && nodes.has(parsed.node)) {
      tables.push([]);
      nodes = new Set();
    }
    if (parsed.kind === 'table-row') nodes.add(parsed.node);
    tables.at(-1)!.push(parsed);
  }
  return tables;
}
